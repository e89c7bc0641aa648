package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withPolicies;
import static dev.steppe.planner.SteppedFleet.awaited;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.reconcile.JobFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The single plan that follows an event in a gang. Members 0, 1 and 2 run on n0, n1 and n2. */
final class MemberLossTest {
    private static final Reschedule DELAYED =
            new Reschedule(2, 3_600_000, 30_000, Reschedule.Growth.CONSTANT, 0, false);
    private static final Job REPLACING = each(gang(service("gang", 3, 2)), group -> group.withReschedule(DELAYED));
    private static final Job RESTARTING = REPLACING.withMemberLoss(MemberLoss.RESTART);

    private PlannerFixture region = new PlannerFixture();
    private List<Allocation> members = List.of();

    private void start(Job job) {
        region.nodes(2, 2, 2);
        members = region.run(job);
        region.nodes(16);
    }

    private static Job stoppingOnClient(Job job) {
        Disconnect stops = new Disconnect(0, 60_000, true, Disconnect.Keep.BEST_SCORE);
        return withPolicies(job, policies -> policies.withDisconnect(stops));
    }

    /** Evaluates the job once, and commits the plan. A retry is a placement that counts as an attempt. */
    private void assertChanges(String expected) {
        PlanAttempt attempt = region.attemptAgain(REPLACING);
        List<String> changes = new ArrayList<>();
        if (attempt.plan() != null) {
            for (Plan.Stop stop : attempt.plan().stops()) {
                changes.add(stop.reason() + " "
                        + region.view().allocation(stop.id()).slot().ordinal());
            }
            attempt.plan()
                    .places()
                    .forEach(row -> changes.add((row.rescheduled() ? "retry " : "place ") + row.ordinal()));
            region.commit(attempt);
        }
        assertEquals(expected, changes.stream().sorted().collect(Collectors.joining(", ")));
    }

    @Test
    void aFailureStopsTheOthersAtOnceAndAllRetryAfterTheDelay() {
        start(RESTARTING);
        assertChanges("");
        region.report(members.get(1), ClientStatus.FAILED);
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 2");
        assertChanges("");
        region.world.pass(30_000);
        assertChanges("RESCHEDULED 1, retry 0, retry 1, retry 2");
        assertChanges("");
    }

    @Test
    void aFailureThatIsDueRestartsAllInOnePlan() {
        start(RESTARTING);
        region.report(members.get(1), ClientStatus.FAILED);
        region.world.pass(30_000);
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 2, RESCHEDULED 1, retry 0, retry 1, retry 2");
    }

    @Test
    void aLostNodeRestartsAllWithoutAnAttempt() {
        start(RESTARTING);
        region.world.status(NodeStatus.DOWN, "n1");
        assertChanges("LOST 1, MEMBER_LOST 0, MEMBER_LOST 2, place 0, place 1, place 2");
        assertChanges("");
    }

    @Test
    void belowLevel3TheOthersAreStoppedAsNotNeeded() {
        region = new PlannerFixture(2);
        start(RESTARTING);
        region.world.status(NodeStatus.DOWN, "n1");
        assertChanges("LOST 1, NOT_NEEDED 0, NOT_NEEDED 2, place 0, place 1, place 2");
    }

    @Test
    void aMigrationRestartsAll() {
        start(RESTARTING);
        region.migrate(members.get(1));
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 1, MEMBER_LOST 2, place 0, place 1, place 2");
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, 'MEMBER_LOST 0, MEMBER_LOST 2, place 0, place 1, place 2'", "BATCH, ''"})
    void aMemberThatCompletesIsALossOnlyForAService(JobType type, String changes) {
        start(RESTARTING.withType(type));
        region.report(members.get(1), ClientStatus.COMPLETE);
        assertChanges(changes);
        assertChanges("");
    }

    @Test
    void aNameThatWasStoppedAsASurplusReturnsAlone() {
        start(RESTARTING);
        region.world.submit(each(RESTARTING, group -> group.withCount(2)));
        assertChanges("NOT_NEEDED 2");
        region.world.submit(RESTARTING);
        assertChanges("place 2");
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, NOT_NEEDED 2", "BATCH, ''"})
    void aFailureBeyondTheCountIsNoLoss(JobType type, String changes) {
        Job job = each(RESTARTING.withType(type), group -> group.withReschedule(Reschedule.NEVER));
        start(job);
        region.report(members.get(2), ClientStatus.FAILED);
        region.world.submit(each(job, group -> group.withCount(2)));
        assertChanges(changes);
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, 'UPDATED 2, place 0, place 1, place 2'", "BATCH, 'place 0, place 1, place 2'"})
    void aFailureForGoodKeepsAllDownUntilTheNextVersion(JobType type, String changes) {
        Job job = each(RESTARTING.withType(type), group -> group.withReschedule(Reschedule.NEVER));
        start(job);
        region.report(members.get(2), ClientStatus.FAILED);
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 1");
        assertChanges("");
        region.world.submit(job.withPriority(60));
        assertChanges(changes);
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "BATCH"})
    void aFailureOfAPurgedJobDoesNotKeepItsNamesakeDown(JobType type) {
        Job job = each(RESTARTING.withType(type), group -> group.withReschedule(Reschedule.NEVER));
        start(job);
        region.report(members.get(2), ClientStatus.FAILED);
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 1");
        region.write(new Command.PurgeJob(job.key(), 0));
        region.world.submit(each(
                job,
                group -> group.withDiskMb(500).withUpdate(JobFixture.rolling(1).withCanary(1, false))));
        region.commit(region.attemptAgain(job));
        assertEquals(3, region.live(job).size());
        assertChanges("");
    }

    @Test
    void aFailedMemberOfAGroupThatIsGoneNeedsNoSecondPlan() {
        Job job = RESTARTING.withType(JobType.BATCH);
        start(job);
        region.world.submit(job.withPriority(60));
        assertChanges("");
        region.report(members.get(2), ClientStatus.FAILED);
        region.write(new Command.PurgeJob(job.key(), 0));
        region.settle();
        region.world.submit(job.withGroups(List.of(SteppedFleet.group("other", 2, 2))));
        region.commit(region.attemptAgain(job));
        assertEquals(2, region.live(job).size());
        assertChanges("");
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, 'NOT_NEEDED 2, place 0, place 1'", "BATCH, 'place 0, place 1'"})
    void aGangThatIsDownRestartsWithACountThatLeavesOutTheFailedMember(JobType type, String changes) {
        Job job = each(RESTARTING.withType(type), group -> group.withReschedule(Reschedule.NEVER));
        start(job);
        region.report(members.get(2), ClientStatus.FAILED);
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 1");
        region.world.submit(each(job, group -> group.withCount(2)));
        assertChanges(changes);
        assertChanges("");
    }

    @Test
    void aDisconnectedMemberThatMustNotBeReplacedIsLeftAlone() {
        start(awaited(RESTARTING, false));
        region.world.status(NodeStatus.DISCONNECTED, "n0");
        region.migrate(members.get(1));
        assertChanges("MEMBER_LOST 1, MEMBER_LOST 2, place 1, place 2");
        region.migrate(region.live(RESTARTING).get(1));
        assertChanges("MEMBER_LOST 1, MEMBER_LOST 2, place 1, place 2");
    }

    @Test
    void aDisconnectedMemberThatIsReplacedRestartsAll() {
        start(awaited(RESTARTING, true));
        region.world.status(NodeStatus.DISCONNECTED, "n0");
        assertChanges("MEMBER_LOST 0, MEMBER_LOST 1, MEMBER_LOST 2, place 0, place 1, place 2");
    }

    @Test
    void noMemberIsReplacedWhileAnotherWaitsForItsDelay() {
        start(REPLACING);
        region.report(members.get(0), ClientStatus.FAILED);
        region.world.status(NodeStatus.DOWN, "n1");
        assertChanges("LOST 1");
        assertChanges("");
        region.world.pass(30_000);
        assertChanges("RESCHEDULED 0, place 1, retry 0");
    }

    @Test
    void noMemberIsReplacedWhileALostOneMayStillRun() {
        start(stoppingOnClient(REPLACING));
        region.world.status(NodeStatus.DOWN, "n1");
        region.report(members.get(0), ClientStatus.COMPLETE);
        assertChanges("LOST 1");
        assertChanges("");
        region.world.pass(65_000);
        region.settle();
        assertEquals(3, region.live(REPLACING).size());
    }

    @Test
    void aMemberThatHasFailedForGoodDelaysNoReplacement() {
        start(each(REPLACING, group -> group.withReschedule(Reschedule.NEVER)));
        region.report(members.get(0), ClientStatus.FAILED);
        region.world.status(NodeStatus.DOWN, "n1");
        assertChanges("LOST 1, place 1");
    }

    @Test
    void aWaitingMemberDelaysNoUpdateInPlace() {
        start(REPLACING);
        region.report(members.get(0), ClientStatus.FAILED);
        region.world.submit(each(REPLACING, group -> group.withCount(4)));
        assertChanges("place 3");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 'LOST 1, UPDATED 0, UPDATED 2, place 0, place 2'", "1, 1, 'LOST 1, place 0'"})
    void aWaitingMemberDelaysNoNewRelease(int maxParallel, int canaryCount, String changes) {
        Job job = stoppingOnClient(REPLACING);
        start(job);
        region.world.status(NodeStatus.DOWN, "n1");
        Update update = JobFixture.rolling(maxParallel).withCanary(canaryCount, false);
        region.world.submit(each(job, group -> group.withUpdate(update).withDiskMb(500)));
        assertChanges(changes);
    }

    @Test
    void aLostCanaryRestartsNothing() {
        start(RESTARTING);
        Update update = JobFixture.rolling(1).withCanary(1, false);
        region.world.submit(each(RESTARTING, group -> group.withUpdate(update).withDiskMb(500)));
        assertChanges("place 0");
        region.migrate(region.live(RESTARTING).get(3));
        assertChanges("MIGRATING 0, place 0");
    }

    @Test
    void aMemberThatIsEvictedBeforeItsDrainStopsItReturnsWithTheOthers() {
        region.allowPreemption();
        region.nodes(2, 2, 2);
        members = region.run(RESTARTING.withType(JobType.BATCH));
        History.Transition drain = new History.Transition(true, false, false, true);
        region.write(new Command.MarkAllocations(List.of(members.get(1).id()), drain, Trigger.NODE_DRAIN));
        region.run(batch("urgent", 90, 1, 2));
        region.nodes(16);
        assertChanges("place 0, place 1, place 2");
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "BATCH"})
    void aLateEndOfAnEvictedMemberDoesNotRestartTheGangThatGrowsAgain(JobType type) {
        Job whole = RESTARTING.withType(type);
        region.allowPreemption();
        region.nodes(2, 2, 2);
        members = region.run(whole);
        region.run(batch("urgent", 90, 3, 2));
        region.nodes(2);
        region.world.submit(each(whole, group -> group.withCount(1)));
        assertChanges("place 0");
        region.world.submit(whole);
        assertChanges("");
        region.report(members.get(1), ClientStatus.FAILED);
        assertChanges("");
        region.nodes(16);
        assertChanges("place 1, place 2");
    }
}
