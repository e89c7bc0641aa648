package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.fsm.Level3EvictionGuard;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A full node with two allocations, whose client then finds less of the machine. */
final class MissingPartsTest {
    private static final Resources SIZE = new Resources(1_000, 1_000, 600);
    private static final Job IMPORTANT = job("important", 70, 1);
    private static final Job OTHER = job("other", 50, 1);
    private static final Node WHOLE =
            MissingParts.NONE.publishedBy(node(SIZE, List.of(0, 1), gpu("0", true), gpu("1", true)), "r");

    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private EngineWorld world = new EngineWorld();

    /** The node without what the second allocation holds of one part. */
    enum Part {
        CPU(new Resources(600, 1_000, 600), List.of(0, 1), new Resources(400, 0, 0)),
        MEMORY(new Resources(1_000, 600, 600), List.of(0, 1), new Resources(0, 400, 0)),
        DISK(new Resources(1_000, 1_000, 400), List.of(0, 1), new Resources(0, 0, 200)),
        CORE(SIZE, List.of(0), Resources.NONE),
        GPU(SIZE, List.of(0, 1), Resources.NONE);

        private final Resources capacity;
        private final List<Integer> cores;
        private final Resources missing;

        Part(Resources capacity, List<Integer> cores, Resources missing) {
            this.capacity = capacity;
            this.cores = cores;
            this.missing = missing;
        }

        Node missed() {
            return new MissingParts(missing, this == CORE ? List.of(1) : List.of(), "")
                    .publishedBy(node(capacity, cores, gpu("0", true), gpu("1", this != GPU)), "r");
        }

        Node without() {
            return this == GPU
                    ? node(capacity, cores, gpu("0", true))
                    : node(capacity, cores, gpu("0", true), gpu("1", true));
        }

        Node lost(String recordId) {
            return MissingParts.NONE.publishedBy(without(), recordId);
        }
    }

    private void fill(Node node) {
        world.nodes(node);
        plan(world.submit(IMPORTANT));
        plan(world.submit(OTHER));
        assertLive(1, 1);
    }

    private void plan(Evaluation evaluation) {
        Plan plan = planner.attempt(evaluation, world.view()).plan();
        if (plan != null) {
            assertEquals("", world.commit(plan).refusal());
        }
    }

    private void assertLive(int importantCount, int otherCount) {
        assertEquals(
                List.of(importantCount, otherCount),
                List.of(
                        world.live(IMPORTANT.key()).size(),
                        world.live(OTHER.key()).size()));
    }

    @ParameterizedTest
    @EnumSource
    void evictsForAMissingPartOnlyOnceItsLossIsConfirmed(Part part) {
        fill(WHOLE);
        world.nodes(part.missed());
        plan(world.requestEvaluation(OTHER.key()));
        assertLive(1, 1);
        world.nodes(part.lost("r"));
        assertLive(1, 0);
    }

    /** The first decision spares a core that the node has lost, and the second gives up a core that it offers. */
    @Test
    void applyEvictsForWhatTheLeaderHasFoundLostAndForNothingElse() {
        fill(WHOLE);
        world.apply(decided(Part.CORE.lost("r"), new LostParts("other", Resources.NONE, List.of(), List.of())));
        assertLive(1, 1);

        world.apply(decided(WHOLE, new LostParts(WHOLE.id(), Resources.MAX, List.of(0), List.of())));
        assertLive(0, 1);
    }

    @ParameterizedTest
    @EnumSource
    void applyFindsTheLossItselfAtLevel4(Part part) {
        world = EngineWorld.atLevel(4);
        evictsForAMissingPartOnlyOnceItsLossIsConfirmed(part);
    }

    private static Command decided(Node node, LostParts lost) {
        return new Command.RegisterNodes(List.of(node), Fields.NONE.with(DecisionFields.LOST_PARTS, List.of(lost)));
    }

    @ParameterizedTest
    @EnumSource
    void placesNothingOnAMissingPartUntilItIsBack(Part part) {
        world.nodes(part.missed());
        plan(world.submit(IMPORTANT));
        plan(world.submit(OTHER));
        assertLive(1, 0);
        world.nodes(WHOLE);
        plan(world.requestEvaluation(OTHER.key()));
        assertLive(1, 1);
    }

    @ParameterizedTest
    @EnumSource
    void evictsForALossThatIsConfiguredOrStated(Part part) {
        fill(WHOLE);
        world.nodes(part.lost("r"));
        assertLive(1, 0);
        world = new EngineWorld();
        fill(node(SIZE, List.of(0, 1), gpu("0", true), gpu("1", true)));
        world.nodes(part.without());
        assertLive(1, 0);
    }

    @ParameterizedTest
    @EnumSource
    void evictsNothingIfTheClientHasNoRecordOfItsEarlierSize(Part part) {
        fill(WHOLE);
        world.nodes(part.lost("another"));
        assertLive(1, 1);
        world.nodes(ofOldClient(node(SIZE, List.of(0, 1), gpu("0", true), gpu("1", true))));
        world.nodes(ofOldClient(part.without()));
        assertLive(1, 1);
    }

    @ParameterizedTest
    @EnumSource
    void evictsForWhateverAClientMissesAtLevel3(Part part) {
        world = EngineWorld.atLevel0();
        world.apply(new Command.RaiseLevel(3));
        fill(WHOLE);
        world.nodes(ofOldClient(part.without()));
        assertLive(1, 0);
    }

    @ParameterizedTest
    @EnumSource
    void theLeaderSparesAtLevel3WhatLevel4Keeps(Part part) {
        world = EngineWorld.atLevel0();
        world.apply(new Command.RaiseLevel(3));
        fill(WHOLE);
        world.nodes(Level3EvictionGuard.of(part.missed(), world.view(), 3));
        assertLive(1, 1);
        world.nodes(Level3EvictionGuard.of(part.lost("r"), world.view(), 3));
        assertLive(1, 0);
    }

    @ParameterizedTest
    @EnumSource
    void anUpgradeWhileAProbeFailsEvictsNothing(Part part) {
        world = EngineWorld.atLevel0();
        world.apply(new Command.RaiseLevel(3));
        fill(ofOldClient(node(SIZE, List.of(0, 1), gpu("0", true), gpu("1", true))));
        for (Node node : List.of(ofOldClient(part.without()), part.lost("r"), part.lost("r"))) {
            world.nodes(Level3EvictionGuard.of(node, world.view(), 3));
            assertLive(1, 1);
        }
        world.apply(new Command.RaiseLevel(4));
        assertEquals(part.lost("r"), Level3EvictionGuard.of(part.lost("r"), world.view(), 4));
        world.nodes(part.lost("r"));
        assertLive(1, 1);
    }

    @Test
    void aLossInOnePartDoesNotConfirmThatOfAnother() {
        fill(WHOLE);
        world.nodes(Part.MEMORY.lost("another").withAmount("mbit", 10));
        world.nodes(Part.MEMORY.lost("another").withAmount("mbit", 5));
        assertLive(1, 1);
    }

    @Test
    void evictsForALowerAmountUnlessTheClientHasLostItsRecord() {
        world.nodes(WHOLE.withAmount("mbit", 10));
        plan(world.submit(Job.of(
                "other", TaskGroup.of("group", 1, Task.of("task", "exec", 1, 10).withAmount("mbit", 10)))));
        assertLive(0, 1);
        world.nodes(Part.MEMORY.lost("another")); // The amount went with the client's files.
        assertLive(0, 1);
        world.nodes(WHOLE.withAmount("mbit", 10));
        world.nodes(Part.MEMORY.missed().withAmount("mbit", 5));
        assertLive(0, 0);
    }

    @Test
    void updatesInPlaceAlthoughTheNodeMissesWhatTheAllocationUses() {
        fill(WHOLE);
        AllocationId id = world.live(OTHER.key()).get(0).id();
        Node small = node(new Resources(1, 1, 1), List.of(), gpu("0", false), gpu("1", false));
        Equipment withoutDriver = small.equipment().toBuilder()
                .drivers(new TreeMap<>(Map.of("exec", false)))
                .build();
        world.nodes(
                new MissingParts(SIZE, List.of(0, 1), "")
                        .publishedBy(small.toBuilder().equipment(withoutDriver).build(), "r"),
                WHOLE.toBuilder().id("spare").build());
        plan(world.submit(job("other", 55, 1)));
        assertEquals(
                List.of(id),
                world.live(OTHER.key()).stream().map(Allocation::id).toList());
        assertEquals(1, world.live(OTHER.key()).get(0).origin().jobVersion());

        Constraint elsewhere = new Constraint("${node.unique.id}", Constraint.Operator.EQUAL, "spare");
        plan(world.submit(OTHER.withConstraints(List.of(elsewhere))));
        assertNotEquals(id, world.live(OTHER.key()).get(0).id());
    }

    @Test
    void anOutageOfConsulReplacesOnlyForANewConstraint() {
        Constraint anyConsul = new Constraint("${attr.consul.version}", Constraint.Operator.IS_SET, "");
        Job job = OTHER.withConstraints(List.of(anyConsul));
        TreeMap<String, String> attributes = new TreeMap<>(WHOLE.attributes());
        attributes.putAll(Map.of("consul.version", "1.20.0", "consul.sku", "oss"));
        Node withConsul = WHOLE.toBuilder().attributes(attributes).build();
        world.nodes(withConsul);
        plan(world.submit(job));
        AllocationId id = world.live(job.key()).get(0).id();
        world.nodes(WHOLE, withConsul.toBuilder().id("spare").build());

        plan(world.submit(job.withPriority(55)));
        assertEquals(id, world.live(job.key()).get(0).id());
        assertEquals(1, world.live(job.key()).get(0).origin().jobVersion());

        Constraint added = new Constraint("${attr.consul.sku}", Constraint.Operator.EQUAL, "oss");
        plan(world.submit(job.withConstraints(List.of(anyConsul, added))));
        assertEquals("spare", world.live(job.key()).get(0).nodeId());
    }

    @Test
    void namesEveryMissingPart() {
        MissingParts parts = new MissingParts(new Resources(1, 2, 3), List.of(4, 5), "1 GPU (gone)");
        Node node = parts.publishedBy(WHOLE, "r");
        assertEquals(
                "1 MHz of CPU, 2 cores, 2 MiB of memory, 3 MiB of disk, 1 GPU (gone)",
                MissingParts.of(node).list());
        assertEquals(WHOLE, MissingParts.NONE.publishedBy(node, "r"));
        assertEquals("", MissingParts.of(WHOLE).message());
    }

    private static Node ofOldClient(Node node) {
        return node.toBuilder()
                .attributes(new TreeMap<>(Map.of("unique.storage.bytesfree", "1")))
                .build();
    }

    private static Job job(String id, int priority, int count) {
        DeviceAsk gpu = new DeviceAsk("gpu", 1, 0, List.of(), List.of());
        Task task = Task.of("task", "exec", 0, 500).with(new TaskNeeds(1, 0, 0, List.of(gpu)), TaskLife.MAIN);
        return Job.of(id, TaskGroup.of("group", count, task).withUpdate(Update.NONE))
                .withPriority(priority);
    }

    private static DeviceGroup.Instance gpu(String id, boolean isHealthy) {
        return new DeviceGroup.Instance(id, isHealthy);
    }

    private static Node node(Resources capacity, List<Integer> cores, DeviceGroup.Instance... gpus) {
        Equipment equipment = Equipment.PLAIN.toBuilder()
                .cores(new Equipment.Cores(cores, 500))
                .devices(List.of(new DeviceGroup("nvidia", "gpu", "l4", List.of(gpus), new TreeMap<>())))
                .build();
        return Node.of("node", "dc1", capacity).toBuilder().equipment(equipment).build();
    }
}
