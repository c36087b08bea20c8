<?xml version="1.0"?>
<!DOCTYPE import-control PUBLIC
    "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!--
  Who may import whom. A rule of an inner room is asked before the rules of the rooms around it;
  within one room the first rule that matches decides.
-->
<import-control pkg="io.flotilla" strategyOnMismatch="allowed">
  <disallow pkg="io.flotilla.deploy"/>
  <disallow pkg="io.flotilla.sim"/>
  <disallow pkg="io.grpc"/>
  <disallow pkg="org.mapdb"/>
  <disallow pkg="java.nio.file"/>
  <disallow pkg="java.nio.channels"/>
  <disallow pkg="java.util.concurrent.locks"/>
  <disallow class="java.util.Timer"/>

  <subpackage name="base">
    <disallow pkg="io.flotilla.client"/>
    <disallow pkg="io.flotilla.raft"/>
    <disallow pkg="io.flotilla.shardctrler"/>
    <disallow pkg="io.flotilla.shardkv"/>
    <disallow pkg="io.flotilla.bench"/>
    <subpackage name="runtime">
      <allow pkg="java.nio.file"/>
      <allow pkg="java.nio.channels"/>
      <allow pkg="java.util.concurrent.locks"/>
    </subpackage>
    <subpackage name="rpc">
      <allow pkg="io.grpc"/>
      <allow pkg="java.util.concurrent.locks"/>
    </subpackage>
  </subpackage>

  <subpackage name="client">
    <disallow pkg="io.flotilla.raft"/>
    <disallow pkg="io.flotilla.shardctrler"/>
    <disallow pkg="io.flotilla.shardkv"/>
    <disallow pkg="io.flotilla.bench"/>
  </subpackage>

  <subpackage name="sim">
    <allow pkg="io.flotilla.sim"/>
    <disallow pkg="io.flotilla.client"/>
    <disallow pkg="io.flotilla.raft"/>
    <disallow pkg="io.flotilla.shardctrler"/>
    <disallow pkg="io.flotilla.shardkv"/>
    <disallow pkg="io.flotilla.bench"/>
  </subpackage>

  <subpackage name="raft">
    <disallow pkg="io.flotilla.client"/>
    <disallow pkg="io.flotilla.shardctrler"/>
    <disallow pkg="io.flotilla.shardkv"/>
    <disallow pkg="io.flotilla.bench"/>
    <!-- The pure core: no thread, clock, file or socket can be reached from what it may import. -->
    <subpackage name="core" strategyOnMismatch="disallowed">
      <!-- A capital letter ends the package: nested types come along, inner packages do not. -->
      <allow class="java\.util\.(random\.)?[A-Z].*" regex="true"/>
      <allow class="com.google.protobuf.ByteString"/>
      <allow class="io\.flotilla\.base\.check\.[A-Z].*" regex="true"/>
      <allow class="io\.flotilla\.raft\.[A-Z].*" regex="true"/>
      <allow pkg="io.flotilla.raft.core"/>
    </subpackage>
    <subpackage name="(replica|directory)" regex="true">
      <disallow pkg="io.flotilla.raft.host"/>
    </subpackage>
  </subpackage>

  <subpackage name="shardctrler">
    <disallow pkg="io.flotilla.raft.core"/>
    <disallow pkg="io.flotilla.raft.replica"/>
    <disallow pkg="io.flotilla.raft.directory"/>
    <disallow pkg="io.flotilla.raft.wal"/>
    <disallow pkg="io.flotilla.raft.transport"/>
    <disallow pkg="io.flotilla.shardkv"/>
    <disallow pkg="io.flotilla.bench"/>
  </subpackage>

  <subpackage name="shardkv">
    <disallow pkg="io.flotilla.raft.core"/>
    <disallow pkg="io.flotilla.raft.replica"/>
    <disallow pkg="io.flotilla.raft.directory"/>
    <disallow pkg="io.flotilla.raft.wal"/>
    <disallow pkg="io.flotilla.raft.transport"/>
    <disallow pkg="io.flotilla.shardctrler"/>
    <disallow pkg="io.flotilla.bench"/>
    <subpackage name="store">
      <allow pkg="org.mapdb"/>
      <!-- Reading checkpoints on the real disk is memory-mapped; MapDB wants a path for that. -->
      <file name="Mapped.*" regex="true">
        <allow pkg="java.nio.file"/>
        <allow pkg="java.nio.channels"/>
      </file>
    </subpackage>
  </subpackage>

  <subpackage name="bench">
    <allow pkg="io.flotilla.sim"/>
    <allow pkg="java.nio.file"/>
    <allow pkg="java.nio.channels"/>
    <allow pkg="java.util.concurrent.locks"/>
  </subpackage>

  <subpackage name="deploy">
    <allow pkg="io.flotilla.deploy"/>
    <allow pkg="java.nio.file"/>
    <allow pkg="java.nio.channels"/>
    <allow pkg="java.util.concurrent.locks"/>
  </subpackage>
</import-control>
