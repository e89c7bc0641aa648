package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.placesOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withPolicies;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.gpus;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.FutureView;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.NodeClaim.Grant;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a planner leaves to waiting jobs; see {@code engine/docs/internals/queue.md#claims}. */
final class ClaimFilterTest {
    private static final long NOW_MS = 10_000;
    private static final JobKey RIVAL = JobKey.of("rival");
    private static final QueuePosition AHEAD = new QueuePosition(50, 1);
    private static final QueuePosition OWN = new QueuePosition(50, 2);
    private static final QueuePosition BEHIND = new QueuePosition(50, 3);
    private static final Job EIGHT = batch("job", 50, 8, 1);

    private final PlannerFixture region = new PlannerFixture();

    private static NodeAmounts cores(int count) {
        return NodeAmounts.of(count * 1_000L, 0, 0);
    }

    private static Grant grant(QueuePosition position, int cores) {
        return new Grant(position.equals(OWN) ? EIGHT.key() : RIVAL, position, cores, cores(cores));
    }

    private static NodeClaim granted(Grant... grants) {
        return new NodeClaim(List.of(grants), List.of());
    }

    private static NodeClaim reserved(QueuePosition position, int cores, long startMs, Grant... grants) {
        Precedence precedence = new Precedence(RIVAL, position, true, null);
        return new NodeClaim(
                List.of(grants), List.of(new Reservation(precedence, cores(cores), NodeAmounts.NONE, startMs)));
    }

    private static Claims claims(NodeClaim... byOrdinal) {
        return new Claims(0, NOW_MS, byOrdinal, false, List.of());
    }

    private static Claims shares(NodeClaim... byOrdinal) {
        return new Claims(0, NOW_MS, byOrdinal, true, List.of());
    }

    private static Claims onQuota(String quota, Usage amounts) {
        QuotaClaim claim = new QuotaClaim(quota, new Precedence(RIVAL, AHEAD, true, null), amounts);
        return new Claims(0, NOW_MS, new NodeClaim[0], false, List.of(claim));
    }

    private PlanAttempt attempt(Job job, Claims claims) {
        Evaluation evaluation = region.world.submit(job);
        return region.planner.attempt(evaluation, region.view(), claims, OWN);
    }

    private int placedCount(Job job, Claims claims) {
        return nodesOf(attempt(job, claims)).size();
    }

    @Test
    void leavesTheGrantsOfJobsAheadAndSaysSo() {
        region.nodes(8);
        PlanAttempt attempt = attempt(EIGHT, claims(granted(grant(AHEAD, 1), grant(AHEAD, 2))));

        assertEquals(5, nodesOf(attempt).size());
        assertEquals(
                Map.of(Claim.GRANTED.reason(), 1), attempt.failures().get(0).exhaustedBy());
        assertEquals(List.of(Claim.GRANTED), attempt.failures().get(0).restrictions());
    }

    /** {@code rivalCount} nodes of a rival follow n0, which is free, and then come the job's own two. */
    private Claims crowded(int rivalCount) {
        NodeClaim[] byOrdinal = new NodeClaim[68];
        Arrays.fill(byOrdinal, 1, 1 + rivalCount, granted(grant(AHEAD, 4)));
        byOrdinal[66] = granted(grant(OWN, 2));
        byOrdinal[67] = granted(grant(OWN, 1));
        return claims(byOrdinal);
    }

    @Test
    void batchWorkTakesItsOwnGrantsFirstOnlyAmongManyOfOthers() {
        region.nodes(1);
        region.nodes(IntStream.range(0, 67).map(unused -> 4).toArray());
        Job single = batch("job", 50, 1, 1);
        Job four = batch("job", 50, 4, 1);

        assertEquals(List.of("n66", "n66", "n67", "n0"), nodesOf(attempt(four, crowded(65))));
        assertEquals(List.of("n0"), nodesOf(attempt(single, crowded(64))));
        assertEquals(List.of("n66"), nodesOf(attempt(single, crowded(65))));
        Job spread = single.withGroups(List.of(single.groups().get(0).withSpread("${meta.id}")));
        assertEquals(List.of("n0"), nodesOf(attempt(spread, crowded(65))));
        assertEquals(List.of("n0"), nodesOf(attempt(gang(single), crowded(65))));
    }

    @Test
    void passesAnOwnGrantOnANodeThatIsDownOrInfeasible() {
        region.nodes(1);
        region.nodes(IntStream.range(0, 67).map(unused -> 4).toArray());
        Job job = batch("job", 50, 1, 1);
        assertEquals(
                List.of("n67"), nodesOf(attempt(job.withConstraints(PlannerFixture.onNode("!=", "n66")), crowded(65))));

        Evaluation evaluation = region.world.submit(job);
        StateView down = region.viewWith(tx -> tx.putNode(node("n66", 4), NodeStatus.DOWN, 1_000));
        assertEquals(List.of("n67"), nodesOf(region.planner.attempt(evaluation, down, crowded(65), OWN)));
    }

    @Test
    void takesTheGrantsOfJobsBehindOnlyWhenNothingElseIsFree() {
        region.nodes(2, 3);
        Claims claims = claims(granted(grant(BEHIND, 2)));

        assertEquals(List.of("n1", "n1", "n1", "n0", "n0"), nodesOf(attempt(EIGHT, claims)));
    }

    @Test
    void batchWorkTakesTheReservationsOfJobsBehindOnlyWhenNothingElseIsFree() {
        region.nodes(2, 3);
        Claims claims = claims(reserved(BEHIND, 2, Reservation.UNKNOWN));

        assertEquals(List.of("n1", "n1", "n1", "n0", "n0"), nodesOf(attempt(EIGHT, claims)));
    }

    @Test
    void packsWhatTheReservationOfAJobBehindDoesNotNeed() {
        region.nodes(2, 3);
        Job single = batch("job", 50, 1, 1);
        Job brief = withPolicies(
                single, old -> new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), 1_000, null));

        assertEquals(List.of("n0"), nodesOf(attempt(single, claims(reserved(BEHIND, 1, Reservation.UNKNOWN)))));
        assertEquals(List.of("n0"), nodesOf(attempt(brief, claims(reserved(BEHIND, 2, NOW_MS + 1_000)))));
    }

    @Test
    void followsItsOwnPreferencesOntoTheReservationOfAJobBehind() {
        region.nodes(2, 3);
        Job single = batch("job", 50, 1, 1);
        Job spread = single.withGroups(List.of(single.groups().get(0).withSpread("${meta.id}")));
        Claims claims = claims(reserved(BEHIND, 2, Reservation.UNKNOWN));

        assertEquals(List.of("n0"), nodesOf(attempt(spread, claims)));
        assertEquals(List.of("n0"), nodesOf(attempt(gang(single), claims)));
    }

    @Test
    void usesItsOwnGrantWhateverElseIsClaimed() {
        region.nodes(8);
        assertEquals(2, placedCount(EIGHT, claims(granted(grant(AHEAD, 8), grant(OWN, 2)))));
    }

    @Test
    void withSharesTakesNoGrantOfItsPriorityOutOfTurn() {
        region.nodes(8);
        NodeClaim claim = granted(grant(OWN, 2), grant(BEHIND, 6));

        assertEquals(8, placedCount(EIGHT, claims(claim)));
        assertEquals(2, placedCount(EIGHT, shares(claim)));
        assertEquals(5, placedCount(EIGHT, shares(granted(grant(BEHIND, 3)))));
        assertEquals(8, placedCount(EIGHT, shares(granted(grant(QueuePosition.lastOf(49), 3)))));
        assertEquals(8, placedCount(gang(EIGHT), shares(claim)), "a gang cannot be placed in turns");
    }

    @Test
    void aShareThatIsUsedElsewhereEndsTheOwnGrant() {
        region.nodes(2, 8);
        Claims claims = shares(granted(grant(BEHIND, 1)), granted(grant(OWN, 1), grant(BEHIND, 7)));

        assertEquals(List.of("n0"), nodesOf(attempt(EIGHT, claims)));
    }

    @Test
    void leavesAReservationBesideTheGrants() {
        region.nodes(8);
        PlanAttempt attempt = attempt(EIGHT, claims(reserved(AHEAD, 5, Reservation.UNKNOWN, grant(AHEAD, 2))));

        assertEquals(1, nodesOf(attempt).size());
        assertEquals(
                Map.of(Claim.RESERVED.reason(), 1), attempt.failures().get(0).exhaustedBy());
        assertEquals(List.of(Claim.RESERVED), attempt.failures().get(0).restrictions());
        assertEquals(8, placedCount(EIGHT, claims(reserved(BEHIND, 5, Reservation.UNKNOWN))));
    }

    @ParameterizedTest
    @CsvSource({"999, 8", "1000, 8", "1001, 3", "0, 3"})
    void fillsAReservationWithWorkThatEndsBeforeItsStart(long runMs, int placedCount) {
        region.nodes(8);
        Job job = withPolicies(
                EIGHT, old -> new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), runMs, null));

        assertEquals(placedCount, placedCount(job, claims(reserved(AHEAD, 5, NOW_MS + 1_000))));
    }

    @Test
    void leavesGrantedDevices() {
        region.world.nodes(node("n0", 8, 4));
        NodeAmounts threeGpus = new NodeAmounts(0, 0, 0, 0, 3_000, 0, List.of(), NamedAmounts.NONE);

        assertEquals(1, placedCount(gpus(EIGHT, 1, 0), claims(granted(new Grant(RIVAL, AHEAD, 1, threeGpus)))));
    }

    @Test
    void judgesEachGroupByItsOwnNeeds() {
        region.nodes(8);
        Job job = Job.batch("job", group("large", 1, 6), group("small", 1, 5));

        assertEquals(List.of("small0 n0"), placesOf(attempt(job, claims(granted(grant(AHEAD, 3))))));
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "5, 0"})
    void aReplacementInheritsItsNodeUnlessItGrows(int cores, int placedCount) {
        region.nodes(8);
        region.run(service("job", 1, 4));

        assertEquals(placedCount, placedCount(service("job", 1, cores), claims(granted(grant(AHEAD, 8)))));
    }

    @Test
    void aReplacementOnItsNodeUsesUpNoGrant() {
        region.nodes(8);
        region.run(service("job", 1, 2));

        assertEquals(2, placedCount(service("job", 3, 1), claims(granted(grant(AHEAD, 8), grant(OWN, 1)))));
    }

    @Test
    void aSystemJobIgnoresClaims() {
        region.nodes(8);
        assertEquals(1, placedCount(service("job", 1, 1).withType(JobType.SYSTEM), claims(granted(grant(AHEAD, 8)))));
    }

    @Test
    void preemptsOnANodeThatOnlyJobsBehindHaveReserved() {
        region.allowPreemption();
        region.nodes(8);
        region.run(batch("low", 10, 1, 8));

        assertEquals(8, placedCount(EIGHT, claims(reserved(BEHIND, 8, Reservation.UNKNOWN))));
    }

    @Test
    void plansAReservationOnTheNodesOfItsFutureAndWithoutItsQuota() {
        region.nodes(8);
        List<Allocation> ending = region.run(batch("running", 50, 1, 8));
        region.nodes(8);
        region.quota(QuotaLimit.of(1_000, 0));
        PlanAttempt attempt = attempt(EIGHT, new Claims(new FutureView(ending, Map.of(0, cores(6)))));

        assertEquals(List.of("n0", "n0"), nodesOf(attempt));
        assertEquals(
                Map.of(Claim.RESERVED.reason(), 2), attempt.failures().get(0).exhaustedBy());
    }

    @Test
    void leavesTheClaimedPartOfAQuota() {
        region.nodes(16);
        region.quota(QuotaLimit.of(8_000, 0));

        assertEquals(5, placedCount(EIGHT, onQuota("q", Usage.of(Resources.cores(3), Held.NONE))));
    }

    @Test
    void leavesTheClaimedPartOfALimit() {
        region.nodes(16);
        region.write(RegionLimits.put("seats", 8));
        Claims claims = onQuota(QuotaClaim.LIMITS, Usage.NONE.with(NamedAmounts.of("seats", 3)));

        PlanAttempt attempt = attempt(withTask(EIGHT, task -> task.withLimit("seats", 1)), claims);

        assertEquals(5, nodesOf(attempt).size());
        assertEquals(
                List.of(new Restriction.Limit("seats"), Claim.ACCOUNT),
                attempt.failures().get(0).restrictions());
    }

    @Test
    void evictsNothingForALimitThatAJobAheadLacks() {
        region.allowPreemption();
        region.nodes(16);
        region.write(RegionLimits.put("seats", 2));
        region.run(withTask(batch("low", 10, 2, 1), task -> task.withLimit("seats", 1)));
        Job job = withTask(EIGHT, task -> task.withLimit("seats", 1));
        PlanAttempt behind = attempt(job, onQuota(QuotaClaim.LIMITS, RegionLimits.usageOf("seats", 2)));

        assertEquals(List.of(), nodesOf(behind));
        assertEquals(
                List.of(new Restriction.Limit("seats")),
                behind.failures().get(0).restrictions());
        assertEquals(2, placedCount(job, claims()));
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, true, 1", "BATCH, true, 0", "SERVICE, false, 1", "BATCH, false, 0"})
    void onlyLostBatchWorkYieldsItsAccount(JobType type, boolean isQuota, int placedCount) {
        region.nodes(4, 8);
        region.quota(QuotaLimit.of(4_000, 0));
        region.write(RegionLimits.put("seats", 4));
        Job job = withTask(service("job", 1, 4), task -> task.withLimit("seats", 4))
                .withType(type);
        region.run(job);
        region.world.status(NodeStatus.DOWN, "n0");

        Claims claims = isQuota
                ? onQuota("q", Usage.of(Resources.cores(2), Held.NONE))
                : onQuota(QuotaClaim.LIMITS, RegionLimits.usageOf("seats", 2));
        assertEquals(placedCount, placedCount(job, claims));
    }

    /** The gang fits on two nodes of eight cores only without gaps. */
    @ParameterizedTest
    @ValueSource(strings = {"granted", "reserved", "future"})
    void packsAGangIntoWhatIsNotClaimed(String kind) {
        region.nodes(9, 8);
        List<Allocation> ending = kind.equals("future") ? region.run(batch("ending", 50, 1, 8)) : List.of();
        Claims claims = switch (kind) {
            case "granted" -> claims(granted(grant(AHEAD, 1)));
            case "reserved" -> claims(reserved(AHEAD, 1, Reservation.UNKNOWN));
            default -> new Claims(new FutureView(ending, Map.of(0, cores(1), 1, NodeAmounts.NONE)));
        };

        assertEquals(7, placedCount(gang(Job.batch("job", group("large", 2, 3), group("small", 5, 2))), claims));
    }

    @Test
    void suggestsNoSmallerRequestForAClaimedNode() {
        region.nodes(8);
        Job job = batch("job", 50, 1, 6);
        Evaluation evaluation = region.world.submit(job);
        Explanation explanation = region.planner.explain(
                evaluation, region.view(), region.version(job), claims(granted(grant(AHEAD, 3))), OWN);

        assertEquals(
                List.of(Claim.GRANTED.reason()),
                explanation.nodes().get("g").get(0).reasons());
        assertEquals(Map.of(), explanation.remedies());
    }

    @Test
    void aRunPlansUnderTheClaimsOfItsView() {
        region.nodes(8);
        Evaluation evaluation = region.world.submit(EIGHT);
        Claims future = new Claims(new FutureView(List.of(), Map.of(0, cores(3))));

        for (Claims claims : List.of(claims(granted(grant(AHEAD, 3))), future)) {
            Step step = new EvaluationRun(region.planner, evaluation, 0).plan(region.view(), claims, OWN);
            assertEquals(
                    5, assertInstanceOf(Step.Submit.class, step).plan().places().size());
        }
    }

    @Test
    void claimsOfQuotasAloneCountAsClaims() {
        assertTrue(Claims.none(7).isEmpty());
        assertFalse(onQuota("q", Usage.NONE).isEmpty());
    }

    @Test
    void explainsThatItPassedOverTheGrantOfAJobBehind() {
        region.nodes(2, 3);
        Job job = batch("job", 50, 1, 1);
        Evaluation evaluation = region.world.submit(job);

        Explanation explanation = region.planner.explain(
                evaluation, region.view(), region.version(job), claims(granted(grant(BEHIND, 2))), OWN);

        assertEquals(
                List.of(Claim.GRANTED.reason()),
                explanation.nodes().get("g").get(0).reasons());
    }

    @Test
    void usesItsTurnForAnotherNodeToSpareAVictim() {
        region.allowPreemption();
        region.nodes(2, 4);
        region.run(batch("small", 10, 1, 2));
        region.run(batch("large", 20, 1, 4));
        NodeClaim own = granted(new Grant(JobKey.of("job"), OWN, 1, cores(2)));

        PlanAttempt attempt = attempt(batch("job", 50, 2, 2), shares(own, own));

        assertEquals(List.of("n1", "n1"), nodesOf(attempt));
        assertEquals(1, PlannerFixture.planOf(attempt).evictions().size());
    }
}
