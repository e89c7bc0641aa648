package dev.steppe.leader;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.model.placement.Plan;

/** Everything that a {@link PlannerAgent} is sent. */
sealed interface PlannerMessage {
    /** Calls the method that handles this message. On the planner's agent. */
    void deliver(PlannerAgent planner);

    /** From the leader agent: a lease of {@code term}, which ends the leases of earlier terms. */
    record LeaseGranted(LeaseClaim leaseClaim, long term) implements PlannerMessage {
        @Override
        public void deliver(PlannerAgent planner) {
            planner.onLease(this);
        }
    }

    /** From the leader agent: jobs to examine, unless the planner has other work. */
    record SweepRequested(JobExaminer.Slice slice) implements PlannerMessage {
        @Override
        public void deliver(PlannerAgent planner) {
            planner.onSweep(this);
        }
    }

    /** From the applier: the response to {@code plan}, which was submitted in {@code term}. */
    record PlanResponse(Plan plan, long term, PlanAnswer response) implements PlannerMessage {
        @Override
        public void deliver(PlannerAgent planner) {
            planner.onResponse(this);
        }
    }
}
