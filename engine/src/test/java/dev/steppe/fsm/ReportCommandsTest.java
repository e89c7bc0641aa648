package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.Refused.Code;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReportCommandsTest {
    private static final Job WEB = job("web", 2, 1000);

    private final FsmWorld world = new FsmWorld();
    private long deploymentId;

    @BeforeEach
    void runsTwoAllocations() {
        world.nodes(node("n1", 4000), node("n2", 4000));
        deploymentId = world.runAll(WEB, "n1");
    }

    @Test
    void countsHealthAndMovesTheProgressDeadlineOn() {
        long armedMs = group().requireProgressByMs();
        world.report(first(), ClientStatus.RUNNING, Health.UNKNOWN);
        assertEquals(armedMs, group().requireProgressByMs());
        world.report(first(), ClientStatus.RUNNING, Health.HEALTHY);
        assertEquals(1, group().healthyCount());
        assertEquals(world.logTimeMs() + 600_000, group().requireProgressByMs());
        long movedMs = group().requireProgressByMs();
        world.report(first(), ClientStatus.RUNNING, Health.UNHEALTHY);
        assertEquals(0, group().healthyCount());
        assertEquals(1, group().unhealthyCount());
        assertEquals(movedMs, group().requireProgressByMs());
    }

    @Test
    void storesTheTasksThatEachAllocationReports() {
        List<Allocation> rows = reportRunningSince(7, 7);
        assertEquals(7, rows.get(0).history().tasks().runningSinceMs());
        assertEquals(rows.get(0).history(), rows.get(1).history());
        rows = reportRunningSince(8, 9);
        assertEquals(8, rows.get(0).history().tasks().runningSinceMs());
        assertEquals(9, rows.get(1).history().tasks().runningSinceMs());
    }

    private List<Allocation> reportRunningSince(long... sinceMs) {
        List<ReportItem> reports = new ArrayList<>();
        for (Allocation row : world.state().allocationsOfJob(WEB.key())) {
            History.Tasks tasks = new History.Tasks(0, false, sinceMs[reports.size()]);
            reports.add(new ReportItem(row.id(), ClientStatus.RUNNING, Health.UNKNOWN, tasks));
        }
        world.apply(Command.Report.of("n1", reports));
        return world.state().allocationsOfJob(WEB.key());
    }

    @Test
    void takesTheReportsOfSeveralNodesTogether() {
        List<NodeReport> reports = new ArrayList<>();
        for (Allocation row : world.state().allocationsOfJob(WEB.key())) {
            ReportItem report = new ReportItem(row.id(), ClientStatus.FAILED, Health.UNHEALTHY);
            reports.add(new NodeReport(row.nodeId(), List.of(report)));
        }
        reports.add(new NodeReport("n9", List.of()));
        int evaluationCount = world.state().evaluationsOfJob(WEB.key()).size();
        assertEquals(
                new CommandOutcome.NodesReported(world.index() + 1, Set.of("n9")),
                world.apply(Command.Report.batch(reports)));
        assertEquals(
                List.of(),
                world.state().allocationsOfJob(WEB.key()).stream()
                        .filter(row -> !row.isTerminal())
                        .toList());
        assertEquals(
                evaluationCount + 1, world.state().evaluationsOfJob(WEB.key()).size(), "one for all of them");
    }

    @Test
    void countsAnAllocationOnceHoweverOftenItIsReported() {
        world.report(first(), ClientStatus.RUNNING, Health.HEALTHY);
        long writtenAt = world.index();
        world.report(first(), ClientStatus.RUNNING, Health.HEALTHY);
        world.report(first(), ClientStatus.PENDING, Health.UNKNOWN);
        assertEquals(1, group().healthyCount());
        assertEquals(writtenAt, first().modifyIndex());
    }

    @Test
    void freesResourcesOfATerminalAllocationAndMarksItUnhealthy() {
        world.report(first(), ClientStatus.RUNNING, Health.HEALTHY);
        world.report(first(), ClientStatus.FAILED, Health.HEALTHY);
        assertEquals(Health.UNHEALTHY, first().status().health());
        assertEquals(0, group().healthyCount());
        assertEquals(1, group().unhealthyCount());
        assertEquals(3000, world.state().freeCpuMhz(0));
        world.report(first(), ClientStatus.RUNNING, Health.HEALTHY);
        assertEquals(ClientStatus.FAILED, first().status().client());
        assertEquals(3000, world.state().freeCpuMhz(0));
    }

    @Test
    void keepsTheStatusOfAStoppedAllocationAndPassesOverItsHealth() {
        long evalId = world.state().evaluationsOfJob(WEB.key()).get(0).id();
        Plan.Stop stop = new Plan.Stop(first().id(), false, StopReason.NOT_NEEDED);
        world.commitFully(world.plan(evalId, WEB.key(), List.of(), List.of(stop), Plan.DeploymentChange.NONE));
        world.report(first(), ClientStatus.COMPLETE, Health.HEALTHY);
        assertEquals(
                new Allocation.Status(DesiredStatus.STOP, ClientStatus.COMPLETE, Health.UNKNOWN, "not needed"),
                first().status());
        assertEquals(0, group().healthyCount());
    }

    @Test
    void keepsALostAllocationLostAfterLaterReports() {
        long evalId = world.state().evaluationsOfJob(WEB.key()).get(0).id();
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        Plan.Stop stop = new Plan.Stop(first().id(), true, StopReason.LOST);
        world.commitFully(world.plan(evalId, WEB.key(), List.of(), List.of(stop), Plan.DeploymentChange.NONE));
        Allocation lost = first();
        assertEquals(ClientStatus.LOST, lost.status().client());
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.READY));
        for (ClientStatus said : ClientStatus.values()) {
            world.report(lost, said, Health.HEALTHY);
            assertEquals(lost, first());
        }
    }

    @Test
    void ignoresReportsThatClientsMayNotMake() {
        Allocation before = first();
        world.report(before, ClientStatus.LOST, Health.UNHEALTHY);
        world.apply(
                Command.Report.of("n2", List.of(new ReportItem(before.id(), ClientStatus.RUNNING, Health.HEALTHY))));
        assertEquals(before, first());
        world.refuses(Command.Report.of("nx", List.of()), Code.NOT_FOUND);
    }

    @Test
    void treatsACompletedRunAsHealthy() {
        assertEquals(Health.HEALTHY, healthOfCompleteRun(new FsmWorld()));
        assertEquals(Health.UNHEALTHY, healthOfCompleteRun(FsmWorld.atLevel0()));
    }

    private static Health healthOfCompleteRun(FsmWorld region) {
        region.nodes(node("n1", 4000));
        Job run = job("run", 1, 1000).withType(JobType.BATCH);
        region.runAll(run, "n1");
        region.report(region.state().allocationsOfJob(run.key()).get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
        return region.state().allocationsOfJob(run.key()).get(0).status().health();
    }

    private Allocation first() {
        return world.state().allocationsOfJob(WEB.key()).get(0);
    }

    private Deployment.GroupState group() {
        return world.state().deployment(deploymentId).groups().get(0);
    }
}
