package dev.steppe.replay;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the jobs that {@code --first} and {@code --count} select, while a log is read whose lines may be in any order.
 * Its memory follows the selection, and not the log. Used by one thread.
 *
 * <p>The rank of a job only grows as more jobs are read. So a job behind the selection is dropped for good. A job far
 * before the selection is only counted, in the hope that the log is nearly sorted. For example, {@code --first 1000001
 * --count 10} keeps about 100,000 jobs, and is {@linkplain #isExact exact} unless more than {@link #SLACK_COUNT} later
 * lines come before a job that was only counted.
 */
final class SwfWindow {
    /** So many jobs before the selection are kept, and so many behind it until the next sort. */
    static final int SLACK_COUNT = 32_768;

    private static final Comparator<Row> ORDER = Comparator.comparingLong(Row::submitS)
            .thenComparingLong(Row::number)
            .thenComparingLong(Row::line);

    private final long skipCount;
    private final long endCount;
    private final long countedMax;
    private final ArrayList<Row> rows = new ArrayList<>();
    private long sortCount = 2L * SLACK_COUNT;
    private long countedCount;
    private @Nullable Row lastCounted;

    /** A job of the log. */
    record Row(long line, long number, long submitS, long runS, long limitS, long processorCount, long user) {}

    /** @param mayGuess whether the log can be read again if the window turns out not to be exact */
    SwfWindow(int skipCount, int countMax, boolean mayGuess) {
        this.skipCount = skipCount;
        endCount = (long) skipCount + countMax;
        countedMax = mayGuess ? Math.max(0, skipCount - SLACK_COUNT) : 0;
    }

    void add(Row row) {
        if (lastCounted != null && ORDER.compare(row, lastCounted) < 0) {
            countedCount++;
            return;
        }
        rows.add(row);
        if (rows.size() >= sortCount) {
            trim();
            sortCount = 2L * Math.max(SLACK_COUNT, rows.size());
        }
    }

    private void trim() {
        rows.sort(ORDER);
        rows.subList(positionOf(endCount), rows.size()).clear();
        List<Row> early = rows.subList(0, positionOf(countedMax));
        if (!early.isEmpty()) {
            lastCounted = early.get(early.size() - 1);
            countedCount += early.size();
            early.clear();
        }
    }

    private int positionOf(long rank) {
        return (int) Math.max(0, Math.min(rows.size(), rank - countedCount));
    }

    /** How many jobs it holds. */
    int keptCount() {
        return rows.size();
    }

    /** How many of the jobs so far are selected. */
    int selectedCount() {
        return positionOf(endCount) - positionOf(skipCount);
    }

    /** False if a job that was only counted belongs to the selection. */
    boolean isExact() {
        return countedCount <= skipCount;
    }

    /** In the order of their submission. */
    List<Row> selected() {
        rows.sort(ORDER);
        return rows.subList(positionOf(skipCount), positionOf(endCount));
    }
}
