package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The search finds what an exhaustive search finds on tight instances, and each of its results is valid. */
final class ExhaustivePlanningTest {
    enum Kind {
        PLACING,
        PLACING_WITH_SPREADS,
        EMPTYING
    }

    @ParameterizedTest
    @EnumSource
    void missesNoneOfAFewSolvableInstances(Kind kind) {
        assertEquals(List.of(), missedSeeds(kind, 60));
    }

    @Tag("extended")
    @ParameterizedTest
    @EnumSource
    void missesLessThanOneInAHundred(Kind kind) {
        List<Long> missed = missedSeeds(kind, 2_000);
        System.out.println(kind + ": " + missed.size() + " of 2000 solvable instances missed, seeds " + missed);
        assertTrue(missed.size() < 20, missed::toString);
    }

    private static List<Long> missedSeeds(Kind kind, int solvableCount) {
        List<Long> missed = new ArrayList<>();
        for (long seed = 0, count = 0; count < solvableCount; seed++) {
            TightInstance instance = new TightInstance(seed, kind != Kind.PLACING, kind == Kind.EMPTYING ? 1 : 0);
            if (instance.placesAll() && (kind != Kind.EMPTYING || needsEmptying(instance))) {
                count++;
                if (!(kind == Kind.EMPTYING ? empties(instance) : places(instance))) {
                    missed.add(seed);
                }
            }
        }
        return missed;
    }

    private static boolean needsEmptying(TightInstance instance) {
        return Arrays.stream(instance.nodeOf).anyMatch(node -> node == 0) && instance.canEmptyFirstNode();
    }

    private static boolean places(TightInstance instance) {
        PlannedWork work = Planning.of(instance.nodes, List.of()).place(instance.jobs);
        Arrays.fill(instance.nodeOf, TightInstance.NO_NODE);
        work.assignments().forEach(each -> follow(instance, each.slot(), each.nodeId()));
        assertEquals(work.assignments().size() == instance.nodeOf.length, work.isComplete());
        return work.isComplete();
    }

    private static boolean empties(TightInstance instance) {
        MovePlan plan = Planning.builder(instance.nodes)
                .running(instance.running())
                .leaving(List.of("n0"))
                .build()
                .rebalance(RebalanceGoal.repair(), 100);
        assertEquals(
                plan.moves().size(),
                plan.moves().stream().map(Move::slot).distinct().count());
        plan.moves().forEach(move -> follow(instance, move.slot(), move.toNodeId()));
        assertEquals(Arrays.stream(instance.nodeOf).noneMatch(node -> node == 0), plan.isComplete(), plan::toString);
        return plan.isComplete();
    }

    private static void follow(TightInstance instance, Allocation.Slot slot, String nodeId) {
        int node = Integer.parseInt(nodeId.substring(1));
        assertTrue(instance.admits(instance.itemOf(slot), node), () -> slot + " on " + nodeId);
        instance.nodeOf[instance.itemOf(slot)] = node;
    }
}
