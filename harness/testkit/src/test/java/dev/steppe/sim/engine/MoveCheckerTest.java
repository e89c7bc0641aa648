package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MoveCheckerTest {
    private static final Job WEB = Job.of(
            "web", TaskGroup.of("web", 1, Task.of("main", "exec", 100, 100)).withUpdate(Update.NONE));

    private final Findings findings = new Findings();
    private final MoveChecker checker = new MoveChecker(findings);

    @AutoClose
    private final SteppedRegion region = SteppedRegion.builder().planners(0).open();

    MoveCheckerTest() throws OperatingFault {}

    @Test
    void acceptsOneEntryThatEndsTwoMovesInARow() {
        apply(new Command.RegisterNodes(List.of(CalmRuns.node("a"))));
        apply(new Command.Submit(WEB, Command.ANY_INDEX, 0));
        Allocation first = place();
        apply(Command.Report.of(healthy(first)));
        apply(new Command.RegisterNodes(List.of(CalmRuns.node("b"), CalmRuns.node("c"))));
        apply(new ChangeMoves(ChangeMoves.Step.FORCE, List.of(new ChangeMoves.Change(first.id(), "b"))));
        Allocation second = place();
        List<ChangeMoves.Change> onward = List.of(new ChangeMoves.Change(second.id(), "c"));
        apply(new Command.QueueMoves(onward, List.of(), null));
        apply(new ChangeMoves(ChangeMoves.Step.BEGIN, onward));
        Allocation third = place();

        apply(Command.Report.batch(List.of(healthy(third), healthy(second))));
        apply(new ChangeMoves(
                ChangeMoves.Step.FINISH,
                Stream.of(first, second)
                        .map(row -> new ChangeMoves.Change(row.id(), ReasonCode.NONE.reason()))
                        .toList()));

        assertEquals(
                StoredMove.Phase.DONE, StoredMove.of(region.view(), first.id()).phase());
        assertEquals(
                StoredMove.Phase.DONE, StoredMove.of(region.view(), second.id()).phase());
        assertFalse(findings.hasViolation());
    }

    private static NodeReport healthy(Allocation row) {
        ReportItem report = new ReportItem(row.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
        return new NodeReport(row.nodeId(), List.of(report));
    }

    /** Commits the plan of the newest evaluation; returns the newest allocation. */
    private Allocation place() {
        StateView before = region.view();
        List<Evaluation> evaluations = before.evaluationsOfJob(WEB.key());
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluations.get(evaluations.size() - 1), before)
                .plan();
        apply(new Command.CommitPlans(region.term(), List.of(new Command.CommitPlans.Numbered(before.index(), plan))));
        List<Allocation> rows = region.view().allocationsOfJob(WEB.key());
        return rows.get(rows.size() - 1);
    }

    private void apply(Command command) {
        StateView before = region.view();
        CommandOutcome outcome = region.write(command);
        checker.check(new AppliedEntry(region.term(), command, outcome, before, region.view()));
    }
}
