package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.service;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.AllocationReport;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.MovePlan;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue wakes each job that a planner would place in the room that moves hold. */
final class MoveRoomWakingTest extends MoveScene {
    /** All free room of node a is the job's. */
    private void makeRoomFor(String job) {
        adopt(service("web", 1, sized(1_000)), "a");
        manual.must(engine().rebalance(
                        new MovePlan(List.of(move("web", 0, "b")), true, "", List.of(), JobKey.of(job), List.of())));
        startOn("b");
        assertEquals("done", states());
    }

    /** The move of web[0] to d waits, as web[1] is not healthy. */
    private void waitingMove(Job web) {
        adopt(web, "a", "b");
        manual.report(
                List.of(live("web", 1)),
                id -> new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));
        rebalance(move("web", 0, "d"));
        assertEquals("waiting", states());
    }

    private static Task licensed(int cpuMhz, int count) {
        return sized(cpuMhz).withLimit("licence", count);
    }

    /** Enough duty cycles for a job to be stored, planned and blocked. */
    static IntStream cycleCounts() {
        return IntStream.range(0, 4);
    }

    /** Another job waits already, so the queue does not begin by offering every node. */
    @SuppressWarnings("FutureReturnValueIgnored") // Waiting would end the race.
    private void submitWithoutWaiting(Job job, int cycleCount) {
        manual.submit(service("bystander", 1, sized(9_000)));
        engine().submit(job);
        for (int i = 0; i < cycleCount; i++) {
            engine().doWork();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wakesAnUpdateThatStaysOnAHeldNode(boolean lacksLicence) {
        manual.must(engine().putLimit("licence", lacksLicence ? 0 : 1));
        adopt(only("a", service("db", 1, sized(2_000))), "a");
        makeRoomFor("never");
        manual.must(engine().setEligibility("a", lacksLicence ? Eligibility.ELIGIBLE : Eligibility.INELIGIBLE));
        manual.submit(only("a", service("db", 1, licensed(1_500, 1))));
        assertEquals(2_000, live("db", 0).resources().cpuMhz());

        manual.must(
                lacksLicence ? engine().putLimit("licence", 1) : engine().setEligibility("a", Eligibility.ELIGIBLE));

        assertEquals(1_500, live("db", 0).resources().cpuMhz());
    }

    @ParameterizedTest
    @MethodSource("cycleCounts")
    void wakesTheOwnerWhoseRoomGrewWhileItWasFirstPlanned(int cycleCount) {
        adopt(batch("nightly", 1, sized(2_000)), "a");
        makeRoomFor("db");
        submitWithoutWaiting(only("a", service("db", 1, sized(7_000))), cycleCount);

        manual.complete("nightly");

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    @ParameterizedTest
    @MethodSource("cycleCounts")
    void wakesASystemJobThatCanPreemptSinceItWasFirstPlanned(int cycleCount) {
        manual.allowPreemption();
        adopt(service("minor", 1, sized(2_000)).withPriority(10), "d");
        adopt(batch("nightly", 1, sized(3_000)), "d");
        waitingMove(service("web", 2, sized(3_000)));
        submitWithoutWaiting(only("d", service("agent", 1, sized(7_000))).withType(JobType.SYSTEM), cycleCount);

        manual.complete("nightly");

        assertEquals(List.of("d"), manual.nodesOf("agent"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void wakesTheOwnerWhenTheReservationOfALicenceEnds(int weight) {
        manual.must(engine().setWeight("default", weight));
        manual.must(engine().putLimit("licence", 2));
        adopt(batch("first", 1, licensed(100, 1)), "d");
        makeRoomFor("db");
        manual.submit(batch("large", 1, licensed(100, 2)).withPriority(80));
        manual.submit(only("a", batch("db", 1, licensed(7_000, 1))));
        assertEquals(List.of(), manual.nodesOf("db"));

        manual.must(engine().stop(JobKey.of("large")));

        assertEquals(List.of("a"), manual.nodesOf("db"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void wakesAGangThatOwnsRoomWhenTheReservationOfAnotherNodeEnds(int weight) {
        manual.must(engine().setWeight("default", weight));
        adopt(service("filler", 2, sized(4_000)), "b", "c");
        adopt(batch("nightly", 1, sized(500)), "d");
        makeRoomFor("db");
        manual.submit(only("d", batch("large", 1, sized(8_000))).withPriority(80));
        manual.submit(batch("db", 2, sized(7_000)).withAllAtOnce(true));
        assertEquals(List.of(), manual.nodesOf("db"));

        manual.must(engine().stop(JobKey.of("large")));

        assertEquals(2, manual.nodesOf("db").size());
    }

    @Test
    void yieldsByThePriorityOfAnOwnerThatComesLater() {
        manual.allowPreemption();
        makeRoomFor("db");
        manual.submit(only("a", service("urgent", 1, sized(1_000))).withPriority(90));
        assertEquals(List.of(), manual.nodesOf("urgent"));

        manual.submit(service("db", 1, sized(9_000)));

        assertEquals(List.of("a"), manual.nodesOf("urgent"));
    }

    @Test
    void yieldsWhenTheMovingJobLosesPriority() {
        manual.allowPreemption();
        Job web = service("web", 2, sized(3_000));
        waitingMove(web.withPriority(90));
        manual.submit(only("d", service("urgent", 1, sized(6_000))).withPriority(90));
        assertEquals(List.of(), manual.nodesOf("urgent"));

        manual.submit(web);

        assertEquals("waiting", states());
        assertEquals(List.of("d"), manual.nodesOf("urgent"));
    }

    @Test
    void wakesAJobThatMayTakeAHeldPortOnAReservedNode() {
        manual.allowPreemption();
        manual.must(engine().putLimit("licence", 0));
        adopt(batch("nightly", 1, sized(2_000)).withPriority(95), "d");
        waitingMove(withPort(service("web", 2, sized(100))));
        manual.submit(only("d", batch("large", 1, sized(7_000))).withPriority(95));
        manual.submit(only("d", withPort(service("urgent", 1, licensed(500, 1))))
                .withPriority(90));

        manual.must(engine().putLimit("licence", 1));

        assertEquals(List.of("d"), manual.nodesOf("urgent"));
    }

    private static Job withPort(Job job) {
        TaskGroup group = job.groups().get(0);
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        return job.withGroups(List.of(group.withNeeds(new GroupNeeds(network, List.of(), false, false))));
    }
}
