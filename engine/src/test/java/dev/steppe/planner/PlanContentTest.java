package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.onNode;
import static dev.steppe.planner.PlannerFixture.placesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withPolicies;
import static dev.steppe.planner.SteppedFleet.awaited;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Plans whose rows differ in their versions, volumes or marks. */
final class PlanContentTest {
    private final PlannerFixture region = new PlannerFixture();

    private static Job withCanary(Job job) {
        return each(job, group -> group.withUpdate(JobFixture.rolling(1).withCanary(1, false)));
    }

    private static Job withOwnVolumes(Job job) {
        VolumeAsk data = new VolumeAsk("data", VolumeAsk.Kind.HOST, "data", false, "", "", true, false);
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(data), false, false);
        return each(job, group -> group.withNeeds(needs));
    }

    private void registerVolumes(String... names) {
        for (String name : names) {
            Equipment equipment = Equipment.PLAIN.toBuilder()
                    .volumes(new TreeMap<>(Map.of(name, new Equipment.HostVolume(false, ""))))
                    .build();
            region.world.nodes(node("n" + region.view().nodeCount(), 8).toBuilder()
                    .equipment(equipment)
                    .build());
        }
    }

    /** Version, and whether it is a canary, of each placement. */
    private static List<String> versionsOf(PlanAttempt attempt) {
        return planOf(attempt).places().stream()
                .map(place -> "v" + place.jobVersion() + (place.canary() ? " canary" : ""))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"5, v0;v1 canary", "4, v0", "3, v1 canary"})
    void theServingVersionAndTheCanaryAreEachPlacedByTheirOwnNeeds(int freeCores, String versions) {
        region.nodes(4, 4);
        region.run(service("web", 2, 4));
        region.nodes(freeCores);
        region.world.status(NodeStatus.DOWN, "n1");
        PlanAttempt attempt = region.attempt(withCanary(service("web", 2, 1)));

        assertEquals(List.of(versions.split(";")), versionsOf(attempt));
        region.commit(attempt);
    }

    @Test
    void eachNameGoesToItsOwnVolumeAndIsUpdatedThere() {
        registerVolumes("data[1]", "data[0]");
        Job job = withOwnVolumes(service("web", 2, 1));
        PlanAttempt attempt = region.attempt(job);
        assertEquals(List.of("g0 n1", "g1 n0"), placesOf(attempt));
        region.commit(attempt);

        assertEquals(2, planOf(region.attempt(job.withPriority(60))).updates().size());
    }

    @Test
    void eachGroupIsUpdatedInPlaceByItsOwnConstraints() {
        region.nodes(2);
        List<Allocation> running = region.run(Job.of("web", group("a", 1, 1), group("b", 1, 1)));
        region.nodes(8);
        Plan plan = planOf(
                region.attempt(Job.of("web", group("a", 1, 1), group("b", 1, 1).withConstraints(onNode("=", "n1")))));

        assertEquals(List.of(new Plan.InPlace(running.get(0).id(), false)), plan.updates());
        assertEquals(List.of(new Plan.Stop(running.get(1).id(), false, StopReason.UPDATED)), plan.stops());
    }

    @Test
    void aNewTimeLimitReachesABatchAllocationWhoseNodeNoLongerSuits() {
        region.nodes(8);
        Job job = batch("work", 50, 1, 1).withConstraints(onNode("=", "n0"));
        region.run(job);
        region.world.nodes(node("n0", 8).withMeta("id", "other"));
        region.nodes(8);
        Job limited = withPolicies(
                job, old -> new GroupPolicies(old.reschedule(), old.migrate(), old.disconnect(), 60_000, null));

        assertEquals(1, planOf(region.attempt(limited)).updates().size());
    }

    @Test
    void anEqualJobReplacesTheAllocationsOfAPurgedOne() {
        region.nodes(8);
        Job job = service("web", 2, 1);
        region.run(job);
        region.write(new Command.PurgeJob(job.key(), 0));

        assertEquals(
                List.of(StopReason.UPDATED, StopReason.UPDATED),
                planOf(region.attempt(job)).stops().stream()
                        .map(Plan.Stop::reason)
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "SYSTEM"})
    void aPurgedJobIsStopped(JobType type) {
        region.nodes(8);
        Job job = service("web", 1, 1).withType(type);
        Allocation only = region.run(job).get(0);
        Evaluation evaluation = region.world.requestEvaluation(job.key());
        region.write(new Command.PurgeJob(job.key(), 0));

        assertEquals(
                List.of(new Plan.Stop(only.id(), false, StopReason.PURGED)),
                planOf(region.planner.attempt(evaluation, region.view())).stops());
    }

    @Test
    void aSystemJobLeavesANodeOutsideItsDatacenters() {
        region.nodes(8, 8);
        Job job = service("agent", 1, 1).withType(JobType.SYSTEM).withPlace(List.of("dc1"), new TreeMap<>());
        Allocation second = region.run(job).get(1);
        region.world.nodes(node("n1", 8).toBuilder().datacenter("dc2").build());

        assertEquals(
                List.of(new Plan.Stop(second.id(), false, StopReason.NOT_NEEDED)),
                planOf(region.attemptAgain(job)).stops());
    }

    @Test
    void anAllocationThatIsReplacedGetsNoMarkOfItsReconnection() {
        region.nodes(8, 1);
        Job job = awaited(service("agent", 1, 1).withType(JobType.SYSTEM), false);
        List<Allocation> running = region.run(job);
        region.world.status(NodeStatus.DISCONNECTED, "n0", "n1");
        region.commit(region.attemptAgain(job));
        region.world.status(NodeStatus.READY, "n0", "n1");
        region.world.heal(job.key());
        Plan plan = planOf(region.attempt(service("agent", 1, 2).withType(JobType.SYSTEM)));

        assertEquals(List.of(new Plan.Stop(running.get(0).id(), false, StopReason.UPDATED)), plan.stops());
        assertEquals(List.of(new Plan.Mark(running.get(1).id(), Plan.MarkKind.RECONNECTED, 0)), plan.marks());
    }

    @Test
    void aJobWaitsForTheVolumeThatItLacks() {
        region.nodes(8);
        VolumeAsk shared = new VolumeAsk(
                "data", VolumeAsk.Kind.CSI, "shared", true, "multi-node-reader-only", "file-system", false, false);
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(shared), false, false);
        Job job = each(service("web", 1, 1), group -> group.withNeeds(needs));

        assertEquals(1, region.attempt(job).waiting().blockage().missing().size());
    }

    @Test
    void theSearchReadsConditionsOnDevicesAsFeasibilityDoes() {
        FeasibleNodeReader reader = new FeasibleNodeReader(ConditionParser.NEWEST);
        DeviceGroup devices = node("n0", 1, 2).equipment().devices().get(0);
        DeviceAsk first =
                new DeviceAsk("gpu", 1, 0, List.of(new Constraint("${device.ids}", "set_contains", "n0-0")), List.of());

        assertTrue(reader.deviceCondition(new Constraint("${device.model}", "=", "g"))
                .test(devices));
        assertFalse(reader.deviceCondition(new Constraint("${device.model}", "=", "h"))
                .test(devices));
        assertEquals(
                List.of(devices.instances().get(0)),
                devices.instances().stream().filter(reader.instances(first)).toList());
    }
}
