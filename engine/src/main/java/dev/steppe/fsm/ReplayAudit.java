package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.PlanOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.VerifyView;
import dev.steppe.verify.LegacyChecks;
import dev.steppe.verify.LegacyChecks.Objection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the replay of entries below {@link ApplyRule#RUNS_NO_PLUGINS} drops rows that were acknowledged, because
 * the checks of embedders have changed. Later entries show what happened at the time: a leader plans a refused row
 * again, and a client reports only allocations that existed. Changes no result of apply. Owned by the apply agent.
 */
public final class ReplayAudit {
    private final LegacyChecks checks;
    private final Consumer<String> onWarning;
    private final Predicate<String> stopsAtLoss;

    /** Refusals by a check to which the log shows no reaction yet, by evaluation. */
    private final SortedMap<Long, List<Doubt>> doubts = new TreeMap<>();

    /** Refusals that the log has confirmed; their repetitions need no confirmation. Never iterated. */
    private final Set<Pairing> confirmed = new HashSet<>();

    /** Placements that the replay has refused for any reason. Never iterated. */
    private final Map<AllocationId, Doubt> refused = new HashMap<>();

    private final List<Objection> objectionsOfEntry = new ArrayList<>();
    private long lastReplayedIndex;
    private boolean hasWarnedOfKept;
    private boolean hasWarnedOfRefused;
    private boolean isStopped;
    private @Nullable String provenLoss;

    private record Pairing(JobKey job, String nodeId) {}

    /** A refused row of entry {@code index}; {@code slot} is null for an update in place. */
    private record Doubt(
            long index, Pairing pairing, Allocation.@Nullable Slot slot, boolean concludes, String reason) {
        static Doubt of(long index, Objection objection) {
            Plan plan = objection.plan();
            return new Doubt(
                    index,
                    new Pairing(plan.job(), objection.nodeId()),
                    objection.row() == LegacyChecks.UPDATE
                            ? null
                            : slotOf(plan, plan.places().get(objection.row())),
                    plan.concludesAt() != 0,
                    objection.reason());
        }

        /**
         * Whether the conclusion shows that the row was refused at the time too. An accepted plan concludes by itself
         * or on its own view, and only refusals use up the attempts.
         */
        boolean isConfirmedBy(Command.ConcludeEvaluations.Conclusion conclusion) {
            return concludes
                    || conclusion.status() == Evaluation.Status.FAILED
                    || (slot == null && conclusion.snapshotIndex() >= index);
        }

        String describe() {
            return "the replay of entry " + index + " refuses job " + pairing.job() + " on node " + pairing.nodeId()
                    + " (" + reason + ")";
        }
    }

    /**
     * Creates an audit. {@code stopsAtLoss} receives a description of the loss, once, and returns whether it has
     * stopped the server.
     */
    public ReplayAudit(Supplier<PluginChecks> plugins, Consumer<String> onWarning, Predicate<String> stopsAtLoss) {
        this.onWarning = onWarning;
        this.stopsAtLoss = stopsAtLoss;
        checks = new LegacyChecks(plugins, this::onObjection);
    }

    /** An audit that reports nothing, for a state machine that recovers no server's directory. */
    public static ReplayAudit silent() {
        return new ReplayAudit(PluginChecks::installed, warning -> {}, loss -> false);
    }

    /**
     * Records that the log had entries up to {@code index} when it was opened. Call it before the first entry is
     * applied.
     */
    public void replaysUpTo(long index) {
        lastReplayedIndex = index;
    }

    /** Whether the state may lack acknowledged rows; a snapshot would make that permanent. */
    public boolean isInDoubt() {
        return isStopped || provenLoss != null || !doubts.isEmpty();
    }

    LegacyChecks checks() {
        return checks;
    }

    private void onObjection(Objection objection, boolean isKept) {
        if (!(isKept ? hasWarnedOfKept : hasWarnedOfRefused)) {
            onWarning.accept("a FeasibilityCheck refuses node " + objection.nodeId() + " for job "
                    + objection.plan().job() + " (" + objection.reason() + ") in a plan below level 3. "
                    + (isKept
                            ? "The plan was made with other checks, so this allocation and others like it are kept:"
                                    + " drain their nodes to move them"
                            : "The row is refused, which is right only if the checks are those with which the plan"
                                    + " was made: change them only once the region is at level 3"));
        }
        hasWarnedOfKept |= isKept;
        hasWarnedOfRefused |= !isKept;
        if (!isKept) {
            objectionsOfEntry.add(objection);
        }
    }

    /** Notes that the entry at {@code index} of the log was applied to {@code state}. */
    void onEntry(long index, Command command, CommandOutcome outcome, VerifyView state) {
        if (index <= lastReplayedIndex) {
            if (command instanceof Command.CommitPlans commit && outcome instanceof CommandOutcome.PlansJudged judged) {
                onPlans(index, commit, judged, state);
            } else if (!refused.isEmpty() || !doubts.isEmpty()) {
                onReaction(command);
            }
        }
        objectionsOfEntry.clear();
    }

    private void onPlans(long index, Command.CommitPlans commit, CommandOutcome.PlansJudged judged, VerifyView state) {
        for (int i = 0; i < judged.plans().size(); i++) {
            if (!doubts.isEmpty()) {
                confirmRepeated(commit.plans().get(i).plan());
            }
            PlanOutcome outcome = judged.plans().get(i);
            if (!outcome.isFull() && !state.follows(ApplyRule.RUNS_NO_PLUGINS)) {
                noteRefused(index, commit.term(), commit.plans().get(i), outcome, state);
            }
        }
        for (Objection objection : objectionsOfEntry) {
            Doubt doubt = Doubt.of(index, objection);
            if (!confirmed.contains(doubt.pairing())) {
                doubts.computeIfAbsent(objection.plan().evalId(), _ -> new ArrayList<>())
                        .add(doubt);
            }
        }
    }

    private void noteRefused(long index, long term, Numbered numbered, PlanOutcome outcome, VerifyView state) {
        Plan plan = numbered.plan();
        for (int row = 0; row < Math.min(plan.places().size(), AllocationId.ROWS_MAX); row++) {
            AllocationId id = AllocationId.of(term, numbered.sequence(), row);
            if (state.allocation(id) == null) {
                String nodeId = plan.places().get(row).nodeId();
                refused.put(id, Doubt.of(index, new Objection(plan, row, nodeId, outcome.refusal())));
            }
        }
    }

    private void confirmRepeated(Plan plan) {
        Set<Allocation.Slot> slots =
                plan.places().stream().map(place -> slotOf(plan, place)).collect(Collectors.toSet());
        confirm(plan.evalId(), doubt -> doubt.slot() == null || slots.contains(doubt.slot()));
    }

    private static Allocation.Slot slotOf(Plan plan, Plan.Place place) {
        return new Allocation.Slot(plan.job(), place.group(), place.ordinal());
    }

    private void onReaction(Command command) {
        if (command instanceof Command.WithKeyValues combined) {
            onReaction(combined.command());
        } else if (command instanceof Command.Report report) {
            report.nodes().forEach(this::onReport);
        } else if (command instanceof Command.ConcludeEvaluations conclude) {
            for (Command.ConcludeEvaluations.Conclusion conclusion : conclude.conclusions()) {
                confirm(conclusion.evalId(), doubt -> doubt.isConfirmedBy(conclusion));
            }
        }
    }

    private void onReport(NodeReport command) {
        for (ReportItem report : command.items()) {
            Doubt doubt = report.hasStatus() ? refused.get(report.id()) : null;
            if (provenLoss == null && doubt != null && doubt.pairing().nodeId().equals(command.nodeId())) {
                provenLoss = doubt.describe() + ", but the node has reported that allocation, " + report.id();
            }
        }
    }

    private void confirm(long evalId, Predicate<Doubt> isConfirmed) {
        List<Doubt> open = doubts.get(evalId);
        if (open != null) {
            open.stream().filter(isConfirmed).map(Doubt::pairing).forEach(confirmed::add);
            open.removeIf(doubt -> confirmed.contains(doubt.pairing()));
            if (open.isEmpty()) {
                doubts.remove(evalId);
            }
        }
    }

    /**
     * Notes that the entries up to {@code index} are applied, and not yet published. Reports a loss once the replay has
     * ended.
     */
    void onApplied(long index) {
        if (lastReplayedIndex == 0 || index < lastReplayedIndex) {
            return;
        }
        lastReplayedIndex = 0;
        String loss = provenLoss != null
                ? provenLoss
                : doubts.values().stream()
                        .findFirst()
                        .map(open -> open.get(0).describe() + ", and the log shows no such refusal at the time")
                        .orElse(null);
        isStopped = loss != null && stopsAtLoss.test(loss);
        forget();
    }

    /** Drops all findings, as when a snapshot replaces the state. */
    void forget() {
        provenLoss = null;
        doubts.clear();
        confirmed.clear();
        refused.clear();
    }
}
