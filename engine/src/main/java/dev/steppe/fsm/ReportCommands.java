package dev.steppe.fsm;

import dev.steppe.apply.ApplyTx;
import dev.steppe.codec.OldReportForms;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.StateTx;
import dev.steppe.state.table.AllocationDraft;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Client reports and requested transitions of allocations. A client status only moves forward (pending, running,
 * terminal); a terminal or lost allocation stays so, because it may have been replaced. A terminal allocation is
 * unhealthy unless it completed and its job runs to completion. For a stopped allocation the status is stored and the
 * health ignored. The {@link ReportTriggers} decide which reports evaluate their job
 * ({@code engine/docs/reference/allocations.md#client-reports}).
 *
 * <p>A time-out is stored as a failure with its cause, and so is the interruption of work that runs to completion. Both
 * use the reschedule policy. An allocation that its worker no longer has is stopped as lost.
 *
 * <p>Only the region sets lost and unknown. Health stays until the next report. If the node of a stopped allocation was
 * removed and has registered again, only its end is recorded.
 */
final class ReportCommands {
    private final EntryTx entry;
    private final ReportTriggers policy;
    private final DeploymentDeltas deltas = new DeploymentDeltas();
    private final TreeMap<JobKey, Trigger> triggers = new TreeMap<>();
    /** How many allocations name each follow-up evaluation, by job. Filled on demand; look-up only. */
    private Map<JobKey, Map<Long, Integer>> followerCounts = Map.of();

    private ReportCommands(EntryTx entry, Fields fields) {
        this.entry = entry;
        policy = entry.state().follows(ApplyRule.LEADERS_DECIDE)
                ? new ReportDecision(entry.state(), fields)
                : new OldReportPolicy(entry.state());
    }

    static CommandOutcome report(EntryTx entry, Command.Report command) {
        if (!entry.state().follows(ApplyRule.TASK_STATES_ARE_A_COLUMN) && needsLevel4(command)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, ReportItem.TASK_STATES.action());
        }
        ReportCommands reports = new ReportCommands(entry, command.fields());
        Set<String> unknownNodeIds = new HashSet<>(); // never iterated here
        for (NodeReport report : command.nodes()) {
            NodeRow node = entry.state().node(report.nodeId());
            if (node != null) {
                if (report.hasFields()) {
                    storeStates(entry, report);
                    storeMessages(entry, report);
                    storeProgressAndResults(entry, report);
                }
                reports.apply(report, node);
            } else if (report.hasOnlyStates()) {
                storeStates(entry, report);
            } else {
                unknownNodeIds.add(report.nodeId());
            }
        }
        reports.deltas.flush(entry);
        reports.createEvaluation();
        if (command.isBatch()) {
            return new CommandOutcome.NodesReported(entry.index(), unknownNodeIds);
        }
        return unknownNodeIds.isEmpty()
                ? entry.done()
                : entry.refused(
                        RefusalCode.NODE_NOT_FOUND, command.nodes().get(0).nodeId());
    }

    /**
     * Whether the command uses fields of level 4. A leader's entry can overtake the entry that raises the level, if the
     * log has declined that entry.
     */
    private static boolean needsLevel4(Command.Report command) {
        return command.has(ReportItem.TASK_STATES) || (command.isBatch() && command.has(ReportItem.MESSAGE));
    }

    private static void storeStates(EntryTx entry, NodeReport report) {
        for (int i = 0; i < report.items().size(); i++) {
            ReportItem item = report.items().get(i);
            PackedTaskStates states = item.taskStates();
            AllocationEdit row = states == null ? null : entry.state().editAllocation(item.id());
            if (states != null && row != null && row.nodeId().equals(report.nodeId())) {
                entry.state().putTaskStates(item.id(), states, entry.index());
            }
        }
    }

    /** Stores the reported messages. An allocation that has ended keeps its message, like its status. */
    private static void storeMessages(EntryTx entry, NodeReport report) {
        String nodeId = report.nodeId();
        for (int i = 0; i < report.items().size(); i++) {
            String message = report.items().get(i).message();
            AllocationCursor row = message.isEmpty()
                    ? null
                    : entry.state().cursorAt(report.items().get(i).id());
            if (row != null
                    && row.nodeId().equals(nodeId)
                    && !row.status().client().isTerminal()) {
                storeMessage(entry, row.id(), message);
            }
        }
    }

    private static void storeMessage(EntryTx entry, AllocationId id, String message) {
        String key = Tables.REPORT_MESSAGES.storedKey(id);
        if (entry.state().follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)) {
            entry.state().dropKeyValue(key, entry.index());
            entry.state().putAllocationField(id, AllocationFields.MESSAGE, message);
        } else {
            entry.state().putKeyValue(key, Opaque.of(message), entry.index());
        }
    }

    /** Stores the progress and the results of live allocations. Only a job with a handler has a result. */
    private static void storeProgressAndResults(EntryTx entry, NodeReport report) {
        StateTx state = entry.state();
        for (int i = 0; i < report.items().size(); i++) {
            ReportItem item = report.items().get(i);
            Fields fields = item.fields();
            boolean isProgress = item.client() == ClientStatus.RUNNING && fields.has(ReportItem.PROGRESS);
            boolean isResult = item.client() == ClientStatus.COMPLETE && fields.has(ReportItem.RESULT);
            AllocationCursor row = isProgress || isResult ? state.cursorAt(item.id()) : null;
            if (row == null
                    || row.isTerminal()
                    || !row.nodeId().equals(report.nodeId())
                    || !state.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)) {
                continue;
            }
            JobVersion job = state.job(row.job());
            if (isProgress) {
                state.putAllocationField(item.id(), AllocationFields.PROGRESS, fields.get(ReportItem.PROGRESS));
            } else if (job != null && job.spec().hasHandler()) {
                state.putAllocationField(item.id(), AllocationFields.RESULT, fields.get(ReportItem.RESULT));
            }
        }
    }

    private void dropProgress(AllocationId id) {
        StateTx state = entry.state();
        if (state.hasAllocationFields() && state.allocationFields(id).has(AllocationFields.PROGRESS)) {
            state.putAllocationField(id, AllocationFields.PROGRESS, "");
        }
    }

    /** The description of an allocation that the report ends, or leaves as it is. */
    private String descriptionAfter(AllocationEdit row, ReportItem report, @Nullable StopCause cause) {
        boolean isPermanent = report.client() == ClientStatus.FAILED
                && report.fields().get(ReportItem.PERMANENT)
                && !row.isTerminal()
                && entry.state().follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS);
        if (cause != null) {
            return cause.spelling();
        }
        return isPermanent ? ReasonCode.FAILED_FOR_GOOD.code() : row.status().description();
    }

    private void apply(NodeReport report, NodeRow node) {
        for (int i = 0; i < report.items().size(); i++) {
            ReportItem item = report.items().get(i);
            boolean isForClients = item.client() != ClientStatus.LOST && item.client() != ClientStatus.UNKNOWN;
            AllocationEdit row = isForClients ? entry.state().editAllocation(item.id()) : null;
            if (row != null && row.nodeId().equals(report.nodeId()) && !isTooLate(row, item, node)) {
                apply(row, item, node);
                if (item.client().isTerminal()) {
                    dropProgress(item.id());
                }
            }
        }
    }

    /**
     * Whether the report is ignored. A node that was removed and has registered again awaits no earlier allocation, so
     * only the allocation's end is recorded.
     */
    private boolean isTooLate(AllocationCursor row, ReportItem report, NodeRow node) {
        return row.isServerTerminal()
                && node.createIndex() > row.createIndex()
                && !report.client().isTerminal()
                && entry.state().follows(ApplyRule.LEADERS_SWEEP_JOBS);
    }

    /** Requests a transition for the allocations. Transitions accumulate: a request never cancels an earlier one. */
    static CommandOutcome mark(EntryTx entry, Command.MarkAllocations command) {
        for (AllocationId id : command.ids()) {
            AllocationCursor row = entry.state().cursorAt(id);
            Refusal refusal = row != null && row.isTerminal() ? Admission.checkRevival(entry.state(), row.job()) : null;
            if (refusal != null) {
                return entry.refused(refusal);
            }
        }
        ReportCommands marks = new ReportCommands(entry, Fields.NONE);
        for (AllocationId id : DrainCommands.spared(entry, command)) {
            AllocationEdit row = entry.state().editAllocation(id);
            if (row != null) {
                AllocationRows.request(entry, row, command.transition());
                marks.triggers.put(row.job(), command.trigger());
            }
        }
        marks.createEvaluation();
        return entry.done();
    }

    private void createEvaluation() {
        triggers.forEach((key, trigger) -> {
            JobVersion job = entry.state().job(key);
            if (job != null) {
                entry.createEvaluation(job, trigger, 0, 0);
            }
        });
    }

    /**
     * Stores whether the allocation is failing, and returns whether that has changed. The row is then written too, so
     * that watchers see the change.
     */
    private boolean storeFailing(AllocationEdit row, ReportItem report) {
        StateTx state = entry.state();
        boolean isChange = state.follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)
                && (report.isFailing() ? !row.isTerminal() : state.hasAllocationFields())
                && report.isFailing() != state.isFailing(row.id());
        if (isChange) {
            state.putAllocationField(row.id(), AllocationFields.FAILING, report.isFailing());
        }
        return isChange;
    }

    private void apply(AllocationEdit row, ReportItem report, NodeRow node) {
        long beforeIndex = row.modifyIndex();
        Allocation.Status before = row.status();
        boolean wasLive = !row.isTerminal();
        Outcome ending = entry.state().follows(ApplyRule.ALLOCATIONS_HAVE_OUTCOMES) ? report.ending() : null;
        if (wasLive && ending == Outcome.LOST) {
            abandon(row);
            noteTrigger(row, policy.triggerOf(row, before, beforeIndex, node));
            return;
        } else if (report.client().isTerminal() && row.isOverdue()) {
            TimeLimits.end(entry, row);
            return;
        }
        StopCause cause = !wasLive || ending == null
                ? null
                : ending == Outcome.TIMED_OUT ? StopCause.TIME_LIMIT : StopCause.INTERRUPTED;
        boolean isFailedAttempt = cause == StopCause.TIME_LIMIT || (cause != null && !isService(row));
        ClientStatus client = client(before.client(), isFailedAttempt ? ClientStatus.FAILED : report.client());
        Health health = health(row, client, report.health());
        History.Tasks tasks = ending == null
                ? OldReportForms.spelledTasks(report)
                : new History.Tasks(report.tasks().finishedAtMs(), false, 0);
        boolean hasTasks = !before.client().isTerminal() && (ending != null || !tasks.equals(History.Tasks.UNHEARD));
        boolean isSame = !storeFailing(row, report) && client == before.client() && health == before.health();
        if (isSame && (!hasTasks || tasks.equals(row.tasks()))) {
            return;
        }
        if (before.desired() == DesiredStatus.RUN) {
            deltas.health(row, health);
        }
        String description = descriptionAfter(row, report, cause);
        AllocationDraft draft =
                row.draft(entry.index()).status(Allocation.Status.of(before.desired(), client, health, description));
        if (hasTasks) {
            draft.tasks(tasks);
        }
        if (client != before.client()) {
            draft.modifyTimeMs(entry.nowMs());
        }
        AllocationRows.write(entry, row);
        if (before.client() == ClientStatus.UNKNOWN) {
            cancelFollowUp(row);
        }
        noteTrigger(row, policy.triggerOf(row, before, beforeIndex, node));
    }

    /** Notes the trigger for the job's single evaluation. A reconnection takes precedence over every other trigger. */
    private void noteTrigger(AllocationCursor row, @Nullable Trigger trigger) {
        if (trigger == Trigger.RECONNECT) {
            triggers.put(row.job(), trigger);
        } else if (trigger != null) {
            triggers.putIfAbsent(row.job(), trigger);
        }
    }

    private void abandon(AllocationEdit row) {
        if (row.status().client() == ClientStatus.UNKNOWN) {
            cancelFollowUp(row);
        }
        deltas.health(row, Health.UNKNOWN);
        AllocationRows.abandon(entry, row);
    }

    /** Whether the job does not run to completion, so that a complete allocation is not taken for finished work. */
    private boolean isService(AllocationCursor row) {
        JobVersion job = entry.state().job(row.job());
        return job != null && !job.spec().type().runsToCompletion();
    }

    /** Cancels the evaluation for the disconnect timeout, unless other allocations still need it. */
    private void cancelFollowUp(AllocationEdit row) {
        long evalId = row.followUpEvalId();
        Evaluation followUp = evalId == 0 ? null : entry.state().evaluation(evalId);
        if (followUp == null
                || followUp.status().isTerminal()
                || followUp.trigger() != Trigger.MAX_DISCONNECT_TIMEOUT) {
            return;
        }
        followerCounts = followerCounts.isEmpty() ? new HashMap<>() : followerCounts;
        if (followerCounts.computeIfAbsent(row.job(), this::countFollowers).getOrDefault(evalId, 0) > 1) {
            return;
        }
        entry.state().putEvaluation(followUp.withStatus(Evaluation.Status.CANCELED, 0, List.of(), entry.index()));
    }

    /**
     * Counts the job's allocations by follow-up evaluation. No report changes the follow-up of an allocation, so one
     * reading of the job serves the whole entry.
     */
    private Map<Long, Integer> countFollowers(JobKey job) {
        Map<Long, Integer> counts = new HashMap<>(); // look-up only
        for (AllocationCursor row = entry.state().cursorOfJob(job); row.next(); ) {
            if (!row.hasPlainHistory()) {
                counts.merge(row.history().followUpEvalId(), 1, Integer::sum);
            }
        }
        entry.spend(entry.state().allocationCountOf(job) / ApplyTx.READS_PER_STEP);
        return counts;
    }

    private ClientStatus client(ClientStatus before, ClientStatus reported) {
        return switch (before) {
            case COMPLETE, FAILED, LOST -> before;
            case RUNNING -> reported == ClientStatus.PENDING ? before : reported;
            case PENDING -> reported;
            case UNKNOWN -> {
                // A client that has lost its records begins the allocation anew.
                boolean isBegunAnew =
                        reported == ClientStatus.PENDING && entry.state().follows(ApplyRule.PENDING_REPORTS_RECONNECT);
                yield isBegunAnew ? ClientStatus.RUNNING : reported;
            }
        };
    }

    private Health health(AllocationCursor row, ClientStatus client, Health reported) {
        Health before = row.status().health();
        if (row.isServerTerminal()) {
            return before;
        }
        if (client.isTerminal()) {
            return client == ClientStatus.COMPLETE && runsToCompletion(row) ? Health.HEALTHY : Health.UNHEALTHY;
        }
        return reported == Health.UNKNOWN ? before : reported;
    }

    /** Whether the allocation belongs to a job that runs to completion. */
    private boolean runsToCompletion(AllocationCursor row) {
        Allocation.Origin origin = row.origin();
        JobVersion version = entry.state().jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion());
        return version != null
                && version.spec().type().runsToCompletion()
                && entry.state().follows(ApplyRule.COMPLETED_RUNS_ARE_HEALTHY);
    }
}
