<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Holdfast node</short>
  <description>Traffic between the nodes of a Holdfast cluster: corosync, VRRP, the lock server, joining, and the synchronization of IPVS connections. The web page and the cluster's own services are not included.</description>
  <port protocol="udp" port="5405-5412"/>
  <port protocol="tcp" port="7433"/>
  <port protocol="tcp" port="7434"/>
  <port protocol="udp" port="8847-8848"/>
  <protocol value="vrrp"/>
</service>
