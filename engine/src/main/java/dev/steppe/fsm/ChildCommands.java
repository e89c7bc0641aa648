package dev.steppe.fsm;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobProblem;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Lineage.Parameterized;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates children of periodic and parameterized jobs: ordinary jobs whose ids are derived from parent, time and log
 * index.
 */
final class ChildCommands {
    /** Largest payload: 16 KiB, the limit that operators know. */
    private static final int PAYLOAD_MAX_BYTES = 16 * 1024;

    private final JobCommands jobs;

    /** @param jobs registers the children */
    ChildCommands(JobCommands jobs) {
        this.jobs = jobs;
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
        Refusal refusal = item.priority() == 0 ? null : CommandRules.priority(item.priority());
        if (refusal != null) {
            return entry.refused(refusal);
        }
        String name = item.name();
        if (name != null && (name.isEmpty() || name.length() > JobRules.NAME_MAX_CHARS)) {
            return entry.refused(RefusalCode.CHILD_NAME_INVALID, JobRules.NAME_MAX_CHARS, name.length());
        }
        JobKey key = item.childAt(entry.index());
        return name == null || entry.state().job(key) == null ? dispatch(entry, item, key) : entry.doneForJob(key);
    }

    private CommandOutcome dispatch(EntryTx entry, ChildRequest command, JobKey key) {
        int priority = command.priority();
        JobVersion parent = entry.state().job(command.parent());
        if (parent == null) {
            return JobCommands.missing(entry, command.parent());
        }
        Parameterized rule = parent.spec().lineage().parameterized();
        if (rule == null || parent.spec().lineage().dispatched()) {
            return entry.refused(RefusalCode.JOB_NOT_PARAMETERIZED, command.parent());
        }
        if (parent.stopped()) {
            return entry.refused(RefusalCode.PARENT_STOPPED, command.parent());
        }
        Refusal refusal = violation(rule, command);
        if (refusal == null) {
            refusal = Admission.check(entry.state(), parent.spec(), Admission.Request.DISPATCH);
        }
        if (refusal != null) {
            return entry.refused(refusal);
        }
        Job spec = priority == 0 ? parent.spec() : parent.spec().withPriority(priority);
        SortedMap<String, String> meta = new TreeMap<>(spec.meta());
        meta.putAll(command.meta());
        Job child = child(
                spec,
                key,
                meta,
                withPayload(spec.opaque(), command.payload()),
                new Lineage(null, rule, parent.key().id(), true));
        child = ofOneRegion(entry, child);
        refusal = hasSettings(command.meta()) ? violationBySettings(entry.state(), child) : null;
        return refusal != null
                ? entry.refused(refusal)
                : jobs.register(entry, child, -1, command.submitTimeMs(), Trigger.JOB_REGISTER);
    }

    private static boolean hasSettings(SortedMap<String, String> meta) {
        return SettingSet.mayHaveSettings(meta)
                && meta.keySet().stream().anyMatch(key -> key.startsWith(Setting.KEY_PREFIX));
    }

    /** The meta of a dispatch may spell settings, such as dependencies, which no submission has checked. */
    private static @Nullable Refusal violationBySettings(StateReads state, Job child) {
        if (!state.follows(ApplyRule.DISPATCHED_SETTINGS_ARE_CHECKED)) {
            return null;
        }
        List<JobProblem> problems = SubmissionRules.checkMeta(child);
        return problems.isEmpty()
                ? JobReferences.check(state, child)
                : Refusal.of(RefusalCode.JOB_INVALID, problems.get(0).sentence());
    }

    /**
     * Creates the child for one launch time. Unless it is forced, does nothing if that launch was already done, and
     * skips it if overlap is prohibited and another child is running.
     */
    CommandOutcome launch(EntryTx entry, Command.LaunchPeriodic command) {
        boolean isForced = command.isForced();
        JobVersion parent = entry.state().job(command.parent());
        Lineage.Periodic periodic =
                parent == null ? null : parent.spec().lineage().periodic();
        if (parent == null || periodic == null) {
            return entry.refused(RefusalCode.JOB_NOT_PERIODIC, command.parent());
        }
        if (parent.stopped()) {
            return entry.refused(RefusalCode.PARENT_STOPPED, command.parent());
        }
        JobKey key = command.child();
        if (!isForced && entry.state().job(key) != null) {
            return entry.doneForJob(key);
        }
        Refusal unadmitted = Admission.check(entry.state(), parent.spec(), Admission.Request.LAUNCH);
        if (unadmitted != null) {
            return entry.refused(unadmitted);
        }
        if (!isForced && periodic.prohibitOverlap() && isAnyRunning(entry, parent)) {
            entry.state()
                    .noteLaunch(
                            parent.key(), command.launchTimeMs()); // Otherwise the next leader would launch it late.
            return entry.done();
        }
        Job spec = parent.spec();
        Lineage lineage = new Lineage(
                null, spec.lineage().parameterized(), command.parent().id(), false);
        Job child = ofOneRegion(entry, child(spec, key, spec.meta(), spec.opaque(), lineage));
        CommandOutcome refusal = JobCommands.otherKind(entry, child);
        if (refusal != null) {
            return refusal;
        }
        entry.state().noteLaunch(parent.key(), command.launchTimeMs());
        return jobs.register(entry, child, -1, command.launchTimeMs(), Trigger.PERIODIC_JOB);
    }

    private static @Nullable Refusal violation(Parameterized rule, ChildRequest command) {
        int payloadBytes = command.payload().lengthBytes();
        if (payloadBytes > PAYLOAD_MAX_BYTES) {
            return Refusal.of(RefusalCode.PAYLOAD_TOO_LARGE, payloadBytes, PAYLOAD_MAX_BYTES);
        }
        if (rule.payload() == PayloadRule.REQUIRED && payloadBytes == 0) {
            return Refusal.of(RefusalCode.PAYLOAD_MISSING, command.parent());
        }
        if (rule.payload() == PayloadRule.FORBIDDEN && payloadBytes > 0) {
            return Refusal.of(RefusalCode.PAYLOAD_FORBIDDEN, payloadBytes, command.parent());
        }
        for (String name : rule.metaRequired()) {
            if (!command.meta().containsKey(name)) {
                return Refusal.of(RefusalCode.META_MISSING, name, command.parent());
            }
        }
        for (String name : command.meta().keySet()) {
            if (!rule.metaRequired().contains(name) && !rule.metaOptional().contains(name)) {
                return Refusal.of(RefusalCode.META_FORBIDDEN, name, command.parent());
            }
        }
        return null;
    }

    private static boolean isAnyRunning(EntryTx entry, JobVersion parent) {
        return entry.state().childrenOf(parent.key()).stream()
                .anyMatch(child -> entry.state().isUnderWay(child.key()) || isOverdue(entry.state(), child));
    }

    /** Work that was stopped at its time limit runs until its end is reported, and may be retried then. */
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

    /** A parent that is rolled out over regions launches its children in each region by itself. */
    private static Job ofOneRegion(EntryTx entry, Job child) {
        return child.multiregion() != null && entry.state().follows(ApplyRule.ROLLOUTS_WAIT_FOR_DEPLOYMENTS_ONLY)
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
