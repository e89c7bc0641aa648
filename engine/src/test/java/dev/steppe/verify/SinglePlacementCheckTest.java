package dev.steppe.verify;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which single placements need no verifier. */
final class SinglePlacementCheckTest {
    private final PlanScene scene = new PlanScene(PlanScene.WEB);

    @Test
    void recognizesOnlyNamesOfTheFirstGroup() {
        assertNotNull(amountOf(scene.place(0, "n1")));
        assertNotNull(amountOf(scene.place(1, "n1")));
        assertNull(amountOf(scene.place(2, "n1")));
        assertNull(amountOf(scene.place(0, "n1").toBuilder().group("other").build()));
    }

    @Test
    void leavesANodeWithAMaximumOfAllocationsToTheVerifier() {
        Equipment equipment = Equipment.PLAIN.toBuilder().allocationsMax(1).build();
        scene.node(
                StateSamples.node("n1", 1_000).toBuilder().equipment(equipment).build(), NodeStatus.READY);

        assertNull(amountOf(scene.place(0, "n1")));
        assertNotNull(amountOf(scene.place(0, "n2")));
    }

    private @Nullable Resources amountOf(Plan.Place place) {
        NodeRow node = scene.state().node(place.nodeId());
        return new SinglePlacementCheck()
                .amountOf(PlanScene.WEB, PlaceColumns.of(List.of(place)), 0, node, scene.state());
    }
}
