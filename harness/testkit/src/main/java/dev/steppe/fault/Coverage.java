package dev.steppe.fault;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts how often each {@link CoverageMark} occurred. Owned by one thread. */
public final class Coverage {
    private final Map<CoverageMark, long[]> counts = new EnumMap<>(CoverageMark.class);

    public Coverage() {
        for (CoverageMark mark : CoverageMark.values()) {
            counts.put(mark, new long[1]);
        }
    }

    public void met(CoverageMark mark) {
        met(mark, 1);
    }

    public void met(CoverageMark mark, long count) {
        cell(mark)[0] += count;
    }

    public long count(CoverageMark mark) {
        return cell(mark)[0];
    }

    /** All marks by label, including those with count 0. */
    public SortedMap<String, Long> byLabel() {
        SortedMap<String, Long> byLabel = new TreeMap<>();
        for (CoverageMark mark : CoverageMark.values()) {
            byLabel.put(mark.label(), count(mark));
        }
        return byLabel;
    }

    private long[] cell(CoverageMark mark) {
        return Objects.requireNonNull(counts.get(mark), "every mark has a cell");
    }
}
