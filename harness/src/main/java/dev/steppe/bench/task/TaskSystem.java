package dev.steppe.bench.task;

import dev.steppe.base.OperatingFault;
import java.util.List;

/** Stores tasks, and passes the input of each task to {@link TaskLoad#handle}. Owned by the submitting thread. */
public interface TaskSystem extends AutoCloseable {
    /** Submits a task for each input, and returns when all are stored. */
    void submit(List<byte[]> inputs) throws OperatingFault;

    /** Returns when the ends of all tasks are stored. Called after every task has run. */
    void awaitStoredEnds() throws OperatingFault, InterruptedException;

    /** The processor time that other processes of the system, such as a database, have used since their start. */
    default long externalCpuNs() throws OperatingFault {
        return 0;
    }

    @Override
    void close() throws OperatingFault;
}
