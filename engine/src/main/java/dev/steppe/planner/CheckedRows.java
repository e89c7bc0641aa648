package dev.steppe.planner;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * The steps by which a planner enforces the embedder's checks on its plan, since apply does not run them. Stateless.
 */
final class CheckedRows {
    private CheckedRows() {}

    /** The updates, bound to the registrations of their nodes in {@code view}. */
    static List<Plan.InPlace> pinned(List<Plan.InPlace> updates, StateView view) {
        return updates.stream()
                .map(update -> {
                    Allocation allocation = view.allocation(update.id());
                    NodeRow node = allocation == null ? null : view.node(allocation.nodeId());
                    return node == null
                            ? update
                            : new Plan.InPlace(update.id(), update.inDeployment(), node.specIndex());
                })
                .toList();
    }

    /** Whether each chosen node passes the checks itself; the search may have checked another one of its family. */
    static boolean passOnTheirNodes(Plan plan, StateView view, PluginChecks checks) {
        for (Plan.Place place : plan.places()) {
            JobVersion version = view.jobVersion(plan.job(), place.jobVersion());
            NodeRow node = view.node(place.nodeId());
            if (version != null && node != null) {
                TaskGroup group = version.spec().group(place.group()).orElseThrow();
                if (checks.refusal(node.node(), version.spec(), group) != null) {
                    return false;
                }
            }
        }
        return true;
    }
}
