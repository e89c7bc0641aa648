package dev.steppe.client.process;

import dev.steppe.client.files.MountPoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The mounts of the machine, read once for the tasks that start together. Any thread. */
final class MachineMounts {
    private static final long AGE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private volatile @Nullable Reading latest;
    private volatile long requiredNs = System.nanoTime();

    private record Reading(long begunNs, Set<Path> excluded, SortedSet<Path> points) {}

    /** Later calls see all mounts that exist now, such as those of a prestart task. */
    void invalidate() {
        requiredNs = System.nanoTime();
    }

    /** The mount points that are not at or below {@code excluded}, parents first. */
    SortedSet<Path> outside(Set<Path> excluded) throws IOException {
        long nowNs = System.nanoTime();
        Reading reading = latest;
        if (reading == null
                || reading.begunNs() - requiredNs <= 0
                || nowNs - reading.begunNs() > AGE_MAX_NS
                || !reading.excluded().equals(excluded)) {
            reading = new Reading(nowNs, Set.copyOf(excluded), MountPoints.outside(excluded));
            latest = reading;
        }
        return reading.points();
    }
}
