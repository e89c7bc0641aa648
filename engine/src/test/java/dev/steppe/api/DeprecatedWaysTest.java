package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.raft.api.Member;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The one way to build a job or a configuration can make all that the deprecated ways make, with an equal result. */
@SuppressWarnings("deprecation")
final class DeprecatedWaysTest {
    private static final List<Constraint> LINUX = List.of(new Constraint("${attr.kernel.name}", "=", "linux"));
    private static final List<Affinity> AFFINITIES = List.of(new Affinity(LINUX.get(0), 20));
    private static final Preferences PREFERENCES = new Preferences(AFFINITIES, List.of());
    private static final SortedMap<String, String> ENV = new TreeMap<>(Map.of("LEVEL", "info"));
    private static final SortedMap<String, String> META = new TreeMap<>(Map.of("team", "film"));
    private static final Opaque OPAQUE = Opaque.of("{\"User\":\"ann\"}");
    private static final Opaque LOOSE = Opaque.of("{\"Services\":[]}");
    private static final Task TASK = Task.of("t", "exec", 100, 64);
    private static final TaskGroup GROUP = TaskGroup.of("g", 2, TASK);

    @ParameterizedTest
    @ValueSource(classes = {Job.class, TaskGroup.class, Task.class})
    void everyComponentHasAWither(Class<?> type) throws NoSuchMethodException {
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName();
            String wither = "with" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
            assertEquals(type, type.getMethod(wither, component.getType()).getReturnType());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Job.class, TaskGroup.class, Task.class, EngineConfig.class})
    void everyShortConstructorIsDeprecated(Class<?> type) {
        assertEquals(
                List.of(),
                Stream.of(type.getConstructors())
                        .filter(constructor -> constructor.getParameterCount() < type.getRecordComponents().length)
                        .filter(constructor -> !constructor.isAnnotationPresent(Deprecated.class))
                        .map(Constructor::toString)
                        .toList());
    }

    @Test
    void tasksAreEqual() {
        TaskNeeds needs = new TaskNeeds(0, 1_024, 0, List.of());
        TaskLife life = new TaskLife(TaskLife.Phase.MAIN, false, true, 9_000);
        Task plain = TASK.withName("u")
                .withDriver("java")
                .withCpuMhz(200)
                .withMemoryMb(32)
                .withConstraints(LINUX)
                .withEnv(ENV)
                .withMeta(META)
                .withOpaque(OPAQUE);
        assertEquals(new Task("u", "java", 200, 32, LINUX, ENV, META, OPAQUE), plain);
        assertEquals(
                new Task("u", "java", 200, 32, LINUX, ENV, META, OPAQUE, LOOSE, AFFINITIES, needs, life),
                plain.withLoose(LOOSE)
                        .withAffinities(AFFINITIES)
                        .withNeeds(needs)
                        .withLife(life));
    }

    @Test
    void groupsAreEqual() {
        GroupPolicies policies = GroupPolicies.OF_SERVICE.withReschedule(Reschedule.NEVER);
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(), true, false);
        TaskGroup plain = GROUP.withName("h")
                .withConstraints(LINUX)
                .withUpdate(Update.NONE)
                .withDiskMb(10)
                .withMeta(META)
                .withOpaque(OPAQUE);
        assertEquals(new TaskGroup("h", 2, LINUX, List.of(TASK), Update.NONE, 10, META, OPAQUE), plain);
        assertEquals(
                new TaskGroup(
                        "h",
                        2,
                        LINUX,
                        List.of(TASK),
                        Update.NONE,
                        10,
                        META,
                        OPAQUE,
                        LOOSE,
                        PREFERENCES,
                        policies,
                        needs),
                plain.withLoose(LOOSE)
                        .withPreferences(PREFERENCES)
                        .withPolicies(policies)
                        .withNeeds(needs));
    }

    @Test
    void jobsAreEqual() {
        JobKey key = new JobKey("film", "k");
        List<String> east = List.of("east");
        Job plain = Job.of("j", GROUP)
                .withKey(key)
                .withName("n")
                .withPriority(70)
                .withAllAtOnce(true)
                .withDatacenters(east)
                .withConstraints(LINUX)
                .withMeta(META)
                .withOpaque(OPAQUE);
        assertEquals(new Job(key, "n", 70, true, east, LINUX, META, List.of(GROUP), null, OPAQUE), plain);
        assertEquals(
                new Job(
                        key,
                        "n",
                        70,
                        true,
                        east,
                        LINUX,
                        META,
                        List.of(GROUP),
                        null,
                        OPAQUE,
                        JobType.BATCH,
                        "gpu",
                        PREFERENCES,
                        Lineage.NONE),
                plain.withType(JobType.BATCH).withNodePool("gpu").withPreferences(PREFERENCES));
    }

    @Test
    void configurationsAreEqual() {
        Path directory = Path.of("data");
        Consumer<EngineFault> onFault = fault -> {};
        Executor executor = Runnable::run;
        Cluster cluster = Cluster.member(1, List.of(new Member(1, "127.0.0.1", 4647)));
        WatcherConfig watcher = WatcherConfig.named("freeze");
        Federation federation = Federation.open();
        EngineConfig built = EngineConfig.builder()
                .directory(directory)
                .region("east")
                .threads(EngineThreads.DEDICATED)
                .onFault(onFault)
                .cluster(cluster)
                .callbacks(executor)
                .watcher(watcher)
                .federation(federation)
                .build();
        assertEquals(
                built.toBuilder().maxLevel(2).build(),
                EngineConfig.in(directory)
                        .withRegion("east")
                        .with(EngineThreads.DEDICATED)
                        .with(onFault)
                        .withCluster(cluster)
                        .withCallbacks(executor)
                        .withWatcher(watcher)
                        .withFederation(federation)
                        .withMaxLevel(2));
        assertEquals(
                built.toBuilder().planners(3).heartbeats(Duration.ofSeconds(5)).build(),
                new EngineConfig(
                        directory,
                        "east",
                        EngineThreads.DEDICATED,
                        3,
                        5_000,
                        Retention.DEFAULT,
                        HistoryLimits.NONE,
                        onFault,
                        cluster,
                        executor,
                        watcher,
                        federation));
    }
}
