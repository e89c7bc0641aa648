package dev.steppe.client.setup;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.jobspec.GroupSettings.Change;
import java.util.List;
import java.util.Map;

/**
 * Something that a task needs before it starts and that may be missing for a while, such as a token. It only obtains
 * values; {@code TaskPrerequisites} holds back the start, writes the files, sets the variables and notifies the task.
 * Nothing of it is stored in the client's records. Called on the client's thread.
 */
public interface Prerequisite {
    /**
     * Begins to obtain the values and to keep them current. The task's directories exist. After a restart of the client
     * the task may be running already, with the files of the earlier client.
     */
    void open(Receiver receiver);

    /** The task has ended, or the client. Called once for each {@link #open}. */
    void close();

    /** Whether a {@link Receiver#replace replacement} may invalidate what the task's templates have written. */
    default boolean outdatesTemplates() {
        return false;
    }

    /** Takes what a prerequisite has obtained. Any thread; calls after {@link #close} are ignored. */
    interface Receiver {
        /** Sets the values without notifying a running task. The task starts only after the first call. */
        void supply(Supply supply);

        /**
         * Sets the values, and then notifies the task if it runs.
         *
         * @param reason for its events, such as "Vault token renewed"
         */
        void replace(Supply supply, Change change, String reason);

        /**
         * The task does not start before the next supply; if it runs, it keeps what it has.
         *
         * @param message follows "Missing: " in an event, which is not repeated; never contains a secret
         */
        void missing(String message);

        /** The same, but a task that waits fails as after any fault of its setup. */
        void fail(DriverFault fault);
    }

    /**
     * The values of a prerequisite.
     *
     * @param variables for the task's environment and its templates
     */
    record Supply(Map<String, String> variables, List<File> files) {
        @Override
        public String toString() {
            return "Supply" + variables.keySet() + files;
        }
    }

    /**
     * A file that belongs to the task's user.
     *
     * @param path as a job would write it, such as {@code secrets/vault_token}
     */
    record File(String path, int mode, String text) {
        @Override
        public String toString() {
            return path;
        }
    }
}
