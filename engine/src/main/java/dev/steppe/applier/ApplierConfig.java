package dev.steppe.applier;

import dev.steppe.base.Api;
import dev.steppe.model.placement.PlanSize;

/**
 * How much the applier writes in one entry, and how many entries it has in flight.
 *
 * @param plansMax most plans of one entry
 * @param rowsMax an entry takes no further plan once it has this many rows; the plan that reaches the limit is taken
 *     whole
 * @param bytesMax longest entry, as in {@link PlanSize}; a longer plan is refused
 * @param entriesMax most entries that wait to be applied; further plans wait in the batch, then in the mailbox. One
 *     more may wait if the batch had not enough bytes left for a plan
 * @param closing when a node on which plans keep failing becomes ineligible
 */
@Api
public record ApplierConfig(int plansMax, int rowsMax, int bytesMax, int entriesMax, Closing closing) {
    /** 256 plans or 4,096 rows an entry of any length, 4 entries; no node becomes ineligible. */
    public static final ApplierConfig DEFAULT = new ApplierConfig(256, 4_096, 4);

    /**
     * When a node becomes ineligible because plans keep failing on it: the planners' information about such a node is
     * wrong. Plans that lost a race count too, so a busy region needs a high number.
     *
     * @param refusalsMax refused plans on one node within {@code windowMs} that make it ineligible; 0 = never
     * @param windowMs log time
     */
    public record Closing(int refusalsMax, long windowMs) {
        /** No node becomes ineligible. */
        public static final Closing NEVER = new Closing(0, 0);

        /** Refuses negative numbers, and a limit without a window. */
        public Closing {
            if (refusalsMax < 0 || windowMs < Math.min(1, refusalsMax)) {
                throw new IllegalArgumentException(
                        "refusalsMax must not be negative, and a limit above 0 needs a positive windowMs: "
                                + refusalsMax + ", " + windowMs);
            }
        }
    }

    /** A configuration without a rule that makes nodes ineligible. */
    public ApplierConfig(int plansMax, int rowsMax, int entriesMax) {
        this(plansMax, rowsMax, entriesMax, Closing.NEVER);
    }

    /** A configuration for entries of any length. */
    public ApplierConfig(int plansMax, int rowsMax, int entriesMax, Closing closing) {
        this(plansMax, rowsMax, Integer.MAX_VALUE, entriesMax, closing);
    }

    /** Refuses limits below 1. */
    public ApplierConfig {
        if (plansMax < 1 || rowsMax < 1 || bytesMax < 1 || entriesMax < 1) {
            throw new IllegalArgumentException("plansMax, rowsMax, bytesMax and entriesMax must be positive: "
                    + plansMax + ", " + rowsMax + ", " + bytesMax + ", " + entriesMax);
        }
    }

    /** A copy with another rule for nodes on which plans keep failing. */
    public ApplierConfig with(Closing newClosing) {
        return new ApplierConfig(plansMax, rowsMax, bytesMax, entriesMax, newClosing);
    }

    /** A copy whose entries have at most this many bytes. */
    public ApplierConfig withBytesMax(int newBytesMax) {
        return new ApplierConfig(plansMax, rowsMax, newBytesMax, entriesMax, closing);
    }
}
