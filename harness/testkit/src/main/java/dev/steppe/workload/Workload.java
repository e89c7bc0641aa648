package dev.steppe.workload;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Generates a fleet, the settings of its region, and jobs that all differ. Every item is a pure function of seed,
 * features and ordinal, so any thread may draw any item. {@code engine/docs/measure/load.md} credits the traces.
 *
 * <p>Ten jobs for each node request about three quarters of the fleet's CPU. Some jobs may wait in a fleet of any size:
 * for a quota, for GPUs, or because they are larger than their pool.
 *
 * <pre>{@code
 * Workload workload = Workload.mixed(1); // or Workload.of(1, EnumSet.of(Feature.SERVICES, Feature.PORTS))
 * List<Node> nodes = workload.nodes(5_000);
 * List<Command> settings = workload.settings(5_000);
 * Job job = workload.job(0);
 * Job next = workload.update(job, 1);
 * NodeEvent event = workload.nodeEvent(0, 5_000);
 * }</pre>
 *
 * <p>The features {@code AMOUNTS}, {@code LIMITS} and {@code DEPENDENCIES} are not part of {@link #mixed}.
 * {@code engine/docs/measure/load.md#sources} lists what is drawn from traces, and what is assumed.
 */
public final class Workload {

    /** The named amount of {@link Feature#AMOUNTS}. */
    public static final String BANDWIDTH = "mbit";

    /** The limit of {@link Feature#LIMITS}. */
    public static final String LICENCES = "licences";

    /** What a workload may have besides racks, nodes of many sizes, and batch jobs that all differ. */
    public enum Feature {
        /** Nodes with GPUs, and jobs that request whole GPUs or fractions. */
        GPUS,
        /** A meta value that differs on each node, so that each has a computed class of its own. */
        OWN_META,
        /** Constraints on attributes, datacenters and distinct hosts. */
        CONSTRAINTS,
        /** Services with update policies, canaries, sidecars and several groups. */
        SERVICES,
        /** Dynamic and static ports of services. */
        PORTS,
        /** Spreads and affinities of services. */
        SPREADS,
        /** System and sysbatch jobs. */
        SYSTEM_JOBS,
        PERIODIC_JOBS,
        ALL_AT_ONCE_JOBS,
        PRIORITIES,
        /** Jobs of every type preempt. */
        PREEMPTION,
        /** A job that has waited for a minute reserves nodes. */
        RESERVATIONS,
        POOLS,
        NAMESPACES,
        /** Needs {@link #NAMESPACES}. */
        WEIGHTS,
        /** Needs {@link #NAMESPACES}. */
        QUOTAS,
        /** Volumes that are configured on nodes. */
        HOST_VOLUMES,
        /** Volumes that are registered in the region. */
        CSI_VOLUMES,
        /** Most nodes offer {@link Workload#BANDWIDTH}, and a third of the jobs need some. */
        AMOUNTS,
        /** A fifth of the services and batch jobs hold {@link Workload#LICENCES}. */
        LIMITS,
        /** Some batch jobs await an earlier one, which must have been submitted. */
        DEPENDENCIES;

        /**
         * Those of {@link Workload#mixed}, in a new set. They are fixed, so that figures of releases can be compared.
         */
        public static Set<Feature> mixed() {
            return EnumSet.range(GPUS, CSI_VOLUMES);
        }
    }

    /** The kinds of jobs. Periodic and all-at-once jobs are of the type batch. */
    public enum Kind {
        SERVICE,
        BATCH,
        SYSTEM,
        SYSBATCH,
        PERIODIC,
        ALL_AT_ONCE
    }

    private enum Stream {
        NODE,
        KIND,
        JOB,
        UPDATE,
        NODE_EVENT,
        DEPENDENCY
    }

    /** A system job places as much as thousands of others, so their ordinals are fixed and not drawn. */
    private static final int SYSTEM_JOB_PERIOD = 10_000;

    private static final int FIRST_SYSTEM_JOB = 100;
    private static final int FIRST_SYSBATCH_JOB = 200;
    private static final int AWAITED_BACK_MAX = 5;

    private final long seed;
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);

    private Workload(long seed, Set<Feature> features) {
        this.seed = seed;
        this.features.addAll(features);
    }

    /** The workload with every feature of {@link Feature#mixed()}. */
    public static Workload mixed(long seed) {
        return of(seed, Feature.mixed());
    }

    /** Throws IllegalArgumentException for weights or quotas without namespaces. */
    public static Workload of(long seed, Set<Feature> features) {
        if (!features.contains(Feature.NAMESPACES)
                && (features.contains(Feature.WEIGHTS) || features.contains(Feature.QUOTAS))) {
            throw new IllegalArgumentException("weights and quotas belong to namespaces: add the feature NAMESPACES");
        }
        return new Workload(seed, features);
    }

    /** The node {@code node-00000} and so on. The first nine nodes have every pool, datacenter and volume. */
    public Node node(int ordinal) {
        return NodeDraw.node(features, ordinal, random(Stream.NODE, ordinal));
    }

    /** The first {@code count} nodes. */
    public List<Node> nodes(int count) {
        return IntStream.range(0, count).mapToObj(this::node).toList();
    }

    /**
     * The commands that configure a region at the newest level for a fleet of this size, in order, before any job:
     * preemption, reservations, pools, namespaces, weights, quotas and volumes. They may be repeated.
     */
    public List<Command> settings(int nodeCount) {
        return RegionSettings.commands(features, nodes(nodeCount));
    }

    /** The kind of {@link #job(long)}. */
    public Kind kind(long ordinal) {
        long place = ordinal % SYSTEM_JOB_PERIOD;
        if (features.contains(Feature.SYSTEM_JOBS) && (place == FIRST_SYSTEM_JOB || place == FIRST_SYSBATCH_JOB)) {
            return place == FIRST_SYSTEM_JOB ? Kind.SYSTEM : Kind.SYSBATCH;
        }
        int percentile = random(Stream.KIND, ordinal).below(100);
        if (percentile < 25) {
            return features.contains(Feature.SERVICES) ? Kind.SERVICE : Kind.BATCH;
        } else if (percentile < 28) {
            return features.contains(Feature.ALL_AT_ONCE_JOBS) ? Kind.ALL_AT_ONCE : Kind.BATCH;
        }
        return percentile < 29 && features.contains(Feature.PERIODIC_JOBS) ? Kind.PERIODIC : Kind.BATCH;
    }

    /** A job whose id, arguments and environment no other ordinal has. A periodic job places nothing itself. */
    public Job job(long ordinal) {
        return job(ordinal, kind(ordinal));
    }

    /** The same for a caller that chooses the kind. */
    public Job job(long ordinal, Kind kind) {
        Job job = draw(ordinal, kind);
        return features.contains(Feature.DEPENDENCIES) && (kind == Kind.BATCH || kind == Kind.ALL_AT_ONCE)
                ? withDependencies(job, ordinal)
                : job;
    }

    private Job draw(long ordinal, Kind kind) {
        return new JobDraw(features, kind, ordinal, random(Stream.JOB, ordinal)).job();
    }

    private Job withDependencies(Job plain, long ordinal) {
        SeededRandom random = random(Stream.DEPENDENCY, ordinal);
        Job job = plain;
        for (long earlier = Math.max(0, ordinal - AWAITED_BACK_MAX); earlier < ordinal; earlier++) {
            JobKey other = random.hits(400) && kind(earlier) == Kind.BATCH
                    ? draw(earlier, Kind.BATCH).key()
                    : null;
            if (other != null && other.namespace().equals(job.key().namespace())) {
                job = random.hits(600) ? job.afterSuccessOf(other.id()) : job.afterEndOf(other.id());
            }
        }
        return job;
    }

    /**
     * Another version of a job of this workload: mostly a release, which replaces every allocation, else a change of
     * the count or of the job's meta. It differs from {@code job} and from the result for any other revision.
     *
     * @param revision from 1
     */
    public Job update(Job job, int revision) {
        long ordinal = ((long) job.key().hashCode() << Integer.SIZE) + revision;
        return JobDraw.update(job, revision, random(Stream.UPDATE, ordinal));
    }

    /** How long the tasks of a batch or sysbatch job of this workload run: from a second to a week, as in the trace. */
    public static long runMs(Job job) {
        String seconds = job.groups().get(0).tasks().get(0).env().get(JobDraw.RUN_SECONDS);
        if (seconds == null) {
            throw new IllegalArgumentException(job.key() + " is no batch or sysbatch job of a workload");
        }
        return 1_000 * Long.parseLong(seconds);
    }

    /**
     * An event in a fleet that has the first {@code nodeCount} nodes now. The node that joins has the ordinal
     * {@code nodeCount}. An event may concern a node that an earlier one has drained or failed.
     */
    public NodeEvent nodeEvent(long ordinal, int nodeCount) {
        SeededRandom random = random(Stream.NODE_EVENT, ordinal);
        if (nodeCount == 0 || random.hits(200)) {
            return new NodeEvent(NodeEvent.Kind.JOIN, nodeCount, 0);
        }
        NodeEvent.Kind kind = random.hits(500) ? NodeEvent.Kind.DRAIN : NodeEvent.Kind.FAIL;
        return new NodeEvent(kind, random.below(nodeCount), random.between(5_000, 60_000));
    }

    private SeededRandom random(Stream stream, long ordinal) {
        long streamSeed = new SeededRandom(
                        new SeededRandom(seed).nextLong() + stream.name().hashCode())
                .nextLong();
        return new SeededRandom(streamSeed + ordinal).split();
    }
}
