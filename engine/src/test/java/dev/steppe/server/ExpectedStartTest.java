package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.ExpectedStart.Reason;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QueueStatus.WaitingJob;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Expected starts against what happens when every allocation runs to its time limit. */
final class ExpectedStartTest {
    private static final ReservationConfig AT_ONCE = ReservationConfig.after(Duration.ZERO);
    private static final Task WHOLE_NODE = Task.of("run", "exec", 8_000, 1_000);
    private static final Task SMALL = ManualEngine.task();

    @AutoClose
    private final ManualEngine manual = new ManualEngine().withPast();

    private final Engine engine = manual.engine;
    private final Instant begin = manual.now();
    private final List<Job> jobs = new ArrayList<>();

    @BeforeEach
    void orderByAge() {
        manual.must(engine.setQueuePolicy(
                QueuePolicy.DEFAULT.toBuilder().smallFirst(Duration.ZERO).build()));
        manual.must(engine.setReservation(ReservationConfig.after(Duration.ofHours(2))));
    }

    @Test
    void backfillsOnlyWhatEndsBeforeAGangStarts() {
        manual.must(engine.setReservation(AT_ONCE));
        gangBeforeALongAndAShortJob();
        WaitingJob gang = engine.queue().jobs().get(0);
        assertEquals(
                Optional.of(Instant.ofEpochMilli(gang.reserved().startMs())),
                gang.expectedStart().time());

        assertEquals(Map.of("gang", 180L, "long", 240L, "short", 60L), comeTrue());
    }

    @Test
    void letsLaterJobsPassAGangThatHasNotWaitedLongEnough() {
        gangBeforeALongAndAShortJob();

        assertEquals(Map.of("gang", 250L, "long", 60L, "short", 180L), comeTrue());
    }

    @Test
    void letsAGangReserveOnceItHasWaitedLongEnough() {
        manual.must(engine.setReservation(ReservationConfig.after(Duration.ofMinutes(100))));
        gangBeforeALongAndAShortJob();
        submit(job("later", 1, WHOLE_NODE, 500));

        assertEquals(Map.of("gang", 250L, "long", 60L, "short", 180L, "later", 310L), comeTrue());
    }

    @Test
    void countsTheTimeThatAGangHasWaitedAlready() {
        manual.must(engine.setReservation(ReservationConfig.after(Duration.ofMinutes(55))));
        gangBeforeALongAndAShortJob();

        manual.pass(Duration.ofMinutes(30).toMillis());
        manual.must(engine.putLimit("unused", 1)); // Only an entry moves the time of a view.

        assertEquals(Map.of("gang", 180L, "long", 240L, "short", 60L), expectedMinutes());
    }

    @Test
    void reportsSinceWhenAJobWaitsAlsoAfterANewVersion() {
        nodes(1);
        submit(job("a", 1, WHOLE_NODE, 60), job("next", 1, WHOLE_NODE, 10));
        manual.pass(Duration.ofMinutes(30).toMillis());

        manual.submit(job("next", 1, WHOLE_NODE, 20));

        assertEquals(
                0, minutesAt(Instant.ofEpochMilli(engine.queue().jobs().get(0).sinceMs())));
    }

    private void gangBeforeALongAndAShortJob() {
        nodes(2);
        submit(job("a", 1, WHOLE_NODE, 60), job("b", 1, WHOLE_NODE, 180));
        submit(gang("gang", 2, WHOLE_NODE, 60), job("long", 1, WHOLE_NODE, 190), job("short", 1, WHOLE_NODE, 50));
    }

    @Test
    void doesNotCountOnANodeThatACheckRefuses() {
        try (ManualEngine checked = new ManualEngine(EngineConfig.builder()
                .inMemory()
                .check((node, job, group) -> node.datacenter().equals("banned") ? "no" : null))) {
            checked.register(ManualEngine.node("n"));
            checked.register(Node.of("idle", "banned", ManualEngine.node("idle").capacity()));
            checked.submit(job("a", 1, WHOLE_NODE, 60), job("next", 1, WHOLE_NODE, 10));

            assertEquals(
                    Optional.of(checked.now().plus(Duration.ofMinutes(60))),
                    checked.engine.queue().jobs().get(0).expectedStart().time());
        }
    }

    @Test
    void keepsLicencesForTheMoreImportantJob() {
        nodes(1);
        manual.must(engine.putLimit("seats", 2));
        Task seat = SMALL.withLimit("seats", 1);
        submit(job("a", 1, seat, 60), job("b", 1, seat, 180));
        submit(gang("urgent", 2, seat, 30).withPriority(90), job("long", 1, seat, 190), job("short", 1, seat, 50));

        assertEquals(Map.of("urgent", 180L, "long", 210L, "short", 60L), comeTrue());
    }

    @Test
    void waitsForItsQuotaWhileAnotherNamespaceTakesTheNode() {
        nodes(3);
        manual.must(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 1_000)));
        manual.must(engine.assignQuota("team", "team"));
        submit(in("team", job("a", 1, WHOLE_NODE, 100)), job("b", 2, WHOLE_NODE, 30));
        submit(in("team", job("own", 2, WHOLE_NODE, 20)), in("team", job("next", 1, WHOLE_NODE, 20)));
        submit(job("other", 1, WHOLE_NODE, 500));

        assertEquals(Map.of("own", 100L, "next", 140L, "other", 30L), comeTrue());
    }

    @Test
    void startsSmallJobsFirstUntilALargeOneHasWaited() {
        nodes(1);
        manual.must(engine.setQueuePolicy(
                QueuePolicy.builder().smallFirst(Duration.ofMinutes(65)).build()));
        submit(job("a", 1, WHOLE_NODE, 60), job("large", 1, WHOLE_NODE, 100));
        submit(job("medium", 1, WHOLE_NODE, 20), job("small", 1, WHOLE_NODE, 10));
        assertEquals(List.of("small", "medium", "large"), order());

        assertEquals(Map.of("small", 60L, "large", 70L, "medium", 170L), comeTrue());
    }

    @Test
    void givesTheTurnToTheNamespaceThatHasUsedLess() {
        nodes(1);
        manual.must(engine.setWeight("shop", 1));
        submit(job("a", 1, WHOLE_NODE, 60), job("old", 1, WHOLE_NODE, 10));
        for (String id : List.of("s1", "s2", "s3")) {
            submit(in("shop", job(id, 1, WHOLE_NODE, 40)));
        }

        assertEquals(Map.of("s1", 60L, "s2", 100L, "old", 140L, "s3", 150L), comeTrue());
    }

    @Test
    void countsThePastUseThatTheLeaderHasNotStoredYet() {
        manual.must(engine.setReservation(ReservationConfig.OFF));
        nodes(1);
        manual.must(engine.setWeight("shop", 1));
        submit(job("brief", 1, WHOLE_NODE, 1), in("shop", job("longer", 1, WHOLE_NODE, 2)));
        submit(in("lab", job("running", 1, WHOLE_NODE, 10)));
        manual.pass(60_000);
        manual.complete("brief");
        manual.pass(120_000);
        manual.report(engine.view().allocations(new JobKey("shop", "longer")), AllocationReport::complete);

        submit(in("shop", job("older", 1, WHOLE_NODE, 10)), job("younger", 1, WHOLE_NODE, 10));

        assertEquals(Map.of("younger", 13L, "older", 23L), expectedMinutes());
    }

    @Test
    void followsWeightsWhenOnlyOneJobFitsAtOnce() {
        nodes(1);
        manual.must(engine.setWeight("shop", 3));
        submit(job("a", 1, WHOLE_NODE, 10), job("next", 1, WHOLE_NODE, 10));
        for (int i = 0; i < 7; i++) {
            submit(in("shop", job("s" + i, 1, WHOLE_NODE, 10)));
        }

        assertEquals(40L, comeTrue().get("next"));
    }

    @Test
    void waitsUntilOneRackHasRoomForAGangThatRequiresThat() {
        for (int i = 0; i < 4; i++) {
            manual.register(ManualEngine.node("n" + i).withMeta("rack", "r" + i / 2));
            submit(job("a" + i, 1, WHOLE_NODE, List.of(10, 40, 20, 30).get(i)));
        }
        submit(gang("gang", 2, WHOLE_NODE, 60).withTopology(Topology.require("${meta.rack}")));

        assertEquals(Map.of("gang", 30L), comeTrue());
    }

    @Test
    void startsAGangAfterThePlannedEndOfTheHolderAhead() {
        manual.must(engine.setReservation(AT_ONCE));
        nodes(2);
        submit(gang("a", 2, WHOLE_NODE, 60), job("short", 1, WHOLE_NODE, 10));
        submit(gang("gang", 2, WHOLE_NODE, 30), job("long", 1, WHOLE_NODE, 100));

        assertEquals(Map.of("short", 60L, "gang", 70L, "long", 100L), comeTrue());
    }

    @Test
    void keepsAnIdleNodeForTheSecondOfTwoImportantGangs() {
        nodes(3);
        submit(job("a", 2, WHOLE_NODE, 20), gang("first", 2, WHOLE_NODE, 8).withPriority(90));
        submit(gang("second", 3, WHOLE_NODE, 8).withPriority(80), job("low", 1, WHOLE_NODE, 200));

        assertEquals(Map.of("first", 20L, "second", 28L, "low", 36L), comeTrue());
    }

    @Test
    void backfillsUntilTheNewStartOfAGangThatAPeerHasOvertaken() {
        nodes(3);
        submit(job("a", 1, WHOLE_NODE, 10), job("b", 1, WHOLE_NODE, 20), job("c", 1, WHOLE_NODE, 15));
        submit(gang("wide", 3, WHOLE_NODE, 10).withPriority(70));
        submit(job("peer", 1, WHOLE_NODE, 100).withPriority(70), job("low", 1, WHOLE_NODE, 30));

        assertEquals(Map.of("peer", 10L, "low", 15L, "wide", 110L), comeTrue());
    }

    @Test
    void startsAGangThatOnlyPrefersARackAsSoonAsItFitsAnywhere() {
        for (int i = 0; i < 4; i++) {
            manual.register(ManualEngine.node("n" + i).withMeta("rack", "r" + i / 2));
            submit(job("a" + i, 1, WHOLE_NODE, List.of(10, 100, 20, 200).get(i)));
        }
        submit(gang("gang", 2, WHOLE_NODE, 10).withPriority(90).withTopology(Topology.prefer("${meta.rack}")));
        submit(job("low", 1, WHOLE_NODE, 60));

        assertEquals(Map.of("gang", 20L, "low", 30L), comeTrue());
    }

    @Test
    void backfillsOnceAJobAheadHasStartedInTheSameMinute() {
        manual.must(engine.setReservation(AT_ONCE));
        nodes(3);
        submit(gang("a", 2, WHOLE_NODE, 60), job("b", 1, WHOLE_NODE, 70), job("first", 1, WHOLE_NODE, 100));
        submit(gang("all", 3, WHOLE_NODE, 10), gang("pair", 2, WHOLE_NODE, 200), job("last", 1, WHOLE_NODE, 50));

        assertEquals(Map.of("first", 60L, "last", 60L, "all", 160L, "pair", 170L), comeTrue());
    }

    @Test
    void backfillsUntilTheNewStartOfAGangThatAJobAheadHasDelayed() {
        manual.must(engine.setReservation(ReservationConfig.after(Duration.ofMinutes(30))));
        nodes(4);
        manual.must(engine.putLimit("seats", 1));
        Task seat = WHOLE_NODE.withLimit("seats", 1);
        submit(job("a", 1, seat, 60), job("b", 1, WHOLE_NODE, 100), job("c", 1, WHOLE_NODE, 40));
        submit(job("d", 1, WHOLE_NODE, 1_000));
        submit(job("ahead", 1, seat, 500), gang("gang", 3, WHOLE_NODE, 10), job("late", 1, WHOLE_NODE, 200));

        assertEquals(Map.of("ahead", 60L, "late", 60L, "gang", 560L), comeTrue());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void foretellsAMixOfGangsLicencesAndAQuota(int seed) {
        foretellMix(ReservationConfig.OFF, seed);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 13, 43, 51})
    void foretellsAMixWithReservations(int seed) {
        foretellMix(AT_ONCE, seed);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("furtherSeeds")
    void foretellsFurtherMixesWithReservations(int seed) {
        foretellMix(AT_ONCE, seed);
    }

    static IntStream furtherSeeds() {
        return IntStream.rangeClosed(1, 60);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 18, 24})
    void foretellsAMixWithShares(int seed) {
        Random random = new Random(seed);
        manual.must(engine.setReservation(ReservationConfig.after(Duration.ofDays(365))));
        nodes(6);
        manual.must(engine.setWeight("team", 2));
        submitMix(random, WHOLE_NODE);

        assertFalse(comeTrue().isEmpty());
    }

    private void foretellMix(ReservationConfig reservation, int seed) {
        Random random = new Random(seed);
        manual.must(engine.setReservation(reservation));
        nodes(6);
        manual.must(engine.putLimit("seats", 4));
        manual.must(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 4_000)));
        manual.must(engine.assignQuota("team", "team"));
        submitMix(random, WHOLE_NODE.withLimit("seats", 1));

        assertFalse(comeTrue().isEmpty());
    }

    /** Twelve gangs, of which about a third have the {@code special} task, and a third are of the team. */
    private void submitMix(Random random, Task special) {
        for (int i = 0; i < 12; i++) {
            Task task = random.nextInt(3) == 0 ? special : WHOLE_NODE;
            Job job = gang("j" + i, 1 + random.nextInt(4), task, 100 + random.nextInt(10_000));
            submit(random.nextInt(3) == 0 ? in("team", job) : job);
        }
    }

    @Test
    void countsFromNowWhileAnAllocationIsOverdue() {
        nodes(1);
        submit(job("a", 1, WHOLE_NODE, 10), job("next", 1, WHOLE_NODE, 10), job("last", 1, WHOLE_NODE, 10));
        manual.pass(Duration.ofMinutes(25).toMillis());

        assertEquals(Map.of("next", 25L, "last", 35L), expectedMinutes());
    }

    @Test
    void namesTheJobWithoutATimeLimitAlsoBehindAReservation() {
        manual.must(engine.setReservation(AT_ONCE));
        nodes(2);
        submit(ManualEngine.batch("endless", 1, WHOLE_NODE), job("a", 1, WHOLE_NODE, 10));
        submit(gang("gang", 2, WHOLE_NODE, 10), job("behind", 1, WHOLE_NODE, 10));

        for (String job : List.of("gang", "behind")) {
            assertEquals(Optional.of(Reason.NO_TIME_LIMIT), startOf(job).reason());
            assertEquals(Optional.of(JobKey.of("endless")), startOf(job).obstacle());
        }
        assertEquals(
                "job default/endless is in its way and has no max_run_duration",
                startOf("gang").message());
    }

    @Test
    void namesTheWaitingJobThatWillKeepALicenceWithoutATimeLimit() {
        nodes(1);
        manual.must(engine.putLimit("seats", 1));
        Task seat = SMALL.withLimit("seats", 1);
        submit(job("a", 1, seat, 10), ManualEngine.batch("endless", 1, seat), job("last", 1, seat, 10));

        assertEquals(Map.of("endless", 10L), expectedMinutes());
        assertEquals(Optional.of(JobKey.of("endless")), startOf("last").obstacle());
    }

    @ParameterizedTest
    @ValueSource(strings = {"distinct_hosts", "distinct_property"})
    void foretellsAStartThatDependsOnTheNodesOfOtherGroupsOrTheirValues(String operator) {
        nodes(2);
        submit(job("a", 1, WHOLE_NODE, 5), job("b", 1, WHOLE_NODE, 10));
        Job next = gang("next", 1, SMALL, 10);
        TaskGroup group = next.groups().get(0);
        Constraint distinct = operator.equals("distinct_hosts")
                ? new Constraint("", operator, "true")
                : new Constraint("${node.unique.id}", operator, "1");

        submit(next.withGroups(List.of(group, group.withName("other"))).withConstraints(List.of(distinct)));

        assertEquals(Map.of("next", 10L), comeTrue());
    }

    @Test
    void letsAJobCompeteOnceItsDependencyHasEnded() {
        nodes(1);
        submit(job("a", 1, WHOLE_NODE, 10), job("after", 1, WHOLE_NODE, 30).afterSuccessOf("a"));
        submit(job("last", 1, WHOLE_NODE, 10));

        assertEquals(Map.of("last", 40L), expectedMinutes());
        assertEquals(Optional.of(Reason.AWAITS_JOB), startOf("after").reason());
    }

    @Test
    void foretellsThatAGangEvictsWorkWithoutALimitOnceItsPeerHasEnded() {
        manual.allowPreemption();
        nodes(2);
        submit(job("peer", 1, WHOLE_NODE, 20).withPriority(90), ManualEngine.batch("endless", 1, WHOLE_NODE));
        submit(gang("gang", 2, WHOLE_NODE, 30).withPriority(90));

        assertEquals(Map.of("gang", 20L), expectedMinutes());
    }

    /** At 10, "low" gets the small node. The gang then evicts "long", whose quota lets "middle" evict "low". */
    @Test
    void countsNoPlacementThatIsEvictedAtOnce() {
        manual.must(engine.setReservation(ReservationConfig.OFF));
        manual.must(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 1_000)));
        manual.must(engine.assignQuota("team", "team"));
        manual.allowPreemption();
        nodes(2);
        submit(job("a", 1, WHOLE_NODE, 10).withPriority(90), in("team", job("long", 1, WHOLE_NODE, 500)));
        manual.register(Node.of("small", "dc1", new Resources(4_000, 8_000, 100_000)));
        Task half = Task.of("run", "exec", 4_000, 1_000);
        submit(job("b", 1, half, 10).withPriority(90));
        submit(gang("gang", 2, WHOLE_NODE, 100).withPriority(90), in("team", job("middle", 1, half, 30)));
        submit(job("low", 1, half, 10).withPriority(10));

        assertEquals(Map.of("gang", 10L, "middle", 10L, "low", 40L), expectedMinutes());
    }

    /** The gang starts at 10 and is evicted at 20. Its port is still taken when its other node is handed out. */
    @Test
    void knowsThatAnEvictedAllocationKeepsItsPortUntilItEnds() {
        manual.must(engine.setReservation(ReservationConfig.OFF));
        manual.allowPreemption();
        manual.register(Node.of("small", "dc1", new Resources(100, 8_000, 100_000)));
        submit(job("trigger", 1, SMALL, 20));
        nodes(2);
        submit(gang("a", 2, WHOLE_NODE, 10), withPort(gang("gang", 2, WHOLE_NODE, 500)));
        submit(withPort(job("web", 1, WHOLE_NODE, 10)), job("plain", 1, WHOLE_NODE, 30));
        submit(job("urgent", 1, WHOLE_NODE, 100).withPriority(90).afterSuccessOf("trigger"));

        assertEquals(Map.of("gang", 10L, "plain", 20L, "web", 50L), expectedMinutes());

        manual.pass(Duration.ofMinutes(10).toMillis());
        manual.complete("a");
        manual.start("gang");
        manual.pass(Duration.ofMinutes(10).toMillis());
        manual.complete("trigger");
        assertEquals(1, manual.live("plain").size());
    }

    private static Job withPort(Job job) {
        NetworkAsk http = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        return job.withGroups(List.of(job.groups().get(0).withNeeds(new GroupNeeds(http, List.of(), false, false))));
    }

    @Test
    void describesAGangWithAQuotaThatWaitsBesideItsOwnMembers() {
        nodes(2);
        manual.must(engine.putQuota("team", QuotaLimit.of(QuotaLimit.UNLIMITED, 8_000)));
        manual.must(engine.assignQuota("team", "team"));
        submit(in("team", gang("gang", 1, WHOLE_NODE, 60)), job("other", 1, WHOLE_NODE, 10));

        submit(in("team", gang("gang", 2, WHOLE_NODE, 60)));

        assertEquals(List.of("gang"), order());
    }

    @Test
    void plansWithTheScorersOfTheEmbedderAndOnlyOnceForAView() {
        int[] callCount = {0};
        Scorer second = scorer(node -> {
            callCount[0]++;
            return node.equals("n1") ? 1_000_000 : -1_000_000;
        });
        try (ManualEngine scored =
                new ManualEngine(EngineConfig.builder().inMemory().scorer(second))) {
            scored.register(ManualEngine.node("n0"), ManualEngine.node("n1").withMeta("big", "yes"));
            scored.must(scored.engine.setReservation(ReservationConfig.OFF));
            scored.must(scored.engine.setQueuePolicy(QueuePolicy.NONE));
            scored.must(scored.engine.putLimit("seats", 1));
            Task seat = WHOLE_NODE.withLimit("seats", 1);
            scored.submit(gang("a", 2, WHOLE_NODE, 10));
            scored.register(ManualEngine.node("n2"));
            scored.submit(job("b", 1, seat, 20), job("any", 1, WHOLE_NODE, 30));
            scored.submit(job("big", 1, seat, 10).withConstraints(List.of(new Constraint("${meta.big}", "=", "yes"))));
            scored.pass(10_000); // A new leader writes entries of its own.
            QueueStatus first = scored.engine.queue();
            assertEquals(
                    Optional.of(scored.now().plusSeconds(40 * 60 - 10)),
                    first.jobs().get(1).expectedStart().time());
            callCount[0] = 0;

            scored.pass(2_000);
            assertEquals(first.jobs(), scored.engine.queue().jobs());
            assertEquals(0, callCount[0]);

            scored.pass(Duration.ofMinutes(15).toMillis()); // The gang is overdue.
            assertEquals(
                    Optional.of(scored.now().plus(Duration.ofMinutes(30))),
                    scored.engine.queue().jobs().get(1).expectedStart().time());
        }
    }

    @Test
    void foretellsTheOtherJobsIfAScorerThrowsForOne() {
        Scorer throwing = new Scorer() {
            @Override
            public String name() {
                return "throwing";
            }

            @Override
            public int score(Wish request, NodeRow node, ProposedState proposal) {
                if (request.group().policies().maxRunDurationMs() == 60_000) {
                    throw new IllegalStateException("no score");
                }
                return ABSENT;
            }
        };
        try (ManualEngine scored =
                new ManualEngine(EngineConfig.builder().inMemory().scorer(throwing))) {
            scored.register(ManualEngine.node("n"));
            scored.submit(job("a", 1, WHOLE_NODE, 10), job("bad", 1, WHOLE_NODE, 1), job("good", 1, WHOLE_NODE, 10));

            List<WaitingJob> waiting = scored.engine.queue().jobs();

            assertEquals(
                    Optional.of(Reason.NOT_FORECAST),
                    waiting.get(0).expectedStart().reason());
            assertEquals(
                    Optional.of(scored.now().plusSeconds(600)),
                    waiting.get(1).expectedStart().time());
        }
    }

    private static Scorer scorer(ToIntFunction<String> scoreOfNode) {
        return new Scorer() {
            @Override
            public String name() {
                return "by-node";
            }

            @Override
            public int score(Wish request, NodeRow node, ProposedState proposal) {
                return scoreOfNode.applyAsInt(node.node().id());
            }
        };
    }

    @Test
    void waitsForTheJobThatHasItsStaticPort() {
        nodes(1);
        for (String id : List.of("a", "next", "last")) {
            submit(withPort(job(id, 1, SMALL, 30)));
        }

        assertEquals(Map.of("next", 30L, "last", 60L), comeTrue());
    }

    @Test
    void startsNoGroupOfAGangUntilALimitHasRoomForAll() {
        manual.must(engine.setReservation(ReservationConfig.OFF));
        nodes(1);
        manual.must(engine.putLimit("seats", 3));
        Task seat = SMALL.withLimit("seats", 1);
        Job gang = gang("gang", 1, seat, 30);
        TaskGroup second = gang.groups().get(0).withName("second").withCount(2);
        submit(job("a", 2, seat, 10), job("b", 1, seat, 60));
        submit(gang.withGroups(List.of(gang.groups().get(0), second)), job("small", 2, seat, 20));

        assertEquals(Map.of("small", 10L, "gang", 60L), comeTrue());
    }

    @Test
    void tellsTheOtherReasonsApart() {
        nodes(2);
        manual.must(engine.putLimit("seats", 1));
        submit(ManualEngine.service("web", 1, WHOLE_NODE), job("a", 1, WHOLE_NODE, 10));
        submit(gang("pair", 2, WHOLE_NODE, 10), gang("three", 3, WHOLE_NODE, 10));
        submit(job("huge", 1, Task.of("run", "exec", 8_001, 10), 10), gang("seats", 2, SMALL.withLimit("seats", 1), 1));
        submit(job("after", 1, SMALL, 10).afterSuccessOf("a"), job("held", 1, WHOLE_NODE, 10));
        manual.must(engine.hold(JobKey.of("held")));

        Map<String, Reason> reasons = new HashMap<>();
        engine.queue()
                .jobs()
                .forEach(job ->
                        reasons.put(job.job().id(), job.expectedStart().reason().orElse(null)));
        assertEquals(
                Map.of(
                        "pair", Reason.SERVICES_IN_THE_WAY,
                        "three", Reason.NO_NODE_FITS,
                        "huge", Reason.NO_NODE_FITS,
                        "seats", Reason.EXCEEDS_LIMIT,
                        "after", Reason.AWAITS_JOB,
                        "held", Reason.HELD),
                reasons);
    }

    /** Runs all jobs to their end. Returns the minutes after which the waiting jobs were expected, and have started. */
    private Map<String, Long> comeTrue() {
        Map<String, Long> expected = expectedMinutes();
        assertEquals(
                new HashSet<>(order()), expected.keySet(), () -> engine.queue().toString());
        Map<String, Long> actual = new TreeMap<>();
        TreeMap<Instant, List<Allocation>> ends = new TreeMap<>();
        Set<AllocationId> seen = new HashSet<>();
        do {
            if (!ends.isEmpty()) {
                manual.pass(Duration.between(manual.now(), ends.firstKey()).toMillis());
                ends.pollFirstEntry()
                        .getValue()
                        .forEach(row -> engine.report(row.nodeId(), List.of(AllocationReport.complete(row.id()))));
                engine.runUntilIdle();
            }
            for (Job job : jobs) {
                Instant end =
                        manual.now().plusMillis(job.groups().get(0).policies().maxRunDurationMs());
                for (Allocation row : engine.view().allocations(job.key())) {
                    if (seen.add(row.id())) {
                        actual.putIfAbsent(job.key().id(), minutesAt(manual.now()));
                        ends.computeIfAbsent(end, unused -> new ArrayList<>()).add(row);
                    }
                }
            }
        } while (!ends.isEmpty());
        actual.values().removeAll(Collections.singleton(0L));
        assertEquals(actual, expected);
        return expected;
    }

    private Map<String, Long> expectedMinutes() {
        Map<String, Long> minutes = new TreeMap<>();
        for (WaitingJob job : engine.queue().jobs()) {
            job.expectedStart().time().ifPresent(time -> minutes.put(job.job().id(), minutesAt(time)));
        }
        return minutes;
    }

    private long minutesAt(Instant time) {
        return Duration.between(begin, time).toMinutes();
    }

    private List<String> order() {
        return engine.queue().jobs().stream().map(job -> job.job().id()).toList();
    }

    private ExpectedStart startOf(String job) {
        return engine.queue().of(JobKey.of(job)).orElseThrow().expectedStart();
    }

    private void nodes(int count) {
        for (int i = 0; i < count; i++) {
            manual.register(ManualEngine.node("n" + i));
        }
    }

    private void submit(Job... more) {
        jobs.addAll(List.of(more));
        manual.submit(more);
    }

    private static Job job(String id, int count, Task task, int minutes) {
        Job job = ManualEngine.batch(id, count, task);
        return job.withGroups(List.of(job.groups().get(0).withMaxRunDuration(Duration.ofMinutes(minutes))));
    }

    private static Job gang(String id, int count, Task task, int minutes) {
        return job(id, count, task, minutes).withAllAtOnce(true);
    }

    private static Job in(String namespace, Job job) {
        return job.withKey(new JobKey(namespace, job.key().id()));
    }
}
