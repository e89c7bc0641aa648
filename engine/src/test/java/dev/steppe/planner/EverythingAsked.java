package dev.steppe.planner;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A job that uses every kind of request, and a node and volumes that fulfil them. */
public final class EverythingAsked {
    private static final Opaque MEMBERS = Opaque.of("{\"a\":1}");

    private EverythingAsked() {}

    /** The job; both allocations of its group fit on {@link #node}. */
    public static Job job(String id, JobType type) {
        List<Constraint> conditions = List.of(
                new Constraint("${attr.kernel.name}", Operator.EQUAL, "linux"),
                new Constraint("${attr.kernel.version}", Operator.VERSION, ">= 5.0"),
                new Constraint("${attr.kernel.version}", Operator.SEMVER, ">= 5.0"),
                new Constraint("${attr.kernel.name}", Operator.REGEXP, "^lin"),
                new Constraint("${meta.tags}", Operator.SET_CONTAINS, "a"),
                new Constraint("${attr.cpu.count}", Operator.GREATER, "4"));
        Preferences preferences = type.isOnEveryNode()
                ? Preferences.NONE
                : new Preferences(
                        List.of(new Affinity(new Constraint("${meta.rack}", Operator.EQUAL, "r1"), 50)),
                        List.of(new Spread("${node.datacenter}", 50, List.of(new Spread.Share("dc1", 50)))));
        Constraint apart = new Constraint("${meta.rack}", Operator.DISTINCT_PROPERTY, "2");
        DeviceAsk device = new DeviceAsk(
                "acme/gpu",
                1,
                0,
                List.of(new Constraint("${device.attr.memory}", Operator.GREATER_OR_EQUAL, "4 GiB")),
                List.of(new Affinity(new Constraint("${device.model}", Operator.EQUAL, "x1"), 50)));
        Task task = Task.of("server", "exec", 0, 64)
                .withConstraints(List.of(new Constraint("${meta.rack}", Operator.IS_SET, "")))
                .withEnv(texts("A", "b"))
                .withMeta(texts("A", "b"))
                .withOpaque(MEMBERS)
                .withLoose(MEMBERS)
                .withNeeds(new TaskNeeds(1, 128, 1, List.of(device)));
        boolean isService = type == JobType.SERVICE;
        TaskGroup group = TaskGroup.of("web", type.isOnEveryNode() ? 1 : 2, task)
                .withConstraints(List.of(apart))
                .withUpdate(new Update(1, 1_000, 2_000, 3_000, true).withCanary(1, true))
                .withDiskMb(10)
                .withMeta(texts("A", "b"))
                .withOpaque(MEMBERS)
                .withLoose(MEMBERS)
                .withPreferences(preferences)
                .withPolicies(new GroupPolicies(
                        type.isOnEveryNode()
                                ? Reschedule.NEVER
                                : new Reschedule(2, 60_000, 5_000, Reschedule.Growth.FIBONACCI, 60_000, false),
                        Migrate.DEFAULT,
                        new Disconnect(5_000, 0, true, Disconnect.Keep.BEST_SCORE),
                        type.runsToCompletion() ? 60_000 : 0,
                        new Scaling(0, 5, true)))
                .withNeeds(new GroupNeeds(
                        new NetworkAsk(
                                "host",
                                List.of(
                                        new NetworkAsk.Port("http", 0, 80, "", false),
                                        new NetworkAsk.Port("admin", 8_080, 0, "", true))),
                        List.of(
                                new VolumeAsk("data", VolumeAsk.Kind.HOST, "data", false, "", "", false, false),
                                new VolumeAsk(
                                        "shared",
                                        VolumeAsk.Kind.CSI,
                                        "shared",
                                        true,
                                        "multi-node-reader-only",
                                        "file-system",
                                        false,
                                        false)),
                        true,
                        true));
        return Job.of(id, group)
                .withDatacenters(List.of("dc*"))
                .withConstraints(conditions)
                .withMeta(texts("A", "b"))
                .withOpaque(MEMBERS)
                .withType(type)
                .withPreferences(isService ? preferences : Preferences.NONE);
    }

    /** A node that is feasible for {@link #job}. */
    public static Node node(String id) {
        Equipment equipment = new Equipment(
                new TreeMap<>(Map.of("exec", true)),
                new Equipment.Cores(List.of(0, 1, 2, 3), 1_000),
                List.of(new DeviceGroup(
                        "acme",
                        "gpu",
                        "x1",
                        List.of(new DeviceGroup.Instance("g0", true), new DeviceGroup.Instance("g1", true)),
                        texts("memory", "8 GiB"))),
                List.of(new NodeNetwork(
                        "host",
                        "eth0",
                        List.of(new NodeNetwork.Address(
                                NodeNetwork.DEFAULT_ALIAS, "10.0.0.1", List.of(new Equipment.PortRange(22, 22)))))),
                new Equipment.Ports(20_000, 20_010, List.of(new Equipment.PortRange(1, 10))),
                new TreeMap<>(Map.of("data", new Equipment.HostVolume(false, ""))),
                new TreeMap<>(Map.of("csi", new Equipment.Plugin(true, 10, texts("zone", "a")))),
                100);
        SortedMap<String, String> attributes = texts("kernel.name", "linux");
        attributes.put("kernel.version", "6.1.0");
        attributes.put("cpu.count", "8");
        SortedMap<String, String> meta = texts("rack", "r1");
        meta.put("tags", "a,b");
        return new Node(
                id,
                id,
                "dc1",
                "c1",
                attributes,
                meta,
                new Resources(4_000, 8_192, 100_000),
                Job.DEFAULT_POOL,
                equipment);
    }

    /** The registered volume that {@link #job} requests. */
    public static Volume volume() {
        return new Volume(
                "default",
                "shared",
                Volume.Kind.CSI,
                "shared",
                "csi",
                true,
                true,
                true,
                List.of(new Volume.Mode("multi-node-reader-only", "file-system")),
                List.of(texts("zone", "a")),
                List.of());
    }

    private static SortedMap<String, String> texts(String key, String value) {
        return new TreeMap<>(Map.of(key, value));
    }
}
