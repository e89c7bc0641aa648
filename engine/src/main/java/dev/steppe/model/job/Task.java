package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One process of a group; all tasks of a group run on the same node. Begin with {@link #of(String, Resources)}, as
 * {@link Job} shows.
 *
 * @param name unique in its group
 * @param driver task driver, which a node that reports drivers must have; empty for a task that a program of yours runs
 * @param cpuMhz 1 and up; 0 if it reserves whole cores
 * @param memoryMb 10 and up
 * @param env environment of the process; a change is a destructive update
 * @param meta its {@link #labels}, and the spelling of its amounts and limits, by which JSON carries them
 * @param opaque fields that Steppe does not interpret, such as {@code Config}; a change is a destructive update
 * @param loose the in-place fields: like {@code opaque}, but a change restarts nothing; for example {@code Services}
 * @param amounts the {@linkplain NamedAmounts named amounts} that it needs of its node
 * @param limits what it holds of the limits of the region
 */
@SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of embedders.
public record Task(
        String name,
        String driver,
        int cpuMhz,
        int memoryMb,
        List<Constraint> constraints,
        SortedMap<String, String> env,
        SortedMap<String, String> meta,
        Opaque opaque,
        Opaque loose,
        List<Affinity> affinities,
        TaskNeeds needs,
        TaskLife life,
        @JsonIgnore NamedAmounts amounts,
        @JsonIgnore NamedAmounts limits) {
    /**
     * The constructor for readers of stored jobs. Takes ordered copies. An amount or limit that {@code meta} spells
     * overrides the one given; null gives none.
     */
    public Task(
            String name,
            String driver,
            int cpuMhz,
            int memoryMb,
            List<Constraint> constraints,
            SortedMap<String, String> env,
            SortedMap<String, String> meta,
            Opaque opaque,
            Opaque loose,
            List<Affinity> affinities,
            TaskNeeds needs,
            TaskLife life,
            @Nullable NamedAmounts amounts,
            @Nullable NamedAmounts limits) {
        this.name = Required.value("Task.name", name);
        this.driver = Required.value("Task.driver", driver);
        this.opaque = Required.value("Task.opaque", opaque);
        this.loose = Required.value("Task.loose", loose);
        this.needs = Required.value("Task.needs", needs);
        this.life = Required.value("Task.life", life);
        this.cpuMhz = cpuMhz;
        this.memoryMb = memoryMb;
        this.constraints = Required.list("Task.constraints", constraints);
        this.env = Required.map("Task.env", env);
        Meta settings = SpecSettings.TASK
                .read("Task.meta", meta)
                .withComponent(SpecSettings.AMOUNTS, amounts == null ? NamedAmounts.NONE : amounts)
                .withComponent(SpecSettings.LIMITS, limits == null ? NamedAmounts.NONE : limits);
        this.meta = settings;
        this.amounts = settings.valueOf(SpecSettings.AMOUNTS);
        this.limits = settings.valueOf(SpecSettings.LIMITS);
        this.affinities = Required.list("Task.affinities", affinities);
    }

    /**
     * A task with the amounts and limits that {@code meta} spells.
     *
     * @deprecated use {@link #of(String, String, Resources)} and the methods {@code with…}
     */
    @Deprecated(since = "1.1")
    public Task(
            String name,
            String driver,
            int cpuMhz,
            int memoryMb,
            List<Constraint> constraints,
            SortedMap<String, String> env,
            SortedMap<String, String> meta,
            Opaque opaque,
            Opaque loose,
            List<Affinity> affinities,
            TaskNeeds needs,
            TaskLife life) {
        this(
                name,
                driver,
                cpuMhz,
                memoryMb,
                constraints,
                env,
                meta,
                opaque,
                loose,
                affinities,
                needs,
                life,
                null,
                null);
    }

    /**
     * A main task without special requirements.
     *
     * @deprecated use {@link #of(String, String, Resources)} and the methods {@code with…}
     */
    @Deprecated(since = "1.1")
    public Task(
            String name,
            String driver,
            int cpuMhz,
            int memoryMb,
            List<Constraint> constraints,
            SortedMap<String, String> env,
            SortedMap<String, String> meta,
            Opaque opaque) {
        this(
                name,
                driver,
                cpuMhz,
                memoryMb,
                constraints,
                env,
                meta,
                opaque,
                Opaque.NONE,
                List.of(),
                TaskNeeds.NONE,
                TaskLife.MAIN);
    }

    /**
     * A task that a worker of yours runs, and that needs no driver. It fits only nodes that report no drivers, so it is
     * never placed on Steppe's own clients.
     *
     * @param amounts such as {@code Resources.cores(0.5).memoryMib(256)}; without disk, which belongs to the group
     */
    public static Task of(String name, Resources amounts) {
        return of(name, "", amounts);
    }

    /** A task for a driver, without conditions, environment or meta. */
    public static Task of(String name, String driver, int cpuMhz, int memoryMb) {
        return new Task(name, driver, cpuMhz, memoryMb, List.of(), new TreeMap<>(), new TreeMap<>(), Opaque.NONE);
    }

    /**
     * A task for a driver, with amounts that name their unit: {@code Resources.cores(0.5).memoryMib(256)}. They have no
     * disk, which belongs to the group.
     */
    public static Task of(String name, String driver, Resources amounts) {
        if (Required.value("amounts", amounts).diskMb() != 0) {
            throw new IllegalArgumentException(
                    "task " + name + " requests disk, which only its group can: use withDiskMb(…) of the group");
        }
        return of(name, driver, amounts.cpuMhz(), amounts.memoryMb());
    }

    /** The same task with other requirements and lifecycle. */
    public Task with(TaskNeeds newNeeds, TaskLife newLife) {
        return toBuilder().needs(newNeeds).life(newLife).build();
    }

    /** The same task with other constraints. */
    public Task withConstraints(List<Constraint> newConstraints) {
        return toBuilder().constraints(newConstraints).build();
    }

    /** The same task with another environment. */
    public Task withEnv(SortedMap<String, String> newEnv) {
        return toBuilder().env(newEnv).build();
    }

    /** Its meta without the spelling of amounts and limits. */
    public SortedMap<String, String> labels() {
        return settings().labels();
    }

    /** Its labels and optional fields. */
    @Internal
    public Meta settings() {
        return (Meta) meta;
    }

    /** The same task with exactly these labels and optional fields. */
    @Internal
    public Task withSettings(Meta settings) {
        return new Task(
                name,
                driver,
                cpuMhz,
                memoryMb,
                constraints,
                env,
                settings,
                opaque,
                loose,
                affinities,
                needs,
                life,
                null,
                null);
    }

    /** The same task, which needs so much of a {@linkplain NamedAmounts named amount} of its node; 0 = nothing. */
    public Task withAmount(String amountName, long amount) {
        return withMeta(AmountRules.spelledIn(meta, SpecSettings.AMOUNTS, amountName, amount));
    }

    /** The same task, which holds so much of a limit of the region until its end is reported; 0 = nothing. */
    public Task withLimit(String limitName, long amount) {
        return withMeta(AmountRules.spelledIn(meta, SpecSettings.LIMITS, limitName, amount));
    }

    /** The same task with exactly these amounts, whatever its meta spells so far. */
    public Task withAmounts(NamedAmounts newAmounts) {
        return toBuilder().amounts(newAmounts).build();
    }

    /** The same task with exactly these limits, whatever its meta spells so far. */
    public Task withLimits(NamedAmounts newLimits) {
        return toBuilder().limits(newLimits).build();
    }

    /** The same task with another name. */
    public Task withName(String newName) {
        return toBuilder().name(newName).build();
    }

    /** The same task for another driver. */
    public Task withDriver(String newDriver) {
        return toBuilder().driver(newDriver).build();
    }

    /** The same task with so much CPU, in MHz. */
    public Task withCpuMhz(int newCpuMhz) {
        return toBuilder().cpuMhz(newCpuMhz).build();
    }

    /** The same task with so much memory, in MiB. */
    public Task withMemoryMb(int newMemoryMb) {
        return toBuilder().memoryMb(newMemoryMb).build();
    }

    /** The same task with other labels. Amounts and limits stay, except those that {@code newMeta} spells anew. */
    public Task withMeta(SortedMap<String, String> newMeta) {
        return toBuilder().meta(newMeta).build();
    }

    /** The same task with other affinities. */
    public Task withAffinities(List<Affinity> newAffinities) {
        return toBuilder().affinities(newAffinities).build();
    }

    /** The same task with other requirements, such as cores and devices. */
    public Task withNeeds(TaskNeeds newNeeds) {
        return toBuilder().needs(newNeeds).build();
    }

    /** The same task with another lifecycle. */
    public Task withLife(TaskLife newLife) {
        return toBuilder().life(newLife).build();
    }

    /** The same task with other uninterpreted fields whose change replaces it, such as {@code Config}. */
    public Task withOpaque(Opaque newOpaque) {
        return toBuilder().opaque(newOpaque).build();
    }

    /** The same task with other uninterpreted fields that can change in place. */
    public Task withLoose(Opaque newLoose) {
        return toBuilder().loose(newLoose).build();
    }

    /**
     * A builder that starts with the components of this record.
     *
     * @deprecated each component has a {@code with…} method of {@link Task}
     */
    @Deprecated(since = "1.1")
    public Builder toBuilder() {
        return new Builder(this);
    }

    /**
     * Builds a task. Used by one thread.
     *
     * @deprecated each component has a {@code with…} method of {@link Task}
     */
    @Deprecated(since = "1.1")
    public static final class Builder {
        private String name;
        private String driver;
        private int cpuMhz;
        private int memoryMb;
        private List<Constraint> constraints;
        private SortedMap<String, String> env;
        private Meta meta;
        private Opaque opaque;
        private Opaque loose;
        private List<Affinity> affinities;
        private TaskNeeds needs;
        private TaskLife life;
        private NamedAmounts amounts;
        private NamedAmounts limits;

        private Builder(Task start) {
            name = start.name;
            driver = start.driver;
            cpuMhz = start.cpuMhz;
            memoryMb = start.memoryMb;
            constraints = start.constraints;
            env = start.env;
            meta = start.settings();
            opaque = start.opaque;
            loose = start.loose;
            affinities = start.affinities;
            needs = start.needs;
            life = start.life;
            amounts = start.amounts;
            limits = start.limits;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        public Builder driver(String value) {
            driver = value;
            return this;
        }

        public Builder cpuMhz(int value) {
            cpuMhz = value;
            return this;
        }

        public Builder memoryMb(int value) {
            memoryMb = value;
            return this;
        }

        public Builder constraints(List<Constraint> value) {
            constraints = value;
            return this;
        }

        public Builder env(SortedMap<String, String> value) {
            env = value;
            return this;
        }

        /** Replaces the labels. Amounts and limits stay, except those that {@code value} spells anew. */
        public Builder meta(SortedMap<String, String> value) {
            meta = meta.withEntries("Task.meta", value);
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

        public Builder affinities(List<Affinity> value) {
            affinities = value;
            return this;
        }

        public Builder needs(TaskNeeds value) {
            needs = value;
            return this;
        }

        public Builder life(TaskLife value) {
            life = value;
            return this;
        }

        /** Replaces all amounts, also those that the meta spells so far. */
        public Builder amounts(NamedAmounts value) {
            meta = meta.clearedFor(SpecSettings.AMOUNTS, value);
            amounts = value;
            return this;
        }

        /** Replaces all limits, also those that the meta spells so far. */
        public Builder limits(NamedAmounts value) {
            meta = meta.clearedFor(SpecSettings.LIMITS, value);
            limits = value;
            return this;
        }

        public Task build() {
            return new Task(
                    name,
                    driver,
                    cpuMhz,
                    memoryMb,
                    constraints,
                    env,
                    meta,
                    opaque,
                    loose,
                    affinities,
                    needs,
                    life,
                    amounts,
                    limits);
        }
    }
}
