package dev.steppe.jobfile;

import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.Place;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The problems found in one job file and its files of variables. */
final class Findings {
    private static final int MAX = 100;
    /** Shorter values are not hidden: they would be found in other words. */
    private static final int SECRET_MIN_CHARS = 4;

    private static final int SECRETS_MAX = 500;
    private static final int MESSAGE_MAX_CHARS = 2_000;
    /** Messages that are searched for secrets; a dynamic block can repeat a problem very often. */
    private static final int SEARCHES_MAX = 1_000;

    private final String file;
    private final List<HclProblem> found = new ArrayList<>();
    private final Set<String> secrets = new LinkedHashSet<>();
    private int searchCount;

    /** @param file as the user named it */
    Findings(String file) {
        this.file = file;
    }

    /** Records a problem of the job file; only the first 100 are kept. */
    void add(Place place, String message) {
        add(new HclProblem(file, place, message));
    }

    void add(HclFault fault) {
        add(HclProblem.of(file, fault));
    }

    void add(HclProblem problem) {
        if (isFull() || (!secrets.isEmpty() && ++searchCount > SEARCHES_MAX)) {
            return;
        }
        HclProblem shown = new HclProblem(problem.file(), problem.place(), withoutSecrets(problem.message()));
        if (!found.contains(shown)) {
            found.add(shown);
        }
    }

    /** Marks all secrets before it replaces any, since a secret may be a part of the replacement. */
    private String withoutSecrets(String whole) {
        if (secrets.size() > SECRETS_MAX) {
            return "The message is withheld, since the file has more than " + SECRETS_MAX + " sensitive values";
        }
        int length = Math.min(whole.length(), MESSAGE_MAX_CHARS);
        BitSet hidden = new BitSet();
        for (String secret : secrets) {
            for (int at = 0; at < length; at++) {
                if (whole.startsWith(secret, at)) {
                    hidden.set(at, at + secret.length());
                    at += secret.length() - 1;
                }
            }
        }
        StringBuilder shown = new StringBuilder();
        for (int at = 0; at < length; at++) {
            if (!hidden.get(at)) {
                shown.append(whole.charAt(at));
            } else if (at == 0 || !hidden.get(at - 1)) {
                shown.append("(sensitive)");
            }
        }
        return length < whole.length() ? shown + "…" : shown.toString();
    }

    /** Keeps the value of a sensitive variable out of all messages. */
    void hide(String secret) {
        if (secret.length() >= SECRET_MIN_CHARS) {
            secrets.add(secret);
        }
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** Whether {@code place} of the job file has a problem already. A computed block has the same place each time. */
    boolean has(Place place) {
        return found.stream()
                .anyMatch(problem ->
                        problem.place().equals(place) && problem.file().equals(file));
    }

    /** Whether further problems would not be kept, so that looking for them is in vain. */
    boolean isFull() {
        return found.size() == MAX;
    }

    /** All problems, those of other files first, then in the order of the job file. */
    List<HclProblem> inOrder() {
        List<HclProblem> ordered = new ArrayList<>(found);
        ordered.sort(Comparator.comparing((HclProblem problem) -> problem.file().equals(file))
                .thenComparingInt(problem -> problem.place().line())
                .thenComparingInt(problem -> problem.place().column()));
        return ordered;
    }
}
