package dev.steppe.agent.catalog;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangedServices;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import dev.steppe.gateway.ServiceListing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients that wait for a change of the services in their templates, with one request for each node. A change costs
 * only the requests that name its service. Any thread; the state is owned by the executor.
 */
public final class CatalogWatches {
    static final int LISTINGS_MAX = 10_000;
    /** Below the time after which clients give up a request. */
    private static final long WAIT_MAX_SECONDS = 20;

    private final ScheduledExecutorService executor;
    private final TemplateListings listings;
    private final Map<String, Waiting> byNode = new HashMap<>(); // look-up only
    private final Map<ServiceKey, Set<Waiting>> byService = new HashMap<>(); // look-up only

    private static final class Waiting {
        private final WatchServices request;
        private final Consumer<Answer> onResponse;
        private @Nullable Future<?> timer;

        Waiting(WatchServices request, Consumer<Answer> onResponse) {
            this.request = request;
            this.onResponse = onResponse;
        }
    }

    /** {@code executor} runs one task at a time. It encodes whole services, so it should not be that of the feed. */
    public CatalogWatches(ServiceCatalog catalog, ScheduledExecutorService executor) {
        this.executor = executor;
        listings = new TemplateListings(catalog);
    }

    /** Responds now if the client's listings are outdated, and otherwise when they become so. */
    public void add(WatchServices request, Consumer<Answer> onResponse) {
        if (request.known().size() > LISTINGS_MAX) {
            onResponse.accept(new Refused(
                    request.requestId(), "the templates of a node may read up to " + LISTINGS_MAX + " services"));
        } else {
            executor.execute(() -> hold(new Waiting(request, onResponse)));
        }
    }

    /** The catalog has published these changes. */
    public void onChanges(CatalogChanges changes) {
        if (!changes.services().isEmpty()) {
            executor.execute(() -> wake(changes.services()));
        }
    }

    private void hold(Waiting waiting) {
        Waiting older = byNode.get(waiting.request.nodeId());
        if (older != null) {
            respond(older, List.of());
        }
        if (respondIfOutdated(waiting)) {
            return;
        }
        byNode.put(waiting.request.nodeId(), waiting);
        for (ServiceListing known : waiting.request.known()) {
            byService.computeIfAbsent(keyOf(known), _ -> new LinkedHashSet<>()).add(waiting);
        }
        waiting.timer = executor.schedule(() -> respond(waiting, List.of()), WAIT_MAX_SECONDS, TimeUnit.SECONDS);
    }

    private void wake(Set<ServiceKey> changed) {
        Set<Waiting> concerned = new LinkedHashSet<>();
        for (ServiceKey key : changed) {
            listings.invalidate(key);
            concerned.addAll(byService.getOrDefault(key, Set.of()));
        }
        concerned.forEach(this::respondIfOutdated);
    }

    private boolean respondIfOutdated(Waiting waiting) {
        List<ServiceListing> changed = new ArrayList<>();
        int freeBytes = TemplateListings.CONTENT_MAX_BYTES;
        for (ServiceListing known : waiting.request.known()) {
            ServiceListing listing = listings.of(keyOf(known));
            if (listing.mark() != known.mark() && listing.content().lengthBytes() <= freeBytes) {
                freeBytes -= listing.content().lengthBytes();
                changed.add(listing);
            }
        }
        if (!changed.isEmpty()) {
            respond(waiting, changed);
        }
        return !changed.isEmpty();
    }

    private void respond(Waiting waiting, List<ServiceListing> changed) {
        if (waiting.timer != null) {
            waiting.timer.cancel(false);
            byNode.remove(waiting.request.nodeId());
            for (ServiceListing known : waiting.request.known()) {
                byService.computeIfPresent(
                        keyOf(known), (key, all) -> all.remove(waiting) && all.isEmpty() ? null : all);
            }
        }
        waiting.onResponse.accept(new ChangedServices(waiting.request.requestId(), changed));
    }

    private static ServiceKey keyOf(ServiceListing listing) {
        return new ServiceKey(listing.namespace(), listing.name());
    }
}
