package dev.steppe.sim.region;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Course;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Two nodes in each region. The {@link Course} decides which releases and which runs fail. */
final class RandomFleet implements SimFleet {
    private static final Resources CAPACITY = new Resources(10_000, 10_000, 10_000);
    private static final long HEARTBEAT_MS = 2_000;
    private static final List<SimTask.Fate> RELEASE_FATES =
            List.of(SimTask.Fate.WORKS, SimTask.Fate.CRASHES, SimTask.Fate.HANGS);

    /** By region and release. */
    private final Map<String, SimTask.Fate> releases = new HashMap<>(); // look-up only, never iterated

    /** By region. */
    private final Map<String, Long> outageEndsMs = new HashMap<>(); // look-up only, never iterated

    static List<String> nodeIds(String region) {
        return List.of(region + "-1", region + "-2");
    }

    @Override
    public List<Node> nodes(String region) {
        return nodeIds(region).stream().map(id -> Node.of(id, "dc1", CAPACITY)).toList();
    }

    @Override
    public SortedSet<String> driverNames() {
        return new TreeSet<>(List.of(SimJobs.DRIVER));
    }

    @Override
    public long heartbeatMs() {
        return HEARTBEAT_MS;
    }

    @Override
    public SimTask.Fate fate(SimRegion region, String release) {
        SimTask.Fate ofRelease = release.isEmpty()
                ? SimTask.Fate.WORKS
                : releases.computeIfAbsent(region.name() + " " + release, _ -> fateOfRelease(region, release));
        SimTask.Fate own = choose(region, "allocation", SimTask.Fate.ALL);
        if (region.world().nowMs() < outageEndsMs.getOrDefault(region.name(), 0L) && !release.isEmpty()) {
            return SimTask.Fate.HANGS;
        }
        return ofRelease == SimTask.Fate.WORKS ? own : ofRelease;
    }

    @Override
    public boolean isBroken(SimRegion region, String release) {
        return releases.getOrDefault(region.name() + " " + release, SimTask.Fate.WORKS) != SimTask.Fate.WORKS;
    }

    @Override
    public void breakRelease(SimRegion region, String release) {
        releases.put(region.name() + " " + release, SimTask.Fate.HANGS);
    }

    @Override
    public void breakStarts(SimRegion region, long untilMs) {
        outageEndsMs.put(region.name(), untilMs);
    }

    private static SimTask.Fate fateOfRelease(SimRegion region, String release) {
        SimTask.Fate fate = choose(region, "release", RELEASE_FATES);
        if (fate != SimTask.Fate.WORKS) {
            region.world().tell(region.name(), "release " + release + " does not work here");
        }
        return fate;
    }

    private static SimTask.Fate choose(SimRegion region, String subject, List<SimTask.Fate> fates) {
        RegionWorld world = region.world();
        return world.course()
                .choose(subject + " in " + region.name(), world.rates().health(), fates);
    }
}
