package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A job specification as submitted, with defaults filled in. Versions and indexes belong to the stored row
 * ({@link JobVersion}). The constructor does not apply {@link JobRules}.
 *
 * <p>To build a job, begin with {@link #of} or {@link #batch}, and change it with the methods {@code with…} and
 * {@code after…}, which return copies. Groups and tasks are built in the same way:
 *
 * <pre>{@code
 * Task task = Task.of("render", Resources.cores(2).memoryGib(4)).withLimit("licences", 1);
 * Job job = Job.batch("film", TaskGroup.of("frames", 100, task)).withPriority(70).afterSuccessOf("assets");
 * }</pre>
 *
 * <p>Groups without update or reschedule policies get the defaults of the job type, however the job was built.
 *
 * @param key identity
 * @param name display name
 * @param priority 1..100, 50 by default
 * @param allAtOnce whether a plan for this job is committed completely or not at all
 * @param datacenters globs with {@code *}; at least one
 * @param meta its {@link #labels}, and the spelling of {@code coordination}, by which JSON carries that
 * @param multiregion null for a job of one region; an interpolated copy keeps the block
 * @param opaque fields that Steppe does not read
 * @param nodePool pool of the nodes that it may run on; {@code all} = every node
 * @param lineage whether it is a periodic or parameterized parent, or the child of one
 * @param coordination the jobs that it awaits, its reaction to a lost member, and its topology
 */
@SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of embedders.
public record Job(
        JobKey key,
        String name,
        int priority,
        boolean allAtOnce,
        List<String> datacenters,
        List<Constraint> constraints,
        SortedMap<String, String> meta,
        List<TaskGroup> groups,
        @Nullable Multiregion multiregion,
        Opaque opaque,
        JobType type,
        String nodePool,
        Preferences preferences,
        Lineage lineage,
        @JsonIgnore Coordination coordination) {
    /** Pool of nodes and jobs that name none. */
    public static final String DEFAULT_POOL = "default";

    /** The pool that contains every node. */
    public static final String ALL_POOL = "all";

    /**
     * The constructor for readers of stored jobs. Takes ordered copies. A setting that {@code meta} spells overrides
     * that of {@code coordination}; null stands for {@link Coordination#NONE}.
     */
    public Job(
            JobKey key,
            String name,
            int priority,
            boolean allAtOnce,
            List<String> datacenters,
            List<Constraint> constraints,
            SortedMap<String, String> meta,
            List<TaskGroup> groups,
            @Nullable Multiregion multiregion,
            Opaque opaque,
            JobType type,
            String nodePool,
            Preferences preferences,
            Lineage lineage,
            @Nullable Coordination coordination) {
        this.key = Required.value("Job.key", key);
        this.name = Required.value("Job.name", name);
        this.opaque = Required.value("Job.opaque", opaque);
        this.type = Required.value("Job.type", type);
        this.nodePool = Required.value("Job.nodePool", nodePool);
        this.preferences = Required.value("Job.preferences", preferences);
        this.lineage = Required.value("Job.lineage", lineage);
        this.priority = priority;
        this.allAtOnce = allAtOnce;
        this.multiregion = multiregion;
        this.datacenters = Required.list("Job.datacenters", datacenters);
        this.constraints = Required.list("Job.constraints", constraints);
        Coordination own = coordination == null ? Coordination.NONE : coordination;
        Meta settings = own.addedTo(SpecSettings.JOB.read("Job.meta", meta));
        this.meta = settings;
        this.coordination = own.orThatOf(settings);
        this.groups = TypeDefaults.of(type, Required.list("Job.groups", groups));
    }

    /**
     * A job with the coordination that {@code meta} spells.
     *
     * @deprecated use {@link #of} or {@link #batch}, and the methods {@code with…}
     */
    @Deprecated(since = "1.1")
    public Job(
            JobKey key,
            String name,
            int priority,
            boolean allAtOnce,
            List<String> datacenters,
            List<Constraint> constraints,
            SortedMap<String, String> meta,
            List<TaskGroup> groups,
            @Nullable Multiregion multiregion,
            Opaque opaque,
            JobType type,
            String nodePool,
            Preferences preferences,
            Lineage lineage) {
        this(
                key,
                name,
                priority,
                allAtOnce,
                datacenters,
                constraints,
                meta,
                groups,
                multiregion,
                opaque,
                type,
                nodePool,
                preferences,
                lineage,
                null);
    }

    /**
     * A service in the default pool, without preferences.
     *
     * @deprecated use {@link #of} or {@link #batch}, and the methods {@code with…}
     */
    @Deprecated(since = "1.1")
    public Job(
            JobKey key,
            String name,
            int priority,
            boolean allAtOnce,
            List<String> datacenters,
            List<Constraint> constraints,
            SortedMap<String, String> meta,
            List<TaskGroup> groups,
            @Nullable Multiregion multiregion,
            Opaque opaque) {
        this(
                key,
                name,
                priority,
                allAtOnce,
                datacenters,
                constraints,
                meta,
                groups,
                multiregion,
                opaque,
                JobType.SERVICE,
                DEFAULT_POOL,
                Preferences.NONE,
                Lineage.NONE);
    }

    /** A job of one region in every datacenter with priority 50, like a job file that omits everything else. */
    public static Job of(String id, TaskGroup... groups) {
        return new Job(
                JobKey.of(id),
                id,
                50,
                false,
                List.of("*"),
                List.of(),
                new TreeMap<>(),
                List.of(groups),
                null,
                Opaque.NONE);
    }

    /** The group called {@code group}. */
    public Optional<TaskGroup> group(String group) {
        for (int i = 0; i < groups.size(); i++) { // called for each row of each plan: an iterator would be garbage
            TaskGroup taskGroup = groups.get(i);
            if (taskGroup.name().equals(group)) {
                return Optional.of(taskGroup);
            }
        }
        return Optional.empty();
    }

    /** Sum of the counts of all groups. */
    public int totalCount() {
        int count = 0;
        for (int i = 0; i < groups.size(); i++) {
            count = Math.addExact(count, groups.get(i).count());
        }
        return count;
    }

    /** A job like that of {@link #of}, for work that ends: each allocation runs until it succeeds. */
    public static Job batch(String id, TaskGroup... groups) {
        return of(id, groups).withType(JobType.BATCH);
    }

    /** The same job under another key and name. Shares everything else, see {@link #isLike}. */
    public Job named(JobKey newKey, String newName) {
        return toBuilder().key(newKey).name(newName).build();
    }

    /**
     * Another job of the same template, see {@link #hasTemplateOf}. It shares as much as it can with this job, and has
     * its coordination except for what {@code newMeta} spells.
     */
    public Job instance(JobKey newKey, String newName, SortedMap<String, String> newMeta) {
        return instance(newKey, newName, settings().withEntries("Job.meta", newMeta), coordination);
    }

    /**
     * Like {@link #instance(JobKey, String, SortedMap)}, for readers of bytes and documents: the job has only the
     * coordination that {@code wholeMeta} spells.
     */
    @Internal
    @SuppressWarnings("ReferenceEquality") // Only saves reading the same spelling again.
    public Job instanceAsSpelled(JobKey newKey, String newName, SortedMap<String, String> wholeMeta) {
        return instance(
                newKey,
                newName,
                SpecSettings.JOB.read("Job.meta", wholeMeta),
                wholeMeta == meta ? coordination : Coordination.NONE);
    }

    @SuppressWarnings("ReferenceEquality") // Only another object is worth replacing.
    private Job instance(JobKey newKey, String newName, Meta newMeta, Coordination inherited) {
        boolean isNeighbour =
                newKey.namespace() != key.namespace() && newKey.namespace().equals(key.namespace());
        return new Job(
                isNeighbour ? new JobKey(key.namespace(), newKey.id()) : newKey,
                newName,
                priority,
                allAtOnce,
                datacenters,
                constraints,
                newMeta.sharingKeys(settings()),
                groups,
                multiregion,
                opaque,
                type,
                nodePool,
                preferences,
                lineage,
                inherited);
    }

    /** The job without {@linkplain #hasTemplateOf its own fields}: equal for all jobs that could share a template. */
    @Internal
    public Job template(JobKey anyKey) {
        return instanceAsSpelled(anyKey, "", Collections.emptySortedMap())
                .withOpaqueAndLineage(Opaque.NONE, Lineage.NONE);
    }

    /** Whether the jobs have one template, and are known to differ at most in key and name. */
    @SuppressWarnings("ReferenceEquality") // Comparing the values would cost what this saves.
    public boolean isLike(Job other) {
        return hasTemplateOf(other) && lineage == other.lineage && opaque == other.opaque && meta.equals(other.meta);
    }

    /**
     * Whether the jobs have the same <em>job template</em>, which has nothing to do with the templates of tasks: they
     * are known to differ at most in their own fields: key, name, meta, coordination, lineage and {@code opaque}, which
     * has the payload of a dispatch. Such jobs share the objects that hold the rest; jobs that were built one by one
     * may be equal without sharing them. O(1).
     */
    @SuppressWarnings("ReferenceEquality") // Comparing the values would cost what this saves.
    public boolean hasTemplateOf(Job other) {
        return groups == other.groups
                && constraints == other.constraints
                && datacenters == other.datacenters
                && preferences == other.preferences
                && multiregion == other.multiregion
                && type == other.type
                && priority == other.priority
                && allAtOnce == other.allAtOnce
                && nodePool.equals(other.nodePool);
    }

    /** The same job with another priority, 1..100. */
    public Job withPriority(int newPriority) {
        return toBuilder().priority(newPriority).build();
    }

    /** The same job with other groups. */
    public Job withGroups(List<TaskGroup> newGroups) {
        return toBuilder().groups(newGroups).build();
    }

    /** The same job with another region block. */
    public Job withMultiregion(@Nullable Multiregion newMultiregion) {
        return toBuilder().multiregion(newMultiregion).build();
    }

    /** The same job in other datacenters and with other {@linkplain #withMeta labels}. */
    public Job withPlace(List<String> newDatacenters, SortedMap<String, String> newMeta) {
        return toBuilder().datacenters(newDatacenters).meta(newMeta).build();
    }

    /** The same job on the nodes of another pool. */
    public Job withNodePool(String newNodePool) {
        return toBuilder().nodePool(newNodePool).build();
    }

    /** The same job under other conditions. */
    public Job withConstraints(List<Constraint> newConstraints) {
        return toBuilder().constraints(newConstraints).build();
    }

    /**
     * The same job of another type. Policies that were set explicitly stay; the others become the defaults of the new
     * type.
     */
    public Job withType(JobType newType) {
        return toBuilder().type(newType).build();
    }

    /**
     * Whether its versions are rolled out by deployments. Work that ends by itself is not, and a parent only launches
     * children.
     */
    public boolean hasDeployments() {
        return !type.runsToCompletion() && !lineage.isParent();
    }

    /**
     * Whether its allocations are placed and evicted as one unit ({@code engine/docs/jobs/all-at-once.md}). The
     * allocations of a job that runs on every node come and go with their nodes, even if its plans are all-at-once.
     */
    public boolean isGang() {
        return allAtOnce && !type.isOnEveryNode();
    }

    /** Whether it stores a task of {@code Engine.tasks()}: one allocation with a handler, an input and a result. */
    @Internal
    public boolean hasHandler() {
        return !settings().valueOf(SpecSettings.HANDLER).isEmpty();
    }

    /** Whether it stands for many waiting tasks with a handler. Only the engine makes such a job. */
    @Internal
    public boolean holdsTasks() {
        return groups.size() == 1 && groups.get(0).count() > 1 && hasHandler();
    }

    /** Replaces opaque fields and lineage in one copy, because this is done for each job that is launched or loaded. */
    @Internal
    public Job withOpaqueAndLineage(Opaque newOpaque, Lineage newLineage) {
        return toBuilder().opaque(newOpaque).lineage(newLineage).build();
    }

    /** The same job with other parents or children. */
    public Job withLineage(Lineage newLineage) {
        return toBuilder().lineage(newLineage).build();
    }

    /**
     * The same batch job, which also waits until these jobs of its namespace have {@linkplain Dependency#SUCCESS
     * succeeded}.
     */
    public Job afterSuccessOf(String... ids) {
        return Dependency.SUCCESS.addTo(this, ids);
    }

    /** The same batch job, which also waits until these jobs of its namespace have ended in any way. */
    public Job afterEndOf(String... ids) {
        return Dependency.END.addTo(this, ids);
    }

    /** The same job with exactly these dependencies, this reaction to a lost member and this topology. */
    public Job withCoordination(Coordination newCoordination) {
        return toBuilder().coordination(newCoordination).build();
    }

    /** Its meta without the spelling of its coordination. */
    public SortedMap<String, String> labels() {
        return settings().labels();
    }

    /** Its labels and optional fields. */
    @Internal
    public Meta settings() {
        return (Meta) meta;
    }

    /** The same job with exactly these labels and optional fields. */
    @Internal
    public Job withSettings(Meta settings) {
        return instanceAsSpelled(key, name, settings);
    }

    /** The same job in another namespace or with another id. Its name stays. */
    public Job withKey(JobKey newKey) {
        return toBuilder().key(newKey).build();
    }

    /** The same job with another display name. */
    public Job withName(String newName) {
        return toBuilder().name(newName).build();
    }

    /** The same job, which is or is not a {@linkplain #isGang gang}. */
    public Job withAllAtOnce(boolean isAllAtOnce) {
        return toBuilder().allAtOnce(isAllAtOnce).build();
    }

    /** The same gang with another reaction to a lost member, whatever its meta spells so far. */
    public Job withMemberLoss(MemberLoss reaction) {
        return toBuilder().onMemberLoss(reaction).build();
    }

    /** The same gang with another topology, whatever its meta spells so far. */
    public Job withTopology(Topology newTopology) {
        return toBuilder().topology(newTopology).build();
    }

    /** The same job in other datacenters. */
    public Job withDatacenters(List<String> newDatacenters) {
        return toBuilder().datacenters(newDatacenters).build();
    }

    /** The same job with other labels. The coordination stays, except for what {@code newMeta} spells anew. */
    public Job withMeta(SortedMap<String, String> newMeta) {
        return toBuilder().meta(newMeta).build();
    }

    /** The same job with other affinities and spreads. */
    public Job withPreferences(Preferences newPreferences) {
        return toBuilder().preferences(newPreferences).build();
    }

    /** The same job with other fields that Steppe does not read. */
    public Job withOpaque(Opaque newOpaque) {
        return toBuilder().opaque(newOpaque).build();
    }

    /**
     * A builder that starts with the components of this record.
     *
     * @deprecated each component has a {@code with…} method of {@link Job}
     */
    @Deprecated(since = "1.1")
    public Builder toBuilder() {
        return new Builder(this);
    }

    /**
     * Builds a job. Used by one thread.
     *
     * @deprecated each component has a {@code with…} method of {@link Job}
     */
    @Deprecated(since = "1.1")
    public static final class Builder {
        private JobKey key;
        private String name;
        private int priority;
        private boolean allAtOnce;
        private List<String> datacenters;
        private List<Constraint> constraints;
        private Meta meta;
        private List<TaskGroup> groups;
        private @Nullable Multiregion multiregion;
        private Opaque opaque;
        private JobType type;
        private String nodePool;
        private Preferences preferences;
        private Lineage lineage;
        private Coordination coordination;

        private Builder(Job start) {
            key = start.key;
            name = start.name;
            priority = start.priority;
            allAtOnce = start.allAtOnce;
            datacenters = start.datacenters;
            constraints = start.constraints;
            meta = start.settings();
            groups = start.groups;
            multiregion = start.multiregion;
            opaque = start.opaque;
            type = start.type;
            nodePool = start.nodePool;
            preferences = start.preferences;
            lineage = start.lineage;
            coordination = start.coordination;
        }

        public Builder key(JobKey value) {
            key = value;
            return this;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        public Builder priority(int value) {
            priority = value;
            return this;
        }

        public Builder allAtOnce(boolean value) {
            allAtOnce = value;
            return this;
        }

        public Builder datacenters(List<String> value) {
            datacenters = value;
            return this;
        }

        public Builder constraints(List<Constraint> value) {
            constraints = value;
            return this;
        }

        /** Replaces the labels. The coordination stays, except for what {@code value} spells anew. */
        public Builder meta(SortedMap<String, String> value) {
            meta = meta.withEntries("Job.meta", value);
            return this;
        }

        /** Also replaces what the meta spells so far. The job must be all-at-once. */
        public Builder onMemberLoss(MemberLoss value) {
            coordination = coordination.with(value);
            meta(OrderedCopy.with(meta, MemberLoss.META_KEY, value.text()));
            return this;
        }

        /** Also replaces what the meta spells so far. The job must be all-at-once. */
        public Builder topology(Topology value) {
            coordination = coordination.with(value);
            meta = meta.with(SpecSettings.TOPOLOGY_REQUIRE, "").with(SpecSettings.TOPOLOGY_PREFER, "");
            return this;
        }

        /** Also replaces what the meta spells so far. */
        public Builder coordination(Coordination value) {
            if (!Coordination.NONE.orThatOf(meta).equals(Required.value("Job.coordination", value))) {
                meta(meta.labels());
            }
            coordination = value;
            return this;
        }

        public Builder groups(List<TaskGroup> value) {
            groups = value;
            return this;
        }

        public Builder multiregion(@Nullable Multiregion value) {
            multiregion = value;
            return this;
        }

        public Builder opaque(Opaque value) {
            opaque = value;
            return this;
        }

        public Builder type(JobType value) {
            type = value;
            return this;
        }

        public Builder nodePool(String value) {
            nodePool = value;
            return this;
        }

        public Builder preferences(Preferences value) {
            preferences = value;
            return this;
        }

        public Builder lineage(Lineage value) {
            lineage = value;
            return this;
        }

        public Job build() {
            return new Job(
                    key,
                    name,
                    priority,
                    allAtOnce,
                    datacenters,
                    constraints,
                    meta,
                    groups,
                    multiregion,
                    opaque,
                    type,
                    nodePool,
                    preferences,
                    lineage,
                    coordination);
        }
    }
}
