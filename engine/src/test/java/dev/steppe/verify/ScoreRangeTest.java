package dev.steppe.verify;

import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Plan.Place;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The scores that a planner can have given, for a group of two with five earlier allocations. */
final class ScoreRangeTest {
    private static final Spread EVEN = new Spread("${node.datacenter}", 50, List.of());
    private static final Spread BY_SHARES = new Spread("${node.datacenter}", 50, List.of(new Spread.Share("dc1", 50)));

    @Test
    void collisionsLowerOnlyTheLeastScore() {
        assertRange(PlanScene.WEB, -2_250_001, 1_000_000);
    }

    @Test
    void anEvenSpreadWidensBothEnds() {
        assertRange(PlanScene.webWith(group -> group.withPreferences(spreading(EVEN))), -6_250_001, 3_500_001);
    }

    @Test
    void aSpreadWithSharesWidensTheLowerEndByItsSmallestShare() {
        assertRange(PlanScene.WEB.withPreferences(spreading(BY_SHARES)), -177_750_001, 1_000_000);
    }

    private static Preferences spreading(Spread spread) {
        return new Preferences(List.of(), List.of(spread));
    }

    private static void assertRange(Job job, int least, int most) {
        PlanScene scene = new PlanScene(job);
        for (int i = 0; i < 5; i++) {
            scene.allocation(0, "n2", DesiredStatus.STOP, ClientStatus.COMPLETE);
        }
        Place.Builder place = scene.place(0, "n1").toBuilder();
        String range = "which is not between " + least + " and " + most;

        scene.accepts(scene.placing(place.score(least).build()));
        scene.accepts(scene.placing(place.score(most).build()));
        scene.refuses(scene.placing(place.score(least - 1).build()), range);
        scene.refuses(scene.placing(place.score(most + 1).build()), range);
    }
}
