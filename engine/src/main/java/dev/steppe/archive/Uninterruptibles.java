package dev.steppe.archive;

/**
 * Accesses the archive's files on threads that an embedder may interrupt. After an interrupt the JDK closes the channel
 * that the thread uses, or the next one that it uses while its interrupt flag is set.
 */
final class Uninterruptibles {
    /** The most attempts; a thread that is interrupted this often is meant to end. */
    private static final int ATTEMPTS_MAX = 10;

    private Uninterruptibles() {}

    /** Work that can be repeated from its start after a failure. */
    @FunctionalInterface
    interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /**
     * Runs {@code work} once, with the interrupt flag cleared at first; an interrupt during the work may still close a
     * file.
     */
    static void run(Runnable work) {
        boolean isInterrupted = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Runs {@code work}, and repeats it if it fails because of an interrupt. What it throws then has another reason,
     * unless there were ten interrupts. The interrupt flag is restored afterwards.
     */
    static <T, E extends Exception> T call(Work<T, E> work) throws E {
        boolean isInterrupted = Thread.interrupted();
        try {
            for (int attempt = 1; true; attempt++) {
                try {
                    return work.run();
                } catch (Exception fault) {
                    boolean isCause = Thread.interrupted();
                    isInterrupted |= isCause;
                    if (!isCause || attempt == ATTEMPTS_MAX) {
                        throw fault;
                    }
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
