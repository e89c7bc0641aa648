package dev.steppe.model.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RestrictionTest {
    @Test
    void aFailureReadsTheSpellingsThatReleasesHaveStored() {
        TreeMap<String, Integer> exhaustedBy = new TreeMap<>();
        List.of(
                        "granted to a job ahead in the queue",
                        "limit licence",
                        "limits",
                        "memory",
                        "quota team: cpu exhausted",
                        "reserved for a job ahead in the queue")
                .forEach(reason -> exhaustedBy.put(reason, 1));

        GroupFailure failure = new GroupFailure("g", 1, 6, 0, 6, new TreeMap<>(), exhaustedBy);

        QuotaShortage quota = new QuotaShortage("team", "cpu exhausted");
        assertEquals(
                List.of(Restriction.Claim.GRANTED, new Restriction.Limit("licence"), quota, Restriction.Claim.RESERVED),
                failure.restrictions());
        assertEquals(quota, failure.quotaShortage());
        assertEquals(List.of("limits", "memory"), failure.lackedResources());
    }
}
