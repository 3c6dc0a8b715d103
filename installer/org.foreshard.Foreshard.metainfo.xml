<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>org.foreshard.Foreshard</id>
  <metadata_license>FSFAP</metadata_license>
  <project_license>GPL-3.0-or-later</project_license>
  <name>Foreshard Console</name>
  <summary>Monitor and manage sharded stream processing jobs</summary>
  <description>
    <p>
      Foreshard partitions a data stream into shards by predicted load and gives each shard its own
      checkpoint interval. The console is a live view of the shards and nodes, predicted and actual
      load, checkpoint timelines, recoveries and the control log.
    </p>
    <p>You can use it to:</p>
    <ul>
      <li>move a shard to another node by dragging it, without losing or duplicating records</li>
      <li>set a shard's checkpoint interval, or let the interval policy choose it</li>
      <li>kill a node in a drill and measure the recovery time</li>
    </ul>
  </description>
  <launchable type="desktop-id">org.foreshard.Foreshard.desktop</launchable>
  <provides>
    <binary>foreshard-console</binary>
  </provides>
  <categories>
    <category>System</category>
    <category>Monitor</category>
  </categories>
  <content_rating type="oars-1.1"/>
  <releases>
    <release version="0.6.0" date="2027-01-10" type="development"/>
    <release version="0.5.0" date="2027-01-09"/>
    <release version="0.4.0" date="2026-12-29"/>
  </releases>
</component>
