package dev.steppe.applier;

import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongArrayList;

/** The plans of one log entry with their tickets, from the first plan until the entry has an outcome. */
final class PlanEntry {
    private final List<Numbered> plans = new ArrayList<>();
    private final LongArrayList tickets = new LongArrayList();
    private int rowCount;
    private long sizeBytes = PlanSize.ENTRY_BYTES;

    /** Adds a plan that {@link #fits}. */
    void add(long ticket, Numbered numbered, long planBytes) {
        plans.add(numbered);
        tickets.addLong(ticket);
        sizeBytes += planBytes;
        Plan plan = numbered.plan();
        rowCount += plan.places().size()
                + plan.stops().size()
                + plan.updates().size()
                + plan.marks().size()
                + plan.evictions().size();
    }

    List<Numbered> plans() {
        return plans;
    }

    /** The ticket of the plan at {@code position} of {@link #plans}. */
    long ticket(int position) {
        return tickets.getLong(position);
    }

    int planCount() {
        return plans.size();
    }

    int rowCount() {
        return rowCount;
    }

    /** Whether the entry may take another plan of this length. */
    boolean fits(long planBytes, ApplierConfig config) {
        return sizeBytes + planBytes <= config.bytesMax();
    }

    boolean isClosed(ApplierConfig config) {
        return plans.size() >= config.plansMax() || rowCount >= config.rowsMax();
    }
}
