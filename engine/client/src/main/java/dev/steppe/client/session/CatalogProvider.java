package dev.steppe.client.session;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.provider.SharedWatches;
import dev.steppe.client.provider.Workload;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.ServiceListing;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.job.Opaque;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of the region as a provider. One request waits at the leader for all templates of the node, and is
 * answered with the services that have changed. Registrations do not pass here: they are part of the allocation's
 * report. Any thread, except that the session's calls {@link #doWork}.
 */
final class CatalogProvider implements Provider {
    /** Between two requests, so that the changes of a rolling service arrive together. */
    private static final long TOGETHER_MS = 100;

    private static final long RETRY_MS = 500;
    private static final long REFUSED_MS = 2_000;

    private final ServerRequests servers;
    private final LongSupplier clockMs;
    private final SharedWatches<Key> watches = new SharedWatches<>(this::subscribe);
    private final Map<Key, Subscription> subscriptions =
            new ConcurrentSkipListMap<>(Comparator.comparing(Key::namespace).thenComparing(Key::name));
    /** Whether the request that waits lacks a subscription. */
    private volatile boolean isRequestOutdated;

    private long requestCount;
    private boolean isWaiting;
    private long dueMs = Long.MIN_VALUE;

    /** {@code name} is empty for the list of the namespace's services. */
    private record Key(String namespace, String name) {}

    private static final class Subscription {
        private final Consumer<DataResult> listener;
        /** The mark of the listing that the listener has received; owned by the session's thread. */
        private long mark;

        Subscription(Consumer<DataResult> listener) {
            this.listener = listener;
        }
    }

    /** The tasks of a node share listings. Passes these on to one task while the servers admit that task. */
    private static final class Gate {
        private final Consumer<DataResult> listener;
        private boolean isOpen;
        private @Nullable DataResult latest;

        Gate(Consumer<DataResult> listener) {
            this.listener = listener;
        }

        synchronized void onVerdict(DataResult verdict) {
            isOpen = !(verdict instanceof DataResult.Failed);
            if (!isOpen) {
                listener.accept(verdict);
            } else if (latest != null) {
                listener.accept(latest);
            }
        }

        synchronized void onData(DataResult data) {
            latest = data;
            if (isOpen) {
                listener.accept(data);
            }
        }
    }

    CatalogProvider(ServerRequests servers, LongSupplier clockMs) {
        this.servers = servers;
        this.clockMs = clockMs;
    }

    @Override
    public String name() {
        return Providers.NOMAD;
    }

    @Override
    public Watch watch(Workload reader, DataQuery query, Consumer<DataResult> listener) {
        String namespace = reader.job().key().namespace();
        Gate gate = new Gate(listener);
        Watch verdict = watches.watch(
                new Key(namespace, ServiceListing.readerName(reader.id(), reader.task())), gate::onVerdict);
        Watch data = watch(namespace, query, gate::onData);
        return () -> {
            verdict.close();
            data.close();
        };
    }

    private Watch watch(String namespace, DataQuery query, Consumer<DataResult> listener) {
        if (query.function().equals("nomadServices")) {
            return watches.watch(new Key(namespace, ""), listener);
        }
        String argument = query.arguments().get(0);
        int dot = argument.lastIndexOf('.');
        String name = argument.substring(dot + 1);
        if (name.isEmpty()) {
            listener.accept(new DataResult.Failed("\"" + argument + "\" names no service; write NAME or TAG.NAME"));
            return () -> {};
        }
        return watches.watch(
                new Key(namespace, name),
                dot < 0 ? listener : result -> listener.accept(withTag(argument.substring(0, dot), result)));
    }

    private static DataResult withTag(String tag, DataResult result) {
        if (!(result instanceof DataResult.Present present && present.value() instanceof List<?> instances)) {
            return result;
        }
        return new DataResult.Present(instances.stream()
                .filter(instance -> instance instanceof Map<?, ?> fields
                        && fields.get("Tags") instanceof List<?> tags
                        && tags.contains(tag))
                .toList());
    }

    private Watch subscribe(Key key, Consumer<DataResult> listener) {
        Subscription subscription = new Subscription(listener);
        subscriptions.put(key, subscription);
        isRequestOutdated = true;
        return () -> subscriptions.remove(key, subscription);
    }

    @Override
    public void close() {
        watches.close();
    }

    int doWork(String nodeId) {
        if (subscriptions.isEmpty() || (isWaiting && !isRequestOutdated) || clockMs.getAsLong() < dueMs) {
            return 0;
        }
        isRequestOutdated = false;
        isWaiting = true;
        dueMs = clockMs.getAsLong() + TOGETHER_MS;
        List<ServiceListing> known = subscriptions.entrySet().stream()
                .map(entry -> new ServiceListing(
                        entry.getKey().namespace(), entry.getKey().name(), entry.getValue().mark, Opaque.NONE))
                .toList();
        long number = ++requestCount;
        servers.request(requestId -> new GatewayMessage.WatchServices(requestId, nodeId, known), response -> {
            if (number == requestCount) { // The response to a newer request has all that this one has.
                isWaiting = false;
                onResponse(response);
            }
        });
        return 1;
    }

    private void onResponse(Answer response) {
        switch (response) {
            case GatewayMessage.ChangedServices changed -> changed.changed().forEach(this::onListing);
            case GatewayMessage.Refused refused ->
                fail("the servers refuse to list services: " + refused.sentence(), REFUSED_MS);
            case GatewayMessage.Busy _ -> fail("no server lists services at the moment", RETRY_MS);
            case null, default -> dueMs = clockMs.getAsLong() + RETRY_MS;
        }
    }

    private void onListing(ServiceListing listing) {
        Subscription subscription = subscriptions.get(new Key(listing.namespace(), listing.name()));
        if (subscription != null) {
            subscription.mark = listing.mark();
            subscription.listener.accept(result(listing.content()));
        }
    }

    /** The next response has every listing again, which ends the failure. */
    private void fail(String message, long retryMs) {
        dueMs = clockMs.getAsLong() + retryMs;
        for (Subscription subscription : subscriptions.values()) {
            subscription.mark = 0;
            subscription.listener.accept(new DataResult.Failed(message));
        }
    }

    private static DataResult result(Opaque content) {
        try {
            JsonNode json = Jackson.MAPPER.readTree(content.bytes());
            return json.isArray()
                    ? new DataResult.Present(CatalogValues.of(json))
                    : new DataResult.Failed(json.asText());
        } catch (IOException malformed) {
            return new DataResult.Failed("the servers have sent services that are no JSON");
        }
    }
}
