<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The commands in the log. Every release must read the entries of all earlier releases, so a template id or a code of
  an enumeration (see EnumCodec) never changes its meaning. New commands are added to CommandFormats, not here.

  Every value has exactly one encoding, so equal specs have equal bytes:
  - flags have no unknown bits;
  - "texts" is a sequence of (uint32 length, UTF-8 bytes);
  - "values" are fields in sequence, as the package `codec` writes them: jobs, nodes and rare commands;
  - an absent value is zero, and values that all have their defaults are empty.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="dev.steppe.command.sbe"
                   id="2"
                   version="0"
                   semanticVersion="0.1"
                   description="Steppe commands"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Precedes every message.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="Precedes the rows of a group.">
      <type name="blockLength" primitiveType="uint8"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="text" description="UTF-8, well formed.">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="bytes" description="Texts or values.">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="word" description="UTF-8, well formed, of a dictionary.">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <set name="PlanFlags" encodingType="uint8">
      <choice name="allAtOnce">0</choice>
      <choice name="complete">1</choice>
    </set>
    <set name="PlaceFlags" encodingType="uint8">
      <choice name="inDeployment">0</choice>
      <choice name="otherVersion">1</choice>
      <choice name="replaces">2</choice>
    </set>
    <set name="StopFlags" encodingType="uint8">
      <choice name="lost">0</choice>
    </set>
    <set name="InPlaceFlags" encodingType="uint8">
      <choice name="inDeployment">0</choice>
    </set>
  </types>

  <sbe:message name="RegisterNodes" id="10">
    <data name="nodes" id="1" type="bytes" description="values"/>
  </sbe:message>

  <sbe:message name="SetNodeStatus" id="11">
    <field name="status" id="1" type="uint8"/>
    <data name="nodeIds" id="2" type="bytes" description="texts"/>
  </sbe:message>

  <sbe:message name="SubmitJob" id="12">
    <field name="checkIndex" id="1" type="int64"/>
    <field name="submitTimeMs" id="2" type="int64"/>
    <data name="job" id="3" type="bytes" description="values"/>
  </sbe:message>

  <sbe:message name="SubmitJobs" id="25" description="Several submissions. SubmissionsCodec writes the rest."/>

  <sbe:message name="StopJob" id="13">
    <data name="jobNamespace" id="1" type="text"/>
    <data name="jobId" id="2" type="text"/>
  </sbe:message>

  <sbe:message name="CreateEvaluations" id="14">
    <group name="asked" id="1" dimensionType="groupSizeEncoding">
      <field name="trigger" id="1" type="uint8"/>
      <field name="waitUntilMs" id="2" type="int64"/>
      <field name="deploymentId" id="3" type="int64"/>
      <data name="jobNamespace" id="4" type="text"/>
      <data name="jobId" id="5" type="text"/>
    </group>
  </sbe:message>

  <sbe:message name="CommitPlans" id="15"
               description="Names appear once, in the order of their first use; rows hold their places in that list.">
    <field name="term" id="1" type="int64"/>
    <group name="words" id="2" dimensionType="groupSizeEncoding">
      <data name="word" id="1" type="word"/>
    </group>
    <group name="plans" id="3" dimensionType="groupSizeEncoding">
      <field name="sequence" id="1" type="int64"/>
      <field name="evalId" id="2" type="int64"/>
      <field name="namespaceWord" id="3" type="uint16"/>
      <field name="jobIdWord" id="4" type="uint16"/>
      <field name="jobCreateIndex" id="5" type="int64"/>
      <field name="jobVersion" id="6" type="int64"/>
      <field name="placementIndex" id="7" type="int64"/>
      <field name="deploymentId" id="8" type="int64"/>
      <field name="deploymentModifyIndex" id="9" type="int64"/>
      <field name="cancelId" id="10" type="int64"/>
      <field name="flags" id="11" type="PlanFlags"/>
      <group name="exceptions" id="12" dimensionType="groupSizeEncoding"
             description="One for each place that replaces an allocation or runs another version, in the order of places.">
        <field name="jobVersion" id="1" type="int64" description="0 unless otherVersion"/>
        <field name="previousTerm" id="2" type="int64" description="0 unless replaces"/>
        <field name="previousSequence" id="3" type="int64" description="0 unless replaces"/>
      </group>
      <group name="places" id="13" dimensionType="groupSizeEncoding">
        <field name="nodeSpecIndex" id="1" type="int64"/>
        <field name="slotOrdinal" id="2" type="int32"/>
        <field name="score" id="3" type="int32"/>
        <field name="groupWord" id="4" type="uint16"/>
        <field name="nodeWord" id="5" type="uint16"/>
        <field name="flags" id="6" type="PlaceFlags"/>
      </group>
      <group name="stops" id="14" dimensionType="groupSizeEncoding">
        <field name="term" id="1" type="int64"/>
        <field name="sequence" id="2" type="int64"/>
        <field name="reason" id="3" type="uint8"/>
        <field name="flags" id="4" type="StopFlags"/>
      </group>
      <group name="updates" id="15" dimensionType="groupSizeEncoding">
        <field name="term" id="1" type="int64"/>
        <field name="sequence" id="2" type="int64"/>
        <field name="flags" id="3" type="InPlaceFlags"/>
      </group>
      <group name="goals" id="16" dimensionType="groupSizeEncoding">
        <field name="desiredTotal" id="1" type="int32"/>
        <field name="groupWord" id="2" type="uint16"/>
      </group>
    </group>
    <data name="extras" id="4" type="bytes" description="values: rarely used fields, for each plan"/>
  </sbe:message>

  <sbe:message name="CompactPlans" id="24"
               description="The same with plans that conclude their evaluations. CompactPlanCodec writes the rest."/>

  <sbe:message name="ConcludeEvaluations" id="16">
    <field name="term" id="1" type="int64"/>
    <group name="conclusions" id="2" dimensionType="groupSizeEncoding">
      <field name="evalId" id="1" type="int64"/>
      <field name="snapshotIndex" id="2" type="int64"/>
      <field name="status" id="3" type="uint8"/>
      <data name="findings" id="4" type="bytes" description="values: failures, blockage"/>
    </group>
  </sbe:message>

  <sbe:message name="ReportAllocations" id="17">
    <group name="reports" id="1" dimensionType="groupSizeEncoding">
      <field name="term" id="1" type="int64"/>
      <field name="sequence" id="2" type="int64"/>
      <field name="client" id="3" type="uint8"/>
      <field name="health" id="4" type="uint8"/>
    </group>
    <data name="nodeId" id="2" type="text"/>
    <data name="tasks" id="3" type="bytes" description="values: one for each report"/>
  </sbe:message>

  <sbe:message name="FailDeployment" id="18">
    <field name="deploymentId" id="1" type="int64"/>
    <field name="reason" id="2" type="uint8"/>
    <data name="detail" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="RefreshStall" id="19">
    <data name="rolloutId" id="1" type="text"/>
    <data name="jobNamespace" id="2" type="text"/>
    <data name="jobId" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="StageJob" id="20">
    <field name="jobVersion" id="1" type="int64"/>
    <field name="checkIndex" id="2" type="int64"/>
    <field name="submitTimeMs" id="3" type="int64"/>
    <field name="maxParallel" id="4" type="int32"/>
    <field name="onFailure" id="5" type="uint8"/>
    <field name="sourceHash" id="6" type="int64"/>
    <field name="stallAfterMs" id="7" type="int64"/>
    <field name="stallByMs" id="8" type="int64"/>
    <data name="job" id="9" type="bytes" description="values"/>
    <data name="rolloutId" id="10" type="text"/>
    <data name="region" id="11" type="text"/>
    <data name="regions" id="12" type="bytes" description="texts"/>
  </sbe:message>

  <sbe:message name="MoveRollout" id="21">
    <field name="jobVersion" id="1" type="int64"/>
    <field name="verb" id="2" type="uint8"/>
    <field name="reason" id="3" type="uint8"/>
    <data name="rolloutId" id="4" type="text"/>
    <data name="jobNamespace" id="5" type="text"/>
    <data name="jobId" id="6" type="text"/>
    <data name="fromRegion" id="7" type="text"/>
  </sbe:message>

  <sbe:message name="Collect" id="23">
    <field name="evaluationIndex" id="1" type="int64"/>
    <field name="batchIndex" id="2" type="int64"/>
    <field name="jobIndex" id="3" type="int64"/>
    <field name="deploymentIndex" id="4" type="int64"/>
    <field name="nodeIndex" id="5" type="int64"/>
    <group name="allocations" id="6" dimensionType="groupSizeEncoding">
      <field name="term" id="1" type="int64"/>
      <field name="sequence" id="2" type="int64"/>
    </group>
    <group name="evaluations" id="7" dimensionType="groupSizeEncoding">
      <field name="evalId" id="1" type="int64"/>
    </group>
    <group name="deployments" id="8" dimensionType="groupSizeEncoding">
      <field name="deploymentId" id="1" type="int64"/>
    </group>
    <data name="jobs" id="9" type="bytes" description="values"/>
    <data name="nodeIds" id="10" type="bytes" description="texts"/>
  </sbe:message>

  <sbe:message name="RareCommand" id="22" description="Any command without a template of its own.">
    <data name="command" id="1" type="bytes" description="values: code of the kind, members"/>
  </sbe:message>
</sbe:messageSchema>
