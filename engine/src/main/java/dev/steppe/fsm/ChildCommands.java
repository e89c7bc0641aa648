package dev.steppe.fsm;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.Base64;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates children of periodic and parameterized jobs: ordinary jobs whose ids are derived from parent, time and log
 * index.
 */
final class ChildCommands {
    private final JobCommands jobs;
    private final LegacyAdmission legacy;
    private final PoolTimeLimits timeLimits = new PoolTimeLimits();

    /** @param jobs registers the children */
    ChildCommands(JobCommands jobs, LegacyAdmission legacy) {
        this.jobs = jobs;
        this.legacy = legacy;
    }

    /** Creates children of parameterized jobs. */
    CommandOutcome dispatch(EntryTx entry, Command.Dispatch command) {
        if (!command.isBatch()) {
            return dispatch(entry, command.items().get(0));
        }
        return entry.state().follows(ApplyRule.DISPATCHES_SHARE_ENTRIES)
                ? JobCommands.each(entry, command.items(), item -> dispatch(entry, item))
                : entry.refused(RefusalCode.LEVEL_TOO_LOW, "dispatch several jobs at once");
    }

    /** Creates the child, unless it has a name and exists. */
    private CommandOutcome dispatch(EntryTx entry, ChildRequest item) {
        StateReads state = entry.state();
        Refusal refusal = legacy.check(item, entry.index(), state);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        JobKey key = item.childAt(entry.index());
        if (item.name() != null && state.job(key) != null) {
            return entry.doneForJob(key);
        }
        JobVersion parent = state.job(item.parent());
        refusal = checkParameterized(item.parent(), parent);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        Job child = childOf(Objects.requireNonNull(parent), item, key, state);
        refusal = Admission.check(state, parent.spec(), Admission.Request.DISPATCH);
        refusal = refusal == null && spellsSettings(item, state) ? JobReferences.check(state, child) : refusal;
        return refusal != null
                ? entry.refused(refusal)
                : jobs.register(
                        entry, timeLimits.withDefault(child, state), -1, item.submitTimeMs(), Trigger.JOB_REGISTER);
    }

    /** Why {@code parent}, the row of {@code key}, cannot be dispatched; null if it can. */
    static @Nullable Refusal checkParameterized(JobKey key, @Nullable JobVersion parent) {
        if (parent == null) {
            return Refusal.of(RefusalCode.JOB_NOT_FOUND, key);
        } else if (parent.spec().lineage().parameterized() == null
                || parent.spec().lineage().dispatched()) {
            return Refusal.of(RefusalCode.JOB_NOT_PARAMETERIZED, key);
        }
        return parent.stopped() ? Refusal.of(RefusalCode.PARENT_STOPPED, key) : null;
    }

    /** Why {@code parent}, the row of {@code key}, cannot launch a periodic child; null if it can. */
    static @Nullable Refusal checkPeriodic(JobKey key, @Nullable JobVersion parent) {
        if (parent == null || parent.spec().lineage().periodic() == null) {
            return Refusal.of(RefusalCode.JOB_NOT_PERIODIC, key);
        }
        return parent.stopped() ? Refusal.of(RefusalCode.PARENT_STOPPED, key) : null;
    }

    /** The specification of the child {@code key}. */
    static Job childOf(JobVersion parent, ChildRequest item, JobKey key, StateReads state) {
        Job spec = item.priority() == 0 ? parent.spec() : parent.spec().withPriority(item.priority());
        SortedMap<String, String> meta = new TreeMap<>(spec.meta());
        meta.putAll(item.meta());
        Lineage lineage =
                new Lineage(null, spec.lineage().parameterized(), parent.key().id(), true);
        return ofOneRegion(state, child(spec, key, meta, withPayload(spec.opaque(), item.payload()), lineage));
    }

    /** Whether the meta of the dispatch contains settings, such as dependencies, which no submission has checked. */
    static boolean spellsSettings(ChildRequest item, StateReads state) {
        return SettingSet.mayHaveSettings(item.meta())
                && state.follows(ApplyRule.DISPATCHED_SETTINGS_ARE_CHECKED)
                && item.meta().keySet().stream().anyMatch(key -> key.startsWith(Setting.KEY_PREFIX));
    }

    /**
     * Creates the child for one launch time. Unless it is forced, does nothing if that launch was already done, and
     * skips it if overlap is prohibited and another child is running.
     */
    CommandOutcome launch(EntryTx entry, Command.LaunchPeriodic command) {
        boolean isForced = command.isForced();
        JobVersion parent = entry.state().job(command.parent());
        Refusal refusal = checkPeriodic(command.parent(), parent);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        Lineage.Periodic periodic = Objects.requireNonNull(
                Objects.requireNonNull(parent).spec().lineage().periodic());
        JobKey key = command.child();
        if (!isForced && entry.state().job(key) != null) {
            return entry.doneForJob(key);
        }
        Refusal unadmitted = Admission.check(entry.state(), parent.spec(), Admission.Request.LAUNCH);
        if (unadmitted != null) {
            return entry.refused(unadmitted);
        }
        if (!isForced && periodic.prohibitOverlap() && overlaps(entry, command)) {
            entry.state()
                    .noteLaunch(
                            parent.key(), command.launchTimeMs()); // Otherwise the next leader would launch it late.
            return entry.done();
        }
        Job spec = parent.spec();
        Lineage lineage = new Lineage(
                null, spec.lineage().parameterized(), command.parent().id(), false);
        Job child = ofOneRegion(entry.state(), child(spec, key, spec.meta(), spec.opaque(), lineage));
        refusal = JobCommands.kindChange(entry.state().job(key), child);
        if (refusal != null) {
            return entry.refused(refusal);
        }
        entry.state().noteLaunch(parent.key(), command.launchTimeMs());
        return jobs.register(
                entry, timeLimits.withDefault(child, entry.state()), -1, command.launchTimeMs(), Trigger.PERIODIC_JOB);
    }

    private static boolean overlaps(EntryTx entry, Command.LaunchPeriodic command) {
        if (entry.state().follows(ApplyRule.LEADERS_DECIDE)) {
            return command.options().get(Command.LaunchPeriodic.OVERLAPS);
        }
        return entry.state().childrenOf(command.parent()).stream()
                .anyMatch(child -> entry.state().isUnderWay(child.key()) || isOverdue(entry.state(), child));
    }

    /**
     * Whether an allocation of the child was stopped at its time limit. It runs until its end is reported, and may be
     * retried then.
     */
    private static boolean isOverdue(StateReads state, JobVersion child) {
        for (AllocationCursor row = state.cursorOfJob(child.key()); row.next(); ) {
            if (row.isOverdue()) {
                return true;
            }
        }
        return false;
    }

    private static Job child(Job parent, JobKey key, SortedMap<String, String> meta, Opaque opaque, Lineage lineage) {
        return parent.instance(key, key.id(), meta).withOpaqueAndLineage(opaque, lineage);
    }

    /**
     * Makes the child a job of one region: a multi-region parent launches its children in each region independently.
     */
    private static Job ofOneRegion(StateReads state, Job child) {
        return child.multiregion() != null && state.follows(ApplyRule.ROLLOUTS_WAIT_FOR_DEPLOYMENTS_ONLY)
                ? child.withMultiregion(null)
                : child;
    }

    /** Adds the payload to the unread fields, which are one JSON object. */
    private static Opaque withPayload(Opaque fields, Opaque payload) {
        if (payload.lengthBytes() == 0) {
            return fields;
        }
        String field = "\"Payload\":\"" + Base64.getEncoder().encodeToString(payload.bytes()) + "\"}";
        String text = fields.text();
        int end = text.lastIndexOf('}');
        boolean isEmpty = end < 0
                || text.substring(0, end).isBlank()
                || text.substring(0, end).trim().equals("{");
        return Opaque.of(isEmpty ? "{" + field : text.substring(0, end) + "," + field);
    }
}
