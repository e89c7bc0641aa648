package dev.steppe.budget;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/** The steps that one evaluation may take. A step is about the cost of reading or writing one character. */
public final class WorkBudget {
    /** The steps of making a value and keeping it in a list or map. */
    public static final int VALUE_STEPS = 16;
    /** Characters that a search compares in one step. */
    private static final int COMPARISONS_PER_STEP = 64;

    private final long stepsMax;
    private long spentSteps;

    /** A budget of {@code stepsMax} steps. */
    public WorkBudget(long stepsMax) {
        this.stepsMax = stepsMax;
    }

    /** The budget is used up. Unchecked, so that it passes through the libraries that read or write for us. */
    public static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Exhausted() {
            super(null, null, false, false);
        }
    }

    /** Counts work that is about to be done. Once it has thrown {@link Exhausted}, it always does. */
    public void spend(long steps) {
        spentSteps = Math.min(stepsMax + 1, spentSteps + Math.min(steps, stepsMax + 1));
        if (spentSteps > stepsMax) {
            throw new Exhausted();
        }
    }

    /** The steps so far; one more than the budget once that is exhausted. */
    public long spentSteps() {
        return spentSteps;
    }

    /** Counts a search for {@code part}, which may compare all of it at every position of {@code text}. */
    public void spendOnSearch(String text, String part) {
        spend((long) text.length() * part.length() / COMPARISONS_PER_STEP);
    }

    /** An empty text whose characters are counted as they are appended. */
    public MeteredText newText() {
        return new MeteredText(this);
    }

    /** An empty list whose elements are counted as they are added. */
    public <T> List<T> newList() {
        List<T> elements = new ArrayList<>();
        return new AbstractList<>() {
            @Override
            public void add(int index, T element) {
                spend(VALUE_STEPS);
                elements.add(index, element);
            }

            @Override
            public T get(int index) {
                return elements.get(index);
            }

            @Override
            public int size() {
                return elements.size();
            }
        };
    }

    /** The parts of {@code text} between {@code separator}, which is not empty; also the empty parts. */
    public List<String> split(String text, String separator) {
        spendOnSearch(text, separator);
        List<String> parts = newList();
        int start = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
            parts.add(text.substring(start, end));
            start = end + separator.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    /** As {@link String#join}. */
    public String join(String separator, List<String> parts) {
        MeteredText joined = newText();
        for (int i = 0; i < parts.size(); i++) {
            joined.append(i == 0 ? "" : separator).append(parts.get(i));
        }
        return joined.toString();
    }

    /** As {@link String#replace}, but an empty {@code old} is not found inside a surrogate pair. */
    public String replace(String text, String old, String replacement) {
        if (!old.isEmpty()) {
            return join(replacement, split(text, old));
        }
        MeteredText replaced = newText().append(replacement);
        text.codePoints()
                .forEach(code -> replaced.append(Character.toString(code)).append(replacement));
        return replaced.toString();
    }
}
