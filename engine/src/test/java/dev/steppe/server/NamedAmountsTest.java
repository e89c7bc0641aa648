package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Amounts of nodes and limits of the region, as an embedder meets them. */
final class NamedAmountsTest {
    private static final Task LICENSED = task().withLimit("nuke", 1);

    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @AfterEach
    void close() {
        manual.close();
    }

    private static Task mbit(long amount) {
        return task().withAmount("mbit", amount);
    }

    private void enablePreemption() {
        manual.must(engine.configure(new SchedulerConfig(
                SchedulerConfig.Algorithm.BINPACK,
                new SchedulerConfig.Preemption(true, true, true, true),
                false,
                false,
                false)));
    }

    private List<Integer> liveCounts(String... jobs) {
        return Stream.of(jobs).map(job -> manual.live(job).size()).toList();
    }

    @Test
    void placesWhatFitsAndExplainsTheRest() {
        manual.register(node("a").withAmount("mbit", 1_000), node("none"));
        manual.submit(batch("work", 3, mbit(400)));
        assertEquals(List.of("a", "a"), manual.nodesOf("work"));
        assertEquals(List.of("mbit"), manual.waitsFor("work"));
        assertEquals(
                NamedAmounts.of("mbit", 400),
                engine.queue().demand().get(0).shape().amounts());
        assertEquals(
                "with 100 mbit less it would fit on node a",
                manual.done(engine.explain(batch("other", 1, mbit(300))))
                        .remedies()
                        .get(0)
                        .sentence());
        manual.submit(batch("huge", 1, mbit(900)), batch("small", 1, mbit(500)));
        manual.complete("work");
        assertEquals(
                List.of(1, 0, 1),
                Stream.of("work", "huge", "small")
                        .map(job -> manual.live(job).size())
                        .toList());
    }

    @Test
    void scoresAmountsAndDiskIfAsked() {
        Node smallDisk = node("c").toBuilder()
                .capacity(new Resources(8_100, 8_100, 1_000))
                .build();
        manual.register(node("a").withAmount("mbit", 10_000), node("b").withAmount("mbit", 1_000), smallDisk);
        TaskGroup group = TaskGroup.of("g", 1, task());
        assertEquals(
                List.of("a", "b", "c"),
                Stream.of(group.withDiskMb(900), group.withTasks(List.of(mbit(900))), group.withScoredDisk(900))
                        .map(each -> manual.done(engine.explain(Job.of("j", each)))
                                .groups()
                                .get(0)
                                .placements()
                                .get(0)
                                .nodeId())
                        .toList());
    }

    @Test
    void preemptsOnlyWhatHoldsTheAmountAndStartsAfterIt() {
        manual.register(node("a").withAmount("mbit", 1_000));
        enablePreemption();
        manual.submit(
                batch("none", 1, task()).withPriority(10),
                batch("small", 1, mbit(200)).withPriority(20),
                batch("large", 1, mbit(800)).withPriority(20));
        manual.start("large");
        AllocationId victim = manual.live("large").get(0).id();
        manual.submit(batch("urgent", 1, mbit(500)), batch("filler", 1, mbit(300)));
        assertEquals(
                List.of(1, 1, 0),
                Stream.of("none", "small", "large")
                        .map(job -> manual.live(job).size())
                        .toList());
        assertEquals(
                List.of(victim),
                engine.view().startsAfter(manual.live("urgent").get(0).id()));
        assertEquals(
                List.of(victim),
                engine.view().startsAfter(manual.live("filler").get(0).id()));
    }

    @Test
    void evictsAVictimForEachPlacementThatNeedsItsAmount() {
        manual.register(node("a").withAmount("mbit", 1_000));
        enablePreemption();
        manual.submit(batch("low", 2, mbit(500)).withPriority(10));
        manual.submit(batch("urgent", 2, mbit(500)));
        assertEquals(List.of(0, 2), liveCounts("low", "urgent"));
    }

    @Test
    void evictsAllVictimsWhoseAmountsOnePlacementNeedsUnderAQuota() {
        manual.register(node("a").withAmount("mbit", 1_000));
        enablePreemption();
        manual.must(engine.putQuota("q", QuotaLimit.NONE.withAmount("mbit", 10_000)));
        manual.must(engine.assignQuota("default", "q"));
        manual.submit(batch("low", 2, mbit(450)).withPriority(10));
        manual.submit(batch("urgent", 1, mbit(600)));
        assertEquals(List.of(0, 1), liveCounts("low", "urgent"));
    }

    @Test
    void sparesOnlyTheVictimWhoseAmountALaterVictimMakesUpFor() {
        manual.register(node("a").withAmount("mbit", 800));
        enablePreemption();
        manual.submit(
                batch("small", 1, mbit(200)).withPriority(10),
                batch("large", 1, mbit(600)).withPriority(20));
        manual.submit(batch("urgent", 3, mbit(200)));
        assertEquals(List.of(1, 0, 3), liveCounts("small", "large", "urgent"));
    }

    @Test
    void reservesAnAmountAgainstSmallerJobs() {
        manual.register(node("a").withAmount("mbit", 1_000));
        manual.must(engine.setReservation(ReservationConfig.BY_PRIORITY));
        manual.submit(
                batch("first", 1, mbit(500)),
                batch("second", 1, mbit(500)),
                batch("large", 1, mbit(1_000)).withPriority(70),
                batch("small", 1, mbit(500)));
        manual.complete("first");
        manual.submit(batch("plain", 1, task()));
        assertEquals(
                List.of(0, 1),
                Stream.of("small", "plain").map(job -> manual.live(job).size()).toList());
        manual.complete("second");
        assertEquals(1, manual.live("large").size());
    }

    @Test
    void countsAmountsInAQuota() {
        manual.register(node("a").withAmount("mbit", 10_000));
        manual.must(engine.putQuota("q", QuotaLimit.NONE.withAmount("mbit", 1_000)));
        manual.must(engine.assignQuota("default", "q"));
        manual.submit(batch("work", 3, mbit(400)));
        assertEquals(List.of("quota q: mbit exhausted (1200 needed > 1000 limit)"), manual.waitsFor("work"));
        manual.complete("work");
        assertEquals(1, manual.live("work").size());
    }

    @Test
    void holdsALimitUntilTheEndIsReportedAndServesTheQueueInOrder() {
        manual.register(node("a"), node("b"));
        manual.must(engine.putLimit("nuke", 1));
        Job pinned =
                batch("second", 1, LICENSED).withConstraints(List.of(new Constraint("${node.unique.id}", "=", "b")));
        manual.submit(batch("first", 1, LICENSED), pinned, batch("third", 1, LICENSED), batch("fourth", 1, LICENSED));
        assertEquals(List.of("limit nuke"), manual.waitsFor("second"));
        assertEquals(List.of(JobState.Reason.LIMIT), manual.reasons("second"));
        assertEquals(List.of(), engine.queue().demand());
        manual.must(engine.stop(JobKey.of("first")));
        assertEquals(
                "allocations hold 1 of the limit \"nuke\"; stop their jobs first",
                manual.refusal(engine.deleteLimit("nuke")));
        assertEquals(List.of(), manual.live("second"));
        manual.report(engine.view().stoppingOn("a"), AllocationReport::complete);
        assertEquals(
                List.of(1, 0),
                Stream.of("second", "third").map(job -> manual.live(job).size()).toList());
        manual.must(engine.down("b"));
        assertEquals(
                List.of(1, 0),
                Stream.of("third", "fourth").map(job -> manual.live(job).size()).toList());
        manual.must(engine.putLimit("nuke", 2));
        assertEquals("[nuke: 2 of 2]", engine.view().limits().toString());
    }

    @Test
    void handsALimitToASuccessorThatStartsAfterItsPredecessor() {
        manual.register(node("a"), node("b"));
        manual.must(engine.putLimit("nuke", 1));
        manual.submit(service("web", 1, LICENSED), batch("waiting", 1, LICENSED).withPriority(90));
        List<Allocation> old = manual.live("web");
        manual.submit(service("web", 1, LICENSED.withCpuMhz(200)));
        AllocationId successor = manual.live("web").get(0).id();
        assertEquals(List.of(old.get(0).id()), engine.view().startsAfter(successor));
        manual.report(old, AllocationReport::complete);
        assertEquals(List.of(), engine.view().startsAfter(successor));
        manual.must(engine.move(successor));
        assertEquals(
                List.of(1, 0),
                Stream.of("web", "waiting").map(job -> manual.live(job).size()).toList());
    }

    @Test
    void keepsParallelPlannersWithinAmountsAndLimits() {
        try (ManualEngine parallel =
                ManualEngine.withSlowPlans(EngineConfig.builder().inMemory().planners(4))) {
            parallel.register(node("a").withAmount("mbit", 3));
            parallel.must(parallel.engine.putLimit("nuke", 2));
            parallel.done(parallel.engine.submitAll(IntStream.range(0, 64)
                    .mapToObj(i -> batch("j" + i, 1, i % 3 == 0 ? LICENSED : mbit(1)))
                    .toList()));
            assertEquals(5, parallel.engine.view().allocationsOn("a").size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1000000000001", "99999999999999999999999", "1.5", "", "10G"})
    void refusesAnAmountThatIsNoWholeNumberInRange(String text) {
        String message = "Meta has an invalid steppe_amount_mbit: write a whole number from 0 to 1000000000000";
        assertEquals(
                "Nodes[0]." + message, manual.refusal(engine.register(node("a").withMeta("steppe_amount_mbit", text))));
        Task task = task().withMeta(new TreeMap<>(Map.of("steppe_amount_mbit", text)));
        assertEquals("TaskGroups[0].Tasks[0]." + message, manual.refusal(engine.submit(batch("work", 1, task))));
    }

    @Test
    void refusesUnknownAndMisplacedNames() {
        manual.register(node("a").withAmount("mbps", 1));
        assertTrue(manual.refusal(engine.submit(batch("work", 1, mbit(1))))
                .contains("needs the amount \"mbit\", which no node has"));
        assertTrue(manual.refusal(engine.submit(batch("work", 1, LICENSED)))
                .contains("needs the limit \"nuke\", which does not exist"));
        assertEquals(
                "Meta sets steppe_limit_nuke, which has no effect there; set it in the meta of the task",
                manual.refusal(engine.submit(batch("work", 1, task()).withMeta(LICENSED.meta()))));
        assertThrows(IllegalArgumentException.class, () -> task().withAmount("memory", 1));
        assertThrows(IllegalArgumentException.class, () -> engine.putLimit("nuke", -1));
    }

    @Test
    void refusesWhatAnEarlierLevelWouldIgnore() {
        try (ManualEngine old =
                new ManualEngine(EngineConfig.builder().inMemory().maxLevel(2))) {
            Stream.of(
                            old.engine.submit(batch("work", 1, mbit(1))),
                            old.engine.putLimit("nuke", 1),
                            old.engine.hold(JobKey.of("work")))
                    .forEach(answer -> assertTrue(old.refusal(answer).startsWith("this region cannot")));
        }
    }

    @Test
    void startsWaitingWorkWhenANodeGetsMoreOfItsAmount() {
        manual.register(node("a").withAmount("mbit", 100));
        manual.submit(batch("work", 2, mbit(100)));
        manual.register(node("a").withAmount("mbit", 200));
        assertEquals(2, manual.live("work").size());
    }

    @Test
    void acceptsANewVersionOfAJobWhoseAmountNoNodeHasAnyMore() {
        manual.register(node("a").withAmount("mbit", 100));
        manual.submit(batch("work", 1, mbit(100)));
        manual.register(node("a"));
        manual.submit(batch("work", 2, mbit(100)));
        assertEquals(List.of("mbit"), manual.waitsFor("work"));
    }

    @Test
    void acceptsAtMost128AmountsOfPlainNames() {
        Node node = node("a");
        for (int i = 0; i < 128; i++) {
            node = node.withAmount("Slot_-" + i, 1_000_000_000_000L);
        }
        manual.register(node);
        assertTrue(manual.refusal(engine.register(node.withAmount("more", 1))).endsWith("name at most 128 amounts"));
        assertThrows(IllegalArgumentException.class, () -> task().withAmount("two words", 1));
    }
}
