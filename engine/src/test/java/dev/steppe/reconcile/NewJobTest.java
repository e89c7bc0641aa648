package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;

final class NewJobTest {
    private static final List<Update> POLICIES =
            List.of(Update.NONE, Update.DEFAULT, Update.DEFAULT.withCanary(2, false));

    /** A job without allocations has no node to look at. */
    private static final class NoNodes implements ReconcileInput.NodeState {
        @Override
        public @Nullable NodeRow node(String nodeId) {
            throw new AssertionError(nodeId);
        }

        @Override
        public boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group) {
            throw new AssertionError(allocation);
        }
    }

    @Property(tries = 200)
    void getsTheChangesThatTheReconcilerWouldFind(@ForAll long seed) {
        JobVersion job = randomJob(new SplittableRandom(seed));
        Evaluation evaluation = new Evaluation(
                1, job.key(), 50, Evaluation.Trigger.JOB_REGISTER, Evaluation.Status.PENDING, 0, 0, 0, List.of(), 1, 1);
        ReconcileResult expected = Reconciler.reconcile(new ReconcileInput(
                job.key(),
                job,
                null,
                evaluation,
                0,
                JobFixture.columns(List.of(), job, -1),
                List.of(),
                unused -> null,
                unused -> job,
                new NoNodes(),
                unused -> true,
                JobMoves.NONE));

        assertEquals(withoutCounts(expected), Reconciler.ofNewJob(job));
    }

    private static JobVersion randomJob(SplittableRandom random) {
        TaskGroup[] groups = new TaskGroup[random.nextInt(1, 4)];
        for (int i = 0; i < groups.length; i++) {
            groups[i] = TaskGroup.of("group-" + (9 - i), random.nextInt(5), Task.of("run", "exec", 100, 100))
                    .withUpdate(POLICIES.get(random.nextInt(POLICIES.size())));
        }
        Job spec = Job.of("new", groups).withType(random.nextBoolean() ? JobType.BATCH : JobType.SERVICE);
        return new JobVersion(spec, random.nextInt(3), 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 1));
    }

    private static ReconcileResult withoutCounts(ReconcileResult result) {
        return new ReconcileResult(
                result.placements(),
                result.stops(),
                result.updates(),
                result.marks(),
                result.followUps(),
                result.deployment(),
                result.active(),
                new TreeMap<>());
    }
}
