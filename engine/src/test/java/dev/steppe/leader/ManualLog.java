package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Past;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProgressStatus;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.api.SessionListener;
import dev.steppe.raft.api.SessionOpening;
import dev.steppe.raft.api.StartStatus;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * The log of server 1, in which the test decides what becomes of each proposal, and when. Committed entries are applied
 * to a real state.
 */
final class ManualLog implements RaftServer<CommandOutcome> {
    /** For the part of a leader that a test runs on its own. */
    final Mailbox<LeaderMessage.Internal> inbox = new Mailbox<>(8_192);

    final Proposals proposals = new Proposals(this, inbox, 16);
    final Published<StateView> published =
            new Published<>(StateStore.ofEmptyLog().view());
    final ArrayDeque<ReadListener> reads = new ArrayDeque<>();
    final ArrayDeque<Change> changes = new ArrayDeque<>();

    long nowMs = 1_000;
    long term = 1;
    int leaderId = 1;
    long leaseIndex;
    ProposeVerdict verdict = ProposeVerdict.ACCEPTED;
    int entryMaxBytes = Integer.MAX_VALUE;
    OptionalInt membersLevel = OptionalInt.empty();
    Membership membership = group(1, 0);
    List<ProgressStatus.FollowerProgress> followers = List.of();
    boolean isRemoved;
    int snapshotCount;
    int uncommittedCount;
    boolean isDiskFull;
    Consumer<StateView> onView = view -> {};

    private final ArrayDeque<Entry> open = new ArrayDeque<>();
    private final List<Command> committed = new ArrayList<>();
    private final EngineFsm fsm = EngineFsm.ofLog(this::publish, HistorySink.NONE);
    private long lastIndex;
    /** The plans of {@link #commit(Plan)} are numbered from this entry on. */
    private long firstIndex;

    /** {@code request} is a {@link MembershipChange}, or the id of the next leader. */
    record Change(Object request, ChangeListener listener) {}

    private record Entry(Command command, ProposalListener<CommandOutcome> listener) {}

    /** A region at the newest level, with a {@link Past}. */
    ManualLog() {
        this(ApplyRule.NEWEST_LEVEL);
        lastIndex = Past.ENTRY_COUNT;
        term--; // Each term numbers its plans anew.
        Past.play(new Past.Region() {
            @Override
            public void settle(Command command) {
                write(command);
                Past.plansOf(view(), term).forEach(ManualLog.this::write);
            }

            @Override
            public void pass(long ms) {
                nowMs += ms;
            }

            @Override
            public StateView view() {
                return published.get();
            }
        });
        term++;
        firstIndex = lastIndex - 1;
    }

    /** A new region, without a past. At level 0 the log is empty. */
    ManualLog(int level) {
        if (level > 0) {
            write(new Command.RaiseLevel(level));
        }
    }

    /** For tests that name indexes or count rows. */
    static ManualLog withoutPast() {
        return new ManualLog(ApplyRule.NEWEST_LEVEL);
    }

    static ManualLog withNode(int level) {
        ManualLog log = new ManualLog(level);
        log.register("n1");
        return log;
    }

    static ManualLog withNode() {
        ManualLog log = new ManualLog();
        log.register("n1");
        return log;
    }

    /** Voters from 1 on, and then learners; server n is at {@code host-n:4647}. */
    static Membership group(int voterCount, int learnerCount) {
        List<Membership.Server> all = IntStream.rangeClosed(1, voterCount + learnerCount)
                .mapToObj(id -> new Membership.Server(id, 0, "host-" + id, 4_647))
                .toList();
        return Membership.of(all.subList(0, voterCount), all.subList(voterCount, all.size()));
    }

    /** Removes and returns what a list has recorded. */
    static <T> List<T> take(List<T> recorded) {
        List<T> taken = List.copyOf(recorded);
        recorded.clear();
        return taken;
    }

    static ProgressStatus.FollowerProgress follower(int memberId, long matchIndex, long silentMs) {
        return new ProgressStatus.FollowerProgress(
                memberId, true, matchIndex, silentMs, ProgressStatus.Feeding.REPLICATING, 0, 0, 0);
    }

    StateView view() {
        return published.get();
    }

    /** Applies a command that another leader has decided and proposed. */
    CommandOutcome write(Command command) {
        return apply(Decisions.of(command, view(), view().index(), nowMs));
    }

    private CommandOutcome apply(Command command) {
        lastIndex++;
        CommandOutcome outcome = fsm.apply(new EntryPosition().at(lastIndex, term, nowMs), command);
        fsm.applied(lastIndex, nowMs);
        return outcome;
    }

    void write(Write... writes) {
        assertInstanceOf(CommandOutcome.Done.class, write(new Command.WriteKeyValues(List.of(writes))));
    }

    void submit(Job job) {
        assertInstanceOf(CommandOutcome.JobRegistered.class, write(new Command.Submit(job, Command.ANY_INDEX, 0)));
    }

    /** Submits a job, and commits its plan and its conclusion; returns the allocations of the job. */
    List<Allocation> place(Job job) {
        submit(job);
        commit(planOf(job.key()));
        return view().allocationsOfJob(job.key());
    }

    /** The plan concludes its evaluation. */
    void commit(Plan plan) {
        var numbered = new Command.CommitPlans.Numbered(lastIndex - firstIndex, plan.concludingAt(view().index()));
        write(new Command.CommitPlans(term, List.of(numbered)));
    }

    Plan planOf(JobKey job) {
        return new Planner(PlannerConfig.DEFAULT)
                .attempt(newestEvaluation(job), view())
                .plan();
    }

    Evaluation newestEvaluation(JobKey job) {
        List<Evaluation> evaluations = view().evaluationsOfJob(job);
        return evaluations.get(evaluations.size() - 1);
    }

    void report(Allocation row, Allocation.ClientStatus client) {
        write(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), client, Allocation.Health.UNKNOWN))));
    }

    /** Publishes one view for so many entries that change no row. */
    void skip(int entryCount) {
        lastIndex += entryCount;
        fsm.applied(lastIndex, nowMs);
    }

    /** Switches ACLs on, with these policies. */
    void enforce(AclPolicy... policies) {
        write(AclTables.POLICIES.put("any", AclPolicy.of("any", AclRule.of(Scope.NODE, "read")), Command.ANY_INDEX));
        Stream.of(policies).forEach(policy -> write(AclTables.POLICIES.put(policy.name(), policy, Command.ANY_INDEX)));
    }

    void register(String... nodeIds) {
        write(new Command.RegisterNodes(
                Stream.of(nodeIds).map(ServerFixture::node).toList()));
    }

    void pausePlanning(boolean isPaused) {
        SchedulerConfig config = SchedulerConfig.DEFAULT;
        write(new Command.SetSchedulerConfig(
                new SchedulerConfig(config.algorithm(), config.preemption(), false, false, isPaused)));
    }

    /** The proposals without an outcome. */
    List<Command> open() {
        return open.stream().map(Entry::command).toList();
    }

    /** Commits and returns the open proposals. */
    List<Command> commit() {
        List<Command> commands = open();
        commands.forEach(command -> commitFirst());
        return commands;
    }

    void commitFirst() {
        Entry entry = open.removeFirst();
        committed.add(entry.command());
        CommandOutcome outcome = apply(entry.command());
        entry.listener().onApplied(lastIndex, term, outcome);
        deliver();
    }

    /** The proposals that were committed since the last call. */
    List<Command> takeCommitted() {
        return take(committed);
    }

    /** The oldest open proposal is certainly not committed. */
    void decline() {
        open.removeFirst().listener().onLost("declined");
        deliver();
    }

    /** The oldest open proposal may be committed. */
    void loseTrack() {
        open.removeFirst().listener().onUnknown("no majority");
        deliver();
    }

    /** Handles the messages in {@link #inbox}, which must need no leader agent. */
    void deliver() {
        inbox.drain(message -> message.deliver((LeaderAgent) null), Integer.MAX_VALUE);
    }

    private void publish(StateView view) {
        published.publish(view);
        onView.accept(view);
    }

    @Override
    public ProposeVerdict propose(
            DirectBuffer buffer, int offset, int length, ProposalListener<CommandOutcome> listener) {
        if (length > entryMaxBytes) {
            return ProposeVerdict.TOO_LARGE;
        }
        if (verdict == ProposeVerdict.ACCEPTED) {
            open.add(new Entry(assertDoesNotThrow(() -> new CommandCodec().decode(buffer, offset, length)), listener));
        }
        return verdict;
    }

    @Override
    public ProposeVerdict propose(
            long sessionId,
            long sequence,
            DirectBuffer buffer,
            int offset,
            int length,
            SessionListener<CommandOutcome> listener) {
        throw new AssertionError("a leader uses no session");
    }

    @Override
    public ProposeVerdict openSession(SessionOpening listener) {
        throw new AssertionError("a leader uses no session");
    }

    @Override
    public ProposeVerdict read(ReadListener listener) {
        return ifAccepted(reads, listener);
    }

    @Override
    public ProposeVerdict changeMembership(MembershipChange change, ChangeListener listener) {
        return ifAccepted(changes, new Change(change, listener));
    }

    @Override
    public ProposeVerdict transferLeadership(int targetId, ChangeListener listener) {
        return ifAccepted(changes, new Change(targetId, listener));
    }

    private <T> ProposeVerdict ifAccepted(ArrayDeque<T> queue, T request) {
        if (verdict == ProposeVerdict.ACCEPTED) {
            queue.add(request);
        }
        return verdict;
    }

    @Override
    public long leaseIndex() {
        return leaseIndex;
    }

    @Override
    public void snapshotNow() {
        snapshotCount++;
    }

    @Override
    public long logTimeMs() {
        return nowMs;
    }

    @Override
    public OptionalInt membersLevel() {
        return membersLevel;
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(
                1,
                leaderId == 1 ? RaftStatus.Role.LEADER : RaftStatus.Role.FOLLOWER,
                term,
                leaderId,
                new RaftStatus.Indexes(lastIndex + uncommittedCount, lastIndex, lastIndex, lastIndex),
                0,
                RaftStatus.Durability.FORCED,
                new RaftStatus.TimingStatus(new RaftStatus.Broadcast(0, 0, 0), 1_000, 0, 0, false),
                new RaftStatus.GroupStatus(0, membership, false, 0, 0, 1, isRemoved, ""),
                isDiskFull ? new RaftStatus.DiskStatus(true, true, 0, 0) : RaftStatus.DiskStatus.ROOMY,
                StartStatus.BEGUN,
                new ProgressStatus(followers, 0, ProgressStatus.SnapshotFailures.NONE));
    }

    @Override
    public int doWork() {
        return commit().size();
    }

    @Override
    public void close() {
        verdict = ProposeVerdict.CLOSED;
    }
}
