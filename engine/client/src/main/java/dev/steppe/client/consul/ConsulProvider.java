package dev.steppe.client.consul;

import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.provider.SharedWatches;
import dev.steppe.client.provider.Workload;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** The Consul agent of this machine. Every request has the node's token, so all tasks share their watches. */
final class ConsulProvider implements Provider {
    private final ConsulApi api;
    private final AgentFingerprint fingerprint;
    private final Registrar registrar;
    private final SharedWatches<ConsulQuery> watches;

    ConsulProvider(ConsulConfig config, ProviderConfig.Context context) {
        api = new ConsulApi(config);
        fingerprint = new AgentFingerprint(
                api, context.directory().resolve("consul-attributes.json"), context.attributesChanged());
        registrar = new Registrar(api, fingerprint, context);
        Semaphore blockingPermits = new Semaphore(ConsulApi.BLOCKING_MAX);
        watches = new SharedWatches<>((query, listener) ->
                new QueryWatch(api, query, fingerprint::nodeName, blockingPermits, listener).start());
    }

    @Override
    public String name() {
        return Providers.CONSUL;
    }

    @Override
    public void start(Set<String> restored) {
        registrar.start(restored);
        fingerprint.awaitFirst();
    }

    @Override
    public Map<String, String> attributes() {
        return fingerprint.attributes();
    }

    @Override
    public Map<String, String> earlierAttributes() {
        return fingerprint.load();
    }

    @Override
    public void register(Workload allocation, List<ServiceInstance> instances, Consumer<String> outcome) {
        registrar.register(allocation, instances, outcome);
    }

    @Override
    public Watch watch(Workload reader, DataQuery query, Consumer<DataResult> listener) {
        try {
            return watches.watch(ConsulQuery.parse(query), listener);
        } catch (ConsulQuery.MalformedException e) {
            listener.accept(new DataResult.Failed(String.valueOf(e.getMessage())));
            return () -> {};
        }
    }

    @Override
    public void close() {
        watches.close();
        registrar.close();
        api.close();
    }
}
