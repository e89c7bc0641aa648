package dev.steppe.agent.api;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.DrainObstacle;
import dev.steppe.move.DrainReport;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;

/** Tells whether a job blocks a drain until a person acts or the deadline comes, and why. */
public final class BlockedDrain {
    private BlockedDrain() {}

    /** A sentence; empty if the job blocks no drain. */
    public static String of(StateView view, JobKey job) {
        List<DrainObstacle> all = DrainReport.blockedOf(view, job);
        if (all.isEmpty()) {
            return "";
        }
        DrainObstacle first = all.get(0);
        String nodeId =
                Objects.requireNonNull(view.cursorAt(first.allocation())).nodeId();
        return "The drain of node "
                + Objects.requireNonNull(view.node(nodeId)).node().name() + " waits for "
                + first.slot().name() + ": " + first.reason() + "."
                + (all.size() == 1 ? "" : " " + all.size() + " allocations of the job cannot leave their nodes.");
    }
}
