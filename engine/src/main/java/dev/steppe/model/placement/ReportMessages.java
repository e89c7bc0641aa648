package dev.steppe.model.placement;

import dev.steppe.base.Internal;

/**
 * The stored forms of a report's message. A state that is short of room keeps only the beginning of a message, or a
 * note in its place ({@code engine/docs/operate/memory.md#reports}).
 */
@Internal
public final class ReportMessages {
    /** Below level 5 a message is a key-value row, whose key is this and the id of the allocation. */
    public static final String KEY_PREFIX = "report-message/";

    /** Stands for a message for which the state had no room. */
    public static final String DROPPED = "[dropped to save memory]";

    private static final String CUT = " [cut to save memory]";
    private static final int KEPT_CHARS = 160;

    private ReportMessages() {}

    /** The beginning of a long message with a note; a short one as it is. */
    public static String shortened(String message) {
        if (message.length() <= KEPT_CHARS + CUT.length()) {
            return message;
        }
        int end = Character.isHighSurrogate(message.charAt(KEPT_CHARS - 1)) ? KEPT_CHARS - 1 : KEPT_CHARS;
        return message.substring(0, end) + CUT;
    }

    /** Whether {@code stored} is the message, or its shortened form. */
    public static boolean isStoredAs(String message, String stored) {
        return stored.equals(message) || (stored.endsWith(CUT) && stored.equals(shortened(message)));
    }
}
