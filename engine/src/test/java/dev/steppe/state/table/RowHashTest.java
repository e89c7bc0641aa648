package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.AnyRecords;
import dev.steppe.codec.AnyRecords.Change;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two replicas that differ in any field of any row must have different hashes, including fields added in future. */
final class RowHashTest {
    private final AnyRecords any = new AnyRecords(new Random(17));

    @Test
    void countsEveryFieldOfANode() {
        countsEveryField(NodeRow.class, row -> RowHash.of(row, 3), Set.of());
    }

    @Test
    void countsEveryFieldOfAnAllocation() {
        countsEveryField(Allocation.class, RowHash::of, Set.of());
        countsEveryField(Allocation.class, ColumnHashes::of, Set.of());
    }

    @Test
    void countsEveryFieldOfAnEvaluation() {
        countsEveryField(Evaluation.class, RowHash::of, Set.of());
    }

    @Test
    void countsEveryFieldOfADeployment() {
        countsEveryField(Deployment.class, RowHash::of, Set.of());
    }

    /** The specification is represented by its own hash, which is part of the row. */
    @Test
    @Tag("campaign")
    void countsEveryFieldOfAVersionAndOfAStagedOne() {
        JobSlot empty = JobSlot.empty(any.next(JobVersion.class).key());
        countsEveryField(JobVersion.class, row -> RowHash.of(empty.withAll(List.of(row), null)), Set.of("spec"));
        countsEveryField(StagedSpec.class, row -> RowHash.of(empty.withStaged(row)), Set.of("spec", "covered"));
        StagedSpec top = any.next(StagedSpec.class);
        countsEveryField(
                StagedSpec.class, row -> RowHash.of(empty.withStaged(top.covering(row))), Set.of("spec", "covered"));
    }

    /** Servers of different releases compare their hashes, so the order of the fields never changes. */
    @Test
    void keepsTheHashesOfEarlierReleases() {
        JobKey job = new JobKey("team", "web");
        Allocation.Status status = new Allocation.Status(
                Allocation.DesiredStatus.STOP, Allocation.ClientStatus.LOST, Allocation.Health.HEALTHY, "not needed");
        Allocation allocation = new Allocation(
                AllocationId.of(3, 4, 5),
                new Allocation.Slot(job, "front", 6),
                "node-7",
                new Allocation.Origin(8, 9, 10, true),
                new Resources(11, 12, 13),
                AllocationId.of(1, 2, 3),
                14,
                status,
                15,
                16,
                new Held(List.of(), List.of(17), List.of(), 18),
                History.NONE.withTasks(new History.Tasks(19, true, 20), 21));
        assertEquals(0xDD84_F55B_377A_68FFL, RowHash.of(allocation));
        Evaluation evaluation = new Evaluation(
                22,
                job,
                23,
                Evaluation.Trigger.ALLOC_STOP,
                Evaluation.Status.BLOCKED,
                24,
                25,
                26,
                List.of(new GroupFailure("front", 27, 28, 29, 30, new TreeMap<>(), new TreeMap<>())),
                31,
                32,
                JobType.BATCH,
                "node-7",
                new Blockage(new TreeMap<>(), true, List.of("linux"), new Resources(33, 34, 35)));
        assertEquals(0xF805_31CE_3E65_ABA6L, RowHash.of(evaluation));
        Deployment deployment = new Deployment(
                36,
                job,
                new Deployment.Version(37, 38),
                DeploymentStatus.FAILED,
                StatusReason.STALL,
                "too slow",
                List.of(new Deployment.GroupState("front", true, 39, 40, 41, 42, 43, 44)),
                new RolloutMembership("r1", "east", List.of("east"), 45, OnFailure.FAIL_ALL, 46, 47, 48),
                49,
                50);
        assertEquals(0xA881_31BE_B3F4_8C54L, RowHash.of(deployment));
        RolloutMembership dated =
                deployment.membership().withChange(new RolloutMembership.StatusChange(DeploymentStatus.PAUSED, 64));
        assertEquals(0x6F62_DE33_9CD3_9123L, RowHash.of(deployment.withMembership(dated, 50)));
        JobVersion version = new JobVersion(
                Job.of("web"), 51, 52, 53, true, false, 54, new JobVersion.Indexes(55, 56, 57, 58), "golden");
        StagedSpec staged = new StagedSpec(Job.of("web"), 59, 60, "r1", 61, 62, 63);
        assertEquals(0x3154_5A99_6243_1D8EL, RowHash.of(JobSlot.empty(job).withAll(List.of(version), staged)));
    }

    private <T extends Record> void countsEveryField(Class<T> type, ToLongFunction<T> hashOf, Set<String> others) {
        Set<String> changed = new HashSet<>();
        for (int round = 0; round < 50; round++) {
            T row = any.next(type);
            long hash = hashOf.applyAsLong(row);
            assertEquals(hash, hashOf.applyAsLong(row));
            for (Change<T> change : any.changes(row)) {
                String field = change.member().split("[.\\[]", 2)[0];
                changed.add(field);
                if (!others.contains(field)) {
                    assertNotEquals(hash, hashOf.applyAsLong(change.value()), change.member());
                }
            }
        }
        assertTrue(changed.size() == type.getRecordComponents().length, changed::toString);
    }
}
