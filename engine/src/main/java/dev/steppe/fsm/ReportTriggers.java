package dev.steppe.fsm;

import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.state.AllocationCursor;
import org.jspecify.annotations.Nullable;

/** Decides in apply which reports of an entry evaluate their job. */
sealed interface ReportTriggers permits ReportDecision, OldReportPolicy {
    /**
     * The trigger of the evaluation; null if the job needs none.
     *
     * @param row the allocation, which a report has just changed
     * @param before its status before the report
     * @param beforeIndex its modify index before the report
     */
    @Nullable
    Trigger triggerOf(AllocationCursor row, Allocation.Status before, long beforeIndex, NodeRow node);
}
