package dev.steppe.model.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Collects the problems of one job in the order in which they are found, and checks the rules for texts and names. */
final class JobProblems {
    private static final int PROBLEMS_MAX = 100;
    private static final String HALF_A_PAIR = "has half of a surrogate pair; it must be well-formed Unicode";

    private final List<JobProblem> problems = new ArrayList<>();
    private final JobRules.Bounds bounds;
    private long textBytes;

    JobProblems(JobRules.Bounds bounds) {
        this.bounds = bounds;
    }

    /** Whether the job is checked within {@link JobRules.Bounds#WIDE}. */
    boolean isWide() {
        return bounds != JobRules.Bounds.NARROW;
    }

    /** The first 100 problems found. */
    List<JobProblem> problems() {
        return List.copyOf(problems);
    }

    /** Sum of the bytes of all texts seen so far. */
    long textBytes() {
        return textBytes;
    }

    /** Adds the problem whose message is {@code field} followed by {@code violation}. */
    void add(FieldPath field, String violation) {
        if (problems.size() < PROBLEMS_MAX) {
            String written = field.toString();
            problems.add(new JobProblem(written, written + " " + violation));
        }
    }

    /** Checks that a number lies in {@code [min, max]}. */
    void range(FieldPath field, long value, long min, long max) {
        if (value < min || value > max) {
            String wanted = max == Long.MAX_VALUE ? min + " or more" : min + " to " + max;
            add(field, "is " + value + "; it must be " + wanted);
        }
    }

    /** Checks that a list has at most {@code max} entries. */
    void length(FieldPath field, int count, int max) {
        if (count > max) {
            add(field, "has " + count + " entries; it may have at most " + max);
        }
    }

    /** Checks a name: 1 to 128 characters that its kind allows. */
    void name(FieldPath field, String name, NameKind kind) {
        textBytes += name.length();
        if (name.isEmpty()) {
            add(field, "is empty; give it a name");
        } else if (name.length() > JobRules.NAME_MAX_CHARS) {
            add(field, "has " + name.length() + " characters; it may have at most " + JobRules.NAME_MAX_CHARS);
        } else {
            for (int i = 0; i < name.length(); i++) {
                char character = name.charAt(i);
                if (!kind.allows(character, bounds)) {
                    add(field, "has " + shown(character) + " at character " + (i + 1) + "; " + kind.advice(bounds));
                    return;
                }
            }
            if (utf8Bytes(name) < 0) {
                add(field, HALF_A_PAIR);
            }
        }
    }

    /** Checks that the name at {@code at} is not in {@code names}, and adds it. */
    void unique(Set<String> names, FieldPath at, String name, NameKind kind) {
        name(at.field("Name"), name, kind);
        if (!names.add(name)) {
            add(at.field("Name"), "is '" + name + "' for the second time; names must differ");
        }
    }

    /** Checks free text: well-formed, at most 64 KiB in UTF-8. */
    void text(FieldPath field, String text) {
        text(field, text, JobRules.TEXT_MAX_BYTES);
    }

    private void text(FieldPath field, String text, int maxBytes) {
        long bytes = utf8Bytes(text);
        if (bytes < 0) {
            add(field, HALF_A_PAIR);
            return;
        }
        textBytes += bytes;
        if (bytes > maxBytes) {
            add(field, "has " + bytes + " bytes; it may have at most " + maxBytes);
        }
    }

    /** Checks a map of texts: at most 1,024 entries, no empty key. */
    void texts(FieldPath field, SortedMap<String, String> texts) {
        if (texts.isEmpty()) {
            return;
        }
        length(field, texts.size(), JobRules.MAP_ENTRIES_MAX);
        for (Map.Entry<String, String> entry : texts.entrySet()) {
            if (entry.getKey().isEmpty()) {
                add(field, "has an empty key; remove it");
            }
            text(field, entry.getKey());
            boolean isList = bounds == JobRules.Bounds.WIDEST
                    && (entry.getKey().equals(Dependency.SUCCESS.metaKey())
                            || entry.getKey().equals(Dependency.END.metaKey()));
            text(field, entry.getValue(), isList ? JobRules.TEXTS_MAX_BYTES : JobRules.TEXT_MAX_BYTES);
        }
    }

    /** Counts the bytes of unread fields. */
    void opaque(Opaque opaque) {
        textBytes += opaque.lengthBytes();
    }

    /** Printable ASCII as it is, any other character as its code point. */
    private static String shown(char c) {
        return c > ' ' && c < 0x7f ? "'" + c + "'" : "U+" + hex4(c);
    }

    private static String hex4(char c) {
        String digits = Integer.toHexString(c);
        return "0".repeat(4 - digits.length()) + digits;
    }

    /** Length in UTF-8; -1 if there is an unpaired surrogate. */
    private static long utf8Bytes(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes += 1;
            } else if (c < 0x800) {
                bytes += 2;
            } else if (!Character.isSurrogate(c)) {
                bytes += 3;
            } else if (i + 1 < text.length() && Character.isSurrogatePair(c, text.charAt(i + 1))) {
                bytes += 4;
                i++;
            } else {
                return -1;
            }
        }
        return bytes;
    }
}
