package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.placement.Plan.Eviction;
import dev.steppe.model.placement.Plan.GroupGoal;
import dev.steppe.model.placement.Plan.InPlace;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.placement.Plan.Stop;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.state.StateSamples;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rows that a verified plan leaves. */
final class PlanEffectTest {
    private static final Job WEB = job("web", 3, 100);
    private static final JobKey KEY = WEB.key();

    private final FsmWorld world = new FsmWorld();

    @BeforeEach
    void registerNodes() {
        world.nodes(StateSamples.node("n1", 1_000), StateSamples.node("n2", 1_000));
    }

    @Test
    void eachPlacementHasItsOwnIdAndGroupAndCountsForItsDeployment() {
        TaskGroup group = FsmWorld.group(WEB);
        Job job = WEB.withGroups(List.of(group, group.withName("h").withCount(1)));
        long evalId = world.submit(job);
        List<Place> places = new ArrayList<>(world.freshPlaces(job, "n1"));
        places.set(0, places.get(0).toBuilder().nodeId("n2").build());
        places.add(places.get(0).toBuilder().group("h").build());

        CommandOutcome.PlanOutcome outcome =
                world.commit(world.plan(evalId, KEY, places, List.of(), FsmWorld.creation(job)));

        assertEquals(4, outcome.placedCount());
        assertEquals(
                List.of("web.g[0] n2", "web.g[1] n1", "web.g[2] n1", "web.h[0] n2"),
                IntStream.range(0, 4)
                        .mapToObj(row -> world.state().allocation(AllocationId.of(FsmWorld.TERM, 1, row)))
                        .map(row -> row.slot().name() + " " + row.nodeId())
                        .toList());
        assertEquals(
                List.of(3, 1),
                active().groups().stream().map(GroupState::placedCount).toList());
        assertEquals(Canaries.NONE, active().group("g").canaries());
    }

    @Test
    void anEarlierVersionBesideACanaryBelongsToItsOwnDeployment() {
        long first = world.runAll(WEB, "n1");
        world.completeDeployment(world.state().evaluationsOfJob(KEY).get(0).id(), KEY);
        Allocation old = world.state().allocationsOfJob(KEY).get(0);
        long evalId = world.submit(FsmWorld.withUpdate(WEB, Update.DEFAULT.withCanary(1, false)));
        Place canary =
                world.freshPlaces(WEB, "n2").get(0).toBuilder().canary(true).build();
        Place earlier = canary.toBuilder()
                .canary(false)
                .jobVersion(0)
                .inDeployment(false)
                .build();

        world.commitFully(world.plan(
                evalId,
                KEY,
                List.of(canary, earlier),
                List.of(new Stop(old.id(), false, StopReason.NOT_NEEDED)),
                new DeploymentChange(List.of(new GroupGoal("g", 3, 1)), 0, false)));

        List<Allocation> rows = world.state().allocationsOfJob(KEY);
        long createIndex = old.origin().jobCreateIndex();
        assertEquals(
                new Allocation.Origin(createIndex, 1, active().id(), true),
                rows.get(3).origin());
        assertEquals(new Allocation.Origin(createIndex, 0, first), rows.get(4).origin());
        assertEquals(List.of(rows.get(3).id()), active().group("g").canaries().placed());
    }

    @ParameterizedTest
    @CsvSource({"0, '', HEALTHY", "-1, '', HEALTHY", "1, '', UNKNOWN", "0, '{}', UNKNOWN"})
    void anUpdateInPlaceKeepsHealthThatIsJudgedNoMoreStrictly(long longerMs, String loose, Health health) {
        long first = world.runAll(WEB, "n1");
        world.reportAllHealthy(KEY);
        AllocationId id = world.state().allocationsOfJob(KEY).get(0).id();
        Update update = Update.DEFAULT.toBuilder()
                .minHealthyTimeMs(Update.DEFAULT.minHealthyTimeMs() + longerMs)
                .build();
        Job next = FsmSamples.withGroup(
                WEB.withPriority(60), group -> group.withUpdate(update).withLoose(Opaque.of(loose)));
        DeploymentChange change = new DeploymentChange(GroupGoal.allOf(next), first, false);

        world.commitFully(world.plan(world.submit(next), KEY, List.of(), List.of(), change).toBuilder()
                .updates(List.of(new InPlace(id, true)))
                .build());

        assertEquals(health, world.state().allocation(id).status().health());
        assertEquals(1, active().group("g").placedCount());
        assertEquals(health == Health.HEALTHY ? 1 : 0, active().group("g").healthyCount());
    }

    @Test
    void aVictimNamesItsPlacementAndOutdatesThePlansOfItsJob() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        Job low = job("low", 1, 1_000).withPriority(10);
        long deploymentId = world.runAll(low, "n2");
        world.reportAllHealthy(low.key());
        AllocationId victim = world.state().allocationsOfJob(low.key()).get(0).id();
        long evalId = world.submit(WEB);
        List<Place> places = List.of(
                world.freshPlaces(WEB, "n1").get(0),
                world.freshPlaces(WEB, "n2").get(1));

        world.commitFully(world.plan(evalId, KEY, places, List.of(), FsmWorld.creation(WEB)).toBuilder()
                .evictions(List.of(new Eviction(victim, 1)))
                .build());

        assertEquals(
                AllocationId.of(FsmWorld.TERM, 2, 1),
                world.state().allocation(victim).history().preemptedBy());
        assertEquals(0, world.state().deployment(deploymentId).group("g").healthyCount());
        assertEquals(world.index(), world.basis(low.key()).placementIndex());
        assertEquals(List.of(Trigger.JOB_REGISTER, Trigger.PREEMPTION), world.triggers(low.key()));
    }

    private Deployment active() {
        return world.state().activeDeployment(world.state().job(KEY));
    }
}
