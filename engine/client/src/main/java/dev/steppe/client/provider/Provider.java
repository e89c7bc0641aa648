package dev.steppe.client.provider;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A system that lists services or holds data for templates: the region's catalog, Consul or Vault. No method blocks. A
 * provider retries by itself, so its outage stops no running task.
 */
public interface Provider extends AutoCloseable {
    /** The name in a job's {@code provider} field. */
    String name();

    /**
     * Begins its work, before any registration or watch.
     *
     * @param restored the public IDs of the allocations that an earlier client left alive; their registrations follow
     */
    default void start(Set<String> restored) {}

    /** What the node has because of this provider, such as {@code consul.version}. Any thread. */
    default Map<String, String> attributes() {
        return Map.of();
    }

    /** The latest {@link #attributes} under an earlier client. Tasks see them while the node lacks them. */
    default Map<String, String> earlierAttributes() {
        return Map.of();
    }

    /**
     * Replaces everything that is registered for an allocation. Called on the client's thread. By default the provider
     * has nothing to send.
     *
     * @param allocation without a task
     * @param instances empty to deregister
     * @param outcome receives why an instance is not registered, or an empty text if all are: after the first attempt,
     *     and at each change until the next call for the allocation; on any thread; must not block
     */
    default void register(Workload allocation, List<ServiceInstance> instances, Consumer<String> outcome) {
        outcome.accept("");
    }

    /**
     * Follows the result of a query, with the rights of {@code reader}. Any thread.
     *
     * @param listener receives the first result and each change, one at a time, on any thread; must not block
     */
    Watch watch(Workload reader, DataQuery query, Consumer<DataResult> listener);

    /** Ends all watches. Registrations remain, as tasks outlive their client. */
    @Override
    void close();

    /** A query that is being followed. */
    interface Watch extends AutoCloseable {
        /** Stops following; a result may still be on its way. */
        @Override
        void close();
    }
}
