package dev.steppe.client.machine;

import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.fingerprint.MachineSize;
import java.io.IOException;
import java.util.SortedMap;
import java.util.concurrent.Executor;

/**
 * The only way in which a client reaches threads, files, sockets and processes, so that the region simulation can run
 * the same client on simulated time. Clocks are in {@code ClientConfig}. Any thread.
 */
public interface ClientMachine extends AutoCloseable {
    /** Work that uses files, sockets or programs of the machine. */
    interface HostWork<T, E extends Exception> {
        /** Does the work; may block. */
        T run() throws E;
    }

    /** The client's thread. */
    EventLoop loop();

    /** For work that may block; {@link #close} lets it finish. */
    Executor workers();

    /** For calls of a driver. If it {@link TaskDriver#usesService}, none of them waits for another or for a worker. */
    default Executor workersOf(String driver) {
        return workers();
    }

    /** For work that may take hours: each has a thread, and waits for no other. {@link #close} interrupts them. */
    default Executor transfers() {
        return workers();
    }

    /** New workers for one kind of work, which then waits for no other kind; {@link #close} interrupts them. */
    Executor newPool(String name);

    /** The drivers, opened, by name. */
    SortedMap<String, TaskDriver> drivers();

    /** What each driver says about itself now. Blocks. */
    SortedMap<String, DriverStatus> driverStatuses();

    /** What the probes find of the machine's size now. Blocks. */
    MachineSize measure() throws IOException;

    /** What the client remembers of its allocations. */
    RecordFiles records();

    /** Differs from one boot to the next. */
    String bootId();

    /** The result of {@code work}, on the calling thread. A simulated machine returns {@code simulated} instead. */
    <T, E extends Exception> T onHost(HostWork<T, E> work, T simulated) throws E;

    /** Ends the threads and closes the drivers. Tasks go on. */
    @Override
    void close();
}
