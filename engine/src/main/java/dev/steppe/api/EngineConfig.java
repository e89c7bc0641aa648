package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.NeighbourCheck;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.rank.Scorer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an embedded engine. Make it with the {@linkplain #builder() builder}:
 *
 * <pre>{@code EngineConfig.builder().directory(path).heartbeats(Duration.ofSeconds(10)).build()}</pre>
 *
 * @param directory holds the log and the identity; created if absent. Null only for an engine in memory
 * @param region the name of this engine in region blocks of jobs, in messages and in thread names. It is not stored, so
 *     a directory may be opened under another name later
 * @param threads which threads run the engine
 * @param planners the most planners in parallel, 1..64; one works alone unless there is a backlog
 * @param heartbeatMs the longest time between two heartbeats of a node; after twice this time without one the node is
 *     down. That holds for any number of nodes. After an election or the loss of many nodes at once, the engine waits
 *     longer for nodes that have no {@link Worker}. 0 = no time-out: only {@link Engine#down} marks nodes as down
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
 * @param environment what the {@linkplain #builder() builder} sets in place of the platform's disk and clock, and adds
 *     to its plugins
 */
@SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of embedders.
public record EngineConfig(
        @Nullable Path directory,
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
        int maxLevel,
        EngineEnvironment environment) {
    /**
     * Refuses null, planners out of range, a negative heartbeat, an empty region, a cluster without threads, a
     * federation without a cluster, and what the environment excludes.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
    public EngineConfig {
        if (!Required.value("environment", environment).isInMemory()) {
            Objects.requireNonNull(directory, "directory must not be null");
        } else if (directory != null
                || cluster != null
                || !Required.value("history", history).isNone()) {
            throw new IllegalArgumentException(
                    "an in-memory engine cannot have a directory, cluster or history, which need a disk:"
                            + " leave them out, or call directory()");
        }
        if (cluster != null && environment.clock() != null) {
            throw new IllegalArgumentException(
                    "the elections of a cluster need the platform's clock: leave out clock()");
        }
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
            throw new IllegalArgumentException("a federated engine needs addresses: call cluster() too");
        }
    }

    /**
     * An engine that agrees to the newest level.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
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
                ApplyRule.NEWEST_LEVEL,
                EngineEnvironment.DEFAULT);
    }

    /**
     * An engine without other regions.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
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

    /**
     * An engine with the default rollout watcher.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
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

    /**
     * An engine that is alone, without an executor for callbacks.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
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

    /**
     * An engine without a fault callback: faults are only logged.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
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

    /**
     * An engine with the default retention, no history and no fault callback.
     *
     * @deprecated use {@link #builder()}
     */
    @Deprecated(since = "1.1")
    public EngineConfig(Path directory, String region, EngineThreads threads, int planners, long heartbeatMs) {
        this(directory, region, threads, planners, heartbeatMs, Retention.DEFAULT, HistoryLimits.NONE);
    }

    /**
     * Region {@code local}, one thread, one planner, no heartbeats.
     *
     * @deprecated use {@code builder().directory(directory).build()}
     */
    @Deprecated(since = "1.1")
    public static EngineConfig in(Path directory) {
        return new EngineConfig(directory, "local", EngineThreads.SHARED, 1, 0);
    }

    /**
     * A copy with other threads.
     *
     * @deprecated use {@link Builder#threads}
     */
    @Deprecated(since = "1.1")
    public EngineConfig with(EngineThreads newThreads) {
        return toBuilder().threads(newThreads).build();
    }

    /**
     * A copy with a callback for a fault that ends the engine.
     *
     * @deprecated use {@link Builder#onFault}
     */
    @Deprecated(since = "1.1")
    public EngineConfig with(Consumer<EngineFault> newListener) {
        return toBuilder().onFault(newListener).build();
    }

    /**
     * A copy with another retention and history.
     *
     * @deprecated use {@link Builder#retention} and {@link Builder#history}
     */
    @Deprecated(since = "1.1")
    public EngineConfig with(Retention newRetention, HistoryLimits newHistory) {
        return toBuilder().retention(newRetention).history(newHistory).build();
    }

    /**
     * A copy for an engine that keeps its state together with others. Their region is the same. Clusters that can reach
     * each other must have different regions and, if they use TLS, certificates of their own.
     *
     * @deprecated use {@link Builder#cluster}
     */
    @Deprecated(since = "1.1")
    public EngineConfig withCluster(Cluster newCluster) {
        return toBuilder().cluster(newCluster).build();
    }

    /**
     * A copy whose futures complete on {@code executor}, where dependents may block and may close the engine. Listeners
     * of {@link Engine#watch(long, java.util.function.Consumer)} are called there, too.
     *
     * @deprecated use {@link Builder#callbacks}
     */
    @Deprecated(since = "1.1")
    public EngineConfig withCallbacks(Executor executor) {
        return toBuilder().callbacks(executor).build();
    }

    /**
     * A copy with another rollout watcher, such as {@code WatcherConfig.named("freeze")}.
     *
     * @deprecated use {@link Builder#watcher}
     */
    @Deprecated(since = "1.1")
    public EngineConfig withWatcher(WatcherConfig newWatcher) {
        return toBuilder().watcher(newWatcher).build();
    }

    /**
     * A copy for a region with another name.
     *
     * @deprecated use {@link Builder#region}
     */
    @Deprecated(since = "1.1")
    public EngineConfig withRegion(String newRegion) {
        return toBuilder().region(newRegion).build();
    }

    /**
     * A copy whose region is federated with others; needs a cluster.
     *
     * @deprecated use {@link Builder#federation}
     */
    @Deprecated(since = "1.1")
    public EngineConfig withFederation(Federation newFederation) {
        return toBuilder().federation(newFederation).build();
    }

    /**
     * A copy that holds its region at {@code level}, so that the release of that level can still open the directory. A
     * region that has passed the level keeps its own, and a warning is logged.
     *
     * @deprecated use {@link Builder#maxLevel}
     */
    @Deprecated(since = "1.1")
    public EngineConfig withMaxLevel(int level) {
        return toBuilder().maxLevel(level).build();
    }

    /** Begins with region {@code local}, one thread, one planner and no heartbeats; needs a directory or memory. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that begins with this configuration. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.directory = directory;
        builder.region = region;
        builder.threads = threads;
        builder.planners = planners;
        builder.heartbeatMs = heartbeatMs;
        builder.retention = retention;
        builder.history = history;
        builder.onFault = onFault;
        builder.cluster = cluster;
        builder.callbacks = callbacks;
        builder.watcher = watcher;
        builder.federation = federation;
        builder.maxLevel = maxLevel;
        builder.isInMemory = environment.isInMemory();
        builder.clock = environment.clock();
        builder.checks.addAll(environment.checks());
        builder.scorers.addAll(environment.scorers());
        return builder;
    }

    /** Collects the settings that {@link EngineConfig} describes; {@link #build} checks them. Owned by one thread. */
    public static final class Builder {
        private final List<FeasibilityCheck> checks = new ArrayList<>();
        private final List<Scorer> scorers = new ArrayList<>();
        private @Nullable Path directory;
        private String region = "local";
        private EngineThreads threads = EngineThreads.SHARED;
        private int planners = 1;
        private long heartbeatMs;
        private Retention retention = Retention.DEFAULT;
        private HistoryLimits history = HistoryLimits.NONE;
        private Consumer<EngineFault> onFault = fault -> {};
        private @Nullable Cluster cluster;
        private @Nullable Executor callbacks;
        private WatcherConfig watcher = WatcherConfig.DEFAULT;
        private @Nullable Federation federation;
        private int maxLevel = ApplyRule.NEWEST_LEVEL;
        private boolean isInMemory;
        private @Nullable InstantSource clock;

        private Builder() {}

        /** Keeps the log in a directory, instead of in memory. */
        public Builder directory(Path newDirectory) {
            directory = Required.value("directory", newDirectory);
            isInMemory = false;
            return this;
        }

        /** Keeps the log in memory: no file is touched, and the state ends with the engine. No cluster or history. */
        public Builder inMemory() {
            directory = null;
            isInMemory = true;
            return this;
        }

        /**
         * Replaces the platform's clocks, for dates and for every time-out of the scheduler; read to the millisecond,
         * on the threads of the engine. Time-outs ignore a step backwards. No cluster.
         */
        public Builder clock(InstantSource newClock) {
            clock = Required.value("clock", newClock);
            return this;
        }

        /** Adds a check, which runs after those that {@link java.util.ServiceLoader} finds. */
        public Builder check(FeasibilityCheck check) {
            checks.add(Required.value("check", check));
            return this;
        }

        /** Adds a check that sees what else runs on the node. The engine then makes one plan at a time. */
        public Builder neighbourCheck(NeighbourCheck check) {
            return check(check);
        }

        /** Adds a scorer to those that {@link java.util.ServiceLoader} finds. All planners share the object. */
        public Builder scorer(Scorer scorer) {
            scorers.add(Required.value("scorer", scorer));
            return this;
        }

        /** See {@link EngineConfig#heartbeatMs()}; zero, or at least a millisecond. */
        public Builder heartbeats(Duration duration) {
            heartbeatMs = Required.value("duration", duration).isZero() ? 0 : checkedMs(duration);
            return this;
        }

        private static long checkedMs(Duration duration) {
            if (duration.toMillis() < 1) {
                throw new IllegalArgumentException(
                        "the interval of heartbeats must be 0 or at least 1 ms: " + duration);
            }
            return duration.toMillis();
        }

        /** Names the region; {@code local} by default. See {@link EngineConfig#region()}. */
        public Builder region(String newRegion) {
            region = newRegion;
            return this;
        }

        /** Chooses which threads run the engine; {@link EngineThreads#SHARED} by default. */
        public Builder threads(EngineThreads newThreads) {
            threads = newThreads;
            return this;
        }

        /** Lets up to so many planners work in parallel, 1..64; 1 by default. */
        public Builder planners(int count) {
            planners = count;
            return this;
        }

        /** Sets how long jobs, nodes and allocations are kept after their end. */
        public Builder retention(Retention newRetention) {
            retention = newRetention;
            return this;
        }

        /** Keeps collected allocations for {@link Engine#findCollected}. See {@link EngineConfig#history()}. */
        public Builder history(HistoryLimits newHistory) {
            history = newHistory;
            return this;
        }

        /** Calls {@code listener} once if a fault ends the engine. See {@link EngineConfig#onFault()}. */
        public Builder onFault(Consumer<EngineFault> listener) {
            onFault = listener;
            return this;
        }

        /**
         * Keeps the state together with other engines of the same region. Clusters that can reach each other must have
         * different regions and, if they use TLS, certificates of their own.
         */
        public Builder cluster(Cluster newCluster) {
            cluster = Required.value("cluster", newCluster);
            return this;
        }

        /**
         * Completes futures on {@code executor}, where dependents may block and may close the engine. Listeners of
         * {@link Engine#watch(long, Consumer)} are called there, too.
         */
        public Builder callbacks(Executor executor) {
            callbacks = Required.value("executor", executor);
            return this;
        }

        /** Selects the rollout watcher, such as {@code WatcherConfig.named("freeze")}. */
        public Builder watcher(WatcherConfig newWatcher) {
            watcher = newWatcher;
            return this;
        }

        /** Federates the region with others; needs a {@link #cluster}. */
        public Builder federation(Federation newFederation) {
            federation = Required.value("federation", newFederation);
            return this;
        }

        /**
         * Holds the region at {@code level}, so that the release of that level can still open the directory. A region
         * that has passed the level keeps its own, and a warning is logged.
         */
        public Builder maxLevel(int level) {
            maxLevel = level;
            return this;
        }

        /**
         * Refuses planners out of range, an empty region, a federation without a cluster, a cluster with
         * {@link EngineThreads#INVOKED} or a clock, and an engine in memory with a cluster or history.
         */
        public EngineConfig build() {
            if (directory == null && !isInMemory) {
                throw new IllegalStateException("the engine has no place for its log: call directory() or inMemory()");
            }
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
                    maxLevel,
                    new EngineEnvironment(isInMemory, clock, checks, scorers));
        }
    }
}
