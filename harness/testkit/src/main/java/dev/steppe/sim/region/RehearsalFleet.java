package dev.steppe.sim.region;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The nodes of a {@link Rehearsal}: every task works, except those of a release that is said to fail in a region. */
final class RehearsalFleet implements SimFleet {
    /** No node fails, and hours have to pass in seconds. */
    private static final long HEARTBEAT_MS = 60_000;

    private final SortedMap<String, List<Node>> nodes;
    private final SortedSet<String> driverNames = new TreeSet<>();
    /** By region. */
    private final Map<String, String> failingReleases = new TreeMap<>();

    RehearsalFleet(Job job, SortedMap<String, List<Node>> nodes) {
        this.nodes = nodes;
        job.groups().forEach(group -> group.tasks().forEach(task -> driverNames.add(task.driver())));
    }

    /** The tasks of {@code release} crash in the region, and start there no more. */
    void fail(SimRegion region, String release) {
        failingReleases.put(region.name(), release);
        region.runningTasks().stream()
                .filter(task -> task.release().equals(release))
                .forEach(SimTask::crash);
    }

    @Override
    public List<Node> nodes(String region) {
        return nodes.getOrDefault(region, List.of());
    }

    @Override
    public SortedSet<String> driverNames() {
        return driverNames;
    }

    @Override
    public long heartbeatMs() {
        return HEARTBEAT_MS;
    }

    @Override
    public SimTask.Fate fate(SimRegion region, String release) throws DriverFault {
        if (release.equals(failingReleases.get(region.name()))) {
            throw DriverFault.lasting("the release does not work in this region");
        }
        return SimTask.Fate.WORKS;
    }
}
