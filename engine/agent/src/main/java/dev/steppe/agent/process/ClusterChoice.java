package dev.steppe.agent.process;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.process.PeerClusters.Peer;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.LogIdentity;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides with which cluster id a server runs, and when a restore of its region has replaced it. */
record ClusterChoice(RegionClusterIds ids, AgentConfig.Server own, ServerDirectory directory) {
    /** A machine that is switched off delays the start of the others by this much. */
    private static final long SURVEY_MS = 2_000;
    /** An empty directory is bound to its id for good, so a slow response is worth waiting for. */
    private static final long FIRST_SURVEY_MS = 10_000;

    /**
     * The id of the directory; for an empty one that of the other servers, or the region's first id if none answers.
     * Refuses the directory of another region, and one that a restore has replaced.
     */
    long choose(PeerClusters peers) throws OperatingFault {
        LogIdentity stored = storedIdentity();
        if (stored == null) {
            return ofEmptyDirectory(peers.survey(own, own.isJoining() ? FIRST_SURVEY_MS : SURVEY_MS));
        }
        for (Peer peer : peers.survey(own, SURVEY_MS)) {
            OperatingFault replaced = replacement(stored.clusterId(), peer);
            if (replaced != null) {
                throw replaced;
            }
        }
        if (ids.isEmbedded(stored.clusterId())) {
            directory.bindTo(ids.region());
        }
        return stored.clusterId();
    }

    /** Null for an empty directory. Refuses the directory of another region; changes nothing. */
    @Nullable
    LogIdentity storedIdentity() throws OperatingFault {
        directory.checkWhole();
        LogIdentity stored = directory.identity();
        if (stored != null && !directory.isOf(ids, stored.clusterId())) {
            throw new OperatingFault(directory.path() + " has the log of another region than " + ids.region()
                    + " (cluster 0x" + Long.toHexString(stored.clusterId())
                    + "); nothing was changed: check region and data_dir, or take the log over with"
                    + " steppe server restore --any-region");
        }
        return stored;
    }

    private long ofEmptyDirectory(List<Peer> peers) throws OperatingFault {
        Peer newest = peers.stream()
                .filter(peer -> ids.admits(peer.clusterId()))
                .max(Comparator.comparingLong(peer -> ids.generation(peer.clusterId())))
                .orElse(null);
        if (newest == null || newest.clusterId() == ids.first()) {
            return ids.first();
        }
        if (!own.isJoining()) { // Two such servers could begin a second, empty log.
            throw new OperatingFault("region " + ids.region() + " already runs at " + newest.address()
                    + " with a restored log: set server.joins = true, and add this server with"
                    + " steppe operator raft add-peer");
        }
        return newest.clusterId();
    }

    /** Why a server with {@code clusterId} must not run beside {@code peer}; null if it may. */
    @Nullable
    OperatingFault replacement(long clusterId, Peer peer) {
        return ids.generation(peer.clusterId()) <= ids.generation(clusterId)
                ? null
                : new OperatingFault("region " + ids.region() + " was restored at " + peer.address() + ", and "
                        + directory.path() + " has its log from before: move that directory away, set"
                        + " server.joins = true, and add this server with steppe operator raft add-peer");
    }
}
