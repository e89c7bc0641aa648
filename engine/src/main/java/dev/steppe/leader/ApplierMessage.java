package dev.steppe.leader;

import dev.steppe.metrics.StageTimer;
import dev.steppe.model.placement.Plan;

/** Everything that the {@link ApplierAgent} is sent. */
sealed interface ApplierMessage permits ApplierMessage.PlanSubmitted, ApplierMessage.TermChanged, ProposalOutcome {
    /** Calls the method that handles this message. On the applier agent. */
    void deliver(ApplierAgent applier);

    /**
     * From a planner: a plan of {@code term}, to be answered with {@link PlannerMessage.PlanResponse}. Plans have a
     * mailbox of their own, in which they wait while the applier is at its limit. The applier owns {@code timer} until
     * it responds.
     */
    record PlanSubmitted(Plan plan, long term, PlannerAgent planner, StageTimer timer) implements ApplierMessage {
        @Override
        public void deliver(ApplierAgent applier) {
            applier.onPlan(this);
        }
    }

    /** From the apply agent: this server leads in {@code term}, or follows. */
    record TermChanged(long term) implements ApplierMessage {
        @Override
        public void deliver(ApplierAgent applier) {
            applier.onTerm(term);
        }
    }
}
