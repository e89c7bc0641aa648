package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What amounts, limits, scored disk and member loss do at levels 3 and 4, and across the raise. */
final class SettingsUpgradeTest {
    private static final Task SERVE = task().withAmount("mbit", 400).withLimit("licence", 1);
    private static final Task FETCH =
            SERVE.withName("fetch").withLife(new TaskLife(TaskLife.Phase.PRESTART, false, false, 5_000));
    private static final Job WEB =
            Job.of("web", TaskGroup.of("g", 3, FETCH, SERVE).withUpdate(Update.NONE));

    @Test
    void anAllocationKeepsTheSumThatItGotAtLevel3(@TempDir Path directory) {
        AllocationId first;
        try (ManualEngine old =
                new ManualEngine(EngineConfig.builder().directory(directory).maxLevel(3))) {
            old.register(node("a").withAmount("mbit", 1_300));
            old.must(old.engine.putLimit("licence", 9));
            old.submit(WEB);
            old.start("web");
            assertEquals(List.of("800 mbit, 2 licence"), held(old));
            first = old.live("web").get(0).id();
        }
        try (ManualEngine manual = new ManualEngine(EngineConfig.builder().directory(directory))) {
            for (int i = 0; i < 20; i++) {
                manual.pass(100);
            }
            manual.submit(withGroup(WEB, group -> group.withScoredDisk(group.diskMb())));
            assertEquals(List.of("800 mbit, 2 licence", "400 mbit, 1 licence"), held(manual));
            assertEquals(first, manual.live("web").get(0).id());
            assertEquals(1, manual.live("web").get(0).origin().jobVersion());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aLimitCountsByPhasesFromLevel4(int level) {
        try (ManualEngine manual =
                new ManualEngine(EngineConfig.builder().inMemory().maxLevel(level))) {
            manual.register(node("a").withAmount("mbit", 9_000));
            manual.must(manual.engine.putLimit("licence", 3));
            manual.submit(WEB);
            assertEquals(level == 3 ? 1 : 3, manual.live("web").size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void whatOnlyTheSchedulerReadsChangesInPlaceFromLevel4(int level) {
        List<UnaryOperator<Job>> changes = List.of(
                job -> withGroup(job, group -> group.withScoredDisk(group.diskMb())),
                job -> job.withMemberLoss(MemberLoss.RESTART),
                job -> withTask(
                        job,
                        task -> task.withMeta(
                                new TreeMap<>(Map.of("steppe_amount_mbit", " 400", "steppe_amount_iops", "0")))));
        try (ManualEngine manual =
                new ManualEngine(EngineConfig.builder().inMemory().maxLevel(level))) {
            manual.register(node("a").withAmount("mbit", 9_000));
            Job job = service("web", 2, task().withAmount("mbit", 400)).withAllAtOnce(true);
            List<AllocationId> before = running(manual, job);
            for (UnaryOperator<Job> change : changes) {
                job = change.apply(job);
                List<AllocationId> after = running(manual, job);
                assertEquals(level == 4, after.equals(before), job::toString);
                before = after;
            }
            Job larger = withTask(job, task -> task.withAmount("mbit", 500));
            assertNotEquals(before, running(manual, larger));
            assertEquals(
                    NamedAmounts.of("mbit", 500),
                    manual.live("web").get(0).held().amounts());
        }
    }

    private static List<AllocationId> running(ManualEngine manual, Job job) {
        manual.submit(job);
        manual.start("web");
        assertEquals(2, manual.live("web").size());
        return manual.live("web").stream().map(Allocation::id).toList();
    }

    private static List<String> held(ManualEngine manual) {
        return manual.live("web").stream()
                .map(row -> row.held().amounts() + ", " + row.held().limits())
                .toList();
    }

    private static Job withGroup(Job job, UnaryOperator<TaskGroup> change) {
        return job.withGroups(job.groups().stream().map(change).toList());
    }

    private static Job withTask(Job job, UnaryOperator<Task> change) {
        return withGroup(
                job, group -> group.withTasks(group.tasks().stream().map(change).toList()));
    }
}
