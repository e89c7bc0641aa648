<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between the servers of a group. A template id never changes its meaning. Names are not encoded. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="dev.steppe.raft.message.sbe"
                   id="1"
                   version="0"
                   semanticVersion="0.1"
                   description="Steppe Raft messages"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Precedes every message.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="sender" description="The sender: group, directory, incarnation, term, member.">
      <type name="clusterId" primitiveType="int64"/>
      <type name="directoryId" primitiveType="int64"/>
      <type name="incarnation" primitiveType="int64"/>
      <type name="term" primitiveType="int64"/>
      <type name="memberId" primitiveType="int32"/>
    </composite>
    <composite name="entryRun" description="Whole entry records, as in the sender's log.">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="chunk" description="Bytes of a snapshot file, as on the sender's disk.">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="groupSizeEncoding" description="Precedes a group.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="hostName" description="A host name or an address.">
      <type name="length" primitiveType="uint8"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
    </composite>
    <enum name="YesNo" encodingType="uint8">
      <validValue name="NO">0</validValue>
      <validValue name="YES">1</validValue>
    </enum>
  </types>

  <sbe:message name="VoteRequest" id="2" description="A candidate or pre-candidate requests a vote.">
    <field name="sender" id="1" type="sender"/>
    <field name="preVote" id="2" type="YesNo"/>
    <field name="transfer" id="3" type="YesNo"/>
    <field name="ballotId" id="4" type="int64"/>
    <field name="lastIndex" id="5" type="int64"/>
    <field name="lastTerm" id="6" type="int64"/>
  </sbe:message>

  <sbe:message name="VoteReply" id="3" description="Replies to a VoteRequest.">
    <field name="sender" id="1" type="sender"/>
    <field name="requesterIncarnation" id="2" type="int64"/>
    <field name="ballotId" id="3" type="int64"/>
    <field name="granted" id="4" type="YesNo"/>
    <field name="quarantined" id="5" type="YesNo"/>
  </sbe:message>

  <sbe:message name="AppendRequest" id="4" description="A leader sends entries, or a heartbeat without any.">
    <field name="sender" id="1" type="sender"/>
    <field name="prevIndex" id="2" type="int64"/>
    <field name="prevTerm" id="3" type="int64"/>
    <field name="entryTerm" id="4" type="int64"/>
    <field name="commitIndex" id="5" type="int64"/>
    <field name="roundId" id="6" type="int64"/>
    <field name="toIncarnation" id="7" type="int64"/>
    <field name="entryCount" id="8" type="int32"/>
    <field name="settled" id="9" type="YesNo"/>
    <data name="entries" id="10" type="entryRun"/>
  </sbe:message>

  <sbe:message name="AppendReply" id="5" description="How far the follower's log matches the leader's.">
    <field name="sender" id="1" type="sender"/>
    <field name="requesterIncarnation" id="2" type="int64"/>
    <field name="roundId" id="3" type="int64"/>
    <field name="matchIndex" id="4" type="int64"/>
    <field name="storedIndex" id="5" type="int64"/>
    <field name="refusedPrevIndex" id="6" type="int64"/>
    <field name="conflictIndex" id="7" type="int64"/>
    <field name="conflictTerm" id="8" type="int64"/>
    <field name="accepted" id="9" type="YesNo"/>
    <field name="counts" id="10" type="YesNo"/>
  </sbe:message>

  <sbe:message name="Membership" id="6" description="Payload of a log entry, never a message: voters and learners, ascending.">
    <group name="servers" id="1" dimensionType="groupSizeEncoding">
      <field name="directoryId" id="2" type="int64"/>
      <field name="port" id="3" type="uint16"/>
      <field name="memberId" id="4" type="uint8"/>
      <field name="votes" id="5" type="YesNo"/>
      <data name="host" id="6" type="hostName"/>
    </group>
  </sbe:message>

  <sbe:message name="TimeoutNow" id="7" description="A leader asks a voter to start an election at once.">
    <field name="sender" id="1" type="sender"/>
  </sbe:message>

  <sbe:message name="InstallSnapshotRequest" id="8" description="A leader sends a chunk of a snapshot.">
    <field name="sender" id="1" type="sender"/>
    <field name="snapshotIndex" id="2" type="int64"/>
    <field name="snapshotTerm" id="3" type="int64"/>
    <field name="totalBytes" id="4" type="int64"/>
    <field name="offsetBytes" id="5" type="int64"/>
    <data name="piece" id="6" type="chunk"/>
  </sbe:message>

  <sbe:message name="InstallSnapshotReply" id="9" description="Offset of the next chunk that the follower needs.">
    <field name="sender" id="1" type="sender"/>
    <field name="requesterIncarnation" id="2" type="int64"/>
    <field name="snapshotIndex" id="3" type="int64"/>
    <field name="nextOffsetBytes" id="4" type="int64"/>
    <field name="done" id="5" type="YesNo"/>
  </sbe:message>

  <sbe:message name="HashReport" id="10" description="Hash of a member's state at an index.">
    <field name="sender" id="1" type="sender"/>
    <field name="index" id="2" type="int64"/>
    <field name="stateHash" id="3" type="int64"/>
  </sbe:message>

  <sbe:message name="HashMismatch" id="11" description="The hash of a member's state differs from that of a majority.">
    <field name="sender" id="1" type="sender"/>
    <field name="requesterIncarnation" id="2" type="int64"/>
    <field name="index" id="3" type="int64"/>
    <field name="majorityHash" id="4" type="int64"/>
    <field name="reportedHash" id="5" type="int64"/>
  </sbe:message>

  <sbe:message name="ElectionTimeoutReport" id="12" description="The shortest election time-out of the sender.">
    <field name="sender" id="1" type="sender"/>
    <field name="electionMinNs" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="BootstrapRequest" id="13" description="A member with a blank directory asks whether the receiver's log is empty.">
    <field name="sender" id="1" type="sender"/>
    <field name="requestId" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="BootstrapReply" id="14" description="Whether the sender's log is empty.">
    <field name="sender" id="1" type="sender"/>
    <field name="requesterDirectoryId" id="2" type="int64"/>
    <field name="requesterIncarnation" id="3" type="int64"/>
    <field name="requestId" id="4" type="int64"/>
    <field name="empty" id="5" type="YesNo"/>
  </sbe:message>

  <sbe:message name="ApplyLag" id="15" description="The sender's state machine is far behind. From version 1 on.">
    <field name="sender" id="1" type="sender"/>
    <field name="appliedIndex" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="Removal" id="20" description="The receiver was removed from the group. From version 1 on.">
    <field name="sender" id="1" type="sender"/>
    <field name="membershipIndex" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="KindHashReport" id="18" description="As HashReport, with a hash kind other than 0. From version 1 on.">
    <field name="sender" id="1" type="sender"/>
    <field name="index" id="2" type="int64"/>
    <field name="stateHash" id="3" type="int64"/>
    <field name="hashKind" id="4" type="int64"/>
  </sbe:message>
</sbe:messageSchema>
