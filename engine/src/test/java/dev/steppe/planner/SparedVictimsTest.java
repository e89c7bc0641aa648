package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.onNode;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.gpus;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueuePosition;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.rank.Shard;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which evictions a plan takes back. The first placement of {@code HIGH} evicts {@code SMALL}, and the second evicts
 * {@code LARGE}, which frees enough for all three.
 */
final class SparedVictimsTest {
    private static final Job SMALL = batch("small", 10, 1, 2);
    private static final Job LARGE = batch("large", 20, 1, 6);
    private static final Job HIGH = batch("high", 90, 3, 2);

    private final PlannerFixture region = new PlannerFixture();

    SparedVictimsTest() {
        region.allowPreemption();
    }

    private void run(Job... jobs) {
        Stream.of(jobs).forEach(region::run);
    }

    /** The job of each victim, and the row that evicts it. */
    private List<String> victimsOf(PlanAttempt attempt) {
        return planOf(attempt).evictions().stream()
                .map(row -> region.view().allocation(row.id()).slot().job().id() + " " + row.place())
                .toList();
    }

    private void assertPlan(Job job, String nodes, String... victims) {
        PlanAttempt attempt = region.attempt(job);
        assertEquals(List.of(victims), victimsOf(attempt));
        assertEquals(nodes, String.join(" ", nodesOf(attempt)));
        region.commit(attempt);
    }

    @Test
    void sparesAVictimAlsoInAPlanThatIsNearlyAsLongAsItMayBe() {
        region.nodes(8);
        run(SMALL, LARGE);
        Evaluation evaluation = region.world.submit(HIGH);
        Plan whole = planOf(region.planner.attempt(evaluation, region.view()));
        int bytesMax = (int) PlanSize.of(whole) + PlanSize.ROW_BYTES;

        Planner planner = new Planner(new PlannerConfig(Shard.WHOLE, 100, bytesMax, 10));

        assertEquals(List.of("large 0"), victimsOf(planner.attempt(evaluation, region.view())));
    }

    @Test
    void takesWhatIsGrantedToAJobBehindBeforeAFurtherVictim() {
        region.nodes(2);
        run(SMALL);
        region.nodes(2, 4);
        run(batch("gang", 20, 3, 2).withAllAtOnce(true));
        QueuePosition behind = new QueuePosition(50, 1);
        NodeClaim.Grant grant = new NodeClaim.Grant(JobKey.of("behind"), behind, 1, NodeAmounts.of(2_000, 0, 0));
        NodeClaim[] byOrdinal = {null, null, new NodeClaim(List.of(grant), List.of())};
        Claims claims = new Claims(0, 0, byOrdinal, false, List.of());

        PlanAttempt attempt =
                region.planner.attempt(region.world.submit(HIGH), region.view(), claims, new QueuePosition(90, 2));

        assertEquals(List.of("gang 0", "gang 0", "gang 0"), victimsOf(attempt));
    }

    private static Job mounting(Job job) {
        VolumeAsk data = new VolumeAsk("data", VolumeAsk.Kind.HOST, "data", false, "", "", false, false);
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(data), false, false);
        return each(job, group -> group.withNeeds(needs));
    }

    private static Node withVolume(Node node) {
        SortedMap<String, Equipment.HostVolume> data =
                new TreeMap<>(Map.of("data", new Equipment.HostVolume(false, "")));
        return node.toBuilder()
                .equipment(node.equipment().toBuilder().volumes(data).build())
                .build();
    }

    private static Job foreign(Job job) {
        return job.named(new JobKey("other", job.key().id()), job.name());
    }

    @Test
    void theFirstRowOnTheNodeEvictsTheRemainingVictim() {
        region.nodes(8);
        run(SMALL, LARGE);
        Evaluation evaluation = region.world.submit(HIGH);

        assertEquals(
                List.of("small 0", "large 1"), victimsOf(EngineWorld.attemptWithoutSparing(evaluation, region.view())));
        assertPlan(HIGH, "n0 n0 n0", "large 0");
    }

    @Test
    void everyNeededVictimStaysWithItsRow() {
        region.nodes(8);
        run(SMALL, LARGE);
        assertPlan(batch("high", 90, 4, 2), "n0 n0 n0 n0", "small 0", "large 1");
    }

    @Test
    void theMoreImportantOfTwoVictimsIsSpared() {
        region.nodes(10);
        run(SMALL, batch("dearer", 15, 1, 2), LARGE);
        assertPlan(batch("high", 90, 4, 2), "n0 n0 n0 n0", "small 0", "large 0");
    }

    @Test
    void aRowMovesToTheRoomOfALaterVictimAndEarlierRowsStay() {
        region.nodes(2, 6);
        run(SMALL, LARGE);
        region.nodes(2);
        Job job = Job.batch("high", group("a", 1, 2), group("b", 1, 2), group("c", 2, 2))
                .withPriority(90);

        assertEquals(Map.of("b", 1), region.explain(job).counts().preemptions());
        assertPlan(job, "n2 n1 n1 n1", "large 1");
    }

    @Test
    void anEarlierRowMakesWayIfTheLatestHasNoOtherNode() {
        region.nodes(4, 6);
        run(LARGE, SMALL, batch("dearer", 15, 1, 2));
        Job job = Job.batch("high", group("a", 1, 2), on("n0", group("b", 1, 2)), on("n1", group("c", 1, 2)))
                .withPriority(90);

        assertPlan(job, "n1 n0 n1", "large 0", "small 1");
    }

    private static TaskGroup on(String nodeId, TaskGroup group) {
        return group.withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId)));
    }

    @Test
    void aMovedRowGetsTheScoreOfItsNewNode() {
        region.nodes(2, 8);
        run(SMALL, batch("large", 20, 1, 8));
        Evaluation evaluation = region.world.submit(HIGH);
        Plan.Place before = planOf(EngineWorld.attemptWithoutSparing(evaluation, region.view()))
                .places()
                .get(0);
        Plan.Place after = planOf(region.planner.attempt(evaluation, region.view()))
                .places()
                .get(0);

        assertEquals(List.of("n0", "n1"), List.of(before.nodeId(), after.nodeId()));
        assertNotEquals(before.score(), after.score());
    }

    @Test
    void aRowDoesNotMoveAgainstItsConstraints() {
        region.nodes(2, 6);
        run(SMALL, LARGE);
        Constraint distinct = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");

        assertPlan(batch("high", 90, 2, 2).withConstraints(List.of(distinct)), "n0 n1", "small 0", "large 1");
    }

    @Test
    void aRowOfASystemJobDoesNotMove() {
        region.nodes(2, 6);
        run(SMALL, LARGE);
        assertPlan(batch("high", 90, 1, 2).withType(JobType.SYSTEM), "n0 n1", "small 0", "large 1");
    }

    @Test
    void aRowWithAVolumeDoesNotMove() {
        region.world.nodes(withVolume(node("n0", 2)), withVolume(node("n1", 6)));
        run(SMALL, LARGE);
        assertPlan(mounting(HIGH), "n0 n1 n1", "small 0", "large 1");
    }

    @ParameterizedTest
    @CsvSource({"false, true, large 0", "true, false, large 0", "true, true, small 0;large 1"})
    void aVictimIsNotSparedIfARowMayHaveTakenItsVolume(boolean victimMounts, boolean rowMounts, String victims) {
        region.world.nodes(withVolume(node("n0", 8)));
        run(victimMounts ? mounting(SMALL) : SMALL, LARGE);
        assertPlan(rowMounts ? mounting(HIGH) : HIGH, "n0 n0 n0", victims.split(";"));
    }

    @Test
    void aRowGivesBackTheDevicesOfASparedVictim() {
        region.world.nodes(node("n0", 64, 8));
        run(gpus(SMALL, 2, 0), gpus(LARGE, 6, 0));
        assertPlan(gpus(HIGH, 2, 0), "n0 n0 n0", "large 0");
    }

    @ParameterizedTest
    @CsvSource({"3, n0 n0 n0, large 0", "4, n0 n0 n0 n0, small 0;large 1"})
    void aSparedVictimNeedsItsNamedAmounts(int count, String nodes, String victims) {
        region.world.nodes(node("n0", 64).withAmount("mbit", 8));
        run(withTask(SMALL, task -> task.withAmount("mbit", 2)), withTask(LARGE, task -> task.withAmount("mbit", 6)));
        assertPlan(
                withTask(batch("high", 90, count, 2), task -> task.withAmount("mbit", 2)), nodes, victims.split(";"));
    }

    @ParameterizedTest
    @CsvSource({"4, large 0", "3, small 0;large 1"})
    void aSparedVictimNeedsASlotOfItsNode(int allocationsMax, String victims) {
        Equipment limited =
                Equipment.PLAIN.toBuilder().allocationsMax(allocationsMax).build();
        region.world.nodes(node("n0", 8).toBuilder().equipment(limited).build());
        run(SMALL, LARGE);
        assertPlan(HIGH, "n0 n0 n0", victims.split(";"));
    }

    @ParameterizedTest
    @CsvSource({"3, n0 n0 n0, large 0", "4, n0 n0 n0 n0, small 0;large 1"})
    void aVictimOfTheQuotaIsSparedIfTheQuotaHasRoom(int count, String nodes, String victims) {
        region.nodes(64);
        region.quota(QuotaLimit.of(8_000, 0));
        run(SMALL, LARGE);
        assertPlan(batch("high", 90, count, 2), nodes, victims.split(";"));
    }

    @ParameterizedTest
    @CsvSource({"8000, n1 n1 n1, large 0", "7000, n0 n1 n1, small 0;large 1"})
    void aRowMovesOnlyWithinItsQuota(int quotaMhz, String nodes, String victims) {
        region.nodes(2, 6);
        region.quota(QuotaLimit.of(quotaMhz, 0));
        run(SMALL, foreign(LARGE));
        assertPlan(HIGH, nodes, victims.split(";"));
    }

    @Test
    void aVictimThatCannotStayLeavesTheQuotaToTheNextOne() {
        region.nodes(10);
        region.quota(QuotaLimit.of(10_000, 0));
        run(SMALL, batch("dearer", 15, 1, 2), LARGE);
        assertPlan(batch("high", 90, 4, 2), "n0 n0 n0 n0", "small 0", "large 0");
    }

    @Test
    void thePredecessorOfALaterRowMakesAVictimNeedless() {
        region.nodes(7);
        run(SMALL, Job.of("high", group("a", 1, 1), group("b", 1, 4)).withPriority(90));
        assertPlan(Job.of("high", group("a", 1, 3), group("b", 1, 2)).withPriority(90), "n0 n0");
    }

    @Test
    void aGangIsNotSparedInPart() {
        region.nodes(8);
        run(gang(batch("gang", 10, 2, 1)), LARGE);
        assertPlan(batch("high", 90, 7, 1), "n0 n0 n0 n0 n0 n0 n0", "gang 0", "gang 0", "large 2");
    }

    @Test
    void aGangIsSparedBeforeASingleVictimOfItsPriority() {
        region.nodes(10);
        run(SMALL, gang(batch("gang", 10, 2, 1)), LARGE);
        assertPlan(batch("high", 90, 4, 2), "n0 n0 n0 n0", "small 0", "large 0");
    }

    @Test
    void aVictimOfTheQuotaOnAnotherNodeGoesWithTheFirstRowThatNeedsIt() {
        region.nodes(8);
        region.quota(QuotaLimit.of(8_000, 0));
        run(SMALL, LARGE);
        region.nodes(8);
        assertPlan(HIGH.withConstraints(onNode("=", "n1")), "n1 n1 n1", "large 0");
    }

    @Test
    void aMoveThatSparesNobodyIsTakenBack() {
        region.nodes(4);
        run(batch("middle", 15, 1, 4));
        region.nodes(8);
        run(SMALL, LARGE);
        assertPlan(batch("high", 90, 5, 2), "n1 n0 n0 n1 n1", "large 0", "middle 1");
    }

    @Test
    void aRowMovesAsFarAsItsSiblingsAllow() {
        region.nodes(2, 6);
        run(SMALL, LARGE);
        Constraint threeOnANode = new Constraint("${meta.id}", Constraint.Operator.DISTINCT_PROPERTY, "3");

        assertPlan(HIGH.withConstraints(List.of(threeOnANode)), "n1 n1 n1", "large 0");
    }

    @Test
    void aRowOfASystemJobTakesOtherDevicesOfItsNode() {
        region.world.nodes(node("n0", 64, 8));
        run(gpus(SMALL, 2, 0), gpus(LARGE, 6, 0));
        assertPlan(gpus(HIGH.withType(JobType.SYSTEM), 2, 0), "n0 n0 n0", "large 0");
    }

    @Test
    void aGangIsSparedAsAWhole() {
        region.nodes(1, 1);
        run(gang(batch("gang", 10, 2, 1)));
        region.nodes(6);
        run(LARGE);
        assertPlan(batch("high", 90, 3, 1), "n2 n2 n2", "large 0");
    }

    @Test
    void aRowUsesTheOtherNodesOfAnEvictedGang() {
        region.nodes(2, 2);
        run(gang(batch("gang", 10, 2, 2)));
        assertPlan(batch("high", 90, 2, 2), "n0 n1", "gang 0", "gang 0");
    }
}
