package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which namespaces exist, and what prevents their deletion ({@code engine/docs/jobs/jobs.md#namespaces}). Stateless,
 * any thread.
 */
public final class Namespaces {
    /** This key and the next are built once, as every submission reads them. */
    private static final String DECLARED_KEY = Tables.NAMESPACES_DECLARED.storedKey("");

    private static final String DEFAULT_KEY = Namespace.TABLE.storedKey(Namespace.DEFAULT);

    private Namespaces() {}

    /** Whether apply enforces namespaces: a namespace exists only with a row, and its rules hold for every job. */
    public static boolean areDeclared(StateReads state) {
        return state.follows(ApplyRule.JOBS_PASS_ADMISSION) && state.keyValue(DECLARED_KEY) != null;
    }

    /** Whether the namespace is {@code default} or has a row; until namespaces are declared, also if jobs use it. */
    public static boolean exists(StateReads state, String name) {
        return name.equals(Namespace.DEFAULT)
                || stored(state, name) != null
                || (!areDeclared(state) && ofLiveJobs(state).contains(name));
    }

    /** The names of all namespaces that exist. */
    public static SortedSet<String> names(StateReads state) {
        SortedSet<String> names = areDeclared(state) ? new TreeSet<>() : ofLiveJobs(state);
        names.add(Namespace.DEFAULT);
        names.addAll(Namespace.TABLE.keys(state));
        return names;
    }

    /**
     * Why the write would leave something in a namespace that does not exist; null if it would not. Apply checks this
     * once {@link #areDeclared}; until then an agent checks it against its view.
     */
    public static @Nullable Refusal check(StateReads state, Write write) {
        if (write.kind() == Kind.DELETE) {
            String name = Namespace.TABLE.keyOf(write.key());
            return name == null ? null : checkDeletion(state, name);
        }
        NamespacedName variable = write.kind() == Kind.PUT ? Tables.VARIABLES.keyOf(write.key()) : null;
        return variable == null || exists(state, variable.namespace())
                ? null
                : Refusal.of(RefusalCode.VARIABLE_NAMESPACE_MISSING, variable.name(), variable.namespace());
    }

    /** The refusal to delete a namespace in which something runs. */
    public static Refusal hasLiveJobs(String name) {
        return Refusal.of(RefusalCode.NAMESPACE_IN_USE, name, "non-terminal jobs");
    }

    static @Nullable KeyValue stored(StateReads state, String name) {
        return name.equals(Namespace.DEFAULT) ? state.keyValue(DEFAULT_KEY) : Namespace.TABLE.stored(state, name);
    }

    /** Gives each namespace in use a row, so that nothing that works is refused from now on. */
    static CommandOutcome declare(EntryTx entry, Command.DeclareNamespaces command) {
        StateTx state = entry.state();
        if (!state.follows(ApplyRule.JOBS_PASS_ADMISSION)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "declare namespaces");
        }
        if (areDeclared(state)) {
            return entry.done();
        }
        SortedSet<String> used = ofLiveJobs(state);
        state.volumes().forEach(volume -> used.add(volume.namespace()));
        Tables.VARIABLES.keys(state).forEach(variable -> used.add(variable.namespace()));
        Opaque unrestricted = Namespace.TABLE.values().encode(Namespace.UNRESTRICTED);
        for (String name : used) {
            String key = Namespace.TABLE.storedKey(name);
            if (!name.equals(Namespace.DEFAULT)
                    && state.keyValue(key) == null
                    && KeyValue.refusal(key).isEmpty()) {
                state.putKeyValue(key, unrestricted, entry.index());
            }
        }
        state.putKeyValue(DECLARED_KEY, Opaque.NONE, entry.index());
        return entry.done();
    }

    private static @Nullable Refusal checkDeletion(StateReads state, String name) {
        if (name.equals(Namespace.DEFAULT)) {
            return Refusal.of(RefusalCode.NAMESPACE_BUILT_IN, name);
        }
        boolean hasLeaderSearched = areDeclared(state) && state.follows(ApplyRule.LEADERS_DECIDE);
        if (!hasLeaderSearched && ofLiveJobs(state).contains(name)) {
            return hasLiveJobs(name);
        }
        if (state.volumes().stream().anyMatch(volume -> volume.namespace().equals(name))) {
            return Refusal.of(RefusalCode.NAMESPACE_IN_USE, name, "volumes");
        }
        if (!state.keyValues(Tables.VARIABLES.storedKey(new NamespacedName(name, "")), "", 1)
                .isEmpty()) {
            return Refusal.of(RefusalCode.NAMESPACE_IN_USE, name, "variables");
        }
        return stored(state, name) == null ? Refusal.of(RefusalCode.NAMESPACE_NOT_FOUND, name) : null;
    }

    /**
     * The namespaces in which something runs, or will run without another submission. Visits every job and every live
     * allocation, as the allocations of a purged job have no job row.
     */
    private static SortedSet<String> ofLiveJobs(StateReads state) {
        SortedSet<String> names = new TreeSet<>();
        state.forEachJob(spec -> spec.lineage().isParent() || !spec.type().runsToCompletion(), job -> {
            if (!job.stopped()) {
                names.add(job.key().namespace());
            }
        });
        state.forEachOpenEvaluation(evaluation -> names.add(evaluation.job().namespace()));
        state.forEachOpenDeployment(deployment -> names.add(deployment.job().namespace()));
        for (int ordinal = 0; ordinal < state.nodeCount(); ordinal++) {
            for (AllocationCursor row = state.liveCursorOn(ordinal); row.next(); ) {
                names.add(row.job().namespace());
            }
            state.shuttingDownOn(ordinal)
                    .forEach(row -> names.add(row.slot().job().namespace()));
        }
        return names;
    }
}
