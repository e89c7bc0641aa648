package dev.steppe.agent.object;

import dev.steppe.model.quota.LimitStatus;

/** A limit of the whole region, and what allocations hold of it. */
@Schema("RegionLimit")
public record ApiLimit(String name, long amount, long held) {
    public static ApiLimit of(LimitStatus limit) {
        return new ApiLimit(limit.name(), limit.amount(), limit.held());
    }
}
