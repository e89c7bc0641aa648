package dev.steppe.agent.metrics;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** How far the warm-up of this process has got. Any thread. */
public final class WarmUpMeter {
    private final AtomicInteger jobCount = new AtomicInteger();
    private volatile boolean isRunning;

    public void setRunning(boolean isRunningNow) {
        isRunning = isRunningNow;
    }

    public boolean isRunning() {
        return isRunning;
    }

    /** The region of the warm-up has accepted a job. */
    public void onJob() {
        jobCount.incrementAndGet();
    }

    public int jobCount() {
        return jobCount.get();
    }

    /** Adds both gauges, also for a process without a warm-up. */
    public void addTo(Scrape scrape) {
        scrape.gauges().add("steppe_warm_up_running", Map.of(), isRunning ? 1 : 0);
        scrape.gauges().add("steppe_warm_up_jobs", Map.of(), jobCount());
    }
}
