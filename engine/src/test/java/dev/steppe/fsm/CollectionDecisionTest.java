package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.Collect;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From level 5 on, apply collects what the leader has chosen, unless a row has lost a race. */
final class CollectionDecisionTest {
    private static final Job WEB = StateSamples.job("web", 1, 100);
    private static final Job BATCH = WEB.withType(JobType.BATCH);
    /** No policy would take a row for old. */
    private static final Cutoffs NONE = new Cutoffs(0, 0, 0, 0, 0);

    private FsmWorld world = new FsmWorld();
    private AllocationId id = new AllocationId(1, 1);

    private void run(Job job, ClientStatus client) {
        world.nodes(StateSamples.node("n1", 1_000));
        long evalId = world.submit(job);
        var place = new Plan.Place("g", 0, "n1", world.state().node("n1").specIndex(), 0, false, null, 0);
        world.commitFully(world.plan(evalId, job.key(), List.of(place), List.of(), Plan.DeploymentChange.NONE));
        id = world.state().allocationsOfJob(job.key()).get(0).id();
        world.report(allocation(), client, Health.UNKNOWN);
        concludeAll();
    }

    private void stopAllocation() {
        stopAllocation(Plan.StopReason.NOT_NEEDED);
    }

    private void stopAllocation(Plan.StopReason reason) {
        world.apply(new Command.EvaluateJob(WEB.key(), false));
        List<Plan.Stop> stops = List.of(new Plan.Stop(id, false, reason));
        long evalId = world.state().lastEvaluationOf(WEB.key()).id();
        world.commitFully(world.plan(evalId, WEB.key(), List.of(), stops, Plan.DeploymentChange.NONE));
        concludeAll();
    }

    private void concludeAll() {
        world.apply(new Command.ConcludeEvaluations(
                FsmWorld.TERM,
                evaluationIds().stream()
                        .map(evalId -> new Command.ConcludeEvaluations.Conclusion(
                                evalId, Evaluation.Status.COMPLETE, world.index(), List.of()))
                        .toList()));
    }

    private List<Long> evaluationIds() {
        return world.state().evaluationsOfJob(WEB.key()).stream()
                .map(Evaluation::id)
                .toList();
    }

    private Allocation allocation() {
        return world.state().allocation(id);
    }

    private Collect ofAllocation(List<AllocationId> silent) {
        return new Collect(NONE, List.of(), List.of(id), List.of(), List.of(), List.of())
                .decidedAt(world.index(), silent);
    }

    private Collect ofJob() {
        return new Collect(NONE, List.of(WEB.key()), List.of(), List.of(), List.of(), List.of())
                .decidedAt(world.index(), List.of());
    }

    private Collect ofRows() {
        return new Collect(NONE, List.of(), List.of(id), evaluationIds(), List.of(), List.of("n1"))
                .decidedAt(world.index(), List.of());
    }

    private Collect everything() {
        return new Collect(NONE, List.of(WEB.key()), List.of(id), evaluationIds(), List.of(), List.of("n1"))
                .decidedAt(world.index(), List.of());
    }

    private List<Boolean> presence() {
        return List.of(
                world.state().job(WEB.key()) != null,
                allocation() != null,
                !evaluationIds().isEmpty(),
                world.state().node("n1") != null);
    }

    /** The policy keeps a service that is not stopped, its last failure, and a node that is ready. */
    @ParameterizedTest
    @CsvSource({"4, true", "5, false"})
    void followsADecisionThatThePolicyWouldNotMakeFromLevel5On(int level, boolean isKept) {
        world = FsmWorld.atLevel(level);
        run(WEB, ClientStatus.FAILED);

        world.applyAsItIs(everything());

        assertEquals(List.of(isKept, isKept, isKept, isKept), presence());
    }

    @Test
    void removesNothingThatIsUnderWayWhateverTheLeaderSays() {
        run(WEB, ClientStatus.RUNNING);
        world.apply(new Command.EvaluateJob(WEB.key(), false));

        world.applyAsItIs(ofJob());
        world.applyAsItIs(ofRows());

        assertEquals(List.of(true, true, true, true), presence());
        stopAllocation();
        world.applyAsItIs(ofAllocation(List.of()));
        assertTrue(allocation().isShuttingDown());
    }

    @Test
    void keepsRowsThatHaveChangedSinceTheView() {
        run(WEB, ClientStatus.RUNNING);
        world.apply(new Command.EvaluateJob(WEB.key(), false));
        long openId = world.state().lastEvaluationOf(WEB.key()).id();
        Collect ofJob = ofJob();
        Collect ofRows = ofRows();
        world.report(allocation(), ClientStatus.FAILED, Health.UNKNOWN);
        world.apply(new Command.SetEligibility(List.of("n1"), Eligibility.INELIGIBLE));
        concludeAll();

        world.applyAsItIs(ofJob);
        world.applyAsItIs(ofRows);

        assertEquals(List.of(true, true, true, true), presence());
        assertEquals(openId, evaluationIds().get(0));
    }

    /** Without its allocation, the job would run again. */
    @Test
    void keepsTheRowsThatWereToGoWithAJobThatStays() {
        run(BATCH, ClientStatus.COMPLETE);
        long firstId = evaluationIds().get(0);
        Collect decision = everything();
        world.apply(new Command.EvaluateJob(WEB.key(), false));

        world.applyAsItIs(decision);

        assertNotNull(allocation());
        assertEquals(firstId, evaluationIds().get(0));
    }

    @Test
    void keepsTheFinishedWorkOfAJobThatWasStartedAgain() {
        run(BATCH, ClientStatus.COMPLETE);
        world.apply(new Command.StopJob(WEB.key()));
        stopAllocation();
        Collect decision = ofAllocation(List.of());
        world.submit(BATCH);

        world.applyAsItIs(decision);

        assertNotNull(allocation());
    }

    @Test
    void collectsTheStoppedAllocationOfAServiceThatWasScaled() {
        run(WEB, ClientStatus.COMPLETE);
        stopAllocation();
        Collect decision = ofAllocation(List.of());
        world.apply(new Command.ScaleGroup(WEB.key(), "g", 2, Command.ANY_INDEX, 0));

        world.applyAsItIs(decision);

        assertNull(allocation());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "tag", "evaluation", "mark"})
    void keepsAJobIfSomethingHasComeSinceTheView(String change) {
        run(BATCH, ClientStatus.COMPLETE);
        Collect decision = ofJob();
        switch (change) {
            case "tag" -> world.apply(new Command.TagVersion(WEB.key(), 0, "golden"));
            case "evaluation" -> world.apply(new Command.EvaluateJob(WEB.key(), false));
            case "mark" ->
                world.apply(new Command.MarkAllocations(
                        List.of(id), new History.Transition(true, false, false, false), Evaluation.Trigger.ALLOC_STOP));
            default -> {}
        }
        concludeAll();

        world.applyAsItIs(decision);

        assertEquals(!change.equals("nothing"), world.state().job(WEB.key()) != null);
    }

    /** A job that is gone would count as failed for its dependent. */
    @Test
    void keepsADrainedJobThatHasGotADependent() {
        run(BATCH, ClientStatus.PENDING);
        world.apply(new Command.MarkAllocations(
                List.of(id), new History.Transition(true, false, false, true), Evaluation.Trigger.NODE_DRAIN));
        stopAllocation(Plan.StopReason.MIGRATING);
        Collect decision = ofJob();
        Coordination after = Coordination.of(List.of("web"), List.of(), MemberLoss.REPLACE);
        world.submit(StateSamples.job("next", 1, 100).withType(JobType.BATCH).withCoordination(after));

        world.applyAsItIs(decision);
        assertNotNull(world.state().job(WEB.key()));
        world.applyAsItIs(ofJob());
        assertNull(world.state().job(WEB.key()));
    }

    @Test
    void keepsAJobWithAStagedVersion() {
        run(WEB, ClientStatus.FAILED);
        world.stage(FsmWorld.overRegions(WEB), 1, "r1");
        concludeAll();

        world.applyAsItIs(ofJob());

        assertNotNull(world.state().job(WEB.key()));
    }

    @Test
    void collectsADeploymentOnlyIfItHadEndedInTheView() {
        world.nodes(StateSamples.node("n1", 1_000));
        long deploymentId = world.runAll(WEB, "n1");
        Collect ofDeployment = new Collect(NONE, List.of(), List.of(), List.of(), List.of(deploymentId), List.of());
        Collect early = ofDeployment.decidedAt(world.index(), List.of());
        world.applyAsItIs(early);
        assertNotNull(world.state().deployment(deploymentId));

        world.completeDeployment(evaluationIds().get(0), WEB.key());
        world.applyAsItIs(early);
        assertNotNull(world.state().deployment(deploymentId));

        world.applyAsItIs(ofDeployment.decidedAt(world.index(), List.of()));
        assertNull(world.state().deployment(deploymentId));
    }

    @Test
    void keepsAJobWhoseDeploymentHasChangedSinceTheView() {
        world.nodes(StateSamples.node("n1", 1_000));
        long deploymentId = world.runAll(WEB, "n1");
        world.report(world.state().allocationsOfJob(WEB.key()).get(0), ClientStatus.FAILED, Health.UNKNOWN);
        concludeAll();
        Collect decision = ofJob();
        world.apply(new Command.PauseDeployment(deploymentId, true));

        world.applyAsItIs(decision);
        assertNotNull(world.state().job(WEB.key()));

        world.applyAsItIs(ofJob());
        assertNull(world.state().job(WEB.key()));
    }

    @Test
    void keepsAJobWhoseAllocationHasReportedItsEndSinceTheView() {
        run(WEB, ClientStatus.RUNNING);
        world.apply(new Command.StopJob(WEB.key()));
        stopAllocation();
        Collect decision = ofJob();
        world.report(allocation(), ClientStatus.COMPLETE, Health.UNKNOWN);

        world.applyAsItIs(decision);
        assertNotNull(world.state().job(WEB.key()));

        world.applyAsItIs(ofJob());
        assertNull(world.state().job(WEB.key()));
    }

    @Test
    void keepsANodeThatHasGotAVolume() {
        run(WEB, ClientStatus.FAILED);
        Collect decision = everything();
        world.apply(new Command.PutVolume(new Volume(
                "default", "data", Volume.Kind.HOST, "data", "n1", true, true, true, List.of(), List.of(), List.of())));

        world.applyAsItIs(decision);

        assertEquals(List.of(false, false, false, true), presence());
    }

    /** Earlier levels have collected a node without ending such an allocation. */
    @Test
    void collectsAnAllocationThatShutsDownOnANodeThatIsGone() {
        run(WEB, ClientStatus.RUNNING);
        stopAllocation();
        world.state().removeNode(world.state().node("n1"));
        world.applyAsItIs(ofAllocation(List.of(id)));
        assertTrue(allocation().isShuttingDown());

        world.applyAsItIs(ofAllocation(List.of()));

        assertNull(allocation());
    }

    @Test
    void keepsTheFailureOfAServiceThatHasGotAVersion() {
        run(WEB, ClientStatus.FAILED);
        Collect decision = ofAllocation(List.of());
        world.submit(WEB.withPriority(60));

        world.applyAsItIs(decision);

        assertNotNull(allocation());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "node", "session", "mark"})
    void endsASilentAllocationUnlessItsEndMayYetBeReported(String change) {
        run(WEB, ClientStatus.RUNNING);
        stopAllocation();
        Collect decision = ofAllocation(List.of(id));
        switch (change) {
            case "node" -> world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
            case "mark" ->
                world.apply(new Command.MarkAllocations(
                        List.of(id), new History.Transition(true, false, false, false), Evaluation.Trigger.ALLOC_STOP));
            case "session" -> world.apply(new Command.OpenSession("n1", "first", world.index(), List.of(id)));
            default -> {}
        }

        world.applyAsItIs(decision);

        assertEquals(!change.equals("nothing"), allocation().isShuttingDown());
    }
}
