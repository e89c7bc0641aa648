package dev.steppe.agent.serving;

import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Ends pools whose threads ignore interrupts. */
final class ThreadPools {
    private ThreadPools() {}

    /** Drops the waiting tasks, and does not wait. An idle thread notices the end only when it gets a task. */
    static void stop(ThreadPoolExecutor pool) {
        pool.shutdownNow();
        for (int left = pool.getPoolSize(); left > 0; left--) {
            pool.getQueue().offer(new EmptyTask());
        }
    }

    /** A task that does nothing. It has the only type that the queue of a scheduled pool accepts. */
    private static final class EmptyTask extends FutureTask<Boolean> implements RunnableScheduledFuture<Boolean> {
        private EmptyTask() {
            super(() -> true);
        }

        @Override
        public boolean isPeriodic() {
            return false;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return 0;
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(0, other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
