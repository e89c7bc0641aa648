package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.ReadSpec;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.leader.node.Assignments;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeWatchesTest {
    private static final String NODE = "n1";

    private final EngineWorld region = new EngineWorld();
    private final NodeWatches watches = new NodeWatches();
    private final List<Answer> responses = new ArrayList<>();
    private long nowMs = 1_000;
    private StateView seen = region.view();

    @BeforeEach
    void registerNodes() {
        region.nodes(EngineWorld.node(NODE, 1_000));
    }

    @Test
    void answersAtOnceWhatTheClientDoesNotKnow() {
        place("web");
        assertEquals(1, watch(0).assignments().size());
    }

    @Test
    void waitsUntilSomethingElseShouldRun() {
        Assigned first = watch(0);
        add(first.index());
        assertEquals(1, responses.size(), "nothing has changed");
        place("web");
        work();
        assertEquals(1, lastChanges().assignments().size());
    }

    @Test
    void namesOnlyWhatHasChanged() {
        Job web = place("web");
        long index = watch(0).index();
        Allocation first = region.live(web.key()).get(0);
        place("db");
        add(index);
        AssignmentChanges started = lastChanges();
        assertEquals(index, started.sinceIndex());
        assertEquals("db", started.assignments().get(0).slot().job().id());
        assertEquals(List.of(), started.endedIds());
        region.report(first, ClientStatus.FAILED, Health.UNHEALTHY);
        add(started.index());
        work();
        assertEquals(List.of(), lastChanges().assignments());
        assertEquals(List.of(first.id()), lastChanges().endedIds());
    }

    @Test
    void namesAnAllocationThatWasPlacedAndStoppedBetweenTwoViews() {
        add(watch(0).index());
        Job web = StateSamples.job("web", 1, 10);
        plan(region.submit(web));
        Allocation row = region.live(web.key()).get(0);
        plan(region.submit(StateSamples.job("web", 0, 10)));
        work();

        assertEquals(List.of(row.id()), lastChanges().endedIds());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void namesAReplacementWhenItsPredecessorHasEndedOrIsDisconnected(boolean isDisconnected) {
        region.nodes(EngineWorld.node("n0", 1_000));
        region.apply(new Command.SetEligibility(List.of(NODE), Eligibility.INELIGIBLE));
        Job web = place("web");
        region.heal(web.key());
        Allocation first = region.live(web.key()).get(0);
        region.apply(new Command.SetEligibility(List.of(NODE), Eligibility.ELIGIBLE));
        region.apply(new Command.SetEligibility(List.of("n0"), Eligibility.INELIGIBLE));
        region.apply(new Command.MarkAllocations(
                List.of(first.id()), new Transition(true, false, false, false), Evaluation.Trigger.ALLOC_STOP));
        place("web");
        Assigned assigned = watch(0);
        assertEquals(List.of(), assigned.assignments());
        add(assigned.index());

        if (isDisconnected) {
            region.status(NodeStatus.DISCONNECTED, "n0");
        } else {
            region.report(first, ClientStatus.COMPLETE, Health.UNKNOWN);
        }
        work();
        assertEquals(
                region.live(web.key()).get(0).id(),
                lastChanges().assignments().get(0).id());
    }

    @Test
    void namesEverythingIfAResponseWasLost() {
        place("web");
        long index = watch(0).index();
        place("db");
        add(index);
        assertEquals(1, lastChanges().assignments().size());
        assertEquals(2, watch(index).assignments().size(), "the client has not seen the changes");
    }

    @Test
    void repeatsNoChangeThatAWholeListHasNamed() {
        watch(0);
        place("db");

        add(watch(0).index());

        assertEquals(2, responses.size());
    }

    @Test
    void namesEverythingWhenTheNodeIsBack() {
        place("web");
        add(watch(0).index());
        region.apply(new Command.SetNodeStatus(List.of(NODE), NodeStatus.DISCONNECTED));
        work();
        assertEquals(1, responses.size(), "the same allocation should run");
        region.apply(new Command.SetNodeStatus(List.of(NODE), NodeStatus.READY));
        work();
        assertEquals(
                1,
                assertInstanceOf(Assigned.class, responses.get(1)).assignments().size());
    }

    @Test
    void namesEverythingAfterMissedViews() {
        place("web");
        long index = watch(0).index();
        add(index);
        watches.onViewAfterGap();
        work();
        assertEquals(
                1,
                assertInstanceOf(Assigned.class, responses.get(1)).assignments().size());
    }

    @Test
    void namesEverythingWhenAclsBeginAndNotWhileTheyStayAsTheyAre() {
        add(watch(0).index());
        watches.onAcls(false);
        work();
        assertEquals(1, responses.size());
        watches.onAcls(true);
        work();
        add(assertInstanceOf(Assigned.class, responses.get(1)).index());
        watches.onAcls(true);
        nowMs += 100;
        work();
        assertEquals(2, responses.size());
    }

    @Test
    void reportsOfTheClientItselfChangeNothing() {
        Job job = place("web");
        add(watch(0).index());
        region.heal(job.key());
        work();
        assertEquals(1, responses.size());
    }

    @Test
    void answersAfterTheLongestWait() {
        add(watch(0).index());
        nowMs += NodeWatches.WAIT_MAX_MS - 1;
        work();
        assertEquals(1, responses.size());
        nowMs++;
        work();
        assertEquals(2, responses.size());
    }

    @Test
    void newerRequestEndsTheOlderOne() {
        long index = watch(0).index();
        add(index);
        add(index);
        assertEquals(2, responses.size());
        nowMs += NodeWatches.WAIT_MAX_MS;
        work();
        assertEquals(3, responses.size());
    }

    @Test
    void returnsWhoWaitsWhenTheServerNoLongerLeads() {
        long index = watch(0).index();
        add(index);
        List<LeaderMessage.Request> again = new ArrayList<>();
        watches.end(again::add);
        assertEquals(
                List.of(new Watch(2, NODE, index)),
                again.stream().map(LeaderMessage.Request::message).toList());
        add(index);
        assertEquals(2, responses.size(), "a new leader does not know what the client knows");
    }

    @Test
    void tellsTheJobOfAnAllocation() {
        Job job = place("web");
        Allocation row = region.live(job.key()).get(0);
        Spec spec = new Spec(5, 0, row.origin().deploymentId(), job);
        assertEquals(spec, Assignments.spec(new ReadSpec(5, row.id()), region.view()));
        assertInstanceOf(Refused.class, Assignments.spec(new ReadSpec(6, AllocationId.of(9, 9, 9)), region.view()));
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "INITIALIZING"})
    void offersNoStartUntilTheNodeIsReady(NodeStatus status) {
        place("web");
        region.status(status, NODE);
        onView();
        Assigned withheld = watch(0);
        assertEquals(List.of(), withheld.assignments());

        add(withheld.index());
        region.status(NodeStatus.READY, NODE);
        work();
        assertEquals(1, ((Assigned) responses.get(1)).assignments().size());
    }

    private Job place(String name) {
        Job job = StateSamples.job(name, 1, 10);
        plan(region.submit(job));
        onView();
        return job;
    }

    private void plan(Evaluation evaluation) {
        region.commit(new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluation, region.view())
                .plan());
    }

    private Assigned watch(long sinceIndex) {
        add(sinceIndex);
        return assertInstanceOf(Assigned.class, responses.get(responses.size() - 1));
    }

    private AssignmentChanges lastChanges() {
        return assertInstanceOf(AssignmentChanges.class, responses.get(responses.size() - 1));
    }

    private void add(long sinceIndex) {
        watches.add(new Watch(responses.size() + 1, NODE, sinceIndex), responses::add, region.view(), nowMs);
    }

    private void onView() {
        watches.onView(seen, region.view());
        seen = region.view();
    }

    private void work() {
        onView();
        watches.doWork(region.view(), nowMs);
    }
}
