package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What keeps an allocation from being placed although nodes may have room for it. It gets no further kinds: a later
 * restriction is among the {@link GroupFailure#exhaustedReasons()}, and appears here as the nearest {@link Claim}.
 */
public sealed interface Restriction permits QuotaShortage, Restriction.Limit, Restriction.Claim {
    /** Its key in {@link GroupFailure#exhaustedBy}, which never changes. */
    String reason();

    /** The inverse of {@link #reason}; null for a resource that a node lacks. */
    static @Nullable Restriction ofReason(String reason) {
        return of(ReleasedSpelling.EXHAUSTED.parse(reason));
    }

    /** The restriction that is nearest to the reason; null for a resource that a node lacks. */
    @Internal
    static @Nullable Restriction of(CodedReason reason) {
        if (reason.code() == ReasonCode.LIMIT) {
            return new Limit(reason.argument("name"));
        } else if (reason.code() == ReasonCode.QUOTA) {
            return new QuotaShortage(
                    reason.argument("quota"),
                    ReleasedSpelling.QUOTA.spell(reason.cause().orElseThrow()));
        }
        return reason.code().nearestIn(Claim.BY_CODE);
    }

    /** A limit of the region that one more allocation would exceed. */
    record Limit(String name) implements Restriction {
        @Override
        public String reason() {
            return ReleasedSpelling.EXHAUSTED.spell(ReasonCode.LIMIT.with(name));
        }
    }

    /** A job ahead in the queue has claimed the room ({@code engine/docs/internals/queue.md#claims}). */
    enum Claim implements Restriction {
        GRANTED(ReasonCode.ROOM_GRANTED),
        RESERVED(ReasonCode.ROOM_RESERVED),
        MOVES(ReasonCode.ROOM_HELD_FOR_MOVES),
        /** The claim is not on a node, but on the quota or the limit that the same failure names. */
        ACCOUNT(ReasonCode.ACCOUNT_CLAIMED),
        /** Running allocations keep their earlier time limit. No allocation lacks a node for this reason. */
        TIME_LIMIT(ReasonCode.TIME_LIMIT_KEPT);

        private static final Map<ReasonCode, Claim> BY_CODE = // look-up only
                Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Claim::code, claim -> claim));

        @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
        private final ReasonCode code;

        Claim(ReasonCode code) {
            this.code = code;
        }

        /** The same claim as a constant of the open type. */
        public ReasonCode code() {
            return code;
        }

        @Override
        public String reason() {
            return ReleasedSpelling.EXHAUSTED.spell(code.reason());
        }
    }
}
