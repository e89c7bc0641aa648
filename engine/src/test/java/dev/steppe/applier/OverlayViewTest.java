package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.state.AllocationCursor;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OverlayViewTest {
    private final EngineWorld world = new EngineWorld();
    private long sequence;

    @Test
    void listsPlacementsInOrderWhetherOrNotTheyWereReadBeforeAPlanLeft() {
        world.nodes(EngineWorld.node("n1", 10_000));
        List<InFlightPlan> plans = List.of(inFlight("a"), inFlight("b"), inFlight("c"), inFlight("d"));
        OverlayView overlay = new OverlayView(world.view());
        overlay.add(plans.get(0));
        overlay.add(plans.get(1));
        assertEquals(List.of("a0", "a1", "b0", "b1"), namesOnNode(overlay));

        overlay.add(plans.get(2));
        overlay.add(plans.get(3));
        overlay.remove(plans.get(0));
        overlay.remove(plans.get(2));
        assertEquals(List.of("b0", "b1", "d0", "d1"), namesOnNode(overlay));

        overlay.remove(plans.get(3));
        overlay.remove(plans.get(1));
        assertEquals(List.of(), namesOnNode(overlay));
        assertEquals(10_000, overlay.freeCpuMhz(0));
    }

    private InFlightPlan inFlight(String id) {
        var evaluation = world.submit(JobFixture.job(id, JobFixture.group("web", 2, Update.NONE, "a")));
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluation, world.view())
                .plan();
        sequence++;
        return AcceptedPlan.inFlight(
                sequence, sequence, plan, new PlanVerifier().verify(plan, world.view(), 0), world.view());
    }

    private static List<String> namesOnNode(OverlayView overlay) {
        List<String> names = new ArrayList<>();
        for (AllocationCursor cursor = overlay.liveCursorOn(0); cursor.next(); ) {
            names.add(cursor.job().id() + cursor.ordinal());
        }
        return names;
    }
}
