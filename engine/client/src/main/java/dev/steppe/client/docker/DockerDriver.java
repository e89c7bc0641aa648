package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskLaunch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Runs containers by Docker, or by Podman with the options of Docker. */
public final class DockerDriver extends ContainerDriver {
    private static final Path SOCKET = Path.of("/var/run/docker.sock");

    /** Found by {@link java.util.ServiceLoader}. */
    public DockerDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public List<DriverOption> options() {
        List<DriverOption> options = new ArrayList<>(EngineSettings.OPTIONS);
        options.add(new DriverOption(
                "endpoint", "a Unix socket such as unix:///var/run/docker.sock", ContainerDriver::isSocketAddress));
        options.add(new DriverOption("socket", "a path such as /var/run/docker.sock", value -> !value.contains("://")));
        options.add(EngineSettings.text("allow_runtimes"));
        options.add(new DriverOption("logging.type", "a log driver that can be read", ContainerRights::isReadable));
        options.add(EngineSettings.text("logging.config.*"));
        return options;
    }

    @Override
    Path socket(EngineSettings settings) {
        String configured = settings.value(settings.value("endpoint").isEmpty() ? "socket" : "endpoint");
        if (!configured.isEmpty()) {
            return socketPath(configured);
        }
        return Files.exists(SOCKET) || !Files.exists(PodmanDriver.ROOT_SOCKET) ? SOCKET : PodmanDriver.ROOT_SOCKET;
    }

    @Override
    ContainerSpec spec(TaskLaunch launch, EngineSettings settings) throws DriverFault {
        return DockerOptions.read(launch, settings);
    }

    @Override
    DriverStatus status(ContainerEngine responding, SortedMap<String, String> attributes) {
        return DriverStatus.healthy("", attributes);
    }
}
