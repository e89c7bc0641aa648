package dev.steppe.raft.snapshot;

import dev.steppe.raft.api.SkippedEntry;
import java.util.List;

/**
 * Facts about a state's history that not every release supports. A snapshot without any of them is written in format 0,
 * which every release reads.
 *
 * @param hashVersion version of the state machine's hash algorithm, 0 or more
 * @param hasClosedSessions an entry that closes a session was applied, so releases that do not support such entries
 *     cannot follow this log
 * @param skipped commands that were not applied, ascending; at most {@value #SKIPPED_MAX_COUNT}
 */
public record StateOrigin(int hashVersion, boolean hasClosedSessions, List<SkippedEntry> skipped) {
    /** Most skipped entries in one log. */
    public static final int SKIPPED_MAX_COUNT = 1 << 10;

    /** An origin that every release supports. */
    static final StateOrigin DEFAULT = new StateOrigin(0, false, List.of());

    /** Keeps a copy; refuses numbers out of range. */
    public StateOrigin {
        skipped = List.copyOf(skipped);
        if (hashVersion < 0 || skipped.size() > SKIPPED_MAX_COUNT) {
            throw new IllegalArgumentException("the version of the hash must be 0 or more, and at most "
                    + SKIPPED_MAX_COUNT + " entries can be skipped: " + hashVersion + ", " + skipped.size());
        }
    }

    /** Whether every release supports this origin. */
    boolean isDefault() {
        return equals(DEFAULT);
    }
}
