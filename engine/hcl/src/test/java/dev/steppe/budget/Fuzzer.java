package dev.steppe.budget;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/**
 * Feeds generated texts to a reader, on a thread with half of the default stack. The reader must accept or refuse each
 * text, and allocate no more than its length and the counted steps explain: work that escapes the budget shows as
 * memory without steps. Each text follows from its seed, which a failure prints.
 */
public final class Fuzzer {
    private static final long STACK_BYTES = 512 << 10;
    private static final long FIXED_BYTES = 1 << 20;
    private static final long BYTES_PER_CHAR = 400;
    private static final long BYTES_PER_STEP = 64;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final SplittableRandom random;

    private Fuzzer(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Reads a text within {@code budget}, and returns whether it was accepted. */
    public interface Reader {
        boolean accepts(String text, WorkBudget budget);
    }

    /** Runs the seeds below {@code seedCount}; fails too if the grammar never reaches a result, or never the limit. */
    public static void run(int seedCount, long stepsMax, Function<Fuzzer, String> grammar, Reader reader)
            throws InterruptedException, ExecutionException {
        onSmallStack(() -> {
            int acceptedCount = 0;
            int exhaustedCount = 0;
            List<String> failures = new ArrayList<>();
            for (int seed = 0; seed < seedCount && failures.size() < 5; seed++) {
                Fuzzer fuzzer = new Fuzzer(seed);
                String text = fuzzer.damaged(grammar.apply(fuzzer));
                try {
                    Outcome outcome = check(text, stepsMax, reader);
                    acceptedCount += outcome == Outcome.ACCEPTED ? 1 : 0;
                    exhaustedCount += outcome == Outcome.EXHAUSTED ? 1 : 0;
                } catch (RuntimeException | AssertionError | StackOverflowError failure) {
                    failures.add("seed " + seed + ": " + failure + " for "
                            + text.substring(0, Math.min(300, text.length())));
                }
            }
            if (!failures.isEmpty() || acceptedCount < seedCount / 20 || exhaustedCount == 0) {
                throw new AssertionError(
                        acceptedCount + " accepted, " + exhaustedCount + " exhausted\n" + String.join("\n", failures));
            }
        });
    }

    /** What became of a text. */
    public enum Outcome {
        ACCEPTED,
        REFUSED,
        EXHAUSTED
    }

    /** Reads one text, and fails if it allocates too much. */
    public static Outcome check(String text, long stepsMax, Reader reader) {
        for (boolean isRepeated = false; ; isRepeated = true) { // The first run may load classes.
            WorkBudget budget = new WorkBudget(stepsMax);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            boolean isAccepted = reader.accepts(text, budget);
            long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (bytes <= FIXED_BYTES + BYTES_PER_CHAR * text.length() + BYTES_PER_STEP * budget.spentSteps()) {
                boolean isExhausted = budget.spentSteps() > stepsMax;
                if (isAccepted && isExhausted) {
                    throw new AssertionError("accepted beyond the budget");
                }
                return isAccepted ? Outcome.ACCEPTED : isExhausted ? Outcome.EXHAUSTED : Outcome.REFUSED;
            }
            if (isRepeated) {
                throw new AssertionError(
                        bytes + " bytes for " + text.length() + " characters and " + budget.spentSteps() + " steps");
            }
        }
    }

    /** Runs {@code task} with half of the default stack. */
    public static void onSmallStack(Runnable task) throws InterruptedException, ExecutionException {
        FutureTask<Boolean> run = new FutureTask<>(task, true);
        Thread thread = new Thread(null, run, "fuzzer", STACK_BYTES);
        thread.setDaemon(true);
        thread.start();
        run.get();
    }

    /** A number from 0 to below {@code bound}. */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /** One of {@code choices}. */
    public String pick(String... choices) {
        return choices[below(choices.length)];
    }

    /** {@code inner} within many pairs of {@code open} and {@code close}: near a limit of depth, or far beyond it. */
    public String nested(String open, String inner, String close) {
        int count = new int[] {3, 30, 48, 97, 240, 5_000}[below(6)];
        return open.repeat(count) + inner + close.repeat(count);
    }

    /** Every eighth text has a part left out or repeated. */
    private String damaged(String text) {
        if (text.isEmpty() || below(8) != 0) {
            return text;
        }
        int start = below(text.length());
        int end = Math.min(text.length(), start + 1 + below(8));
        return text.substring(0, start) + text.substring(start, end).repeat(2_000 * below(2)) + text.substring(end);
    }
}
