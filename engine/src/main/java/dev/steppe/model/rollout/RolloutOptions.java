package dev.steppe.model.rollout;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.base.Required;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How one submission departs from the regions and the strategy of its job. The stored job keeps both, so the next
 * submission follows them again. Immutable.
 */
public final class RolloutOptions {
    /** The rollout follows the job. */
    public static final RolloutOptions NONE = builder().build();

    private final boolean isRevert;
    private final List<String> deferredRegions;

    @JsonCreator
    private RolloutOptions(
            @JsonProperty("isRevert") boolean isRevert, @JsonProperty("deferredRegions") List<String> deferredRegions) {
        this.isRevert = isRevert;
        this.deferredRegions = Required.list("RolloutOptions.deferredRegions", deferredRegions);
    }

    /** Options that defer these regions, and do nothing else. */
    public static RolloutOptions deferring(List<String> regions) {
        return new RolloutOptions(false, regions);
    }

    /** A builder that starts with {@link #NONE}. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that starts with these options. */
    public Builder toBuilder() {
        return builder().revert(isRevert).deferredRegions(deferredRegions);
    }

    /**
     * Whether the job returns to a stable version: all regions start at once, and those that do not respond are
     * deferred. The leader clears this unless the job equals a stable version of its region.
     */
    @JsonProperty("isRevert")
    public boolean isRevert() {
        return isRevert;
    }

    /** The regions of the job that keep their version until the rollout has succeeded without them. */
    @JsonProperty
    public List<String> deferredRegions() {
        return deferredRegions;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RolloutOptions options
                && isRevert == options.isRevert
                && deferredRegions.equals(options.deferredRegions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(isRevert, deferredRegions);
    }

    @Override
    public String toString() {
        return "RolloutOptions[isRevert=" + isRevert + ", deferredRegions=" + deferredRegions + "]";
    }

    /** Builds options. Used by one thread. */
    public static final class Builder {
        private boolean isRevert;
        private List<String> deferredRegions = List.of();

        private Builder() {}

        /** Sets {@link RolloutOptions#isRevert}. */
        public Builder revert(boolean value) {
            isRevert = value;
            return this;
        }

        /** Sets {@link RolloutOptions#deferredRegions}. */
        public Builder deferredRegions(List<String> names) {
            deferredRegions = Required.list("RolloutOptions.deferredRegions", names);
            return this;
        }

        /** The options as set. */
        public RolloutOptions build() {
            return new RolloutOptions(isRevert, deferredRegions);
        }
    }
}
