package dev.steppe.jobspec;

import dev.steppe.jobspec.Json.Place;
import java.util.ArrayList;
import java.util.List;

/**
 * The problems found in one document, in reading order. Owned by the thread that reads.
 *
 * <p>A lenient reading accepts what a server has stored: unknown fields are ignored, and times may be finer than a
 * millisecond. A strict reading is for documents that a person wrote.
 */
public final class Problems {
    private static final int MAX = 100;

    private final boolean forgiving;
    private final List<DocumentProblem> found = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private Problems(boolean forgiving) {
        this.forgiving = forgiving;
    }

    /** Strict, for documents that a person wrote. */
    static Problems strict() {
        return new Problems(false);
    }

    /** Lenient, for documents that a server stored. */
    public static Problems forgiving() {
        return new Problems(true);
    }

    /** Whether unknown fields are ignored. */
    boolean isForgiving() {
        return forgiving;
    }

    /** Records the problem {@code field} {@code violation} at {@code place}; only the first 100 are kept. */
    void add(String field, Place place, String violation) {
        if (found.size() < MAX) {
            found.add(DocumentProblem.at(field, place, violation));
        }
    }

    /** Records that {@code field} is neither used nor kept; only the first 100 warnings are kept. */
    void dropped(String field, String reason) {
        if (warnings.size() < MAX) {
            warnings.add(field + " has no effect: " + reason);
        }
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    public List<DocumentProblem> found() {
        return List.copyOf(found);
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }
}
