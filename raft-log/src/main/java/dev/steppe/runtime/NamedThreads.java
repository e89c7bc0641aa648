package dev.steppe.runtime;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates the threads of Steppe: named daemon threads that cannot be interrupted and whose uncaught exceptions trigger
 * the halt switch. An interrupt would close the file channel in use for every later user of the log, so it is ignored;
 * agents are stopped only by their host.
 */
public final class NamedThreads implements ThreadFactory {
    /** Every thread name begins with this. */
    static final String PREFIX = "steppe-";

    /**
     * The stack size is fixed, so that results do not depend on {@code -Xss} or the JIT compiler: the longest patterns
     * overflow the default stack, and then match nothing. Only pages in use take memory.
     */
    private static final long STACK_BYTES = 8L << 20;

    private final String name;
    private final HaltSwitch haltSwitch;
    private final AtomicInteger madeCount = new AtomicInteger();

    /** Creates threads named {@code steppe-NAME}; from the second on with a number appended. */
    public NamedThreads(String name, HaltSwitch haltSwitch) {
        this.name = name;
        this.haltSwitch = haltSwitch;
    }

    /** Whether the calling thread is one of Steppe. */
    public static boolean isCurrent() {
        return Thread.currentThread() instanceof UninterruptedThread;
    }

    @Override
    public Thread newThread(Runnable task) {
        int number = madeCount.getAndIncrement();
        Thread thread = new UninterruptedThread(task, PREFIX + name + (number == 0 ? "" : "-" + number));
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, cause) ->
                haltSwitch.halt(HaltSwitch.BROKEN, "thread " + dead.getName() + " failed: " + cause, cause));
        return thread;
    }

    private static final class UninterruptedThread extends Thread {
        UninterruptedThread(Runnable task, String name) {
            super(null, task, name, STACK_BYTES);
        }

        /** Does nothing; see the class comment. */
        @Override
        public void interrupt() {
            // Deliberately not passed on: the flag would close the file channel in use.
        }
    }
}
