package dev.steppe.model.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The fields that the meta of jobs, groups, tasks and nodes spells. */
final class TypedSettingsTest {
    private static final SortedMap<String, String> LABELS = meta("team", "film");
    private static final Task PLAIN = Task.of("t", "exec", 100, 100);
    private static final Task TASK = PLAIN.withAmount("mbit", 5).withLimit("licence", 1);
    private static final TaskGroup GROUP = TaskGroup.of("g", 1, TASK).withScoredDisk(10);
    private static final Node NODE = Node.of("n", "dc1", Resources.cores(1)).withAmount("mbit", 9);
    private static final Job JOB = Job.batch("j", GROUP)
            .afterSuccessOf("a")
            .afterEndOf("b")
            .withAllAtOnce(true)
            .withMemberLoss(MemberLoss.RESTART);

    private static SortedMap<String, String> meta(String key, String value) {
        return new TreeMap<>(Map.of(key, value));
    }

    /** Otherwise a program would submit another version of its job after an upgrade. */
    @Test
    void dependenciesKeepTheirSpelling() {
        String key = Dependency.SUCCESS.metaKey();
        Job plain = Job.batch("j", TaskGroup.of("g", 1, Task.of("t", "mock", 100, 100)));
        Job repeating = plain.withCoordination(Coordination.of(List.of("a", "b", "a"), List.of(), MemberLoss.REPLACE));
        Job relabelled =
                plain.withMeta(new TreeMap<>(Map.of(key, "a, b"))).withMeta(new TreeMap<>(Map.of("team", "x")));

        assertEquals(Map.of(key, "a,b,a"), repeating.meta());
        assertEquals(Map.of(key, "a, b", "team", "x"), relabelled.meta());
        assertEquals(List.of("a", "b"), repeating.coordination().afterSuccess());
        assertEquals(repeating.coordination(), relabelled.coordination());
    }

    @Test
    void labellingKeepsEverySetting() {
        Task task = TASK.withMeta(LABELS).with(TaskNeeds.NONE, TaskLife.MAIN);
        assertEquals(
                List.of(NamedAmounts.of("mbit", 5), NamedAmounts.of("licence", 1)),
                List.of(task.amounts(), task.limits()));
        assertEquals(Map.of("steppe_amount_mbit", "5", "steppe_limit_licence", "1", "team", "film"), task.meta());
        assertEquals(LABELS, task.labels());
        TaskGroup group = GROUP.withMeta(LABELS);
        assertTrue(group.scoresDisk());
        assertEquals(Map.of("steppe_score_disk", "true", "team", "film"), group.meta());
        assertEquals(LABELS, group.labels());
        assertEquals(
                NODE.withMeta("team", "film"), NODE.toBuilder().meta(LABELS).build());
        for (Job job : List.of(
                JOB.withMeta(LABELS),
                JOB.withPlace(List.of("dc1"), LABELS),
                JOB.instance(JobKey.of("k"), "k", LABELS))) {
            assertEquals(Coordination.of(List.of("a"), List.of("b"), MemberLoss.RESTART), job.coordination());
            assertEquals(OrderedCopy.overlay(JOB.meta(), LABELS), job.meta());
            assertEquals(LABELS, job.labels());
        }
    }

    @Test
    void aBuilderRemovesASettingWithItsSpelling() {
        assertEquals(PLAIN, TASK.withAmounts(NamedAmounts.NONE).withLimits(NamedAmounts.NONE));
        assertEquals(Map.of(), GROUP.withScoresDisk(false).meta());
        assertEquals(
                Map.of(), NODE.toBuilder().amounts(NamedAmounts.NONE).build().meta());
        assertEquals(Map.of(), JOB.withCoordination(Coordination.NONE).meta());
        Job next = JOB.withCoordination(JOB.coordination().with(Dependency.SUCCESS, List.of()));
        assertEquals(Map.of("steppe_after_end", "b", "steppe_on_member_loss", "restart"), next.meta());
        assertThrows(IllegalArgumentException.class, () -> Coordination.NONE.with(Dependency.END, List.of("a,b")));
    }

    /** The meta is what is stored, so the fields must be those that a decoder would get. */
    @Test
    void aSpellingOverridesItsFieldAndStaysAsItWasWritten() {
        Task task = TASK.withMeta(meta("steppe_amount_mbit", " 07"));
        assertEquals(NamedAmounts.of("mbit", 7), task.amounts());
        assertEquals(" 07", task.meta().get("steppe_amount_mbit"));
        Task wrong = TASK.withMeta(meta("steppe_amount_mbit", "many"));
        assertEquals(NamedAmounts.NONE, wrong.amounts());
        assertEquals(meta("steppe_amount_mbit", "many"), wrong.labels());
        assertFalse(GROUP.withMeta(meta("steppe_score_disk", "false")).scoresDisk());
        Job job = JOB.withPlace(List.of("*"), meta("steppe_after_success", "left, right,left"));
        assertEquals(List.of("left", "right", "b"), Dependency.allOf(job));
        assertEquals("left, right,left", job.meta().get("steppe_after_success"));
        assertEquals(MemberLoss.REPLACE, MemberLoss.of(JOB.withPlace(List.of("*"), meta(MemberLoss.META_KEY, "x"))));
    }

    @Test
    void readingAndCopyingParseNothing() {
        assertSame(JOB.coordination(), JOB.withPriority(7).coordination());
        assertSame(Dependency.allOf(JOB), Dependency.allOf(JOB));
        assertSame(TASK.amounts(), GROUP.amounts());
    }

    @Test
    void aRegionsMetaAddsToTheSettingsOfItsCopyOnly() {
        Multiregion.RegionSpec east =
                new Multiregion.RegionSpec("east", 1, List.of(), meta(MemberLoss.META_KEY, "restart"), "");
        Job job = Job.of("j", GROUP)
                .withMultiregion(new Multiregion(RolloutStrategy.of(0, OnFailure.DEFAULT), List.of(east)));
        Job copy = Interpolation.restorableCopyFor(job, east, List.of());
        assertEquals(MemberLoss.RESTART, copy.coordination().onMemberLoss());
        assertEquals(job, Interpolation.submissionOf(copy));
    }

    @Test
    void aGroupNeedsOfEachNameItsLargestPhase() {
        Task fetch = in(TaskLife.Phase.PRESTART, false).withAmount("mbit", 600).withLimit("licence", 2);
        Task proxy = in(TaskLife.Phase.PRESTART, true).withAmount("mbit", 10).withAmount("iops", 1);
        Task upload = in(TaskLife.Phase.POSTSTOP, false).withAmount("mbit", 500).withAmount("iops", 2);
        TaskGroup group = TaskGroup.of("g", 1, fetch, proxy, TASK.withAmount("iops", 3), upload);
        assertEquals(Map.of("mbit", 610L, "iops", 4L), group.amounts().toMap());
        assertEquals(NamedAmounts.of("licence", 2), group.limits());
    }

    @Test
    void anUnknownKeyIsNamedWithTheNearestSetting() {
        assertEquals(List.of(), UnknownSettings.of(JOB.withMeta(LABELS)));
        Task task = TASK.withMeta(meta("steppe_limits_encoder", "1"));
        TaskGroup group = GROUP.withTasks(List.of(task)).withMeta(meta("steppe_strategy_bake", "1h"));
        assertEquals(
                List.of(
                        "meta has steppe_after_sucess, which is no setting and only a label; did you mean"
                                + " steppe_after_success?",
                        "group \"g\": meta has steppe_strategy_bake, which has no effect there; set it in the meta of"
                                + " a job of several regions",
                        "group \"g\", task \"t\": meta has steppe_limits_encoder, which is no setting and only a label;"
                                + " did you mean steppe_limit_encoder?"),
                UnknownSettings.of(Job.batch("j", group).withPlace(List.of("*"), meta("steppe_after_sucess", "a"))));
        assertEquals(
                1,
                UnknownSettings.of(Job.batch("j", TaskGroup.of("g", 1, PLAIN, task)))
                        .size());
    }

    @Test
    void aKeyWithCapitalsIsNamedWithTheNearestSetting() {
        String advice = ", which is no setting and only a label; did you mean ";
        Job job = Job.batch("j", GROUP);
        assertEquals(
                List.of("meta has STEPPE_AFTER_SUCCESS" + advice + "steppe_after_success?"),
                UnknownSettings.of(job.withPlace(List.of("*"), meta("STEPPE_AFTER_SUCCESS", "a"))));
        assertEquals(
                List.of("meta has Steppe_limit_gpu" + advice + "steppe_limit_gpu?"),
                UnknownSettings.of(job.withPlace(List.of("*"), meta("Steppe_limit_gpu", "1"))));
        assertEquals(List.of(), UnknownSettings.of(job.withPlace(List.of("*"), meta("Stepper", "1"))));
        assertEquals(
                List.of("has STEPPE_AMOUNT_MBIT" + advice + "steppe_amount_mbit?"),
                UnknownSettings.ofNode(Map.of("STEPPE_AMOUNT_MBIT", "1")));
    }

    private static Task in(TaskLife.Phase phase, boolean isSidecar) {
        return PLAIN.with(TaskNeeds.NONE, new TaskLife(phase, isSidecar, false, 5_000));
    }
}
