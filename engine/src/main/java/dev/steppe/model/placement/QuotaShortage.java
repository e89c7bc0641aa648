package dev.steppe.model.placement;

import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import org.jspecify.annotations.Nullable;

/**
 * A limit of a quota that one more allocation would exceed.
 *
 * @param detail such as {@code memory exhausted (1200 needed > 1000 limit)}
 */
public record QuotaShortage(String quota, String detail) implements Restriction {
    @Override
    public String reason() {
        return ReleasedSpelling.EXHAUSTED.spell(ReasonCode.QUOTA.with(quota, CodedReason.ofText(detail)));
    }

    /** The inverse of {@link #reason}; null for any other reason. */
    public static @Nullable QuotaShortage ofReason(String reason) {
        return Restriction.ofReason(reason) instanceof QuotaShortage shortage ? shortage : null;
    }
}
