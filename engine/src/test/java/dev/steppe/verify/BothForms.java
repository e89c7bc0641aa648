package dev.steppe.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.VerifyView;
import java.util.ArrayList;

/** A plan with its placements as records, and as columns. */
public final class BothForms {
    private BothForms() {}

    public static Plan asRecords(Plan plan) {
        return plan.toBuilder().places(new ArrayList<>(plan.places())).build();
    }

    /** The plan itself if its placements are not plain. */
    public static Plan asColumns(Plan plan) {
        long version = plan.places().isEmpty() ? 0 : plan.places().get(0).jobVersion();
        PlaceColumns.Builder builder = new PlaceColumns.Builder(version, 0);
        plan.places()
                .forEach(place -> builder.add(
                        place.group(), place.ordinal(), place.nodeId(), place.nodeSpecIndex(), place.score()));
        PlaceColumns columns = builder.build();
        return columns.equals(plan.places()) ? plan.toBuilder().places(columns).build() : plan;
    }

    /** The verdict, which must be the same for both forms. */
    public static PlanVerdict verify(PlanVerifier verifier, Plan plan, VerifyView view, long nowMs) {
        PlanVerdict ofRecords = verifier.verify(asRecords(plan), view, nowMs);
        PlanVerdict ofColumns = verifier.verify(asColumns(plan), view, nowMs);
        assertEquals(ofRecords.getClass(), ofColumns.getClass());
        assertEquals(ofRecords.refusals(), ofColumns.refusals());
        return ofRecords;
    }
}
