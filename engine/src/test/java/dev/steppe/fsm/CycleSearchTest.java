package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.CycleSearch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Edits of stored pipelines, as apply checks them for cycles. */
final class CycleSearchTest {
    private static final Job ONE = Job.batch("one", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)));
    private static final int COUNT = 1_000;
    private static final long SEED = 17;

    private final FsmWorld world = new FsmWorld();

    private enum Order {
        FORWARDS,
        BACKWARDS,
        SHUFFLED
    }

    @ParameterizedTest
    @EnumSource
    void editsOfStoredChainsVisitAFewJobsEach(Order order) {
        Random random = new Random(SEED);
        List<Integer> places = new ArrayList<>(IntStream.range(2, COUNT).boxed().toList());
        if (order == Order.BACKWARDS) {
            Collections.reverse(places);
        } else if (order == Order.SHUFFLED) {
            Collections.shuffle(places, random);
        }
        for (String chain : List.of("a", "b", "c")) {
            IntStream.range(0, COUNT)
                    .forEach(i -> world.submit(i == 0 ? job(chain + i) : job(chain + i, chain + (i - 1))));
        }

        places.forEach(i -> world.submit(job("c" + i, "c" + (i - 1), "c" + random.nextInt(i - 1))));
        places.forEach(i -> world.submit(job("a" + i, "a" + (i - 1), "b" + Math.min(COUNT - 1, i + COUNT / 4))));
        places.forEach(i -> world.submit(job("b" + i, "b" + (i - 1), "c" + i)));

        long workCount = CycleSearch.of(world.state()).workCount();
        assertTrue(workCount < 3 * COUNT * 40, "seed " + SEED + ", jobs and dependencies visited: " + workCount);
        world.refuses(submission(job("c0", "a" + (COUNT - 1))), RefusalCode.DEPENDENCY_CYCLE);
    }

    @Test
    void findsCyclesAfterSoManyInsertionsAtOnePlaceThatNoRankIsLeft() {
        world.submit(job("step-0"));
        world.submit(job("last", "step-0"));
        world.submit(job("behind", "last"));
        for (int i = 1; i < 100; i++) {
            world.submit(job("step-" + i, "step-" + (i - 1)));
            world.submit(job("last", "step-" + i));
            assertFalse(CycleSearch.of(world.state()).mayBeOnCycle(job("behind", "step-" + i)));
            world.refuses(submission(job("step-" + i, "last")), RefusalCode.DEPENDENCY_CYCLE);
        }
    }

    @Test
    void findsACycleThatALevelWithoutTheCheckHasStored() {
        FsmWorld old = FsmWorld.atLevel(2);
        List.of(job("a", "b"), job("b", "a"), job("c")).forEach(old::submit);
        old.apply(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));

        old.refuses(submission(job("a", "b", "c")), RefusalCode.DEPENDENCY_CYCLE);
        old.submit(job("a", "c"));
    }

    /** The check of a view reads all jobs before the edited one, and keeps nothing between edits. */
    @Test
    void refusesWhatTheCheckOfAViewRefuses() {
        Random random = new Random(SEED);
        int cycleCount = 0;
        for (int step = 0; step < 5_000; step++) {
            String id = "job-" + random.nextInt(14);
            String[] awaited = random.ints(random.nextInt(3), 0, 14)
                    .mapToObj(i -> "job-" + i)
                    .filter(other -> !other.equals(id))
                    .toArray(String[]::new);
            if (random.nextInt(8) == 0) {
                world.apply(new Command.PurgeJob(JobKey.of(id), 0));
                continue;
            }
            Refusal expected = JobReferences.check(world.view(), job(id, awaited));
            assertEquals(
                    expected, JobReferences.check(world.state(), job(id, awaited)), "seed " + SEED + ", step " + step);
            if (expected == null) {
                world.submit(job(id, awaited));
            }
            cycleCount += expected != null && expected.code() == RefusalCode.DEPENDENCY_CYCLE ? 1 : 0;
        }
        assertTrue(cycleCount > 100, "cycles: " + cycleCount);
    }

    private static Command submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }

    private static Job job(String id, String... awaited) {
        return ONE.named(JobKey.of(id), id).afterEndOf(awaited);
    }
}
