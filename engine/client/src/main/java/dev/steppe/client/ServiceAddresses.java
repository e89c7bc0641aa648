package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.health.Endpoint;
import dev.steppe.jobspec.GroupSettings.AddressMode;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.model.job.need.TaskLife.Phase;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses the address and the port of an allocation's services and checks. Owned by the client's thread. */
final class ServiceAddresses {
    private final ClientParts parts;
    private final GroupTasks tasks;

    /**
     * What a service states about its address, with the values of its targets.
     *
     * @param task whose container applies; may be empty
     * @param address replaces the chosen address, unless it is empty
     */
    record Declared(
            ServiceDeclaration declaration,
            String task,
            String portLabel,
            String address,
            List<TaskLaunch.Port> ports) {}

    ServiceAddresses(ClientParts parts, GroupTasks tasks) {
        this.parts = parts;
        this.tasks = tasks;
    }

    /**
     * Where the service is registered; null while it has no endpoint.
     *
     * @param before where it was registered last, perhaps by an earlier client
     * @param problems receives the reason if the service will never have an endpoint
     */
    @Nullable
    Endpoint ofService(Declared service, @Nullable Endpoint before, Consumer<String> problems) {
        AddressMode mode = modeOf(service);
        Optional<String> own = ownAddress(mode, service.task());
        if (mode.isOwn()) {
            boolean isPending = tasks.isAddressPending(service.task());
            if (isPending || (own.isEmpty() && mayGetAddress(service.task()))) {
                return isPending || tasks.isAnyRecovering() ? before : null;
            }
        }
        if (service.portLabel().isEmpty()) {
            boolean hasNetwork =
                    service.declaration().owner().isEmpty() && !service.ports().isEmpty();
            return new Endpoint(own.orElse(hasNetwork ? service.ports().get(0).address() : ""), 0)
                    .at(service.address());
        }
        Optional<Endpoint> found =
                Endpoint.of(service.portLabel(), ports(mode, service.task(), service), own, parts.nodeAddress());
        if (found.isEmpty()) {
            problems.accept("the group has no port \"" + service.portLabel() + "\"");
            return null;
        }
        return found.get().at(service.address());
    }

    /**
     * Where a check connects; {@link Endpoint#NONE} for a script, and if it names no port.
     *
     * @param check with the values of its targets
     */
    Endpoint ofCheck(Check check, Declared service) {
        if (check.kind().equals("script")) {
            return Endpoint.NONE;
        }
        Optional<String> own = ownAddress(check.addressMode(), taskOf(check, service));
        String label = check.portLabel().isEmpty() ? service.portLabel() : check.portLabel();
        return Endpoint.of(label, ports(check.addressMode(), taskOf(check, service), service), own, "127.0.0.1")
                .map(found -> check.addressMode() == AddressMode.AUTO ? found.at(service.address()) : found)
                .orElse(Endpoint.NONE);
    }

    /** Whether {@link #ofCheck} has the node's address only because the task's is not known yet. */
    boolean isPending(Check check, Declared service) {
        String task = taskOf(check, service);
        return check.isAtTask() && (tasks.scope(task).isResuming() || tasks.isAddressPending(task));
    }

    private AddressMode modeOf(Declared service) {
        AddressMode written = service.declaration().service().addressMode();
        boolean isAdvertised = written == AddressMode.AUTO
                && service.address().isEmpty()
                && !service.declaration().owner().isEmpty()
                && holds(service.task(), TaskSetup::advertisesAddress);
        return isAdvertised ? AddressMode.OWN : written;
    }

    private Optional<String> ownAddress(AddressMode mode, String task) {
        return mode.isOwn() ? tasks.ownAddress(task, mode == AddressMode.OWN_IPV6) : Optional.empty();
    }

    /** The node's network is the own network of a task that runs in it, so its inner ports are the node's. */
    private List<TaskLaunch.Port> ports(AddressMode mode, String task, Declared service) {
        if (!mode.isOwn() || !holds(task, TaskSetup::isInHostNetwork)) {
            return service.ports();
        }
        return service.ports().stream()
                .map(port -> new TaskLaunch.Port(port.label(), port.address(), port.to(), port.to()))
                .toList();
    }

    private interface Condition {
        boolean holdsFor(TaskSetup task) throws DriverFault;
    }

    private boolean holds(String task, Condition condition) {
        try {
            return condition.holdsFor(tasks.scope(task).setup());
        } catch (DriverFault reportedByTheTask) {
            return false;
        }
    }

    private static String taskOf(Check check, Declared service) {
        return check.task().isEmpty() ? service.task() : check.task();
    }

    /** Whether a task that the service depends on has yet to start. */
    private boolean mayGetAddress(String name) {
        return tasks.byName().values().stream()
                .filter(task -> name.isEmpty()
                        ? task.life().phase() == Phase.MAIN
                        : task.name().equals(name))
                .anyMatch(task -> task.running().isEmpty() && !task.isDead());
    }
}
