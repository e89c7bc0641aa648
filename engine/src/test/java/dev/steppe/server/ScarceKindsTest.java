package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.DryRun;
import dev.steppe.api.Engine;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.placement.Restriction;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Preemption, the return of a service, and remedies are the same for every kind of thing that is scarce. */
final class ScarceKindsTest {
    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @AfterEach
    void close() {
        manual.close();
    }

    /** A service of two units runs, batch work has the other two, and more batch work waits. */
    private void fill(Scarce kind, int priority) {
        kind.provide(manual, "a", "b");
        manual.must(engine.setReservation(ReservationConfig.BY_PRIORITY));
        manual.submit(service("web", 1, kind.needing(2)).withPriority(priority));
        manual.start("web");
        manual.submit(batch("sweep", 100, kind.needing(1)).withPriority(10));
        assertEquals(2, manual.live("sweep").size());
    }

    /** Ends batch allocations until the service is back. It must not have to wait for any that starts later. */
    private void endBatchWorkUntilItIsBack() {
        List<Allocation> running = manual.live("sweep");
        for (int i = 0; i < running.size() && manual.live("web").isEmpty(); i++) {
            manual.report(running.subList(i, i + 1), AllocationReport::complete);
        }
        assertEquals(1, manual.live("web").size());
    }

    @ParameterizedTest
    @EnumSource
    void aCrashedServiceWaitsForNoOtherWork(Scarce kind) {
        fill(kind, 90);
        manual.fail("web");
        assertEquals(2, manual.live("sweep").size(), "its room is kept during the reschedule delay");

        manual.pass(31_000);

        assertEquals(1, manual.live("web").size());
    }

    @ParameterizedTest
    @EnumSource
    void aCrashedServiceOfEqualPriorityIsAheadOfYoungerJobs(Scarce kind) {
        fill(kind, 10);
        manual.must(engine.setReservation(new ReservationConfig(0, false)));
        manual.fail("web");
        manual.pass(31_000);
        endBatchWorkUntilItIsBack();
    }

    @ParameterizedTest
    @EnumSource
    void aServiceThatIsReplacedAtOnceLosesNothingToMoreImportantJobs(Scarce kind) {
        fill(kind, 5);
        List<Allocation> old = manual.live("web");
        manual.submit(service("web", 1, kind.needing(2).withEnv(new TreeMap<>(Map.of("TRY", "2"))))
                .withPriority(5));
        manual.report(old, AllocationReport::complete);
        assertEquals(1, manual.live("web").size());
        assertEquals(2, manual.live("sweep").size());
    }

    @ParameterizedTest
    @EnumSource
    void aLostServiceWaitsOnlyForWorkThatRunsAlready(Scarce kind) {
        fill(kind, 90);

        manual.must(engine.down(manual.nodesOf("web").get(0)));

        endBatchWorkUntilItIsBack();
    }

    @ParameterizedTest
    @EnumSource
    void aCrashedServiceThatMayPreemptEvictsJustEnough(Scarce kind) {
        manual.allowPreemption();
        fill(kind, 90);
        manual.fail("web");

        manual.pass(31_000);

        assertEquals(1, manual.live("web").size());
        assertEquals(2, manual.live("sweep").size());
    }

    @ParameterizedTest
    @EnumSource
    void aWaitingJobEvictsOnceThatIsEnough(Scarce kind) {
        kind.provide(manual, "a");
        manual.allowPreemption();
        manual.must(engine.setReservation(ReservationConfig.OFF));
        manual.submit(
                batch("low", 1, kind.needing(2)).withPriority(10),
                batch("equal", 1, kind.needing(2)),
                batch("large", 1, kind.needing(4)));
        assertEquals(1, manual.live("low").size());

        manual.complete("equal");

        assertEquals(1, manual.live("large").size());
    }

    @ParameterizedTest
    @CsvSource({
        "CPU, with 100 MHz of CPU less it would fit on node a",
        "AMOUNT, with 1 mbit less it would fit on node a",
        "QUOTA, with 100 MHz of CPU less it would fit on node a and in quota q",
        "QUOTA_AMOUNT, with 1 mbit less it would fit on node a and in quota q",
        "LIMIT, with 1 of limit nuke less it would fit on node a"
    })
    void aRemedyNamesWhatIsTooMuch(Scarce kind, String sentence) {
        kind.provide(manual, "a");
        manual.submit(batch("first", 1, kind.needing(2)));

        assertEquals(List.of(sentence), remedies(batch("next", 1, kind.needing(3))));
        manual.submit(batch("second", 1, kind.needing(2)));
        assertEquals(List.of(), remedies(batch("next", 1, kind.needing(3))), "nothing is left");
    }

    /** {@code small} began to wait while the account was used up, and is not planned again when a part comes free. */
    @ParameterizedTest
    @CsvSource({
        "QUOTA, quota q: cpu exhausted (700 needed > 400 limit)",
        "QUOTA_AMOUNT, quota q: mbit exhausted (7 needed > 4 limit)",
        "LIMIT, limit nuke"
    })
    void aWaitingJobNamesTheAccountThatAJobAheadHasReserved(Scarce kind, String account) {
        kind.provide(manual, "a");
        manual.submit(batch("first", 1, kind.needing(2)), batch("second", 1, kind.needing(2)));
        Job small = batch("small", 1, kind.needing(1));
        manual.submit(batch("large", 1, kind.needing(4)).withPriority(90), small);

        manual.complete("first");

        assertEquals(List.of(account, "its turn"), manual.waitsFor("small"));
        assertEquals(List.of(kind == Scarce.LIMIT ? Reason.LIMIT : Reason.QUOTA), manual.reasons("small"));
        assertEquals(List.of(), engine.queue().demand(), "more nodes would not help");
        GroupFailure failure =
                manual.done(engine.explain(small)).groups().get(0).failure();
        assertEquals(
                Set.of(account, Restriction.Claim.ACCOUNT.reason()),
                failure.exhaustedBy().keySet());
    }

    /** {@code small} began to wait for the node, and is not planned again when the node comes free. */
    @ParameterizedTest
    @CsvSource({"QUOTA_AMOUNT, QUOTA", "LIMIT, LIMIT"})
    void theStateBlamesNoNodeForAnAccountThatAJobAheadHasReserved(Scarce kind, Reason reason) {
        kind.provide(manual, "a");
        manual.register(ManualEngine.node("b").withAmount("mbit", 100).withAmount("iops", 1));
        manual.submit(
                batch("first", 1, kind.needing(1)),
                batch("disk", 1, ManualEngine.task().withAmount("iops", 1)),
                batch("small", 1, kind.needing(1).withAmount("iops", 1)));
        assertEquals(List.of(Reason.CAPACITY), manual.reasons("small"));
        manual.submit(batch("large", 1, kind.needing(4)).withPriority(90));

        manual.complete("disk");

        assertEquals(List.of(reason), manual.reasons("small"));
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "DEVICE", "AMOUNT", "LIMIT"})
    void aPreemptorSaysThatItAwaitsTheEndOfItsVictims(Scarce kind) {
        kind.provide(manual, "a");
        manual.allowPreemption();
        manual.submit(batch("low", 2, kind.needing(2)).withPriority(10));
        manual.start("low");
        List<Allocation> victims = manual.live("low");

        manual.submit(batch("high", 1, kind.needing(4)).withPriority(90));
        assertEquals(List.of(Reason.START_ORDER), manual.reasons("high"));

        manual.report(victims, AllocationReport::complete);
        assertEquals(List.of(), manual.reasons("high"));
    }

    @Test
    void aRemedyCoversTheNodeAndTheLimitTogether() {
        Scarce.LIMIT.provide(manual, "a");
        Task task = Scarce.LIMIT.needing(6).withAmount("mbit", 103).withAmount("iops", 1);
        manual.register(ManualEngine.node("b").withAmount("mbit", 90).withAmount("iops", 1));

        DryRun run = manual.done(engine.explain(batch("job", 1, task)));

        assertEquals(List.of("iops", "mbit"), run.groups().get(0).nodes().get(0).reasons());
        DryRun.Remedy remedy = run.remedies().get(0);
        assertEquals("b", remedy.nodeId());
        assertEquals(NamedAmounts.of("mbit", 13), remedy.lessAmounts());
        assertEquals(NamedAmounts.of("nuke", 2), remedy.lessLimits());
    }

    @ParameterizedTest
    @CsvSource({"QUOTA_AMOUNT, quota q", "LIMIT, limit nuke"})
    void rebalancingMakesRoomOnlyAsFarAsAccountsAllow(Scarce kind, String account) {
        kind.provide(manual, "a", "b");
        manual.submit(service("web", 1, kind.needing(3)));

        MovePlan plan = manual.done(engine.planMoves(RebalanceGoal.roomFor(service("next", 2, kind.needing(1))), 9));

        assertFalse(plan.isComplete());
        assertTrue(plan.summary().contains("room for 1 of the 2 allocations"), plan::summary);
        assertTrue(plan.summary().contains("; no move makes room in " + account), plan::summary);
    }

    private List<String> remedies(Job job) {
        return manual.done(engine.explain(job)).remedies().stream()
                .map(DryRun.Remedy::sentence)
                .toList();
    }
}
