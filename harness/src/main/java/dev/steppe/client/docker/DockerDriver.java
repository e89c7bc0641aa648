package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.Invariant;
import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs containers by the Docker Engine API. */
public final class DockerDriver implements DriverValidator {
    private static final List<Path> SOCKETS =
            List.of(Path.of("/var/run/docker.sock"), Path.of("/run/podman/podman.sock"));
    private static final System.Logger LOG = System.getLogger(DockerDriver.class.getName());
    private static final long ANSWER_MAX_MS = 120_000;
    private static final long PING_MAX_MS = 5_000;
    /** Podman starts programs to find its version, which takes long on a busy machine. */
    private static final long VERSION_MAX_MS = 20_000;

    private static final long LIST_MAX_MS = 30_000;
    /** After a ping has timed out, further pings fail at once for this long. */
    private static final long PING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final String CLIENT = "steppe.client";
    private static final String UNIX = "unix://";
    private static final DriverContext ALLOWS_ALL =
            new DriverContext(Path.of("/"), Map.of("allow_privileged", "true", "allow_host_volumes", "true"));

    private @Nullable DriverContext context;
    private @Nullable ContainerWatch watch;
    /** When the latest ping timed out; null if the engine has responded since. */
    private volatile @Nullable Long hungAtNanos;
    /** The version that the engine last reported; empty if it never did. */
    private volatile String version = "";

    /** Found by {@link java.util.ServiceLoader}. */
    public DockerDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public void open(DriverContext given) {
        context = given;
    }

    private DriverContext context() {
        DriverContext opened = context;
        if (opened == null) {
            throw Invariant.broken("a driver was used before it was opened", "docker");
        }
        return opened;
    }

    /** The engine may be installed after the client was started, so its socket is looked for each time. */
    private EngineClient engine() {
        String endpoint = context().options().getOrDefault("endpoint", "");
        String socket = endpoint.startsWith(UNIX)
                ? endpoint.substring(UNIX.length())
                : context().options().getOrDefault("socket", "");
        if (!socket.isEmpty()) {
            return new EngineClient(Path.of(socket));
        }
        return new EngineClient(
                SOCKETS.stream().filter(Files::exists).findFirst().orElse(SOCKETS.get(0)));
    }

    private synchronized ContainerWatch watch() throws IOException {
        ContainerWatch known = watch;
        if (known == null) {
            known = new ContainerWatch(engine(), context().directory());
            watch = known;
        }
        return known;
    }

    /** Tells the containers of this client from those of others on the same engine. */
    private String owner() {
        return Integer.toHexString(context().directory().toAbsolutePath().hashCode());
    }

    @Override
    public DriverStatus status() {
        try {
            EngineClient engine = engine();
            ping(engine);
            refreshVersion(engine);
            TreeMap<String, String> attributes = new TreeMap<>();
            attributes.put("driver.docker", "1");
            if (!version.isEmpty()) {
                attributes.put("driver.docker.version", version);
            }
            if (context().isSet("allow_privileged")) {
                attributes.put("driver.docker.privileged.enabled", "true");
            }
            if (context().isSet("allow_host_volumes")) {
                attributes.put("driver.docker.volumes.enabled", "true");
            }
            return DriverStatus.healthy("", attributes);
        } catch (IOException e) {
            return DriverStatus.absent("no container engine answers: " + e.getMessage());
        }
    }

    /** A starting client makes several calls in a row, and must not wait for a hanging engine in each. */
    private void ping(EngineClient engine) throws IOException {
        Long hungAt = hungAtNanos;
        if (hungAt != null && System.nanoTime() - hungAt < PING_PAUSE_NANOS) {
            throw new IOException("the engine hangs");
        }
        try {
            engine.ask(Request.get("/_ping"), PING_MAX_MS, PING_MAX_MS);
            hungAtNanos = null;
        } catch (SocketTimeoutException e) {
            if (hungAt == null) {
                LOG.log(Level.WARNING, "no containers start until the container engine responds: {0}", e.getMessage());
            }
            hungAtNanos = System.nanoTime();
            throw e;
        }
    }

    private void refreshVersion(EngineClient engine) throws IOException {
        try {
            version = engine.ask(Request.get("/version"), VERSION_MAX_MS, VERSION_MAX_MS)
                    .path("Version")
                    .asText();
        } catch (SocketTimeoutException e) {
            LOG.log(Level.WARNING, "the container engine does not report its version: {0}", e.getMessage());
        }
    }

    @Override
    public boolean hasOwnDns() {
        return true;
    }

    @Override
    public Map<String, Integer> mappedPorts(TaskOptions config) throws DriverFault {
        return ContainerSpec.portMap(config.unread());
    }

    @Override
    public boolean hasOwnFiles() {
        return true;
    }

    @Override
    public boolean hasMounts() {
        return true;
    }

    @Override
    public boolean hasOwnNetwork(TaskOptions config) throws DriverFault {
        return !ContainerSpec.network(config.unread()).equals("host");
    }

    private ContainerSpec spec(TaskLaunch launch) throws DriverFault {
        Map<String, String> labels = Map.of(
                CLIENT,
                owner(),
                ContainerWatch.RUN,
                launch.runId(),
                ContainerWatch.STDOUT,
                launch.directories().stdout().toString(),
                ContainerWatch.STDERR,
                launch.directories().stderr().toString());
        return ContainerSpec.of(launch, context(), labels);
    }

    @Override
    public void check(TaskLaunch launch) throws DriverFault {
        spec(launch);
    }

    @Override
    public List<DriverOption> options() {
        return List.of(
                new DriverOption(
                        "endpoint",
                        "a Unix socket such as unix:///var/run/docker.sock",
                        value -> value.isEmpty() || value.startsWith(UNIX + "/")),
                new DriverOption("socket", "a path such as /var/run/docker.sock", value -> !value.contains("://")),
                DriverOption.flag("allow_privileged"),
                DriverOption.flag("allow_host_volumes"));
    }

    @Override
    public List<String> validate(TaskLaunch launch) throws DriverFault {
        ContainerSpec.of(launch, ALLOWS_ALL, Map.of());
        boolean isMapUnused =
                !hasOwnNetwork(launch.config()) && !mappedPorts(launch.config()).isEmpty();
        return isMapUnused ? List.of("port_map has no effect with the network_mode host") : List.of();
    }

    @Override
    public void prepareDirectories(TaskLaunch launch) throws DriverFault {
        try {
            ContainerDirectories.open(launch);
        } catch (IOException e) {
            throw DriverFault.passing("the task's directories could not be opened to its container: " + e);
        }
    }

    @Override
    public RunningTask start(TaskLaunch launch) throws DriverFault {
        ContainerSpec spec = spec(launch);
        String name = containerName(launch.runId());
        EngineClient engine = engine();
        try {
            JsonNode found = inspect(engine, name);
            if (found == null) {
                ContainerDirectories.checkSources(launch.directories().task(), spec.sources());
                create(engine, name, spec);
                found = inspect(engine, name);
            }
            if (found == null) {
                throw DriverFault.passing("the container " + name + " was removed while it was started");
            }
            if (found.at("/State/Status").asText().equals("created")) {
                begin(engine, name);
            }
            return watch().follow(found.path("Id").asText(), found.at("/Config/Labels"));
        } catch (IOException e) {
            throw DriverFault.passing("the container could not be started: " + e.getMessage());
        }
    }

    private static void begin(EngineClient engine, String name) throws IOException {
        try {
            engine.ask(Request.post("/containers/" + name + "/start", null), ANSWER_MAX_MS);
        } catch (IOException e) {
            engine.ask(Request.delete("/containers/" + name + "?force=true&v=true"), ANSWER_MAX_MS);
            throw e;
        }
    }

    private static void create(EngineClient engine, String name, ContainerSpec spec) throws IOException {
        Request create = Request.post("/containers/create?name=" + name, spec.body());
        ImagePull pull = spec.pull();
        IOException pullFailure = null;
        if (pull.isRepeated()) {
            try {
                pull.run(engine);
            } catch (IOException e) {
                if (pull.isForced()) {
                    throw e;
                }
                pullFailure = e; // The image may have been built on this machine, or its registry may be down.
            }
        }
        try {
            engine.ask(create, ANSWER_MAX_MS);
        } catch (Refused e) {
            if (e.status() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            } else if (pull.isRepeated()) {
                throw pullFailure == null ? e : pullFailure;
            }
            pull.run(engine);
            engine.ask(create, ANSWER_MAX_MS);
        }
        if (pullFailure != null) {
            LOG.log(
                    Level.WARNING,
                    "{0} runs the local copy of {1}, since the pull failed: {2}",
                    name,
                    pull.image(),
                    pullFailure.getMessage());
        }
    }

    /** Null if there is no such container. */
    private static @Nullable JsonNode inspect(EngineClient engine, String name) throws IOException {
        try {
            return engine.ask(Request.get("/containers/" + EngineClient.encoded(name) + "/json"), ANSWER_MAX_MS);
        } catch (Refused e) {
            if (e.status() == HttpURLConnection.HTTP_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** Engines accept fewer characters in names than jobs have. */
    private String containerName(String runId) {
        StringBuilder name = new StringBuilder("steppe-").append(owner()).append('-');
        for (int i = 0; i < runId.length(); i++) {
            char c = runId.charAt(i);
            boolean isPlain = c == '.' || c == '-' || (c < 128 && Character.isLetterOrDigit(c));
            name.append(isPlain ? String.valueOf(c) : "_" + Integer.toHexString(c));
        }
        return name.toString();
    }

    @Override
    public Optional<RunningTask> attach(String handle) throws DriverFault {
        try {
            JsonNode found = inspect(engine(), handle);
            return found == null
                    ? Optional.empty()
                    : Optional.of(watch().follow(found.path("Id").asText(), found.at("/Config/Labels")));
        } catch (IOException e) {
            throw DriverFault.passing("the container engine does not answer: " + e.getMessage());
        }
    }

    @Override
    public Map<String, String> handles() throws DriverFault {
        Map<String, String> handles = new TreeMap<>();
        try {
            if (hungAtNanos != null) {
                ping(engine());
            }
            String filters = EngineClient.JSON.writeValueAsString(Map.of("label", List.of(CLIENT + "=" + owner())));
            Request list = Request.get("/containers/json?all=true&filters=" + EngineClient.encoded(filters));
            for (JsonNode one : engine().ask(list, LIST_MAX_MS)) {
                handles.put(
                        one.path("Labels").path(ContainerWatch.RUN).asText(),
                        one.path("Id").asText());
            }
            return handles;
        } catch (IOException e) {
            throw DriverFault.passing("the containers cannot be listed: " + e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        if (watch != null) {
            watch.close();
        }
    }
}
