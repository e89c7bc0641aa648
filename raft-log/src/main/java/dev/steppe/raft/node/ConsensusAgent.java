package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.core.RaftOutput;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.ApplyLag;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.ElectionTimeoutReport;
import dev.steppe.raft.message.RaftMessage.HashMismatch;
import dev.steppe.raft.message.RaftMessage.HashReport;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Removal;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.SuspensionDetector;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.transport.Link;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the Raft core. Passes it one input at a time and executes the output before the next input. Never waits for a
 * disk or for the state machine.
 */
final class ConsensusAgent<R> implements WakeableAgent {
    private static final int FRAME_COUNT = 64;
    private static final int PROGRESS_COUNT = 64;
    /**
     * Most commands in one append. A busy leader takes all that are waiting: taking only as many as fill whole TLS
     * records saves nothing, because followers then send more replies.
     */
    private static final int COMMAND_COUNT = 1 << 10;
    /** How long a leader's last messages may take to leave before the process ends. */
    private static final long LAST_MESSAGE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final RaftCore core;
    private final Parts<R> parts;
    private final NodeClock clock;
    private final StatusPublisher publisher;
    private final ReadLease lease;
    private final AddressUpdater addresses;
    private final RemovalMonitor removals;
    private final RaftOutput output = new RaftOutput();
    private final Inputs inputs = new Inputs();
    private final Consumer<OperatingFault> faultHandler = this::stop;
    private final Consumer<SnapshotEvent> snapshotEventHandler = this::onSnapshotEvent;
    private final Consumer<OperatorRequest> requestHandler = this::onRequest;
    private final MessageHandler frameHandler = this::onFrame;
    private final MessageHandler progressHandler = this::onProgress;
    private final ControlledMessageHandler commandHandler = this::onCommand;
    private final MessageHandler losingHandler =
            (type, buffer, offset, length) -> lose(type, "this member does not lead; nothing was sent");
    private final MessageHandler refusingHandler =
            (type, buffer, offset, length) -> lose(type, "the disk has no space for the log; nothing was sent");
    private final MessageHandler leavingHandler = (type, buffer, offset, length) ->
            lose(type, "this member is transferring its leadership; nothing was sent");
    private long nowNs;
    private int commandCount;
    private int commandBytes;
    private boolean isStopped;
    private boolean mustDisconnectOthers;
    private @Nullable Halt halt;

    /** The collaborators of the agent. */
    record Parts<R>(
            NodeMailboxes mailboxes,
            RequestQueues<R> requestQueues,
            RaftMessageDecoder decoder,
            MessageOutbox messageOutbox,
            OutputExecutor executor,
            TimingMonitor monitor,
            AdaptiveElectionTimeout adaptiveTimeout,
            StateHashChecker checker,
            IncarnationTracker incarnations,
            QuarantineReport quarantine,
            PendingChanges pendingChanges,
            SuccessorSelector successorSelector,
            SnapshotTracker snapshots,
            MemberLinks memberLinks,
            EntryValidator validator,
            EntryValidator outgoing,
            int batchStopBytes,
            HaltSwitch haltSwitch) {}

    /** Manages the links to the other members. Called by this agent. */
    interface MemberLinks {
        /**
         * {@code membership} is in force from now on, though it may not be committed yet: new members must be linked.
         */
        void connect(Membership membership);

        /**
         * {@code membership} is committed: no other links are needed any more, not even to a member that had to commit
         * its own removal.
         */
        void disconnectOthers(Membership membership);

        /** If a link has ended, a leader dials the members whose log may not name it yet. */
        void reconnect(RaftCore core);

        /**
         * Links to servers that {@code committed} does not contain, or that use another directory than it pins; each is
         * returned at least once after it came up and after the membership changed.
         */
        List<Link> linksOfOthers(Membership committed);

        /** {@code inForce} with the new address of a member that was reached there; null if no member has moved. */
        @Nullable
        Membership moved(Membership inForce);
    }

    /** Why and when the process is to end. */
    private record Halt(int exitCode, String message, Throwable cause, long dueNs) {}

    /** Monotonic time since the start of the node, so that it is never negative. */
    record NodeClock(
            NanoClock clock, long originNs, @Nullable SuspensionDetector suspensions) {
        long nowNs() {
            return clock.nanoTime() - originNs;
        }

        /** Whether more time may have passed since the last call than {@link #nowNs} shows. */
        boolean hasBeenSuspended(long nodeNs) {
            return suspensions != null && suspensions.hasBeenSuspended(nodeNs);
        }

        /** The reading of the clock when {@link #nowNs} will be {@code nodeNs}. */
        long readingAt(long nodeNs) {
            return originNs + nodeNs;
        }
    }

    /** Reusable inputs. */
    private static final class Inputs {
        private final RaftInput.Arrived arrived = new RaftInput.Arrived(new AppendRequest());
        private final RaftInput.Forced forced = new RaftInput.Forced();
        private final RaftInput.Proposed proposed = new RaftInput.Proposed();
        private final RaftInput.ReadRequested readRequested = new RaftInput.ReadRequested();
    }

    ConsensusAgent(RaftCore core, Parts<R> parts, NodeClock clock, StatusPublisher board, ReadLease lease) {
        this.core = core;
        this.parts = parts;
        this.clock = clock;
        this.publisher = board;
        this.lease = lease;
        addresses = new AddressUpdater(parts.memberLinks());
        removals = new RemovalMonitor(parts.memberLinks(), parts.messageOutbox());
    }

    @Override
    public int doWork() {
        nowNs = clock.nowNs();
        if (isStopped) {
            return finish();
        }
        noteSuspension();
        parts.monitor().at(nowNs);
        parts.successorSelector().at(nowNs);
        if (nowNs >= core.nextDeadlineNs() && parts.successorSelector().defers(core)) {
            // The election is deferred first, because every step of the core also checks the time.
            step(RaftInput.Signal.DEFER_ELECTION);
        }
        int workCount = parts.mailboxes().faults.drain(faultHandler, 1);
        if (isStopped) {
            return workCount;
        }
        workCount += parts.mailboxes().progress.drain(progressHandler, PROGRESS_COUNT);
        workCount += parts.mailboxes().frames.drain(frameHandler, FRAME_COUNT);
        if (isStopped) {
            return workCount;
        }
        workCount += parts.mailboxes().snapshotEvents.drain(snapshotEventHandler, PROGRESS_COUNT);
        workCount += parts.mailboxes().requests.drain(requestHandler, 1);
        workCount += takeReads();
        workCount += takeCommands();
        if (nowNs >= core.nextDeadlineNs()) {
            workCount += leadsAlone() ? 0 : 1;
            step(RaftInput.Signal.TIME_PASSED);
        }
        RaftInput moved = addresses.poll(core, nowNs);
        if (moved != null) {
            step(moved);
        }
        removals.poll(core, nowNs);
        parts.memberLinks().reconnect(core);
        parts.executor().notifyApply(core);
        keepPace(parts.adaptiveTimeout().poll(core, nowNs));
        parts.successorSelector().poll(core);
        parts.incarnations().poll(core, nowNs);
        parts.checker().poll(core, nowNs);
        parts.snapshots().poll(core, parts.executor());
        parts.messageOutbox().flush();
        publisher.removed(removals.isRemoved(core));
        publisher.publish(core, nowNs, workCount == 0);
        return workCount;
    }

    /**
     * Whether this member leads a group without other servers. Its heartbeats then send nothing, so they need not be on
     * time, and do not keep its thread awake.
     */
    private boolean leadsAlone() {
        return core.role() == Role.LEADER && core.membership().serverCount() == 1;
    }

    private void noteSuspension() {
        if (clock.hasBeenSuspended(nowNs)) {
            step(RaftInput.Signal.SUSPENDED);
        }
    }

    /** The remaining work after a fault. */
    private int finish() {
        parts.executor().hasSentRoles();
        Halt due = halt;
        if (due != null && nowNs >= due.dueNs()) {
            halt = null;
            parts.haltSwitch().halt(due.exitCode(), due.message(), due.cause());
        }
        return parts.requestQueues().proposals().drain(losingHandler, COMMAND_COUNT);
    }

    private void keepPace(@Nullable RaftInput chosen) {
        if (chosen != null) {
            step(chosen);
            parts.monitor().electionTimeoutNs(core.electionMinNs());
        }
    }

    @Override
    public void onClose() {
        close();
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return parts.mailboxes().consensusSignal;
    }

    @Override
    public long untilDueNs() {
        Halt due = halt;
        if (due != null) {
            return due.dueNs() - clock.nowNs();
        }
        return isStopped || leadsAlone() ? Long.MAX_VALUE : core.nextDeadlineNs() - clock.nowNs();
    }

    @Override
    public String roleName() {
        return "consensus";
    }

    /** When this agent must run although nothing arrives, as a reading of the clock. */
    long nextDeadlineNs() {
        Halt due = halt;
        if (due != null) {
            return clock.readingAt(due.dueNs());
        }
        return isStopped ? Long.MAX_VALUE : clock.readingAt(core.nextDeadlineNs());
    }

    void close() {
        lease.end();
        parts.messageOutbox().close();
        parts.pendingChanges().abandon("this member was closed before the outcome was known");
        if (!isStopped) {
            isStopped = true;
            publisher.stopped(core);
        }
    }

    private void step(RaftInput input) {
        step(input, NOTHING, 0, 0);
    }

    private void step(RaftInput input, DirectBuffer records, int recordsOffset, int recordsBytes) {
        core.step(input, nowNs, output);
        lease.publish(core.commitIndex(), core.leaseEndNs());
        parts.executor().perform(output, core, records, recordsOffset, recordsBytes);
        parts.monitor().stepped(output, core);
        parts.pendingChanges().stepped(output, core);
        if (output.membershipChanged() || (output.roleChanged() && core.role() == Role.LEADER)) {
            parts.memberLinks().connect(core.membership());
        }
        if (output.membershipChanged()) {
            parts.monitor().membershipChanged(core);
            mustDisconnectOthers = true;
        }
        if (mustDisconnectOthers && core.commitIndex() >= core.membershipIndex()) {
            mustDisconnectOthers = false;
            parts.memberLinks().disconnectOthers(core.membership());
        }
        boolean hasQuarantineChanged = parts.quarantine().poll(core);
        if (output.roleChanged() || output.membershipChanged() || hasQuarantineChanged) {
            publisher.roleChanged(core);
        }
    }

    private void onFrame(int type, DirectBuffer buffer, int offset, int length) {
        if (isStopped) {
            return;
        }
        RaftMessageDecoder decoder = parts.decoder();
        RaftMessageDecoder.Verdict decoded = decoder.decode(buffer, offset, length);
        if (decoded == RaftMessageDecoder.Verdict.UNSUPPORTED) {
            answerUnsupported(type, buffer, offset, length);
        }
        // The type of a frame is the id of the peer, which may send in its own name only.
        if (decoded != RaftMessageDecoder.Verdict.DECODED || decoder.message().fromMember() != type) {
            parts.mailboxes().droppedFrameCount.incrementAndGet();
            return;
        }
        if (parts.incarnations().isOver(decoder.message(), core)) {
            return;
        }
        if (decoder.message() instanceof AppendRequest request) {
            parts.adaptiveTimeout().onLeaderRequest(request.fromMember(), request.term(), core, nowNs);
        }
        if (decoder.message() instanceof AppendRequest request && request.entryCount() > 0) {
            onRun(request, buffer, decoder.bytesOffset());
        } else if (decoder.message() instanceof InstallSnapshotRequest request) {
            onChunk(request, buffer, offset, length);
        } else if (decoder.message() instanceof HashReport report) {
            haltIf(parts.checker().onReport(report, core));
        } else if (decoder.message() instanceof HashMismatch verdict) {
            haltIf(parts.checker().onVerdict(verdict, core));
        } else if (decoder.message() instanceof ElectionTimeoutReport report) {
            keepPace(parts.adaptiveTimeout().onElectionTimeoutReport(report, core));
        } else if (decoder.message() instanceof Removal removal) {
            removals.received(removal, core);
        } else if (decoder.message() instanceof ApplyLag lag) {
            parts.successorSelector().onLag(lag, core);
        } else if (!(decoder.message() instanceof TimeoutNow)
                || !parts.successorSelector().isBehind()) {
            step(inputs.arrived.set(decoder.message()));
        }
        watchPeer(decoder.message());
    }

    private void answerUnsupported(int peerId, DirectBuffer buffer, int offset, int length) {
        Link link = parts.mailboxes().links.get(peerId);
        if (link != null) {
            link.answerUnsupported(buffer, offset, length);
        }
    }

    private void watchPeer(RaftMessage message) {
        if (message instanceof BootstrapReply reply) {
            publisher.received(reply);
        }
        parts.successorSelector().received(message.fromMember());
        publisher.received(message.fromMember());
        if (message instanceof AppendReply reply && core.role() == Role.LEADER) {
            parts.monitor().replyReceived(reply.fromMember(), reply.roundId());
        }
    }

    private void onRun(AppendRequest request, DirectBuffer buffer, int offset) {
        long readableIndex = parts.messageOutbox().readableIndex();
        if (!parts.executor().hasSpaceInLog(request.entryBytes())
                || !parts.validator().isAcceptable(request, buffer, offset, core.logTerms(), readableIndex)) {
            parts.mailboxes().droppedFrameCount.incrementAndGet();
            return;
        }
        RaftInput.Arrived arrived = inputs.arrived.set(request);
        if (parts.validator().membershipCount() > 0
                && !parts.snapshots().readMemberships(arrived, request, buffer, offset)) {
            parts.mailboxes().droppedFrameCount.incrementAndGet();
            return;
        }
        step(arrived, buffer, offset, request.entryBytes());
        if (output.appendSource() == AppendSource.ARRIVED) {
            parts.validator().handed(request.lastIndex());
        }
    }

    private void onProgress(int type, DirectBuffer buffer, int offset, int length) {
        if (isStopped) {
            return;
        }
        long first = NodeMailboxes.longAt(buffer, offset, 0);
        long second = NodeMailboxes.longAt(buffer, offset, 1);
        if (type == NodeMailboxes.APPLIED) {
            publisher.applied(first, second);
            parts.checker().applied(first, second, NodeMailboxes.longAt(buffer, offset, 2) != 0);
            parts.successorSelector().applied(NodeMailboxes.longAt(buffer, offset, 3));
            if (parts.snapshots().applied(first)) {
                parts.snapshots().dropPrefix(core, parts.executor());
            }
            return;
        }
        if (type == NodeMailboxes.STATE_MARK) {
            haltIf(parts.checker().marked(first, second, core));
            return;
        }
        if (type == NodeMailboxes.DISK_FULL) {
            onDiskFull(first != 0);
            return;
        }
        if (type == NodeMailboxes.BASE) {
            onBase(first, (int) second, NodeMailboxes.longAt(buffer, offset, 2) != 0);
            return;
        }
        if (type == NodeMailboxes.RESTORED) {
            onRestored(first);
            return;
        }
        long truncationCount = NodeMailboxes.longAt(buffer, offset, 2);
        long hardStateSequence = NodeMailboxes.longAt(buffer, offset, 3);
        MessageOutbox messageOutbox = parts.messageOutbox();
        boolean hasHardStateChanged = hardStateSequence > messageOutbox.hardStateForced();
        messageOutbox.hardStateForced(hardStateSequence);
        if (truncationCount == core.truncationCount()) {
            messageOutbox.readable(first);
        }
        // Held messages are released before any new message is added: messages to one follower keep their order.
        messageOutbox.release(core);
        if (hasHardStateChanged) {
            step(new RaftInput.HardStateForced(hardStateSequence));
        }
        if (truncationCount == core.truncationCount() && second > core.forcedIndex()) {
            step(inputs.forced.set(second, truncationCount));
        }
    }

    private void onChunk(InstallSnapshotRequest request, DirectBuffer buffer, int offset, int length) {
        step(inputs.arrived.set(request));
        if (output.storesChunk() && !parts.mailboxes().chunks.offer(1, buffer, offset, length)) {
            step(new RaftInput.ChunkStored(request.snapshotIndex(), request.offsetBytes()));
        }
        if (output.installIndex() != 0) {
            parts.snapshots().installs(output);
        }
    }

    private void onSnapshotEvent(SnapshotEvent event) {
        if (isStopped) {
            return;
        }
        if (event instanceof SnapshotEvent.Received received) {
            parts.snapshots().received(received.position());
        } else if (event instanceof SnapshotEvent.Prefix prefix) {
            parts.snapshots().prefixMayGo(prefix);
        } else if (event instanceof SnapshotEvent.Space space) {
            publisher.space(space, core);
        } else if (event instanceof SnapshotEvent.Failed failed) {
            publisher.snapshotFailed(failed, core);
        } else if (event instanceof SnapshotEvent.Input input) {
            step(input.input());
            if (output.installIndex() != 0) {
                parts.snapshots().installs(output);
            }
        }
        parts.snapshots().dropPrefix(core, parts.executor());
    }

    /**
     * The state has been replaced by that of the snapshot; now the log must begin there, unless it keeps the entries
     * after the snapshot.
     */
    private void onRestored(long index) {
        parts.executor().restored(index);
        if (parts.snapshots().keepsSuffix()) {
            step(new RaftInput.Installed(index));
        } else {
            parts.executor().reset(parts.snapshots().position(index));
        }
    }

    private void onBase(long index, int chainCrc, boolean isNew) {
        parts.validator().base(index, chainCrc);
        parts.outgoing().base(index, chainCrc);
        if (isNew) {
            parts.messageOutbox().readable(index);
            step(new RaftInput.Installed(index));
        } else if (index <= core.snapshotIndex()) {
            step(new RaftInput.Compacted(index));
        }
    }

    private void onDiskFull(boolean isFull) {
        publisher.diskFull(isFull, core);
        int successorId = isFull && core.role() == Role.LEADER
                ? parts.successorSelector().successor(core)
                : SuccessorSelector.NOBODY;
        if (successorId != SuccessorSelector.NOBODY) {
            // If the successor's disk is full as well, it keeps the leadership.
            step(new RaftInput.TransferRequested(successorId));
        }
    }

    private void onRequest(OperatorRequest request) {
        RaftInput input = parts.pendingChanges().inputOf(request, core);
        if (input != null) {
            step(input);
        }
    }

    private int takeReads() {
        int batchId = parts.requestQueues().reads().collect();
        if (batchId < 0) {
            return 0;
        }
        // The process may have been paused since this duty cycle began, and the reads may have been requested after
        // that.
        nowNs = clock.nowNs();
        noteSuspension();
        step(inputs.readRequested.set(batchId, lease.isPermitted()));
        return 1;
    }

    private int takeCommands() {
        ProposalQueue<R> queue = parts.requestQueues().proposals();
        if (core.role() != Role.LEADER) {
            return queue.drain(losingHandler, COMMAND_COUNT);
        }
        if (core.transferTargetId() != 0) {
            return queue.drain(leavingHandler, COMMAND_COUNT);
        }
        if (publisher.isDiskFull()) {
            return queue.drain(refusingHandler, COMMAND_COUNT);
        }
        commandCount = 0;
        commandBytes = 0;
        if (parts.executor().hasSentRoles()) {
            queue.drainWhile(commandHandler, COMMAND_COUNT);
        }
        if (commandCount > 0) {
            // Indexes were assigned above: while this member leads and transfers no leadership, the core accepts all
            // commands.
            step(inputs.proposed.set(commandCount, commandBytes));
        }
        return commandCount;
    }

    private Action onCommand(int type, DirectBuffer buffer, int offset, int length) {
        if (!parts.executor().hasSpaceInLog(length)) {
            return Action.ABORT;
        }
        int kind = parts.requestQueues().proposals().kind(type - 1);
        parts.executor().passCommand(kind, buffer, offset, length);
        commandCount++;
        commandBytes += RecordLayout.recordBytes(length);
        parts.executor().expect(type - 1, core.logTerms().lastIndex() + commandCount, core.term());
        return commandBytes < parts.batchStopBytes() ? Action.CONTINUE : Action.BREAK;
    }

    private void lose(int type, String reason) {
        ProposalRejector.lost(parts.requestQueues().proposals().take(type - 1), reason);
    }

    private void haltIf(@Nullable String message) {
        if (message != null && !isStopped) {
            stop(HaltSwitch.BROKEN, message, Invariant.broken("the replicas' states differ", message));
        }
    }

    /** The disk has failed. */
    private void stop(OperatingFault fault) {
        stop(HaltSwitch.FAULT, "the log is given up: " + fault.getMessage(), fault);
    }

    /**
     * A leader first asks another member to take over. Then sends nothing more, completes everything that is waiting,
     * and halts.
     */
    private void stop(int exitCode, String message, Throwable cause) {
        boolean isLastMessageDue =
                core.role() == Role.LEADER && core.membership().voterCount() > 1;
        if (core.role() == Role.LEADER) {
            step(RaftInput.Signal.STEP_DOWN);
        }
        parts.messageOutbox().flush();
        isStopped = true;
        parts.requestQueues().proposals().close();
        parts.requestQueues().reads().close();
        parts.pendingChanges().abandon("this member has stopped after a fault");
        parts.executor().stop(core);
        publisher.stopped(core);
        if (isLastMessageDue) {
            halt = new Halt(exitCode, message, cause, nowNs + LAST_MESSAGE_NS);
        } else {
            parts.haltSwitch().halt(exitCode, message, cause);
        }
    }
}
