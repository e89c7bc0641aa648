package dev.steppe.raft.api;

import dev.steppe.raft.quorum.Membership;

/** One membership change; only one is in progress at a time. */
public sealed interface MembershipChange {
    /**
     * Adds a learner: it receives the log but does not vote.
     *
     * @param server its address, and the id of the only data directory that may act as this member, 0 for any
     */
    record AddLearner(Membership.Server server) implements MembershipChange {}

    /**
     * Makes a learner that has caught up a voter. It has caught up when it confirms a heartbeat within the election
     * time-out, and has every entry that was committed before that heartbeat.
     */
    record Promote(int memberId) implements MembershipChange {}

    /** Makes a voter a learner. */
    record Demote(int memberId) implements MembershipChange {}

    /** Removes a voter or learner from the group. A leader that is removed steps down. */
    record Remove(int memberId) implements MembershipChange {}
}
