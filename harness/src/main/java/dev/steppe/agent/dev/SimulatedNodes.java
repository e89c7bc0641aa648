package dev.steppe.agent.dev;

import dev.steppe.cluster.SimulatedFleet.Behaviour;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * The simulated nodes of one region. They accept every driver. Half of them are in the datacenter {@code dc1}, the
 * others in {@code REGION-1}, so that job files of one and of several regions find nodes.
 */
final class SimulatedNodes {
    /** The entry of the meta of a job, region or group that decides how its allocations behave. */
    private static final String META = "simulate";

    private static final String UNHEALTHY = "unhealthy";
    private static final List<Resources> SIZES = List.of(
            new Resources(8_000, 16_384, 100_000),
            new Resources(16_000, 32_768, 200_000),
            new Resources(32_000, 65_536, 400_000));

    private SimulatedNodes() {}

    static List<Node> of(String region, int count) {
        PublicIds ids = new PublicIds(region);
        List<Node> nodes = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            String name = String.format(Locale.ROOT, "%s-node-%d", region, number);
            TreeMap<String, String> attributes = new TreeMap<>();
            attributes.put("kernel.name", "linux");
            attributes.put("os.name", "simulated");
            attributes.put("cpu.arch", "amd64");
            attributes.put("unique.hostname", name);
            attributes.put("unique.storage.volume", "simulated");
            nodes.add(new Node(
                    ids.simulatedNode(number),
                    name,
                    number % 2 == 1 ? "dc1" : region + "-1",
                    "",
                    attributes,
                    new TreeMap<>(),
                    SIZES.get((number - 1) / 2 % SIZES.size())));
        }
        return nodes;
    }

    /** What an allocation does: a batch job ends, and the meta of a job can make it unhealthy. */
    static Behaviour behaviour(Assignment assignment, StateView view) {
        JobVersion row = view.jobVersion(assignment.slot().job(), assignment.jobVersion());
        if (row == null) {
            return Behaviour.RUNS;
        }
        Job job = row.spec();
        String ofJob = job.meta().getOrDefault(META, "");
        String wanted = job.group(assignment.slot().group())
                .map(TaskGroup::meta)
                .map(meta -> meta.getOrDefault(META, ofJob))
                .orElse(ofJob);
        return wanted.equals(UNHEALTHY)
                ? Behaviour.IS_UNHEALTHY
                : job.type().runsToCompletion() ? Behaviour.ENDS : Behaviour.RUNS;
    }
}
