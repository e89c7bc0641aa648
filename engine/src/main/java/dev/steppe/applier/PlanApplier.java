package dev.steppe.applier;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.PlanOutcome;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Numbers plans, groups them into log entries, and responds to each with the verdict of apply. Owned by the applier
 * agent of the leader.
 *
 * <p>Each duty cycle calls {@link #offer} while {@link #hasCapacity}, and then {@link #flush}. The outcomes of entries
 * ({@link #judged}, {@link #dropped}) may come in any order. Always holds: sequence numbers ascend within the term, and
 * every plan gets one response.
 */
public final class PlanApplier {
    private final ApplierConfig config;
    private final ApplierOutput output;
    private final ArrayDeque<PlanEntry> proposed = new ArrayDeque<>();
    private final RejectionTracker refusals;
    private PlanEntry batch = new PlanEntry();
    private long term;
    private long lastSequence;
    // last sequence used in this term when its leadership was lost: the log may still apply plans up to it
    private long givenUpSequence;

    /** An applier that leads in no term yet. */
    public PlanApplier(ApplierConfig config, ApplierOutput output) {
        this.config = config;
        this.output = output;
        refusals = new RejectionTracker(config.closing());
    }

    /**
     * The term changed, or leadership was lost: every plan in flight gets {@link PlanAnswer.Unknown}, and sequence
     * numbers start again.
     */
    public void changeTerm(long newTerm) {
        changeTerm(newTerm, 0);
    }

    /**
     * Changes the term like {@link #changeTerm(long)}. If the term is new, its sequence numbers begin above
     * {@code sequenceBase}.
     */
    public void changeTerm(long newTerm, long sequenceBase) {
        if (newTerm < term) {
            throw Invariant.broken("the applier's term decreased: new, old", newTerm, term);
        }
        for (PlanEntry entry : proposed) {
            respondToAll(entry, new PlanAnswer.Unknown());
        }
        respondToAll(batch, new PlanAnswer.Unknown());
        proposed.clear();
        batch = new PlanEntry();
        lastSequence = newTerm == term ? lastSequence : sequenceBase;
        givenUpSequence = lastSequence;
        term = newTerm;
    }

    /** Whether {@link #offer} may be called: an entry is open, or may be opened. */
    public boolean hasCapacity() {
        return !batch.isClosed(config) && proposed.size() <= config.entriesMax();
    }

    /** Adds a plan to the next entry, or refuses it at once if it fits into none. Only while {@link #hasCapacity}. */
    public void offer(long ticket, Plan plan) {
        if (!hasCapacity()) {
            throw Invariant.broken(
                    "a plan was offered while the batch is closed: plans, rows", batch.planCount(), batch.rowCount());
        }
        long planBytes = PlanSize.of(plan);
        if (PlanSize.ENTRY_BYTES + planBytes > config.bytesMax()) {
            String reason = "a plan of job " + plan.job() + " may take " + planBytes + " bytes of the log; an entry"
                    + " may have at most " + config.bytesMax();
            output.answer(ticket, new PlanAnswer.Refused(0, reason));
            return;
        }
        if (!batch.fits(planBytes, config)) {
            propose();
        }
        batch.add(ticket, new Numbered(++lastSequence, plan), planBytes);
        if (batch.isClosed(config)) {
            flush();
        }
    }

    /** Proposes the offered plans, unless there are none or enough entries wait for their outcome. */
    public void flush() {
        if (batch.planCount() > 0 && proposed.size() < config.entriesMax()) {
            propose();
        }
    }

    private void propose() {
        PlanEntry entry = batch;
        proposed.add(entry);
        batch = new PlanEntry();
        output.propose(new Command.CommitPlans(term, entry.plans()));
    }

    /**
     * A proposed entry is committed; ignored if it is of another term.
     *
     * @param view contains the entry
     */
    public void judged(Command.CommitPlans proposal, CommandOutcome outcome, StateView view) {
        PlanEntry entry = take(proposal);
        if (entry == null) {
            return;
        }
        if (outcome instanceof CommandOutcome.PlansJudged judged) {
            respond(entry, judged, view);
        } else if (outcome instanceof CommandOutcome.Refused refused) {
            respondToAll(entry, new PlanAnswer.Refused(refused.index(), refused.sentence()));
        } else {
            throw Invariant.broken("unexpected outcome of an entry of plans", outcome.toString());
        }
    }

    /** The log did not accept a proposed entry, or its outcome is unknown: it may still be applied later. */
    public void dropped(Command.CommitPlans proposal) {
        PlanEntry entry = take(proposal);
        if (entry != null) {
            respondToAll(entry, new PlanAnswer.Unknown());
        }
    }

    /** Removes the entry from the proposed ones; null if it is of another term. */
    private @Nullable PlanEntry take(Command.CommitPlans proposal) {
        long sequence = proposal.plans().get(0).sequence();
        if (proposal.term() != term || sequence <= givenUpSequence) {
            return null;
        }
        for (Iterator<PlanEntry> entries = proposed.iterator(); entries.hasNext(); ) {
            PlanEntry entry = entries.next();
            if (entry.plans().get(0).sequence() == sequence) {
                entries.remove();
                return entry;
            }
        }
        throw Invariant.broken(
                "an outcome arrived twice, or for an entry that was never proposed: term, sequence", term, sequence);
    }

    private void respondToAll(PlanEntry entry, PlanAnswer response) {
        for (int i = 0; i < entry.planCount(); i++) {
            output.answer(entry.ticket(i), response);
        }
    }

    private void respond(PlanEntry entry, CommandOutcome.PlansJudged judged, StateView view) {
        if (judged.plans().size() != entry.planCount()) {
            throw Invariant.broken(
                    "an entry's outcome does not have one verdict for each plan: verdicts, plans",
                    judged.plans().size(),
                    entry.planCount());
        }
        for (int i = 0; i < entry.planCount(); i++) {
            Numbered numbered = entry.plans().get(i);
            PlanOutcome outcome = judged.plans().get(i);
            if (outcome.sequence() != numbered.sequence()) {
                throw Invariant.broken(
                        "the verdicts of an entry are out of order: sequence, expected sequence",
                        outcome.sequence(),
                        numbered.sequence());
            }
            if (refusals.isEnabled()) {
                trackRefusals(numbered.plan(), outcome, view);
            }
            output.answer(entry.ticket(i), response(outcome, judged.index()));
        }
    }

    private static PlanAnswer response(PlanOutcome outcome, long index) {
        if (outcome.isFull()) {
            return new PlanAnswer.Committed(index, outcome.placedCount());
        }
        return outcome.isPartial()
                ? new PlanAnswer.Partial(index, outcome.placedCount(), outcome.refusedCount(), outcome.refusal())
                : new PlanAnswer.Refused(index, outcome.refusal());
    }

    /** Counts the plan once for each eligible node on which rows were refused. */
    private void trackRefusals(Plan plan, PlanOutcome outcome, StateView view) {
        Set<String> nodeIds = new TreeSet<>();
        for (int row : outcome.refusedPlaces()) {
            nodeIds.add(plan.places().get(row).nodeId());
        }
        for (String nodeId : nodeIds) {
            // A node that is not eligible gets no allocations anyway, and a change of its eligibility would end its
            // drain.
            NodeRow node = view.node(nodeId);
            int refusalCount = node != null && node.eligibility() == NodeRow.Eligibility.ELIGIBLE
                    ? refusals.note(nodeId, view.logTimeMs())
                    : 0;
            if (refusalCount > 0) {
                output.close(nodeId, refusalCount);
            }
        }
    }
}
