package dev.steppe.leader.retention;

import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Fits the messages and task states of reports into the budget, since a status is never refused
 * ({@code engine/docs/operate/memory.md#reports}). Owned by the leader agent.
 *
 * <p>A text is kept whole, cut, or dropped, whichever has room first. With a budget of 80 MiB, whole messages may take
 * 20 MiB while the state is below 70, and cut messages fill that up to 40 MiB while it is below 80. The shares keep the
 * failures of one job from taking the room of all others. Task states also record which services run, so cut task
 * states are kept up to a state of 100 MiB. A text that is no longer than the stored one always passes.
 *
 * <p>A result cannot be cut. It is kept up to the same 100 MiB, and beyond that its success becomes a failed attempt.
 */
public final class ReportTrimmer {
    /** The size of a message besides its text, as a field or as a key-value row. */
    private static final int MESSAGE_BYTES = 128;

    private final AtomicLong trimCount = new AtomicLong();

    /** How many messages and task states were cut or dropped. Any thread. */
    public long trimCount() {
        return trimCount.get();
    }

    /** An upper bound of what a {@link Command.Report} or {@link Command.SyncSession} adds. */
    static Growth growthOf(Command command) {
        return Growth.of(bytesOf(command), Limit.NEVER_REFUSED);
    }

    private static long bytesOf(Command command) {
        long bytes = command instanceof Command.SyncSession sync ? bytesOf(sync.reported()) : 0;
        for (int i = 0;
                command instanceof Command.Report report && i < report.nodes().size();
                i++) {
            bytes += bytesOf(report.nodes().get(i));
        }
        return bytes;
    }

    private static long bytesOf(NodeReport report) {
        long bytes = 0;
        for (int i = 0; i < report.items().size(); i++) {
            PackedTaskStates states = report.items().get(i).taskStates();
            bytes += bytesOf(report.items().get(i).message()) + (states == null ? 0 : bytesOf(states));
            bytes += bytesOf(report.items().get(i).fields().get(ReportItem.PROGRESS))
                    + resultBytesOf(report.items().get(i));
        }
        return bytes;
    }

    /** The size of the results in a worker's call; 0 for any other command. */
    public static long resultBytesOf(Command command) {
        List<ReportItem> items =
                command instanceof Command.SyncSession sync ? sync.reported().items() : List.of();
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            bytes += resultBytesOf(items.get(i));
        }
        return bytes;
    }

    private static long resultBytesOf(ReportItem item) {
        return item.fields().get(ReportItem.RESULT).lengthBytes();
    }

    private static long bytesOf(String message) {
        return message.isEmpty() ? 0 : MESSAGE_BYTES + HeapSize.of(message);
    }

    private static long bytesOf(PackedTaskStates states) {
        return states.isNone() ? 0 : RowSize.of(states);
    }

    /**
     * The command with the texts that have room; the same object if all have, or if it is no report.
     *
     * @param inFlightBytes what admitted commands are about to add to {@code view}
     * @param reportedBytes the part of that which reports bring
     */
    public Command fit(Command command, StateView view, long inFlightBytes, long reportedBytes, long budgetBytes) {
        long bytes = bytesOf(command);
        long sizeBytes = view.sizeBytes() + inFlightBytes;
        long messagesBytes = view.allocationFieldBytes() + reportedBytes;
        if (bytes == 0
                || (sizeBytes + bytes <= Limit.NEW_WORK.markOf(budgetBytes)
                        && messagesBytes + bytes <= budgetBytes / 4)) {
            return command;
        }
        Room room = new Room(view, sizeBytes, messagesBytes, budgetBytes);
        if (command instanceof Command.SyncSession sync) {
            return new Command.SyncSession(
                    sync.session(), sync.seenIndex(), room.fit(sync.reported()), sync.claimed(), sync.fields());
        }
        Command.Report report = (Command.Report) command;
        return new Command.Report(report.nodes().stream().map(room::fit).toList(), report.isBatch(), report.fields());
    }

    /** The room for the texts of one command, which each of them reduces. */
    private final class Room {
        private final StateView view;
        private final long budgetBytes;
        private long sizeBytes;
        private long messagesBytes;

        private Room(StateView view, long sizeBytes, long messagesBytes, long budgetBytes) {
            this.view = view;
            this.sizeBytes = sizeBytes;
            this.budgetBytes = budgetBytes;
            this.messagesBytes = messagesBytes;
        }

        private NodeReport fit(NodeReport report) {
            List<ReportItem> items = new ArrayList<>(report.items().size());
            for (ReportItem item : report.items()) {
                if (!takes(resultBytesOf(item), Limit.UPKEEP)) {
                    items.add(withoutRoom(item));
                    continue;
                }
                PackedTaskStates states = item.taskStates();
                ReportItem fitted = states == null ? item : item.withTaskStates(fit(states, item));
                items.add(item.message().isEmpty() ? fitted : fitted.withMessage(messageOf(item)));
            }
            return new NodeReport(report.nodeId(), items);
        }

        /**
         * Turns a success whose result has no room into a failure. Its message is never dropped, since nothing else
         * would explain why work that has returned has failed.
         */
        private ReportItem withoutRoom(ReportItem success) {
            trimCount.incrementAndGet();
            return ReportItem.ended(success.id(), Allocation.Outcome.FAILED)
                    .withMessage("the state has no room for its result of " + resultBytesOf(success)
                            + " bytes: give the servers a larger heap");
        }

        private String messageOf(ReportItem item) {
            long storedBytes = bytesOf(view.reportMessage(item.id()));
            if (takesMessage(bytesOf(item.message()) - storedBytes, Limit.NEW_WORK, budgetBytes / 4)) {
                return item.message();
            }
            String cut = ReportMessages.shortened(item.message());
            boolean hasRoom = takesMessage(bytesOf(cut) - storedBytes, Limit.CHANGE, budgetBytes / 2);
            if (!hasRoom || !cut.equals(item.message())) {
                trimCount.incrementAndGet();
            }
            if (hasRoom) {
                return cut;
            }
            // As a field, the note takes no room. As a key-value row, it takes nearly as much as a cut message.
            return view.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)
                            || takes(bytesOf(ReportMessages.DROPPED) - storedBytes, Limit.CHANGE)
                    ? ReportMessages.DROPPED
                    : "";
        }

        private PackedTaskStates fit(PackedTaskStates states, ReportItem item) {
            TaskStatesRow row = view.taskStates(item.id());
            PackedTaskStates stored = row == null ? PackedTaskStates.NONE : row.states();
            if (takes(bytesOf(states) - bytesOf(stored), Limit.NEW_WORK)) {
                return states;
            }
            PackedTaskStates cut = states.shortened();
            boolean hasRoom = takes(bytesOf(cut) - bytesOf(stored), Limit.UPKEEP);
            if (!hasRoom || !cut.equals(states)) {
                trimCount.incrementAndGet();
            }
            if (hasRoom) {
                return cut;
            }
            // Outdated states would mislead, but a service that still runs must stay in the catalog.
            return stored.hasRegistrations() && states.hasRegistrations() ? stored : PackedTaskStates.NONE;
        }

        private boolean takesMessage(long bytes, Limit limit, long messagesMaxBytes) {
            boolean hasRoom = (bytes <= 0 || messagesBytes + bytes <= messagesMaxBytes) && takes(bytes, limit);
            messagesBytes += hasRoom ? bytes : 0;
            return hasRoom;
        }

        /** Counts the bytes if they have room below the limit. */
        private boolean takes(long bytes, Limit limit) {
            boolean hasRoom = bytes <= 0 || sizeBytes + bytes <= limit.markOf(budgetBytes);
            sizeBytes += hasRoom ? bytes : 0;
            return hasRoom;
        }
    }
}
