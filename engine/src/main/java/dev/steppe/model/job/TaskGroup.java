package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Tasks that are placed together, {@code count} times. Begin with {@link #of}, as {@link Job} shows.
 *
 * @param name unique in its job
 * @param count how many allocations; in a multi-region job 0 means "the region's count"
 * @param update how it is updated to a new version
 * @param diskMb disk of each allocation, MiB
 * @param meta its {@link #labels}, and the spelling of {@code scoresDisk} and {@code maxLosses}, by which JSON carries
 *     them
 * @param opaque fields that Steppe does not interpret; a change is a destructive update
 * @param loose the in-place fields: like {@code opaque}, but a change restarts nothing; for example {@code Services}
 * @param scoresDisk whether disk counts in the fullness of a node, like CPU and memory
 * @param maxLosses after so many losses of started work, an allocation name is not placed again; 0 = unbounded
 *     ({@code engine/docs/jobs/rescheduling.md#bounding-losses})
 */
@SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of embedders.
public record TaskGroup(
        String name,
        int count,
        List<Constraint> constraints,
        List<Task> tasks,
        Update update,
        int diskMb,
        SortedMap<String, String> meta,
        Opaque opaque,
        Opaque loose,
        Preferences preferences,
        GroupPolicies policies,
        GroupNeeds needs,
        @JsonIgnore boolean scoresDisk,
        @JsonIgnore int maxLosses) {
    private static final Span[] SPANS = Span.values();

    /**
     * The constructor for readers of stored jobs. Takes ordered copies. What {@code meta} spells overrides
     * {@code scoresDisk} and {@code maxLosses}.
     */
    public TaskGroup(
            String name,
            int count,
            List<Constraint> constraints,
            List<Task> tasks,
            Update update,
            int diskMb,
            SortedMap<String, String> meta,
            Opaque opaque,
            Opaque loose,
            Preferences preferences,
            GroupPolicies policies,
            GroupNeeds needs,
            boolean scoresDisk,
            int maxLosses) {
        this.name = Required.value("TaskGroup.name", name);
        this.update = Required.value("TaskGroup.update", update);
        this.opaque = Required.value("TaskGroup.opaque", opaque);
        this.loose = Required.value("TaskGroup.loose", loose);
        this.preferences = Required.value("TaskGroup.preferences", preferences);
        this.policies = Required.value("TaskGroup.policies", policies);
        this.needs = Required.value("TaskGroup.needs", needs);
        this.count = count;
        this.diskMb = diskMb;
        this.constraints = Required.list("TaskGroup.constraints", constraints);
        this.tasks = Required.list("TaskGroup.tasks", tasks);
        Meta settings = SpecSettings.GROUP.read("TaskGroup.meta", meta);
        if (maxLosses != 0) { // Most groups need no box.
            settings = settings.withComponent(SpecSettings.MAX_LOSSES, maxLosses);
        }
        settings = settings.withComponent(SpecSettings.SCORES_DISK, scoresDisk);
        this.meta = settings;
        this.maxLosses = settings.valueOf(SpecSettings.MAX_LOSSES);
        this.scoresDisk = settings.valueOf(SpecSettings.SCORES_DISK);
    }

    /**
     * A group whose disk is scored, and whose losses are bounded, only if {@code meta} spells that.
     *
     * @deprecated use {@link #of} and the methods {@code with…}
     */
    @Deprecated(since = "1.1")
    public TaskGroup(
            String name,
            int count,
            List<Constraint> constraints,
            List<Task> tasks,
            Update update,
            int diskMb,
            SortedMap<String, String> meta,
            Opaque opaque,
            Opaque loose,
            Preferences preferences,
            GroupPolicies policies,
            GroupNeeds needs) {
        this(
                name,
                count,
                constraints,
                tasks,
                update,
                diskMb,
                meta,
                opaque,
                loose,
                preferences,
                policies,
                needs,
                false,
                0);
    }

    /**
     * A group with the default policies of its job's type, no preferences, and no requirements besides resources.
     *
     * @deprecated use {@link #of} and the methods {@code with…}
     */
    @Deprecated(since = "1.1")
    public TaskGroup(
            String name,
            int count,
            List<Constraint> constraints,
            List<Task> tasks,
            Update update,
            int diskMb,
            SortedMap<String, String> meta,
            Opaque opaque) {
        this(
                name,
                count,
                constraints,
                tasks,
                update,
                diskMb,
                meta,
                opaque,
                Opaque.NONE,
                Preferences.NONE,
                TypeDefaults.POLICIES,
                GroupNeeds.NONE);
    }

    /** A group with 300 MiB of disk and the defaults of its job's type, like a job file that omits everything else. */
    public static TaskGroup of(String name, int count, Task... tasks) {
        return new TaskGroup(
                name, count, List.of(), List.of(tasks), TypeDefaults.UPDATE, 300, new TreeMap<>(), Opaque.NONE);
    }

    /**
     * Resources of one allocation: the maximum over the phases of its tasks
     * ({@code engine/docs/reference/feasibility.md#resources-of-a-group}) plus the group's disk. Reserved cores are not
     * included: their MHz depend on the node.
     */
    public Resources resources() {
        long cpuMhz = 0;
        long memoryMb = 0;
        for (Span span : SPANS) { // Computed without intermediate objects: called for every row of every plan.
            long spanCpuMhz = 0;
            long spanMemoryMb = 0;
            for (int i = 0; i < tasks.size(); i++) {
                Task task = tasks.get(i);
                if (span.has(task)) {
                    spanCpuMhz += task.cpuMhz();
                    spanMemoryMb += (long) task.memoryMb() + task.needs().secretsMb();
                }
            }
            cpuMhz = Math.max(cpuMhz, spanCpuMhz);
            memoryMb = Math.max(memoryMb, spanMemoryMb);
        }
        return new Resources(Math.toIntExact(cpuMhz), Math.toIntExact(memoryMb), diskMb);
    }

    /**
     * The resources of one allocation.
     *
     * @deprecated use {@link #resources}
     */
    @Deprecated
    public Resources ask() {
        return resources();
    }

    /** Phases of a group during which the same tasks run. */
    private enum Span {
        BEFORE,
        MAIN,
        AFTER;

        private boolean has(Task task) {
            return switch (task.life().phase()) {
                case PRESTART -> this == BEFORE || (this == MAIN && task.life().sidecar());
                case MAIN, POSTSTART -> this == MAIN;
                case POSTSTOP -> this == AFTER;
            };
        }
    }

    /** The same group with another count. */
    public TaskGroup withCount(int newCount) {
        return toBuilder().count(newCount).build();
    }

    /** The same group with other tasks. */
    public TaskGroup withTasks(List<Task> newTasks) {
        return toBuilder().tasks(newTasks).build();
    }

    /** The same group with other constraints. */
    public TaskGroup withConstraints(List<Constraint> newConstraints) {
        return toBuilder().constraints(newConstraints).build();
    }

    /** The same group with another update policy. */
    public TaskGroup withUpdate(Update newUpdate) {
        return toBuilder().update(newUpdate).build();
    }

    /**
     * The same group, which also prefers to be spread evenly over the values of {@code attribute}, such as
     * {@code ${node.datacenter}}; with weight 50, the default of job files.
     */
    public TaskGroup withSpread(String attribute) {
        List<Spread> spreads = new ArrayList<>(preferences.spreads());
        spreads.add(new Spread(attribute, 50, List.of()));
        return toBuilder()
                .preferences(new Preferences(preferences.affinities(), spreads))
                .build();
    }

    /**
     * The same group, which also prefers nodes that meet {@code condition}, or avoids them if the weight is negative.
     */
    public TaskGroup withAffinity(Constraint condition, int weight) {
        List<Affinity> affinities = new ArrayList<>(preferences.affinities());
        affinities.add(new Affinity(condition, weight));
        return toBuilder()
                .preferences(new Preferences(affinities, preferences.spreads()))
                .build();
    }

    /** The same group with another policy for failed allocations. */
    public TaskGroup withReschedule(Reschedule newReschedule) {
        return toBuilder().policies(policies.withReschedule(newReschedule)).build();
    }

    /** The same group with other preferences, policies and requirements. */
    public TaskGroup with(Preferences newPreferences, GroupPolicies newPolicies, GroupNeeds newNeeds) {
        return toBuilder()
                .preferences(newPreferences)
                .policies(newPolicies)
                .needs(newNeeds)
                .build();
    }

    /** The named amounts that one allocation needs of its node: of each, the maximum over the phases of its tasks. */
    public NamedAmounts amounts() {
        return largestPhase(Task::amounts);
    }

    /** How much of each limit of the region one allocation holds: the maximum over the phases of its tasks. */
    public NamedAmounts limits() {
        return largestPhase(Task::limits);
    }

    /** Allocates nothing unless several tasks have amounts. */
    private NamedAmounts largestPhase(Function<Task, NamedAmounts> ofTask) {
        if (tasks.size() == 1) {
            return ofTask.apply(tasks.get(0));
        }
        NamedAmounts largest = NamedAmounts.NONE;
        for (Span span : SPANS) {
            NamedAmounts sum = NamedAmounts.NONE;
            for (int i = 0; i < tasks.size(); i++) {
                sum = span.has(tasks.get(i)) ? sum.plus(ofTask.apply(tasks.get(i))) : sum;
            }
            largest = largest.max(sum);
        }
        return largest;
    }

    /** Its meta without the spelling of {@link #scoresDisk} and {@link #maxLosses}. */
    public SortedMap<String, String> labels() {
        return settings().labels();
    }

    /** Its labels and optional fields. */
    @Internal
    public Meta settings() {
        return (Meta) meta;
    }

    /** The same group with exactly these labels and optional fields. */
    @Internal
    public TaskGroup withSettings(Meta settings) {
        return new TaskGroup(
                name,
                count,
                constraints,
                tasks,
                update,
                diskMb,
                settings,
                opaque,
                loose,
                preferences,
                policies,
                needs,
                false,
                0);
    }

    /** The same group with so much disk, in MiB, which {@linkplain #scoresDisk counts in the score}. */
    public TaskGroup withScoredDisk(int newDiskMb) {
        return toBuilder().diskMb(newDiskMb).scoresDisk(true).build();
    }

    /**
     * The same group with a time limit for each of its batch or sysbatch allocations, in whole milliseconds. Zero
     * removes the limit.
     *
     * @throws IllegalArgumentException if the limit is not zero, and below a millisecond
     */
    public TaskGroup withMaxRunDuration(Duration limit) {
        long limitMs = Required.value("limit", limit).toMillis();
        if (limitMs <= 0 && !limit.isZero()) {
            throw new IllegalArgumentException(
                    "the time limit of group " + name + " is " + limit + "; give it 1 ms or more, or zero for none");
        }
        GroupPolicies limited = new GroupPolicies(
                policies.reschedule(), policies.migrate(), policies.disconnect(), limitMs, policies.scaling());
        return toBuilder().policies(limited).build();
    }

    /** The same group with another {@link #maxLosses}. */
    public TaskGroup withMaxLosses(int newMaxLosses) {
        return toBuilder().maxLosses(newMaxLosses).build();
    }

    /** The same group with another name. */
    public TaskGroup withName(String newName) {
        return toBuilder().name(newName).build();
    }

    /** The same group with so much disk for each allocation, in MiB. */
    public TaskGroup withDiskMb(int newDiskMb) {
        return toBuilder().diskMb(newDiskMb).build();
    }

    /** The same group, whose disk does or does not count in the score, whatever its meta spells so far. */
    public TaskGroup withScoresDisk(boolean isScored) {
        return toBuilder().scoresDisk(isScored).build();
    }

    /**
     * The same group with other labels. A scored disk and a bound on losses stay, unless {@code newMeta} spells them
     * anew.
     */
    public TaskGroup withMeta(SortedMap<String, String> newMeta) {
        return toBuilder().meta(newMeta).build();
    }

    /** The same group with exactly these affinities and spreads. */
    public TaskGroup withPreferences(Preferences newPreferences) {
        return toBuilder().preferences(newPreferences).build();
    }

    /** The same group with other policies for failures, drains, disconnects, its time limit and scaling. */
    public TaskGroup withPolicies(GroupPolicies newPolicies) {
        return toBuilder().policies(newPolicies).build();
    }

    /** The same group with other networks and volumes. */
    public TaskGroup withNeeds(GroupNeeds newNeeds) {
        return toBuilder().needs(newNeeds).build();
    }

    /** The same group with other uninterpreted fields whose change replaces its allocations. */
    public TaskGroup withOpaque(Opaque newOpaque) {
        return toBuilder().opaque(newOpaque).build();
    }

    /** The same group with other uninterpreted fields that can change in place. */
    public TaskGroup withLoose(Opaque newLoose) {
        return toBuilder().loose(newLoose).build();
    }

    /**
     * A builder that starts with the components of this record.
     *
     * @deprecated each component has a {@code with…} method of {@link TaskGroup}
     */
    @Deprecated(since = "1.1")
    public Builder toBuilder() {
        return new Builder(this);
    }

    /**
     * Builds a group. Used by one thread.
     *
     * @deprecated each component has a {@code with…} method of {@link TaskGroup}
     */
    @Deprecated(since = "1.1")
    public static final class Builder {
        private String name;
        private int count;
        private List<Constraint> constraints;
        private List<Task> tasks;
        private Update update;
        private int diskMb;
        private Meta meta;
        private Opaque opaque;
        private Opaque loose;
        private Preferences preferences;
        private GroupPolicies policies;
        private GroupNeeds needs;
        private boolean scoresDisk;
        private int maxLosses;

        private Builder(TaskGroup start) {
            name = start.name;
            count = start.count;
            constraints = start.constraints;
            tasks = start.tasks;
            update = start.update;
            diskMb = start.diskMb;
            meta = start.settings();
            opaque = start.opaque;
            loose = start.loose;
            preferences = start.preferences;
            policies = start.policies;
            needs = start.needs;
            scoresDisk = start.scoresDisk;
            maxLosses = start.maxLosses;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        public Builder count(int value) {
            count = value;
            return this;
        }

        public Builder constraints(List<Constraint> value) {
            constraints = value;
            return this;
        }

        public Builder tasks(List<Task> value) {
            tasks = value;
            return this;
        }

        public Builder update(Update value) {
            update = value;
            return this;
        }

        public Builder diskMb(int value) {
            diskMb = value;
            return this;
        }

        /** Replaces the labels. A scored disk and a bound on losses stay, unless {@code value} spells them anew. */
        public Builder meta(SortedMap<String, String> value) {
            meta = meta.withEntries("TaskGroup.meta", value);
            return this;
        }

        public Builder opaque(Opaque value) {
            opaque = value;
            return this;
        }

        public Builder loose(Opaque value) {
            loose = value;
            return this;
        }

        public Builder preferences(Preferences value) {
            preferences = value;
            return this;
        }

        public Builder policies(GroupPolicies value) {
            policies = value;
            return this;
        }

        public Builder needs(GroupNeeds value) {
            needs = value;
            return this;
        }

        /** Also replaces what the meta spells so far. */
        public Builder scoresDisk(boolean value) {
            meta = meta.clearedFor(SpecSettings.SCORES_DISK, value);
            scoresDisk = value;
            return this;
        }

        /** Also replaces what the meta spells so far. */
        public Builder maxLosses(int value) {
            meta = meta.valueOf(SpecSettings.MAX_LOSSES) == value ? meta : meta.with(SpecSettings.MAX_LOSSES, 0);
            maxLosses = value;
            return this;
        }

        public TaskGroup build() {
            return new TaskGroup(
                    name,
                    count,
                    constraints,
                    tasks,
                    update,
                    diskMb,
                    meta,
                    opaque,
                    loose,
                    preferences,
                    policies,
                    needs,
                    scoresDisk,
                    maxLosses);
        }
    }
}
