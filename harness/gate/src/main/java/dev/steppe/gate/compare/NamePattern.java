package dev.steppe.gate.compare;

/** A name in which {@code *} stands for any characters. Matching takes at most the product of both lengths. */
final class NamePattern {
    private NamePattern() {}

    /** Whether the whole of {@code name} matches. */
    static boolean matches(String pattern, String name) {
        int at = 0;
        int nameAt = 0;
        int starAt = -1;
        int resumeAt = 0;
        while (nameAt < name.length()) {
            if (at < pattern.length() && pattern.charAt(at) == '*') {
                starAt = at++;
                resumeAt = nameAt;
            } else if (at < pattern.length() && pattern.charAt(at) == name.charAt(nameAt)) {
                at++;
                nameAt++;
            } else if (starAt >= 0) {
                at = starAt + 1;
                nameAt = ++resumeAt;
            } else {
                return false;
            }
        }
        while (at < pattern.length() && pattern.charAt(at) == '*') {
            at++;
        }
        return at == pattern.length();
    }
}
