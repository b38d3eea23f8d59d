<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Holdfast gateway</short>
  <description>The replication of the connection table between the two nodes of a gateway. It has no authentication, so allow it only on a trusted network.</description>
  <port protocol="udp" port="3780"/>
</service>
