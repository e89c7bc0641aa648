package dev.steppe.model.placement;

import org.jspecify.annotations.Nullable;

/**
 * What keeps an allocation from being placed although nodes may have room for it. Later releases may add kinds.
 *
 * <p>A {@link GroupFailure} stores a restriction as its {@link #reason()}, whose spelling therefore never changes.
 */
public sealed interface Restriction permits QuotaShortage, Restriction.Limit, Restriction.Claim {
    /** Its key in {@link GroupFailure#exhaustedBy}. */
    String reason();

    /** The inverse of {@link #reason}, for decoding; null for a resource that a node lacks. */
    static @Nullable Restriction ofReason(String reason) {
        for (Claim claim : Claim.values()) {
            if (claim.spelling.equals(reason)) {
                return claim;
            }
        }
        // The name of an amount has no space.
        return reason.startsWith(Limit.PREFIX)
                ? new Limit(reason.substring(Limit.PREFIX.length()))
                : QuotaShortage.ofReason(reason);
    }

    /** A limit of the region that one more allocation would exceed. */
    record Limit(String name) implements Restriction {
        private static final String PREFIX = "limit ";

        @Override
        public String reason() {
            return PREFIX + name;
        }
    }

    /** A job ahead in the queue has claimed the room ({@code engine/docs/jobs/queue.md#claims}). */
    enum Claim implements Restriction {
        GRANTED("granted to a job ahead in the queue"),
        RESERVED("reserved for a job ahead in the queue"),
        MOVES("held for queued moves"),
        /** Not the room of a node, but that of the quota or a limit which the same failure names. */
        ACCOUNT("the rest is kept for a job ahead in the queue"),
        /** Running allocations keep their earlier time limit. No allocation lacks a node for this reason. */
        TIME_LIMIT("a higher time limit would delay a job ahead in the queue");

        private final String spelling;

        Claim(String spelling) {
            this.spelling = spelling;
        }

        @Override
        public String reason() {
            return spelling;
        }
    }
}
