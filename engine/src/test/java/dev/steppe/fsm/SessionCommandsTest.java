package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.worker.WorkerSessions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Another entry comes between the view on which a member has decided and the command of the worker. */
final class SessionCommandsTest {
    private static final Job WEB = job("web", 1, 100);

    private final FsmWorld world = new FsmWorld();
    private AllocationId id;
    private long seenIndex;

    @BeforeEach
    void place() {
        world.nodes(node("n1", 1_000));
        world.apply(new Command.OpenSession("n1", "first", world.index(), List.of()));
        world.runAll(WEB, "n1");
        id = world.state().allocationsOfJob(WEB.key()).get(0).id();
        seenIndex = world.index();
    }

    private Command sync(List<AllocationId> claimed, ReportItem... reports) {
        var reported = new NodeReport("n1", List.of(reports));
        return new Command.SyncSession("first", seenIndex, reported, claimed);
    }

    private Allocation.Status status() {
        return world.state().allocation(id).status();
    }

    @Test
    void aStopPreventsTheClaim() {
        long evalId = world.submit(WEB.withGroups(List.of(WEB.groups().get(0).withCount(0))));
        var stop = new Plan.Stop(id, false, Plan.StopReason.NOT_NEEDED);
        world.commitFully(world.plan(evalId, WEB.key(), List.of(), List.of(stop), Plan.DeploymentChange.NONE));
        world.apply(sync(List.of(id)));

        assertEquals(ClientStatus.PENDING, status().client());
    }

    @Test
    void theLossOfTheNodePreventsTheClaim() {
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        world.apply(sync(List.of(id)));

        assertEquals(ClientStatus.PENDING, status().client());
    }

    @Test
    void anotherSessionPreventsTheClaimAndAnEarlierOpening() {
        world.apply(new Command.OpenSession("n1", "second", seenIndex, List.of()));

        world.refuses(sync(List.of(id)), RefusalCode.SESSION_NOT_OPEN);
        world.refuses(new Command.OpenSession("n1", "third", seenIndex, List.of()), RefusalCode.SESSION_NOT_OPEN);
    }

    @Test
    void aRepeatedOpeningLosesNothing() {
        long openIndex = WorkerSessions.openIndex(world.state(), "n1");
        world.apply(sync(List.of(id)));
        world.apply(new Command.OpenSession("n1", "first", world.index(), List.of()));

        assertEquals(ClientStatus.RUNNING, status().client());
        assertEquals(openIndex, WorkerSessions.openIndex(world.state(), "n1"));
    }

    @Test
    void aNewerReportPreventsAnOlderHealthButNoEnd() {
        world.apply(sync(List.of(), new ReportItem(id, ClientStatus.RUNNING, Health.UNHEALTHY)));
        world.apply(sync(List.of(), new ReportItem(id, ClientStatus.RUNNING, Health.HEALTHY)));
        assertEquals(Health.UNHEALTHY, status().health());

        world.apply(sync(List.of(), new ReportItem(id, ClientStatus.FAILED, Health.UNKNOWN)));
        assertEquals(ClientStatus.FAILED, status().client());
    }
}
