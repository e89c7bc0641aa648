package dev.steppe.verify;

import static dev.steppe.verify.PlanScene.NOW_MS;

import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.Stop;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group of 2, which may lack 1, and a plan that stops a replica that was pending in the planner's view. */
final class BudgetCheckTest {
    private static final Job UPDATED = StateSamples.job("web", 2, 200);

    private final PlanScene scene = new PlanScene(PlanScene.WEB, UPDATED);
    private final AllocationId stopped = scene.allocation(0, "n1", DesiredStatus.RUN, ClientStatus.PENDING);
    private final AllocationId other = scene.allocation(1, "n2", DesiredStatus.RUN, ClientStatus.PENDING);

    @BeforeEach
    void shareOneBudget() {
        scene.state().putLevel(5);
    }

    @Test
    void acceptsTheStopWhileTheReplicaIsPending() {
        scene.accepts(stopping());
    }

    @Test
    void refusesTheStopOfAReplicaThatHasStartedWhileTooManyAreMissing() {
        start(stopped, Health.UNKNOWN);

        scene.refuses(stopping(), "group g would lack 2 replicas, and may lack 1");
    }

    @Test
    void refusesTheStopOfAReplicaThatStartedLongAfterItWasPlaced() {
        long deadlineMs = UPDATED.groups().getFirst().update().healthyDeadlineMs();
        start(stopped, Health.UNKNOWN);
        History late = scene.state().allocation(stopped).history().toBuilder()
                .createTimeMs(NOW_MS - deadlineMs)
                .build();
        scene.change(stopped, row -> row.history(late));

        scene.refuses(stopping(), "group g would lack 2 replicas, and may lack 1");
    }

    @Test
    void acceptsTheStopOfAReplicaThatHasStartedIfTheGroupCanSpareIt() {
        start(stopped, Health.UNKNOWN);
        start(other, Health.HEALTHY);

        scene.accepts(stopping());
    }

    @Test
    void acceptsTheStopOfAReplicaThatIsUnhealthy() {
        start(stopped, Health.UNHEALTHY);

        scene.accepts(stopping());
    }

    /** Its first replacement was evicted, so no link leads to the stopped replica. */
    @Test
    void acceptsTheStopOfAReplicaWhoseNameReturnsToAReconnectedOne() {
        AllocationId original = scene.running(0, "n2");
        History.ServerState unknown = new History.ServerState(ClientStatus.UNKNOWN, 1);
        History history = scene.state().allocation(original).history().withStates(List.of(unknown), 0);
        scene.change(original, row -> row.history(history));
        start(stopped, Health.HEALTHY);

        scene.accepts(stopping());
    }

    private void start(AllocationId id, Health health) {
        History history = scene.state().allocation(id).history().withTasks(new History.Tasks(0, false, NOW_MS), NOW_MS);
        Allocation.Status status = new Allocation.Status(DesiredStatus.RUN, ClientStatus.RUNNING, health, "");
        scene.change(id, row -> row.status(status).history(history));
    }

    private Plan.Builder stopping() {
        return scene.plan().stops(List.of(new Stop(stopped, false, StopReason.NOT_NEEDED)));
    }
}
