package dev.steppe.cluster;

import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.GroupSettingsCache;
import dev.steppe.client.Registration;
import dev.steppe.client.ServiceDeclaration;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.health.Endpoint;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.client.setup.TaskEnvironment;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Labels;
import dev.steppe.jobspec.GroupSettings.Service;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The registrations of allocations on simulated nodes, whose tasks all run and have no network of their own. Owned by
 * one thread.
 */
final class SimulatedServices {
    private static final String ADDRESS = "127.0.0.1";
    private static final TaskDirectories DIRECTORIES = new TaskDirectories(Path.of("/"));

    private final String region;
    private final GroupSettingsCache settingsCache = new GroupSettingsCache();

    SimulatedServices(String region) {
        this.region = region;
    }

    /** The allocation's registrations for the catalog of the region; the checks of an unhealthy allocation fail. */
    List<Registration> of(AssignedAllocation allocation, Node node, boolean isHealthy) {
        GroupSettings settings = settingsCache.read(allocation.job().type(), allocation.group(), new ArrayList<>());
        List<Registration> registrations = new ArrayList<>();
        Set<String> ids = new HashSet<>(); // look-up only
        for (ServiceDeclaration declaration : ServiceDeclaration.allOf(settings)) {
            Service service = declaration.service();
            if (!service.provider().equals(Service.CATALOG)) {
                continue;
            }
            List<TaskLaunch.Port> ports = allocation.held().ports().stream()
                    .map(port -> new TaskLaunch.Port(
                            port.label(),
                            port.address().isEmpty() ? ADDRESS : port.address(),
                            port.number(),
                            port.number()))
                    .toList();
            TaskEnvironment variables = variables(allocation, declaration, node, ports);
            String group = allocation.slot().group();
            String name = variables.replaced(declaration.name(allocation.job(), group));
            String label = variables.replaced(service.portLabel());
            Labels labels =
                    (allocation.isCanary() ? service.canaryLabels() : service.labels()).replaced(variables::replaced);
            String id = declaration.id(new PublicIds(region).text(allocation.id()), group, name, label, ids);
            (label.isEmpty() ? Optional.of(Endpoint.NONE) : Endpoint.of(label, ports, Optional.empty(), ADDRESS))
                    .map(endpoint -> endpoint.at(variables.replaced(service.address())))
                    .ifPresent(endpoint -> registrations.add(new Registration(
                            id,
                            name,
                            endpoint.address(),
                            endpoint.port(),
                            labels.tags(),
                            labels.meta(),
                            isHealthy || service.checks().isEmpty() ? "passing" : "critical",
                            false)));
        }
        return registrations;
    }

    private TaskEnvironment variables(
            AssignedAllocation allocation, ServiceDeclaration declaration, Node node, List<TaskLaunch.Port> ports) {
        List<Task> tasks = allocation.group().tasks();
        Task task = tasks.stream()
                .filter(candidate -> candidate.name().equals(declaration.owner()))
                .findFirst()
                .orElse(tasks.get(0));
        long memoryBytes = (long) task.memoryMb() << 20;
        TaskLimits limits = new TaskLimits(task.cpuMhz(), task.cpuMhz(), List.of(), memoryBytes, memoryBytes);
        return new TaskEnvironment(
                new TaskEnvironment.Assignment(allocation.id(), allocation.slot(), allocation.job(), allocation.held()),
                task,
                node,
                region,
                DIRECTORIES.of(task.name()),
                ports,
                NetworkStatus.NONE,
                limits,
                true);
    }
}
