package dev.steppe.pattern;

/**
 * Estimates the compiled size of a pattern. The compiler expands counted repetitions, so
 * {@code ((a{1000}){1000}){1000}} would take gigabytes.
 */
final class PatternLength {
    private PatternLength() {}

    /** Length of the pattern with {@code x{3}} expanded to {@code xxx}; may be slightly too high, never too low. */
    static long of(String pattern) {
        long[] before = new long[pattern.length() + 1]; // for each open group, the length before it
        int depth = 0;
        long sum = 0;
        long last = 0; // the part of the sum that a repetition would repeat
        int at = 0;
        while (at < pattern.length()) {
            int end = elementEnd(pattern, at);
            char c = pattern.charAt(at);
            if (isNothing(pattern, at, end)) {
                sum++;
            } else if (c == '(') {
                before[depth++] = sum;
                sum = 2;
                last = 0;
            } else if (c == ')' && depth > 0) {
                last = sum;
                sum += before[--depth];
            } else if (c == '{' && end > at + 1) {
                long times = Math.max(1, timesMax(pattern, at, end));
                sum = Math.min(sum + last * (times - 1), Integer.MAX_VALUE);
                last = Math.min(last * times, Integer.MAX_VALUE);
            } else {
                boolean isSuffix = c == '*' || c == '+' || c == '?';
                last = isSuffix ? last + 1 : end - at;
                sum += isSuffix ? 1 : end - at;
            }
            at = end;
        }
        while (depth > 0) {
            sum += before[--depth];
        }
        return sum;
    }

    /** End of the character, escape, quoted text, class or repetition that starts at {@code at}. */
    private static int elementEnd(String pattern, int at) {
        int end = at + 1;
        switch (pattern.charAt(at)) {
            case '\\' -> {
                if (pattern.startsWith("\\Q", at)) {
                    int close = pattern.indexOf("\\E", at);
                    end = close < 0 ? pattern.length() : close + 2;
                } else {
                    end = signEnd(pattern, at);
                }
            }
            case '[' -> end = classEnd(pattern, at);
            case '{' -> end = repetitionEnd(pattern, at);
            case '(' -> end = flagsEnd(pattern, at);
            default -> {}
        }
        return end <= at ? at + 1 : Math.min(end, pattern.length());
    }

    /** Whether the element matches no character itself, so that a repetition after it repeats the element before it. */
    private static boolean isNothing(String pattern, int at, int end) {
        return pattern.startsWith("\\Q\\E", at) || (pattern.charAt(at) == '(' && end > at + 1);
    }

    /** End of flags such as {@code (?i)}; any other group is read character by character. */
    private static int flagsEnd(String pattern, int at) {
        int end = at + 2;
        while (end < pattern.length() && "imsU-".indexOf(pattern.charAt(end)) >= 0) {
            end++;
        }
        return pattern.startsWith("(?", at) && pattern.startsWith(")", end) ? end + 1 : at + 1;
    }

    /**
     * Brackets and repetitions inside a class are literal; finding the end of the class requires reading its ranges.
     */
    private static int classEnd(String pattern, int at) {
        int end = pattern.startsWith("^", at + 1) ? at + 2 : at + 1;
        boolean isFirst = true;
        while (end < pattern.length() && (isFirst || pattern.charAt(end) != ']')) {
            int named = pattern.startsWith("[:", end) ? pattern.indexOf(":]", end + 2) : -1;
            end = named >= 0 ? named + 2 : rangeEnd(pattern, end);
            isFirst = false;
        }
        return end + 1;
    }

    /** End of the character at {@code at}, or of the range that it begins. */
    private static int rangeEnd(String pattern, int at) {
        int end = signEnd(pattern, at);
        boolean isSet = pattern.charAt(at) == '\\' && end > at + 1 && "dDsSwWpP".indexOf(pattern.charAt(at + 1)) >= 0;
        boolean isRange = !isSet && pattern.startsWith("-", end) && !pattern.startsWith("-]", end);
        return isRange && end + 1 < pattern.length() ? signEnd(pattern, end + 1) : end;
    }

    /** End of a character that may be escaped, such as {@code \x{1F600}} or {@code \p{Greek}}. */
    private static int signEnd(String pattern, int at) {
        if (pattern.charAt(at) != '\\' || at + 1 == pattern.length()) {
            return at + 1;
        }
        int close = pattern.startsWith("{", at + 2) && "pPx".indexOf(pattern.charAt(at + 1)) >= 0
                ? pattern.indexOf('}', at)
                : -1;
        return close < 0 ? at + 2 : close + 1;
    }

    /** End of {@code {3}}, {@code {3,}} or {@code {3,5}}; any other brace is a literal character. */
    private static int repetitionEnd(String pattern, int at) {
        int end = digitsEnd(pattern, at + 1);
        if (end > at + 1 && pattern.startsWith(",", end)) {
            end = digitsEnd(pattern, end + 1);
        }
        return end > at + 1 && pattern.startsWith("}", end) ? end + 1 : at + 1;
    }

    /** The greatest number in {@code {2,5}}; 1 if there is none. */
    private static long timesMax(String pattern, int from, int end) {
        long most = 1;
        for (int at = from + 1; at < end; at++) {
            int digitsEnd = digitsEnd(pattern, at);
            if (digitsEnd > at) {
                most = digitsEnd - at > 4
                        ? Integer.MAX_VALUE
                        : Math.max(most, Long.parseLong(pattern.substring(at, digitsEnd)));
                at = digitsEnd;
            }
        }
        return most;
    }

    private static int digitsEnd(String pattern, int from) {
        int end = from;
        while (end < pattern.length() && pattern.charAt(end) >= '0' && pattern.charAt(end) <= '9') {
            end++;
        }
        return end;
    }
}
