package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class SpecDifferenceTest {
    private static final Job JOB = JobFixture.job("j", JobFixture.group("web", 3, JobFixture.rolling(1), "a"));
    private static final Constraint LINUX = new Constraint("${attr.kernel.name}", Constraint.Operator.EQUAL, "linux");

    @Test
    void isDestructiveWhereTasksDiffer() {
        assertTask(true, task -> with(task, "other", task.driver(), task.cpuMhz(), task.memoryMb(), task.opaque()));
        assertTask(true, task -> with(task, task.name(), "java", task.cpuMhz(), task.memoryMb(), task.opaque()));
        assertTask(true, task -> with(task, task.name(), task.driver(), 501, task.memoryMb(), task.opaque()));
        assertTask(true, task -> with(task, task.name(), task.driver(), task.cpuMhz(), 257, task.opaque()));
        assertTask(
                true,
                task -> with(
                        task, task.name(), task.driver(), task.cpuMhz(), task.memoryMb(), Opaque.of("{\"Config\":1}")));
        assertTask(true, task -> task.withEnv(new TreeMap<>()));
        assertTask(true, task -> task.with(new TaskNeeds(0, 512, 0, List.of()), task.life()));
        assertTask(true, task -> task.with(task.needs(), new TaskLife(TaskLife.Phase.PRESTART, true, false, 5_000)));
    }

    @Test
    void isDestructiveWhereTheGroupDiffers() {
        assertGroup(
                true,
                group -> TaskGroup.of(group.name(), 3)
                        .withTasks(group.tasks())
                        .withUpdate(group.update())
                        .withDiskMb(151)
                        .withMeta(group.meta())
                        .withOpaque(group.opaque()));
        assertGroup(
                true,
                group -> TaskGroup.of("web", 3)
                        .withTasks(group.tasks())
                        .withUpdate(group.update())
                        .withDiskMb(150)
                        .withMeta(group.meta())
                        .withOpaque(Opaque.of("{}")));
        GroupNeeds sticky = new GroupNeeds(NetworkAsk.NONE, List.of(), true, false);
        assertGroup(true, group -> group.with(group.preferences(), group.policies(), sticky));
        assertGroup(
                true,
                group -> group.withTasks(List.of(
                        group.tasks().get(0), with(group.tasks().get(0), "log", "exec", 100, 64, Opaque.NONE))));
        assertGroup(
                true,
                group -> TaskGroup.of("api", 3)
                        .withTasks(group.tasks())
                        .withUpdate(group.update())
                        .withDiskMb(150)
                        .withMeta(group.meta())
                        .withOpaque(group.opaque()));
    }

    @Test
    void isDestructiveWhereMergedMetaDiffers() {
        TreeMap<String, String> meta = new TreeMap<>();
        meta.put("tier", "gold");
        Job inJob = JOB.withPlace(JOB.datacenters(), meta);
        assertEquals(true, SpecDifference.isDestructive(JOB, inJob, "web", rule -> true));
        TaskGroup group = JOB.groups().get(0);
        Job inGroup = JOB.withGroups(List.of(TaskGroup.of("web", 3)
                .withTasks(group.tasks())
                .withUpdate(group.update())
                .withDiskMb(150)
                .withMeta(meta)
                .withOpaque(group.opaque())));
        assertEquals(
                false,
                SpecDifference.isDestructive(inJob, inGroup, "web", rule -> true),
                "the merged meta is the same");
    }

    @Test
    void isInPlaceIfTasksAreUnaffected() {
        assertGroup(false, group -> group.withCount(7));
        assertGroup(false, group -> group.withUpdate(JobFixture.rolling(3)));
        assertGroup(
                false,
                group -> TaskGroup.of("web", 3)
                        .withConstraints(List.of(LINUX))
                        .withTasks(group.tasks())
                        .withUpdate(group.update())
                        .withDiskMb(150)
                        .withMeta(group.meta())
                        .withOpaque(group.opaque()));
        assertTask(false, task -> task.with(task.needs(), new TaskLife(TaskLife.Phase.MAIN, false, false, 9_000)));
        assertEquals(
                false,
                SpecDifference.isDestructive(JOB, JOB.withPlace(List.of("dc1"), JOB.meta()), "web", rule -> true));
    }

    @Test
    void aBatchJobChangesOnlyItsTimeLimitIfItStaysInItsPlace() {
        Job batch = JOB.withType(JobType.BATCH);
        TaskGroup group = batch.groups().get(0);
        GroupPolicies old = group.policies();
        GroupPolicies policies = new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), 60_000, null);
        Job limited = batch.withGroups(List.of(group.withPolicies(policies)));

        assertEquals(true, SpecDifference.changesOnlyTimeLimit(batch, limited, "web"));
        assertEquals(false, SpecDifference.changesOnlyTimeLimit(batch, limited, "api"));
        for (Job other : List.of(
                batch,
                limited.withType(JobType.SERVICE),
                limited.withNodePool("gpu"),
                limited.withPlace(List.of("dc1"), JOB.meta()))) {
            assertEquals(false, SpecDifference.changesOnlyTimeLimit(batch, other, "web"));
        }
    }

    private static void assertTask(boolean destructive, UnaryOperator<Task> change) {
        assertGroup(
                destructive,
                group -> group.withTasks(List.of(change.apply(group.tasks().get(0)))));
    }

    private static void assertGroup(boolean destructive, UnaryOperator<TaskGroup> change) {
        Job changed = JOB.withGroups(List.of(change.apply(JOB.groups().get(0))));
        assertEquals(destructive, SpecDifference.isDestructive(JOB, changed, "web", rule -> true));
    }

    private static Task with(Task task, String name, String driver, int cpuMhz, int memoryMb, Opaque opaque) {
        return Task.of(name, driver, cpuMhz, memoryMb)
                .withEnv(task.env())
                .withMeta(task.meta())
                .withOpaque(opaque);
    }
}
