package dev.steppe.fsm;

import dev.steppe.backlog.NextNames;
import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.PlanOutcome;
import dev.steppe.command.PlanColumns;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerdict.RowRefusal;
import dev.steppe.verify.Verifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that commit plans. Each plan is verified at its own log index, against the state that the previous ones
 * left.
 */
final class PlanCommands {
    private static final long SEQUENCE_MAX = 1L << 43; // leaves the low 20 bits of an allocation id for the row

    private final Verifier verifier;
    private final @Nullable SinglePlacements shortcut;

    /** @param shortcut null = every plan goes to the verifier */
    PlanCommands(Verifier verifier, @Nullable SinglePlacements shortcut) {
        this.shortcut = shortcut;
        this.verifier = verifier;
    }

    CommandOutcome commit(EntryTx entry, Command.CommitPlans command) {
        if (command.term() != entry.term()) {
            return entry.refused(RefusalCode.TERM_OVER, "planned", command.term(), entry.term());
        }
        if (command.plans().size() > EntryTx.IDS_MAX) {
            return entry.refused(
                    RefusalCode.ENTRY_TOO_LARGE, command.plans().size(), "plans", EntryTx.IDS_MAX, "commit in parts");
        }
        List<Command.CommitPlans.Numbered> plans = command.plans();
        List<PlanOutcome> outcomes = new ArrayList<>(plans.size());
        long lastSequence = 0;
        AllocationId last = entry.state().lastAllocationId(); // Within the entry, sequences ascend.
        for (int i = 0; i < plans.size(); i++) {
            PlanColumns singles = plans instanceof PlanColumns columns && columns.isSingle(i) ? columns : null;
            long sequence = singles == null ? plans.get(i).sequence() : singles.sequence(i);
            String reason = sequenceRefusal(entry, sequence, lastSequence, last);
            lastSequence = Math.max(lastSequence, sequence);
            boolean isCommitted =
                    reason == null && singles != null && shortcut != null && shortcut.commit(entry, singles, i);
            outcomes.add(
                    isCommitted
                            ? new PlanOutcome(sequence, 1, 0, "", false, List.of())
                            : commit(entry, plans.get(i), reason));
        }
        return new CommandOutcome.PlansJudged(entry.index(), outcomes);
    }

    private PlanOutcome commit(EntryTx entry, Command.CommitPlans.Numbered numbered, @Nullable String sequenceRefusal) {
        String reason = sequenceRefusal == null ? idRefusal(entry, numbered.plan()) : sequenceRefusal;
        JobVersion job = entry.state().job(numbered.plan().job());
        NextNames names = NextNames.of(entry.state(), job);
        Plan plan = names == null ? numbered.plan() : names.renumber(numbered.plan());
        PlanVerdict verdict = reason != null ? new PlanVerdict.Refused(reason) : verify(entry, plan);
        PlanOutcome outcome = outcome(entry, new Command.CommitPlans.Numbered(numbered.sequence(), plan), verdict);
        if (job != null && names != null && !(verdict instanceof PlanVerdict.Refused)) {
            if (job.spec().holdsTasks()) {
                TaskCommands.afterPlan(entry, job, plan.evalId());
            } else if (outcome.placedCount() > 0) {
                names.storePlan(entry, job, endOfNames(plan, verdict));
            }
        }
        return outcome;
    }

    /** The highest ordinal that the plan has placed, plus 1. */
    private static int endOfNames(Plan plan, PlanVerdict verdict) {
        PlaceColumns places = PlaceColumns.of(plan.places());
        int end = 0;
        for (int row = 0; row < places.size(); row++) {
            end = verdict.acceptsPlace(row) ? Math.max(end, places.ordinal(row) + 1) : end;
        }
        return end;
    }

    long shortcutCount() {
        return shortcut == null ? 0 : shortcut.committedCount();
    }

    /** The index of the view on which a concluding plan was made, capped at the index before this entry. */
    static long snapshotIndexOf(long concludesAt, EntryTx entry) {
        return Math.min(concludesAt, entry.index() - 1);
    }

    /**
     * Verifies the plan. Verification writes nothing, so a row that makes it throw refuses the plan and need not stop
     * every server.
     */
    private PlanVerdict verify(EntryTx entry, Plan plan) {
        try {
            return verifier.verify(plan, entry.state(), entry.nowMs());
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException e) {
            return new PlanVerdict.Refused("a plan of job " + plan.job() + " cannot be verified: " + e);
        }
    }

    private static PlanOutcome outcome(EntryTx entry, Command.CommitPlans.Numbered numbered, PlanVerdict verdict) {
        Plan plan = numbered.plan();
        if (verdict instanceof PlanVerdict.Refused refused) {
            return new PlanOutcome(
                    numbered.sequence(), 0, plan.places().size(), refused.reason(), false, refusedPlaces(verdict));
        }
        int placedCount = new PlanEffect(entry, plan, verdict).apply(numbered.sequence());
        VolumeClaims.releaseNoted(entry);
        entry.state().noteRun(plan.job()); // A placement reopens a run.
        if (plan.concludesAt() != 0 && verdict instanceof PlanVerdict.Accepted) {
            EvaluationCommands.complete(entry, plan.evalId(), snapshotIndexOf(plan.concludesAt(), entry));
        }
        List<RowRefusal> refusals = verdict.refusals();
        return refusals.isEmpty()
                ? new PlanOutcome(numbered.sequence(), placedCount, 0, "", false, List.of())
                : new PlanOutcome(
                        numbered.sequence(),
                        placedCount,
                        refusals.size(),
                        refusals.get(0).reason(),
                        true,
                        refusedPlaces(verdict));
    }

    private static List<Integer> refusedPlaces(PlanVerdict verdict) {
        return verdict.refusals().stream()
                .filter(refusal -> refusal.kind() == PlanVerdict.RowKind.PLACE)
                .map(RowRefusal::row)
                .toList();
    }

    /** Refuses a plan whose follow-ups and preempted jobs need more evaluation ids than the entry has. */
    private static @Nullable String idRefusal(EntryTx entry, Plan plan) {
        int needed = plan.followUps().size() + plan.evictions().size();
        return needed <= entry.evaluationsLeft()
                ? null
                : "the plan needs " + needed + " evaluations, its entry has " + entry.evaluationsLeft() + " left";
    }

    /** Refuses a plan that is out of order: allocation ids are derived from the sequence and must ascend. */
    private static @Nullable String sequenceRefusal(
            EntryTx entry, long sequence, long lastSequence, @Nullable AllocationId last) {
        if (sequence <= lastSequence || sequence >= SEQUENCE_MAX) {
            return "plan sequence " + sequence + " is not above " + lastSequence + " and below " + SEQUENCE_MAX;
        }
        AllocationId first = AllocationId.of(entry.term(), sequence, 0);
        return last == null || first.compareTo(last) > 0
                ? null
                : "plan sequence " + sequence + " of term " + entry.term() + " is not above that of allocation " + last;
    }
}
