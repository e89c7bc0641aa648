package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Runs containers by Podman's service, which may be that of a user without privileges. */
public final class PodmanDriver extends ContainerDriver {
    static final Path ROOT_SOCKET = Path.of("/run/podman/podman.sock");
    private static final String DEFAULT_SOCKET_NAME = "default";

    /** Found by {@link java.util.ServiceLoader}. */
    public PodmanDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return "podman";
    }

    @Override
    public List<DriverOption> options() {
        List<DriverOption> options = new ArrayList<>(EngineSettings.OPTIONS);
        for (String name : List.of("socket_path", "socket.socket_path")) {
            options.add(new DriverOption(
                    name,
                    "a Unix socket such as unix:///run/podman/podman.sock",
                    value -> isSocketAddress(value) || value.startsWith("/")));
        }
        options.add(EngineSettings.text("socket.name"));
        options.add(EngineSettings.text("dns_servers"));
        options.add(new DriverOption("logging.driver", "nomad or journald", List.of("nomad", "journald")::contains));
        options.add(EngineSettings.text("logging.options.*"));
        return options;
    }

    @Override
    Path socket(EngineSettings settings) {
        String configured = settings.value(settings.has("socket.socket_path") ? "socket.socket_path" : "socket_path");
        if (!configured.isEmpty()) {
            return socketPath(configured);
        }
        String runtimeDirectory = System.getenv("XDG_RUNTIME_DIR");
        return runtimeDirectory == null || Files.isWritable(ROOT_SOCKET)
                ? ROOT_SOCKET
                : Path.of(runtimeDirectory, "podman", "podman.sock");
    }

    @Override
    ContainerSpec spec(TaskLaunch launch, EngineSettings settings) throws DriverFault {
        ContainerSpec spec = PodmanOptions.read(launch, settings);
        String wanted = spec.config().text("socket", DEFAULT_SOCKET_NAME);
        boolean isKnown = wanted.equals(DEFAULT_SOCKET_NAME) || wanted.equals(settings.value("socket.name"));
        if (!isKnown && !settings.equals(EngineSettings.ALLOWS_ALL)) {
            throw DriverFault.lasting("this node has no Podman socket named \"" + wanted + "\"; remove \"socket\"");
        }
        return spec;
    }

    @Override
    DriverStatus status(ContainerEngine responding, SortedMap<String, String> attributes) throws IOException {
        if (!responding.isPodman()) {
            return DriverStatus.absent("the engine at " + socket(responding.settings()) + " is not Podman");
        }
        JsonNode host = responding.describePodman();
        if (host.isMissingNode()) {
            return DriverStatus.healthy("", attributes);
        }
        boolean isRootless = host.at("/security/rootless").asBoolean();
        String controlGroups = host.path("cgroupVersion").asText();
        attributes.put("driver.podman.rootless", Boolean.toString(isRootless));
        attributes.put("driver.podman.cgroupVersion", controlGroups);
        boolean hasLimits = !isRootless || !controlGroups.equals("v1");
        return DriverStatus.healthy(
                hasLimits ? "" : "containers have no limits: rootless Podman needs control groups of version 2",
                attributes);
    }
}
