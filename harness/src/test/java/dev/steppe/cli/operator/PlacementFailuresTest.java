package dev.steppe.cli.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.agent.remote.ChangeEnding.Outcome;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.placement.Restriction.Claim;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The words for what is in the way on every node. */
final class PlacementFailuresTest {
    private static List<String> messages(int count, Restriction... restrictions) {
        return PlacementFailures.messages(failure(count, restrictions));
    }

    private static PlacementFailure failure(int count, Restriction... restrictions) {
        SortedMap<String, Integer> reasons = new TreeMap<>();
        List.of(restrictions).forEach(restriction -> reasons.put(restriction.reason(), 0));
        GroupFailure failure = new GroupFailure("g", count, count, 0, 0, new TreeMap<>(), reasons);
        return PlacementFailure.of(failure, null, null);
    }

    @Test
    void namesQuotasAndLimitsAlike() {
        assertEquals(
                List.of("2 allocations would exceed the quota of the namespace: cpu, and the limit nuke of the region;"
                        + " the rest is kept for a job ahead in the queue"),
                messages(2, new QuotaShortage("q", "cpu"), new Restriction.Limit("nuke"), Claim.ACCOUNT));
    }

    @Test
    void saysThatDevicesAreInUseWhereTheApiHasNomadsWords() {
        SortedMap<String, Integer> stored = new TreeMap<>();
        stored.put("devices: no devices match request", 2);
        PlacementFailure failure =
                PlacementFailure.of(new GroupFailure("g", 1, 2, 0, 2, new TreeMap<>(), stored), null, null);

        assertEquals(stored, failure.dimensionExhausted());
        assertEquals(
                List.of("1 allocation found no node (of 2 nodes: 2 devices: matching devices are in use)"),
                PlacementFailures.messages(failure));
    }

    @Test
    void aChangeIsUnplacedOnlyIfAnAllocationIsMissing() {
        PlacementFailure kept = failure(0, Claim.TIME_LIMIT);
        PlacementFailure missing = failure(1, Claim.TIME_LIMIT, new Restriction.Limit("nuke"));

        assertEquals(Outcome.ACCEPTED, Outcome.ofFailures(List.of(kept)));
        assertEquals(Outcome.UNPLACED, Outcome.ofFailures(List.of(kept, missing)));
    }

    @Test
    void aKeptTimeLimitIsNoMissingAllocation() {
        String kept = "running allocations keep their time limit for now: " + Claim.TIME_LIMIT.reason();

        assertEquals(List.of(kept), messages(0, Claim.TIME_LIMIT));
        assertEquals(
                List.of("1 allocation would exceed the limit nuke of the region", kept),
                messages(1, Claim.TIME_LIMIT, new Restriction.Limit("nuke")));
    }
}
