package dev.steppe.cluster;

import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.server.ServerConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Several regions in one process.
 *
 * @param regions region names
 * @param serverCount servers of each region: 1, 3, 5 or 7
 * @param directory parent of the servers' data directories
 * @param timing time-outs of every group
 * @param work thread layout of every server
 * @param watcher settings of the rollout watcher
 * @param limits size limits of every group
 */
public record FederationConfig(
        List<String> regions,
        int serverCount,
        Path directory,
        RaftConfig.Timing timing,
        ServerConfig.Work work,
        SortedMap<String, String> watcher,
        RaftConfig.Limits limits) {
    /** Uses small size limits, for many servers on one machine. */
    public FederationConfig(
            List<String> regions,
            int serverCount,
            Path directory,
            RaftConfig.Timing timing,
            ServerConfig.Work work,
            SortedMap<String, String> watcher) {
        this(regions, serverCount, directory, timing, work, watcher, RaftConfig.Limits.SMALL);
    }

    /** Servers as an agent runs them. */
    public static FederationConfig ofAgents(
            List<String> regions, int serverCount, Path directory, ServerConfig.Work work) {
        return new FederationConfig(
                regions, serverCount, directory, ServerDefaults.TIMING, work, new TreeMap<>(), ServerDefaults.LIMITS);
    }

    /** Takes an ordered copy. */
    public FederationConfig {
        regions = List.copyOf(regions);
    }
}
