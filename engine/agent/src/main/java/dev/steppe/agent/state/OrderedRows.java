package dev.steppe.agent.state;

import static dev.steppe.state.StateContent.NONE;

import dev.steppe.agent.http.Query;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Searches a table by bisection: rows are stored in the order of their ids, which is that of their creation.
 *
 * @param rowFrom the first ordinal with a row from the given one on, or {@code NONE}
 */
public record OrderedRows(IntUnaryOperator rowFrom) {
    /** The ordinal of the first row that {@code isReached} accepts, as it does all later ones; {@code NONE} if none. */
    int first(IntPredicate isReached) {
        return rowFrom.applyAsInt(afterLastBefore(isReached));
    }

    /** One more than the ordinal of the last row that {@code isReached} does not accept; 0 if there is none. */
    public int afterLastBefore(IntPredicate isReached) {
        int low = 0;
        int high = Integer.MAX_VALUE;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int row = rowFrom.applyAsInt(middle);
            if (row == NONE || isReached.test(row)) {
                high = middle;
            } else {
                low = row + 1;
            }
        }
        return low;
    }

    /** All ordinals, ascending. */
    public IntStream all() {
        return from(rowFrom.applyAsInt(0));
    }

    private IntStream from(int first) {
        return IntStream.iterate(first, at -> at != NONE, at -> rowFrom.applyAsInt(at + 1));
    }

    /** The ordinals in the direction of a request for a list, from its token on; {@code place} is that of a row. */
    public IntStream fromToken(Query query, IntFunction<String> place) {
        String token = query.text("next_token");
        if (!query.flag("reverse")) {
            return token.isEmpty() ? all() : from(first(at -> place.apply(at).compareTo(token) >= 0));
        }
        int last = afterLastBefore(at -> !token.isEmpty() && place.apply(at).compareTo(token) > 0) - 1;
        return IntStream.iterate(last, at -> at >= 0, this::before);
    }

    private int before(int ordinal) {
        boolean isAdjacent = ordinal > 0 && rowFrom.applyAsInt(ordinal - 1) == ordinal - 1;
        return isAdjacent ? ordinal - 1 : afterLastBefore(at -> at >= ordinal) - 1;
    }
}
