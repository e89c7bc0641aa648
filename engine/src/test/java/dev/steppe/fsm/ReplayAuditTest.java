package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which later entries show that a replay refuses what the first apply refused too. */
final class ReplayAuditTest {
    private static final Job WEB = StateSamples.job("web", 2, 100);
    private static final FeasibilityCheck NOT_ON_N1 =
            (node, job, group) -> node.id().equals("n1") ? "barred" : null;

    private final List<String> warnings = new ArrayList<>();
    private final ReplayAudit audit =
            new ReplayAudit(() -> new PluginChecks(List.of(NOT_ON_N1)), warnings::add, loss -> true);
    private final FsmWorld world = new FsmWorld(StateStore.ofEmptyLog(), audit);
    private long evalId;

    @BeforeEach
    void replayASubmission() {
        audit.replaysUpTo(Long.MAX_VALUE);
        world.apply(new Command.RaiseLevel(2));
        world.nodes(StateSamples.node("n1", 1_000), StateSamples.node("n2", 1_000));
        evalId = world.submit(WEB);
    }

    @ParameterizedTest
    @CsvSource({"false, COMPLETE, true", "false, FAILED, false", "true, COMPLETE, false"})
    void aConclusionConfirmsARefusalIfThePlanWouldHaveMadeItNeedless(
            boolean concludes, Evaluation.Status status, boolean isInDoubt) {
        world.commit(plan("n1", 0).concludingAt(concludes ? world.index() : 0));
        assertTrue(audit.isInDoubt());

        world.apply(new Command.ConcludeEvaluations(
                FsmWorld.TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(evalId, status, world.index(), List.of()))));

        assertEquals(isInDoubt, audit.isInDoubt());
    }

    @Test
    void onlyAPlanForTheSameNameConfirmsARefusal() {
        world.commit(plan("n1", 0));
        world.commitFully(plan("n2", 1));
        assertTrue(audit.isInDoubt());

        world.commitFully(plan("n2", 0));

        assertFalse(audit.isInDoubt());
    }

    @Test
    void warnsOnceOfRefusedRows() {
        world.commit(plan("n1", 0));
        world.commit(plan("n1", 1));

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("The row is refused"), warnings::toString);
    }

    @Test
    void aReportOfItsNodeProvesThatARefusedRowWasStored() {
        AllocationId id =
                AllocationId.of(FsmWorld.TERM, world.commit(plan("n1", 0)).sequence(), 0);
        world.commitFully(plan("n2", 0));
        world.apply(report("n2", id));
        assertFalse(audit.isInDoubt());

        world.apply(report("n1", id));

        assertTrue(audit.isInDoubt());
    }

    private static Command report(String nodeId, AllocationId id) {
        return Command.Report.batch(
                List.of(new NodeReport(nodeId, List.of(new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN)))));
    }

    private Plan plan(String nodeId, int ordinal) {
        Place place = world.freshPlaces(WEB, nodeId).get(ordinal).toBuilder()
                .inDeployment(false)
                .build();
        return world.plan(evalId, WEB.key(), List.of(place), List.of(), DeploymentChange.NONE);
    }
}
