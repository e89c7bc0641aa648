package dev.steppe.client.driver;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A task that a driver has started. It may have ended. Calls come from several threads. */
public interface RunningTask {
    /** Text by which {@link TaskDriver#attach} finds the task again, also in another process. */
    String handle();

    /** Completes when nothing of the task runs any more. Holds no thread while it waits. */
    CompletionStage<TaskExit> exit();

    /** Sends a signal, such as {@code SIGHUP}, to the main process. Does nothing if the task has ended. */
    void signal(String signal) throws DriverFault;

    /**
     * Tells the task to end, by {@code signal} to its main process. The client calls {@link #kill} if it does not end
     * in time. Does nothing if the task has ended.
     */
    void stop(String signal) throws DriverFault;

    /** Ends all processes of the task at once. Does nothing if the task has ended. */
    void kill() throws DriverFault;

    /** The task's IP address in a network of its own, for checks; empty if it uses the machine's. May block. */
    default Optional<String> address() throws DriverFault {
        return Optional.empty();
    }

    /** Whether this run has a root directory of its own, so that {@link #exec} does not see the machine. May block. */
    default boolean isIsolated() throws DriverFault {
        return false;
    }

    /** What the task uses now; zeros if it has ended. */
    TaskStats stats() throws DriverFault;

    /**
     * Runs another command in the task's surroundings: the same user, environment, directory and limits.
     *
     * @param output receives what the command writes, on threads of the driver
     */
    ExecSession exec(ExecCommand command, ExecOutput output) throws DriverFault;

    /** Frees what remains of an ended task, so that the driver forgets it. Does nothing if that was done before. */
    void remove() throws DriverFault;
}
