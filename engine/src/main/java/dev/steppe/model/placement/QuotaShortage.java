package dev.steppe.model.placement;

import org.jspecify.annotations.Nullable;

/**
 * A limit of a quota that one more allocation would exceed.
 *
 * @param detail such as {@code memory exhausted (1200 needed > 1000 limit)}
 */
public record QuotaShortage(String quota, String detail) implements Restriction {
    private static final String PREFIX = "quota ";
    private static final String SEPARATOR = ": ";

    /** How a {@link GroupFailure} stores the shortage. */
    @Override
    public String reason() {
        return PREFIX + quota + SEPARATOR + detail;
    }

    /** The inverse of {@link #reason}; null for any other reason. */
    public static @Nullable QuotaShortage ofReason(String reason) {
        int end = reason.startsWith(PREFIX) ? reason.indexOf(SEPARATOR) : -1;
        return end < 0
                ? null
                : new QuotaShortage(reason.substring(PREFIX.length(), end), reason.substring(end + SEPARATOR.length()));
    }
}
