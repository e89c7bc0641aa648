package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.table.Column;
import dev.steppe.text.table.TableOptions;
import dev.steppe.text.table.TableReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/** The lifetime of a virtual machine by duration bin: the end of the bin, in seconds. Immutable. */
final class Lifetimes {
    private static final int MINUTES_5 = 300;
    private static final int HOUR = 3_600;
    private static final int DAY = 24 * HOUR;
    private static final int BINS_MAX = 10_000;

    private static final Column BIN = Column.number("bin");
    private static final Column MAX_S = Column.number("max_s");

    private final int[] endsS;

    private Lifetimes(int[] endsS) {
        this.endsS = endsS;
    }

    /**
     * The bins of the published trace: of five minutes up to an hour, of an hour up to a day, of a day up to ten days,
     * then twenty days.
     */
    static Lifetimes published() {
        int[] endsS = new int[46];
        for (int i = 0; i < endsS.length; i++) {
            endsS[i] = i <= 12 ? i * MINUTES_5 : i <= 35 ? (i - 11) * HOUR : i <= 44 ? (i - 34) * DAY : 20 * DAY;
        }
        return new Lifetimes(endsS);
    }

    /** Reads the table {@code bin,min_s,max_s}; bins are numbered from 0. */
    static Lifetimes read(Path file, TableOptions options) throws OperatingFault, IOException {
        TreeMap<Integer, Integer> ends = new TreeMap<>();
        TableReader.all(file, List.of(BIN, MAX_S), options, row -> {
            int bin = (int) row.whole(BIN, 0, BINS_MAX - 1);
            if (ends.put(bin, (int) row.whole(MAX_S, 0, Integer.MAX_VALUE)) != null) {
                throw row.fault(BIN, "is there twice; count bins from 0");
            }
            return bin;
        });
        if (ends.lastKey() != ends.size() - 1) {
            throw new OperatingFault(file + " has " + ends.size() + " bins and the last is " + ends.lastKey()
                    + "; count bins from 0 and leave none out");
        }
        return new Lifetimes(ends.values().stream().mapToInt(Integer::intValue).toArray());
    }

    int binCount() {
        return endsS.length;
    }

    int ofBin(int bin) {
        return endsS[bin];
    }
}
