package dev.steppe.feasible;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A version such as {@code 1.4}, {@code v2.0.0-beta1}, {@code 1.3.0+ent} or {@code 4.18.0-305.el8.x86_64}
 * ({@code engine/docs/jobs/constraints.md#versions}). Omitted segments are 0. Everything after a plus sign is ignored
 * in comparisons.
 *
 * @param segments as written, at least one
 * @param suffix the rest, split at the dots; may be empty
 * @param isPrerelease whether the suffix marks a version before the release, not a build of it
 */
record Version(List<Long> segments, List<String> suffix, boolean isPrerelease) {
    private static final int SEGMENT_DIGITS_MAX = 18;
    /** First words of a suffix that mark a version before the release. */
    private static final Set<String> BEFORE_RELEASE = Set.of(
            "alpha",
            "beta",
            "canary",
            "cr",
            "dev",
            "devel",
            "ea",
            "milestone",
            "next",
            "nightly",
            "pre",
            "preview",
            "prerelease",
            "rc",
            "snapshot",
            "unstable");
    /** Letters that mark a prerelease if they are directly after the segments and before a number: {@code 1.0b2}. */
    private static final String BEFORE_RELEASE_LETTERS = "abm";

    private static final String SEPARATORS = "-_.~";

    /**
     * Parses with the syntax of level 0, where every suffix is a prerelease; null if it is not a version.
     *
     * @param isStrict whether a prerelease needs a hyphen: {@code 1.0beta} is a version, but not a semantic version
     */
    static @Nullable Version parse(String text, boolean isStrict) {
        int end = segmentsEnd(text, start(text));
        List<Long> segments = segments(text, end);
        if (segments == null || text.startsWith(".", end)) {
            return null;
        }
        int plus = text.indexOf('+', end);
        int suffixEnd = plus < 0 ? text.length() : plus;
        if (plus >= 0 && parts(text.substring(plus + 1), "") == null) {
            return null;
        }
        if (end == suffixEnd) {
            return new Version(segments, List.of(), false);
        }
        boolean hasHyphen = text.charAt(end) == '-';
        List<String> suffix = parts(text.substring(hasHyphen ? end + 1 : end, suffixEnd), "");
        return suffix == null || (isStrict && !hasHyphen) ? null : new Version(segments, suffix, true);
    }

    /**
     * Parses a version in a bound: like {@link #parse}, but allows underscores, an empty part after the plus sign, and
     * a suffix that names a build.
     */
    static @Nullable Version ofBound(String text, boolean isStrict) {
        int end = segmentsEnd(text, start(text));
        List<Long> segments = segments(text, end);
        int plus = text.indexOf('+', end);
        String rest = text.substring(end, plus < 0 ? text.length() : plus);
        if (segments == null
                || (plus >= 0 && plus + 1 < text.length() && parts(text.substring(plus + 1), "_") == null)) {
            return null;
        }
        if (rest.isEmpty()) {
            return new Version(segments, List.of(), false);
        }
        boolean isSeparated = rest.charAt(0) == '-' || rest.charAt(0) == '_';
        List<String> suffix = parts(rest.substring(isSeparated ? 1 : 0), "_");
        return suffix == null || (isStrict && !isSeparated)
                ? null
                : new Version(segments, suffix, isBeforeRelease(rest));
    }

    /**
     * Parses a version that a machine reports: allows any suffix, and ignores text after a space, as in
     * {@code 10.0.17763.1 Build 17763.1}. Null if the text does not start with a version.
     */
    static @Nullable Version ofMachine(String text) {
        int end = segmentsEnd(text, start(text));
        List<Long> segments = segments(text, end);
        if (segments == null) {
            return null;
        }
        int suffixEnd = end;
        while (suffixEnd < text.length() && text.charAt(suffixEnd) > ' ' && text.charAt(suffixEnd) != '+') {
            suffixEnd++;
        }
        String rest = text.substring(end, suffixEnd);
        if (rest.isEmpty()) {
            return new Version(segments, List.of(), false);
        }
        int from = SEPARATORS.indexOf(rest.charAt(0)) >= 0 ? 1 : 0;
        if (from == rest.length() || !isLetterOrDigit(rest.charAt(from))) {
            return null;
        }
        List<String> suffix = new ArrayList<>();
        for (int dot = rest.indexOf('.', from); dot >= 0; dot = rest.indexOf('.', from)) {
            suffix.add(rest.substring(from, dot));
            from = dot + 1;
        }
        suffix.add(rest.substring(from));
        return new Version(segments, suffix, isBeforeRelease(rest));
    }

    private static int start(String text) {
        return text.startsWith("v") ? 1 : 0;
    }

    /** End of the dot-separated numbers that start at {@code from}. */
    private static int segmentsEnd(String text, int from) {
        int end = NumberPrefix.end(text, from);
        while (end > from && text.startsWith(".", end) && NumberPrefix.end(text, end + 1) > end + 1) {
            end = NumberPrefix.end(text, end + 1);
        }
        return end;
    }

    /** The numbers up to {@code end}; null if there is none or one is too long. */
    private static @Nullable List<Long> segments(String text, int end) {
        List<Long> segments = new ArrayList<>();
        for (int at = start(text); at < end; ) {
            int digitsEnd = NumberPrefix.end(text, at);
            if (digitsEnd - at > SEGMENT_DIGITS_MAX) {
                return null;
            }
            segments.add(Long.valueOf(text.substring(at, digitsEnd)));
            at = digitsEnd + 1;
        }
        return segments.isEmpty() ? null : segments;
    }

    /** The texts between the dots; null if one is empty or has a character that is not allowed. */
    private static @Nullable List<String> parts(String text, String moreSigns) {
        List<String> parts = new ArrayList<>();
        int from = 0;
        for (int at = 0; at <= text.length(); at++) {
            if (at == text.length() || text.charAt(at) == '.') {
                if (at == from) {
                    return null;
                }
                parts.add(text.substring(from, at));
                from = at + 1;
            } else if (!isOfPart(text.charAt(at)) && moreSigns.indexOf(text.charAt(at)) < 0) {
                return null;
            }
        }
        return parts;
    }

    private static boolean isOfPart(char c) {
        return isLetterOrDigit(c) || c == '-' || c == '~';
    }

    private static boolean isLetterOrDigit(char c) {
        return isDigit(c) || isLetter(c);
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    /** Whether the first word of a suffix marks a version before the release. */
    private static boolean isBeforeRelease(String suffix) {
        int from = 0;
        while (from < suffix.length() && !isLetter(suffix.charAt(from))) {
            from++;
        }
        int end = from;
        while (end < suffix.length() && isLetter(suffix.charAt(end))) {
            end++;
        }
        String word = suffix.substring(from, end).toLowerCase(Locale.ROOT);
        boolean isFirst = from == 0 || (from == 1 && !isDigit(suffix.charAt(0)));
        boolean isNumbered = end < suffix.length() && isDigit(suffix.charAt(end));
        return BEFORE_RELEASE.contains(word)
                || (word.length() == 1 && isFirst && isNumbered && BEFORE_RELEASE_LETTERS.contains(word));
    }

    boolean hasSuffix() {
        return !suffix.isEmpty();
    }

    /** The segment at {@code position}, from 0. */
    long segment(int position) {
        return position < segments.size() ? segments.get(position) : 0;
    }

    /** Compares the first {@code count} segments. */
    int compareSegments(Version other, int count) {
        for (int i = 0; i < count; i++) {
            int order = Long.compare(segment(i), other.segment(i));
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /**
     * Precedence of Semantic Versioning 2.0.0, section 11, for prereleases. Builds are compared only if the bound names
     * one: a build equals its release and any less specific build.
     */
    int compare(Version other) {
        int order = compareSegments(other, Math.max(segments.size(), other.segments.size()));
        if (order != 0 || suffix.equals(other.suffix)) {
            return order;
        }
        if (!other.hasSuffix()) {
            return isPrerelease ? -1 : 0;
        }
        if (!hasSuffix()) {
            return 1;
        }
        if (!isPrerelease && !other.isPrerelease && isDigit(suffix.get(0).charAt(0))) {
            return compareBuilds(String.join(".", suffix), String.join(".", other.suffix));
        }
        int common = Math.min(suffix.size(), other.suffix.size());
        for (int i = 0; i < common; i++) {
            order = comparePart(suffix.get(i), other.suffix.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(suffix.size(), other.suffix.size());
    }

    /** Compares numbers and words in order, up to the length of {@code bound}. */
    private static int compareBuilds(String build, String bound) {
        int at = 0;
        int boundAt = 0;
        while (true) {
            at = runStart(build, at);
            boundAt = runStart(bound, boundAt);
            if (boundAt == bound.length() || at == build.length()) {
                return boundAt == bound.length() ? 0 : -1;
            }
            int end = runEnd(build, at);
            int boundEnd = runEnd(bound, boundAt);
            int order = comparePart(build.substring(at, end), bound.substring(boundAt, boundEnd));
            if (order != 0) {
                return order;
            }
            at = end;
            boundAt = boundEnd;
        }
    }

    private static int runStart(String text, int from) {
        int start = from;
        while (start < text.length() && !isLetterOrDigit(text.charAt(start))) {
            start++;
        }
        return start;
    }

    /** End of the run of digits, or of letters, that starts at {@code from}. */
    private static int runEnd(String text, int from) {
        int end = from;
        while (end < text.length()
                && isLetterOrDigit(text.charAt(end))
                && isDigit(text.charAt(end)) == isDigit(text.charAt(from))) {
            end++;
        }
        return end;
    }

    /** Numbers are compared by value and come before words; words are compared as text. */
    private static int comparePart(String left, String right) {
        boolean isLeftNumber = NumberPrefix.end(left, 0) == left.length();
        boolean isRightNumber = NumberPrefix.end(right, 0) == right.length();
        if (isLeftNumber != isRightNumber) {
            return isLeftNumber ? -1 : 1;
        }
        if (!isLeftNumber) {
            return left.compareTo(right);
        }
        String leftDigits = withoutZeros(left);
        String rightDigits = withoutZeros(right);
        int order = Integer.compare(leftDigits.length(), rightDigits.length());
        return order != 0 ? order : leftDigits.compareTo(rightDigits);
    }

    private static String withoutZeros(String digits) {
        int from = 0;
        while (from < digits.length() && digits.charAt(from) == '0') {
            from++;
        }
        return digits.substring(from);
    }
}
