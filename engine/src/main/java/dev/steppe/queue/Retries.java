package dev.steppe.queue;

import java.util.LinkedHashSet;
import java.util.Set;

/** Candidates for which nothing can come free, in the order in which they try again. */
final class Retries {
    private final Set<Candidate> candidates = new LinkedHashSet<>();
    /** How many of the first candidates have not tried again since the latest change. */
    private int dueCount;

    void add(Candidate candidate) {
        candidates.add(candidate);
    }

    boolean contains(Candidate candidate) {
        return candidates.contains(candidate);
    }

    /** Returns whether it was there. */
    boolean remove(Candidate candidate) {
        return candidates.remove(candidate);
    }

    /** Makes all candidates due, since any of them may fit by now. */
    void onChange() {
        dueCount = candidates.size();
    }

    boolean hasDue() {
        return dueCount > 0 && !candidates.isEmpty();
    }

    /** Removes and returns the next one; only if one is due. */
    Candidate take() {
        Candidate first = candidates.iterator().next();
        dueCount = Math.min(dueCount, candidates.size()) - 1;
        candidates.remove(first);
        return first;
    }
}
