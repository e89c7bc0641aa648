package dev.steppe.sim.region;

import java.util.List;

/** What may happen to a node and its tasks at any time. */
enum NodeEvent {
    /** Its link with the servers is cut for a while. */
    CUT,
    /** Its agent is killed, and started again after a while. Its tasks go on. */
    KILL_AGENT,
    /** The power fails: tasks end, and the latest writes are lost unless they were forced. */
    REBOOT,
    /** Some records are damaged while the agent is down. */
    DAMAGE_RECORDS,
    /** All records are deleted while the agent is down. */
    WIPE_RECORDS,
    /** The same with the node's id, so that the machine registers as a new node. */
    WIPE_DIRECTORY,
    /** An operator declares it down, though its agent may have contact. */
    SET_DOWN,
    /** Its wall clock is set an hour ahead, or back. */
    SET_CLOCK,
    /** One of its tasks fails. */
    CRASH_TASK,
    /** An operator restarts the tasks of one of its allocations. */
    RESTART_TASKS,
    /** An operator submits a new version of one of the {@link LocalJobs}. */
    UPDATE_JOB;

    static final List<NodeEvent> ALL = List.of(values());
}
