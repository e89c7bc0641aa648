package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import java.util.Map;

/**
 * What the parts of a {@link ReservationTracker} share.
 *
 * @param candidates by job; only the tracker changes it, and nothing iterates it
 */
record ReservationParts(
        QueueParts parts,
        Map<JobKey, Candidate> candidates,
        Rivals rivals,
        ReservationPlanner planner,
        PlanningBudget budget) {}
