package dev.steppe.agent.config;

import java.util.Locale;

/** Sizes as operators write them, such as {@code 100GB} or {@code 1.5 GiB}. */
public final class ByteSize {
    /** What a message says of a text that is no size. */
    public static final String VIOLATION = "must be a size such as 500MB or 2GiB";

    private static final String PREFIXES = "kmgt";

    private ByteSize() {}

    /** The bytes; negative if {@code written} is no size. */
    public static long parse(String written) {
        String text = written.toLowerCase(Locale.ROOT);
        text = text.endsWith("b") ? text.substring(0, text.length() - 1) : text;
        boolean isBinary = text.endsWith("i");
        text = isBinary ? text.substring(0, text.length() - 1) : text;
        int power = text.isEmpty() ? 0 : PREFIXES.indexOf(text.charAt(text.length() - 1)) + 1;
        double count = DiskSettings.number(power == 0 ? text : text.substring(0, text.length() - 1));
        return count < 0 ? -1 : (long) (count * Math.pow(isBinary ? 1_024 : 1_000, power));
    }
}
