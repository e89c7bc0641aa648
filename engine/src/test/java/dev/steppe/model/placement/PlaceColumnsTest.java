package dev.steppe.model.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.AnyRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PlaceColumnsTest {
    private final AnyRecords any = new AnyRecords(new Random(5));

    private static Plan.Place plain(long jobVersion) {
        return new Plan.Place("web", -3, "node", 7, jobVersion, false, null, -9);
    }

    @Test
    void returnsEveryPlacementAndHidesLaterOnes() {
        List<Plan.Place> places = new ArrayList<>();
        List<PlaceColumns> built = new ArrayList<>();
        PlaceColumns.Builder builder = new PlaceColumns.Builder(4, 0);
        for (int row = 0; row < 200; row++) {
            built.add(builder.build());
            places.add(row < 5 || row % 3 == 0 ? plain(4) : any.next(Plan.Place.class));
            builder.add(places.get(row));
        }
        for (int count = 0; count < built.size(); count++) {
            assertEquals(places.subList(0, count), built.get(count));
        }
    }

    @Test
    void repeatsOnlyAPlacementThatDiffersInOrdinalAndScore() {
        Plan.Place first = plain(4).toBuilder().inDeployment(true).build();
        for (AnyRecords.Change<Plan.Place> change : any.changes(first)) {
            boolean mayDiffer = List.of("ordinal", "score").contains(change.member());
            assertEquals(
                    mayDiffer, PlaceColumns.of(List.of(first, change.value())).repeats(1), change.member());
            assertEquals(
                    mayDiffer, PlaceColumns.of(List.of(change.value(), first)).repeats(1), change.member());
        }
    }

    /** The log has one form for each plan, so this must not depend on how the columns were built. */
    @Test
    void arePlainByTheirContentAlone() {
        assertTrue(new PlaceColumns.Builder(1, 2)
                .add(plain(4))
                .add(plain(4))
                .build()
                .arePlain(4));
        assertTrue(new PlaceColumns.Builder(1, 2).build().arePlain(4));
        assertFalse(PlaceColumns.of(List.of(plain(3))).arePlain(4));
        for (Plan.Place other : List.of(
                plain(3),
                plain(4).toBuilder().inDeployment(true).build(),
                plain(4).toBuilder().canary(true).build(),
                plain(4).toBuilder().rescheduled(true).build(),
                plain(4).toBuilder().previous(new AllocationId(0, 0)).build(),
                plain(4).toBuilder()
                        .held(new Held(List.of(), List.of(), List.of(), 1))
                        .build())) {
            assertFalse(PlaceColumns.of(List.of(plain(4), other)).arePlain(4), other::toString);
        }
    }
}
