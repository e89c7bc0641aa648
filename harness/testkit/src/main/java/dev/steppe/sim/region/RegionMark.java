package dev.steppe.sim.region;

import java.util.Locale;

/** An event that some runs should have: a fault, or a rare way that a rollout takes. */
enum RegionMark {
    /** A region lost its leader. */
    LEADER_LOST,
    /** A leader went on working though another one had replaced it. */
    LEADER_UNAWARE,
    /** All servers of a region failed. */
    REGION_LOST,
    /** A lost region was back. */
    REGION_RETURNED,
    /** A region was never back. */
    REGION_LOST_FOR_GOOD,
    /** A region was cut off from all others while its servers went on. */
    REGION_CUT_OFF,
    /** A message arrived once, and in time. */
    MESSAGE_DELIVERED,
    MESSAGE_LOST,
    MESSAGE_LATE,
    MESSAGE_TWICE,
    /** A submission was accepted. */
    SUBMISSION_ACCEPTED,
    /** A submission was refused. */
    SUBMISSION_REFUSED,
    /** A rollout ended successfully in every region. */
    ROLLOUT_SUCCESSFUL,
    /** A region was successful because an operator unblocked it. */
    OPERATOR_UNBLOCKED,
    /** A region failed because an allocation was unhealthy. */
    REGION_UNHEALTHY,
    /** A region failed because it made no progress. */
    REGION_OUT_OF_TIME,
    /** A region failed with another one. */
    REGION_FAILED_WITH_PEER,
    /** A region failed because nothing moved anywhere. */
    REGION_STALLED,
    /** A rollout was cancelled by a newer one. */
    ROLLOUT_SUPERSEDED,
    /** A region gave a superseded version up, since the newer one did not start there. */
    VERSION_ABANDONED,
    /** A region rolled back while a newer version awaited its turn. */
    ROLLED_BACK_WHILE_WAITING,
    /** A revert to a stable version was accepted. */
    REVERT_ACCEPTED,
    /** A deferred region got its version. */
    REGION_CAUGHT_UP,
    /** A request was sent a second time. */
    REQUEST_REPEATED,
    /** An operator submitted a version while a rollout was under way and a region was cut off or lost. */
    CORRECTED_IN_PARTITION,
    /** The same for a revert. */
    REVERTED_IN_PARTITION,
    /** The same for an approval that was sent a second time. */
    APPROVAL_REPEATED_IN_PARTITION,
    /** The same for an abort. */
    ABORTED_IN_PARTITION,
    /** The deployment of a rollback failed while replicas of another release ran. */
    ROLLBACK_FAILED,
    /** A version that had passed at count 0 got replicas, and failed. */
    UNTRIED_VERSION_FAILED,
    /** A region stayed on a failed release, as the job or an operator wanted. */
    LEFT_TO_OPERATOR,
    /** A deferred region had a version of its own. */
    REGIONS_DIVERGED,
    /** A rollout needed attention because a region could not be reached. */
    UNREACHABLE_REPORTED,
    /** A client reported that a healthy replica fails its check, or awaits a restart. */
    REPLICA_FAILING,
    /** A version was withdrawn before it started. */
    VERSION_WITHDRAWN,
    /** A region left a rollout because the job was stopped there. */
    REGION_DETACHED,
    /** A region stopped the job for another one. */
    STOP_DELIVERED,
    /** A stop arrived after a later version. */
    STOP_OVERTAKEN,
    /** A region returned to an earlier version. */
    REGION_REVERTED,
    /** A region was paused while it was pending. */
    PAUSED_PENDING,
    /** A region was paused while it was running. */
    PAUSED_RUNNING,
    /** A region was paused while it was blocked. */
    PAUSED_BLOCKED,
    /** A region that waited for others lost healthy allocations. */
    HEALTH_LOST_WHILE_BLOCKED,
    /** Two regions were complete while a third was not started. */
    SEVERAL_STARTERS,
    /** A node was cut off from its servers. */
    NODE_CUT_OFF,
    /** An agent was killed. */
    AGENT_KILLED,
    NODE_REBOOTED,
    RECORDS_DAMAGED,
    RECORDS_WIPED,
    /** The wall clock of a node jumped. */
    CLOCK_SET,
    /** A node seemed smaller than it is. */
    PROBE_FAILED,
    /** A driver reported that a task has not started. */
    START_FAILED,
    /** A task failed by itself. */
    TASK_FAILED,
    /** A client killed a task. */
    TASK_KILLED,
    /** The servers waited for an allocation on a silent node. */
    ALLOCATION_UNKNOWN,
    /** Such an allocation was back in time. */
    ALLOCATION_RECONNECTED,
    /** A client without servers stopped an allocation. */
    STOPPED_ON_CLIENT,
    /** A global token was revoked outside the authoritative region. */
    TOKEN_REVOKED,
    /** The same while the authoritative region was lost. */
    REVOKED_WITHOUT_AUTHORITY,
    /** The authoritative region came back with an older state. */
    AUTHORITY_RESTORED,
    /** The authoritative region came back without a state. */
    AUTHORITY_EMPTIED,
    /** An operator accepted such a state. */
    REPLICATION_RESUMED;

    /** The name in reports: lower case, with hyphens. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
