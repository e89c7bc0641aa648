package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.http.Query;
import dev.steppe.agent.routing.Listing;
import dev.steppe.state.StateContent;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class OrderedRowsTest {
    private static List<Integer> listed(NavigableSet<Integer> ordinals, String query) {
        OrderedRows rows = new OrderedRows(at -> Objects.requireNonNullElse(ordinals.ceiling(at), StateContent.NONE));
        return rows.fromToken(Query.of(query), Listing::place).boxed().toList();
    }

    @Test
    void beginsAtAnyTokenInEitherDirectionWhateverTheGaps() {
        List<Integer> places = List.of(0, 1, 2, 5, 6, 1_000_000);
        for (int present = 0; present < 1 << places.size(); present++) {
            NavigableSet<Integer> ordinals = new TreeSet<>();
            for (int i = 0; i < places.size(); i++) {
                if ((present >> i & 1) == 1) {
                    ordinals.add(places.get(i));
                }
            }
            assertEquals(List.copyOf(ordinals), listed(ordinals, ""));
            assertEquals(List.copyOf(ordinals.descendingSet()), listed(ordinals, "reverse=true"));
            for (int token : List.of(0, 2, 3, 6, 1_000_000, 1_000_001)) {
                String query = "next_token=" + Listing.place(token);
                assertEquals(List.copyOf(ordinals.tailSet(token, true)), listed(ordinals, query));
                assertEquals(
                        List.copyOf(ordinals.headSet(token, true).descendingSet()),
                        listed(ordinals, query + "&reverse=true"));
            }
        }
    }
}
