package dev.steppe.server;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineEnvironment;
import dev.steppe.base.Internal;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.storage.memory.MemoryDisk;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server that {@link ServerConfig} does not offer.
 *
 * @param heartbeats null = they follow from {@link ServerConfig.Work#heartbeatMs()}
 * @param archiveMaxBytes the disk space for collected allocations, from 1 MiB; 0 = as {@link ServerConfig.Work} has it
 * @param expiredTokenMs the retention of a token after its expiry
 * @param stateMaxBytes the heap that this server gives to the state
 * @param environment where the log is, and the checks and scorers that an embedder adds; its clock is not read
 * @param memoryDisk keeps a log in memory from one server to the next; null = each has a new disk
 * @param planning changes the configuration of each planner
 * @param queuePolicy stored as the region's policy if it has none; null = the default of a new region
 * @param timeLimits stored as those of the region if it has none; null = nothing is stored
 */
@Internal
public record ServerTuning(
        @Nullable Heartbeats heartbeats,
        long archiveMaxBytes,
        long expiredTokenMs,
        long stateMaxBytes,
        EngineEnvironment environment,
        @Nullable MemoryDisk memoryDisk,
        UnaryOperator<PlannerConfig> planning,
        @Nullable QueuePolicy queuePolicy,
        @Nullable TimeLimitPolicy timeLimits) {
    /** The tuning that changes no setting. */
    public static final ServerTuning NONE = new ServerTuning(null, 0, AclTables.EXPIRED_TOKEN_AGE_MS);

    /**
     * How long nodes may be silent ({@code engine/docs/operate/nodes.md#heartbeats}).
     *
     * @param ttlMinMs the time between two heartbeats of a node in a small fleet
     * @param perSecondMax in a larger fleet, that time is the number of nodes divided by this rate. If it is infinite,
     *     the time never grows, and the other two times follow from it
     * @param graceMs how much later a heartbeat is still accepted
     * @param failoverTtlMs how long a new leader waits at least for the first heartbeat of each node
     */
    public record Heartbeats(long ttlMinMs, double perSecondMax, long graceMs, long failoverTtlMs) {}

    /** The tuning for an embedder, whose heartbeat interval holds on a fleet of any size. */
    static ServerTuning of(EngineConfig config) {
        Heartbeats fixed =
                config.heartbeatMs() == 0 ? null : new Heartbeats(config.heartbeatMs(), Double.POSITIVE_INFINITY, 0, 0);
        return new ServerTuning(fixed, 0, AclTables.EXPIRED_TOKEN_AGE_MS).with(config.environment());
    }

    /**
     * A tuning with the budget of an embedded server, a third of the heap: it holds two states while it installs a
     * snapshot or rolls back.
     */
    public ServerTuning(@Nullable Heartbeats heartbeats, long archiveMaxBytes, long expiredTokenMs) {
        this(
                heartbeats,
                archiveMaxBytes,
                expiredTokenMs,
                Runtime.getRuntime().maxMemory() / 3,
                EngineEnvironment.DEFAULT,
                null,
                UnaryOperator.identity(),
                null,
                null);
    }

    /** A copy with another budget. */
    public ServerTuning withStateMaxBytes(long bytes) {
        return new ServerTuning(
                heartbeats,
                archiveMaxBytes,
                expiredTokenMs,
                bytes,
                environment,
                memoryDisk,
                planning,
                queuePolicy,
                timeLimits);
    }

    /** A copy with other policies. */
    public ServerTuning withPolicies(@Nullable QueuePolicy policy, @Nullable TimeLimitPolicy newTimeLimits) {
        return new ServerTuning(
                heartbeats,
                archiveMaxBytes,
                expiredTokenMs,
                stateMaxBytes,
                environment,
                memoryDisk,
                planning,
                policy,
                newTimeLimits);
    }

    ServerTuning with(EngineEnvironment newEnvironment) {
        return new ServerTuning(
                heartbeats,
                archiveMaxBytes,
                expiredTokenMs,
                stateMaxBytes,
                newEnvironment,
                memoryDisk,
                planning,
                queuePolicy,
                timeLimits);
    }

    ServerTuning with(MemoryDisk newDisk, UnaryOperator<PlannerConfig> newPlanning) {
        return new ServerTuning(
                heartbeats,
                archiveMaxBytes,
                expiredTokenMs,
                stateMaxBytes,
                environment,
                newDisk,
                newPlanning,
                queuePolicy,
                timeLimits);
    }

    /** The settings of heartbeats; null if nodes never time out. */
    @Nullable
    HeartbeatConfig heartbeatConfig(ServerConfig.Work work) {
        if (heartbeats == null) {
            return work.heartbeatMs() == 0 ? null : HeartbeatConfig.every(work.heartbeatMs());
        } else if (Double.isInfinite(heartbeats.perSecondMax())) {
            return HeartbeatConfig.every(heartbeats.ttlMinMs()).fixed();
        }
        long spacingNs = Math.round(1e9 / heartbeats.perSecondMax());
        return new HeartbeatConfig(heartbeats.ttlMinMs(), spacingNs, heartbeats.graceMs(), heartbeats.failoverTtlMs());
    }
}
