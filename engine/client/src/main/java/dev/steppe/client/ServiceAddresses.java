package dev.steppe.client;

import dev.steppe.client.driver.TaskLaunch;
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
        Optional<String> own = Optional.empty();
        if (service.declaration().service().addressMode() == AddressMode.OWN) {
            own = tasks.ownAddress(service.task());
            boolean isPending = tasks.isAddressPending(service.task());
            if (isPending || (own.isEmpty() && mayGetAddress(service.task()))) {
                return isPending || tasks.isAnyRecovering() ? before : null;
            }
        }
        if (service.portLabel().isEmpty()) {
            return new Endpoint(own.orElse(""), 0).at(service.address());
        }
        Optional<Endpoint> found = Endpoint.of(service.portLabel(), service.ports(), own, parts.nodeAddress());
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
        Optional<String> own = check.isAtTask() ? tasks.ownAddress(taskOf(check, service)) : Optional.empty();
        String label = check.portLabel().isEmpty() ? service.portLabel() : check.portLabel();
        return Endpoint.of(label, service.ports(), own, "127.0.0.1")
                .map(found -> check.addressMode() == AddressMode.AUTO ? found.at(service.address()) : found)
                .orElse(Endpoint.NONE);
    }

    /** Whether {@link #ofCheck} has the node's address only because the task's is not known yet. */
    boolean isPending(Check check, Declared service) {
        String task = taskOf(check, service);
        return check.isAtTask() && (tasks.scope(task).isResuming() || tasks.isAddressPending(task));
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
