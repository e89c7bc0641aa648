package dev.steppe.verify;

import static dev.steppe.verify.PlanScene.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.Eviction;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which allocations a placement of job {@code web}, of priority 50, may evict, and what that frees. */
final class EvictionCheckTest {
    private static final Job FULL = StateSamples.job("low", 2, 1_000).withPriority(40);

    private final PlanScene scene = new PlanScene(WEB);
    private int victimCount;

    @BeforeEach
    void allowPreemption() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        scene.state().putConfig(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false));
    }

    @Test
    void aVictimIsTenPrioritiesLowerInTheVersionThatItRuns() {
        scene.state().putJob(StateSamples.version(FULL, 0, 1));
        scene.state().putJob(StateSamples.version(FULL.withPriority(41), 1, 2));
        AllocationId id = victim("n1");
        scene.accepts(evicting(id));

        scene.change(id, row -> row.origin(new Allocation.Origin(1, 1, 0)));

        scene.refuses(evicting(id), "has priority 41, its place 50");
    }

    @Test
    void aVictimIsOfAnotherJobAndOnTheNodeOfItsPlacement() {
        scene.state().putJob(StateSamples.version(FULL, 0, 1));

        scene.refuses(evicting(victim("n2")), "is on n2, its place on n1");
        scene.refuses(evicting(scene.running(1, "n1")), "is one of the job itself");
        scene.refuses(evicting(AllocationId.of(9, 9, 9)), "does not exist");
    }

    @Test
    void evictionsFollowTheOrderOfTheirPlacements() {
        scene.state().putJob(StateSamples.version(FULL, 0, 1));
        Eviction first = new Eviction(victim("n1"), 0);
        Eviction second = new Eviction(victim("n2"), 1);
        Plan.Builder plan = scene.placing(scene.place(0, "n1"), scene.place(1, "n2"));

        scene.accepts(plan.evictions(List.of(first, second)));
        scene.refuses(plan.evictions(List.of(second, first)), "for place 0 comes after one for place 1");
        scene.refuses(plan.evictions(List.of(first, first)), "is evicted twice");
        scene.refuses(plan.evictions(List.of(first)), "n2 refused: cpu");
    }

    @Test
    void aGangIsEvictedWholeAndOnEveryNode() {
        scene.state().putJob(StateSamples.version(FULL.withAllAtOnce(true), 0, 1));
        AllocationId near = victim("n1");
        AllocationId far = victim("n2");

        scene.refuses(evicting(near), "is evicted without " + far);
        scene.accepts(evicting(near, far));
        scene.state().putLevel(2);
        scene.accepts(evicting(near));
    }

    @Test
    void aRefusedPlacementLeavesItsVictimsTheirCapacity() {
        scene.state().putJob(StateSamples.version(FULL, 0, 1));
        scene.state().putAllocation(StateSamples.allocation(AllocationId.of(1, 1, 0), small(950), 0, "n1", 3));
        AllocationId id = AllocationId.of(1, 2, 0);
        scene.state().putAllocation(StateSamples.allocation(id, small(20), 1, "n1", 3));
        Plan plan = scene.placing(scene.place(0, "n1"), scene.place(1, "n1"))
                .evictions(List.of(new Eviction(id, 0)))
                .build();

        PlanVerdict verdict = new PlanVerifier().verify(plan, scene.state(), 0);

        assertEquals(
                List.of("n1 refused: cpu 950+100 > 1000", "n1 refused: cpu 970+100 > 1000"),
                verdict.refusals().stream().map(PlanVerdict.RowRefusal::reason).toList());
    }

    private static Job small(int amount) {
        return StateSamples.job("low", 2, amount);
    }

    private AllocationId victim(String nodeId) {
        AllocationId id = AllocationId.of(0, victimCount + 1L, 0);
        scene.state().putAllocation(StateSamples.allocation(id, FULL, victimCount++, nodeId, 3));
        return id;
    }

    private Plan.Builder evicting(AllocationId... victims) {
        return scene.placing(scene.place(0, "n1"))
                .evictions(Stream.of(victims).map(id -> new Eviction(id, 0)).toList());
    }
}
