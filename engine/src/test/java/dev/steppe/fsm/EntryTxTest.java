package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the commands of one entry count together. */
final class EntryTxTest {
    private static final Job WEB = StateSamples.job("web", 5, 100);

    private final FsmWorld world = new FsmWorld();
    private final EntryTx entry = new EntryTx(world.state(), new EntryPosition().at(9, FsmWorld.TERM, 90), job -> 0);

    @Test
    void eachEvaluationUsesUpAnId() {
        world.submit(WEB);

        entry.createEvaluation(world.state().job(WEB.key()), Evaluation.Trigger.JOB_REGISTER, 0, 0);

        assertEquals(EntryTx.IDS_MAX - 1, entry.evaluationsLeft());
    }

    @Test
    void aFurtherCanaryLeavesTheDesiredNumberOfItsDeployment() {
        world.nodes(StateSamples.node("n1", 1_000));
        long id = world.runAll(WEB, "n1");
        TaskGroup group = FsmWorld.group(WEB);
        List<AllocationId> canaries = List.of(AllocationId.of(9, 1, 0), AllocationId.of(9, 2, 0));

        for (int i = 0; i < canaries.size(); i++) {
            DeploymentDeltas deltas = new DeploymentDeltas();
            deltas.canary(id, group.withUpdate(group.update().withCanary(2 + i, false)), canaries.get(i));
            deltas.flush(entry);
        }

        assertEquals(
                new Deployment.Canaries(2, canaries, false, false),
                world.state().deployment(id).group("g").canaries());
    }
}
