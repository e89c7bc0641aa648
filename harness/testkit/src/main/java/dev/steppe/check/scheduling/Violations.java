package dev.steppe.check.scheduling;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Violations of a contract, without duplicates, in the order found. */
final class Violations {
    /** Maximum allocation per call, on average. */
    static final int BYTES_MAX = 4_096;

    private static final int ROUNDS = 2_000;

    private final Set<String> found = new LinkedHashSet<>();

    void addIf(boolean isBroken, String message) {
        if (isBroken) {
            found.add(message);
        }
    }

    /** Runs {@code questions}; an exception is a violation. */
    void unlessThrown(Runnable questions) {
        try {
            questions.run();
        } catch (RuntimeException e) {
            found.add("it throws " + e);
        }
    }

    /**
     * Calls {@code question} repeatedly, after a warm-up, and adds a violation if a call allocates more than
     * {@link #BYTES_MAX} on average.
     */
    void addIfCostly(Runnable question) {
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
            long bytes = 0;
            for (int pass = 0; pass < 2; pass++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < ROUNDS; i++) {
                    question.run();
                }
                bytes = threads.getCurrentThreadAllocatedBytes() - before;
            }
            addIf(bytes / ROUNDS > BYTES_MAX, "an answer allocates more than " + BYTES_MAX + " bytes");
        }
    }

    List<String> found() {
        return List.copyOf(found);
    }
}
