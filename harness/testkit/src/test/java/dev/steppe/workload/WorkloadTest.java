package dev.steppe.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRules;
import dev.steppe.workload.Workload.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class WorkloadTest {
    private static final long SEED = 7;
    private static final int NODE_COUNT = 9;

    private final Workload mixed = Workload.mixed(SEED);

    private static List<Job> jobs(Workload workload, int count) {
        return LongStream.range(0, count).mapToObj(workload::job).toList();
    }

    @ParameterizedTest
    @EnumSource(Feature.class)
    void aFeatureIsDrawnExactlyIfItIsChosen(Feature feature) {
        Set<Feature> others = EnumSet.complementOf(EnumSet.of(feature));
        if (feature == Feature.NAMESPACES) {
            others.removeAll(Set.of(Feature.WEIGHTS, Feature.QUOTAS));
        }

        assertEquals(Set.of(true), Set.copyOf(signs(feature, Workload.of(SEED, EnumSet.allOf(Feature.class)))));
        assertEquals(Set.of(false), Set.copyOf(signs(feature, Workload.of(SEED, others))));
    }

    private static List<Boolean> signs(Feature feature, Workload workload) {
        List<Job> jobs = jobs(workload, 1_000);
        List<Node> nodes = workload.nodes(NODE_COUNT);
        List<TaskGroup> groups =
                jobs.stream().flatMap(job -> job.groups().stream()).toList();
        List<Command> settings = workload.settings(NODE_COUNT);
        return switch (feature) {
            case GPUS ->
                List.of(
                        any(nodes, node -> !node.equipment().devices().isEmpty()),
                        any(
                                groups,
                                group -> !group.tasks().get(0).needs().devices().isEmpty()));
            case OWN_META -> List.of(nodes.stream().map(Node::meta).distinct().count() == NODE_COUNT);
            case CONSTRAINTS ->
                List.of(
                        any(jobs, job -> !job.constraints().isEmpty()),
                        any(jobs, job -> !job.datacenters().contains("*")),
                        any(groups, group -> !group.constraints().isEmpty()));
            case SERVICES ->
                List.of(
                        any(
                                jobs,
                                job -> job.type() == JobType.SERVICE
                                        && job.groups().size() > 1),
                        any(groups, group -> group.tasks().size() > 1),
                        any(groups, group -> group.update().canary() > 0));
            case PORTS ->
                List.of(
                        any(groups, group -> any(group.needs().network().ports(), port -> port.isStatic())),
                        any(groups, group -> any(group.needs().network().ports(), port -> !port.isStatic())));
            case SPREADS ->
                List.of(
                        any(groups, group -> !group.preferences().spreads().isEmpty()),
                        any(groups, group -> !group.preferences().affinities().isEmpty()));
            case SYSTEM_JOBS ->
                List.of(
                        any(jobs, job -> job.type() == JobType.SYSTEM),
                        any(jobs, job -> job.type() == JobType.SYSBATCH));
            case PERIODIC_JOBS -> List.of(any(jobs, job -> job.lineage().isParent()));
            case ALL_AT_ONCE_JOBS -> List.of(any(jobs, Job::allAtOnce));
            case PRIORITIES -> List.of(any(jobs, job -> job.priority() < 50), any(jobs, job -> job.priority() > 50));
            case PREEMPTION -> List.of(any(settings, Command.SetSchedulerConfig.class::isInstance));
            case RESERVATIONS -> List.of(writes(settings, "queue/region"));
            case POOLS ->
                Stream.of("batch", "gpu")
                        .flatMap(pool -> Stream.of(
                                any(nodes, node -> node.nodePool().equals(pool)),
                                any(jobs, job -> job.nodePool().equals(pool))))
                        .toList();
            case NAMESPACES ->
                List.of(
                        writes(settings, "namespace/shop"),
                        any(jobs, job -> job.key().namespace().equals("shop")));
            case AMOUNTS ->
                List.of(
                        any(nodes, node -> !node.amounts().isEmpty()),
                        any(groups, group -> !group.amounts().isEmpty()));
            case LIMITS ->
                List.of(
                        writes(settings, "limit/licences"),
                        any(groups, group -> !group.limits().isEmpty()));
            case DEPENDENCIES ->
                Stream.of(Dependency.values())
                        .map(kind -> any(jobs, job -> !kind.of(job).isEmpty()))
                        .toList();
            case WEIGHTS -> List.of(writes(settings, "queue/weight/shop"));
            case QUOTAS -> List.of(writes(settings, "quota/spec/shop"), writes(settings, "quota/namespace/shop"));
            case HOST_VOLUMES ->
                List.of(any(nodes, node -> !node.equipment().volumes().isEmpty()), mounts(groups, VolumeAsk.Kind.HOST));
            case CSI_VOLUMES ->
                List.of(any(settings, Command.PutVolume.class::isInstance), mounts(groups, VolumeAsk.Kind.CSI));
        };
    }

    private static boolean mounts(List<TaskGroup> groups, VolumeAsk.Kind kind) {
        return any(groups, group -> any(group.needs().volumes(), volume -> volume.kind() == kind));
    }

    private static boolean writes(List<Command> settings, String key) {
        return any(
                settings,
                command -> command instanceof Command.WriteKeyValues rows
                        && any(rows.writes(), write -> write.key().equals(key)));
    }

    private static <T> boolean any(List<T> items, Predicate<T> sign) {
        return items.stream().anyMatch(sign);
    }

    @Test
    void nodesJobsAndUpdatesAreValidAndJobsSurviveJson() throws OperatingFault {
        assertEquals("", NodeRules.refusal(mixed.nodes(500)));
        for (Job first : jobs(mixed, 1_000)) {
            Job second = mixed.update(first, 1);
            assertNotEquals(first, second);
            assertNotEquals(mixed.update(first, 2), second);
            for (Job job : List.of(first, second)) {
                assertEquals(List.of(), JobRules.check(job));
                assertEquals(
                        new JobReading.Accepted(job, List.of()), JobDocumentReader.read(JobDocumentWriter.write(job)));
            }
        }
    }

    @Test
    void jobsDifferInSizeArgumentsAndEnvironment() {
        List<TaskGroup> groups =
                jobs(mixed, 2_000).stream().map(job -> job.groups().get(0)).toList();
        List<Task> tasks = groups.stream().map(group -> group.tasks().get(0)).toList();

        assertEquals(
                groups.size(),
                groups.stream().map(TaskGroup::resources).distinct().count());
        assertEquals(tasks.size(), tasks.stream().map(Task::opaque).distinct().count());
        assertEquals(tasks.size(), tasks.stream().map(Task::env).distinct().count());
    }

    @Test
    void anItemDependsOnSeedAndOrdinalAlone() {
        assertEquals(Workload.mixed(SEED).job(49), jobs(mixed, 50).get(49));
        assertNotEquals(Workload.mixed(SEED + 1).job(49), Workload.mixed(SEED).job(49));
        assertEquals(Workload.mixed(SEED).node(49), mixed.nodes(50).get(49));
        assertNotEquals(Workload.mixed(SEED + 1).node(49), Workload.mixed(SEED).node(49));
    }

    @Test
    void tenJobsForEachNodeLoadEveryPoolWithoutFillingIt() {
        List<Node> nodes = mixed.nodes(2_000);
        List<Job> jobs = jobs(mixed, 20_000);

        assertEquals(4, jobs.stream().filter(job -> job.type().isOnEveryNode()).count());
        for (String pool : List.of("default", "batch", "gpu")) {
            double capacity = nodes.stream()
                    .filter(node -> node.nodePool().equals(pool))
                    .mapToLong(node -> node.capacity().cpuMhz())
                    .sum();
            long requested = jobs.stream()
                    .filter(job -> job.nodePool().equals(pool))
                    .flatMap(job -> job.groups().stream())
                    .mapToLong(group -> (long) group.count() * group.resources().cpuMhz())
                    .sum();
            double share = requested / capacity;
            assertTrue(share > 0.2 && share < 0.95, pool + " is requested to " + share);
        }
    }

    @Test
    void nodesJoinDrainAndFail() {
        List<NodeEvent> events = IntStream.range(0, 100)
                .mapToObj(ordinal -> mixed.nodeEvent(ordinal, NODE_COUNT))
                .toList();

        assertEquals(
                NodeEvent.Kind.values().length,
                events.stream().map(NodeEvent::kind).distinct().count());
        assertTrue(events.stream()
                .allMatch(event -> event.kind() == NodeEvent.Kind.JOIN
                        ? event.nodeOrdinal() == NODE_COUNT
                        : event.nodeOrdinal() < NODE_COUNT && event.durationMs() > 0));
    }

    @Test
    void onlyJobsThatEndHaveARunTime() {
        assertTrue(Workload.runMs(mixed.job(0, Workload.Kind.BATCH)) >= 1_000);
        assertThrows(IllegalArgumentException.class, () -> Workload.runMs(mixed.job(0, Workload.Kind.SERVICE)));
    }

    @Test
    void refusesQuotasWithoutNamespaces() {
        assertThrows(IllegalArgumentException.class, () -> Workload.of(SEED, Set.of(Feature.QUOTAS)));
    }
}
