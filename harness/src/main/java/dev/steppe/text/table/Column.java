package dev.steppe.text.table;

import java.util.List;

/**
 * A column that a reader looks for. Names match regardless of letter case, blanks, underscores and punctuation.
 *
 * @param isNumber whether every value is a number
 * @param isNeeded whether a table without the column is rejected
 */
public record Column(String name, boolean isNumber, boolean isNeeded) {
    /** The table does not have the column. */
    static final int NOWHERE = -1;
    /** The table has the column more than once. */
    static final int TWICE = -2;

    /** A numeric column. */
    public static Column number(String name) {
        return new Column(name, true, true);
    }

    /** A text column. */
    public static Column text(String name) {
        return new Column(name, false, true);
    }

    /** The same column, but optional. */
    public Column orNone() {
        return new Column(name, isNumber, false);
    }

    /**
     * The position of the column among {@code names}, {@link #NOWHERE} or {@link #TWICE}; an exact match has
     * precedence.
     */
    int placeIn(List<String> names) {
        int place = placeOf(names, false);
        return place == NOWHERE ? placeOf(names, true) : place;
    }

    private int placeOf(List<String> names, boolean isFolded) {
        String wanted = isFolded ? folded(name) : name;
        int place = NOWHERE;
        for (int i = 0; i < names.size(); i++) {
            if (wanted.equals(isFolded ? folded(names.get(i)) : names.get(i).strip())) {
                if (place >= 0) {
                    return TWICE;
                }
                place = i;
            }
        }
        return place;
    }

    /** The letters and digits of {@code name} in lower case. */
    static String folded(String name) {
        StringBuilder folded = new StringBuilder(name.length());
        name.codePoints()
                .filter(Character::isLetterOrDigit)
                .map(Character::toLowerCase)
                .forEach(folded::appendCodePoint);
        return folded.toString();
    }
}
