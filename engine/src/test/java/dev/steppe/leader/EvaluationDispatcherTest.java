package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A leader with two planners. */
final class EvaluationDispatcherTest {
    private static final JobKey WEB = JobKey.of("web");

    private final ManualLog log = ManualLog.withNode();
    private final ManualServer server = new ManualServer(log, 2, 0, -1).lead();

    @Test
    void countsTheEvaluationsThatAwaitOrHaveAPlannerWhileItLeads() {
        server.hanging.addAll(List.of("planner-0", "planner-1"));
        log.submit(job("web", 1, 100));
        assertEquals(3, server.leader.doWork(), "two views and a lease");
        log.pausePlanning(true);
        List.of("a", "b").forEach(id -> log.submit(job(id, 1, 100)));
        server.work();
        assertEquals(List.of(2, 1), List.of(server.backlog("evaluations"), server.backlog("leases")));
        assertEquals(3, server.leader.dispatcher().unplannedCount());

        server.follow(2);

        assertEquals(List.of(0, 0), List.of(server.backlog("evaluations"), server.backlog("leases")));
    }

    @Test
    void showsTheQueueOnlyWhileItLeadsAndPlansWithoutItAfterwards() {
        log.submit(job("web", 1, 9_000));
        server.settle();
        assertNotNull(server.leader.queueView());
        assertEquals(0, server.backlog("leases"));

        server.follow(2);
        assertNull(server.leader.queueView());
        log.write(EvaluationDeletion.cancellation(
                List.of(log.newestEvaluation(WEB).id()), 1, log.view()));
        log.submit(job("db", 1, 100));
        server.lead();

        assertEquals(1, log.view().allocationCountOf(JobKey.of("db")));
    }

    @Test
    void triesOnceMoreASecondAfterAnException() {
        server.scorer.faultCount = 1;
        log.submit(job("web", 1, 100));
        server.settle();
        server.pass(999);
        assertEquals(List.of(), log.takeCommitted());

        server.pass(1);

        assertEquals(1, log.view().allocationCountOf(WEB));
    }

    @Test
    void concludesAnEvaluationAtItsSecondException() {
        server.scorer.faultCount = 2;
        log.submit(job("web", 1, 100));
        server.settle();
        log.write(new Command.EvaluateJob(WEB, false));
        server.settle();
        log.nowMs += 1_000;
        server.work();

        var entry = (Command.ConcludeEvaluations) log.open().get(0);
        assertEquals(1, entry.conclusions().get(0).failures().size());
    }

    @Test
    void leasesAnEvaluationAgainASecondAfterItsPlanWasLost() {
        log.submit(job("web", 1, 100));
        for (int i = 0; i < 4; i++) {
            server.work();
            log.loseTrack();
            server.work();
            log.nowMs += 1_000;
        }

        server.settle();

        assertEquals(1, log.view().allocationCountOf(WEB));
    }

    @Test
    void failsAnEvaluationAfterThreeLeasesAndWritesItsFollowUpFirst() {
        server.hanging.addAll(List.of("planner-0", "planner-1"));
        log.submit(job("web", 1, 100));
        server.work();
        List.of(60_000, 1_000, 60_000, 20_000).forEach(server::pass);
        log.nowMs += 60_000;

        assertEquals(3, server.leader.doWork(), "with the check of the members");

        assertEquals(
                List.of(Command.CreateEvaluations.class, Command.ConcludeEvaluations.class),
                log.commit().stream().map(Object::getClass).toList());
        assertEquals(
                List.of(Evaluation.Status.FAILED, Evaluation.Status.PENDING),
                log.view().evaluationsOfJob(WEB).stream()
                        .map(Evaluation::status)
                        .toList());
    }

    @Test
    void boundsTheConclusionsOfOneEntry() {
        Job job = Job.batch("web", TaskGroup.of("g", 0, Task.of("t", "docker", 100, 10)));
        IntStream.rangeClosed(0, 256).forEach(i -> log.submit(job.named(JobKey.of("job-" + i), "job")));

        server.work();

        assertEquals(
                List.of(256, 1),
                log.open().stream()
                        .map(command -> ((Command.ConcludeEvaluations) command)
                                .conclusions()
                                .size())
                        .toList());
    }

    @Test
    void dividesConclusionsThatAreTooLongForOneEntryAndKeepsTheirOrder() {
        log.entryMaxBytes = 2_000;
        List<Long> evalIds = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            log.submit(job("job-" + i, 1, 9_000));
            evalIds.add(log.newestEvaluation(JobKey.of("job-" + i)).id());
        }

        server.work();

        assertTrue(log.open().size() > 2, log.open().size() + " entries");
        assertEquals(
                evalIds,
                log.open().stream()
                        .flatMap(command -> ((Command.ConcludeEvaluations) command).conclusions().stream())
                        .map(conclusion -> conclusion.evalId())
                        .toList());
    }

    @Test
    void ignoresTheResultOfAnEarlierTerm() {
        log.submit(job("web", 1, 9_000));
        server.leader.doWork();
        server.work(server.agent("planner-0"));
        server.hanging.addAll(List.of("planner-0", "planner-1"));
        server.wiring.onFollower(1, -1);
        log.term = 2;

        server.lead();

        assertEquals(List.of(), log.takeCommitted());
        assertEquals(1, server.backlog("leases"));
    }

    @Test
    void repairsAJobWithoutAnEvaluationAndSaysSo() {
        log.pausePlanning(true);
        log.submit(job("web", 1, 100));
        log.write(EvaluationDeletion.cancellation(
                List.of(log.newestEvaluation(WEB).id()), 1, log.view()));
        log.pausePlanning(false);

        List<String> warnings = Warnings.of(() -> IntStream.range(0, 10).forEach(i -> server.pass(1_000)));

        assertEquals(
                List.of("job default/web had no evaluation to place 1 allocation; the sweep creates one"), warnings);
        assertEquals(1, log.view().allocationCountOf(WEB));
    }

    @Test
    void sweepsAgainUnderANewLeadershipThoughASliceWasOpen() {
        log.place(job("web", 1, 100));
        server.hanging.add("planner-1");
        server.pass(2_000);
        server.follow(2).lead();
        server.hanging.clear();
        server.pass(1_999);
        assertEquals(0, server.meter.sweptRowCount());

        server.pass(1);

        assertTrue(server.meter.sweptRowCount() > 0);
    }

    @Test
    void movesAnUnstartedLeaseFromAPlannerThatHangsToAnIdleOne() {
        server.hanging.add("planner-0");
        List.of("a", "b", "c").forEach(id -> log.submit(job(id, 1, 100)));

        server.settle();
        server.pass(49);
        assertEquals(List.of(0, 0, 0), placedCounts("a", "b", "c"));

        server.pass(1);

        assertEquals(List.of(0, 1, 1), placedCounts("a", "b", "c"));
    }

    @Test
    void leavesAPlannerAloneAgainOnlyOnceItHasReported() {
        server.hanging.add("planner-0");
        List.of("a", "b").forEach(id -> log.submit(job(id, 1, 100)));
        server.settle();
        server.pass(50);
        server.hanging.clear();
        server.work(server.agent("planner-0")); // It starts its lease, and then hangs again.
        server.hanging.add("planner-0");
        server.pass(5_000);
        log.submit(job("c", 1, 100));
        server.settle();
        assertEquals(List.of(1), placedCounts("c"));

        server.hanging.clear();
        server.settle();
        server.hanging.add("planner-1");
        List.of("d", "e").forEach(id -> log.submit(job(id, 1, 100)));
        server.settle();

        assertEquals(List.of(1, 1), placedCounts("d", "e"));
    }

    private List<Integer> placedCounts(String... ids) {
        return Stream.of(ids)
                .map(id -> log.view().allocationCountOf(JobKey.of(id)))
                .toList();
    }

    @Test
    void sweepsOnlyInACycleWithoutOtherWorkAndCountsEachStep() {
        log.place(job("web", 1, 100));
        log.nowMs += 2_000;

        assertEquals(4, server.leader.doWork(), "two views, each as appended and as committed");
        assertEquals(1, server.leader.doWork());
        assertEquals(2, server.work(server.agent("planner-1")));
        assertEquals(2, server.leader.doWork());
    }

    @Test
    void sweepsTwoSecondsAfterItsElectionHoweverLongItHasFollowed() {
        log.place(job("web", 1, 100));
        server.follow(2).pass(60_000);

        server.lead().pass(1_999);
        assertEquals(0, server.meter.sweptRowCount());
        server.pass(1);

        assertTrue(server.meter.sweptRowCount() > 0);
    }

    private static Job job(String id, int groupCount, int cpuMhz) {
        return Job.batch(
                id,
                IntStream.range(0, groupCount)
                        .mapToObj(i -> TaskGroup.of("g" + i, 1, Task.of("t", "docker", cpuMhz, 10)))
                        .toArray(TaskGroup[]::new));
    }
}
