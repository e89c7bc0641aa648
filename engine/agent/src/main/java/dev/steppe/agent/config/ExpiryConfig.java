package dev.steppe.agent.config;

import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerTuning;
import dev.steppe.server.ServerTuning.Heartbeats;
import dev.steppe.text.DurationText;
import java.math.BigDecimal;
import java.util.concurrent.TimeUnit;

/**
 * When ended rows and silent nodes expire. The retention and the heartbeats of the server that leads apply.
 *
 * @param archiveMaxMb this server's disk space for collected allocations; 0 = it keeps none
 * @param expiredTokenMs the retention of a token after its expiry
 */
public record ExpiryConfig(Retention retention, Heartbeats heartbeats, int archiveMaxMb, long expiredTokenMs) {
    /** Without any of the settings. */
    public static final ExpiryConfig DEFAULT = new ExpiryConfig(
            Retention.DEFAULT,
            new Heartbeats(ServerDefaults.NODE_HEARTBEAT_MS, 50, 10_000, 300_000),
            0,
            ServerTuning.NONE.expiredTokenMs());

    /** Several times the sleep of an idle leader agent. */
    private static final long PERIOD_MIN_MS = 100;

    private static final double RATE_MIN = 0.01;
    private static final int RATE_MAX = 1_000_000;
    private static final int ARCHIVE_MAX_MB = 16_384;

    /** The work of a server with these settings and {@code planners} planners. */
    public ServerConfig.Work work(int planners) {
        return ServerDefaults.work(planners).with(retention, HistoryLimits.NONE);
    }

    /** The settings that {@link #work} cannot hold. */
    public ServerTuning tuning() {
        return new ServerTuning(heartbeats, (long) archiveMaxMb << 20, expiredTokenMs);
    }

    static ExpiryConfig read(ConfigSection server) {
        return new ExpiryConfig(
                readRetention(server),
                readHeartbeats(server),
                server.whole("archive_max_mb", 0, ARCHIVE_MAX_MB, 0),
                timeMs(server, "acl_token_gc_threshold", 0, DEFAULT.expiredTokenMs));
    }

    private static Retention readRetention(ConfigSection server) {
        Retention defaults = DEFAULT.retention;
        return new Retention(
                timeMs(server, "job_gc_interval", PERIOD_MIN_MS, defaults.intervalMs()),
                timeMs(server, "eval_gc_threshold", 0, defaults.evaluationMs()),
                timeMs(server, "batch_eval_gc_threshold", 0, defaults.batchMs()),
                timeMs(server, "job_gc_threshold", 0, defaults.jobMs()),
                timeMs(server, "deployment_gc_threshold", 0, defaults.deploymentMs()),
                timeMs(server, "node_gc_threshold", 0, defaults.nodeMs()),
                timeMs(server, "outcome_gc_threshold", 0, defaults.outcomeMs()));
    }

    private static Heartbeats readHeartbeats(ConfigSection server) {
        Heartbeats defaults = DEFAULT.heartbeats;
        long ttlMs = timeMs(server, "min_heartbeat_ttl", PERIOD_MIN_MS, defaults.ttlMinMs());
        double rate = rate(server, "max_heartbeats_per_second", defaults.perSecondMax());
        long graceMs = timeMs(server, "heartbeat_grace", PERIOD_MIN_MS, defaults.graceMs());
        long silenceMaxMs = 2 * ttlMs + graceMs;
        String failover = "failover_heartbeat_ttl";
        long failoverMs = timeMs(server, failover, PERIOD_MIN_MS, Math.max(silenceMaxMs, defaults.failoverTtlMs()));
        if (failoverMs < silenceMaxMs) {
            server.warn(
                    failover,
                    "is raised to " + DurationText.ofMillis(silenceMaxMs) + ", for which a healthy node may be silent:"
                            + " lower min_heartbeat_ttl or heartbeat_grace too");
        }
        return new Heartbeats(ttlMs, rate, graceMs, Math.max(failoverMs, silenceMaxMs));
    }

    private static long timeMs(ConfigSection server, String name, long minMs, long defaultMs) {
        String text = server.lenientText(
                name,
                DurationText.ofMillis(defaultMs),
                value -> DurationText.nanosOf(value) >= TimeUnit.MILLISECONDS.toNanos(minMs),
                "a time such as 30s or 1h30m" + (minMs == 0 ? "" : ", of at least " + minMs + "ms"));
        return text.isEmpty() ? defaultMs : TimeUnit.NANOSECONDS.toMillis(DurationText.nanosOf(text));
    }

    private static double rate(ConfigSection server, String name, double defaultRate) {
        String text = server.lenientText(
                name,
                Double.toString(defaultRate),
                ExpiryConfig::isRate,
                "a number from " + RATE_MIN + " to " + RATE_MAX);
        return text.isEmpty() ? defaultRate : new BigDecimal(text).doubleValue();
    }

    private static boolean isRate(String text) {
        try {
            double rate = new BigDecimal(text).doubleValue();
            return rate >= RATE_MIN && rate <= RATE_MAX;
        } catch (NumberFormatException malformed) {
            return false;
        }
    }
}
