package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.Owner;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The containers and images of one driver in its engine. Any thread. */
final class ContainerEngine implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ContainerEngine.class.getName());
    private static final long RESPONSE_MAX_MS = 120_000;
    private static final long LIST_MAX_MS = 30_000;
    /** For what only describes the node, and is requested again with the next fingerprint. */
    private static final long DESCRIPTION_MAX_MS = 3_000;
    /** More starts at a time make each one so slow that it runs into its timeout. */
    private static final int STARTS_MAX = 8;

    private static final Path SWAPPINESS = Path.of("/sys/fs/cgroup/memory/memory.swappiness");
    private static final String CLIENT = "steppe.client";
    private static final String ALLOCATION = ContainerSpec.NOMAD_LABEL + "alloc_id";
    private static final String TASK = "steppe.task";
    /** Ends the name of a container that the operator wants to keep; {@link #nameOf} never does. */
    private static final String KEPT = "__ended";

    private final EngineClient client;
    private final EngineSettings settings;
    private final ImageCollector collector;
    private final ImageFetcher fetcher;
    private final NamespaceAnchor anchors;
    private final SharedSources sharedSources;
    private final Semaphore starts = new Semaphore(STARTS_MAX, true);
    /** Tells the containers of this driver from those of others on the same engine. */
    private final String owner;

    private @Nullable ContainerWatch watch;
    private volatile String version = "";
    private final Map<String, String> description = new ConcurrentHashMap<>();
    private volatile @Nullable String describedVersion;
    private volatile JsonNode podmanHost = MissingNode.getInstance();

    ContainerEngine(EngineClient client, EngineSettings settings) {
        this.client = client;
        this.settings = settings;
        owner = Integer.toHexString(
                settings.context().directory().toAbsolutePath().hashCode());
        collector = new ImageCollector(
                client, settings, settings.context().directory().resolve("images.json"));
        fetcher = new ImageFetcher(client, settings, collector);
        anchors = new NamespaceAnchor(client);
        sharedSources = new SharedSources(settings.context().directory().resolve("sources"));
        collector.restore();
        try {
            sharedSources.releaseAll();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "mounts of an earlier client remain in {0}: {1}", sharedSources.directory(), e);
        }
    }

    EngineSettings settings() {
        return settings;
    }

    /** Pings the engine and returns its version, which is empty if unknown. Takes seconds at most. */
    String probe() throws IOException {
        String reported = client.ping().version();
        try {
            if (reported.isEmpty()) {
                reported = client.call(Request.get("/version"), DESCRIPTION_MAX_MS)
                        .path("Version")
                        .asText();
            }
            version = reported;
        } catch (SocketTimeoutException e) {
            LOG.log(Level.WARNING, "the container engine does not report its version: {0}", e.getMessage());
        }
        return version;
    }

    /** Attributes of the engine, after {@code driver.NAME.}. A slow engine keeps those that it had. */
    SortedMap<String, String> describe() {
        try {
            if (!version.equals(describedVersion)) { // Podman starts several programs for this.
                JsonNode info = client.find(Request.get("/info"), DESCRIPTION_MAX_MS);
                Set<String> runtimes = new TreeSet<>();
                info.path("Runtimes").fieldNames().forEachRemaining(runtimes::add);
                description.put("runtimes", String.join(",", runtimes));
                description.put("os_type", info.path("OSType").asText());
                describedVersion = version;
            }
            description.put(
                    "bridge_ip",
                    client.find(Request.get("/networks/bridge"), DESCRIPTION_MAX_MS)
                            .at("/IPAM/Config/0/Gateway")
                            .asText());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "the container engine does not describe itself", e);
        }
        SortedMap<String, String> known = new TreeMap<>(description);
        known.values().removeIf(String::isEmpty);
        return known;
    }

    boolean isPodman() throws IOException {
        return client.identity().isPodman();
    }

    /** What Podman says of its machine and its user; missing if it is slow to respond, and for Docker. */
    JsonNode describePodman() {
        try {
            return podmanHost(DESCRIPTION_MAX_MS);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    /** Podman starts several programs for this, so it is requested once. */
    private JsonNode podmanHost(long timeoutMs) throws IOException {
        if (podmanHost.isMissingNode() && isPodman()) {
            podmanHost = client.call(Request.get("/libpod/info"), timeoutMs).path("host");
        }
        return podmanHost;
    }

    /** Gets the image, unless an earlier client has created the container. An interrupt ends the wait. */
    void fetch(ContainerSpec spec, Consumer<String> events) throws IOException {
        if (inspect(nameOf(spec.launch().runId())).isMissingNode()) {
            fetcher.fetch(spec.image(), spec.launch().directories().task(), events);
        }
    }

    /**
     * Does those steps of a start that an earlier client has not done.
     *
     * @param seesMounts whether the engine sees what the client mounts
     */
    RunningTask start(ContainerSpec spec, boolean seesMounts) throws IOException, DriverFault {
        String name = nameOf(spec.launch().runId());
        awaitTurn(name);
        try {
            JsonNode container = inspect(name);
            if ((spec.namespace() != null || !spec.sharedSources().isEmpty())
                    && container.at("/State/Status").asText().equals("created")) {
                delete(name); // Its anchor may have ended meanwhile, and its shared sources are released.
                container = MissingNode.getInstance();
            }
            if (container.isMissingNode()) {
                if (seesMounts) {
                    sharedSources.pin(name, spec);
                }
                create(name, spec);
                container = inspect(name);
            }
            if (container.isMissingNode()) {
                throw DriverFault.passing("the container " + name + " was removed while it was started");
            } else if (container.at("/State/Status").asText().equals("created")) {
                begin(name, spec, container);
            }
            return follow(container);
        } finally {
            starts.release();
            sharedSources.release(name);
        }
    }

    /** Waits only as long as the engine responds. */
    private void awaitTurn(String name) throws IOException {
        try {
            while (!starts.tryAcquire(LIST_MAX_MS, TimeUnit.MILLISECONDS)) {
                inspect(name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    private void create(String name, ContainerSpec spec) throws IOException, DriverFault {
        TaskLaunch launch = spec.launch();
        ContainerDirectories.checkSources(launch.directories().task(), spec.sources());
        SharedSources.check(spec);
        // Control groups of version 1 may not count swap, and then only this keeps a container from it.
        if (!spec.hasHost("MemorySwappiness") && spec.isSwapless() && Files.exists(SWAPPINESS)) {
            spec.setHost("MemorySwappiness", 0);
        }
        IdMapping engineIds = engineIds();
        if (!engineIds.covers(Owner.of(launch.directories().task()))) { // A rootless engine could not enter it.
            ContainerDirectories.handOver(launch, engineIds.outside(ContainerUser.ROOT));
        }
        spec.addLabels(ContainerWatch.labels(launch));
        spec.addLabels(Map.of(CLIENT, owner, TASK, launch.task()));
        String network = spec.network();
        Path namespace = spec.namespace();
        if (namespace != null && isPodman()) {
            spec.setHost("NetworkMode", "ns:" + namespace);
        } else if (namespace != null) {
            Map<String, String> labels = new TreeMap<>(ContainerWatch.labels(launch));
            labels.put(CLIENT, owner);
            anchors.join(name, spec, namespace, labels);
        } else if (network.startsWith(PodmanOptions.TASK_NETWORK)) {
            String task = network.substring(PodmanOptions.TASK_NETWORK.length());
            spec.setHost("NetworkMode", "container:" + runningContainer(launch.allocationId(), task));
        } else if (network.equals("bridge")
                && spec.config().text("network_mode", "").isEmpty()
                && podmanHost.at("/security/rootless").asBoolean()) {
            // As Podman's command does; its Docker API would build a bridge.
            spec.setHost("NetworkMode", podmanHost.path("rootlessNetworkCmd").asText("slirp4netns"));
        }
        Request create = Request.post("/containers/create?name=" + name, spec.body());
        JsonNode created;
        try {
            created = client.call(create, RESPONSE_MAX_MS);
        } catch (Refused e) {
            if (e.status() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            // The image may have been removed since it was fetched.
            fetcher.fetch(spec.image(), launch.directories().task(), event -> {});
            created = client.call(create, RESPONSE_MAX_MS);
        }
        created.path("Warnings").forEach(warning -> LOG.log(Level.WARNING, "{0}: {1}", name, warning.asText()));
    }

    private IdMapping engineIds() throws IOException {
        return IdMapping.ofEngine(podmanHost(RESPONSE_MAX_MS).path("idMappings"));
    }

    private String runningContainer(String allocationId, String task) throws IOException, DriverFault {
        for (JsonNode container : containers()) {
            JsonNode labels = container.path("Labels");
            if (labels.path(ALLOCATION).asText().equals(allocationId)
                    && labels.path(TASK).asText().equals(task)
                    && container.path("State").asText().equals("running")) {
                return container.path("Id").asText();
            }
        }
        throw DriverFault.passing("network_mode names the task \"" + task
                + "\", which has no running container; make it a prestart sidecar with the same driver");
    }

    private void begin(String name, ContainerSpec spec, JsonNode container) throws IOException, DriverFault {
        if (spec.hasHost("Ulimits") && container.at("/HostConfig/Ulimits").isEmpty()) {
            LOG.log(Level.WARNING, "{0} runs without its ulimit, which the engine has dropped", name);
        }
        try {
            ContainerDirectories.handOver(spec.launch(), userOnMachine(name, spec, container));
            SharedSources.check(spec); // Another task may have begun meanwhile.
            client.call(Request.post("/containers/" + name + "/start", null), RESPONSE_MAX_MS);
        } catch (IOException | DriverFault e) {
            delete(name);
            throw e;
        }
    }

    private Owner userOnMachine(String name, ContainerSpec spec, JsonNode container) throws IOException {
        Owner user =
                ContainerUser.resolve(client, name, container.at("/Config/User").asText());
        if (isPodman() && spec.hasHost("UsernsMode")) {
            JsonNode details = client.call(Request.get("/libpod/containers/" + name + "/json"), RESPONSE_MAX_MS);
            user = IdMapping.ofContainer(details.at("/HostConfig/IDMappings")).outside(user);
        }
        return engineIds().outside(user);
    }

    /** Empty for a container without the labels of a run: nothing says where its output belongs. */
    Optional<RunningTask> attach(String id) throws IOException {
        JsonNode container = inspect(id);
        boolean isKnown = container.at("/Config/Labels").has(ContainerWatch.RUN)
                && !container.path("Name").asText().endsWith(KEPT);
        return isKnown ? Optional.of(follow(container)) : Optional.empty();
    }

    private synchronized ContainerWatch watch() throws IOException {
        if (watch == null) {
            watch = new ContainerWatch(client, settings.context().directory());
        }
        return watch;
    }

    private RunningTask follow(JsonNode container) throws IOException {
        return watch().follow(container, () -> remove(container));
    }

    private void remove(JsonNode container) throws IOException {
        String id = container.path("Id").asText();
        String name =
                nameOf(container.at("/Config/Labels").path(ContainerWatch.RUN).asText());
        collector.used(container.path("Image").asText());
        if (!isPodman()) {
            anchors.remove(name);
        }
        if (settings.removesContainers()) {
            delete(id);
        } else if (!inspect(id).path("Name").asText(KEPT).endsWith(KEPT)) {
            client.find(Request.post("/containers/" + id + "/rename?name=" + name + KEPT, null), RESPONSE_MAX_MS);
        }
    }

    private void delete(String container) throws IOException {
        client.find(Request.delete("/containers/" + container + "?force=true&v=true"), RESPONSE_MAX_MS);
    }

    /** Missing if there is no such container. */
    private JsonNode inspect(String container) throws IOException {
        return client.find(Request.get("/containers/" + EngineClient.encoded(container) + "/json"), RESPONSE_MAX_MS);
    }

    /** The engine's summaries of the containers that this driver has started and not removed. */
    List<JsonNode> containers() throws IOException {
        String filters = Jackson.MAPPER.writeValueAsString(Map.of("label", List.of(CLIENT + "=" + owner)));
        Request list = Request.get("/containers/json?all=true&filters=" + EngineClient.encoded(filters));
        List<JsonNode> containers = new ArrayList<>();
        for (JsonNode container : client.call(list, LIST_MAX_MS)) {
            if (!container.at("/Names/0").asText().endsWith(KEPT)) {
                containers.add(container);
            }
        }
        return containers;
    }

    /** Engines accept fewer characters in names than jobs have. */
    private String nameOf(String runId) {
        StringBuilder name = new StringBuilder("steppe-").append(owner).append('-');
        for (int i = 0; i < runId.length(); i++) {
            char c = runId.charAt(i);
            boolean isPlain = c == '.' || c == '-' || (c < 128 && Character.isLetterOrDigit(c));
            name.append(isPlain ? String.valueOf(c) : "_" + Integer.toHexString(c));
        }
        return name.toString();
    }

    /** Does not wait for their delay. */
    void removeUnusedImages() throws IOException {
        collector.collectNow();
    }

    @Override
    public synchronized void close() {
        fetcher.close();
        collector.close();
        if (watch != null) {
            watch.close();
        }
    }
}
