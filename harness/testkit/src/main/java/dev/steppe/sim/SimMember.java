package dev.steppe.sim;

import dev.steppe.base.Entropy;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.node.flight.EntryWatch;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.MemoryDisk.AfterFailedForce;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.Transport;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/** A simulated machine across restarts: its disk, its clock and, while it runs, the node with its agents. */
final class SimMember {
    private static final long NEVER = -1;
    private static final long OVERDUE_NS = 100_000;

    final int id;
    final MemoryDisk disk = new MemoryDisk();
    final DriftingClock clock;
    /** Disk capacity, unless a fault fills the disk. */
    final long spaceBytes;

    final List<Slot> slots = new ArrayList<>();

    /** Whether a disk fault was injected, so that the member may close its log. */
    boolean expectsFault;

    /** Whether the directory is damaged, so that the member no longer takes part. */
    boolean isOut;

    /**
     * Whether the disk was replaced and the server uses the id of the old one, so that the group must not rely on it.
     */
    boolean isLost;

    /** Whether several directories have been used under this id. */
    boolean wasWiped;

    /** The configured members before it has a log; not null if it joins an existing group. */
    @Nullable
    List<Member> joined;

    /** The limits since the last start; null before the first. */
    RaftConfig.@Nullable Limits limits;

    /** The time-outs since the last start; null before the first. */
    RaftConfig.@Nullable Timing timing;

    /** The address since the last start. */
    String host;

    /** Whether a force falsely reported success, and no power loss has revealed it since. */
    boolean hasLied;

    /** Whether a client was rejected while the disk was full. */
    boolean wasFull;

    /** The process is paused until then. */
    long pausedUntilNs;

    /** The disk does not respond until then. */
    long diskStalledUntilNs;

    private ServerProgram.@Nullable ServerProcess process;
    private @Nullable RaftNode<?> node;
    private @Nullable Transport transport;
    private HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    /** A bit for each slot whose agent may have work. */
    private long awake;

    private long crashAtStep = NEVER;
    private long deadlineNs;
    private boolean isDeadlineKnown;
    private @Nullable Membership lastMembership;
    private long lastMembershipIndex;
    private long firstIndex;

    /** An agent and the earliest time of its next duty cycle. */
    static final class Slot {
        final SimMember member;
        final Agent agent;
        final int ordinal;
        /** Whether the agent belongs to the log, and not to the program on top of it. */
        final boolean isOfNode;

        /** Whether the agent may access the disk. */
        final boolean isAtDisk;

        long readyNs;

        Slot(SimMember member, Agent agent, int ordinal, long readyNs) {
            this.member = member;
            this.agent = agent;
            this.ordinal = ordinal;
            isOfNode = ordinal < member.node().agents().size();
            isAtDisk = List.of("log", "supply", "snapshot").contains(agent.roleName());
            this.readyNs = readyNs;
            setAwake(true);
        }

        void setAwake(boolean isAwake) {
            member.awake = isAwake ? member.awake | 1L << ordinal : member.awake & ~(1L << ordinal);
        }
    }

    SimMember(int id, DriftingClock clock, long freeSpaceBytes) {
        this.id = id;
        host = RandomAddresses.first(id);
        this.clock = clock;
        this.spaceBytes = freeSpaceBytes;
        disk.limitTo(freeSpaceBytes);
    }

    /** Starts the member and connects it to the network. */
    void open(RaftConfig config, Entropy entropy, MemoryNetwork network, ServerProgram program, long nowNs)
            throws OperatingFault {
        halts = new HaltSwitch.Recorder();
        NodeWorld world =
                new NodeWorld(clock, entropy, halts, self -> join(network, self), EntryWatch.NONE, clock.wallClock());
        process = program.open(config, disk.hold(), world);
        node = process.node();
        int ordinal = 0;
        for (Agent agent : process.agents()) {
            agent.onStart();
            slots.add(new Slot(this, agent, ordinal++, nowNs));
        }
        isDeadlineKnown = false;
        firstIndex = 0;
    }

    private Transport join(MemoryNetwork network, PeerIdentity self) {
        transport = network.join(self);
        return transport;
    }

    /** Ends the process without a shutdown; its connections end. */
    void end() {
        lastMembership = membership();
        lastMembershipIndex = membershipIndex();
        if (process != null) {
            process.ended();
        }
        process = null;
        node = null;
        slots.clear();
        awake = 0;
        crashAtStep = NEVER;
        expectsFault = false;
        diskStalledUntilNs = 0;
        if (transport != null) {
            transport.close();
            transport = null;
        }
    }

    /** Replaces the disk by an empty one. */
    void forget() {
        disk.become(new MemoryDisk());
        hasLied = false;
        wasWiped = true;
        lastMembership = null;
        lastMembershipIndex = 0;
    }

    /** The current membership, or that at the last stop; null before the first start. */
    @Nullable
    Membership membership() {
        return node == null ? lastMembership : node.inspection().core().membership();
    }

    /** Index of the entry with the membership. */
    long membershipIndex() {
        return node == null ? lastMembershipIndex : node.inspection().core().membershipIndex();
    }

    /** Id of the running member's directory. */
    long directoryId() {
        return node().inspection().core().settings().directoryId();
    }

    boolean isUp() {
        return node != null;
    }

    boolean isPaused(long nowNs) {
        return pausedUntilNs > nowNs;
    }

    /** The running node. */
    RaftNode<?> node() {
        return process().node();
    }

    /** The running process. */
    ServerProgram.ServerProcess process() {
        if (process == null) {
            throw new IllegalStateException("member " + id + " is dead");
        }
        return process;
    }

    /** The running process, in a group that replicates a list. */
    AppendListProcess list() {
        return (AppendListProcess) process();
    }

    /** Its state machine. */
    AppendListMachine machine() {
        return list().machine();
    }

    List<HaltSwitch.Halt> halts() {
        return halts.halts();
    }

    /** Lets the process die during disk operation number {@code step}. */
    void crashAt(long step) {
        crashAtStep = step;
        disk.crashAt(step);
    }

    /** Whether that disk operation was reached. */
    boolean hasCrashed() {
        return crashAtStep != NEVER && disk.stepCount() > crashAtStep;
    }

    /** Cancels the faults planned for the disk. */
    void cancelDiskFaults() {
        crashAtStep = NEVER;
        disk.crashAt(NEVER);
        disk.failAt(NEVER, AfterFailedForce.KEPT);
        disk.lieAt(NEVER);
        disk.limitTo(spaceBytes);
        diskStalledUntilNs = 0;
    }

    /** Wakes every agent. */
    void wake(long nowNs) {
        isDeadlineKnown = false;
        int agentCount = process == null ? 0 : process.activeAgentCount();
        for (int i = 0; i < Math.min(agentCount, slots.size()); i++) {
            wake(slots.get(i), nowNs);
        }
    }

    /** Wakes the consensus agent, for which a message has arrived. */
    void wakeConsensus(long nowNs) {
        isDeadlineKnown = false;
        if (!slots.isEmpty()) {
            wake(slots.get(0), nowNs);
        }
    }

    private void wake(Slot slot, long nowNs) {
        if ((awake & 1L << slot.ordinal) == 0) {
            slot.setAwake(true);
            slot.readyNs = Math.max(slot.readyNs, nowNs);
        }
    }

    /** Adds the agents that can run now to {@code ready}. */
    void addReady(long nowNs, List<Slot> ready) {
        for (long left = awake; left != 0; left &= left - 1) {
            Slot slot = slots.get(Long.numberOfTrailingZeros(left));
            if (slot.readyNs <= nowNs) {
                ready.add(slot);
            }
        }
    }

    /** The earliest time at which an agent is ready to run. */
    long nextTurnNs(long nowNs) {
        long earliestNs = Long.MAX_VALUE;
        for (long left = awake; left != 0; left &= left - 1) {
            earliestNs = Math.min(earliestNs, slots.get(Long.numberOfTrailingZeros(left)).readyNs);
        }
        return Math.min(earliestNs, deadlineNs(nowNs));
    }

    /** Wakes all agents if the node's deadline has passed. */
    void wakeInTime(long nowNs) {
        if (deadlineNs(nowNs) <= nowNs) {
            wake(nowNs);
        }
    }

    /** When the node must be woken without a message; never while its consensus agent is awake. */
    private long deadlineNs(long nowNs) {
        if (node == null || (awake & 1) != 0) {
            return Long.MAX_VALUE;
        }
        if (!isDeadlineKnown) {
            // An overdue deadline waits for something else, such as a disk; check it again from time to time.
            deadlineNs = Math.max(clock.worldNsAt(node.nextDeadlineNs()), nowNs + OVERDUE_NS);
            isDeadlineKnown = true;
        }
        return deadlineNs;
    }

    /** Whether the log was compacted because of low disk space since the last call. */
    boolean hasFreedDisk() {
        RaftStatus status = node().status();
        long firstBefore = firstIndex;
        firstIndex = status.group().firstIndex();
        return status.disk().isShort() && firstIndex > firstBefore && firstBefore > 0;
    }

    /** The node's deadline may have changed. */
    void forgetDeadline() {
        isDeadlineKnown = false;
    }
}
