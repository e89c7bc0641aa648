package dev.steppe.leader.broker;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.planner.Shortfall;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One open evaluation in the broker. Owned by {@link EvalBroker}. */
final class TrackedEvaluation {
    /**
     * The phase of an evaluation. In READY, LEASED and REDELIVERY it holds its job: no other evaluation of the job is
     * leased.
     */
    enum Phase {
        /** Its time has not come. */
        DELAYED,
        /** Another evaluation holds the job. */
        WAITING,
        /** May be leased. */
        READY,
        /** With a planner. */
        LEASED,
        /** Returned without a response, leased again after a delay. */
        REDELIVERY,
        /** Waits in the queue for capacity. */
        BLOCKED,
        /** A conclusion was requested; removed when its row shows that. */
        CONCLUDED
    }

    /** Order of leases: priority, then age. */
    static final Comparator<TrackedEvaluation> READY_ORDER = (left, right) -> left.priority != right.priority
            ? Integer.compare(right.priority, left.priority)
            : Long.compare(left.id, right.id);

    /** Order of evaluations that wait for their job: priority, then the newest first. */
    static final Comparator<TrackedEvaluation> WAITING_ORDER = Comparator.comparingInt(
                    (TrackedEvaluation evaluation) -> -evaluation.row.priority())
            .thenComparingLong(evaluation -> -evaluation.row.modifyIndex())
            .thenComparingLong(evaluation -> -evaluation.row.id());

    /** Order of deadlines. */
    static final Comparator<TrackedEvaluation> TIMER_ORDER = (left, right) ->
            left.timerMs != right.timerMs ? Long.compare(left.timerMs, right.timerMs) : Long.compare(left.id, right.id);

    /** The other open evaluations of its job. */
    final JobEvaluations job;

    /** The id and priority are copied from the row, so that the comparators need not read it. */
    private final long id;

    private int priority;

    private Evaluation row;
    Phase phase = Phase.WAITING;
    int deliveryCount;
    long token;
    /** Whether the planner of the current lease has responded. */
    boolean hasResponse;

    long timerMs;

    /** When it last became READY; only for measurements. */
    long readyNs;

    /** Whether it is among the broker's timers. */
    boolean isArmed;

    /** The status requested while CONCLUDED. */
    Evaluation.Status requested = Evaluation.Status.CANCELED;

    /** The claims under which its last planner placed nothing, until the log has that response. */
    @Nullable
    Claims failedUnder;

    /** The shortfall that its last planner reported, kept as long as {@link #failedUnder}. */
    @Nullable
    Shortfall shortfall;

    TrackedEvaluation(Evaluation row, JobEvaluations job) {
        this.job = job;
        this.row = row;
        id = row.id();
        priority = row.priority();
    }

    Evaluation row() {
        return row;
    }

    /**
     * Replaces the row. The sort order may change, so the evaluation must be in neither the ready nor the waiting set.
     */
    void replaceRow(Evaluation newer) {
        row = newer;
        priority = newer.priority();
    }

    /** Whether the conclusion leaves a blocked evaluation waiting for what its row names already. */
    boolean isRepeatedBy(Conclusion conclusion) {
        Blockage blockage = conclusion.waiting().blockage();
        return row.status() == Evaluation.Status.BLOCKED
                && conclusion.status() == Evaluation.Status.BLOCKED
                && !row.failures().isEmpty()
                && groupsOf(conclusion.failures()).equals(groupsOf(row.failures()))
                && blockage.least().equals(row.blockage().least())
                && blockage.missing().equals(row.blockage().missing())
                && blockage.classes().isEmpty() == row.blockage().classes().isEmpty();
    }

    private static List<String> groupsOf(List<GroupFailure> failures) {
        return failures.stream().map(GroupFailure::group).toList();
    }

    /** Whether {@code newer} records a planner's response to this row, and is not merely a rewrite of it. */
    boolean isAnsweredBy(Evaluation newer) {
        return newer.status() == Evaluation.Status.BLOCKED
                && (row.status() == Evaluation.Status.PENDING || newer.modifyIndex() > row.modifyIndex());
    }
}
