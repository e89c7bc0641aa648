package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.Planning;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Progress.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that moves to the engine states what it has done already. */
final class FinishedAdoptionTest {
    private static final Job FETCH = batch("fetch", 1, task());
    private static final Job RENDER = batch("render", 3, task()).afterSuccessOf("fetch");

    private static Assignment done(Job job, int ordinal) {
        return Assignment.of(job, "g", ordinal, "gone").succeeded();
    }

    private static List<Integer> liveOrdinals(ManualEngine manual, String job) {
        return manual.live(job).stream()
                .map(row -> row.slot().ordinal())
                .sorted()
                .toList();
    }

    @Test
    void pipelineGoesOnWhereItWas() {
        try (ManualEngine manual = new ManualEngine()) {
            manual.register(node("a"));
            List<Assignment> work = List.of(done(RENDER, 1), Assignment.of(RENDER, "g", 0, "a"), done(FETCH, 0));

            manual.must(manual.engine.adopt(work));
            manual.must(manual.engine.adopt(work));
            manual.submit(
                    FETCH,
                    batch("index", 1, task()).afterSuccessOf("fetch"),
                    batch("encode", 1, task()).afterSuccessOf("render"));

            assertEquals(
                    Outcome.SUCCEEDED,
                    manual.done(manual.engine.finished(FETCH.key())).outcome());
            assertEquals(List.of(), liveOrdinals(manual, "fetch"));
            assertEquals(List.of(0), liveOrdinals(manual, "index"));
            assertEquals(List.of(), liveOrdinals(manual, "encode"));
            assertTrue(manual.engine.collect());
            manual.must(manual.engine.evaluate(RENDER.key(), false));
            assertEquals(List.of(0, 2), liveOrdinals(manual, "render"));
            assertEquals(1, manual.progress("render").succeededCount());
            manual.complete("render");
            assertEquals(List.of(0), liveOrdinals(manual, "encode"));
        }
    }

    @Test
    void longChainIsAdoptedInSeveralEntriesWhateverItsOrder() {
        List<Assignment> work = new ArrayList<>();
        Task large = task().withEnv(new TreeMap<>(Map.of("FILLER", "x".repeat(20_000))));
        for (int step = 60; step > 0; step--) {
            work.add(done(batch("step" + step, 1, large).afterSuccessOf("step" + (step - 1)), 0));
        }
        work.add(done(batch("step0", 1, task()), 0));
        try (ManualEngine manual = new ManualEngine()) {
            manual.must(manual.engine.adopt(work));

            assertEquals(Outcome.SUCCEEDED, manual.progress("step60").outcome());
            assertTrue(createIndexOf(manual, "step0") < createIndexOf(manual, "step60"));
        }
    }

    private static long createIndexOf(ManualEngine manual, String job) {
        return manual.engine.view().job(JobKey.of(job)).orElseThrow().indexes().createIndex();
    }

    @Test
    void sysbatchJobRunsOnlyWhereItHasNotSucceeded() {
        Job patch = Job.of("patch", TaskGroup.of("g", 1, task())).withType(JobType.SYSBATCH);
        try (ManualEngine manual = new ManualEngine()) {
            manual.register(node("a"), node("b"));

            manual.must(
                    manual.engine.adopt(List.of(done(patch, 0), done(patch, 0).on("a"))));

            assertEquals(List.of("b"), manual.nodesOf("patch"));
            manual.complete("patch");
            assertEquals(Outcome.SUCCEEDED, manual.progress("patch").outcome());
        }
    }

    @Test
    void refusesWorkThatCannotHaveSucceeded() {
        try (ManualEngine manual = new ManualEngine()) {
            manual.register(node("a"));
            assertRefused(manual, "web.g[0] is of a service job", done(service("web", 1, task()), 0));
            assertRefused(manual, "fetch.g[1] is not what its job wants", done(FETCH, 1));
            assertRefused(manual, "fetch.g[0] is listed twice", done(FETCH, 0), Assignment.of(FETCH, "g", 0, "a"));
            assertRefused(
                    manual,
                    "fetch.g[0] needs the id of the node",
                    done(FETCH, 0).on(""));
            assertRefused(manual, "job default/render awaits job default/fetch", done(RENDER, 0));
            assertRefused(
                    manual,
                    "job default/render is in or behind a cycle",
                    done(RENDER, 0),
                    done(FETCH.afterEndOf("render"), 0));
            assertEquals(List.of(), manual.engine.view().jobs());
        }
        Held core = new Held(List.of(), List.of(1), List.of(), 0);
        assertThrows(IllegalArgumentException.class, () -> done(FETCH, 0).withHeld(core));
    }

    private static void assertRefused(ManualEngine manual, String start, Assignment... work) {
        String refusal = manual.refusal(manual.engine.adopt(List.of(work)));
        assertTrue(refusal.startsWith(start), refusal);
    }

    @Test
    void needsLevel4AndOutlivesARestart(@TempDir Path directory) {
        EngineConfig.Builder config = EngineConfig.builder().directory(directory);
        Assignment running = Assignment.of(RENDER, "g", 0, "a");
        try (ManualEngine old = new ManualEngine(config.maxLevel(3))) {
            old.register(node("a"));
            assertRefused(old, "this region cannot adopt finished work yet", done(FETCH, 0));
            assertRefused(old, "job default/render awaits", Assignment.of(FETCH, "g", 0, "a"), running);
            old.must(old.engine.adopt(List.of(Assignment.of(FETCH, "g", 0, "a"))));
        }
        try (ManualEngine raised = new ManualEngine(config.maxLevel(4))) {
            raised.must(raised.engine.adopt(List.of(Assignment.of(FETCH, "g", 0, "a"), running, done(RENDER, 1))));
            raised.restart();
            assertEquals(List.of(0, 2), liveOrdinals(raised, "render"));
        }
    }

    @Test
    void planningPlacesOnlyTheRest() {
        Job job = batch("work", 3, Task.of("run", "exec", 4_000, 100));
        List<Assignment> placed = Planning.builder(List.of(node("a"), node("b")))
                .running(List.of(done(job, 1).on("a")))
                .effort(1)
                .build()
                .place(List.of(job))
                .assignments();

        assertEquals(
                List.of(0, 2),
                placed.stream().map(each -> each.slot().ordinal()).toList());
    }
}
