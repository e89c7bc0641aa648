package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Apply verifies a placement against other allocations again: distinct constraints, and writers of a volume. */
final class PlanSurroundingsTest {
    private static final Constraint HOSTS = new Constraint("", Operator.DISTINCT_HOSTS, "");
    private static final Constraint PLACES = new Constraint("${node.datacenter}", Operator.DISTINCT_PROPERTY, "1");

    private final FsmWorld world = new FsmWorld();

    @BeforeEach
    void register() {
        world.nodes(storing("n1"), storing("n2"));
    }

    @Test
    void keepsSiblingsApart() {
        Job job = job("apart", 2, 100).withConstraints(List.of(HOSTS));
        long evalId = world.submit(job);
        Plan.Place first = world.freshPlaces(job, "n1").get(0);
        Plan.Place second = world.freshPlaces(job, "n1").get(1);
        CommandOutcome.PlanOutcome judged =
                world.commit(world.plan(evalId, job.key(), List.of(first, second), List.of(), FsmWorld.creation(job)));
        assertEquals("n1 refused: distinct_hosts", judged.refusal());
        assertEquals(1, judged.placedCount());
        Plan.Place onTheOther = world.freshPlaces(job, "n2").get(1);
        world.commitFully(world.plan(evalId, job.key(), List.of(onTheOther), List.of(), Plan.DeploymentChange.NONE));
    }

    @Test
    void countsExistingAllocationsByValue() {
        Job job = job("spread", 2, 100).withConstraints(List.of(PLACES));
        long evalId = world.submit(job);
        List<Plan.Place> places = List.of(
                world.freshPlaces(job, "n1").get(0),
                world.freshPlaces(job, "n2").get(1));
        CommandOutcome.PlanOutcome judged =
                world.commit(world.plan(evalId, job.key(), places, List.of(), FsmWorld.creation(job)));
        assertEquals("n2 refused: distinct_property: ${node.datacenter}=dc1 used by 1", judged.refusal());
    }

    @Test
    void allowsAReplacementOnTheSameNode() {
        Job job = job("apart", 1, 100).withConstraints(List.of(HOSTS));
        world.runAll(job, "n1");
        Job changed = FsmWorld.withEnv(job, "other");
        long evalId = world.submit(changed);
        var old = world.state().allocationsOfJob(job.key()).get(0);
        Plan.Place fresh = world.freshPlaces(changed, "n1").get(0);
        Plan.Place next = new Plan.Place("g", 0, "n1", fresh.nodeSpecIndex(), 1, true, old.id(), 0);
        long oldDeploymentId = world.state().deploymentsOfJob(job.key()).get(0).id();
        world.commitFully(world.plan(
                evalId,
                job.key(),
                List.of(next),
                List.of(new Plan.Stop(old.id(), false, Plan.StopReason.UPDATED)),
                new Plan.DeploymentChange(Plan.GroupGoal.allOf(changed), oldDeploymentId, false)));
    }

    @Test
    void letsNobodyGoOnInPlaceWhereASiblingIsInTheWay() {
        Job together = job("apart", 2, 100);
        world.runAll(together, "n1");
        long evalId = world.submit(together.withConstraints(List.of(HOSTS)));
        Plan plan = updating(evalId, together.key());
        String refusal = world.commit(plan).refusal();
        assertEquals("allocation " + plan.updates().get(0).id() + " is on n1: distinct_hosts", refusal);
    }

    private Plan updating(long evalId, JobKey key) {
        List<Plan.InPlace> updates = world.state().allocationsOfJob(key).stream()
                .map(allocation -> new Plan.InPlace(allocation.id(), false))
                .toList();
        return new Plan(
                evalId, key, world.basis(key), false, List.of(), List.of(), updates, Plan.DeploymentChange.NONE);
    }

    private static GroupPolicies runningFor(long maxMs) {
        GroupPolicies old = GroupPolicies.OF_SERVICE;
        return new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), maxMs, old.scaling());
    }

    @Test
    void allowsAnInPlaceUpdateOfTheRunDuration() {
        Job together = FsmWorld.withUpdate(job("apart", 2, 100), Update.NONE).withType(JobType.BATCH);
        List<Plan.Place> places = IntStream.range(0, 2)
                .mapToObj(i -> new Plan.Place("g", i, "n1", 1, 0, false, null, 0))
                .toList();
        world.commitFully(
                world.plan(world.submit(together), together.key(), places, List.of(), Plan.DeploymentChange.NONE));
        Job longer = together.withGroups(together.groups().stream()
                .map(group -> group.with(group.preferences(), runningFor(60_000), group.needs()))
                .toList());
        long evalId = world.submit(longer.withConstraints(List.of(HOSTS)));
        world.commitFully(updating(evalId, together.key()));
    }

    @Test
    void givesAVolumeToOneWriter() {
        world.apply(new Command.PutVolume(volume()), CommandOutcome.Done.class);
        Job first = writing(job("first", 1, 100));
        Job second = writing(job("second", 1, 100));
        long evalId = world.submit(second);
        world.runAll(first, "n1");
        // Made before the first plan was committed.
        Plan late =
                world.plan(evalId, second.key(), world.freshPlaces(second, "n2"), List.of(), FsmWorld.creation(second));
        assertEquals(
                "n2 refused: CSI volume books is written by job default/first",
                world.commit(late).refusal());
    }

    private static Node storing(String id) {
        Node plain = node(id, 5_000);
        TreeMap<String, Equipment.Plugin> plugins = new TreeMap<>();
        plugins.put("ebs", new Equipment.Plugin(true, 0, new TreeMap<>()));
        Equipment equipment = new Equipment(
                new TreeMap<>(),
                Equipment.Cores.NONE,
                List.of(),
                List.of(NodeNetwork.HOST),
                Equipment.Ports.DEFAULT,
                new TreeMap<>(),
                plugins,
                0);
        return new Node(
                id,
                id,
                plain.datacenter(),
                "",
                plain.attributes(),
                plain.meta(),
                plain.capacity(),
                Job.DEFAULT_POOL,
                equipment);
    }

    private static Volume volume() {
        return new Volume(
                "default",
                "books",
                Volume.Kind.CSI,
                "books",
                "ebs",
                true,
                true,
                true,
                List.of(new Volume.Mode("single-node-writer", "file-system")),
                List.of(),
                List.of());
    }

    private static Job writing(Job job) {
        VolumeAsk books = new VolumeAsk("v", VolumeAsk.Kind.CSI, "books", false, "", "", false, false);
        return job.withGroups(job.groups().stream()
                .map(group -> group.with(
                        group.preferences(),
                        group.policies(),
                        new GroupNeeds(NetworkAsk.NONE, List.of(books), false, false)))
                .toList());
    }
}
