package dev.steppe.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PlanVerifierTest {
    private static final long NOW_MS = 2_000;

    private final StateStore store = PlanAlterations.world();
    private final PlanVerifier verifier = new PlanVerifier();

    static Stream<PlanAlterations.Alteration> alterations() {
        return PlanAlterations.all().stream();
    }

    @Test
    void acceptsValidPlans() {
        for (Plan plan : PlanAlterations.valid()) {
            PlanVerdict verdict = verifier.verify(plan, store.view(), NOW_MS);
            assertInstanceOf(PlanVerdict.Accepted.class, verdict, () -> words(verdict));
        }
    }

    @ParameterizedTest
    @MethodSource("alterations")
    void refusesAPlanWithOneWrongField(PlanAlterations.Alteration alteration) {
        PlanVerdict verdict = verifier.verify(alteration.plan(), store.view(), NOW_MS);
        assertEquals(
                alteration.isWhole() ? PlanVerdict.Refused.class : PlanVerdict.Partial.class,
                verdict.getClass(),
                () -> alteration.name() + ": " + words(verdict));
    }

    @Test
    void reportsTheNumbersOfAShortage() {
        Plan web = PlanAlterations.valid().get(0);
        Plan.Place first = web.places().get(0);
        Plan.Place onFull =
                new Plan.Place(first.group(), first.ordinal(), "n3", 3, 2, true, first.previous(), first.score());
        PlanVerdict verdict = verifier.verify(withPlaces(web, List.of(onFull)), store.view(), NOW_MS);
        PlanVerdict.Partial partial = assertInstanceOf(PlanVerdict.Partial.class, verdict);
        assertEquals("n3 refused: cpu 0+1000 > 500", partial.refusals().get(0).reason());
        assertFalse(partial.acceptsPlace(0));
        assertTrue(partial.acceptsStop(0));
        assertTrue(partial.acceptsUpdate(0));
    }

    /** The example in the comment of {@link PlanVerifier}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesThePlaceThatLostARaceOrTheWholeGang(boolean isAllAtOnce) {
        PlanScene scene = new PlanScene(StateSamples.job("web", 2, 600).withAllAtOnce(isAllAtOnce));
        Plan plan = scene.placing(scene.place(0, "n1"), scene.place(1, "n2"))
                .allAtOnce(isAllAtOnce)
                .build();
        scene.state()
                .putAllocation(StateSamples.allocation(
                        AllocationId.of(1, 1, 0), StateSamples.job("other", 1, 500), 0, "n2", 3));

        PlanVerdict verdict = verifier.verify(plan, scene.state(), NOW_MS);

        assertEquals(isAllAtOnce ? PlanVerdict.Refused.class : PlanVerdict.Partial.class, verdict.getClass());
        assertEquals(!isAllAtOnce, verdict.acceptsPlace(0));
        assertFalse(verdict.acceptsPlace(1));
        assertEquals("n2 refused: cpu 500+600 > 1000", verdict.refusals().get(0).reason());
    }

    /** The plan for the job {@code off}, with one new allocation of its current version. */
    private static Plan plainPlanOfOff() {
        return PlanAlterations.valid().get(2).toBuilder()
                .places(List.of(new Plan.Place("g", 1, "n1", 1, 2, false, null, 0)))
                .stops(List.of())
                .build();
    }

    @Test
    void refusesAPlainPlacementOfAHaltedVersion() {
        assertEquals(
                "off.g[1] of version 2, must be of 0",
                verifier.verify(plainPlanOfOff(), store.view(), NOW_MS)
                        .refusals()
                        .get(0)
                        .reason());
    }

    @Test
    void refusesAPlainPlacementBeyondTheQuota() {
        Plan plan = plainPlanOfOff();
        JobVersion halted = store.tx().job(plan.job());
        store.tx()
                .putJob(halted.toBuilder()
                        .spec(halted.spec().withMultiregion(null))
                        .build());
        assertInstanceOf(PlanVerdict.Accepted.class, verifier.verify(plan, store.tx(), NOW_MS));
        for (Write write : List.of(
                Quota.TABLE.put("q", Quota.of(QuotaLimit.of(1, 0)), Command.ANY_INDEX),
                Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))) {
            store.tx().putKeyValue(write.key(), write.value(), PlanAlterations.INDEX + 1);
        }
        assertEquals(
                "quota q: cpu exhausted",
                verifier.verify(plan, store.tx(), NOW_MS)
                        .refusals()
                        .get(0)
                        .reason()
                        .split(" \\(", -1)[0]);
    }

    @Test
    void countsThePlansOwnStopsAndPlaces() {
        Plan web = PlanAlterations.valid().get(0);
        // n1 has 6000: four live allocations hold 4000, two of them are stopped, four places request 4000.
        assertInstanceOf(PlanVerdict.Accepted.class, verifier.verify(web, store.view(), NOW_MS));
        Plan.Place last = web.places().get(3);
        Plan.Stop kept = web.stops().get(2);
        Plan oneStopLess = new Plan(
                web.evalId(),
                web.job(),
                web.basis(),
                web.allAtOnce(),
                web.places(),
                web.stops().stream().filter(stop -> !stop.equals(kept)).toList(),
                web.updates(),
                web.deployment());
        PlanVerdict.Partial partial =
                assertInstanceOf(PlanVerdict.Partial.class, verifier.verify(oneStopLess, store.view(), NOW_MS));
        assertTrue(partial.acceptsPlace(2));
        assertFalse(partial.acceptsPlace(3), last::toString);
        assertEquals(
                "web.g[3] is one more than group g may have",
                partial.refusals().get(0).reason());
    }

    @Test
    void refusesAnAllAtOncePlanWithItsFirstRefusedRow() {
        Plan web = PlanAlterations.valid().get(0);
        JobVersion row = store.view().job(web.job());
        store.tx()
                .putJob(new JobVersion(
                        row.spec().withAllAtOnce(true),
                        row.version(),
                        row.specVersion(),
                        row.specHash(),
                        row.stable(),
                        row.stopped(),
                        0,
                        row.indexes()));
        Plan wrong = new Plan(
                web.evalId(),
                web.job(),
                web.basis(),
                true,
                List.of(new Plan.Place("g", 3, "nx", 1, 2, true, null, 0)),
                web.stops(),
                web.updates(),
                web.deployment());
        assertEquals(
                "nx refused: it does not exist",
                assertInstanceOf(PlanVerdict.Refused.class, verifier.verify(wrong, store.tx(), NOW_MS))
                        .reason());
    }

    @Test
    void acceptsOnlyStopsForAStoppedJob() {
        Plan web = PlanAlterations.valid().get(0);
        JobVersion row = store.view().job(web.job());
        store.tx()
                .putJob(new JobVersion(
                        row.spec(), row.version(), row.specVersion(), row.specHash(), false, true, 0, row.indexes()));
        assertInstanceOf(PlanVerdict.Refused.class, verifier.verify(web, store.tx(), NOW_MS));
        Plan onlyStops = new Plan(
                web.evalId(),
                web.job(),
                web.basis(),
                false,
                List.of(),
                web.stops(),
                List.of(),
                Plan.DeploymentChange.NONE);
        assertInstanceOf(PlanVerdict.Accepted.class, verifier.verify(onlyStops, store.tx(), NOW_MS));
    }

    /** Reports change no index on which a plan is based, so apply can meet goals that were valid for the planner. */
    @Test
    void refusesGoalsThatAClientReportHasOutrun() {
        Plan web = PlanAlterations.valid().get(0);
        Plan withOneMore = new Plan(
                web.evalId(),
                web.job(),
                web.basis(),
                web.allAtOnce(),
                web.places(),
                web.stops(),
                web.updates(),
                new Plan.DeploymentChange(
                        List.of(new Plan.GroupGoal("g", 6), new Plan.GroupGoal("h", 1)),
                        web.deployment().cancelId(),
                        false));
        report(web, Allocation.ClientStatus.UNKNOWN);
        assertInstanceOf(PlanVerdict.Accepted.class, verifier.verify(withOneMore, store.tx(), NOW_MS));
        report(web, Allocation.ClientStatus.RUNNING);
        assertEquals(
                "group g is to bring up 6, must be 4 to 5",
                assertInstanceOf(PlanVerdict.Refused.class, verifier.verify(withOneMore, store.tx(), NOW_MS))
                        .reason());
    }

    /** Changes the status of an allocation that the plan does not name. */
    private void report(Plan plan, Allocation.ClientStatus client) {
        Allocation row = untouched(plan);
        store.tx()
                .putAllocation(row.withStatus(
                        Allocation.Status.of(Allocation.DesiredStatus.RUN, client, Allocation.Health.UNKNOWN, ""),
                        101));
    }

    private Allocation untouched(Plan plan) {
        return store.tx().allocationsOfJob(plan.job()).stream()
                .filter(row -> row.slot().ordinal() == 4)
                .findFirst()
                .orElseThrow();
    }

    /** Collection changes no index on which a plan is based either. */
    @Test
    void refusesAScoreThatGarbageCollectionHasPutOutOfRange() {
        Plan web = PlanAlterations.valid().get(0);
        Plan.Place first = web.places().get(0);
        Plan low = withPlaces(web, List.of(new Plan.Place("g", 0, "n1", 1, 2, true, first.previous(), -1_250_000)));
        assertInstanceOf(PlanVerdict.Accepted.class, verifier.verify(low, store.tx(), NOW_MS));
        report(web, Allocation.ClientStatus.COMPLETE);
        store.tx().removeAllocations(List.of(untouched(web)));
        assertInstanceOf(PlanVerdict.Partial.class, verifier.verify(low, store.tx(), NOW_MS));
    }

    private static Plan withPlaces(Plan plan, List<Plan.Place> places) {
        return new Plan(
                plan.evalId(),
                plan.job(),
                plan.basis(),
                plan.allAtOnce(),
                places,
                plan.stops(),
                plan.updates(),
                plan.deployment());
    }

    private static String words(PlanVerdict verdict) {
        if (verdict instanceof PlanVerdict.Refused refused) {
            return refused.reason();
        }
        return verdict instanceof PlanVerdict.Partial partial
                ? partial.refusals().toString()
                : "accepted";
    }
}
