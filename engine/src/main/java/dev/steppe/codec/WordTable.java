package dev.steppe.codec;

/**
 * The names in one entry. A name takes one byte if it is that of the row before, few if it came earlier, and otherwise
 * leaves out what it has in common with the last new name: most names are numbered. Reused for writing and for reading,
 * one entry at a time.
 */
final class WordTable {
    private static final int SAME = 0;
    private static final int NEW = -1;

    private final WordIndex words = new WordIndex();

    /** While reading: the last new word. */
    private final StringBuilder spelling = new StringBuilder();

    private String latest = "";

    /** Starts a new entry. */
    void clear() {
        words.clear();

        latest = "";
    }

    /** Writes {@code word}. */
    void put(String word, WireWriter out) {
        if (word.equals(latest)) {
            out.var(SAME);
            return;
        }
        String before = lastNew();
        int known = words.addIfAbsent(word);
        if (known != WordIndex.ABSENT) {
            out.var(words.count() - known);
        } else {
            int commonChars = commonChars(before, word, 0);
            out.var(NEW).var(commonChars).text(word.substring(commonChars));
        }
        latest = word;
    }

    /** Reads the next word; refuses a word that {@link #put} would have written differently. */
    String take(WireReader in) throws MalformedBytes {
        long code = in.var();
        if (code == SAME) {
            return latest;
        }
        String word = code == NEW ? takeNew(in) : earlier(code, in);
        if (word.hashCode() == latest.hashCode() && word.equals(latest)) {
            throw new MalformedBytes(
                    "a name equals the previous name, but is not encoded as a repetition, before byte " + in.offset());
        }
        latest = word;
        return word;
    }

    /** The word that was written or read last. */
    String latest() {
        return latest;
    }

    private String earlier(long code, WireReader in) throws MalformedBytes {
        if (code < 0 || code > words.count()) {
            throw new MalformedBytes("a reference to name " + code + " is outside the table of " + words.count()
                    + " names, before byte " + in.offset());
        }
        return words.word(words.count() - (int) code);
    }

    private String takeNew(WireReader in) throws MalformedBytes {
        long commonChars = in.var();
        String before = lastNew();
        if (commonChars < 0 || commonChars > before.length()) {
            throw new MalformedBytes(
                    "the prefix that a name shares with the previous name has an invalid length, before byte "
                            + in.offset());
        }
        spelling.setLength((int) commonChars);
        in.appendText(spelling);
        String word = spelling.toString();
        if (commonChars != commonChars(before, word, (int) commonChars)
                || words.addIfAbsent(word) != WordIndex.ABSENT) {
            throw new MalformedBytes(
                    "a name is spelled out although it, or a longer prefix of it, is known, before byte "
                            + in.offset());
        }
        return word;
    }

    private String lastNew() {
        return words.count() == 0 ? "" : words.word(words.count() - 1);
    }

    /**
     * The length of the common beginning, at least {@code knownChars} of which are equal; it does not end within a
     * surrogate pair.
     */
    private static int commonChars(String left, String right, int knownChars) {
        int count = knownChars;
        int end = Math.min(left.length(), right.length());
        while (count < end && left.charAt(count) == right.charAt(count)) {
            count++;
        }
        return count > 0 && Character.isHighSurrogate(left.charAt(count - 1)) ? count - 1 : count;
    }
}
