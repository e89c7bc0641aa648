package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.DryRun;
import dev.steppe.api.DryRun.Change;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes have 4,000 MHz and 8,192 MiB; an allocation takes 500 and 256. */
final class DryRunTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private Engine engine;

    @BeforeEach
    void open() throws Exception {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
        ServerFixture.drive(engine, engine.register(List.of(ServerFixture.node("n1"), ServerFixture.node("n2"))));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private List<Allocation> place(Job job) {
        ServerFixture.drive(engine, engine.submit(job));
        return ServerFixture.drive(engine, engine.settled(job.key())).running();
    }

    private static List<String> nodesOf(DryRun run) {
        return run.groups().get(0).placements().stream()
                .map(placement -> placement.ordinal() + " on " + placement.nodeId())
                .toList();
    }

    @Test
    void plansWhatASubmissionDoesAndChangesNothing() {
        long index = engine.view().index();
        long hash = engine.view().stateHash();
        DryRun run = engine.explain(ServerFixture.job(KEY, 5)).join();
        assertEquals(index, engine.view().index());
        assertEquals(hash, engine.view().stateHash());
        assertEquals(index, run.index());
        assertTrue(run.isComplete());
        assertEquals(Map.of(Change.PLACE, 5), run.groups().get(0).changes());
        assertEquals(
                place(ServerFixture.job(KEY, 5)).stream()
                        .map(row -> row.slot().ordinal() + " on " + row.nodeId())
                        .toList(),
                nodesOf(run));
    }

    @Test
    void countsNoAllocationOfAPurgedJobAsUnchanged() {
        try (ManualEngine manual = new ManualEngine()) {
            manual.register(ManualEngine.node("a"));
            manual.submit(ManualEngine.batch("hello", 3, ManualEngine.task()));
            manual.start("hello");
            manual.report(manual.live("hello").subList(1, 3), AllocationReport::complete);
            manual.must(manual.engine.stop(KEY, true)); // The third is still shutting down.
            Job again = ManualEngine.batch("hello", 1, ManualEngine.task());
            assertEquals(
                    Map.of(Change.PLACE, 1),
                    manual.done(manual.engine.explain(again)).groups().get(0).changes());

            manual.submit(again);

            assertEquals(
                    Map.of(Change.IGNORE, 1),
                    manual.done(manual.engine.explain(again)).groups().get(0).changes());
        }
    }

    @Test
    void plansTheNextVersionBesideWhatRuns() {
        place(ServerFixture.job(KEY, 4));
        DryRun same = engine.explain(ServerFixture.job(KEY, 4)).join();
        assertEquals(0, same.version());
        assertEquals(Map.of(Change.IGNORE, 4), same.groups().get(0).changes());

        Job other = Job.of(KEY.id(), TaskGroup.of("web", 3, Task.of("server", "docker", 600, 256)));
        DryRun next = engine.explain(other).join();
        assertEquals(1, next.version());
        assertEquals(1, next.groups().get(0).changes().get(Change.DESTRUCTIVE_UPDATE), "max_parallel is 1");
        assertEquals(1, next.groups().get(0).changes().get(Change.STOP));
        assertEquals(0, engine.view().job(KEY).orElseThrow().version());
    }

    @Test
    void namesAmountsAndTheSmallestRemedy() {
        place(ServerFixture.job(JobKey.of("other"), 2));
        Job large = Job.of(KEY.id(), TaskGroup.of("web", 1, Task.of("server", "docker", 4_000, 256)));
        DryRun run = engine.explain(large).join();
        assertFalse(run.isComplete());
        assertEquals(1, run.groups().get(0).failure().unplacedCount());
        DryRun.Remedy remedy = run.remedies().get(0);
        DryRun.Amounts amounts = remedy.amounts();
        assertEquals(4_000, amounts.asked().cpuMhz());
        assertEquals(4_000, amounts.used().cpuMhz() + amounts.free().cpuMhz());
        assertEquals(new Resources(4_000 - amounts.free().cpuMhz(), 0, 0), remedy.less());
        assertTrue(
                remedy.toString()
                        .startsWith("web: with " + remedy.less().cpuMhz() + " MHz of CPU less it would fit on node "),
                remedy.toString());
        assertEquals(List.of("cpu"), run.groups().get(0).nodes().get(0).reasons());
        assertFalse(run.groups().get(0).nodes().get(0).fits());
    }

    @Test
    void namesTheConstraintThatExcludesEachNode() {
        Constraint impossible = new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc9");
        DryRun run = engine.explain(ServerFixture.job(KEY, 1).withConstraints(List.of(impossible)))
                .join();
        assertEquals(List.of(impossible.toString()), run.remedies().get(0).conditions());
        assertEquals(2, run.groups().get(0).nodes().size());
    }

    @Test
    void refusesWhatASubmissionWouldBeRefusedFor() {
        place(ServerFixture.job(KEY, 1));
        for (Job bad :
                List.of(ServerFixture.job(KEY, -1), ServerFixture.job(KEY, 1).withType(JobType.BATCH))) {
            DryRun run = engine.explain(bad).join();
            assertEquals(
                    "Refused[sentence=" + run.refusal() + "]",
                    ServerFixture.drive(engine, engine.submit(bad)).toString());
            assertFalse(run.isComplete());
        }
        assertTrue(
                engine.explain(ServerFixture.twoRegionJob(KEY)).join().refusal().startsWith("Multiregion names"));
    }

    /** The log is not applied yet. */
    @Test
    void waitsForRecovery() throws Exception {
        place(ServerFixture.job(KEY, 4));
        engine.close();
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
        DryRun run = ServerFixture.drive(engine, engine.explain(ServerFixture.job(KEY, 4)));
        assertEquals(Map.of(Change.IGNORE, 4), run.groups().get(0).changes());
    }
}
