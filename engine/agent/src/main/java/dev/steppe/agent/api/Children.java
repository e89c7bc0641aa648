package dev.steppe.agent.api;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.state.StateView;

/** Counts the children of periodic and parameterized jobs in one state. */
public final class Children {
    private final StateView view;

    /** Children of one job by status. */
    record Counts(int pending, int running, int dead) {
        static final Counts NONE = new Counts(0, 0, 0);

        Counts plus(String status) {
            return switch (status) {
                case "pending" -> new Counts(pending + 1, running, dead);
                case "running" -> new Counts(pending, running + 1, dead);
                default -> new Counts(pending, running, dead + 1);
            };
        }
    }

    public Children(StateView view) {
        this.view = view;
    }

    Counts of(JobKey parent) {
        var row = view.job(parent);
        if (row == null || !row.spec().lineage().isParent()) {
            return Counts.NONE;
        }
        Counts counts = Counts.NONE;
        for (JobVersion child : view.childrenOf(parent)) {
            counts = counts.plus(JobProgress.of(view, child).status());
        }
        return counts;
    }
}
