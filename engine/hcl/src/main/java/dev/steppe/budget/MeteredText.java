package dev.steppe.budget;

import java.io.Writer;

/** Builds a text, and charges each character to a {@link WorkBudget} before it is stored. */
public final class MeteredText extends Writer {
    private final WorkBudget budget;
    private final StringBuilder text = new StringBuilder();

    MeteredText(WorkBudget budget) {
        this.budget = budget;
    }

    @Override
    public MeteredText append(CharSequence part) {
        budget.spend(part.length());
        text.append(part);
        return this;
    }

    @Override
    public MeteredText append(char character) {
        budget.spend(1);
        text.append(character);
        return this;
    }

    @Override
    public void write(char[] characters, int offset, int count) {
        budget.spend(count);
        text.append(characters, offset, count);
    }

    @Override
    public void flush() {
        // Nothing is buffered.
    }

    @Override
    public void close() {
        // The text stays readable.
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
