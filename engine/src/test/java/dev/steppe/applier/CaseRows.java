package dev.steppe.applier;

import dev.steppe.cases.CaseLine;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Nodes and jobs in the syntax of {@code cases/region.txt}. */
final class CaseRows {
    private CaseRows() {}

    /** {@code 3} or {@code 0..9}: n3, or n0 to n9. */
    static List<String> nodeIds(String range) {
        String[] ends = range.split("\\.\\.", -1);
        return IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                .mapToObj(number -> "n" + number)
                .toList();
    }

    static List<Node> nodes(CaseLine line) {
        List<Node> nodes = new ArrayList<>();
        for (String id : nodeIds(line.word(1))) {
            TreeMap<String, String> attributes = new TreeMap<>();
            int rackCount = line.number("racks", 0);
            if (rackCount > 0) {
                attributes.put("rack", "r" + Integer.parseInt(id.substring(1)) % rackCount);
            }
            int amount = line.number("cpu", 1_000);
            nodes.add(new Node(
                    id,
                    id,
                    "dc1",
                    "",
                    attributes,
                    new TreeMap<>(),
                    new Resources(amount, line.number("memory", amount), 100_000),
                    Job.DEFAULT_POOL,
                    equipment(line.number("gpus", 0), line.number("cores", 0), line.has("plugin"))));
        }
        return nodes;
    }

    private static Equipment equipment(int gpuCount, int coreCount, boolean hasPlugin) {
        Equipment plain = Equipment.PLAIN;
        TreeMap<String, Equipment.Plugin> plugins = new TreeMap<>(plain.plugins());
        if (hasPlugin) {
            plugins.put("csi", new Equipment.Plugin(true, 0, new TreeMap<>()));
        }
        List<DeviceGroup.Instance> gpus = IntStream.range(0, gpuCount)
                .mapToObj(number -> new DeviceGroup.Instance("g" + number, true))
                .toList();
        return new Equipment(
                plain.drivers(),
                new Equipment.Cores(IntStream.range(0, coreCount).boxed().toList(), 100),
                gpuCount == 0 ? List.of() : List.of(new DeviceGroup("v", "gpu", "m", gpus, new TreeMap<>())),
                List.of(NodeNetwork.HOST),
                plain.ports(),
                plain.volumes(),
                plugins,
                0);
    }

    static Job job(CaseLine line, String name) {
        TreeMap<String, String> env = new TreeMap<>();
        env.put("RELEASE", line.text("release", "a"));
        int coreCount = line.number("cores", 0);
        int share = line.number("share", 0);
        TaskNeeds needs = new TaskNeeds(
                coreCount,
                line.number("memory-max", 0),
                0,
                line.has("gpu")
                        ? List.of(new DeviceAsk("gpu", share == 0 ? 1 : 0, share, List.of(), List.of()))
                        : List.of());
        int amount = line.number("cpu", 500);
        Task task = Task.of("server", "exec", coreCount == 0 ? amount : 0, line.number("memory", amount))
                .withEnv(env)
                .with(needs, TaskLife.MAIN);
        String type = line.text("type", "service").toUpperCase(Locale.ROOT);
        return Job.of(name, group(line, task))
                .withPriority(line.number("prio", 50))
                .withAllAtOnce(line.has("all-at-once"))
                .withType(JobType.valueOf(type));
    }

    private static TaskGroup group(CaseLine line, Task task) {
        int maxParallel = line.number("mp", 0);
        Update update = maxParallel == 0
                ? Update.NONE
                : new Update(maxParallel, 10_000, 300_000, 600_000, false).withCanary(line.number("canary", 0), false);
        Preferences preferences = line.has("over-racks")
                ? new Preferences(List.of(), List.of(new Spread("${attr.rack}", 100, List.of())))
                : Preferences.NONE;
        Disconnect disconnect = new Disconnect(
                line.number("lost-after", 0), line.number("stop-after", 0), true, Disconnect.Keep.BEST_SCORE);
        Migrate migrate = new Migrate(line.number("migrate", 1), HealthSource.CHECKS, 10_000, 300_000);
        int staticPort = line.number("static", 0);
        NetworkAsk network = line.has("port") || staticPort > 0
                ? new NetworkAsk("", List.of(new NetworkAsk.Port("http", staticPort, 0, "", false)))
                : NetworkAsk.NONE;
        String volume = line.text("writes", "");
        List<VolumeAsk> volumes = volume.isEmpty()
                ? List.of()
                : List.of(new VolumeAsk("data", VolumeAsk.Kind.CSI, volume, false, "", "", false, false));
        return TaskGroup.of("web", line.number("count", 1), task)
                .withUpdate(update)
                .with(
                        preferences,
                        new GroupPolicies(Reschedule.OF_SERVICE, migrate, disconnect, 0, null),
                        new GroupNeeds(network, volumes, false, false));
    }
}
