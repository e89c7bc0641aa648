package dev.steppe.command;

/** The role in which something is requested. Every command and every request is listed for one role. */
public enum Role {
    /** Runs the tasks of a node, and reports about them. */
    NODE,
    /** Submits, changes and stops jobs and their deployments. */
    JOB_OWNER,
    /** Manages the region: its nodes, settings, stored values and servers. */
    OPERATOR,
    /** Takes part in rollouts over regions. */
    REGION,
    /** The duties of the leader itself. No request has this role. */
    LEADER
}
