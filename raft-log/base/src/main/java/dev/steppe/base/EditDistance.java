package dev.steppe.base;

/**
 * Counts the edits between two words, for suggestions in messages. The time is proportional to the product of their
 * lengths.
 */
public final class EditDistance {
    private EditDistance() {}

    /** The fewest insertions, deletions and replacements of a character (Levenshtein). */
    public static int of(String left, String right) {
        return count(left, right, 2);
    }

    /** As {@link #of}, but a swap of two neighbours is one edit (optimal string alignment). */
    public static int withSwaps(String left, String right) {
        return count(left, right, 1);
    }

    private static int count(String left, String right, int swapCost) {
        int[][] rows = new int[3][right.length() + 1];
        for (int i = 0; i <= left.length(); i++) {
            int[] row = rows[i % 3];
            int[] above = rows[(i + 2) % 3];
            int[] twoAbove = rows[(i + 1) % 3];
            for (int j = 0; j < row.length; j++) {
                if (i == 0 || j == 0) {
                    row[j] = i + j;
                    continue;
                }
                int replaced = above[j - 1] + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
                if (i > 1
                        && j > 1
                        && left.charAt(i - 1) == right.charAt(j - 2)
                        && left.charAt(i - 2) == right.charAt(j - 1)) {
                    row[j] = Math.min(row[j], twoAbove[j - 2] + swapCost);
                }
            }
        }
        return rows[left.length() % 3][right.length()];
    }
}
