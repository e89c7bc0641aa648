package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.CycleSearch;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits of stored pipelines, as apply checks them for cycles. */
final class CycleSearchTest {
    private static final Job ONE = Job.batch("one", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)));
    private static final int COUNT = 500;

    private final FsmWorld world = new FsmWorld();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void linkingTwoStoredChainsReadsAFewRowsForEachEdit(boolean isBackwards) {
        for (int i = 0; i < COUNT; i++) {
            world.submit(i == 0 ? job("a0") : job("a" + i, "a" + (i - 1)));
            world.submit(i == 0 ? job("b0") : job("b" + i, "b" + (i - 1)));
        }

        for (int count = 1; count < COUNT; count++) {
            int i = isBackwards ? COUNT - count : count;
            world.submit(job("a" + i, "a" + (i - 1), "b" + i));
        }

        long readCount = CycleSearch.of(world.state()).readCount();
        assertTrue(readCount < 20 * COUNT, "rows and jobs read: " + readCount);
        world.refuses(submission(job("b0", "a" + (COUNT - 1))), RefusalCode.DEPENDENCY_CYCLE);
    }

    @Test
    void findsACycleThroughAJobWithManyDependencies() {
        String[] ids = IntStream.range(0, 200).mapToObj(i -> "step-" + i).toArray(String[]::new);
        Stream.of(ids).forEach(id -> world.submit(job(id)));
        world.submit(job("join", ids));
        Stream.of(ids).forEach(id -> world.submit(job("after-" + id, "step-99")));

        world.refuses(submission(job("step-99", "join")), RefusalCode.DEPENDENCY_CYCLE);
    }

    /** Level 4 reads all jobs before the edited one, and keeps nothing between edits. */
    @Test
    void refusesWhatLevel4Refuses() {
        long seed = 92;
        Random random = new Random(seed);
        FsmWorld earlier = FsmWorld.atLevel(4);
        int cycleCount = 0;
        for (int step = 0; step < 5_000; step++) {
            String id = "job-" + random.nextInt(14);
            String[] awaited = random.ints(random.nextInt(3), 0, 14)
                    .mapToObj(i -> "job-" + i)
                    .filter(other -> !other.equals(id))
                    .toArray(String[]::new);
            Command command = switch (random.nextInt(12)) {
                case 0 -> new Command.PurgeJob(JobKey.of(id), 0);
                case 1 -> new Command.StopJob(JobKey.of(id));
                default -> submission(job(id, awaited));
            };
            Refusal refusal = refusalOf(earlier.apply(command));
            assertEquals(refusal, refusalOf(world.apply(command)), "seed " + seed + ", step " + step);
            cycleCount += refusal != null && refusal.code() == RefusalCode.DEPENDENCY_CYCLE ? 1 : 0;
        }
        assertTrue(cycleCount > 100, "cycles: " + cycleCount);
    }

    private static Refusal refusalOf(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.Refused refused ? refused.refusal() : null;
    }

    private static Command submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }

    private static Job job(String id, String... awaited) {
        return ONE.named(JobKey.of(id), id).afterEndOf(awaited);
    }
}
