package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.leader.retention.CollectionPolicy;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the leader's decisions for callers that write commands to a log without a leader. Has no state. */
public final class Decisions {
    private Decisions() {}

    /**
     * Adds the leader's decision to a command: to a report the evaluations that it causes, to a collection the rows
     * that may be deleted, to a registration what its nodes have lost, and to a launch whether it overlaps. Returns
     * other commands unchanged, as well as commands that already carry a decision, and all commands below level 5.
     *
     * @param viewIndex the last entry that {@code view} has
     * @param nowMs log time
     */
    public static Command of(Command command, StateReads view, long viewIndex, long nowMs) {
        if (!view.follows(ApplyRule.LEADERS_DECIDE)) {
            return command;
        } else if (command instanceof Command.Report report && report.fields().isEmpty()) {
            return ReportPolicy.decided(report, view, viewIndex);
        } else if (command instanceof Command.SyncSession sync
                && !sync.fields().has(DecisionFields.REPORT_VIEW_INDEX)) {
            return ReportPolicy.decided(sync, view, viewIndex);
        } else if (command instanceof Command.Collect rows && rows.fields().isEmpty()) {
            return CollectionPolicy.decided(rows, view, viewIndex, nowMs);
        } else if (command instanceof Command.RegisterNodes register
                && !register.options().has(DecisionFields.LOST_PARTS)) {
            return ShrinkPolicy.decided(register, view, nodeId -> List.of());
        }
        JobSearch search = command instanceof Command.LaunchPeriodic ? JobSearch.of(command, view) : null;
        return search == null ? command : search.finish().decided();
    }

    /** Why a leader would keep the command out of the log; null if it would not, as always below level 5. */
    public static @Nullable Refusal refusal(Command command, StateReads view, JobPolicy policy) {
        if (!view.follows(ApplyRule.LEADERS_DECIDE)) {
            return null;
        }
        Refusal refusal = policy.check(command, view);
        JobSearch search = refusal == null && JobSearch.deletes(command) ? JobSearch.of(command, view) : null;
        return search == null ? refusal : search.finish().refusal();
    }
}
