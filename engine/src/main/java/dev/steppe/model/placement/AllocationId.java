package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import java.util.HexFormat;
import java.util.UUID;

/**
 * Identity of an allocation. Derived from the term of the leader that proposed the plan, the sequence of the plan in
 * that term, and the row in the plan: every replica derives the same id, and ids are unique. Each leader begins its
 * sequence at a random number, so that ids also differ from those of a history that was lost.
 *
 * @param term term of the leader, 1 and up
 * @param sequence plan sequence (44 bits) and row (20 bits)
 */
public record AllocationId(long term, long sequence) implements Comparable<AllocationId> {
    private static final int ROW_BITS = 20;

    /** Rows in one plan: less than 2^20. */
    public static final int ROWS_MAX = 1 << ROW_BITS;

    /** The id of row {@code row} of plan {@code planSequence} in {@code term}. */
    public static AllocationId of(long term, long planSequence, int row) {
        if (row < 0 || row >= ROWS_MAX) {
            throw Invariant.broken("row of a plan out of range: row", row);
        }
        return new AllocationId(term, planSequence << ROW_BITS | row);
    }

    /** The id that {@link #toString} has written; refuses other text with an {@link IllegalArgumentException}. */
    public static AllocationId parse(String text) {
        String digits = text.replace("-", "");
        if (digits.length() != 32) {
            throw new IllegalArgumentException(text + " is not the id of an allocation");
        }
        return new AllocationId(
                HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    /** How many ids follow this one before the first of the next plan; 0 unless it is of {@code currentTerm}. */
    @Internal
    public int laterCountIn(long currentTerm) {
        return term == currentTerm ? ROWS_MAX - 1 - (int) (sequence & (ROWS_MAX - 1)) : 0;
    }

    @Override
    public int compareTo(AllocationId other) {
        return term == other.term ? Long.compare(sequence, other.sequence) : Long.compare(term, other.term);
    }

    /** Formats as a UUID: 8-4-4-4-12 hexadecimal digits. */
    @Override
    public String toString() {
        return new UUID(term, sequence).toString();
    }
}
