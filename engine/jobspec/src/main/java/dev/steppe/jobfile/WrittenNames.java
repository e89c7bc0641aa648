package dev.steppe.jobfile;

import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.Place;
import dev.steppe.jobspec.DocumentProblem;
import dev.steppe.jobspec.JobBlocks;
import dev.steppe.jobspec.Json;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a job file writes the members of the JSON document that was made of it, so that problems of the document are
 * reported in the words of the file.
 */
final class WrittenNames {
    /** By object, not by value: equal values stand in several places. */
    private final IdentityHashMap<Json, String> paths = new IdentityHashMap<>();

    /** {@code value} comes from the attribute or block {@code path}. */
    void put(Json value, String path) {
        paths.put(value, path);
    }

    /** A name of a user inside a message: at most 100 characters, without control characters. */
    static String printable(String name) {
        StringBuilder shown = new StringBuilder();
        name.codePoints().limit(100).forEach(one -> shown.appendCodePoint(Character.isISOControl(one) ? '?' : one));
        return shown.toString();
    }

    /** The problem of a {@code job} document as one of the {@code file} that it was made of. */
    HclProblem translated(String file, Json.Obj job, DocumentProblem problem) {
        Json at = job;
        String path = "";
        List<String> missing = new ArrayList<>();
        for (String step : problem.field().split("[.\\[]", -1)) {
            Json next = missing.isEmpty() ? step(at, step) : null;
            if (next == null) {
                missing.add(step);
            } else {
                at = next;
                // The reader adds a few fields to the job itself, such as the id from the label.
                path = paths.getOrDefault(next, path.isEmpty() ? JobBlocks.WRITTEN.getOrDefault(step, "") : path);
            }
        }
        StringBuilder subject = new StringBuilder(path);
        for (String step : missing) {
            if (!step.isEmpty() && !step.endsWith("]")) {
                subject.append(subject.isEmpty() ? "" : ".").append(JobBlocks.WRITTEN.getOrDefault(step, step));
            }
        }
        String value = at instanceof Json.Text text && missing.isEmpty() ? text.value() : null;
        String sentence = (subject.isEmpty() ? "The job" : subject) + " " + inWordsOfFile(problem.breach(), value);
        return new HclProblem(file, new Place(problem.line(), problem.column()), sentence);
    }

    private static @Nullable Json step(Json at, String step) {
        if (at instanceof Json.Arr list && step.endsWith("]")) {
            int index = Integer.parseInt(step, 0, step.length() - 1, 10);
            return index < list.items().size() ? list.items().get(index) : null;
        }
        return at instanceof Json.Obj object ? object.member(step) : null;
    }

    /** Replaces names of members by those of attributes, but not in {@code value}, which the user wrote. */
    private static String inWordsOfFile(String breach, @Nullable String value) {
        if (value != null && !value.isEmpty() && breach.contains(value)) {
            int start = breach.indexOf(value);
            int end = start + value.length();
            return words(breach.substring(0, start)) + value + words(breach.substring(end));
        }
        return words(breach);
    }

    private static String words(String sentence) {
        StringBuilder words = new StringBuilder();
        int at = 0;
        while (at < sentence.length()) {
            int end = at;
            while (end < sentence.length() && Character.isLetter(sentence.charAt(end))) {
                end++;
            }
            String word = sentence.substring(at, end);
            words.append(JobBlocks.WRITTEN.getOrDefault(word, word));
            if (end < sentence.length()) {
                words.append(sentence.charAt(end++));
            }
            at = end;
        }
        return words.toString();
    }
}
