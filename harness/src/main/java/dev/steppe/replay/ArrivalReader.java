package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.table.Column;
import dev.steppe.text.table.TableOptions;
import dev.steppe.text.table.TableReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads a table of arrivals row by row: {@code time_s,batch_id,flavor} and optionally {@code duration_bin,censored}.
 * Allocates nothing per row. Owned by one thread.
 */
final class ArrivalReader implements AutoCloseable {
    /** The virtual machine runs until the end of the trace. */
    static final int STAYS = -1;

    private static final Column TIME = Column.number("time_s");
    private static final Column BATCH = Column.number("batch_id");
    private static final Column FLAVOR = Column.text("flavor");
    private static final Column BIN = Column.number("duration_bin").orNone();
    private static final Column CENSORED = Column.number("censored").orNone();

    private final TableReader rows;
    private final List<String> flavorNames;
    private final Lifetimes lifetimes;

    private long timeS;
    private long batchId;
    private int flavor;
    private int lifetimeS;

    private ArrivalReader(TableReader rows, List<Flavor> flavors, Lifetimes lifetimes) {
        this.rows = rows;
        this.lifetimes = lifetimes;
        flavorNames = flavors.stream().map(Flavor::name).toList();
    }

    /** Opens the file and finds its table. */
    static ArrivalReader open(Path file, List<Flavor> flavors, Lifetimes lifetimes, TableOptions options)
            throws IOException, OperatingFault {
        List<Column> columns = List.of(TIME, BATCH, FLAVOR, BIN, CENSORED);
        return new ArrivalReader(TableReader.open(file, columns, options), flavors, lifetimes);
    }

    /** Advances to the next arrival; false if there is none. Times never decrease. */
    boolean next() throws OperatingFault {
        if (!rows.next()) {
            return false;
        }
        long before = timeS;
        timeS = rows.whole(TIME, 0, Integer.MAX_VALUE);
        if (timeS < before) {
            throw rows.refusal(TIME, "the row before has " + before + "; sort the rows by time");
        }
        batchId = rows.whole(BATCH, 0, Long.MAX_VALUE);
        flavor = rows.oneOf(FLAVOR, flavorNames);
        if (flavor < 0) {
            throw rows.refusal(FLAVOR, "write a flavor that the table of flavors has");
        }
        boolean isKnown = rows.has(BIN) && !(rows.has(CENSORED) && rows.whole(CENSORED, 0, 1) == 1);
        lifetimeS = isKnown ? lifetimes.ofBin((int) rows.whole(BIN, 0, lifetimes.binCount() - 1L)) : STAYS;
        return true;
    }

    /** Seconds since the start of the trace. */
    long timeS() {
        return timeS;
    }

    /** Adjacent rows with the same time and batch id belong to one order. */
    long batchId() {
        return batchId;
    }

    /** Index in the list of flavors. */
    int flavor() {
        return flavor;
    }

    /** Lifetime in seconds, or {@link #STAYS}. */
    int lifetimeS() {
        return lifetimeS;
    }

    Path file() {
        return rows.file();
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
