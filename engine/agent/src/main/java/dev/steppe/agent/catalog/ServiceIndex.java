package dev.steppe.agent.catalog;

import dev.steppe.agent.object.ApiService;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * The instances by service. One thread changes it, and publishes each changed service as a whole with {@link #commit};
 * any thread reads what was published.
 */
final class ServiceIndex {
    /** Services without instances that are kept, so that the index of their removal is known. */
    private static final int REMOVED_MAX = 10_000;

    private final ConcurrentNavigableMap<ServiceKey, CatalogService> published = new ConcurrentSkipListMap<>();
    private final Map<ServiceKey, Draft> drafts = new HashMap<>(); // look-up only
    private final Set<ServiceKey> changed = new LinkedHashSet<>();
    /** No service that is missing from {@code published} has changed after this. */
    private volatile long absentIndex;

    private int removedCount;

    /** A service as its writer has it. */
    private static final class Draft {
        private final SortedMap<String, ApiService> instances = new TreeMap<>();
        private final SortedMap<String, Integer> tagCounts = new TreeMap<>();

        void count(ApiService instance, int step) {
            for (String tag : instance.tags()) {
                tagCounts.merge(tag, step, (left, right) -> left + right == 0 ? null : left + right);
            }
        }
    }

    ServiceIndex(long firstIndex) {
        absentIndex = Math.max(1, firstIndex);
    }

    /** Any thread. */
    CatalogService service(ServiceKey key) {
        CatalogService service = published.get(key);
        return service != null ? service : new CatalogService(key, absentIndex, List.of(), List.of());
    }

    /** The services with instances, from {@code first} on. Any thread. */
    Stream<CatalogService> from(ServiceKey first) {
        return published.tailMap(first).values().stream()
                .filter(service -> !service.instances().isEmpty());
    }

    /** Adds an instance, or replaces the one with its id. */
    void put(ApiService instance) {
        Draft draft = draftOf(instance);
        ApiService before = draft.instances.put(instance.id(), instance);
        draft.count(instance, 1);
        if (before != null) {
            draft.count(before, -1);
        }
    }

    void remove(ApiService instance) {
        Draft draft = draftOf(instance);
        if (draft.instances.remove(instance.id(), instance)) {
            draft.count(instance, -1);
        }
    }

    private Draft draftOf(ApiService instance) {
        ServiceKey key = new ServiceKey(instance.namespace(), instance.serviceName());
        changed.add(key);
        return drafts.computeIfAbsent(key, _ -> new Draft());
    }

    /** Publishes the changes since the last call as those of entry {@code index}. */
    CatalogChanges commit(long index) {
        if (changed.isEmpty()) {
            return CatalogChanges.NONE;
        }
        Set<ServiceKey> keys = new LinkedHashSet<>(changed);
        for (ServiceKey key : changed) {
            CatalogService before = service(key);
            Draft draft = drafts.computeIfAbsent(key, _ -> new Draft());
            CatalogService now = new CatalogService(
                    key, index, List.copyOf(draft.instances.values()), List.copyOf(draft.tagCounts.keySet()));
            published.put(key, now);
            if (now.instances().isEmpty() != before.instances().isEmpty()
                    || !now.tags().equals(before.tags())) {
                keys.add(key.ofNamespace());
            }
            if (now.instances().isEmpty()) {
                drafts.remove(key);
                removedCount++;
            }
        }
        if (removedCount > REMOVED_MAX) {
            absentIndex = index;
            published.values().removeIf(service -> service.instances().isEmpty());
            removedCount = 0;
        }
        changed.clear();
        return new CatalogChanges(keys);
    }
}
