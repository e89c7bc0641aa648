package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.table.TableOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Several tables of arrivals, concatenated in the order of their first times. Owned by one thread. */
final class ArrivalSequence implements AutoCloseable {
    private final List<ArrivalReader> readers;
    private int current;
    private long count;
    private boolean isOver;

    private ArrivalSequence(List<ArrivalReader> readers) {
        this.readers = readers;
    }

    static ArrivalSequence open(List<Path> files, List<Flavor> flavors, Lifetimes lifetimes, TableOptions options)
            throws IOException, OperatingFault {
        ArrivalSequence all = new ArrivalSequence(new ArrayList<>());
        try {
            for (Path file : files) {
                ArrivalReader reader = ArrivalReader.open(file, flavors, lifetimes, options);
                all.readers.add(reader);
                if (!reader.next()) {
                    throw new OperatingFault(
                            file + " has no arrivals: write a line for each below the names of the columns");
                }
            }
        } catch (IOException | OperatingFault fault) {
            all.close();
            throw fault;
        }
        all.readers.sort(Comparator.comparingLong(ArrivalReader::timeS));
        return all;
    }

    /** Advances to the next arrival; false if there is none. */
    boolean next() throws IOException, OperatingFault {
        isOver = isOver || !advance();
        count += isOver ? 0 : 1;
        return !isOver;
    }

    /** Reads on until an arrival is at {@code endS} or later; returns how many there were since the first. */
    long countUntil(long endS) throws IOException, OperatingFault {
        while (next() && timeS() < endS) {
            // Only the count is of interest.
        }
        return isOver ? count : count - 1;
    }

    private boolean advance() throws IOException, OperatingFault {
        if (count == 0 || readers.get(current).next()) {
            return true;
        }
        if (current + 1 == readers.size()) {
            return false;
        }
        ArrivalReader before = readers.get(current++);
        ArrivalReader next = readers.get(current);
        if (next.timeS() < before.timeS()) {
            throw new OperatingFault(next.file() + " begins at " + next.timeS() + " s, and " + before.file()
                    + " goes to " + before.timeS() + "; name tables whose times do not overlap");
        }
        return true;
    }

    long timeS() {
        return readers.get(current).timeS();
    }

    /** See {@link ArrivalReader#batchId}. */
    long batchId() {
        return readers.get(current).batchId();
    }

    int flavor() {
        return readers.get(current).flavor();
    }

    /** Lifetime in seconds, or {@link ArrivalReader#STAYS}. */
    int lifetimeS() {
        return readers.get(current).lifetimeS();
    }

    @Override
    public void close() throws IOException {
        for (ArrivalReader reader : readers) {
            reader.close();
        }
    }
}
