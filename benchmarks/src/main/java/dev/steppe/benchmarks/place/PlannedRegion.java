package dev.steppe.benchmarks.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Plan;
import dev.steppe.replay.RegionLog;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * Commits plans for the programs that also run on released builds, whose appliers have another interface. Those builds
 * have a class with this name and these members, which {@link dev.steppe.benchmarks.fixture.PairedMain} puts first on
 * the class path; so this class must not be renamed or extended. Owned by one thread.
 */
final class PlannedRegion {
    private final dev.steppe.bench.place.PlannedRegion region;

    PlannedRegion(List<Node> nodes, RegionLog log) {
        region = new dev.steppe.bench.place.PlannedRegion(nodes, log);
    }

    StateView view() {
        return region.view();
    }

    List<PlanAnswer> commit(List<Plan> plans) {
        return region.commit(plans);
    }
}
