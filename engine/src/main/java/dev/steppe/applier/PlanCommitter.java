package dev.steppe.applier;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commits plans for a tool that writes the log itself, in one term and without agents. {@link #commit} does so in one
 * call; a tool that writes while it plans uses the single steps. Owned by one thread.
 */
public final class PlanCommitter {
    private final Supplier<StateView> views;
    private final PlanApplier applier;
    private final TreeMap<Long, Consumer<PlanAnswer>> unanswered = new TreeMap<>();
    private final List<Command.CommitPlans> proposed = new ArrayList<>();
    private long lastTicket;

    /** {@code views} supplies the newest view of the log, whose entries have {@code term}. */
    public PlanCommitter(Supplier<StateView> views, long term) {
        this.views = views;
        applier = new PlanApplier(ApplierConfig.DEFAULT, new Output());
        applier.changeTerm(term);
    }

    /** Passes the plan to {@code log}, which applies the entry, and returns the verdict. */
    public PlanAnswer commit(Plan plan, Function<Command, CommandOutcome> log) {
        return commit(List.of(plan), log).get(0);
    }

    /** Commits several plans, which are verified in order and share entries. The verdicts are in no fixed order. */
    public List<PlanAnswer> commit(List<Plan> plans, Function<Command, CommandOutcome> log) {
        List<PlanAnswer> responses = new ArrayList<>(plans.size());
        for (Plan plan : plans) {
            if (!applier.hasCapacity()) {
                writeAll(log);
            }
            offer(plan, responses::add);
        }
        writeAll(log);
        return responses;
    }

    private void writeAll(Function<Command, CommandOutcome> log) {
        for (flush(); hasEntries(); flush()) {
            for (Command.CommitPlans entry : takeEntries()) {
                judged(entry, log.apply(entry));
            }
        }
    }

    /** Adds a plan to the next entry; {@code onResponse} is called during this or a later step. */
    public void offer(Plan plan, Consumer<PlanAnswer> onResponse) {
        unanswered.put(++lastTicket, onResponse);
        applier.offer(lastTicket, plan);
    }

    /** Closes the entry of the offered plans, unless too many entries are in flight. */
    public void flush() {
        applier.flush();
    }

    /** Whether {@link #takeEntries} would return any. */
    public boolean hasEntries() {
        return !proposed.isEmpty();
    }

    /** The closed entries, which the caller writes in this order and then passes to {@link #judged}. */
    public List<Command.CommitPlans> takeEntries() {
        List<Command.CommitPlans> entries = List.copyOf(proposed);
        proposed.clear();
        return entries;
    }

    /** The log has applied the entry. */
    public void judged(Command.CommitPlans entry, CommandOutcome outcome) {
        applier.judged(entry, outcome, views.get());
    }

    private final class Output implements ApplierOutput {
        @Override
        public void propose(Command.CommitPlans entry) {
            proposed.add(entry);
        }

        @Override
        public void close(String nodeId, int refusalCount) {
            throw Invariant.broken("a node was closed, although the applier is set to close none", nodeId);
        }

        @Override
        public void answer(long ticket, PlanAnswer response) {
            Objects.requireNonNull(unanswered.remove(ticket)).accept(response);
        }
    }
}
