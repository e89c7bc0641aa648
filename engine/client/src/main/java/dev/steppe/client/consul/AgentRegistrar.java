package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the services of the agent itself in Consul, and removes them when it is closed. It touches only IDs with its
 * own prefix. Its thread owns the state.
 */
public final class AgentRegistrar implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AgentRegistrar.class.getName());
    private static final long COMPARE_MS = 5_000;
    /** Consul logs each refusal. */
    private static final long REFUSED_MS = 60_000;

    private static final long CLOSE_MAX_MS = 3_000;

    private final ConsulApi api;
    private final String prefix;
    private final List<AgentService> services;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "steppe-consul-agent");
    /** The IDs that this process has registered. What an earlier one has left may have other settings. */
    private final Set<String> registered = new TreeSet<>();

    private final Set<String> warnings = new HashSet<>(); // look-up only

    private AgentRegistrar(ConsulConfig config, String identity, List<AgentService> services) {
        api = new ConsulApi(config);
        prefix = ServiceDefinition.prefixOfAgent(identity);
        this.services = List.copyOf(services);
    }

    /**
     * Returns before Consul has responded.
     *
     * @param identity the same after a restart, and different for each agent that shares the Consul agent
     */
    public static AgentRegistrar start(ConsulConfig config, String identity, List<AgentService> services) {
        AgentRegistrar registrar = new AgentRegistrar(config, identity, services);
        registrar.thread.setDaemon(true);
        registrar.thread.start();
        return registrar;
    }

    private void run() {
        try {
            for (long pauseMs = 0; !closed.await(pauseMs, TimeUnit.MILLISECONDS); ) {
                pauseMs = round();
            }
            for (String id : List.copyOf(registered)) {
                deregister(id);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "this agent is not removed from Consul: {0}", e.getMessage());
        } catch (InterruptedException overdue) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the time until the next round. */
    private long round() throws InterruptedException {
        try {
            JsonNode local = api.read("agent/services");
            Set<String> strays = new TreeSet<>();
            local.fieldNames().forEachRemaining(strays::add);
            strays.removeIf(id -> !id.startsWith(prefix));
            Set<String> taken = takenNames(local);
            boolean isRefused = false;
            for (AgentService service : services) {
                String id = prefix + service.key();
                boolean isWanted = !(service.isExclusive() && taken.contains(service.name()));
                if (isWanted && !(strays.remove(id) && registered.contains(id))) {
                    isRefused |= !register(id, service);
                }
            }
            for (String id : strays) {
                deregister(id);
            }
            return isRefused ? REFUSED_MS : COMPARE_MS;
        } catch (IOException e) {
            if (api.isExpected() || !registered.isEmpty()) {
                warnOnce("this agent cannot keep itself registered in Consul: " + e.getMessage());
            }
            return COMPARE_MS;
        }
    }

    /** The names of exclusive services under which another program has an instance, on any node. */
    private Set<String> takenNames(JsonNode local) throws IOException, InterruptedException {
        Set<String> taken = new TreeSet<>();
        List<String> names = services.stream()
                .filter(AgentService::isExclusive)
                .map(AgentService::name)
                .distinct()
                .toList();
        for (String name : names) {
            JsonNode catalog = api.read("catalog/service/" + ConsulApi.encoded(name) + "?stale");
            if (catalog.valueStream().anyMatch(row -> isForeign(row.path("ServiceMeta")))
                    || local.valueStream()
                            .anyMatch(
                                    row -> row.path("Service").asText().equals(name) && isForeign(row.path("Meta")))) {
                taken.add(name);
                warnOnce("this server is not registered in Consul, where another program has the service \"" + name
                        + "\": set consul.server_service_name to another name");
            }
        }
        return taken;
    }

    private static boolean isForeign(JsonNode meta) {
        return !meta.path(ServiceDefinition.SOURCE_KEY).asText().equals(ServiceDefinition.SOURCE);
    }

    private boolean register(String id, AgentService service) throws IOException, InterruptedException {
        ObjectNode body = service.registration(id);
        ConsulApi.Response response = api.register(body);
        if (!response.isOk() && response.text().contains(AgentService.WARNING_FIELD)) {
            warnOnce("the consul block's failures_before_warning has no effect: " + response.refusal());
            body.withObjectProperty("Check").remove(AgentService.WARNING_FIELD);
            response = api.register(body);
        }
        if (response.isOk()) {
            registered.add(id);
        } else {
            warnOnce("this agent is not registered as \"" + service.name() + "\": " + response.refusal()
                    + ", or set consul.auto_advertise = false");
        }
        return response.isOk();
    }

    private void deregister(String id) throws IOException, InterruptedException {
        api.deregister(id);
        registered.remove(id);
    }

    private void warnOnce(String message) {
        if (warnings.add(message)) {
            LOG.log(Level.WARNING, "{0}", message);
        }
    }

    /** Waits a little for the services to be removed. */
    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join(CLOSE_MAX_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
        api.close();
    }
}
