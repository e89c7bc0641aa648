package dev.steppe.applier.explore;

import dev.steppe.command.Command;
import java.util.List;

/**
 * The start of a search, and the events that can happen in it.
 *
 * @param settled entries that were answered long ago
 * @param requested entries that were just applied, with evaluations that are still open
 * @param happenings entries from outside, in this order, each at any time
 * @param troublesMax most disturbances on one path: entries from outside, expired leases, new terms
 */
record Scene(
        int plannerCount, List<Command> settled, List<Command> requested, List<Command> happenings, int troublesMax) {
    /** Takes ordered copies. */
    Scene {
        settled = List.copyOf(settled);
        requested = List.copyOf(requested);
        happenings = List.copyOf(happenings);
    }
}
