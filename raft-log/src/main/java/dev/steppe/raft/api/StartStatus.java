package dev.steppe.raft.api;

import java.util.List;

/**
 * The voters that a new group still waits for. The group starts once each of its first voters has heard from every
 * other; from then on a majority is enough.
 *
 * @param awaited the first voters that this member has not heard from, ascending; empty once the group has started
 */
public record StartStatus(List<Awaited> awaited) {
    /** The group has started. */
    public static final StartStatus BEGUN = new StartStatus(List.of());

    public StartStatus {
        awaited = List.copyOf(awaited);
    }

    /** Whether this member waits for others before its group starts. */
    public boolean isWaiting() {
        return !awaited.isEmpty();
    }

    /**
     * One voter that this member has not heard from.
     *
     * @param address where this member expects it
     * @param reason category, for counting
     * @param sentence the latest event and, where it helps, what to do
     */
    public record Awaited(int memberId, String address, Reason reason, String sentence) {}

    /** Why this member has not heard from a voter. */
    public enum Reason {
        /** No connection was established: the voter is not running, or not reachable at its address. */
        NO_CONNECTION,
        /** The server at that address is not a member of this group, or one side refuses the other's certificate. */
        OTHER_GROUP,
        /** Connected, but no reply yet. */
        NO_ANSWER,
        /**
         * The voter's group has already started, and knows this member by another data directory than the empty one
         * here.
         */
        OTHER_DIRECTORY
    }
}
