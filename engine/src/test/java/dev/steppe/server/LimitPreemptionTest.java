package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Whom a job evicts for a limit of the region, and when it starts. Node a has all that any job here needs. */
final class LimitPreemptionTest {
    private ManualEngine manual;

    private void open(int level, long limit) {
        manual = new ManualEngine(EngineConfig.builder().inMemory().maxLevel(level));
        manual.register(node("a").withAmount("here", 100), node("b").withAmount("there", 100));
        manual.must(manual.engine.putLimit("nuke", limit));
        manual.allowPreemption();
    }

    @AfterEach
    void close() {
        manual.close();
    }

    private static Task holding(long amount) {
        return task().withLimit("nuke", amount);
    }

    /** Runs one allocation on node b. */
    private Allocation run(String id, int priority, Task task) {
        manual.submit(batch(id, 1, task.withAmount("there", 1)).withPriority(priority));
        manual.start(id);
        return manual.live(id).get(0);
    }

    /** Submits a job for node a. */
    private void submit(String id, int priority, int count, long amount) {
        manual.submit(batch(id, count, holding(amount).withAmount("here", 1)).withPriority(priority));
    }

    private List<Integer> liveCounts(String... jobs) {
        return Stream.of(jobs).map(job -> manual.live(job).size()).toList();
    }

    /** For each allocation of the job. */
    private List<List<AllocationId>> awaited(String job) {
        return manual.live(job).stream()
                .map(row -> manual.engine.view().startsAfter(row.id()))
                .toList();
    }

    private void end(Allocation row) {
        manual.report(List.of(row), AllocationReport::complete);
    }

    @Test
    void evictsTheLeastImportantHolderOnAnyNodeAndStartsAfterItsEnd() {
        open(4, 2);
        run("bystander", 1, task());
        run("middle", 20, holding(1));
        Allocation victim = run("low", 10, holding(1));

        submit("urgent", 90, 1, 1);

        assertEquals(List.of(1, 1, 0), liveCounts("bystander", "middle", "low"));
        assertEquals(List.of(List.of(victim.id())), awaited("urgent"));
        end(victim);
        assertEquals(List.of(List.of()), awaited("urgent"));
        assertEquals("[nuke: 2 of 2]", manual.engine.view().limits().toString());
    }

    @Test
    void evictsNothingBelowLevel4() {
        open(3, 1);
        run("low", 10, holding(1));
        submit("urgent", 90, 1, 1);
        assertEquals(List.of(1, 0), liveCounts("low", "urgent"));
    }

    @Test
    void evictsNothingUnlessThatIsEnough() {
        open(4, 2);
        run("low", 10, holding(1));
        run("close", 81, holding(1));
        submit("urgent", 90, 1, 2);
        assertEquals(List.of(1, 1, 0), liveCounts("low", "close", "urgent"));
    }

    @Test
    void evictsFewLargeHoldersHoweverLittleElseTheyHave() {
        open(4, 8);
        manual.submit(
                batch("small", 4, holding(1).withCpuMhz(500)).withPriority(10),
                batch("large", 2, holding(2)).withPriority(10));
        submit("urgent", 90, 1, 4);
        assertEquals(List.of(4, 0, 1), liveCounts("small", "large", "urgent"));
    }

    @Test
    void countsTheVictimsOnItsNodeFirst() {
        open(4, 2);
        run("lowest", 5, holding(1));
        manual.submit(batch("neighbour", 1, holding(1).withAmount("here", 100)).withPriority(10));
        submit("urgent", 90, 1, 1);
        assertEquals(List.of(1, 0, 1), liveCounts("lowest", "neighbour", "urgent"));
    }

    @Test
    void findsTheVictimThatFreesBothTheQuotaAndTheLimit() {
        open(4, 2);
        manual.must(manual.engine.putQuota("q", QuotaLimit.of(300, 0)));
        manual.must(manual.engine.assignQuota("default", "q"));
        Job outside = batch("outside", 1, holding(1)).withKey(new JobKey("other", "outside"));
        manual.submit(outside.withPriority(10));
        run("plain", 10, task());
        run("both", 10, holding(1).withCpuMhz(200));

        submit("urgent", 90, 1, 1);

        assertEquals(List.of(1, 0, 1), liveCounts("plain", "both", "urgent"));
        assertEquals(
                List.of(false),
                manual.engine.view().allocations(outside.key()).stream()
                        .map(Allocation::isTerminal)
                        .toList());
    }

    @Test
    void sparesAVictimIfALaterOneFreesEnoughForAll() {
        open(4, 4);
        run("small", 10, holding(1));
        run("large", 10, holding(3));
        submit("urgent", 90, 3, 1);
        assertEquals(List.of(1, 0, 3), liveCounts("small", "large", "urgent"));
    }

    @Test
    void allThatShareTheRoomOfAVictimWaitForIt() {
        open(4, 4);
        run("middle", 20, holding(1));
        List<AllocationId> victim = List.of(run("low", 10, holding(3)).id());

        submit("urgent", 90, 2, 1);
        submit("next", 90, 1, 1);

        assertEquals(List.of(1), liveCounts("middle"));
        assertEquals(List.of(victim, victim), awaited("urgent"));
        assertEquals(List.of(victim), awaited("next"));
    }

    @Test
    void waitsOnlyForItsOwnVictimIfThatIsEnough() {
        open(4, 2);
        Allocation slow = run("slow", 10, holding(1));
        Allocation quick = run("quick", 20, holding(1));
        submit("first", 90, 1, 1);
        submit("second", 90, 1, 1);

        end(quick);

        assertEquals(List.of(List.of(slow.id())), awaited("first"));
        assertEquals(List.of(List.of()), awaited("second"));
    }

    @Test
    void anAllocationThatEvictsAWaitingOneWaitsForTheVictimOfThat() {
        open(4, 1);
        Allocation running = run("low", 10, holding(1));
        submit("middle", 50, 1, 1);
        Allocation waiting = manual.live("middle").get(0);
        submit("urgent", 90, 1, 1);

        end(waiting);

        assertEquals(List.of(List.of(running.id())), awaited("urgent"));
    }

    @Test
    void aWaitingJobEvictsAsSoonAsTheRestIsComingFree() {
        open(4, 2);
        run("low", 10, holding(1));
        run("stopped", 90, holding(1));
        submit("urgent", 90, 1, 2);

        manual.must(manual.engine.stop(JobKey.of("stopped")));

        assertEquals(List.of(0, 1), liveCounts("low", "urgent"));
    }

    @Test
    void evictsOnlyForWhatIsNotComingFree() {
        open(4, 4);
        run("first", 10, holding(1));
        run("second", 20, holding(1));
        Allocation stopped = run("stopped", 50, holding(2));
        manual.must(manual.engine.stop(JobKey.of("stopped")));
        Allocation victim = manual.live("first").get(0);

        submit("urgent", 90, 1, 3);

        assertEquals(List.of(0, 1), liveCounts("first", "second"));
        end(victim);
        assertEquals(List.of(List.of(stopped.id())), awaited("urgent"));
    }
}
