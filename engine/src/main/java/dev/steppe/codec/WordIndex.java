package dev.steppe.codec;

import java.util.Arrays;

/**
 * Distinct strings with their positions, in the order in which they were added. Adding allocates nothing, and clearing
 * costs only the strings that were added: one table serves entries of thousands of names and of one. Used by one
 * thread.
 */
final class WordIndex {
    /** No such word. */
    static final int ABSENT = -1;

    private static final int GOLDEN =
            0x9E3779B9; // 2^32 / golden ratio: spreads names that differ in the last character

    private String[] words = new String[16];
    private int count;

    /** Open addressing; a slot has the hash of a word and, below it, its position plus 1. */
    private long[] slots = new long[2 * words.length];

    /** The slot of each word, by its position. */
    private int[] slotOfWord = new int[words.length];

    void clear() {
        for (int position = 0; position < count; position++) {
            slots[slotOfWord[position]] = 0;
        }
        Arrays.fill(words, 0, count, "");
        count = 0;
    }

    int count() {
        return count;
    }

    /** The word at {@code position}, from 0 and below {@link #count()}. */
    String word(int position) {
        return words[position];
    }

    /** The position of {@code word}, or {@link #ABSENT}. */
    int positionOf(String word) {
        return (int) slots[slotOf(word)] - 1;
    }

    /** The position of {@code word}; if there is none, adds the word and returns {@link #ABSENT}. */
    int addIfAbsent(String word) {
        if (count == words.length) {
            grow();
        }
        int slot = slotOf(word);
        if (slots[slot] != 0) {
            return (int) slots[slot] - 1;
        }
        words[count] = word;
        slotOfWord[count++] = slot;
        slots[slot] = (long) word.hashCode() << Integer.SIZE | count;
        return ABSENT;
    }

    /** The slot with {@code word}, or the free one where it belongs. */
    private int slotOf(String word) {
        int hash = word.hashCode();
        int slot = (hash * GOLDEN) >>> Integer.numberOfLeadingZeros(slots.length - 1);
        while (slots[slot] != 0
                && ((int) (slots[slot] >> Integer.SIZE) != hash || !words[(int) slots[slot] - 1].equals(word))) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private void grow() {
        String[] known = words;
        words = new String[2 * known.length];
        slots = new long[2 * words.length];
        slotOfWord = new int[words.length];
        count = 0;
        for (String word : known) {
            addIfAbsent(word);
        }
    }
}
