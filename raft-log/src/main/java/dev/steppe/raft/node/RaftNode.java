package dev.steppe.raft.node;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RaftStatus.Durability;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.api.SessionClosing;
import dev.steppe.raft.api.SessionListener;
import dev.steppe.raft.api.SessionOpening;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.log.EntryCursor;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.message.RaftMessageEncoder;
import dev.steppe.raft.node.flight.MemberEvents;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.Carrier;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SteadyClock;
import dev.steppe.runtime.SuspensionDetector;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.transport.Link;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One member of one group: opens its directory, recovers, and connects to its peers. Its agents run on threads of its
 * own ({@link #start}) or in a host of the embedder ({@link #agents}); that host must then be closed before the node.
 *
 * <p>The state machine starts from the newest snapshot, or empty, and receives every later committed entry again, as
 * soon as this member learns what is committed.
 *
 * @param <R> the result of a command
 */
@Api
public final class RaftNode<R> implements RaftServer<R> {
    private static final long TRANSFER_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int CLOSES_SESSIONS_SINCE = 1;

    private final RaftConfig config;
    private final NodeWorld world;
    private final RequestQueues<R> requestQueues;
    private final StatusPublisher publisher;
    private final ConsensusAgent.NodeClock clock;
    private final ConsensusAgent<R> consensus;
    private final ReadLease lease;
    private final LogAgent log;
    private final SupplyAgent supply;
    private final ApplyAgent<R> apply;
    private final SnapshotAgent snapshots;
    private final @Nullable PeerLinks links;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicLong seenLogTimeMs = new AtomicLong();
    private final NodeMailboxes mailboxes;
    private final NodeInspection inspection;
    private @Nullable AgentHost host;
    private final long discardedTailBytes;
    private final int level;

    private RaftNode(
            RaftConfig config, NodeWorld world, NodeRecovery recovery, StateMachine<R> machine, RoleListener roles)
            throws OperatingFault {
        OpenLog open = recovery.open();
        this.config = config;
        this.world = world;
        NodeSizes sizes = NodeSizes.of(config.limits());
        mailboxes = new NodeMailboxes(
                sizes.frameMaxBytes(), sizes.chunkFrameMaxBytes(), sizes.slotCount(), FailStop.of(world.haltSwitch()));
        requestQueues = new RequestQueues<>(
                new ProposalQueue<>(
                        sizes.slotCount(),
                        config.limits().proposalQueueBytes(),
                        config.maxEntryBytes(),
                        mailboxes.consensusSignal),
                new ReadQueue(mailboxes.consensusSignal));
        EpochClock wallClock = world.wallClock();
        clock = new ConsensusAgent.NodeClock(
                world.clock(), world.clock().nanoTime(), wallClock == null ? null : new SuspensionDetector(wallClock));
        RaftCore core = recovery.core(world.entropy().nextLong());
        discardedTailBytes = recovery.discardedTailBytes();
        MemberEvents events = new MemberEvents(config.memberId(), world.entries());
        TimingMonitor monitor = new TimingMonitor(config.timing(), events);
        Durability durability = durability(open, events);
        QuarantineReport quarantine =
                new QuarantineReport(config.memberId(), open.directory().place(), events);
        quarantine.started(core, recovery.damage());
        Replica<R> replica = recovery.restored(machine);
        boolean isBlank = !config.options().isJoining() && open.hardStateFile().quarantine() == QuarantineReason.BLANK;
        StartMonitor start = new StartMonitor(mailboxes, isBlank);
        publisher = new StatusPublisher(config, durability, monitor, start, core, replica.stateHash());
        ConsensusAgent.Parts<R> parts = consensusParts(recovery, sizes, monitor, quarantine, replica);
        lease = new ReadLease(clock, wallClock);
        consensus = new ConsensusAgent<>(core, parts, clock, publisher, lease);
        supply = new SupplyAgent(mailboxes.faults, mailboxes.logSignal);
        log = new LogAgent(open, mailboxes, supply, new LogAgent.Watch(world.clock(), events));
        apply = new ApplyAgent<>(
                new ApplyAgent.State<>(
                        replica,
                        roles,
                        config.options().snapshots().everyBytes(),
                        open.directory().place()),
                mailboxes,
                requestQueues,
                new CheckedEntries(open.log().openCursor(), config.clusterId()));
        snapshots = new SnapshotAgent(
                new SnapshotAgent.Files(open.directory(), recovery.store(), config.clusterId()),
                mailboxes,
                new LogAgent.Watch(world.clock(), events),
                RecordLayout.HEADER_BYTES,
                sizes.chunkFrameMaxBytes());
        snapshots.openNewest();
        inspection = new NodeInspection(core, open.log(), open.hardStateFile(), recovery.store());
        PeerLinks.LocalIdentity identity =
                new PeerLinks.LocalIdentity(open.directoryId(), open.incarnation(), machine.newestLevel());
        links = PeerLinks.join(config, core.membership(), identity, world, mailboxes);
        level = identity.level();
    }

    private Durability durability(OpenLog open, MemberEvents events) {
        if (!open.directory().isMediumKnown()) {
            events.unknownMedium();
            System.getLogger("dev.steppe")
                    .log(
                            System.Logger.Level.INFO,
                            "Java does not find the file system of member " + config.memberId()
                                    + "'s data directory, as in some containers; it is taken for a disk");
        }
        return open.directory().isDurable() ? Durability.FORCED : Durability.UNFORCED;
    }

    private ConsensusAgent.Parts<R> consensusParts(
            NodeRecovery recovery,
            NodeSizes sizes,
            TimingMonitor monitor,
            QuarantineReport quarantine,
            Replica<R> replica) {
        long appliedIndex = replica.appliedIndex();
        OpenLog open = recovery.open();
        EntryCursor cursor = open.log().openCursor();
        EntryValidator outgoing = new EntryValidator(config.clusterId(), cursor, sizes.runMaxBytes());
        // A leader may have higher limits than this member.
        EntryValidator incoming = new EntryValidator(config.clusterId(), cursor, LogConfig.BATCH_LIMIT_BYTES);
        MessageOutbox messageOutbox = new MessageOutbox(
                mailboxes,
                monitor,
                new MessageOutbox.Source(cursor, outgoing),
                new RaftMessageEncoder(config.clusterId()),
                sizes.defaultFrameBytes());
        outgoing.base(open.log().base().index(), open.log().base().chainCrc());
        incoming.base(open.log().base().index(), open.log().base().chainCrc());
        OutputExecutor executor = new OutputExecutor(mailboxes, messageOutbox);
        executor.restored(appliedIndex);
        messageOutbox.readable(open.log().lastIndex());
        StateHashChecker.Self self = new StateHashChecker.Self(config.memberId(), open.directoryId());
        SuccessorSelector successorSelector = new SuccessorSelector(self, mailboxes, messageOutbox, appliedIndex);
        return new ConsensusAgent.Parts<>(
                mailboxes,
                requestQueues,
                new RaftMessageDecoder(config.clusterId(), RecordLayout.HEADER_BYTES),
                messageOutbox,
                executor,
                monitor,
                new AdaptiveElectionTimeout(self, monitor, messageOutbox),
                new StateHashChecker(self, messageOutbox, replica.hashKind()),
                new IncarnationTracker(self, mailboxes, messageOutbox),
                quarantine,
                new PendingChanges(monitor.roundTrips(), config.options().voterRoundTripMaxMs(), successorSelector),
                successorSelector,
                new SnapshotTracker(config.options().snapshots()),
                new Links(),
                incoming,
                outgoing,
                sizes.strideBytes(),
                world.haltSwitch());
    }

    /** Opens and closes links as members come and go; the links are created after the agent that uses this. */
    private final class Links implements ConsensusAgent.MemberLinks {
        @Override
        public void connect(Membership membership) {
            if (links != null) {
                links.connect(membership);
            }
        }

        @Override
        public void reconnect(RaftCore core) {
            if (links != null) {
                links.reconnect(core);
            }
        }

        @Override
        public List<Link> linksOfOthers(Membership committed) {
            return links == null ? List.of() : links.linksOfOthers(committed);
        }

        @Override
        public @Nullable Membership moved(Membership inForce) {
            return links == null ? null : links.moved(inForce);
        }

        @Override
        public void disconnectOthers(Membership membership) {
            if (links != null) {
                links.disconnectOthers(membership);
            }
        }
    }

    /**
     * As {@link #open(RaftConfig, StorageDirectory, NodeWorld, StateMachine, RoleListener)}, in a directory of the file
     * system. An interrupt of the thread has no effect.
     */
    public static <R> RaftNode<R> open(
            RaftConfig config, Path path, NodeWorld world, StateMachine<R> machine, RoleListener roles)
            throws OperatingFault {
        DirectoryVerdict verdict = FileDirectory.hold(path);
        if (verdict instanceof DirectoryVerdict.Held held) {
            return open(config, held.directory(), world, machine, roles);
        }
        throw new OperatingFault("another server uses " + path + "; stop it or choose another directory");
    }

    /**
     * Opens a member; nothing runs before its agents do.
     *
     * @param directory locked for this node, which closes it, also when opening fails
     * @throws OperatingFault when the directory is damaged, belongs to another group or member, or is full, or an
     *     address cannot be used
     */
    public static <R> RaftNode<R> open(
            RaftConfig config, StorageDirectory directory, NodeWorld world, StateMachine<R> machine, RoleListener roles)
            throws OperatingFault {
        NodeRecovery recovery = null;
        try {
            NodeWorld own = world.guarded();
            recovery = NodeRecovery.open(config, directory, own);
            return new RaftNode<>(config, own, recovery, machine, roles);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (recovery != null) {
                recovery.open().close();
            } else {
                directory.close();
            }
            throw fault;
        }
    }

    /** Runs the agents in a host owned by this node; once. Returns this node. */
    public RaftNode<R> start(ThreadLayout layout, IdleChoice idle) {
        if (host != null) {
            throw new IllegalStateException("this node has been started");
        }
        host = AgentHost.start("raft-" + config.memberId(), layout, idle, world.haltSwitch(), agents());
        return this;
    }

    /**
     * Runs the agents on a thread that has other work as well, ideally the event loop of this node's own transport;
     * once. The carrier must outlive the node. Returns this node.
     */
    public RaftNode<R> startOn(Carrier carrier) {
        if (host != null) {
            throw new IllegalStateException("this node has been started");
        }
        List<Agent> all = new ArrayList<>(agents());
        all.add(newForceAgent());
        host = AgentHost.startOn(carrier, "raft-" + config.memberId(), world.haltSwitch(), all);
        return this;
    }

    /**
     * The agents that replicate and force entries, for {@link AgentHost#startWith} on the event loop of this node's own
     * transport: an entry then goes from the socket to the disk and back without a thread switch. The state machine
     * stays on another thread, where it delays no heartbeat. Once, before the agents run.
     */
    public AgentHost.Carried replicationOn(Carrier carrier) {
        return new AgentHost.Carried(carrier, List.of(consensus, log, newForceAgent()));
    }

    private Agent newForceAgent() {
        LogForcing.ForceAgent forceAgent = new LogForcing.ForceAgent(mailboxes.faults, mailboxes.logSignal);
        log.delegateForcesTo(forceAgent);
        return forceAgent;
    }

    /** The agents, in the order in which a single thread should run them. */
    public List<Agent> agents() {
        return List.of(consensus, log, supply, apply, snapshots);
    }

    @Override
    public ProposeVerdict propose(DirectBuffer buffer, int offset, int length, ProposalListener<R> listener) {
        ProposeVerdict refusal = refusalOf(length);
        return refusal == null
                ? requestQueues.proposals().offer(NodeMailboxes.KIND_COMMAND, buffer, offset, length, listener)
                : refusal;
    }

    @Override
    public ProposeVerdict propose(
            long sessionId, long sequence, DirectBuffer buffer, int offset, int length, SessionListener<R> listener) {
        ProposeVerdict refusal = refusalOf(length + NodeMailboxes.SESSION_HEAD_BYTES);
        return refusal == null
                ? requestQueues.proposals().offer(sessionId, sequence, buffer, offset, length, listener)
                : refusal;
    }

    @Override
    public ProposeVerdict openSession(SessionOpening listener) {
        UnsafeBuffer limit = new UnsafeBuffer(new byte[Long.BYTES]);
        limit.putLong(0, config.options().sessionMaxCount(), ByteOrder.LITTLE_ENDIAN);
        ProposeVerdict refusal = refusalOf(limit.capacity());
        return refusal == null
                ? requestQueues
                        .proposals()
                        .offer(
                                NodeMailboxes.KIND_SESSION_OPEN,
                                limit,
                                0,
                                limit.capacity(),
                                new SessionOpener<>(listener))
                : refusal;
    }

    @Override
    public ProposeVerdict closeSession(long sessionId, SessionClosing listener) {
        UnsafeBuffer id = new UnsafeBuffer(new byte[Long.BYTES]);
        id.putLong(0, sessionId, ByteOrder.LITTLE_ENDIAN);
        ProposeVerdict refusal = refusalOf(id.capacity());
        if (refusal != null) {
            return refusal;
        }
        SessionCloser<R> closer = new SessionCloser<>(listener);
        int behindId = links == null || apply.hasClosedSessions() ? 0 : links.firstBehind(CLOSES_SESSIONS_SINCE);
        if (behindId != 0) {
            closer.onLost("member " + behindId + " is down, or of a release that does not know how to close sessions;"
                    + " try again once it is up and upgraded");
            return ProposeVerdict.ACCEPTED;
        }
        return requestQueues.proposals().offer(NodeMailboxes.KIND_SESSION_CLOSE, id, 0, id.capacity(), closer);
    }

    /** Why a command of that length cannot be proposed now; null if it can. */
    private @Nullable ProposeVerdict refusalOf(int length) {
        if (length > config.maxEntryBytes() || length > NodeSizes.payloadMaxBytes(mailboxes.frameBoundBytes())) {
            return ProposeVerdict.TOO_LARGE;
        }
        if (!publisher.leads() && !requestQueues.proposals().isClosed()) {
            return ProposeVerdict.NOT_LEADER;
        }
        if (publisher.isDiskFull() && !requestQueues.proposals().isClosed()) {
            return ProposeVerdict.BACK_PRESSURED;
        }
        return null;
    }

    @Override
    public ProposeVerdict read(ReadListener listener) {
        if (!publisher.leads() && !requestQueues.proposals().isClosed()) {
            return ProposeVerdict.NOT_LEADER;
        }
        return requestQueues.reads().offer(listener);
    }

    @Override
    public long leaseIndex() {
        return mailboxes.failStop.isStopped() ? -1 : lease.index();
    }

    /**
     * Uses a configured lease only while {@code condition} holds. A lease is safe once all members have it configured,
     * so a running group that turns leases on needs a condition that shows this. Called before the agents run; any
     * thread evaluates the condition, which must be quick.
     */
    public void leaseOnlyIf(BooleanSupplier condition) {
        lease.permitOnlyIf(condition);
    }

    @Override
    public ProposeVerdict changeMembership(MembershipChange change, ChangeListener listener) {
        if (links == null && change instanceof MembershipChange.AddLearner) {
            listener.onRefused("this server was opened without a transport, so no server can join it");
            return ProposeVerdict.ACCEPTED;
        }
        return request(new OperatorRequest.ToMembership(change, contained(listener)));
    }

    @Override
    public ProposeVerdict transferLeadership(int targetId, ChangeListener listener) {
        return request(new OperatorRequest.ToTransfer(targetId, contained(listener)));
    }

    @Override
    public void snapshotNow() {
        mailboxes.isSnapshotWanted.set(true);
        mailboxes.applySignal.raise();
    }

    private static ChangeListener contained(ChangeListener listener) {
        return CallbackFault.contained(ChangeListener.class, listener);
    }

    private ProposeVerdict request(OperatorRequest request) {
        if (requestQueues.proposals().isClosed()) {
            return ProposeVerdict.CLOSED;
        }
        return mailboxes.requests.offer(request) ? ProposeVerdict.ACCEPTED : ProposeVerdict.BACK_PRESSURED;
    }

    @Override
    public long logTimeMs() {
        return seenLogTimeMs.accumulateAndGet(entryTimeMs(), Math::max);
    }

    @Override
    public long entryTimeMs() {
        return Math.max(log.anchor().get().logTimeMs(world.clock().nanoTime()), apply.lastLogTimeMs());
    }

    @Override
    public RaftStatus status() {
        return publisher.status();
    }

    /**
     * The internals of this member, for a simulation that drives {@link #agents()}; {@link NodeInspection} states the
     * rules for access.
     */
    public NodeInspection inspection() {
        return inspection;
    }

    /**
     * When the agents must run although nothing arrives, as a reading of the node's clock; {@code Long.MAX_VALUE} for
     * never. Called by the thread that runs them, once none of them has work.
     */
    public long nextDeadlineNs() {
        long disksNs = Math.min(log.nextDeadlineNs(), snapshots.nextDeadlineNs());
        long dueNs = Math.min(consensus.nextDeadlineNs(), disksNs);
        return dueNs == Long.MAX_VALUE ? dueNs : SteadyClock.of(world.clock()).sourceNs(dueNs);
    }

    /**
     * Frames of peers that were dropped here: malformed, of another group, or because a mailbox was full. Any thread.
     */
    public long droppedFrameCount() {
        return mailboxes.droppedFrameCount.get();
    }

    /**
     * Bytes after the last whole batch that were zeroed when the directory was opened, 0 after a clean shutdown. No
     * watermark covered them, so this member had acknowledged none of them unless its last watermark was lost as well.
     */
    public long discardedTailBytes() {
        return discardedTailBytes;
    }

    /** Messages that no link accepted. Any thread. */
    public long unsentMessageCount() {
        return mailboxes.unsentMessageCount.get();
    }

    @Override
    public OptionalInt membersLevel() {
        return links == null ? OptionalInt.of(level) : links.membersLevel();
    }

    /** What another member has announced about its program; empty while there is no link to it. Any thread. */
    @Internal
    public Optional<MemberBuild> buildOf(int otherId) {
        return links == null ? Optional.empty() : links.buildOf(otherId);
    }

    @Override
    public int doWork() {
        if (host == null) {
            throw new IllegalStateException("this node has no agents of its own running; start it first");
        }
        return host.doWork();
    }

    /**
     * Prepares the shutdown of a member whose agents run in {@code agentHost}, before that host is closed;
     * {@link #close()} does this for a member started by {@link #start}. A leader transfers its leadership to the voter
     * with the longest log, and continues until the group has a new leader and every proposer knows the outcome, so
     * that the group need not wait for an election timeout.
     *
     * <p>Blocks for at most one shortest election timeout. Returns at once if this member does not lead, if no other
     * voter can take over, after a fault, on a thread of the host, and, in the invoked layout, on any thread but the
     * one that drives the host.
     */
    public void handOver(AgentHost agentHost) {
        if (!publisher.leads() || publisher.status().group().membership().voterCount() == 1) {
            return;
        }
        AtomicBoolean isRefused = new AtomicBoolean();
        long term = publisher.status().term();
        long limitNs = TimeUnit.MILLISECONDS.toNanos(publisher.status().timing().electionTimeoutMs());
        agentHost.workUntil(
                () -> isRefused.get()
                        || (isFollowerSince(term) && requestQueues.proposals().isIdle()),
                () -> request(new OperatorRequest.ToTransfer(0, new Refusal(isRefused))),
                new AgentHost.Limit(world.clock(), limitNs));
    }

    /**
     * As {@link #handOver(AgentHost)}, but repeats a transfer that was refused or has failed, for about
     * {@code limitMs}, while enough voters are connected to elect a successor. A follower that pauses for three
     * heartbeats is enough to have a transfer refused.
     */
    @Internal
    public void handOver(AgentHost agentHost, long limitMs) {
        NanoClock clock = world.clock();
        long startNs = clock.nanoTime();
        long waitedNs = 0;
        handOver(agentHost);
        while (publisher.leads() && hasConnectedSuccessor() && waitedNs < TimeUnit.MILLISECONDS.toNanos(limitMs)) {
            agentHost.workUntil(() -> false, () -> {}, new AgentHost.Limit(clock, TRANSFER_RETRY_NS));
            handOver(agentHost);
            waitedNs = Math.max(waitedNs + TRANSFER_RETRY_NS, clock.nanoTime() - startNs);
        }
    }

    /** Whether another voter is connected, and the connected voters together with this member are a majority. */
    private boolean hasConnectedSuccessor() {
        Membership membership = publisher.status().group().membership();
        int otherCount = 0;
        for (int i = 0; i < membership.voterCount(); i++) {
            otherCount += mailboxes.links.get(membership.memberId(i)) == null ? 0 : 1;
        }
        return otherCount > 0 && otherCount + 1 >= membership.majorityCount();
    }

    /** Whether this member follows the leader of a later term. */
    private boolean isFollowerSince(long term) {
        RaftStatus now = publisher.status();
        return now.term() > term && now.leaderId() > 0 && now.leaderId() != config.memberId();
    }

    /** Records that a transfer was refused or has failed. */
    private record Refusal(AtomicBoolean isRefused) implements ChangeListener {
        @Override
        public void onDone() {
            // The new leader appears in the status.
        }

        @Override
        public void onRefused(String reason) {
            isRefused.set(true);
        }

        @Override
        public void onUnknown(String reason) {
            isRefused.set(true);
        }
    }

    /** As {@link RaftServer#close()}; a leader first transfers its leadership ({@link #handOver}). */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (host != null) {
            handOver(host);
        }
        requestQueues.proposals().close();
        requestQueues.reads().close();
        if (host != null) {
            host.close();
        }
        if (links != null) {
            links.close();
        }
        try {
            // Each agent has closed its own part, unless it never ran.
            consensus.close();
            apply.close();
            snapshots.close();
        } finally {
            log.close(); // Closing the log also releases the directory, whatever a fault has left unfinished.
        }
        requestQueues.proposals().abandonAll("this member was closed before the outcome was known");
        requestQueues.reads().refuseAll("this member was closed");
        mailboxes.requests.drain(request -> request.listener().onRefused("this member was closed"), 64);
    }
}
