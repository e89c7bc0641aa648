package dev.steppe.queue;

import dev.steppe.feasible.FeasibilityMemo;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A set of requirements as the key of a map. The index looks it up often, so its hash is computed once. */
final class RequirementKey {
    /** The key of the demands whose requirements are not known, so that any node may help. */
    static final RequirementKey UNKNOWN = new RequirementKey(null);

    private final FeasibilityMemo.@Nullable Requirements requirements;
    private final int hash;

    RequirementKey(FeasibilityMemo.@Nullable Requirements requirements) {
        this.requirements = requirements;
        hash = Objects.hashCode(requirements);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof RequirementKey that
                        && hash == that.hash
                        && Objects.equals(requirements, that.requirements));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
