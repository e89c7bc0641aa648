package dev.steppe.verify;

import static dev.steppe.verify.PlanScene.WEB;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.placement.Plan.Stop;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The name, the version and the assigned resources of a placement. */
final class PlacementCheckTest {
    private static final Job CANARIED =
            PlanScene.webWith(group -> group.withUpdate(Update.DEFAULT.withCanary(1, false)));
    private static final Task TASK = WEB.groups().get(0).tasks().get(0);

    private PlanScene scene = new PlanScene(WEB);

    @Test
    void everyRowOfARunOnOneNodeIsChecked() {
        Place first = scene.place(0, "n1");

        scene.accepts(scene.placing(scene.place(1, "n1"), first));
        scene.refuses(scene.placing(first, scene.place(2, "n1")), "web.g[2] is not wanted");
        scene.refuses(scene.placing(first, scene.place(-1, "n1")), "web.g[-1] is not wanted");
        scene.refuses(
                scene.placing(
                        first, first.toBuilder().ordinal(1).score(1_000_001).build()),
                "has score");
        scene.refuses(scene.placing(first, scene.place(1, "n1"), first), "one more than group g may have");
    }

    @Test
    void aSuccessorKeepsANameBeyondTheCount() {
        AllocationId id = scene.allocation(5, "n1", DesiredStatus.STOP, ClientStatus.COMPLETE);

        scene.accepts(
                scene.placing(scene.place(5, "n1").toBuilder().previous(id).build()));
        scene.refuses(
                scene.placing(scene.place(4, "n1").toBuilder().previous(id).build()), "is not wanted");
    }

    @Test
    void canariesHaveTheirOwnCountAndNamesJustBeyondTheGroup() {
        scene = new PlanScene(WEB, CANARIED);
        scene.running(0, "n1");
        scene.running(1, "n1");
        scene.deployment(1, DeploymentStatus.RUNNING, 0, new Canaries(1, List.of(), false, false));

        scene.accepts(scene.placing(canary(4)));
        scene.refuses(scene.placing(canary(5)), "is not wanted");
        scene.refuses(scene.placing(canary(0), canary(1)), "web.g[1] is one more");
    }

    @Test
    void anEarlierVersionIsPlacedBesideCanariesIfItNeedsNoPromotion() {
        scene = new PlanScene(WEB, CANARIED);
        Place earlier = scene.place(0, "n1").toBuilder().jobVersion(0).build();
        scene.refuses(scene.placing(earlier), "of version 0, must be of 1");
        scene.deployment(0, DeploymentStatus.FAILED, 0, new Canaries(1, List.of(), false, false));
        scene.refuses(scene.placing(earlier), "of version 0, must be of 1");

        scene.deployment(0, DeploymentStatus.SUCCESSFUL, 2, Canaries.NONE);
        scene.accepts(scene.placing(earlier));

        scene = new PlanScene(PlanScene.webWith(group -> group.withUpdate(Update.NONE)), CANARIED);
        scene.accepts(scene.placing(earlier));
        scene = new PlanScene(PlanScene.webWith(group -> group.withUpdate(Update.NONE)), WEB);
        scene.refuses(scene.placing(earlier), "of version 0, must be of 1");
    }

    @Test
    void anEarlierVersionReplacesWhatMustLeaveItsNodeOnlyWhileTheDeploymentIsPausedOrHasFailed() {
        scene = new PlanScene(WEB, WEB.withPriority(60));
        AllocationId id = scene.allocation(0, "n1", DesiredStatus.STOP, ClientStatus.COMPLETE);
        Place earlier =
                scene.place(0, "n1").toBuilder().jobVersion(0).previous(id).build();
        scene.deployment(1, DeploymentStatus.FAILED, 0, Canaries.NONE);
        scene.refuses(scene.placing(earlier), "of version 0, must be of 1");

        scene.change(
                id, row -> row.history(History.NONE.withTransition(new History.Transition(true, false, false, false))));
        scene.accepts(scene.placing(earlier));
        scene.deployment(1, DeploymentStatus.PAUSED, 0, Canaries.NONE);
        scene.accepts(scene.placing(earlier));
        scene.deployment(1, DeploymentStatus.RUNNING, 0, Canaries.NONE);
        scene.refuses(scene.placing(earlier), "of version 0, must be of 1");
    }

    @Test
    void aPlacementHoldsEveryPartThatItsGroupAsksFor() {
        scene = withTask(TASK.withNeeds(new TaskNeeds(1, 0, 0, List.of())));
        scene.node(
                StateSamples.node("n1", 1_000).toBuilder()
                        .equipment(Equipment.PLAIN.toBuilder()
                                .cores(new Equipment.Cores(List.of(0), 100))
                                .build())
                        .build(),
                NodeStatus.READY);
        scene.refuses(scene.placing(scene.place(0, "n1")), "it has 0 cores, its group asks for 1");

        scene = withTask(TASK.withLimit("solver", 1));
        scene.refuses(scene.placing(scene.place(0, "n1")), "it has other named amounts");

        scene = withDynamicPort();
        scene.refuses(scene.placing(scene.place(0, "n1")), "it has 0 ports, its group asks for 1");
    }

    @Test
    void aDynamicPortIsInTheRangeOfItsNode() {
        scene = withDynamicPort();
        Equipment.Ports range = Equipment.Ports.DEFAULT;

        scene.accepts(scene.placing(onPort(0, range.dynamicMin()), onPort(1, range.dynamicMax())));
        scene.refuses(scene.placing(onPort(0, range.dynamicMin() - 1)), "is not what its group asks for");
        scene.refuses(scene.placing(onPort(0, range.dynamicMax() + 1)), "is not what its group asks for");
        scene.refuses(scene.placing(onPort(0, range.dynamicMin()), onPort(1, range.dynamicMin())), "is not free");
    }

    @Test
    void aHeldJobIsNotPlaced() {
        AllocationId id = scene.running(1, "n1");
        scene.state()
                .putKeyValue(
                        JobGate.TABLE.storedKey(WEB.key()),
                        JobGate.TABLE.values().encode(JobGate.OPEN.held(true)),
                        6);

        scene.refuses(scene.placing(scene.place(0, "n1")), "is held, or awaits other jobs");
        scene.accepts(scene.plan().stops(List.of(new Stop(id, false, StopReason.NOT_NEEDED))));
    }

    @Test
    void aConcludingPlanHasSeenItsEvaluation() {
        scene.accepts(scene.placing(scene.place(0, "n1")).concludesAt(5));
        scene.refuses(scene.placing(scene.place(0, "n1")).concludesAt(4), "on view 4, which is older than 5");
    }

    private Place canary(int ordinal) {
        return scene.place(ordinal, "n2").toBuilder()
                .inDeployment(true)
                .canary(true)
                .build();
    }

    private Place onPort(int ordinal, int number) {
        Held held = new Held(List.of(new Held.Port("http", number, number, "", false)), List.of(), List.of(), 0);
        return scene.place(ordinal, "n1").toBuilder().held(held).build();
    }

    private static PlanScene withTask(Task task) {
        return new PlanScene(PlanScene.webWith(group -> group.withTasks(List.of(task))));
    }

    private static PlanScene withDynamicPort() {
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 0, -1, "", false)));
        return new PlanScene(
                PlanScene.webWith(group -> group.withNeeds(new GroupNeeds(network, List.of(), false, false))));
    }
}
