package dev.steppe.load;

import java.util.concurrent.TimeUnit;

/**
 * Finds out when the JIT compiler has become quiet: it has then used little processor time in each of some seconds in
 * which jobs were placed. Stays quiet from then on. Owned by one thread.
 */
public final class CompilerWatch {
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int QUIET_WINDOWS = 3;
    /** The largest share of all processor time that the compiler may use in a quiet window. */
    private static final int SHARE_MAX_PCT = 5;

    private long elapsedNs;
    private long cpuNs;
    private long compilerNs;
    private int quietCount;

    /** Adds a time in which jobs were placed. */
    public void add(long moreElapsedNs, long moreCpuNs, long moreCompilerNs) {
        elapsedNs += moreElapsedNs;
        cpuNs += moreCpuNs;
        compilerNs += moreCompilerNs;
        if (elapsedNs < WINDOW_NS || isQuiet()) {
            return;
        }
        quietCount = compilerNs <= cpuNs * SHARE_MAX_PCT / 100 ? quietCount + 1 : 0;
        elapsedNs = 0;
        cpuNs = 0;
        compilerNs = 0;
    }

    /** Whether the compiler has become quiet. */
    public boolean isQuiet() {
        return quietCount >= QUIET_WINDOWS;
    }
}
