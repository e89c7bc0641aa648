package dev.steppe.hcl;

/** Text of a user inside a message. */
final class Excerpt {
    private static final int MAX_CHARS = 200;

    private Excerpt() {}

    /** At most 200 characters, with control characters replaced by {@code ?}. */
    static String of(String text) {
        int end = Math.min(text.length(), MAX_CHARS);
        StringBuilder shown = new StringBuilder(end + 1);
        for (int i = 0; i < end; i++) {
            shown.append(Character.isISOControl(text.charAt(i)) ? '?' : text.charAt(i));
        }
        return shown.append(end < text.length() ? "…" : "").toString();
    }

    /** The value as a user would write it, if it is a simple one; else its kind. */
    static String of(HclValue value) {
        if (value instanceof HclValue.Text text) {
            return '"' + of(text.value()) + '"';
        }
        return value instanceof HclValue.Num number ? of(Conversion.digits(number)) : value.kind();
    }
}
