package dev.steppe.applier;

import dev.steppe.base.Invariant;
import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.PlanOutcome;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.state.StateView;
import dev.steppe.state.VerifyView;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Verifies plans, numbers them and groups them into log entries. Owned by the applier agent of the leader.
 *
 * <p>A plan is verified against the newest view plus the plans in flight: those in the batch, those proposed, and those
 * in applied entries that the base view does not contain yet. Refused rows are left out and counted; a plan without an
 * accepted row is answered without an entry. If it conflicts only with plans in flight, that response waits for them,
 * because no view shows them earlier.
 *
 * <p>Each duty cycle takes plans out of the mailbox, calls {@link #observe} with the newest view, {@link #offer} with
 * the plans while {@link #hasCapacity}, and {@link #flush}; so no plan was made on a newer view than it is verified on.
 * The outcomes of entries ({@link #judged}, {@link #dropped}) may come before or after the view that contains them, and
 * in any order: a plan stops counting as soon as the view shows another placement index of its job than the plan was
 * made on, because the plan is then in the view or will be refused. Always holds: sequence numbers ascend within the
 * term, and every plan is answered once. See {@code engine/docs/reference/evaluations.md}, Plan verification.
 */
public final class PlanApplier {
    private final ApplierConfig config;
    private final ApplierOutput output;
    private final ApplierCounters counters = new ApplierCounters();
    private final Judge judge;
    private final ArrayDeque<PlanEntry> proposed = new ArrayDeque<>();
    private final ArrayDeque<PlanEntry> applied = new ArrayDeque<>();
    private final ArrayDeque<Parked> parked = new ArrayDeque<>();
    private final OverlayView overlay;
    private final RejectionTracker refusals;
    private PlanEntry batch = new PlanEntry();
    private long term;
    private long lastSequence;
    // last sequence used in this term when its leadership was lost: the log may still apply plans up to it
    private long givenUpSequence;

    /** An applier that leads in no term yet, on the current view. */
    public PlanApplier(ApplierConfig config, ApplierOutput output, StateView view) {
        this(config, output, view, new PlanVerifier()::verify);
    }

    PlanApplier(ApplierConfig config, ApplierOutput output, StateView view, Judge judge) {
        this.judge = judge;
        this.config = config;
        this.output = output;
        overlay = new OverlayView(view);
        refusals = new RejectionTracker(config.closing());
    }

    /** Verifies a plan against a view at a log time; {@link PlanVerifier#verify}. */
    @FunctionalInterface
    interface Judge {
        PlanVerdict verdict(Plan plan, VerifyView view, long nowMs);
    }

    /** A refusal that waits until the conflicting plans in flight are answered. */
    private record Parked(long ticket, long afterSequence, String reason) {}

    /**
     * The term changed, or leadership was lost: everything in flight is answered {@link PlanAnswer.Unknown}, the
     * overlay is cleared, and sequence numbers start again.
     */
    public void changeTerm(long newTerm) {
        changeTerm(newTerm, 0);
    }

    /** The same; if the term is a new one, its sequence numbers begin above {@code sequenceBase}. */
    public void changeTerm(long newTerm, long sequenceBase) {
        if (newTerm < term) {
            throw Invariant.broken("the term went back: new, old", newTerm, term);
        }
        for (PlanEntry entry : proposed) {
            entry.plans().forEach(plan -> output.answer(plan.ticket(), new PlanAnswer.Unknown()));
        }
        batch.plans().forEach(plan -> output.answer(plan.ticket(), new PlanAnswer.Unknown()));
        parked.forEach(refusal -> output.answer(refusal.ticket(), new PlanAnswer.Unknown()));
        proposed.clear();
        applied.clear();
        parked.clear();
        batch = new PlanEntry();
        overlay.clear();
        lastSequence = newTerm == term ? lastSequence : sequenceBase;
        givenUpSequence = lastSequence;
        term = newTerm;
    }

    /** Takes a newer view: the plans that it contains are no longer in flight. An older view is ignored. */
    public void observe(StateView view) {
        if (view.index() <= overlay.base().index()) {
            return;
        }
        overlay.observe(view);
        removeSeen();
        retire();
    }

    /** Whether {@link #offer} may be called: an entry is open, or may be opened. */
    public boolean hasCapacity() {
        return !batch.isClosed(config) && proposed.size() <= config.entriesMax();
    }

    /** Verifies a plan; it is answered through the output, now or later. Refused without {@link #hasCapacity}. */
    public void offer(long ticket, Plan plan) {
        if (!hasCapacity()) {
            throw Invariant.broken(
                    "a plan was offered while the batch is closed: plans, rows", batch.planCount(), batch.rowCount());
        }
        counters.planCount++;
        if (overlay.isInFlight(plan.job())) {
            refuse(ticket, "another plan of job " + plan.job() + " is in flight", true);
            return;
        }
        PlanVerdict verdict = verdictOn(overlay, plan);
        if (refusals.isEnabled()) {
            note(plan, verdict);
        }
        if (verdict instanceof PlanVerdict.Refused refused) {
            boolean conflictsInFlight =
                    isAnythingInFlight() && !(verdictOn(overlay.base(), plan) instanceof PlanVerdict.Refused);
            refuse(ticket, refused.reason(), conflictsInFlight);
            return;
        }
        accept(ticket, plan, verdict);
    }

    /** Refuses a plan that cannot be verified: in the log it would stop every server. */
    private PlanVerdict verdictOn(VerifyView view, Plan plan) {
        try {
            return judge.verdict(plan, view, overlay.base().logTimeMs());
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException e) {
            return new PlanVerdict.Refused("a plan of job " + plan.job() + " cannot be verified: " + e);
        }
    }

    /** Counts the plan once for each eligible node on which rows were refused. */
    private void note(Plan plan, PlanVerdict verdict) {
        Set<String> nodeIds = new TreeSet<>();
        for (PlanVerdict.RowRefusal refusal : verdict.refusals()) {
            if (refusal.kind() == PlanVerdict.RowKind.PLACE) {
                nodeIds.add(plan.places().get(refusal.row()).nodeId());
            }
        }
        for (String nodeId : nodeIds) {
            NodeRow node = overlay.node(nodeId);
            int refusalCount = node != null && node.eligibility() == NodeRow.Eligibility.ELIGIBLE
                    ? refusals.note(nodeId, overlay.base().logTimeMs())
                    : 0;
            if (refusalCount > 0) {
                output.close(nodeId, refusalCount);
            }
        }
    }

    /** Proposes the verified plans, unless there are none or enough entries wait to be applied. */
    public void flush() {
        if (batch.planCount() > 0 && proposed.size() < config.entriesMax()) {
            propose();
        }
    }

    private void propose() {
        List<Command.CommitPlans.Numbered> numbered = new ArrayList<>(batch.planCount());
        batch.plans().forEach(plan -> numbered.add(new Command.CommitPlans.Numbered(plan.sequence(), plan.plan())));
        proposed.add(batch);
        batch = new PlanEntry();
        output.propose(new Command.CommitPlans(term, numbered));
    }

    /** The outcome of a proposed entry; ignored if the entry is of another term. */
    public void judged(Command.CommitPlans proposal, CommandOutcome outcome) {
        PlanEntry entry = take(proposal);
        if (entry == null) {
            return;
        }
        if (outcome instanceof CommandOutcome.PlansJudged judged) {
            entry.setIndex(judged.index());
            settle(entry, judged);
            applied.add(entry);
            retire();
            release(judged.index());
        } else if (outcome instanceof CommandOutcome.Refused refused) {
            counters.refusedPlanCount += entry.planCount();
            entry.plans().forEach(plan -> {
                overlay.remove(plan);
                output.answer(plan.ticket(), new PlanAnswer.Refused(refused.index(), refused.sentence()));
            });
            release(refused.index());
        } else {
            throw Invariant.broken("unexpected outcome of an entry of plans", outcome.toString());
        }
    }

    /** The log did not take a proposed entry, or its outcome is unknown: it may still be applied later. */
    public void dropped(Command.CommitPlans proposal) {
        PlanEntry entry = take(proposal);
        if (entry != null) {
            entry.plans().forEach(plan -> {
                overlay.remove(plan);
                output.answer(plan.ticket(), new PlanAnswer.Unknown());
            });
            release(overlay.base().index());
        }
    }

    /** Removes the entry from the proposed ones; null if it is of another term. */
    private @Nullable PlanEntry take(Command.CommitPlans proposal) {
        if (proposal.term() != term) {
            return null;
        }
        long sequence = proposal.plans().get(0).sequence();
        if (sequence <= givenUpSequence) {
            return null;
        }
        for (Iterator<PlanEntry> entries = proposed.iterator(); entries.hasNext(); ) {
            PlanEntry entry = entries.next();
            if (entry.firstSequence() == sequence) {
                entries.remove();
                return entry;
            }
        }
        throw Invariant.broken("an entry was answered that was not proposed, or twice: term, sequence", term, sequence);
    }

    /** Counts the work done so far. */
    ApplierCounters counters() {
        return counters;
    }

    private void accept(long ticket, Plan plan, PlanVerdict verdict) {
        InFlightPlan accepted = AcceptedPlan.inFlight(ticket, lastSequence + 1, plan, verdict, overlay.base());
        long planBytes = PlanSize.of(accepted.plan());
        if (!batch.fits(planBytes, config)) {
            if (!new PlanEntry().fits(planBytes, config)) {
                refuse(
                        ticket,
                        "a plan of job " + plan.job() + " may take " + planBytes + " bytes of the log; an entry"
                                + " may have at most " + config.bytesMax(),
                        false);
                return;
            }
            propose();
        }
        lastSequence++;
        counters.refusedRowCount += accepted.refusedCount();
        overlay.add(accepted);
        batch.add(accepted, planBytes);
        if (batch.isClosed(config)) {
            flush();
        }
    }

    private void refuse(long ticket, String reason, boolean conflictsInFlight) {
        counters.refusedPlanCount++;
        boolean isJudged = batch.planCount() == 0 && proposed.isEmpty();
        if (conflictsInFlight && !isJudged) {
            parked.add(new Parked(ticket, lastSequence, reason));
            return;
        }
        long index = conflictsInFlight && !applied.isEmpty() ? applied.getLast().index() : 0;
        output.answer(
                ticket, new PlanAnswer.Refused(Math.max(index, overlay.base().index()), reason));
    }

    private boolean isAnythingInFlight() {
        return batch.planCount() > 0 || !proposed.isEmpty() || !applied.isEmpty();
    }

    private void settle(PlanEntry entry, CommandOutcome.PlansJudged judged) {
        if (judged.plans().size() != entry.planCount()) {
            throw Invariant.broken(
                    "not one answer for each plan: answers, plans",
                    judged.plans().size(),
                    entry.planCount());
        }
        for (int i = 0; i < entry.planCount(); i++) {
            InFlightPlan plan = entry.plans().get(i);
            PlanOutcome outcome = judged.plans().get(i);
            if (outcome.sequence() != plan.sequence()) {
                throw Invariant.broken("answers out of order: sequence", outcome.sequence(), plan.sequence());
            }
            counters.count(outcome);
            output.answer(plan.ticket(), response(plan, outcome, judged.index()));
        }
    }

    private static PlanAnswer response(InFlightPlan plan, PlanOutcome outcome, long index) {
        boolean isFull = plan.refusedCount() == 0;
        if (outcome.isFull()) {
            return isFull
                    ? new PlanAnswer.Committed(index, outcome.placedCount())
                    : new PlanAnswer.Partial(index, outcome.placedCount(), plan.refusedCount(), plan.reason());
        }
        int refusedCount = plan.refusedCount() + outcome.refusedCount();
        return outcome.placedCount() > 0
                ? new PlanAnswer.Partial(index, outcome.placedCount(), refusedCount, outcome.refusal())
                : new PlanAnswer.Refused(index, outcome.refusal());
    }

    /** Answers refusals that waited for plans in flight and have none left: they may plan again at {@code index}. */
    private void release(long index) {
        PlanEntry oldest = proposed.isEmpty() ? batch : proposed.peek();
        long answered = oldest.planCount() == 0 ? lastSequence : oldest.firstSequence() - 1;
        while (!parked.isEmpty() && parked.peek().afterSequence() <= answered) {
            Parked refusal = parked.poll();
            output.answer(refusal.ticket(), new PlanAnswer.Refused(index, refusal.reason()));
        }
    }

    /** Removes the effects of plans that the base view contains or excludes; entries are applied in order. */
    private void removeSeen() {
        for (PlanEntry entry : proposed) {
            int removedCount = 0;
            for (InFlightPlan plan : entry.plans()) {
                removedCount += overlay.removeIfSeen(plan) ? 1 : 0;
            }
            if (removedCount == 0) {
                return;
            }
        }
    }

    /** Forgets entries that the base view contains. */
    private void retire() {
        while (!applied.isEmpty() && applied.peek().index() <= overlay.base().index()) {
            applied.poll().plans().forEach(overlay::remove);
        }
    }
}
