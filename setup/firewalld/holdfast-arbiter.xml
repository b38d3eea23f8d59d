<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Holdfast arbiter</short>
  <description>The lock server that the nodes of Holdfast clusters connect to.</description>
  <port protocol="tcp" port="7433"/>
</service>
