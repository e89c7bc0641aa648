package dev.steppe.replay;

import java.util.ArrayList;
import java.util.List;

/** The allocated share of a resource as a function of the requested share. */
final class AllocationCurve {
    private final long totalMilli;
    private final List<Double> rows = new ArrayList<>(List.of(0.0));
    private long requestedMilli;
    private long givenMilli;

    /** A curve for a resource of {@code totalMilli} thousandths, none of them allocated. */
    AllocationCurve(long totalMilli) {
        this.totalMilli = totalMilli;
    }

    /** Adds a request and the part of it that was allocated, which may be 0. */
    void count(long wantedMilli, long placedMilli) {
        requestedMilli += wantedMilli;
        givenMilli += placedMilli;
        while (requestedMilli * 100 >= totalMilli * rows.size()) {
            rows.add(100.0 * givenMilli / totalMilli);
        }
    }

    /** Releases an allocated amount. */
    void giveBack(long milli) {
        givenMilli -= milli;
    }

    /** Allocated percentage at each whole requested percentage, from 0 to the last one reached. */
    List<Double> rows() {
        return rows;
    }
}
