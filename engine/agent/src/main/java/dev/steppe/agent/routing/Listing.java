package dev.steppe.agent.routing;

import dev.steppe.agent.filter.Filter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.state.Found;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes a list of rows: filtered, in pages, in either direction. A page ends with a token that is the place of the
 * next row; the row itself may be gone when the next page is read.
 *
 * @param schema describes what a filter can refer to
 * @param place the place of a row in the order of the list, as a text that sorts like it
 * @param row writes the row of the list
 * @param whole writes everything that a filter can refer to
 */
public record Listing<T>(Object schema, Function<T, String> place, Function<T, ?> row, Function<T, ?> whole) {
    /** Whose row is also all that a filter can refer to. */
    public static <T> Listing<T> of(Object schema, Function<T, String> place, Function<T, ?> row) {
        return new Listing<>(schema, place, row, row);
    }

    /** A number as a text that sorts like it. */
    public static String place(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    /**
     * Writes {@code rows}, which are in the order of the list, as the request wants them. Goes no further than to the
     * end of the page.
     */
    public Found.Body write(Stream<T> rows, Query query) {
        return write(rows, query, JsonList.MAX_BYTES);
    }

    /** A page ends early at {@code maxBytes}. A request without pages is refused then: it expects every row. */
    Found.Body write(Stream<T> rows, Query query, long maxBytes) {
        String filter = query.text("filter");
        Predicate<Object> wanted = Filter.of(filter, schema);
        long perPage =
                query.number("per_page", Long.MAX_VALUE, "Expect a number for `per_page` query string parameter");
        perPage = perPage == 0 ? Long.MAX_VALUE : perPage;
        String from = query.text("next_token");
        boolean isReversed = query.flag("reverse");
        JsonList page = new JsonList(query, maxBytes);
        for (T one : (Iterable<T>) (isReversed ? reversed(rows) : rows)::iterator) {
            int order = from.isEmpty() ? 0 : place.apply(one).compareTo(from);
            boolean isBefore = isReversed ? order > 0 : order < 0;
            if (!isBefore && (filter.isBlank() || wanted.test(whole.apply(one)))) {
                if (page.size() == perPage || !page.offer(row.apply(one))) {
                    if (perPage == Long.MAX_VALUE) {
                        throw page.tooLarge();
                    }
                    return new Found.Body(page.json(), place.apply(one));
                }
            }
        }
        return new Found.Body(page.json(), "");
    }

    private static <T> Stream<T> reversed(Stream<T> rows) {
        List<T> all = new ArrayList<>(rows.toList());
        Collections.reverse(all);
        return all.stream();
    }
}
