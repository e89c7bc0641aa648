package dev.steppe.applier.explore;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.explore.World.Draft;
import dev.steppe.applier.explore.World.Judged;
import dev.steppe.applier.explore.World.Slot;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateView;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The effect of each step on a {@link World}. A step that is not possible returns false, and its draft is invalid. A
 * broken rule is an {@link AssertionError}.
 */
final class Steps {
    private final Map<Mark, Long> marks = new EnumMap<>(Mark.class);
    private final Messages messages = new Messages();
    private final Automaton<LogKind.Applying, LogKind.Entry, LogKind.Applied> logs =
            new Automaton<>(new LogKind(messages));
    private final Automaton<BrokerKind.Brokering, BrokerKind.Input, BrokerKind.Output> brokers =
            new Automaton<>(new BrokerKind(messages));
    private final Automaton<ApplierKind.Applier, ApplierKind.Input, ApplierKind.Output> appliers =
            new Automaton<>(new ApplierKind(messages));
    private final Automaton<RunKind.Planning, RunKind.Input, Integer> runs = new Automaton<>(new RunKind(messages));

    Map<Mark, Long> marks() {
        return marks;
    }

    StateView view(World world) {
        return messages.views.get(world.log());
    }

    Step step(Slot slot) {
        return messages.steps.at(slot.step());
    }

    /** A region that has applied these entries when its first leader begins. */
    World begin(int plannerCount, List<Command> entries) {
        Draft draft = new Draft(World.empty(plannerCount));
        entries.forEach(command -> apply(draft, messages.commands.of(command)));
        appliers(draft, new ApplierKind.Input.Lead(draft.term));
        brokers(draft, new BrokerKind.Input.Lead(draft.term, draft.log));
        return draft.done();
    }

    /** An entry comes from outside and is applied at once. */
    void arrive(Draft draft, Command command) {
        draft.queue.add(0, messages.commands.of(command));
        commit(draft);
    }

    /** An idle planner gets the next lease. */
    boolean take(Draft draft) {
        int place = draft.slots.indexOf(Slot.IDLE);
        int number = brokers(draft, new BrokerKind.Input.Take()).lease();
        if (number == 0) {
            return false;
        }
        Evaluation evaluation = evaluation(number);
        for (int other : draft.leases) {
            boolean isOther = !evaluation(other).job().equals(evaluation.job());
            PlacementRules.check(isOther, "PL6 two planners have evaluations of one job", evaluation);
        }
        note(Mark.BLOCKED_WOKEN, evaluation.status() == Evaluation.Status.BLOCKED);
        note(Mark.ASKED_AGAIN, draft.slots.stream().anyMatch(slot -> isOf(slot, evaluation)));
        draft.leases.add(number);
        apply(draft, place, new Slot(0, 0, number), new RunKind.Input.Take(number));
        return true;
    }

    private Evaluation evaluation(int lease) {
        return messages.leases.at(lease).evaluation();
    }

    private boolean isOf(Slot slot, Evaluation evaluation) {
        return !slot.isIdle() && evaluation(slot.lease()).id() == evaluation.id();
    }

    /** The planner plans on the newest view, which may be old at its next step. */
    boolean plan(Draft draft, Slot slot) {
        apply(draft, draft.slots.indexOf(slot), slot, new RunKind.Input.Plan(draft.log));
        return !draft.slots.contains(slot);
    }

    /** The applier takes the planner's plan. */
    boolean offer(Draft draft, Slot slot) {
        draft.slots.set(draft.slots.indexOf(slot), new Slot(slot.run(), 0, slot.lease()));
        long ticket = messages.leases.at(slot.lease()).token();
        settle(draft, appliers(draft, new ApplierKind.Input.Offer(ticket, slot.step())));
        return true;
    }

    /** The applier proposes the plans that it has taken. */
    boolean write(Draft draft) {
        List<Integer> written = appliers(draft, new ApplierKind.Input.Write()).commands();
        draft.queue.addAll(written);
        return !written.isEmpty();
    }

    /** The oldest entry is committed and applied, and the broker gets its view. */
    boolean commit(Draft draft) {
        int command = draft.queue.remove(0);
        LogKind.Applied applied = apply(draft, command);
        if (messages.commands.at(command) instanceof Command.CommitPlans) {
            draft.unheard.add(new Judged(command, applied.outcome()));
        }
        for (Evaluation row : messages.news.at(applied.news()).changed()) {
            note(Mark.SUPERSEDED, row.status() == Evaluation.Status.CANCELED);
            draft.leases.removeIf(lease -> isAnswered(evaluation(lease), row));
        }
        brokers(draft, new BrokerKind.Input.Hear(draft.log));
        return true;
    }

    private static boolean isAnswered(Evaluation requested, Evaluation row) {
        boolean staysBlocked =
                row.status() == Evaluation.Status.BLOCKED && row.snapshotIndex() > requested.snapshotIndex();
        return requested.id() == row.id() && (row.status().isTerminal() || staysBlocked);
    }

    /** The applier gets the outcome of its oldest entry, and answers its planners. */
    boolean hear(Draft draft) {
        Judged judged = draft.unheard.remove(0);
        settle(draft, appliers(draft, input(draft, judged)));
        return true;
    }

    private static ApplierKind.Input input(Draft draft, Judged judged) {
        return new ApplierKind.Input.Judged(draft.log, judged.command(), judged.outcome());
    }

    /** The planner concludes; only a valid lease counts. */
    boolean conclude(Draft draft, Slot slot, Step.Conclude end) {
        Evaluation evaluation = evaluation(slot.lease());
        boolean isValid =
                brokers(draft, new BrokerKind.Input.Conclude(slot.lease())).isValid();
        boolean isOwn = draft.leases.contains(slot.lease());
        PlacementRules.check(isValid == isOwn, "PL6 a lease counts, or does not: " + isValid, evaluation);
        note(Mark.LATE_CONCLUSION_REFUSED, !isValid);
        if (isValid) {
            Conclusion conclusion =
                    new Conclusion(evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting());
            draft.queue.add(messages.commands.of(new Command.ConcludeEvaluations(draft.term, List.of(conclusion))));
        }
        draft.slots.set(draft.slots.indexOf(slot), Slot.IDLE);
        return true;
    }

    /** The planner's lease expires without its knowledge. */
    boolean runOut(Draft draft, int lease) {
        draft.isLeaseLost = true;
        draft.leases.remove((Integer) lease);
        List<Integer> others = List.copyOf(draft.leases);
        boolean isValid =
                brokers(draft, new BrokerKind.Input.RunOut(lease, others)).isValid();
        PlacementRules.check(isValid, "PL6 a lease was lost that had not run out", others);
        return true;
    }

    /** No step is possible until the next deadline. */
    boolean pass(Draft draft) {
        return brokers(draft, new BrokerKind.Input.Pass()).isValid();
    }

    /** An entry comes from outside. */
    boolean happen(Draft draft, Command command) {
        draft.happenedCount++;
        draft.queue.add(messages.commands.of(command));
        return true;
    }

    /**
     * The leader loses its leadership and wins the next term. The first {@code keptCount} unapplied entries survive;
     * the others are lost, or are written after the first entry of the new term.
     */
    boolean changeTerm(Draft draft, int keptCount, boolean comeLate) {
        for (int i = 0; i < keptCount; i++) {
            int command = draft.queue.remove(0);
            apply(draft, command);
            note(Mark.PLAN_OUTLIVED_TERM, messages.commands.at(command) instanceof Command.CommitPlans);
        }
        List<Integer> others = List.copyOf(draft.queue);
        draft.queue.clear();
        draft.term++;
        draft.isTermChanged = true;
        ApplierKind.Output output = appliers(draft, new ApplierKind.Input.Lead(draft.term));
        long waiting = draft.slots.stream()
                .filter(slot -> !slot.isIdle() && slot.step() == 0)
                .count();
        PlacementRules.check(
                output.responses().size() == waiting
                        && output.responses().stream()
                                .allMatch(response -> response.response() instanceof PlanAnswer.Unknown),
                "LD2 not every plan of the old term is unknown: " + waiting,
                output);
        draft.slots.replaceAll(unused -> Slot.IDLE);
        draft.leases.clear();
        brokers(draft, new BrokerKind.Input.Lead(draft.term, draft.log));
        if (comeLate) {
            draft.queue.addAll(0, others);
            others.forEach(unused -> commit(draft));
        } else {
            others.forEach(index ->
                    note(Mark.PLAN_LOST_WITH_TERM, messages.commands.at(index) instanceof Command.CommitPlans));
        }
        while (!draft.unheard.isEmpty()) {
            ApplierKind.Output late = appliers(draft, input(draft, draft.unheard.remove(0)));
            PlacementRules.check(late.responses().isEmpty(), "LD1 an answer of the old term", late);
        }
        return true;
    }

    /** Passes responses to planners. */
    private void settle(Draft draft, ApplierKind.Output output) {
        for (ApplierKind.Response reply : output.responses()) {
            int place = 0;
            while (place < draft.slots.size() && !waitsFor(draft.slots.get(place), reply.ticket())) {
                place++;
            }
            PlacementRules.check(place < draft.slots.size(), "LD2 an answer that nobody waits for", reply);
            Slot slot = draft.slots.get(place);
            boolean isLate = !draft.leases.contains(slot.lease());
            RunKind.Input.Answered response = answered(reply.response());
            boolean isRefused = response.outcome() == PlanOutcome.REFUSED;
            note(Mark.PLAN_PARTIAL, response.outcome() == PlanOutcome.PARTIAL);
            note(Mark.PLAN_REFUSED, isRefused && !isLate);
            note(Mark.LATE_PLAN_REFUSED, isRefused && isLate);
            note(Mark.LATE_PLAN_HELD, !isRefused && isLate);
            PlacementRules.check(
                    isRefused
                            || response.index() <= messages.views.get(draft.log).index(),
                    "LD2 a plan was acknowledged before it was committed",
                    reply);
            apply(draft, place, slot, response);
        }
    }

    private boolean waitsFor(Slot slot, long ticket) {
        return !slot.isIdle()
                && slot.step() == 0
                && messages.leases.at(slot.lease()).token() == ticket;
    }

    private static RunKind.Input.Answered answered(PlanAnswer response) {
        if (response instanceof PlanAnswer.Committed committed) {
            return new RunKind.Input.Answered(PlanOutcome.FULL, committed.index());
        }
        if (response instanceof PlanAnswer.Partial partial) {
            return new RunKind.Input.Answered(PlanOutcome.PARTIAL, partial.index());
        }
        if (response instanceof PlanAnswer.Refused refused) {
            return new RunKind.Input.Answered(PlanOutcome.REFUSED, refused.refreshIndex());
        }
        throw new AssertionError("within a term every plan has an answer: " + response);
    }

    private void apply(Draft draft, int place, Slot slot, RunKind.Input input) {
        Automaton.Turn<Integer> turn = runs.apply(slot.run(), input);
        draft.slots.set(place, new Slot(turn.state(), turn.output(), slot.lease()));
    }

    private LogKind.Applied apply(Draft draft, int command) {
        Automaton.Turn<LogKind.Applied> turn =
                logs.apply(draft.log, new LogKind.Entry(draft.term, draft.nowMs, command));
        LogKind.Applied applied = turn.output();
        if (turn.state() == messages.views.size()) {
            messages.views.add(applied.view());
        }
        draft.log = turn.state();
        CommandOutcome outcome = messages.outcomes.at(applied.outcome());
        if (outcome instanceof CommandOutcome.Refused refused) {
            note(Mark.OLD_TERM_REFUSED, refused.code() == CommandOutcome.Refused.Code.STALE_TERM);
        } else if (outcome instanceof CommandOutcome.PlansJudged judged) {
            note(Mark.PLANS_TOGETHER, judged.plans().size() > 1);
        }
        return applied;
    }

    private BrokerKind.Output brokers(Draft draft, BrokerKind.Input input) {
        Automaton.Turn<BrokerKind.Output> turn = brokers.apply(draft.broker, input);
        draft.broker = turn.state();
        draft.nowMs = turn.output().nowMs();
        draft.queue.addAll(turn.output().commands());
        return turn.output();
    }

    private ApplierKind.Output appliers(Draft draft, ApplierKind.Input input) {
        Automaton.Turn<ApplierKind.Output> turn = appliers.apply(draft.applier, input);
        draft.applier = turn.state();
        return turn.output();
    }

    private void note(Mark mark, boolean isThere) {
        if (isThere) {
            marks.merge(mark, 1L, Long::sum);
        }
    }

    @Override
    public String toString() {
        return logs.stateCount() + " logs, " + brokers.stateCount() + " brokers, " + appliers.stateCount()
                + " appliers, " + runs.stateCount() + " planners";
    }
}
