package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.Decisions;
import dev.steppe.leader.broker.BrokerConfig;
import dev.steppe.leader.broker.BrokerOutput;
import dev.steppe.leader.broker.EvalBroker;
import dev.steppe.leader.broker.Lease;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader of one region without Raft: broker, applier, state machine and a queue as the log. Owned by one thread;
 * only {@link #view} may be read by others. After every entry the capacity of each affected node is recomputed from its
 * allocations and checked.
 */
final class LoadRegion implements ApplierOutput, BrokerOutput {

    /** Nodes that the applier made ineligible, in order. */
    final List<String> closedNodes = new ArrayList<>();

    private final EngineFsm fsm = new EngineFsm(newer -> published = newer);
    private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
    private final PlanApplier applier;
    private final PlanCounts counters = new PlanCounts();
    private final ArrayDeque<Entry> log = new ArrayDeque<>();
    private final ArrayDeque<Judged> outcomes = new ArrayDeque<>();
    private final TreeMap<Long, Consumer<PlanAnswer>> waiting = new TreeMap<>();
    /** Of the latest lease of each evaluation. */
    private final TreeMap<Long, Long> tokens = new TreeMap<>();

    private final EntryPosition at = new EntryPosition();
    private final List<Applied> history = new ArrayList<>();
    private volatile StateView published = new StateStore().view();
    private long term = 1;
    private long index;
    private CommandOutcome lastOutcome = new CommandOutcome.Done(0);
    private long lastTicket;
    private long nowMs;

    LoadRegion(ApplierConfig config) {
        applier = new PlanApplier(config, this);
        applier.changeTerm(term);
        broker.lead(published, nowMs);
    }

    private record Entry(long term, Command command) {}

    /** One applied log entry. */
    record Applied(long index, long term, long logTimeMs, Command command) {}

    /** All applied entries, in order. */
    List<Applied> history() {
        return history;
    }

    private record Judged(Command.CommitPlans entry, CommandOutcome outcome) {}

    StateView view() {
        return published;
    }

    PlanCounts counters() {
        return counters;
    }

    EvalBroker broker() {
        return broker;
    }

    long nowMs() {
        return nowMs;
    }

    void pass(long ms) {
        nowMs += ms;
        broker.advance(nowMs);
    }

    @Nullable
    Lease lease() {
        Lease lease = broker.lease(nowMs);
        if (lease != null) {
            tokens.put(lease.evaluation().id(), lease.token());
        }
        return lease;
    }

    void write(Command command) {
        log.add(new Entry(term, command));
    }

    /** Writes a command ahead of the plans in flight. */
    void writeFirst(Command command) {
        log.addFirst(new Entry(term, command));
        applyNext();
        applyUpToPlans();
    }

    /** Writes a command ahead of the plans in flight, and returns the response of the state machine. */
    CommandOutcome answer(Command command) {
        log.addFirst(new Entry(term, command));
        applyNext();
        return lastOutcome;
    }

    /** Applies entries up to the first one with plans. */
    void applyUpToPlans() {
        while (!log.isEmpty() && !(log.peek().command() instanceof Command.CommitPlans)) {
            applyNext();
        }
    }

    /** Drops the oldest plans in flight; their outcome is unknown. */
    void losePlans() {
        if (log.remove().command() instanceof Command.CommitPlans plans) {
            applier.dropped(plans);
        }
        applyUpToPlans();
    }

    /** Number of entries with plans that are not applied yet. */
    long planEntryCount() {
        return log.stream()
                .filter(entry -> entry.command() instanceof Command.CommitPlans)
                .count();
    }

    boolean hasCapacity() {
        return applier.hasCapacity();
    }

    boolean isLogEmpty() {
        return log.isEmpty();
    }

    void offer(Plan plan, Consumer<PlanAnswer> onResponse) {
        waiting.put(++lastTicket, onResponse);
        counters.offered();
        applier.offer(lastTicket, plan);
    }

    void flush() {
        applier.flush();
    }

    /** Passes the outcomes of its entries to the applier. */
    void listen() {
        while (!outcomes.isEmpty()) {
            Judged judged = outcomes.poll();
            applier.judged(judged.entry(), judged.outcome(), published);
        }
    }

    void conclude(Evaluation evaluation, EvaluationRun.Step.Conclude end) {
        Conclusion conclusion =
                new Conclusion(evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting());
        // These planners ignore the claims of the queue, and so collide more often than those of a server.
        Claims failedUnder = published.isPlacedBetween(evaluation.job(), evaluation.modifyIndex(), Long.MAX_VALUE)
                ? null
                : Claims.none(end.snapshotIndex());
        if (broker.response(
                conclusion, tokens.getOrDefault(evaluation.id(), 0L), end.shortfall(), failedUnder, nowMs)) {
            write(new Command.ConcludeEvaluations(term, List.of(conclusion)));
        }
        broker.dispatch(nowMs);
    }

    /** Applies the oldest entry; false if there is none. */
    boolean applyNext() {
        Entry entry = log.poll();
        if (entry == null) {
            return false;
        }
        index++;
        Command decided = Decisions.of(entry.command(), published, published.index(), nowMs);
        history.add(new Applied(index, entry.term(), nowMs, decided));
        CommandOutcome outcome = fsm.apply(at.at(index, entry.term(), nowMs), decided);
        lastOutcome = outcome;
        if (entry.command() instanceof Command.CommitPlans plans) {
            outcomes.add(new Judged(plans, outcome));
        }
        fsm.applied(index, nowMs);
        StateView after = published;
        broker.onView(after, nowMs);
        broker.dispatch(nowMs);
        for (int ordinal : after.journal().nodeOrdinals()) {
            CheckedRegion.checkCapacity(after, ordinal);
        }
        return true;
    }

    /** Changes the leader; {@code keepsLog}: whether unapplied entries survive. */
    void changeTerm(boolean keepsLog) {
        term++;
        if (!keepsLog) {
            log.clear();
        }
        applier.changeTerm(term);
        while (applyNext()) {
            outcomes.clear();
        }
        outcomes.clear();
        broker.lead(published, nowMs);
        broker.dispatch(nowMs);
    }

    @Override
    public void close(String nodeId, int refusalCount) {
        closedNodes.add(nodeId);
        write(new Command.SetEligibility(List.of(nodeId), NodeRow.Eligibility.INELIGIBLE));
    }

    @Override
    public void propose(Command.CommitPlans entry) {
        write(entry);
    }

    @Override
    public void answer(long ticket, PlanAnswer response) {
        Consumer<PlanAnswer> onResponse = waiting.remove(ticket);
        assertTrue(onResponse != null, "answered twice");
        counters.responded(response);
        onResponse.accept(response);
    }

    @Override
    public void conclude(Evaluation evaluation, Evaluation.Status status) {
        Conclusion conclusion = new Conclusion(evaluation.id(), status, evaluation.snapshotIndex(), List.of());
        write(new Command.ConcludeEvaluations(term, List.of(conclusion)));
    }

    @Override
    public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
        List<Command.CreateEvaluations.Asked> requested = new ArrayList<>();
        requested.add(new Command.CreateEvaluations.Asked(job, trigger, waitUntilMs, 0));
        write(new Command.CreateEvaluations(requested));
    }

    /** The next step of the run that submitted the plan; null if the outcome is unknown. */
    static EvaluationRun.@Nullable Step step(EvaluationRun run, PlanAnswer response) {
        if (response instanceof PlanAnswer.Committed committed) {
            return run.answered(EvaluationRun.PlanOutcome.FULL, committed.index());
        }
        if (response instanceof PlanAnswer.Partial partial) {
            return run.answered(EvaluationRun.PlanOutcome.PARTIAL, partial.index());
        }
        return response instanceof PlanAnswer.Refused refused
                ? run.answered(EvaluationRun.PlanOutcome.REFUSED, refused.refreshIndex())
                : null;
    }
}
