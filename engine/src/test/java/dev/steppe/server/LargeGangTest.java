package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.api.DryRun;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which gangs of up to 10,000 members a region accepts. */
final class LargeGangTest {
    private static Job gang(int count) {
        return Job.batch("gang", TaskGroup.of("g", count, Task.of("t", "exec", 1_000, 100)))
                .withAllAtOnce(true);
    }

    private static Job withPorts(Job job, String... labels) {
        List<NetworkAsk.Port> ports = List.of(labels).stream()
                .map(label -> new NetworkAsk.Port(label, 0, 0, "default", false))
                .toList();
        GroupNeeds needs = new GroupNeeds(new NetworkAsk("host", ports), List.of(), false, false);
        return job.withGroups(List.of(job.groups().get(0).withNeeds(needs)));
    }

    /** Nodes with the longest ids, which have room for 10,000 members together. */
    private static SteppedRegion region() throws OperatingFault {
        SteppedRegion region = SteppedRegion.builder().planners(1).open();
        region.write(new Command.RegisterNodes(IntStream.range(10, 60)
                .mapToObj(number -> Node.of("n".repeat(126) + number, "dc1", new Resources(200_000, 20_000, 100_000)))
                .toList()));
        return region;
    }

    private static GatewayMessage.Answer answer(
            SteppedRegion region, CompletableFuture<GatewayMessage.Answer> request) {
        region.settle();
        return request.getNow(null);
    }

    private static void run(SteppedRegion region, Job job) {
        assertInstanceOf(GatewayMessage.Accepted.class, answer(region, region.submit(job)));
    }

    private static List<Allocation> live(SteppedRegion region) {
        return region.view().cursorOfJob(JobKey.of("gang")).liveRecords();
    }

    @Test
    void aDryRunFindsThatThePlanOfASmallerGangIsTooLong() throws OperatingFault {
        try (SteppedRegion region = region()) {
            String[] labels = IntStream.range(0, 12)
                    .mapToObj(number -> "p".repeat(100) + number)
                    .toArray(String[]::new);
            Job gang = withPorts(gang(1_000), labels);

            DryRun planned = region.server().explain(gang);
            run(region, gang);

            assertEquals(List.of(), live(region));
            assertEquals(
                    region.view().evaluationsOfJob(gang.key()).get(0).failures(),
                    Collections.singletonList(planned.groups().get(0).failure()));
        }
    }

    @Test
    void isRefusedWithThreePortsAndReservesAndStartsWithOne() throws OperatingFault {
        try (SteppedRegion region = region()) {
            GatewayMessage.Answer answer =
                    answer(region, region.submit(withPorts(gang(10_000), "http", "admin", "debug")));
            assertEquals(
                    "TaskGroups ask for 10000 allocations all at once, whose plan may take 1066790 bytes of the log, and"
                            + " an entry has room for 1048576; ask for fewer allocations, ports or devices, or leave"
                            + " out AllAtOnce",
                    assertInstanceOf(GatewayMessage.Refused.class, answer)
                            .refusal()
                            .message());

            assertEquals(
                    ((GatewayMessage.Refused) answer).refusal().message(),
                    region.server()
                            .explain(withPorts(gang(10_000), "http", "admin", "debug"))
                            .refusal());

            Job small = Job.batch("small", gang(1).groups().get(0));
            run(region, small);
            run(region, withPorts(gang(10_000), "http").withPriority(90));
            run(region, small.named(JobKey.of("later"), "later"));
            assertEquals(0, region.view().allocationCountOf(JobKey.of("later")), "the gang has reserved every node");

            answer(region, region.propose(new Command.StopJob(small.key())));
            assertEquals(10_000, live(region).size());
            assertEquals(
                    1,
                    live(region).stream()
                            .map(Allocation::createIndex)
                            .distinct()
                            .count());
        }
    }

    @Test
    void scalingIsRefusedLikeASubmission() throws OperatingFault {
        try (SteppedRegion region = region()) {
            run(region, withPorts(gang(10), "http", "admin", "debug", "metrics"));
            Command grow = new Command.ScaleGroup(JobKey.of("gang"), "g", 10_000, Command.ANY_INDEX, 0);
            assertInstanceOf(GatewayMessage.Refused.class, answer(region, region.propose(grow)));
        }
    }

    @Test
    void level3KeepsItsBound() {
        try (ManualEngine old =
                new ManualEngine(EngineConfig.builder().inMemory().maxLevel(3))) {
            assertEquals(
                    "TaskGroups ask for 4097 allocations all at once; that many can be placed only if AllAtOnce is"
                            + " left out, or the counts are 4096 or less together",
                    old.refusal(old.engine.submit(gang(4_097))));
            old.submit(gang(4_096));
        }
    }
}
