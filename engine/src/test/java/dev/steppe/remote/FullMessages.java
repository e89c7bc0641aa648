package dev.steppe.remote;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Equipment.PortRange;
import dev.steppe.model.node.Equipment.Ports;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Messages in which every field differs from its default somewhere. */
final class FullMessages {
    /** Beyond the whole numbers that a double holds. */
    private static final long LARGE = (1L << 62) + 1;

    private FullMessages() {}

    static AllocationId id(int row) {
        return new AllocationId(2, LARGE + row);
    }

    static SessionRequest request() {
        return SessionRequest.builder("n1", "s1")
                .index(LARGE)
                .node(node())
                .reports(List.of(
                        WorkReport.builder(id(0))
                                .outcome(Outcome.SUCCEEDED)
                                .result(Opaque.of("{\"é\": \"😀\"}\n"))
                                .build(),
                        WorkReport.builder(id(1))
                                .outcome(Outcome.SUCCEEDED)
                                .result(Opaque.of(new byte[] {-1, 1}))
                                .build(),
                        WorkReport.builder(id(2))
                                .outcome(Outcome.FAILED)
                                .message("no")
                                .permanent(true)
                                .build(),
                        WorkReport.ended(id(3), Outcome.TIMED_OUT, ""),
                        WorkReport.builder(id(4))
                                .progress("half")
                                .stopping(true)
                                .health(Health.UNHEALTHY)
                                .failing(true)
                                .build()))
                .startsMax(0)
                .waitMs(1_000)
                .leaving(true)
                .build();
    }

    private static Node node() {
        List<PortRange> reserved = List.of(new PortRange(22, 23));
        List<DeviceGroup.Instance> gpus =
                List.of(new DeviceGroup.Instance("g0", true), new DeviceGroup.Instance("g1", false));
        Equipment equipment = new Equipment(
                map("exec", false),
                new Equipment.Cores(List.of(0, 1), 2_500),
                List.of(new DeviceGroup("nvidia", "gpu", "a100", gpus, map("memory", "80 GiB"))),
                List.of(new NodeNetwork(
                        "host", "eth0", List.of(new NodeNetwork.Address("default", "10.0.0.1", reserved)))),
                new Ports(21_000, 22_000, reserved),
                map("data", new Equipment.HostVolume(true, "v1")),
                map("csi", new Equipment.Plugin(false, 3, map("zone", "a"))),
                12);
        Resources capacity = new Resources(8_000, 16_384, 1_024);
        return new Node(
                        "n1",
                        "first",
                        "dc1",
                        "large",
                        map("handler.render", "1"),
                        map("rack", "r1"),
                        capacity,
                        "gpus",
                        equipment)
                .withAmount("slots", NamedAmounts.MAX)
                .withAmount("spent", 0);
    }

    static SessionResponse response() {
        Map<String, Opaque> awaited = new LinkedHashMap<>();
        awaited.put("z", Opaque.of(new byte[] {0}));
        awaited.put("a", Opaque.NONE);
        Work task = Work.builder(id(0), "t1")
                .fence(LARGE)
                .attempt(2)
                .handler("render")
                .input(Opaque.of("7"))
                .awaited(awaited)
                .build();
        Held held = new Held(
                List.of(new Held.Port("http", 21_000, 80, "10.0.0.1", true)),
                List.of(0),
                List.of(new Held.Device("run", "nvidia/gpu/a100", List.of("g0"), 500)),
                -1,
                NamedAmounts.of("slots", 2),
                NamedAmounts.of("licence", 1));
        Work service = Work.builder(id(1), "shop.web[3]")
                .namespace("prod")
                .ordinal(3)
                .tasks(List.of(Work.Part.of("run", map("A", "b"), map("c", "d"), Opaque.of("{}"))))
                .meta(map("team", "x"))
                .held(held)
                .service(true)
                .minHealthyTimeMs(1)
                .healthyDeadlineMs(2)
                .lostAfterMs(3)
                .stopAfterMs(4)
                .build();
        return SessionResponse.builder(Status.ACCEPTED)
                .index(LARGE)
                .leaseMs(WorkerResponse.UNLIMITED)
                .stored(true)
                .start(List.of(task, service))
                .stop(List.of(id(2)))
                .unknown(List.of(id(3)))
                .message("for people")
                .build();
    }

    private static <V> SortedMap<String, V> map(String key, V value) {
        return new TreeMap<>(Map.of(key, value));
    }
}
