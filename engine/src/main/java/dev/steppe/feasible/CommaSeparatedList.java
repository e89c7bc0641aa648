package dev.steppe.feasible;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Comma-separated lists; spaces around an item are ignored. */
final class CommaSeparatedList {
    private CommaSeparatedList() {}

    /** The items; an empty text has one empty item. */
    static Set<String> of(String list) {
        return new TreeSet<>(inOrder(list));
    }

    /** The items in the order of the list. */
    static List<String> inOrder(String list) {
        List<String> items = new ArrayList<>();
        int from = 0;
        for (int comma = list.indexOf(','); comma >= 0; comma = list.indexOf(',', from)) {
            items.add(list.substring(from, comma).strip());
            from = comma + 1;
        }
        items.add(list.substring(from).strip());
        return items;
    }
}
