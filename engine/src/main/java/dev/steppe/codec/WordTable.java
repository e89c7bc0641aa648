package dev.steppe.codec;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The names in one entry. A name takes one byte if it is that of the row before, few if it came earlier, and otherwise
 * leaves out what it has in common with the last new one: most names are numbered. Reused for writing and for reading,
 * one entry at a time.
 */
final class WordTable {
    private static final int SAME = 0;
    private static final int NEW = -1;

    private final List<String> words = new ArrayList<>();
    private final Map<String, Integer> places = new HashMap<>(); // look-up only, never iterated
    private String latest = "";

    /** Starts a new entry. */
    void clear() {
        words.clear();
        places.clear();
        latest = "";
    }

    /** Writes {@code word}. */
    void put(String word, WireWriter out) {
        if (word.equals(latest)) {
            out.var(SAME);
            return;
        }
        Integer known = places.putIfAbsent(word, words.size());
        if (known != null) {
            out.var(words.size() - known);
        } else {
            int commonChars = commonChars(lastNew(), word);
            out.var(NEW).var(commonChars).text(word.substring(commonChars));
            words.add(word);
        }
        latest = word;
    }

    /** Reads the next word; refuses one that {@link #put} would write otherwise. */
    String take(WireReader in) throws MalformedBytes {
        long code = in.var();
        if (code == SAME) {
            return latest;
        }
        String word = code == NEW ? takeNew(in) : earlier(code, in);
        if (word.equals(latest)) {
            throw new MalformedBytes("the name before is written out before byte " + in.offset());
        }
        latest = word;
        return word;
    }

    private String earlier(long code, WireReader in) throws MalformedBytes {
        if (code < 0 || code > words.size()) {
            throw new MalformedBytes("name " + code + " of " + words.size() + " before byte " + in.offset());
        }
        return words.get(words.size() - (int) code);
    }

    private String takeNew(WireReader in) throws MalformedBytes {
        long commonChars = in.var();
        String before = lastNew();
        if (commonChars < 0 || commonChars > before.length()) {
            throw new MalformedBytes("a name begins like another before byte " + in.offset());
        }
        String word = before.substring(0, (int) commonChars) + in.text();
        if (commonChars != commonChars(before, word) || places.putIfAbsent(word, words.size()) != null) {
            throw new MalformedBytes("a name is written out before byte " + in.offset());
        }
        words.add(word);
        return word;
    }

    private String lastNew() {
        return words.isEmpty() ? "" : words.get(words.size() - 1);
    }

    /** The length of the common beginning, which does not end within a surrogate pair. */
    private static int commonChars(String left, String right) {
        int count = 0;
        int end = Math.min(left.length(), right.length());
        while (count < end && left.charAt(count) == right.charAt(count)) {
            count++;
        }
        return count > 0 && Character.isHighSurrogate(left.charAt(count - 1)) ? count - 1 : count;
    }
}
