package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.field.Field;
import dev.steppe.model.job.Setting.Shown;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Declares the optional fields of jobs, groups, tasks and nodes
 * ({@code engine/docs/internals/apply-levels.md#a-new-field}). Their bytes, hashes, sizes, attributes in job files,
 * spellings, checks and refusals below their levels all follow from this table. A tag, a default and a name never
 * change once they are released.
 */
@Internal
public final class SpecSettings {
    /** The settings of a job. They are its own, and no part of its {@linkplain Job#hasTemplateOf template}. */
    public static final SettingSet JOB = new SettingSet("job");

    public static final SettingSet GROUP = new SettingSet("group");
    public static final SettingSet TASK = new SettingSet("task");
    public static final SettingSet NODE = new SettingSet("node");

    /** The sets whose settings a job file can state. */
    public static final List<SettingSet> OF_JOBS = List.of(JOB, GROUP, TASK);

    private static final String USE_AMOUNTS = "use named amounts, limits or dependencies";
    private static final String RUN_TASKS = "run tasks with a handler";
    private static final String KEEP_TOPOLOGY = "keep a gang on one value of an attribute";

    public static final Setting<List<String>> AFTER_SUCCESS = JOB.declare(
                    1, "after.success", SettingType.IDS, List.of())
            .released(Shown.IN_META, "steppe_after_success")
            .inPlace()
            .since(3, USE_AMOUNTS);

    public static final Setting<List<String>> AFTER_END = JOB.declare(2, "after.end", SettingType.IDS, List.of())
            .released(Shown.IN_META, "steppe_after_end")
            .inPlace()
            .since(3, USE_AMOUNTS);

    public static final Setting<MemberLoss> ON_MEMBER_LOSS = JOB.declare(
                    3,
                    "on_member_loss",
                    SettingType.word(List.of(MemberLoss.REPLACE, MemberLoss.RESTART)),
                    MemberLoss.REPLACE)
            .released(Shown.IN_META, MemberLoss.META_KEY)
            .inPlace()
            .atEveryLevel();

    public static final Setting<String> TOPOLOGY_REQUIRE = JOB.declare(4, "topology.require", SettingType.TEXT, "")
            .released(Shown.IN_META, Topology.REQUIRE_KEY)
            .inPlace()
            .since(4, KEEP_TOPOLOGY);

    public static final Setting<String> TOPOLOGY_PREFER = JOB.declare(5, "topology.prefer", SettingType.TEXT, "")
            .released(Shown.IN_META, Topology.PREFER_KEY)
            .inPlace()
            .since(4, KEEP_TOPOLOGY);

    /** The prefix of the node attribute by which a worker announces a handler. The handler's name follows. */
    public static final String HANDLER_ATTRIBUTE_PREFIX = "handler.";

    /** The name of the handler that runs the job's only allocation; see {@link Job#hasHandler}. */
    public static final Setting<String> HANDLER = JOB.declare(6, "", SettingType.TEXT, "")
            .spelled("steppe_task_handler")
            .since(Field.TAGGED_LEVEL, RUN_TASKS);

    public static final Setting<Opaque> INPUT = JOB.declare(7, "", SettingType.BYTES, Opaque.NONE)
            .spelled("steppe_task_input")
            .since(Field.TAGGED_LEVEL, RUN_TASKS);

    /** A job with a handler is not placed before this time of the leader's wall clock; 0 = at once. */
    public static final Setting<Long> START_MS = JOB.declare(8, "", SettingType.TIME, 0L)
            .spelled("steppe_task_start_ms")
            .inPlace()
            .since(Field.TAGGED_LEVEL, RUN_TASKS);

    public static final Setting<Integer> MAX_LOSSES = GROUP.declare(1, "max_losses", SettingType.whole(1, 1_000_000), 0)
            .released(Shown.IN_META, "steppe_max_losses")
            .inPlace()
            .since(4, "bound losses");

    public static final Setting<Boolean> SCORES_DISK = GROUP.declare(
                    2, "ephemeral_disk.scored", SettingType.FLAG, false)
            .released(Shown.IN_META, "steppe_score_disk")
            .inPlace()
            .atEveryLevel();

    /** A move never runs an allocation of the group beside its successor. */
    public static final Setting<Boolean> MOVE_STOPS_FIRST = GROUP.declare(3, "", SettingType.FLAG, false)
            .released(Shown.AS_LABEL, "steppe_move_stops_first")
            .atEveryLevel();

    public static final Setting<NamedAmounts> AMOUNTS = TASK.declare(
                    1, "resources.amounts", SettingType.AMOUNTS, NamedAmounts.NONE)
            .released(Shown.IN_META, "steppe_amount_")
            .since(3, USE_AMOUNTS);

    public static final Setting<NamedAmounts> LIMITS = TASK.declare(
                    2, "resources.limits", SettingType.AMOUNTS, NamedAmounts.NONE)
            .released(Shown.IN_META, "steppe_limit_")
            .since(3, USE_AMOUNTS);

    /** What a node has of each amount that it names. A name with 0 makes the amount known too. */
    public static final Setting<SortedMap<String, Long>> NODE_AMOUNTS = NODE.declare(
                    1, "", SettingType.STATED_AMOUNTS, Collections.emptySortedMap())
            .released(Shown.IN_META, "steppe_amount_")
            .atEveryLevel();

    private SpecSettings() {}

    /** The first setting that passes {@code test}, and differs from its default in the job, a group or a task. */
    public static @Nullable Setting<?> firstUsedBy(Job job, Predicate<Setting<?>> test) {
        Setting<?> found = firstIn(job.settings(), test);
        for (int i = 0; found == null && i < job.groups().size(); i++) {
            TaskGroup group = job.groups().get(i);
            found = firstIn(group.settings(), test);
            for (int k = 0; found == null && k < group.tasks().size(); k++) {
                found = firstIn(group.tasks().get(k).settings(), test);
            }
        }
        return found;
    }

    private static @Nullable Setting<?> firstIn(Meta meta, Predicate<Setting<?>> test) {
        List<Setting<?>> all = meta.set().all();
        for (int i = meta.fields().isEmpty() ? all.size() : 0; i < all.size(); i++) {
            if (meta.fields().has(all.get(i).field()) && test.test(all.get(i))) {
                return all.get(i);
            }
        }
        return null;
    }

    /** Whether any setting of the job differs from its default. Allocates nothing. */
    public static boolean areUsedBy(Job job) {
        return firstUsedBy(job, setting -> true) != null;
    }

    /** The job for a client of {@code level}: without the settings that came later, which it could not decode. */
    public static Job readableAt(Job job, int level) {
        if (firstUsedBy(job, setting -> !setting.isShown()) == null) {
            return job;
        }
        return job.withSettings(job.settings().readableAt(level))
                .withGroups(job.groups().stream()
                        .map(group -> group.withSettings(group.settings().readableAt(level))
                                .withTasks(group.tasks().stream()
                                        .map(task -> task.withSettings(
                                                task.settings().readableAt(level)))
                                        .toList()))
                        .toList());
    }
}
