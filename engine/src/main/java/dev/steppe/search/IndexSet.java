package dev.steppe.search;

import java.util.Arrays;

/** A set of numbers below a bound that adds, removes and draws in constant time. Owned by one search. */
final class IndexSet {
    private final int[] members;
    /** By number, its position plus 1; 0 = absent. */
    private final int[] places;

    private int count;

    IndexSet(int bound) {
        members = new int[bound];
        places = new int[bound];
    }

    int size() {
        return count;
    }

    boolean isEmpty() {
        return count == 0;
    }

    int get(int position) {
        return members[position];
    }

    int draw(SearchRandom random) {
        return members[random.below(count)];
    }

    boolean contains(int number) {
        return places[number] != 0;
    }

    void add(int number) {
        if (places[number] == 0) {
            members[count++] = number;
            places[number] = count;
        }
    }

    /** Removes the number; the last member takes its position. */
    void remove(int number) {
        int place = places[number];
        if (place != 0) {
            int last = members[--count];
            members[place - 1] = last;
            places[last] = place;
            places[number] = 0;
        }
    }

    void clear() {
        while (count > 0) {
            places[members[--count]] = 0;
        }
    }

    int[] toArray() {
        return Arrays.copyOf(members, count);
    }
}
