package dev.steppe.verify;

import static dev.steppe.verify.PlanScene.DEPLOYMENT_ID;
import static dev.steppe.verify.PlanScene.WEB;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.placement.Plan.GroupGoal;
import dev.steppe.model.placement.Plan.InPlace;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.placement.Plan.Stop;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The goals that a plan may give to a deployment, and when it may end one. */
final class DeploymentCheckTest {
    private static final Job CANARIED =
            PlanScene.webWith(group -> group.withUpdate(Update.DEFAULT.withCanary(2, false)));
    private static final String FIXED = "does not follow the number of nodes";

    private PlanScene scene = new PlanScene(WEB);

    @Test
    void aGoalLiesBetweenTheRowsOfThePlanAndTheCount() {
        Place counted = scene.place(0, "n1").toBuilder().inDeployment(true).build();

        scene.accepts(creating(0, 0));
        scene.accepts(creating(2, 0));
        scene.accepts(creating(1, 0).places(List.of(counted)));
        scene.refuses(creating(3, 0), "is to bring up 3, must be 0 to 2");
        scene.refuses(creating(0, 0).places(List.of(counted)), "is to bring up 0, must be 1 to 2");
    }

    @Test
    void anUpdateInPlaceCountsForTheGoalAndAMigrationDoesNot() {
        scene = new PlanScene(WEB, WEB.withPriority(60));
        AllocationId id = scene.running(0, "n1");
        scene.refuses(creating(0, 0).updates(List.of(new InPlace(id, true))), "must be 1 to 2");
        Place successor =
                scene.place(0, "n2").toBuilder().inDeployment(true).previous(id).build();
        Plan.Builder replacing =
                creating(0, 0).places(List.of(successor)).stops(List.of(new Stop(id, false, StopReason.UPDATED)));
        scene.refuses(replacing, "must be 1 to 2");

        scene.change(id, row -> row.history(transition(true, false, false)));

        scene.accepts(replacing);
    }

    @Test
    void eachAllocationThatIsToBeReplacedRaisesTheGreatestGoal() {
        scene.running(0, "n1");
        scene.allocation(0, "n1", DesiredStatus.STOP, ClientStatus.FAILED);
        scene.refuses(creating(9, 0), "must be 0 to 2");
        scene.allocation(0, "n1", DesiredStatus.RUN, ClientStatus.FAILED);
        scene.refuses(creating(9, 0), "must be 0 to 3");
        scene.allocation(0, "n1", DesiredStatus.RUN, ClientStatus.UNKNOWN);
        scene.refuses(creating(9, 0), "must be 0 to 4");
        scene.change(scene.running(0, "n1"), row -> row.history(transition(false, true, false)));
        scene.change(scene.running(0, "n1"), row -> row.history(transition(false, false, true)));

        scene.refuses(creating(7, 0), "must be 0 to 6");
        scene.accepts(creating(6, 0));
    }

    @Test
    void aServiceHasAllOfItsCanariesOrNoneAndOnlyBesideAnotherVersion() {
        scene = new PlanScene(WEB, CANARIED);
        scene.change(scene.running(0, "n1"), row -> row.origin(new Allocation.Origin(1, 1, 0)));
        scene.refuses(creating(2, 2), "is to have 2 canaries");
        scene.running(1, "n1");

        scene.accepts(creating(2, 0));
        scene.accepts(creating(2, 2));
        scene.refuses(creating(2, 1), "is to have 1 canaries, at most 2");
        scene.refuses(creating(2, 3), "is to have 3 canaries, at most 2");
    }

    @Test
    void theGoalsOfASystemJobFollowItsNodes() {
        Job system = PlanScene.webWith(group -> group.withCount(1).withUpdate(Update.DEFAULT.withCanary(50, false)))
                .withType(JobType.SYSTEM);
        scene = new PlanScene(system);
        scene.refuses(adjusting("g", 2, 0), "has no deployment whose goals could be adjusted");
        scene.deployment(0, DeploymentStatus.RUNNING, 1, Canaries.NONE);

        scene.accepts(adjusting("g", 2, 1));
        scene.refuses(adjusting("g", 3, 1), "must be 0 to 2");
        scene.refuses(adjusting("g", 2, 2), "at most 1");
        scene.refuses(adjusting("g", 2, -1), "at most 1");
        scene.refuses(adjusting("h", 2, 0), "does not count group h");
        scene.accepts(
                scene.plan().deployment(new DeploymentChange(List.of(), 0, true, List.of(new GroupGoal("g", 1)))));
    }

    @Test
    void theGoalOfAServiceIsAdjustedOnlyToAddItsCanaries() {
        scene = new PlanScene(WEB, CANARIED);
        scene.deployment(1, DeploymentStatus.RUNNING, 0, Canaries.NONE);
        scene.refuses(adjusting("g", 2, 2), FIXED);
        scene.running(0, "n1");

        scene.accepts(adjusting("g", 2, 2));
        scene.refuses(adjusting("g", 1, 2), FIXED);
        scene.refuses(adjusting("g", 2, 1), FIXED);
        scene.deployment(1, DeploymentStatus.RUNNING, 0, new Canaries(2, List.of(), false, false));
        scene.refuses(adjusting("g", 2, 2), FIXED);
        scene.deployment(1, DeploymentStatus.RUNNING, 0, new Canaries(0, List.of(), true, false));
        scene.refuses(adjusting("g", 2, 2), FIXED);
    }

    @Test
    void aServiceWithoutCanariesHasNoGoalToAdjust() {
        scene = new PlanScene(WEB, WEB.withPriority(60));
        scene.running(0, "n1");
        scene.deployment(1, DeploymentStatus.RUNNING, 0, Canaries.NONE);

        scene.refuses(adjusting("g", 2, 0), FIXED);
    }

    @Test
    void aDeploymentIsCompleteWhenItIsHealthyAndPromoted() {
        scene.refuses(completing(), "no running deployment");
        scene.deployment(0, DeploymentStatus.RUNNING, 1, Canaries.NONE);
        scene.refuses(completing(), "1 of 2 healthy");
        scene.deployment(0, DeploymentStatus.RUNNING, 2, new Canaries(3, List.of(), false, false));
        scene.refuses(completing(), "is not promoted");
        scene.deployment(0, DeploymentStatus.RUNNING, 2, new Canaries(3, List.of(), true, false));

        scene.accepts(completing());
        scene.refuses(completing().places(List.of(scene.place(0, "n1"))), "while allocations are placed");
        scene.state().putLevel(0);
        scene.refuses(completing(), "2 of 3 healthy");
    }

    @Test
    void aNewDeploymentCancelsTheActiveDeploymentOfAnotherVersion() {
        scene = new PlanScene(WEB, WEB.withPriority(60));
        DeploymentChange replacing = new DeploymentChange(GroupGoal.allOf(WEB), DEPLOYMENT_ID, false);
        scene.refuses(scene.plan().deployment(replacing), "is not one of job");
        scene.deployment(0, DeploymentStatus.RUNNING, 0, Canaries.NONE);

        scene.accepts(scene.plan().deployment(replacing));
        scene.refuses(creating(2, 0), "the plan does not cancel it");
        scene.deployment(0, DeploymentStatus.SUCCESSFUL, 2, Canaries.NONE);
        scene.refuses(scene.plan().deployment(replacing), "to be cancelled is successful");
    }

    private static History transition(boolean migrate, boolean reschedule, boolean force) {
        return History.NONE.withTransition(new History.Transition(migrate, reschedule, force, false));
    }

    private Plan.Builder creating(int total, int canaries) {
        return scene.plan().deployment(new DeploymentChange(List.of(new GroupGoal("g", total, canaries)), 0, false));
    }

    private Plan.Builder adjusting(String group, int total, int canaries) {
        return scene.plan()
                .deployment(new DeploymentChange(List.of(), 0, false, List.of(new GroupGoal(group, total, canaries))));
    }

    private Plan.Builder completing() {
        return scene.plan().deployment(new DeploymentChange(List.of(), 0, true));
    }
}
