package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.Eviction;
import dev.steppe.model.placement.Plan.Mark;
import dev.steppe.model.placement.Plan.MarkKind;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plans with more than placements and stops: each is applied, and rejected if any single field is wrong. The applier
 * uses the same verifier.
 */
final class PlanRowsTest {
    private static final Held HTTP =
            new Held(List.of(new Held.Port("http", 8080, 0, "", false)), List.of(), List.of(), 0);
    private static final JobKey BIG = JobKey.of("big");

    private FsmWorld world = new FsmWorld();
    private Allocation small;
    private long evalId;

    /** {@code small} fills the node; {@code big} requests a port there and has a higher priority. */
    @BeforeEach
    void fill() {
        world.nodes(StateSamples.node("n1", "dc1", new Resources(1000, 1000, 9000)));
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        Job victim = waitedFor(job("small", 1, 1000));
        world.runAll(victim, "n1");
        small = world.state().allocationsOfJob(victim.key()).get(0);
        evalId = world.submit(important(withPort(job("big", 1, 1000))));
    }

    @Test
    void preemptsAnAllocationAndEvaluatesItsJob() {
        world.commitFully(plan(place(HTTP), List.of(new Eviction(small.id(), 0))));
        Allocation victim = world.state().allocation(small.id());
        Allocation winner = world.state().allocationsOfJob(BIG).get(0);
        assertEquals(DesiredStatus.EVICT, victim.status().desired());
        assertEquals(winner.id(), victim.history().preemptedBy());
        assertEquals(HTTP, winner.held());
        assertEquals(world.logTimeMs(), winner.history().createTimeMs());
        List<Trigger> triggers = world.triggers(victim.slot().job());
        assertEquals(Trigger.PREEMPTION, triggers.get(triggers.size() - 1));
        assertEquals(0, world.state().freeCpuMhz(0));
    }

    @Test
    void refusesEachWrongFieldOfAPlaceThatEvicts() {
        List<Eviction> evictions = List.of(new Eviction(small.id(), 0));
        refuses(plan(place(HTTP), List.of()));
        refuses(plan(place(Held.NONE), evictions));
        refuses(plan(place(port("other", 8080, 0, "", false)), evictions));
        refuses(plan(place(port("http", 8081, 0, "", false)), evictions));
        refuses(plan(place(port("http", 8080, 1, "", false)), evictions));
        refuses(plan(place(port("http", 8080, 0, "10.0.0.1", false)), evictions));
        refuses(plan(place(port("http", 8080, 0, "", true)), evictions));
        refuses(plan(place(new Held(HTTP.ports(), List.of(1), List.of(), 0)), evictions));
        refuses(plan(place(new Held(HTTP.ports(), List.of(), List.of(), 64)), evictions));
        refuses(plan(with(HTTP, true, false), evictions));
        refuses(plan(with(HTTP, false, true), evictions));
        refuses(plan(place(HTTP), List.of(new Eviction(small.id(), 1))));
        refuses(plan(place(HTTP), List.of(new Eviction(AllocationId.of(9, 9, 9), 0))));
        refuses(plan(place(HTTP), List.of(new Eviction(small.id(), 0), new Eviction(small.id(), 0))));
        world.apply(new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT));
        refuses(plan(place(HTTP), evictions));
    }

    @Test
    void refusesAPortInUse() {
        world.nodes(StateSamples.node("n1", "dc1", new Resources(9000, 9000, 9000)));
        world.commitFully(plan(place(HTTP), List.of()));
        Job other = withPort(job("other", 1, 1000));
        long otherEval = world.submit(other);
        Place same = place(HTTP);
        String refusal = world.commit(
                        world.plan(otherEval, other.key(), List.of(same), List.of(), Plan.DeploymentChange.NONE))
                .refusal();
        assertTrue(refusal.contains("port http=8080 is not free"), refusal);
    }

    @Test
    void reconnectsAnAllocationThatItsClientBeginsAnew() {
        assertEquals(ClientStatus.RUNNING, disconnectAndReportPending());
        world.commitFully(marking(small.slot().job(), new Mark(small.id(), MarkKind.RECONNECTED, 0)));
    }

    @Test
    void leavesAnAllocationThatItsClientBeginsAnewPendingAtLevel1() {
        world = FsmWorld.atLevel1();
        fill();
        assertEquals(ClientStatus.PENDING, disconnectAndReportPending());
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "4, 1"})
    void evaluatesTheFailureOfAnAllocationThatHasReturnedAndIsNotAcceptedYet(int level, int evaluationCount) {
        world = FsmWorld.atLevel(level);
        fill();
        disconnectAndReportPending();
        int countBefore = world.triggers(small.slot().job()).size();

        world.report(small, ClientStatus.FAILED, Health.UNHEALTHY);

        assertEquals(evaluationCount, world.triggers(small.slot().job()).size() - countBefore);
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, false"})
    void ignoresTheLateMarkOfADrainOnAnEvictedAllocationFromLevel4On(int level, boolean isMarked) {
        world = FsmWorld.atLevel(level);
        fill();
        world.commitFully(plan(place(HTTP), List.of(new Eviction(small.id(), 0))));

        world.apply(new Command.MarkAllocations(
                List.of(small.id()), new History.Transition(true, false, false, true), Trigger.NODE_DRAIN));

        assertEquals(
                isMarked,
                world.state().allocation(small.id()).history().transition().migrate());
    }

    @Test
    void subtractsAStoppedAllocationFromItsDeploymentOnce() {
        assertEquals(0, healthyCountAfterStopAndLoss());
    }

    @Test
    void subtractsAStoppedAllocationAgainWhenItIsLostAtLevel1() {
        world = FsmWorld.atLevel1();
        fill();
        assertEquals(-1, healthyCountAfterStopAndLoss());
    }

    @Test
    void losesAnAllocationThatIsShuttingDownWhenItsNodeIsCollected() {
        assertEquals(ClientStatus.LOST, statusAfterStopAndCollection());
    }

    @Test
    void leavesAnAllocationShuttingDownWhenItsNodeIsCollectedAtLevel1() {
        world = FsmWorld.atLevel1();
        fill();
        assertEquals(ClientStatus.RUNNING, statusAfterStopAndCollection());
    }

    @Test
    void keepsADisconnectedAllocationUntilItReconnects() {
        JobKey key = small.slot().job();
        long eval = world.triggers(key).size();
        Mark silent = new Mark(small.id(), MarkKind.DISCONNECTED, 1);
        refuses(marking(key, silent));
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
        refuses(marking(key, new Mark(small.id(), MarkKind.DISCONNECTED, 0)));
        refuses(marking(key, new Mark(small.id(), MarkKind.DISCONNECTED, 2)));
        refuses(marking(key, new Mark(small.id(), MarkKind.RECONNECTED, 0)));
        refuses(marking(key, new Mark(AllocationId.of(9, 9, 9), MarkKind.DISCONNECTED, 1)));
        world.commitFully(marking(key, silent));
        Allocation unknown = world.state().allocation(small.id());
        assertEquals(ClientStatus.UNKNOWN, unknown.status().client());
        Evaluation look = world.state().evaluation(unknown.history().followUpEvalId());
        assertEquals(Trigger.MAX_DISCONNECT_TIMEOUT, look.trigger());
        assertEquals(77_000, look.waitUntilMs());
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.READY));
        world.report(unknown, ClientStatus.RUNNING, Health.UNKNOWN);
        assertEquals(
                Evaluation.Status.CANCELED, world.state().evaluation(look.id()).status());
        world.commitFully(marking(key, new Mark(small.id(), MarkKind.RECONNECTED, 0)));
        List<History.ServerState> states =
                world.state().allocation(small.id()).history().states();
        assertEquals(
                List.of(ClientStatus.UNKNOWN, ClientStatus.RUNNING),
                states.stream().map(History.ServerState::client).toList());
        assertNotEquals(eval, world.triggers(key).size());
    }

    @Test
    void countsRescheduleAttempts() {
        JobKey key = small.slot().job();
        world.report(small, ClientStatus.FAILED, Health.UNKNOWN);
        long eval = world.state().evaluationsOfJob(key).get(0).id();
        Place again = new Place("g", 0, "n1", 1, 0, true, small.id(), 0, Held.NONE, false, true);
        Plan.Stop stop = new Plan.Stop(small.id(), false, Plan.StopReason.RESCHEDULED);
        world.commitFully(world.plan(eval, key, List.of(again), List.of(stop), Plan.DeploymentChange.NONE));
        Allocation next = world.state().allocationsOfJob(key).get(1);
        assertEquals(next.id(), world.state().allocation(small.id()).history().next());
        assertEquals(
                List.of(new History.Attempt(world.logTimeMs(), small.id(), "n1", 30_000)),
                next.history().tracker().attempts());
        assertEquals(
                History.Last.PLACED,
                world.state().allocation(small.id()).history().tracker().last());
    }

    /** Returns the status that {@code small} has after the report. */
    private ClientStatus disconnectAndReportPending() {
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
        world.commitFully(marking(small.slot().job(), new Mark(small.id(), MarkKind.DISCONNECTED, 1)));
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.READY));
        world.report(small, ClientStatus.PENDING, Health.UNKNOWN);
        return world.state().allocation(small.id()).status().client();
    }

    private int healthyCountAfterStopAndLoss() {
        stopOnANodeThatIsDown();
        commitStop(new Plan.Stop(small.id(), true, Plan.StopReason.LOST));
        return world.state()
                .deployment(small.origin().deploymentId())
                .groups()
                .get(0)
                .healthyCount();
    }

    private ClientStatus statusAfterStopAndCollection() {
        stopOnANodeThatIsDown();
        Cutoffs cutoffs = new Cutoffs(0, 0, 0, 0, world.index());
        world.apply(new Command.Collect(cutoffs, List.of(), List.of(), List.of(), List.of(), List.of("n1")));
        assertEquals(0, world.state().nodeCount());
        return world.state().allocation(small.id()).status().client();
    }

    private void stopOnANodeThatIsDown() {
        world.report(small, ClientStatus.RUNNING, Health.HEALTHY);
        world.apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        commitStop(new Plan.Stop(small.id(), false, Plan.StopReason.NOT_NEEDED));
    }

    private void commitStop(Plan.Stop stop) {
        JobKey key = small.slot().job();
        long eval = world.state().evaluationsOfJob(key).get(0).id();
        world.commitFully(world.plan(eval, key, List.of(), List.of(stop), Plan.DeploymentChange.NONE));
    }

    private void refuses(Plan plan) {
        long allocationCount = world.state().allocationsOfJob(plan.job()).size();
        assertNotEquals("", world.commit(plan).refusal(), plan::toString);
        assertEquals(allocationCount, world.state().allocationsOfJob(plan.job()).size());
    }

    private Plan marking(JobKey key, Mark mark) {
        return new Plan(
                world.state().evaluationsOfJob(key).get(0).id(),
                key,
                world.basis(key),
                false,
                List.of(),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE,
                List.of(mark),
                List.of(),
                mark.kind() == MarkKind.RECONNECTED
                        ? List.of()
                        : List.of(new Plan.FollowUp(Trigger.MAX_DISCONNECT_TIMEOUT, 77_000)));
    }

    private Plan plan(Place place, List<Eviction> evictions) {
        return new Plan(
                evalId,
                BIG,
                world.basis(BIG),
                false,
                List.of(place),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE,
                List.of(),
                evictions,
                List.of());
    }

    private Place place(Held held) {
        return with(held, false, false);
    }

    private Place with(Held held, boolean isCanary, boolean isRescheduled) {
        long specIndex = world.state().node("n1").specIndex();
        return new Place("g", 0, "n1", specIndex, 0, false, null, 0, held, isCanary, isRescheduled);
    }

    private static Held port(String label, int number, int to, String address, boolean isShared) {
        return new Held(List.of(new Held.Port(label, number, to, address, isShared)), List.of(), List.of(), 0);
    }

    private static Job withPort(Job job) {
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 8080, 0, "", false)));
        return job.withGroups(job.groups().stream()
                .map(group -> group.with(
                        group.preferences(), group.policies(), new GroupNeeds(network, List.of(), false, false)))
                .toList());
    }

    private static Job waitedFor(Job job) {
        Disconnect patient = new Disconnect(77_000, 0, true, Disconnect.Keep.BEST_SCORE);
        return job.withGroups(job.groups().stream()
                .map(group -> {
                    GroupPolicies old = group.policies();
                    GroupPolicies policies = new GroupPolicies(
                            old.reschedule(), old.migrate(), patient, old.maxRunDurationMs(), old.scaling());
                    return group.with(group.preferences(), policies, group.needs());
                })
                .toList());
    }

    private static Job important(Job job) {
        return Job.of(job.name())
                .withKey(job.key())
                .withPriority(60)
                .withDatacenters(job.datacenters())
                .withConstraints(job.constraints())
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withOpaque(job.opaque());
    }
}
