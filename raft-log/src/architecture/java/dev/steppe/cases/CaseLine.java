package dev.steppe.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** One line of a case. It notes which of its words were read, so that {@link #checkRead} finds a misspelt one. */
public final class CaseLine {
    private static final String ARROW = "->";
    /** At the end of an expectation: any continuation is right. */
    private static final String AND_SO_ON = "…";

    private final String text;
    private final List<String> words;
    private final String expected;
    private final BitSet readPlaces = new BitSet();

    private CaseLine(String text, int arrowAt) {
        this.text = text;
        boolean isExpectation = arrowAt >= 0;
        words = List.of(
                (isExpectation ? text.substring(0, arrowAt) : text).strip().split("\\s+", -1));
        expected = isExpectation ? text.substring(arrowAt + ARROW.length()).strip() : AND_SO_ON;
    }

    public static CaseLine of(String text) {
        return new CaseLine(text, text.indexOf(ARROW));
    }

    /** The whole line. */
    public String text() {
        return text;
    }

    /** The words before the arrow. */
    public List<String> words() {
        readPlaces.set(0, words.size());
        return words;
    }

    /** Whether something is expected. */
    public boolean isExpectation() {
        return text.contains(ARROW);
    }

    /** What stands behind the arrow; {@code …} if there is none. */
    public String expected() {
        return expected;
    }

    /** Fails unless the response is the expected one. */
    public void check(String response) {
        boolean isBeginning = expected.endsWith(AND_SO_ON);
        String wanted = isBeginning ? expected.substring(0, expected.length() - AND_SO_ON.length()) : expected;
        String found = isBeginning && response.startsWith(wanted) ? wanted : response;
        assertEquals(wanted, found, text);
    }

    /** Fails if a word was never read. */
    public void checkRead() {
        int place = readPlaces.nextClearBit(0);
        if (place < words.size()) {
            throw new IllegalArgumentException("not understood: " + words.get(place) + " in " + text);
        }
    }

    /** The word at {@code place}, from 0; empty behind the last one. */
    public String word(int place) {
        if (place >= words.size()) {
            return "";
        }
        readPlaces.set(place);
        return words.get(place);
    }

    /** Whether the word stands anywhere in the line. */
    public boolean has(String word) {
        int place = words.indexOf(word);
        if (place >= 0) {
            readPlaces.set(place);
        }
        return place >= 0;
    }

    /** The first of {@code candidates} that stands in the line; empty if none does. */
    public String anyOf(String... candidates) {
        return Arrays.stream(candidates).filter(this::has).findFirst().orElse("");
    }

    /** The constant whose name stands in the line in lower case. */
    public <E extends Enum<E>> E oneOf(Class<E> type, E otherwise) {
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> has(constant.name().toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElse(otherwise);
    }

    /** The text behind {@code key=}. */
    public String text(String key, String otherwise) {
        for (int place = 0; place < words.size(); place++) {
            if (words.get(place).startsWith(key + "=")) {
                return word(place).substring(key.length() + 1);
            }
        }
        return otherwise;
    }

    /** The number behind {@code key=}. */
    public int number(String key, int otherwise) {
        String value = text(key, "");
        return value.isEmpty() ? otherwise : Integer.parseInt(value);
    }

    /** The duration behind {@code key=}, such as {@code 15s}, {@code 10m} or {@code 24h}. */
    public long ms(String key, long otherwise) {
        String value = text(key, "");
        return value.isEmpty() ? otherwise : ms(value);
    }

    /** The milliseconds of {@code 15s}, {@code 10m} or {@code 24h}. */
    public static long ms(String duration) {
        long number = Long.parseLong(duration.substring(0, duration.length() - 1));
        return switch (duration.charAt(duration.length() - 1)) {
            case 's' -> number * 1_000;
            case 'm' -> number * 60_000;
            case 'h' -> number * 3_600_000;
            default -> throw new IllegalArgumentException(duration);
        };
    }

    /** The job version of a word such as {@code v0}. */
    public long version(long otherwise) {
        for (int place = 0; place < words.size(); place++) {
            if (words.get(place).matches("v\\d+")) {
                return Long.parseLong(word(place).substring(1));
            }
        }
        return otherwise;
    }

    /** The numbers of a word such as {@code 0..3,7}. */
    public List<Integer> numbers(int place) {
        List<Integer> numbers = new ArrayList<>();
        for (String range : word(place).split(",", -1)) {
            String[] ends = range.split("\\.\\.", -1);
            for (int i = Integer.parseInt(ends[0]); i <= Integer.parseInt(ends[ends.length - 1]); i++) {
                numbers.add(i);
            }
        }
        return numbers;
    }
}
