package dev.steppe.agent.routing;

import dev.steppe.agent.filter.Filter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.state.Found;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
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
 * @param fields writes at least those fields of a row that a filter names
 */
public record Listing<T>(
        Class<?> schema, Function<T, String> place, Function<T, ?> row, Function<Set<String>, Function<T, ?>> fields) {
    /** Whose row is also all that a filter can refer to. */
    public static <T> Listing<T> of(Class<?> schema, Function<T, String> place, Function<T, ?> row) {
        return new Listing<>(schema, place, row, names -> row);
    }

    /** A number as a text that sorts like it. */
    public static String place(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    /** Writes {@code rows}, which are in the order of the list, as the request wants them. */
    public Found.Body write(Stream<T> rows, Query query) {
        return write(rows, query, JsonList.PAGE_MAX_BYTES);
    }

    Found.Body write(Stream<T> rows, Query query, long pageMaxBytes) {
        String from = query.text("next_token");
        boolean isReversed = query.flag("reverse");
        Stream<T> ordered = isReversed ? reversed(rows) : rows;
        Comparator<String> order = isReversed ? Comparator.reverseOrder() : Comparator.naturalOrder();
        Predicate<T> isPassed = item -> !from.isEmpty() && order.compare(place.apply(item), from) < 0;
        return writeFromToken(ordered.filter(isPassed.negate()), query, pageMaxBytes);
    }

    /**
     * The same for rows that an index delivers in the direction of the request, from its token on. Reads them no
     * further than to the end of the page.
     */
    public Found.Body writeFromToken(Stream<T> rows, Query query) {
        return writeFromToken(rows, query, JsonList.PAGE_MAX_BYTES);
    }

    private Found.Body writeFromToken(Stream<T> rows, Query query, long pageMaxBytes) {
        Stream<T> wanted = rows.filter(Filter.of(query.text("filter"), schema, fields));
        long perPage = query.number("per_page", 0, "Expect a number for `per_page` query string parameter");
        if (perPage == 0) {
            return new Found.Body(JsonList.of(wanted.map(row), query), "");
        }
        JsonList page = new JsonList(query, pageMaxBytes);
        for (Iterator<T> items = wanted.iterator(); items.hasNext(); ) {
            T item = items.next();
            if (page.size() == perPage || !page.offer(row.apply(item))) {
                return new Found.Body(page.json(), place.apply(item));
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
