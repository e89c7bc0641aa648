package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an embedded engine.
 *
 * @param directory holds the log and the identity; created if absent
 * @param region the name of this engine in region blocks of jobs, in messages and in thread names. It is not stored, so
 *     a directory may be opened under another name later
 * @param threads which threads run the engine
 * @param planners planners in parallel, 1..64
 * @param heartbeatMs the longest time between two heartbeats of a node; after twice this time without one the node is
 *     down. Both are longer with more than 50 nodes for each second of it ({@link Engine#heartbeatTtlMs}), and after a
 *     restart or the loss of many nodes at once the engine waits longer. 0 = no time-out: only {@link Engine#down}
 *     marks nodes as down
 * @param retention how long jobs, nodes and allocations are kept after their end
 * @param history how many allocations {@link Engine#findCollected} still finds after that; anything but none needs
 *     {@code net.openhft:chronicle-map} on the class path, a JDK, and the flags in
 *     {@code engine/docs/embed/embedding.md}
 * @param onFault called once if a fault ended the engine: as soon as its directory is free, so that the callback may
 *     open it again, or after a second if a thread hangs. Called on a thread that is no agent of the engine; with
 *     {@link EngineThreads#INVOKED}, on the thread that drives or closes the engine. What the callback throws is
 *     logged. The fault itself is always logged, by logger {@code dev.steppe}
 * @param cluster the servers that this engine keeps its state with; null = it is alone
 * @param callbacks completes the futures of the engine and calls {@code onFault}; null = a thread of the engine. A task
 *     that it rejects runs on that thread all the same
 * @param watcher which plugin rolls jobs out over regions
 * @param federation the other regions; null = this region is isolated, and no other can join it
 * @param maxLevel the region is not raised above this {@linkplain ApplyRule level} while this server is a member
 */
public record EngineConfig(
        Path directory,
        String region,
        EngineThreads threads,
        int planners,
        long heartbeatMs,
        Retention retention,
        HistoryLimits history,
        Consumer<EngineFault> onFault,
        @Nullable Cluster cluster,
        @Nullable Executor callbacks,
        WatcherConfig watcher,
        @Nullable Federation federation,
        int maxLevel) {
    /**
     * Refuses null, planners out of range, a negative heartbeat, an empty region, a cluster without threads, and a
     * federation without a cluster.
     */
    public EngineConfig {
        Required.value("directory", directory);
        Required.value("region", region);
        Required.value("threads", threads);
        Required.value("retention", retention);
        Required.value("history", history);
        Required.value("onFault", onFault);
        Required.value("watcher", watcher);
        ApplyRule.checkMaxLevel(maxLevel);
        if (planners < 1 || planners > 64) {
            throw new IllegalArgumentException("planners must be 1..64: " + planners);
        }
        if (heartbeatMs < 0 || region.isEmpty()) {
            throw new IllegalArgumentException(
                    "heartbeatMs must not be negative and region not empty: " + heartbeatMs + ", '" + region + "'");
        }
        if (cluster != null && threads == EngineThreads.INVOKED) {
            throw new IllegalArgumentException(
                    "an engine of a cluster needs threads for its connections: use SHARED or DEDICATED, not INVOKED");
        }
        if (federation != null && cluster == null) {
            throw new IllegalArgumentException("a federated engine needs addresses: call withCluster first");
        }
    }

    /** An engine that agrees to the newest level. */
    public EngineConfig(
            Path directory,
            String region,
            EngineThreads threads,
            int planners,
            long heartbeatMs,
            Retention retention,
            HistoryLimits history,
            Consumer<EngineFault> onFault,
            @Nullable Cluster cluster,
            @Nullable Executor callbacks,
            WatcherConfig watcher,
            @Nullable Federation federation) {
        this(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                watcher,
                federation,
                ApplyRule.NEWEST_LEVEL);
    }

    /** Without other regions. */
    public EngineConfig(
            Path directory,
            String region,
            EngineThreads threads,
            int planners,
            long heartbeatMs,
            Retention retention,
            HistoryLimits history,
            Consumer<EngineFault> onFault,
            @Nullable Cluster cluster,
            @Nullable Executor callbacks,
            WatcherConfig watcher) {
        this(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                watcher,
                null);
    }

    /** With the default rollout watcher. */
    public EngineConfig(
            Path directory,
            String region,
            EngineThreads threads,
            int planners,
            long heartbeatMs,
            Retention retention,
            HistoryLimits history,
            Consumer<EngineFault> onFault,
            @Nullable Cluster cluster,
            @Nullable Executor callbacks) {
        this(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                WatcherConfig.DEFAULT);
    }

    /** Alone, without an executor for callbacks. */
    public EngineConfig(
            Path directory,
            String region,
            EngineThreads threads,
            int planners,
            long heartbeatMs,
            Retention retention,
            HistoryLimits history,
            Consumer<EngineFault> onFault) {
        this(directory, region, threads, planners, heartbeatMs, retention, history, onFault, null, null);
    }

    /** Without a fault callback: faults are only logged. */
    public EngineConfig(
            Path directory,
            String region,
            EngineThreads threads,
            int planners,
            long heartbeatMs,
            Retention retention,
            HistoryLimits history) {
        this(directory, region, threads, planners, heartbeatMs, retention, history, fault -> {});
    }

    /** With the default retention, no history and no fault callback. */
    public EngineConfig(Path directory, String region, EngineThreads threads, int planners, long heartbeatMs) {
        this(directory, region, threads, planners, heartbeatMs, Retention.DEFAULT, HistoryLimits.NONE);
    }

    /** Region {@code local}, one thread, one planner, no heartbeats. */
    public static EngineConfig in(Path directory) {
        return new EngineConfig(directory, "local", EngineThreads.SHARED, 1, 0);
    }

    /** A copy with other threads. */
    public EngineConfig with(EngineThreads newThreads) {
        return new EngineConfig(
                directory,
                region,
                newThreads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                watcher,
                federation,
                maxLevel);
    }

    /** A copy with a callback for a fault that ends the engine. */
    public EngineConfig with(Consumer<EngineFault> newListener) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                newListener,
                cluster,
                callbacks,
                watcher,
                federation,
                maxLevel);
    }

    /** A copy with another retention and history. */
    public EngineConfig with(Retention newRetention, HistoryLimits newHistory) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                newRetention,
                newHistory,
                onFault,
                cluster,
                callbacks,
                watcher,
                federation,
                maxLevel);
    }

    /**
     * A copy for an engine that keeps its state together with others. Their region is the same. Clusters that can reach
     * each other have different regions, and with TLS certificates of their own.
     */
    public EngineConfig withCluster(Cluster newCluster) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                Required.value("cluster", newCluster),
                callbacks,
                watcher,
                federation,
                maxLevel);
    }

    /**
     * A copy whose futures complete on {@code executor}, where dependents may block and may close the engine. Listeners
     * of {@link Engine#watch(long, java.util.function.Consumer)} are called there, too.
     */
    public EngineConfig withCallbacks(Executor executor) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                Required.value("executor", executor),
                watcher,
                federation,
                maxLevel);
    }

    /** A copy with another rollout watcher, such as {@code WatcherConfig.named("freeze")}. */
    public EngineConfig withWatcher(WatcherConfig newWatcher) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                newWatcher,
                federation,
                maxLevel);
    }

    /** A copy for a region with another name. */
    public EngineConfig withRegion(String newRegion) {
        return new EngineConfig(
                directory,
                newRegion,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                watcher,
                federation,
                maxLevel);
    }

    /** A copy whose region is federated with others; needs a {@link #withCluster cluster}. */
    public EngineConfig withFederation(Federation newFederation) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                watcher,
                Required.value("federation", newFederation),
                maxLevel);
    }

    /**
     * A copy that holds its region at {@code level}, so that the release of that level can still open the directory. A
     * region that has passed the level keeps its own, and a warning is logged.
     */
    public EngineConfig withMaxLevel(int level) {
        return new EngineConfig(
                directory,
                region,
                threads,
                planners,
                heartbeatMs,
                retention,
                history,
                onFault,
                cluster,
                callbacks,
                watcher,
                federation,
                level);
    }
}
