package dev.steppe.client;

import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.setup.TemplateInputs.Query;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queries that the templates of one task follow at providers, with their latest results. A failure never replaces
 * data. Owned by the client's thread.
 */
final class TemplateQueries {
    private final ClientParts parts;
    private final TaskRunner task;
    private final Listener listener;
    private final Map<Query, Followed> followed = new LinkedHashMap<>();
    /** What the latest rendering of all templates has read. */
    private Set<Query> needed = Set.of();

    /** Learns of results, on the client's thread. */
    interface Listener {
        /** A query has another result; {@code isFirst} if it had no data before. */
        void resultChanged(boolean isFirst);

        /** A query keeps its data, because its provider fails. */
        void stale(String message);
    }

    private static final class Followed {
        private Provider.@Nullable Watch watch;
        private @Nullable DataResult result;
    }

    TemplateQueries(ClientParts parts, TaskRunner task, Listener listener) {
        this.parts = parts;
        this.task = task;
        this.listener = listener;
    }

    /** A copy, without the queries that have no result yet. */
    Map<Query, DataResult> results() {
        Map<Query, DataResult> results = new HashMap<>();
        followed.forEach((query, entry) -> {
            if (entry.result != null) {
                results.put(query, entry.result);
            }
        });
        return results;
    }

    /**
     * Follows the queries of a rendering, and no others.
     *
     * @param isComplete false if it stopped early; then the queries of the latest complete one are kept as well
     */
    void follow(Set<Query> read, boolean isComplete) {
        needed = isComplete ? read : needed;
        for (Query query : new HashSet<>(followed.keySet())) {
            if (!read.contains(query) && !needed.contains(query)) {
                Followed entry = followed.remove(query);
                if (entry != null && entry.watch != null) {
                    entry.watch.close();
                }
            }
        }
        read.stream().filter(query -> !followed.containsKey(query)).forEach(this::watch);
    }

    private void watch(Query query) {
        Followed entry = new Followed();
        followed.put(query, entry);
        entry.watch = parts.providers()
                .find(query.provider())
                .orElseThrow()
                .watch(
                        task.workload(),
                        query.data(),
                        result -> parts.loop().execute(() -> {
                            if (entry.equals(followed.get(query))) {
                                take(entry, result);
                            }
                        }));
    }

    private void take(Followed entry, DataResult result) {
        boolean hasData = entry.result != null && !(entry.result instanceof DataResult.Failed);
        if (hasData && result instanceof DataResult.Failed failed) {
            listener.stale(failed.message());
        } else if (!result.equals(entry.result)) {
            entry.result = result;
            listener.resultChanged(!hasData);
        }
    }

    /** Ends all watches. */
    void close() {
        follow(Set.of(), true);
    }
}
