package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.codec.AnyRecords;
import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.DecisionFields.Evaluated;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.TaskStatesPacker;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From level 5 on, apply follows the leader's decision on reports, unless that has lost a race. */
final class ReportDecisionTest {
    private static final Job WEB = StateSamples.job("web", 1, 100);
    private static final Job BATCH = WEB.withType(JobType.BATCH);

    private FsmWorld world = new FsmWorld();
    private AllocationId id = new AllocationId(1, 1);

    private void place(Job job) {
        world.nodes(StateSamples.node("n1", 1_000));
        long evalId = world.submit(job);
        List<Plan.Place> places = world.freshPlaces(job, "n1").stream()
                .map(place -> new Plan.Place("g", 0, "n1", place.nodeSpecIndex(), 0, false, null, 0))
                .toList();
        world.commitFully(world.plan(evalId, job.key(), places, List.of(), Plan.DeploymentChange.NONE));
        id = world.state().allocationsOfJob(job.key()).get(0).id();
    }

    private ReportItem item(ClientStatus client) {
        return new ReportItem(id, client, Health.UNKNOWN);
    }

    /** A decision on the current state. */
    private Fields decision(Trigger... triggers) {
        List<Evaluated> evaluated =
                Stream.of(triggers).map(trigger -> new Evaluated(id, trigger)).toList();
        return Fields.NONE
                .with(DecisionFields.REPORT_VIEW_INDEX, world.index())
                .with(DecisionFields.EVALUATED, evaluated);
    }

    private List<Trigger> triggersOf(Fields decision, ReportItem... items) {
        return triggersOf(new Command.Report(List.of(new NodeReport("n1", List.of(items))), false, decision));
    }

    private List<Trigger> triggersOf(Command command) {
        int count = world.triggers(WEB.key()).size();
        world.applyAsItIs(command);
        List<Trigger> all = world.triggers(WEB.key());
        return all.subList(count, all.size());
    }

    @Test
    void followsADecisionThatThePolicyWouldNotMake() {
        place(WEB);

        assertEquals(List.of(Trigger.RECONNECT), triggersOf(decision(Trigger.RECONNECT), item(ClientStatus.RUNNING)));
        assertEquals(List.of(), triggersOf(decision(), item(ClientStatus.FAILED)));
    }

    @Test
    void decidesItselfAtLevel4() {
        world = FsmWorld.atLevel(4);
        place(WEB);

        assertEquals(List.of(), triggersOf(Fields.NONE, item(ClientStatus.RUNNING)));
        assertEquals(List.of(Trigger.ALLOC_FAILURE), triggersOf(Fields.NONE, item(ClientStatus.FAILED)));
    }

    @Test
    void evaluatesNothingForAReportThatChangesNothing() {
        place(WEB);
        assertEquals(List.of(), triggersOf(decision(Trigger.NODE_UPDATE), item(ClientStatus.PENDING)));
    }

    @Test
    void statesAndMessageOfTheSameEntryAreNoRace() {
        place(WEB);
        ReportItem whole = item(ClientStatus.RUNNING).withMessage("up").withTaskStates(new TaskStatesPacker().pack());
        assertEquals(List.of(), triggersOf(decision(), whole));
    }

    @ParameterizedTest
    @ValueSource(strings = {"allocation", "job", "node"})
    void evaluatesIfARowHasChangedSinceTheView(String changed) {
        place(WEB);
        Fields decision = decision();
        world.apply(
                switch (changed) {
                    case "allocation" ->
                        new Command.MarkAllocations(
                                List.of(id), new History.Transition(true, false, false, false), Trigger.ALLOC_STOP);
                    case "job" -> new Command.ScaleGroup(WEB.key(), "g", 2, Command.ANY_INDEX, 0);
                    default -> new Command.SetEligibility(List.of("n1"), Eligibility.INELIGIBLE);
                });

        assertEquals(List.of(Trigger.NODE_UPDATE), triggersOf(decision, item(ClientStatus.RUNNING)));
        assertEquals(List.of(Trigger.ALLOC_FAILURE), triggersOf(decision, item(ClientStatus.FAILED)));
    }

    @Test
    void evaluatesAnEndIfADeploymentHasBegunSinceTheView() {
        world.nodes(StateSamples.node("n1", 1_000));
        Deployment first = world.state().deployment(world.runAll(WEB, "n1"));
        id = world.state().allocationsOfJob(WEB.key()).get(0).id();
        Fields decision = decision();
        long index = world.index() + 1;
        world.state().putDeployment(AnyRecords.with(AnyRecords.with(first, "id", index << 16), "createIndex", index));

        assertEquals(List.of(Trigger.ALLOC_FAILURE), triggersOf(decision, item(ClientStatus.FAILED)));
    }

    @ParameterizedTest
    @CsvSource({"4, SYSTEM, 1", "5, SYSTEM, 1", "5, SERVICE, 0"})
    void theEndOfAnAllocationThatAnOperatorHasStoppedEvaluatesOnlyASystemJob(int level, JobType type, int count) {
        world = FsmWorld.atLevel(level);
        place(WEB.withType(type));
        world.apply(new Command.MarkAllocations(
                List.of(id), new History.Transition(true, false, false, false), Trigger.ALLOC_STOP));
        List<Plan.Stop> stops = List.of(new Plan.Stop(id, false, Plan.StopReason.MIGRATING));
        long evalId = world.state().lastEvaluationOf(WEB.key()).id();
        world.commitFully(world.plan(evalId, WEB.key(), List.of(), stops, Plan.DeploymentChange.NONE));

        Command end = world.decided(Command.Report.of("n1", List.of(item(ClientStatus.COMPLETE))));

        assertEquals(count, triggersOf(end).size());
    }

    @Test
    void batchWorkThatStartsAndSucceedsCostsNoEvaluationEvenWithoutADecision() {
        place(BATCH);
        assertEquals(List.of(), triggersOf(Fields.NONE, item(ClientStatus.RUNNING), item(ClientStatus.COMPLETE)));
    }

    @Test
    void batchWorkThatFailsAfterARaceIsEvaluated() {
        place(BATCH);
        assertEquals(
                List.of(Trigger.ALLOC_FAILURE),
                triggersOf(decision(), item(ClientStatus.RUNNING), item(ClientStatus.FAILED)));
    }

    @Test
    void batchWorkThatHasBecomeOutdatedIsEvaluated() {
        place(BATCH);
        Fields decision = decision();
        world.submit(FsmWorld.withEnv(BATCH, "new"));

        assertEquals(List.of(Trigger.ALLOC_FAILURE), triggersOf(decision, item(ClientStatus.COMPLETE)));
    }

    @Test
    void batchWorkThatStartsOnANodeThatHasDisconnectedIsEvaluated() {
        place(BATCH);
        Fields decision = decision();
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));

        assertEquals(List.of(Trigger.NODE_UPDATE), triggersOf(decision, item(ClientStatus.RUNNING)));
        assertEquals(List.of(), triggersOf(decision, item(ClientStatus.COMPLETE)));
    }

    @Test
    void followsTheDecisionOnTheClaimOfAWorker() {
        place(BATCH);
        world.apply(new Command.OpenSession("n1", "first", world.index(), List.of()));
        NodeReport nothing = new NodeReport("n1", List.of());

        assertEquals(
                List.of(Trigger.NODE_UPDATE),
                triggersOf(new Command.SyncSession(
                        "first", world.index(), nothing, List.of(id), decision(Trigger.NODE_UPDATE))));
    }
}
