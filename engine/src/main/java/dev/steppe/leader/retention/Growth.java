package dev.steppe.leader.retention;

import dev.steppe.metrics.StateUsage;

/**
 * What a command would add to the state; {@link GrowthTable} estimates it.
 *
 * @param bytes an upper estimate; 0 if the command always passes
 * @param limit the size of the state up to which the command passes
 */
public record Growth(long bytes, Limit limit) {
    static final Growth NONE = new Growth(0, Limit.NEVER_REFUSED);

    /** The marks of the budget, from the lowest on ({@code engine/docs/operate/memory.md}). */
    public enum Limit {
        /** The mark for commands that add work. */
        NEW_WORK,
        /** The mark for a change to running work, or to a setting. */
        CHANGE,
        /** The mark for commands that running work or its operator needs, but can do without for a while. */
        UPKEEP,
        /** The mark for commands that are refused only because the heap would run out next. */
        LAST,
        /** No mark: for a report, which {@link ReportTrimmer} has fitted into the state. */
        NEVER_REFUSED;

        /** The largest size of the state after such a command. */
        public long markOf(long budgetBytes) {
            return switch (this) {
                case NEW_WORK -> StateUsage.admissionMarkOf(budgetBytes);
                case CHANGE -> budgetBytes;
                case UPKEEP -> StateUsage.upkeepMarkOf(budgetBytes);
                case LAST -> StateUsage.lastMarkOf(budgetBytes);
                case NEVER_REFUSED -> Long.MAX_VALUE;
            };
        }
    }

    /** A growth of {@code bytes}. A command that frees room, or adds nothing, passes every limit. */
    static Growth of(long bytes, Limit limit) {
        return bytes > 0 ? new Growth(bytes, limit) : NONE;
    }

    /** The sum of two growths in one command, which gets the lower of their limits. */
    Growth plus(Growth other) {
        return other.bytes == 0
                ? this
                : new Growth(bytes + other.bytes, limit.compareTo(other.limit) <= 0 ? limit : other.limit);
    }
}
