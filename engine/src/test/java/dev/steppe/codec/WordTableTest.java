package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

final class WordTableTest {
    /** "Aa" and "BB" have one hash code; the faces share the first half of a surrogate pair. */
    private static final List<String> PARTS = List.of("", "Aa", "BB", "node-", "1", "2", "ü", "😀", "😁");

    @Test
    void readsTheWordsOfOneEntryAfterAnother() throws MalformedBytes {
        Random random = new Random(7);
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        WordTable writing = new WordTable();
        WordTable reading = new WordTable();
        for (int wordCount : new int[] {3, 2_000, 1, 500}) {
            List<String> words = new ArrayList<>();
            WireWriter out = new WireWriter(buffer);
            writing.clear();
            while (words.size() < wordCount) {
                String word =
                        random.ints(4, 0, PARTS.size()).mapToObj(PARTS::get).collect(Collectors.joining());
                words.add(word);
                writing.put(word, out);
            }
            WireReader in = new WireReader(buffer).begin(buffer, 0, out.offset());
            reading.clear();
            for (String word : words) {
                assertEquals(word, reading.take(in));
            }
            in.end();
        }
    }
}
