package dev.steppe.agent.state;

import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.model.acl.Rights;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The newest responses to the reads of one region, so that equal requests share one. A response holds until one of the
 * tables that its route depends on changes. Requests that queue up also share a response that was computed after they
 * arrived. Any thread.
 */
public final class ResponseCache {
    private static final int COUNT_MAX = 10_000;
    private static final long BYTES_MAX =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final Map<Key, Known> byRequest = new ConcurrentHashMap<>(); // look-up only
    private final AtomicLong byteCount = new AtomicLong();

    /**
     * What requests that share a response have in common.
     *
     * @param request see {@link ResponseCache#key}
     * @param rights the {@linkplain Rights#fingerprint fingerprint} of the sender's rights
     */
    public record Key(String request, String rights) {}

    /**
     * A response.
     *
     * @param index the last change of what was read
     * @param tables what the response depends on
     * @param tablesIndex the last change of these tables
     * @param hasLeader what the response says about the region
     * @param raftIndex the {@linkplain RegionState#raftIndex last entry} of the state that was read
     */
    public record Known(
            long index, Set<Table> tables, long tablesIndex, boolean hasLeader, Response response, long raftIndex) {}

    /**
     * What equal reads have in common: the path and the parameters, except for those that say when to answer and which
     * region. Both texts are as sent.
     */
    public static String key(String path, String query) {
        if (!hasOwnTerms(query)) {
            return path + '?' + query;
        }
        StringBuilder key = new StringBuilder(path).append('?');
        for (String part : query.split("&", -1)) {
            int equals = part.indexOf('=');
            switch (equals < 0 ? part : part.substring(0, equals)) {
                case "index", "wait", "stale", "region" -> {}
                default ->
                    key.append(key.charAt(key.length() - 1) == '?' ? "" : "&").append(part);
            }
        }
        return key.toString();
    }

    /** Whether a parameter may say when to answer, or which region. */
    public static boolean hasOwnTerms(String query) {
        return query.contains("index") || query.contains("wait") || query.contains("stale") || query.contains("region");
    }

    /** The response that still holds in {@code state}; null if there is none. */
    public @Nullable Known find(Key key, RegionState state, boolean hasLeader) {
        Known known = byRequest.get(key);
        return known != null
                        && known.hasLeader() == hasLeader
                        && state.changes().of(known.tables()) == known.tablesIndex()
                ? known
                : null;
    }

    /** A response that still holds, or that contains entry {@code raftIndex}; null if there is none. */
    public @Nullable Known findSince(Key key, RegionState state, boolean hasLeader, long raftIndex) {
        Known known = byRequest.get(key);
        boolean isRecent = known != null && known.hasLeader() == hasLeader && known.raftIndex() >= raftIndex;
        return isRecent ? known : find(key, state, hasLeader);
    }

    /** Keeps a response in place of an earlier one. */
    public void keep(Key key, Known known) {
        long bytes = known.response().body().bytes().length;
        if (bytes > BYTES_MAX) {
            return;
        }
        if (byteCount.get() + bytes > BYTES_MAX || byRequest.size() >= COUNT_MAX) {
            byRequest.clear(); // Most of them are outdated.
            byteCount.set(0);
        }
        Known before = byRequest.put(key, known);
        byteCount.addAndGet(
                bytes - (before == null ? 0 : before.response().body().bytes().length));
    }
}
