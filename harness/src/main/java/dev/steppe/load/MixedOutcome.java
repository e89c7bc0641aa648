package dev.steppe.load;

import java.util.List;

/**
 * What became of the jobs of the profile {@code mixed}. A job is counted once; a run with a job that is never planned
 * fails instead. Without nodes, no job is placed or counted as waiting.
 *
 * @param placed jobs that were placed wholly, even if they have ended or were preempted since
 * @param waitingForQuota jobs that the quota of their namespace holds back
 * @param waitingForNodes jobs for which no node has room, or none is suitable
 * @param periodic jobs that place nothing themselves
 * @param updates new versions of services, which are not counted as jobs
 * @param nodeEvents nodes that joined, were drained or failed
 * @param leftOut features of the workload that the run did not set up
 */
public record MixedOutcome(
        long placed,
        long waitingForQuota,
        long waitingForNodes,
        long periodic,
        long updates,
        long nodeEvents,
        List<String> leftOut) {
    /** Takes an ordered copy. */
    public MixedOutcome {
        leftOut = List.copyOf(leftOut);
    }
}
