package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.Invariant;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.Reclaim;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.files.SecretsDirectory;
import dev.steppe.model.node.NodeNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the drivers of containers have in common. They differ in their options, and in where they find an engine. */
abstract class ContainerDriver implements DriverValidator {
    private static final String UNIX = "unix://";

    private @Nullable ContainerEngine engine;

    /** The engine's socket. Called for each request. */
    abstract Path socket(EngineSettings settings);

    /** Reads all options of a task. */
    abstract ContainerSpec spec(TaskLaunch launch, EngineSettings settings) throws DriverFault;

    /** The status, given that the engine has responded; {@code attributes} has those that both drivers report. */
    abstract DriverStatus status(ContainerEngine responding, SortedMap<String, String> attributes) throws IOException;

    /** Whether an option names a Unix socket by its address, or is empty. */
    static boolean isSocketAddress(String address) {
        return address.isEmpty() || address.startsWith(UNIX + "/");
    }

    /** The path of {@code unix://PATH} or {@code PATH}. */
    static Path socketPath(String address) {
        return Path.of(address.startsWith(UNIX) ? address.substring(UNIX.length()) : address);
    }

    @Override
    public void open(DriverContext context) {
        EngineSettings settings = new EngineSettings(context);
        engine = new ContainerEngine(new EngineClient(() -> socket(settings)), settings);
    }

    private ContainerEngine engine() {
        ContainerEngine opened = engine;
        if (opened == null) {
            throw Invariant.broken("a driver was used before it was opened", name());
        }
        return opened;
    }

    @Override
    public DriverStatus status() {
        String prefix = "driver." + name();
        try {
            SortedMap<String, String> attributes = new TreeMap<>(Map.of(prefix, "1"));
            String version = engine().probe();
            if (!version.isEmpty()) {
                attributes.put(prefix + ".version", version);
            }
            if (engine().settings().allowsPrivileged()) {
                attributes.put(prefix + ".privileged.enabled", "true");
            }
            if (engine().settings().allowsHostVolumes()) {
                attributes.put(prefix + ".volumes.enabled", "true");
            }
            engine().describe().forEach((name, value) -> attributes.put(prefix + "." + name, value));
            attributes.put(NodeNetwork.bridgeAttribute(name()), "true");
            attributes.put(prefix + ".secrets_in_memory", Boolean.toString(seesClientMounts()));
            return status(engine(), attributes);
        } catch (IOException e) {
            return DriverStatus.absent("no container engine answers: " + e.getMessage());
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
    public boolean seesClientMounts() {
        return EngineProcess.sharesMounts(socket(engine().settings())) && SecretsDirectory.canMount();
    }

    @Override
    public boolean hasMounts() {
        return true;
    }

    @Override
    public boolean hasOwnNetwork(TaskOptions config) throws DriverFault {
        return !ContainerSpec.network(config.unread()).equals("host");
    }

    @Override
    public boolean advertisesAddress(TaskOptions config) throws DriverFault {
        return ContainerSpec.advertisesAddress(config.unread());
    }

    @Override
    public boolean hasGroupNetwork() {
        return true;
    }

    @Override
    public boolean leavesGroupNetwork(TaskOptions config) throws DriverFault {
        return ContainerSpec.leavesGroupNetwork(config.unread());
    }

    @Override
    public boolean usesService() {
        return true;
    }

    @Override
    public long sweepIntervalMs() {
        return engine().settings().sweepIntervalMs();
    }

    @Override
    public void check(TaskLaunch launch) throws DriverFault {
        spec(launch, engine().settings());
    }

    @Override
    public List<String> validate(TaskLaunch launch) throws DriverFault {
        return List.copyOf(spec(launch, EngineSettings.ALLOWS_ALL).warnings());
    }

    @Override
    public List<String> policyOptions() {
        return List.of(
                "allow_caps",
                "allow_host_volumes",
                "allow_privileged",
                "allow_runtimes",
                "pids_limit",
                "socket.name",
                "volumes.enabled");
    }

    @Override
    public void checkPolicy(TaskLaunch launch, Map<String, String> policy) throws DriverFault {
        spec(launch, new EngineSettings(new DriverContext(Path.of("/"), policy)));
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
    public void fetch(TaskLaunch launch, Consumer<String> events) throws DriverFault {
        ContainerSpec spec = spec(launch, engine().settings());
        try {
            engine().fetch(spec, events);
        } catch (IOException e) {
            throw DriverFault.passing("the image " + spec.image().name() + " could not be fetched: " + e.getMessage());
        }
    }

    @Override
    public RunningTask start(TaskLaunch launch) throws DriverFault {
        try {
            return engine().start(spec(launch, engine().settings()), seesClientMounts());
        } catch (IOException e) {
            throw DriverFault.passing("the container could not be started: " + e.getMessage());
        }
    }

    @Override
    public Optional<RunningTask> attach(String handle) throws DriverFault {
        try {
            return engine().attach(handle);
        } catch (IOException e) {
            throw DriverFault.passing("the container engine does not answer: " + e.getMessage());
        }
    }

    @Override
    public Map<String, String> handles() throws DriverFault {
        try {
            Map<String, String> handles = new TreeMap<>();
            for (JsonNode container : engine().containers()) {
                String run = container.path("Labels").path(ContainerWatch.RUN).asText();
                // An anchor stands for its run only if a client died before it had created the task's container.
                if (!handles.containsKey(run) || !NamespaceAnchor.isAnchor(container)) {
                    handles.put(run, container.path("Id").asText());
                }
            }
            return handles;
        } catch (IOException e) {
            throw DriverFault.passing("the containers cannot be listed: " + e.getMessage());
        }
    }

    @Override
    public void reclaim(Reclaim why) throws DriverFault {
        try {
            if (why != Reclaim.ROUTINE) { // The delay of unused images has a timer of its own.
                engine().removeUnusedImages();
            }
        } catch (IOException e) {
            throw DriverFault.passing("unused images cannot be removed: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        if (engine != null) {
            engine.close();
        }
    }
}
