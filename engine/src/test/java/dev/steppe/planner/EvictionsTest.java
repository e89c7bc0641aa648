package dev.steppe.planner;

import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.gpus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a whole region evicts: nothing that is needless, gangs only whole, and also for a quota. */
final class EvictionsTest {
    private SteppedFleet fleet = new SteppedFleet(1);

    EvictionsTest() throws OperatingFault {}

    @AfterEach
    void close() {
        fleet.close();
    }

    private void usePlanners(int count) throws OperatingFault {
        fleet.close();
        fleet = new SteppedFleet(count);
    }

    @Test
    void laterJobsTakeTheDevicesThatAreComingFree() {
        fleet.nodes(4, 16, 8);
        fleet.submit(gpus(batch("low", 10, 4, 1), 8, 0));
        for (int i = 0; i < 8; i++) {
            fleet.submit(gpus(batch("high" + i, 90, 1, 1), 1, 0));
        }
        assertEquals(List.of("low"), fleet.evicted());
        assertEquals(0, fleet.runningCount("high"));

        fleet.submit(gpus(batch("high8", 90, 1, 1), 1, 0));
        assertEquals(List.of("low", "low"), fleet.evicted());
        fleet.finishShutdowns();
        assertEquals(9, fleet.runningCount("high"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void jobsThatArriveTogetherShareOneVictim(int plannerCount) throws OperatingFault {
        usePlanners(plannerCount);
        fleet.nodes(4, 16, 8);
        fleet.submit(gpus(batch("low", 10, 4, 1), 8, 0));
        fleet.submit(IntStream.range(0, 4)
                .mapToObj(i -> gpus(batch("high" + i, 90, 1, 1), 1, 0))
                .toArray(Job[]::new));
        fleet.finishShutdowns();
        assertEquals(4, fleet.runningCount("high"));
        assertEquals(List.of("low"), fleet.evicted());
    }

    @Test
    void sharesOfADeviceThatIsComingFreeStartAfterItsHolder() {
        fleet.nodes(2, 16, 1);
        fleet.submit(gpus(batch("low", 10, 2, 1), 0, 900));
        fleet.submit(gpus(batch("high0", 90, 1, 1), 0, 400));
        fleet.submit(gpus(batch("high1", 90, 1, 1), 0, 400));
        assertEquals(List.of("low"), fleet.evicted());
        assertEquals(0, fleet.runningCount("high"));
        fleet.finishShutdowns();
        assertEquals(2, fleet.runningCount("high"));
    }

    @Test
    void takesThePortOfAStoppedJobRatherThanEvict() {
        fleet.nodes(2, 8, 0);
        fleet.submit(withPort(batch("low", 10, 1, 1)), withPort(batch("peer", 90, 1, 1)));
        fleet.write(new Command.StopJob(JobKey.of("peer")));
        fleet.submit(withPort(batch("high", 90, 1, 1)));
        fleet.finishShutdowns();
        assertEquals(1, fleet.runningCount("high"));
        assertEquals(List.of(), fleet.evicted());
    }

    private static Job withPort(Job job) {
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("p", 80, 0, "", false)));
        return each(job, group -> group.withNeeds(new GroupNeeds(network, List.of(), false, false)));
    }

    @Test
    void evictsOnlyWhatIsLackingBesideTheDevicesThatAreComingFree() {
        fleet.nodes(1, 16, 4);
        fleet.submit(gpus(batch("peer", 90, 1, 1), 2, 0), gpus(batch("low", 10, 2, 1), 1, 0));
        fleet.write(new Command.StopJob(JobKey.of("peer")));
        fleet.submit(gpus(batch("high", 90, 1, 1), 3, 0));
        assertEquals(List.of("low"), fleet.evicted());
        fleet.finishShutdowns();
        assertEquals(1, fleet.runningCount("high"));
    }

    @Test
    void sparesASmallVictimIfALaterOneFreesEnoughForAll() {
        fleet.nodes(1, 8, 0);
        fleet.submit(batch("small", 10, 1, 2), batch("large", 20, 1, 6));
        fleet.submit(batch("high", 90, 3, 2));
        assertEquals(List.of("large"), fleet.evicted());
        assertEquals(3, fleet.live("high").size());
    }

    @Test
    void singleJobGoesBeforeAGangOfItsPriority() {
        fleet.nodes(4, 8, 0);
        fleet.submit(gang(batch("gang", 20, 3, 8)), batch("single", 20, 1, 8));
        fleet.submit(batch("urgent", 90, 1, 8));
        assertEquals(List.of("single"), fleet.evicted());
    }

    @Test
    void twoSmallAllocationsGoBeforeTheOneMemberOfALargerGang() {
        fleet.nodes(1, 8, 0);
        fleet.submit(batch("single", 20, 2, 2));
        fleet.nodes(2, 4, 0);
        fleet.submit(gang(batch("gang", 20, 3, 4)));
        fleet.submit(batch("urgent", 90, 1, 4));
        assertEquals(List.of("single", "single"), fleet.evicted());
    }

    @Test
    void evictsAGangWholeUsesItsOtherNodesAndBringsItBackWhole() {
        fleet.nodes(4, 8, 0);
        fleet.submit(gang(batch("gang", 20, 3, 8)), batch("single", 20, 1, 8));
        fleet.submit(batch("urgent", 90, 2, 8));
        assertEquals(List.of("gang", "gang", "gang"), fleet.evicted());
        fleet.finishShutdowns();

        fleet.end(fleet.live("urgent").get(0), ClientStatus.COMPLETE);
        assertEquals(0, fleet.live("gang").size());
        fleet.end(fleet.live("urgent").get(0), ClientStatus.COMPLETE);
        assertEquals(3, fleet.runningCount("gang"));
    }

    @Test
    void aGangWithDistinctHostsUsesAllNodesOfTheGangThatItEvicts() {
        fleet.nodes(2, 8, 0);
        fleet.submit(gang(batch("gang", 20, 2, 8)));

        fleet.submit(
                gang(batch("urgent", 90, 2, 8)).withConstraints(List.of(new Constraint("", "distinct_hosts", "true"))));

        assertEquals(List.of("gang", "gang"), fleet.evicted());
        assertEquals(2, fleet.live("urgent").size());
    }

    /** Servers of release 1.1 refuse this plan, and so must every server that replays their log. */
    @Test
    void belowLevel5TheVictimsOfAGangCountForItsDistinctHosts() throws OperatingFault {
        fleet.close();
        fleet = new SteppedFleet(1, 4);
        fleet.nodes(2, 8, 0);
        fleet.submit(gang(batch("gang", 20, 2, 8)));

        fleet.submit(
                gang(batch("urgent", 90, 2, 8)).withConstraints(List.of(new Constraint("", "distinct_hosts", "true"))));

        assertEquals(List.of(), fleet.evicted());
        assertEquals(List.of(), fleet.live("urgent"));
    }

    @Test
    void gangIsAsImportantAsItsMostImportantMember() {
        fleet.nodes(2, 8, 0);
        TaskGroup member = SteppedFleet.group("g", 1, 8).withUpdate(Update.DEFAULT.withCanary(1, false));
        fleet.submit(gang(Job.of("gang", member)).withPriority(20));
        fleet.submit(gang(Job.of("gang", member.withDiskMb(500))).withPriority(81));
        assertEquals(2, fleet.live("gang").size());

        fleet.submit(batch("urgent", 90, 1, 8));

        assertEquals(List.of(), fleet.evicted());
        assertEquals(
                List.of(Evaluation.Trigger.JOB_REGISTER, Evaluation.Trigger.QUEUED_ALLOCS),
                fleet.view().evaluationsOfJob(JobKey.of("urgent")).stream()
                        .map(Evaluation::trigger)
                        .toList(),
                "the job waits for capacity, and has no plan that apply refused");
    }

    @Test
    void gangThatCannotBePlacedWholeEvictsNothing() {
        fleet.nodes(3, 8, 0);
        fleet.submit(batch("low", 10, 2, 8), batch("peer", 90, 1, 8));
        fleet.submit(gang(batch("gang", 90, 3, 8)));
        assertEquals(List.of(), fleet.evicted());

        fleet.end(fleet.live("peer").get(0), ClientStatus.COMPLETE);
        assertEquals(3, fleet.live("gang").size());
    }

    @Test
    void applyRefusesTheEvictionOfAPartOfAGang() throws OperatingFault {
        usePlanners(0);
        fleet.nodes(2, 8, 0);
        assertInstanceOf(PlanAnswer.Committed.class, commit(planOf(gang(batch("gang", 20, 2, 8)))));
        Plan plan = planOf(batch("urgent", 90, 1, 8));
        commit(plan.toBuilder().evictions(plan.evictions().subList(0, 1)).build());
        assertEquals(List.of(), fleet.evicted());
        commit(plan);
        assertEquals(List.of("gang", "gang"), fleet.evicted());
    }

    private Plan planOf(Job job) {
        fleet.submit(job);
        Evaluation evaluation = fleet.view().evaluationsOfJob(job.key()).get(0);
        return new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluation, fleet.view())
                .plan();
    }

    private PlanAnswer commit(Plan plan) {
        return fleet.region.commit(List.of(plan)).get(0);
    }

    private void limit(QuotaLimit limit) {
        fleet.write(new Command.WriteKeyValues(List.of(Quota.TABLE.put("q", Quota.of(limit), Command.ANY_INDEX))));
        fleet.write(new Command.WriteKeyValues(List.of(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))));
    }

    private static Job foreign(Job job) {
        return job.named(new JobKey("other", job.key().id()), job.name());
    }

    @Test
    void evictsTheLeastUnderItsOwnQuota() {
        fleet.nodes(4, 8, 0);
        limit(QuotaLimit.of(8_000, 0));
        fleet.submit(foreign(batch("foreign", 1, 4, 2)), batch("near", 85, 1, 2));
        fleet.submit(batch("one", 10, 1, 1), batch("two", 10, 1, 2), batch("three", 10, 1, 3));
        fleet.submit(batch("high", 90, 1, 2));
        assertEquals(List.of("two"), fleet.evicted());

        fleet.submit(batch("huge", 90, 1, 5));
        assertEquals(List.of("two"), fleet.evicted(), "all that it may evict is too little");
        fleet.end(fleet.live("near").get(0), ClientStatus.COMPLETE);
        assertEquals(1, fleet.live("huge").size());
    }

    @Test
    void oneVictimMakesRoomInTheQuotaAndOnTheNode() {
        fleet.nodes(2, 4, 0);
        limit(QuotaLimit.of(4_000, 0));
        fleet.submit(foreign(batch("foreign", 10, 1, 4)), batch("own", 20, 1, 4));
        fleet.submit(batch("high", 90, 1, 4));
        assertEquals(List.of("own"), fleet.evicted());
        assertEquals(1, fleet.live("high").size());
    }

    @Test
    void evictsAGangWholeForAQuotaOfDevicesOnNodesThatItCannotUse() {
        fleet.nodes(2, 8, 2);
        limit(QuotaLimit.NONE.withDevices("gpu", 4));
        fleet.submit(gang(gpus(batch("gang", 20, 2, 1), 2, 0)));
        fleet.nodes(1, 8, 4);
        Constraint onTheNewNode = new Constraint("${meta.id}", Constraint.Operator.EQUAL, "n2");
        fleet.submit(gpus(batch("high", 90, 3, 1), 1, 0).withConstraints(List.of(onTheNewNode)));
        assertEquals(List.of("gang", "gang"), fleet.evicted());
        assertEquals(3, fleet.runningCount("high"));
    }

    @Test
    void evictsForAQuotaOnlyOncePreemptionIsOn() {
        fleet.allowPreemption(false);
        fleet.nodes(2, 8, 0);
        limit(QuotaLimit.of(4_000, 0));
        fleet.submit(batch("low", 10, 4, 1));
        fleet.submit(batch("high", 90, 1, 2));
        assertEquals(List.of(), fleet.evicted());
        fleet.allowPreemption(true);
        assertEquals(List.of("low", "low"), fleet.evicted());
    }
}
