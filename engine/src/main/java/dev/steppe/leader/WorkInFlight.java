package dev.steppe.leader;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The entries of this leader that have no outcome yet, and may give a job something to place. Apply may lag behind the
 * log, so such a job can wait in a committed entry that the queue has not seen. Meanwhile no job of a lower priority
 * inherits freed room. Owned by the leader agent.
 */
final class WorkInFlight {
    private static final int NONE = Integer.MIN_VALUE;
    /** The priority of an entry that may concern any job. */
    private static final int ANY = Integer.MAX_VALUE;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    /** The highest priority of a job that the entries may concern; {@code Integer.MIN_VALUE} if there is none. */
    int highestPriority(StateView view) {
        int highest = NONE;
        for (Entry entry : entries) {
            highest = Math.max(highest, entry.priority(view));
        }
        return highest;
    }

    /** The handler for the outcome of {@code command}, which is in flight from now until that handler is called. */
    Proposals.OutcomeHandler track(Command command, Proposals.OutcomeHandler handler) {
        if (bringsNoWork(command)) {
            return handler;
        }
        Entry entry = new Entry(command, handler);
        entries.addLast(entry);
        return entry;
    }

    private static boolean bringsNoWork(Command command) {
        if (command instanceof Command.SyncSession sync) {
            return !hasFailure(sync.reported());
        } else if (command instanceof Command.Report report) {
            return report.nodes().stream().noneMatch(WorkInFlight::hasFailure);
        }
        return command instanceof Command.ConcludeEvaluations
                || command instanceof Command.Collect
                || command instanceof Command.ForgetOutcomes
                || command instanceof Command.StopJob
                || command instanceof Command.StopJobs
                || command instanceof Command.DeregisterJob
                || command instanceof Command.PurgeJob;
    }

    private static boolean hasFailure(NodeReport report) {
        for (int i = 0; i < report.items().size(); i++) {
            if (isFailure(report.items().get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFailure(ReportItem item) {
        return item.client().isTerminal() && item.client() != ClientStatus.COMPLETE;
    }

    private static int priorityOf(Command command, StateView view) {
        return switch (command) {
            case Command.Submit submit ->
                submit.items().stream().mapToInt(item -> item.job().priority()).reduce(NONE, Math::max);
            case Command.Dispatch dispatch ->
                dispatch.items().stream()
                        .mapToInt(item -> priorityOf(item, view))
                        .reduce(NONE, Math::max);
            case Command.SyncSession sync -> priorityOfRetries(List.of(sync.reported()), view);
            case Command.Report report -> priorityOfRetries(report.nodes(), view);
            case Command.CreateEvaluations evaluations ->
                evaluations.asked().stream()
                        .mapToInt(asked -> priorityOf(asked.job(), view))
                        .reduce(NONE, Math::max);
            case Command.SettleDependencies settlement ->
                settlement.jobs().stream()
                        .mapToInt(job -> priorityOf(job, view))
                        .reduce(NONE, Math::max);
            case null, default -> ANY;
        };
    }

    private static int priorityOf(ChildRequest child, StateView view) {
        int priority = child.fields().get(ChildRequest.PRIORITY);
        return priority == 0 ? priorityOf(child.parent(), view) : priority;
    }

    /**
     * The priority of the job; {@link #NONE} if the view lacks it, since it then counts through the entry that creates
     * it.
     */
    private static int priorityOf(JobKey key, StateView view) {
        JobVersion job = view.job(key);
        return job == null ? NONE : job.spec().priority();
    }

    private static int priorityOfRetries(List<NodeReport> reports, StateView view) {
        int highest = NONE;
        for (NodeReport report : reports) {
            for (ReportItem item : report.items()) {
                AllocationCursor row = isFailure(item) ? view.cursorAt(item.id()) : null;
                highest = row == null ? highest : Math.max(highest, priorityOf(row.job(), view));
            }
        }
        return highest;
    }

    /** Undoes {@link #track} for the latest command, which the log has not accepted. */
    void forget(Proposals.OutcomeHandler tracked) {
        if (tracked instanceof Entry) {
            entries.removeLast();
        }
    }

    private final class Entry implements Proposals.OutcomeHandler {
        private final Command command;
        private final Proposals.OutcomeHandler handler;
        private int priority = NONE;

        private Entry(Command command, Proposals.OutcomeHandler handler) {
            this.command = command;
            this.handler = handler;
        }

        private int priority(StateView view) {
            priority = priority == NONE ? priorityOf(command, view) : priority;
            return priority;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            entries.remove(this); // Outcomes come in the order of the log, so this is the first entry.
            handler.applied(outcome);
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            entries.remove(this);
            handler.lost(loss, reason);
        }
    }
}
