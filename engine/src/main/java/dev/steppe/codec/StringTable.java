package dev.steppe.codec;

import dev.steppe.base.Invariant;

/**
 * The strings of one entry: each once, in the order of first use, so that equal plans have equal bytes. Reused for
 * writing and for reading, one entry at a time.
 */
final class StringTable {
    private final WordIndex words = new WordIndex();
    private int usedCount;

    /** Starts a new entry. */
    void clear() {
        words.clear();

        usedCount = 0;
    }

    /** The number of strings. */
    int count() {
        return words.count();
    }

    /** The string at {@code place}, from 0. */
    String word(int place) {
        return words.word(place);
    }

    /** Writing: adds {@code word} unless it is there. */
    void note(String word) {
        words.addIfAbsent(word);
    }

    /** Writing: the position of {@code word}. */
    int placeOf(String word) {
        int place = words.positionOf(word);
        if (place == WordIndex.ABSENT) {
            throw Invariant.broken("a string is missing from the entry's string table", word);
        }
        return place;
    }

    /** Reading: adds the next string; refuses one that is there. */
    void noteNew(String word) throws MalformedBytes {
        if (words.addIfAbsent(word) != WordIndex.ABSENT) {
            throw new MalformedBytes("string " + words.count() + " of an entry's string table is a duplicate");
        }
    }

    /** Reading: the string at {@code place}; refuses one that is used before an earlier string of the table. */
    String use(int place) throws MalformedBytes {
        if (place >= words.count() || place > usedCount) {
            throw new MalformedBytes("string " + place + " of " + words.count()
                    + " in an entry's string table is out of range, or is used too early: only " + usedCount
                    + " were used before");
        }
        usedCount = Math.max(usedCount, place + 1);
        return words.word(place);
    }

    /** Reading: refuses unused strings. */
    void allUsed() throws MalformedBytes {
        if (usedCount != words.count()) {
            throw new MalformedBytes((words.count() - usedCount) + " strings of an entry's string table are not used");
        }
    }
}
