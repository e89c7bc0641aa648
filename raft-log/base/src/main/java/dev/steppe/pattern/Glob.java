package dev.steppe.pattern;

/** Patterns in which {@code *} matches any text, including none; every other character matches itself. */
public final class Glob {
    private Glob() {}

    /**
     * Whether all of {@code text} matches. Time is at most the product of both lengths. After a mismatch only the last
     * star is extended by one character, which is sufficient because earlier stars matched as little as possible.
     */
    public static boolean matches(String pattern, String text) {
        int at = 0;
        int star = -1;
        int starAt = 0;
        int next = 0;
        while (at < text.length()) {
            if (next < pattern.length() && pattern.charAt(next) == '*') {
                star = next++;
                starAt = at;
            } else if (next < pattern.length() && pattern.charAt(next) == text.charAt(at)) {
                next++;
                at++;
            } else if (star >= 0) {
                next = star + 1;
                at = ++starAt;
            } else {
                return false;
            }
        }
        while (next < pattern.length() && pattern.charAt(next) == '*') {
            next++;
        }
        return next == pattern.length();
    }
}
