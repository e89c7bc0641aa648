package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.consul.ServiceDefinition.Result;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.Jackson;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the Consul agent have the services of this node's allocations, and no others with the node's prefix. Sends each
 * change at once, and compares both sides at an interval, which repairs what Consul or an earlier client has lost or
 * left. Its thread owns all state but {@code news}.
 */
final class Registrar implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Registrar.class.getName());
    private static final long COMPARE_MS = 5_000;
    /** For so long the services of a restored allocation remain, although it has not registered them. */
    private static final long RESTORED_MS = 60_000;

    private static final long CLOSE_MAX_MS = 2_000;
    private static final int BAD_REQUEST = 400;

    private final ConsulApi api;
    private final AgentFingerprint fingerprint;
    private final ProviderConfig.Context context;
    private final Thread thread = new Thread(this::run, "steppe-consul");
    /** What the thread has not taken yet, by the public ID of the allocation. Guarded by itself, as is the flag. */
    private final Map<String, Services> news = new LinkedHashMap<>();

    private boolean isClosed;

    /** By the ID in Consul. */
    private final Map<String, Wanted> wanted = new TreeMap<>();
    /** The IDs of the services that Consul may have, and that are not wanted. */
    private final Set<String> strays = new TreeSet<>();
    /** The prefixes of the restored allocations that have not registered their services yet. */
    private final Set<String> awaited = new HashSet<>();

    /** The allocations that have services, by their prefix. */
    private final Map<String, Follower> followers = new TreeMap<>();
    /** Whether nothing says that this node has Consul: no setting, and no response to this or an earlier client. */
    private boolean isAbsent;

    private long awaitedUntilMs;
    private long compareAtMs;
    private boolean isOldAgent;
    /** Why the latest round has failed; empty if it has not. */
    private String outage = "";

    private String logged = "";

    private record Services(Workload allocation, List<ServiceInstance> instances, Consumer<String> outcome) {}

    /** Learns whether the services of an allocation are registered. */
    private static final class Follower {
        private final Consumer<String> outcome;
        private final List<Wanted> services = new ArrayList<>();
        private @Nullable String told;

        Follower(Consumer<String> outcome) {
            this.outcome = outcome;
        }
    }

    /** A service, and what Consul has of it. */
    private static final class Wanted {
        private final Workload allocation;
        /** What was passed on last, by the ID of the check. */
        private final Map<String, Sent> results = new HashMap<>();

        /** The IDs of the services that it replaces. They remain until Consul has accepted it. */
        private final Set<String> predecessors = new HashSet<>();

        private ServiceInstance instance;
        private ServiceDefinition definition;
        private State state = State.DUE;
        private boolean wasRegistered;
        /** The latest event about it. */
        private String problem = "";

        Wanted(Workload allocation, ServiceInstance instance, ServiceDefinition definition) {
            this.allocation = allocation;
            this.instance = instance;
            this.definition = definition;
        }
    }

    private enum State {
        DUE,
        REGISTERED,
        /** It is tried again after the next comparison. */
        REFUSED
    }

    private record Sent(Result result, long atMs) {}

    Registrar(ConsulApi api, AgentFingerprint fingerprint, ProviderConfig.Context context) {
        isAbsent = !api.isExpected() && fingerprint.load().isEmpty();
        this.api = api;
        this.fingerprint = fingerprint;
        this.context = context;
    }

    /** @param restored the public IDs of the allocations whose registrations are yet to come */
    void start(Set<String> restored) {
        restored.forEach(id -> awaited.add(ServiceDefinition.prefix(context.nodeId(), id)));
        compareAtMs = nowMs();
        awaitedUntilMs = compareAtMs + RESTORED_MS;
        thread.setDaemon(true);
        thread.start();
    }

    /** Any thread. */
    void register(Workload allocation, List<ServiceInstance> instances, Consumer<String> outcome) {
        synchronized (news) {
            news.put(allocation.publicId(), new Services(allocation, instances, outcome));
            news.notifyAll();
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private void run() {
        try {
            boolean isLast = false;
            while (!isLast) {
                List<Services> taken;
                synchronized (news) {
                    for (long leftMs = compareAtMs - nowMs(); leftMs > 0 && news.isEmpty() && !isClosed; ) {
                        news.wait(leftMs);
                        leftMs = compareAtMs - nowMs();
                    }
                    isLast = isClosed;
                    taken = List.copyOf(news.values());
                    news.clear();
                }
                taken.forEach(this::take);
                round();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt(); // The next client finishes the work.
        }
    }

    private void take(Services services) {
        String prefix = prefix(services.allocation);
        if (awaited.remove(prefix) && outage.isEmpty()) {
            compareAtMs = nowMs(); // An earlier client may have left others.
        }
        Set<String> gone = new HashSet<>(wanted.keySet());
        gone.removeIf(id -> !id.startsWith(prefix));
        Set<String> had = Set.copyOf(gone);
        Follower follower = new Follower(services.outcome);
        for (ServiceInstance instance : services.instances) {
            ServiceDefinition definition = new ServiceDefinition(prefix, instance, isOldAgent);
            Wanted service = wanted.computeIfAbsent(
                    definition.id(), id -> new Wanted(services.allocation, instance, definition));
            service.state = definition.isLike(service.definition) ? service.state : State.DUE;
            service.instance = instance;
            service.definition = definition;
            gone.remove(definition.id());
            strays.remove(definition.id());
            follower.services.add(service);
        }
        for (Wanted service : follower.services) {
            if (!had.contains(service.definition.id())) {
                gone.forEach(id -> inherit(service, Objects.requireNonNull(wanted.get(id))));
            }
        }
        if (follower.services.isEmpty()) {
            followers.remove(prefix);
            services.outcome.accept("");
        } else {
            followers.put(prefix, follower);
        }
        wanted.keySet().removeAll(gone);
        if (outage.isEmpty()) { // Otherwise a comparison comes first, and a node without Consul would collect them.
            strays.addAll(gone);
        }
    }

    private static void inherit(Wanted service, Wanted gone) {
        if (gone.instance.task().equals(service.instance.task())) {
            service.predecessors.add(gone.definition.id());
            service.predecessors.addAll(gone.predecessors);
        }
    }

    private String prefix(Workload allocation) {
        return ServiceDefinition.prefix(context.nodeId(), allocation.publicId());
    }

    private void round() throws InterruptedException {
        try {
            if (outage.isEmpty()) {
                deregisterStrays(); // Before the comparison: their tasks are about to end.
            }
            if (nowMs() >= compareAtMs || !outage.isEmpty()) {
                compareAtMs = nowMs() + COMPARE_MS;
                fingerprint.refresh();
                isAbsent = false;
                compare();
            }
            for (Wanted service : wanted.values()) {
                if (service.state == State.DUE) {
                    register(service);
                }
                if (service.state == State.REGISTERED) {
                    passOnResults(service);
                }
            }
            deregisterStrays();
            outage = "";
        } catch (IOException e) {
            outage = String.valueOf(e.getMessage());
            compareAtMs = nowMs() + COMPARE_MS;
            wanted.values().stream()
                    .filter(service -> !service.wasRegistered)
                    .forEach(service -> report(service, outage));
        }
        log();
        followers.values().forEach(this::tell);
    }

    /** A node without Consul could never complete a deployment, so its allocations do not wait. */
    private void tell(Follower follower) {
        String problem = follower.services.stream()
                .filter(service -> !isAbsent && (!outage.isEmpty() || service.state != State.REGISTERED))
                .findFirst()
                .map(service -> "the service \"" + service.instance.name() + "\" is not registered: "
                        + (outage.isEmpty() ? service.problem : outage))
                .orElse("");
        if (!problem.equals(follower.told)) {
            follower.told = problem;
            follower.outcome.accept(problem);
        }
    }

    /** A node that has neither Consul nor a service for it has nothing to say. */
    private void log() {
        if (outage.isEmpty() && !logged.isEmpty()) {
            LOG.log(Level.INFO, "Consul responds again");
            logged = "";
        } else if (!outage.isEmpty() && logged.isEmpty() && !wanted.isEmpty()) {
            LOG.log(Level.WARNING, "services are not registered or removed: {0}", outage);
            logged = outage;
        }
    }

    private void compare() throws IOException, InterruptedException {
        JsonNode services = api.read("agent/services");
        JsonNode checks = wanted.isEmpty() ? Jackson.MAPPER.createObjectNode() : api.read("agent/checks");
        for (Wanted service : wanted.values()) {
            if (service.state == State.REFUSED || !service.definition.isIn(services, checks)) {
                service.state = State.DUE;
            }
        }
        if (nowMs() >= awaitedUntilMs) {
            awaited.clear();
        }
        String own = ServiceDefinition.prefix(context.nodeId());
        strays.clear();
        services.fieldNames().forEachRemaining(id -> {
            if (id.startsWith(own)
                    && !wanted.containsKey(id)
                    && awaited.stream().noneMatch(id::startsWith)) {
                strays.add(id);
            }
        });
    }

    /** One that Consul keeps is found again by the next comparison. */
    private void deregisterStrays() throws IOException, InterruptedException {
        Set<String> due = new TreeSet<>(strays);
        wanted.values().forEach(service -> due.removeAll(service.predecessors));
        for (String id : due) {
            api.deregister(id);
            strays.remove(id);
        }
    }

    private void register(Wanted service) throws IOException, InterruptedException {
        ConsulApi.Response response = api.register(service.definition.registration());
        if (response.status() == BAD_REQUEST && response.text().contains("TLSServerName")) {
            isOldAgent = true;
            service.definition = new ServiceDefinition(prefix(service.allocation), service.instance, true);
            response = api.register(service.definition.registration());
        }
        service.results.clear();
        service.state = response.isOk() ? State.REGISTERED : State.REFUSED;
        if (response.isOk()) {
            service.wasRegistered = true;
            service.predecessors.clear();
        }
        if (!response.isOk()) {
            report(service, response.refusal());
        } else if (!service.problem.isEmpty()) {
            service.problem = "";
            record(service, "Service Registered", "is registered in Consul now");
        }
    }

    /** Each comparison begins a round, so a result is repeated long before it expires. */
    private void passOnResults(Wanted service) throws IOException, InterruptedException {
        for (Result result : service.definition.results()) {
            Sent sent = service.results.get(result.checkId());
            if (sent == null || !sent.result.equals(result) || nowMs() - sent.atMs >= result.intervalMs()) {
                JsonNode body = Jackson.MAPPER
                        .createObjectNode()
                        .put("Status", result.status())
                        .put("Output", result.output());
                // Consul refuses a check that it has lost, which the next comparison finds.
                api.call(HttpMethod.PUT, "agent/check/update/" + ConsulApi.encoded(result.checkId()), body);
                service.results.put(result.checkId(), new Sent(result, nowMs()));
            }
        }
    }

    private void report(Wanted service, String problem) {
        if (!problem.equals(service.problem)) {
            service.problem = problem;
            record(service, "Service Not Registered", "is not registered: " + problem);
        }
    }

    private void record(Wanted service, String type, String message) {
        Workload of = service.allocation;
        context.events()
                .record(
                        new Workload(of.id(), of.publicId(), of.job(), service.instance.task()),
                        type,
                        "The service \"" + service.instance.name() + "\" " + message);
    }

    /** Waits a little for the last changes to be sent. */
    @Override
    public void close() {
        synchronized (news) {
            isClosed = true;
            news.notifyAll();
        }
        try {
            thread.join(CLOSE_MAX_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
