package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which jobs a change of nodes or of a deployment evaluates, and why. */
final class EvaluationTriggersTest {
    private static final Job WEB = job("web", 1, 100);
    private static final Job AGENT = job("agent", 1, 100).withType(JobType.SYSTEM);

    private final FsmWorld world = new FsmWorld();
    private long deploymentId;

    @BeforeEach
    void runAServiceAndSubmitASystemJob() {
        world.nodes(node("n1", 1_000), node("n2", 1_000));
        deploymentId = world.runAll(WEB, "n1");
        world.submit(AGENT);
    }

    @Test
    void aDrainEvaluatesTheJobsOnTheNodeAndItsEndTheSystemJobs() {
        assertEquals(List.of(), created(eligibility(Eligibility.INELIGIBLE, "n1")));
        assertEquals(List.of("web NODE_DRAIN n1"), created(eligibility(Eligibility.DRAINING, "n1")));
        assertEquals(List.of("agent NODE_UPDATE n1"), created(eligibility(Eligibility.ELIGIBLE, "n1", "n2")));
        assertEquals(List.of(), created(eligibility(Eligibility.ELIGIBLE, "n1")));
        assertEquals(List.of("web NODE_DRAIN "), created(eligibility(Eligibility.DRAINING, "n1", "n2")));
    }

    @Test
    void onlyANodeThatBecomesReadyEvaluatesSystemJobs() {
        assertEquals(List.of("web NODE_UPDATE n1"), created(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN)));
        assertEquals(
                List.of("web NODE_UPDATE n1", "agent NODE_UPDATE n1"),
                created(new Command.SetNodeStatus(List.of("n1", "n2"), NodeStatus.READY)));
    }

    @Test
    void aNewNodeEvaluatesTheSystemJobsOfItsPool() {
        Node ofOtherPool = node("n6", 1).toBuilder().nodePool("gpu").build();

        assertEquals(List.of("agent NODE_UPDATE n3"), created(registration(node("n1", 1_000), node("n3", 1))));
        assertEquals(List.of("agent NODE_UPDATE "), created(registration(node("n4", 1), node("n5", 1))));
        assertEquals(List.of(), created(registration(ofOtherPool)));
    }

    @Test
    void aDeploymentIsEvaluatedWhenItResumesOrIsPromoted() {
        List<String> watched = List.of("web DEPLOYMENT_WATCHER ");

        assertEquals(List.of(), created(new Command.PauseDeployment(deploymentId, true)));
        assertEquals(watched, created(new Command.PauseDeployment(deploymentId, false)));
        assertEquals(List.of(), created(new Command.PauseDeployment(deploymentId, false)));
        assertEquals(watched, created(new Command.PromoteDeployment(deploymentId, List.of("g"))));
    }

    /** Applies the command, and describes its evaluations by job, trigger and node. */
    private List<String> created(Command command) {
        world.apply(command, CommandOutcome.Done.class);
        return Stream.of(WEB, AGENT)
                .flatMap(job -> world.state().evaluationsOfJob(job.key()).stream())
                .filter(row -> row.createIndex() == world.index())
                .map(row -> row.job().id() + " " + row.trigger().name() + " " + row.nodeId())
                .toList();
    }

    private static Command registration(Node... nodes) {
        return new Command.RegisterNodes(List.of(nodes));
    }

    private static Command eligibility(Eligibility eligibility, String... nodeIds) {
        return new Command.SetEligibility(List.of(nodeIds), eligibility);
    }
}
