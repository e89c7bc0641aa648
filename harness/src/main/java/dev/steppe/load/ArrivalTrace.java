package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.table.Column;
import dev.steppe.text.table.TableOptions;
import dev.steppe.text.table.TableReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * When each job of a recorded load arrives, and how many allocations it has.
 *
 * @param arrivals by time; the first one at 0
 */
public record ArrivalTrace(List<Arrival> arrivals) {
    private static final Column SECONDS = Column.number("seconds");
    private static final Column COUNT = Column.number("count");
    /** Times since 1970 fit. */
    private static final long SECONDS_MAX = 4_000_000_000L;

    private static final int COUNT_MAX = 50_000;
    private static final BigDecimal NS_PER_SECOND = BigDecimal.valueOf(1_000_000_000);

    /** Takes a copy. */
    public ArrivalTrace {
        arrivals = List.copyOf(arrivals);
    }

    /** One job. */
    public record Arrival(long offsetNs, int count) {}

    /**
     * Reads a table with the columns {@code seconds} and {@code count}, the allocations of a job. Rows may be in any
     * order, and times count from the earliest.
     */
    public static ArrivalTrace read(Path file, TableOptions options) throws OperatingFault, IOException {
        List<Arrival> arrivals = new ArrayList<>();
        try (TableReader row = TableReader.open(file, List.of(SECONDS, COUNT), options)) {
            while (row.next()) {
                if (arrivals.size() == LoadOptions.JOBS_MAX) {
                    throw new OperatingFault(
                            file + " has more than " + LoadOptions.JOBS_MAX + " rows: split it, or leave out a part");
                }
                long offsetNs = row.decimal(SECONDS, 0, SECONDS_MAX)
                        .multiply(NS_PER_SECOND)
                        .longValue();
                arrivals.add(new Arrival(offsetNs, (int) row.whole(COUNT, 1, COUNT_MAX)));
            }
        }
        if (arrivals.isEmpty()) {
            throw new OperatingFault(file + " has no rows: write one line for each job below the names of the columns");
        }
        arrivals.sort(Comparator.comparingLong(Arrival::offsetNs));
        long firstNs = arrivals.get(0).offsetNs();
        return new ArrivalTrace(arrivals.stream()
                .map(arrival -> new Arrival(arrival.offsetNs() - firstNs, arrival.count()))
                .toList());
    }

    /** Allocations of all jobs. */
    public long allocationCount() {
        return arrivals.stream().mapToLong(Arrival::count).sum();
    }

    /** Time from the first to the last job. */
    public long durationNs() {
        return arrivals.get(arrivals.size() - 1).offsetNs();
    }
}
