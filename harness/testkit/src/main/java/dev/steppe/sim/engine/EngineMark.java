package dev.steppe.sim.engine;

import java.util.List;

/** An event that some runs should have. */
enum EngineMark {
    ALLOCATION_PLACED,
    PORT_ASSIGNED,
    CORE_ASSIGNED,
    DEVICE_ASSIGNED,
    CANARY_PLACED,
    UPDATED_IN_PLACE,
    UPDATED_DESTRUCTIVELY,
    ALLOCATION_EVICTED,
    ALLOCATION_LOST,
    ALLOCATION_DISCONNECTED,
    ALLOCATION_RESCHEDULED,
    ALLOCATION_DRAINED,
    ALLOCATION_COLLECTED,
    /** A finished job was collected before its retention was over, since the state was near its budget. */
    JOB_COLLECTED_EARLY,
    /** A job found no node, and waited. */
    EVALUATION_BLOCKED,
    /** A job still waited for capacity at the end of the run. */
    FLEET_FULL_AT_REST,
    /** The evaluation of a job at rest was concluded before anything else had happened. */
    EVALUATED_AT_REST,
    DEPLOYMENT_PROMOTED,
    DEPLOYMENT_SUCCESSFUL,
    DEPLOYMENT_FAILED,
    /** A part of a plan was refused. */
    PLAN_PARTIAL,
    PLAN_REFUSED,
    /** A plan with a single placement was committed by the shortcut. */
    PLAN_TOOK_SHORTCUT,
    /** A leader lost its term with a plan in flight. */
    PLAN_UNKNOWN,
    /** Plans or conclusions were appended in a later term than their own. */
    ENTRY_OF_OLD_TERM,
    /** A planner hung for longer than a lease lasts. */
    PLANNER_HUNG,
    /** At least three in ten nodes failed at once. */
    MASS_LOSS,
    /** The leader set a silent node down or disconnected. */
    NODE_EXPIRED,
    NODE_COLLECTED,
    /** A server loaded its state from a snapshot. */
    STATE_RESTORED,
    /** A former leader discarded entries that it had applied before their commit. */
    STATE_ROLLED_BACK,
    /** A server took a snapshot while it had applied uncommitted entries. */
    CAPTURED_BEHIND_APPENDED,
    /** The region moved to the newest level while it had allocations. */
    LEVEL_RAISED,
    /** A job waited for its quota. */
    QUOTA_REACHED,
    /** A job left a node alone that a job ahead may have reserved. */
    NODE_RESERVED,
    /** The same for a quota. */
    QUOTA_RESERVED,
    /** The same for a limit of the region. */
    LIMIT_RESERVED,
    /** With reservations, a job waited for the end of batch allocations. */
    WAITED_FOR_BATCH_WORK,
    /** The same, and a node that the job could then use lacked a named amount. */
    WAITED_FOR_AMOUNT,
    DEVICE_SHARED,
    VOLUME_CLAIMED,
    SYSBATCH_PLACED,
    PERIODIC_LAUNCHED,
    TASK_STATES_STORED,
    NODE_SHRUNK,
    /** A node seemed too small for its allocations, and kept them. */
    PROBE_MISSED_PARTS,
    LIMIT_REACHED,
    LIMIT_CHANGED_IN_USE,
    /** A holder of a limit was evicted for a placement on another node. */
    EVICTED_FOR_LIMIT,
    /** A running allocation got a longer {@code max_run_duration}. */
    TIME_LIMIT_RAISED,
    /** A higher limit had to wait for a reservation. */
    TIME_LIMIT_KEPT,
    /** While small jobs went first, a younger and smaller job ran, and a job waited for batch work. */
    SMALL_WENT_FIRST,
    PAST_USE_STORED,
    /** A gang that requires a topology chose a value. */
    GANG_CONFINED,
    /** Members were added to the live members of such a gang. */
    GANG_JOINED,
    /** With reservations, such a gang waited for the end of batch allocations. */
    GANG_AWAITED_DOMAIN,
    /** The same for a gang that needs devices. */
    GANG_AWAITED_DEVICES,
    /** The evictions of a gang with a topology were judged. */
    GANG_EVICTED_FOR_DOMAIN,
    DEPENDENCY_MET,
    MOVE_BEGUN,
    MOVE_STARTED_FIRST,
    /** A move stopped its allocation first, while another of the group served. */
    MOVE_STOPPED_FIRST,
    MOVE_WAS_OUTAGE,
    MOVE_FORCED,
    /** A move had to stop first, since a quota or a limit had no room for both. */
    MOVE_LACKED_QUOTA,
    /** An allocation ended or had to leave before its successor was healthy. */
    MOVE_CUT_SHORT,
    /** A move failed, and its allocation stayed. */
    MOVE_FAILED,
    MOVE_FAILED_AFTER_STOP,
    MOVE_TIMED_OUT,
    MOVE_CANCELED,
    MOVES_HALTED,
    MOVES_MAKE_ROOM,
    /** As many moves as allowed were under way to one node. */
    TARGET_AT_ITS_PACE,
    UPDATED_DURING_MOVE,
    SCALED_DURING_MOVE,
    PURGED_DURING_MOVE,
    ELECTED_DURING_MOVE,
    /** A drain began on the source of a move that was under way. */
    SOURCE_DRAINED,
    TARGET_DRAINED,
    /** A drain took a serving allocation while another of its job moved. */
    DRAINED_BESIDE_MOVE,
    DRAIN_FOUND_NO_PLACE,
    /** An allocation was to move so that another could leave a draining node. */
    MOVED_FOR_DRAIN,
    /** A serving replica was stopped while a sibling was failing. */
    TAKEN_BESIDE_FAILING;

    static final List<EngineMark> ONLY_BASIC = List.of(LEVEL_RAISED);
    static final List<EngineMark> ONLY_MIXED = List.of(
            QUOTA_REACHED,
            QUOTA_RESERVED,
            LIMIT_RESERVED,
            WAITED_FOR_AMOUNT,
            DEVICE_SHARED,
            VOLUME_CLAIMED,
            SYSBATCH_PLACED,
            PERIODIC_LAUNCHED,
            TASK_STATES_STORED,
            NODE_SHRUNK,
            PROBE_MISSED_PARTS,
            LIMIT_REACHED,
            LIMIT_CHANGED_IN_USE,
            EVICTED_FOR_LIMIT,
            TIME_LIMIT_RAISED,
            TIME_LIMIT_KEPT,
            SMALL_WENT_FIRST,
            PAST_USE_STORED,
            GANG_CONFINED,
            GANG_JOINED,
            GANG_AWAITED_DOMAIN,
            GANG_AWAITED_DEVICES,
            GANG_EVICTED_FOR_DOMAIN,
            DEPENDENCY_MET,
            MOVE_BEGUN,
            MOVE_STARTED_FIRST,
            MOVE_STOPPED_FIRST,
            MOVE_WAS_OUTAGE,
            MOVE_FORCED,
            MOVE_LACKED_QUOTA,
            MOVE_CUT_SHORT,
            MOVE_FAILED,
            MOVE_FAILED_AFTER_STOP,
            MOVE_TIMED_OUT,
            MOVE_CANCELED,
            MOVES_HALTED,
            MOVES_MAKE_ROOM,
            TARGET_AT_ITS_PACE,
            UPDATED_DURING_MOVE,
            SCALED_DURING_MOVE,
            PURGED_DURING_MOVE,
            ELECTED_DURING_MOVE,
            SOURCE_DRAINED,
            TARGET_DRAINED,
            DRAINED_BESIDE_MOVE,
            DRAIN_FOUND_NO_PLACE,
            MOVED_FOR_DRAIN,
            TAKEN_BESIDE_FAILING);
}
