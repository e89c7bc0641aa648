package dev.steppe.text.table;

import de.siegmar.fastcsv.reader.CsvCallbackHandler;
import de.siegmar.fastcsv.reader.RecordType;
import java.util.Arrays;
import java.util.List;

/** The values of the current row in the requested columns. Owned by its reader. */
final class TableRow extends CsvCallbackHandler<TableRow> {
    private static final int LONG_DIGITS = 18; // any number with as many digits fits a long

    private final int[] places;
    private final int[] from;
    private final int[] to;
    private char[] chars = new char[256];
    private int length;
    private int firstLength;
    private int cellCount;
    private int filledCount;
    private boolean isBeyond;
    private long line;

    /** @param places for each position, the index of the column; -1 if it is not needed */
    TableRow(List<Integer> places, int columnCount) {
        this.places = places.stream().mapToInt(Integer::intValue).toArray();
        from = new int[columnCount];
        to = new int[columnCount];
    }

    @Override
    protected void beginRecord(long startingLineNumber) {
        line = startingLineNumber;
        length = 0;
        firstLength = 0;
        cellCount = 0;
        filledCount = 0;
        isBeyond = false;
        Arrays.fill(from, 0);
        Arrays.fill(to, 0);
    }

    @Override
    protected void addField(char[] buffer, int offset, int fieldLength, boolean isQuoted) {
        int begin = offset;
        int end = offset + fieldLength;
        while (begin < end && isBlank(buffer[begin])) {
            begin++;
        }
        while (end > begin && isBlank(buffer[end - 1])) {
            end--;
        }
        int place = cellCount++;
        if (begin == end) {
            return;
        }
        boolean isNamed = place < places.length;
        isBeyond |= !isNamed;
        int column = isNamed ? places[place] : -1;
        if (filledCount++ == 0 || column >= 0) {
            int count = end - begin;
            if (length + count > chars.length) {
                chars = Arrays.copyOf(chars, Math.max(length + count, chars.length * 2));
            }
            System.arraycopy(buffer, begin, chars, length, count);
            if (column >= 0) {
                from[column] = length;
                to[column] = length + count;
            }
            length += count;
            firstLength = filledCount == 1 ? count : firstLength;
        }
    }

    /** Includes NUL, with which fixed-width exports are padded. */
    private static boolean isBlank(char c) {
        return c <= ' ' ? c == 0 || Character.isWhitespace(c) : c >= 0x7F && Character.isSpaceChar(c);
    }

    /** The first value that is not blank; empty if there is none. */
    String first() {
        return new String(chars, 0, firstLength);
    }

    boolean beginsWithDigit() {
        return firstLength > 0 && chars[0] >= '0' && chars[0] <= '9';
    }

    String text(int column) {
        return new String(chars, from[column], length(column));
    }

    int length(int column) {
        return to[column] - from[column];
    }

    /** Whether the value equals {@code word}. */
    boolean is(int column, String word) {
        if (length(column) != word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            if (chars[from[column] + i] != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The value as a number if it consists of few digits only; else -1. */
    long digits(int column) {
        int count = length(column);
        if (count == 0 || count > LONG_DIGITS) {
            return -1;
        }
        long value = 0;
        for (int at = from[column]; at < to[column]; at++) {
            int digit = chars[at] - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            value = value * 10 + digit;
        }
        return value;
    }

    /** The line on which the row starts, from 1; 0 before the first. */
    long line() {
        return line;
    }

    int cellCount() {
        return cellCount;
    }

    /** The number of values that are not blank. */
    int filledCount() {
        return filledCount;
    }

    /** Whether the row has a value beyond the last named column. */
    boolean isBeyond() {
        return isBeyond;
    }

    @Override
    protected RecordType getRecordType() {
        return RecordType.DATA;
    }

    @Override
    protected int getFieldCount() {
        return cellCount;
    }

    @Override
    protected void setComment(char[] buffer, int offset, int fieldLength) {
        throw new IllegalStateException("comments are rows here");
    }

    @Override
    protected void setEmpty() {
        // No value was added.
    }

    @Override
    protected TableRow buildRecord() {
        return this;
    }
}
