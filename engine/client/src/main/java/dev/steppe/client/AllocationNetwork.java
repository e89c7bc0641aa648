package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.network.AllocationNetworks;
import dev.steppe.client.network.NetworkOffer;
import dev.steppe.client.network.NetworkRequest;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.client.setup.TaskNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets workers create and remove the network of one allocation, and knows how far they are. Does nothing for a group in
 * the host's network. Owned by the client's thread.
 */
final class AllocationNetwork {
    private final ClientParts parts;
    private final AssignedAllocation allocation;
    private final String name;
    private final String mode;
    private final Runnable changed;
    private final Consumer<String> failed;
    private Step step;
    private NetworkStatus status = NetworkStatus.NONE;

    private enum Step {
        ABSENT,
        /** A worker creates or removes it. */
        BUSY,
        PRESENT
    }

    /**
     * The network as an earlier client has left it.
     *
     * @param failed receives a message for people if it cannot be created
     */
    AllocationNetwork(ClientParts parts, AssignedAllocation allocation, Runnable changed, Consumer<String> failed) {
        this.parts = parts;
        this.allocation = allocation;
        this.changed = changed;
        this.failed = failed;
        mode = TaskNetwork.modeOf(allocation.group());
        name = mode.equals(TaskLaunch.Network.HOST_MODE) ? "" : allocation.id().toString();
        step = parts.networks().find(name).isPresent() ? Step.PRESENT : Step.ABSENT;
    }

    /**
     * Finds the networks of an earlier client's allocations, and lets a worker remove all that is of no use to them.
     */
    static void restore(ClientParts parts, List<AllocationStore.Stored> records) throws IOException {
        Set<String> wanted = new TreeSet<>();
        for (AllocationStore.Stored record : records) {
            AssignedAllocation assignment = record.assignment();
            if (assignment != null) {
                wanted.add(assignment.id().toString());
            }
        }
        if (parts.machine().onHost(() -> parts.networks().restore(wanted), false)) {
            parts.transfer(
                    () -> {
                        parts.networks().removeStale();
                        return true;
                    },
                    true,
                    (done, fault) -> {});
        }
    }

    /** Whether tasks can start in it. If not, its creation begins, and a change follows. */
    boolean require(Collection<TaskRunner> tasks) {
        if (name.isEmpty() || step == Step.PRESENT) {
            return true;
        } else if (step == Step.ABSENT) {
            create(tasks);
        }
        return false;
    }

    private void create(Collection<TaskRunner> tasks) {
        step = Step.BUSY;
        List<TaskSetup> setups = new ArrayList<>();
        try {
            for (TaskRunner task : tasks) {
                setups.add(task.setup());
            }
        } catch (DriverFault fault) {
            parts.loop().execute(() -> onCreation(fault));
            return;
        }
        parts.transfer(() -> createOnHost(setups), true, (done, fault) -> onCreation(fault));
    }

    private void onCreation(@Nullable Exception fault) {
        step = fault == null ? Step.PRESENT : Step.ABSENT;
        if (fault == null) {
            changed.run();
        } else {
            failed.accept("the network " + mode + " cannot be set up: "
                    + (fault instanceof IOException ? fault.getMessage() : TaskRunner.message(fault)));
        }
    }

    /** Runs on a worker. A namespace that no task is in would only divert the ports. */
    private boolean createOnHost(List<TaskSetup> setups) throws IOException, DriverFault {
        List<TaskSetup> members = new ArrayList<>();
        for (TaskSetup setup : setups) {
            if (setup.network().isMember()) {
                members.add(setup);
            }
        }
        if (members.isEmpty() || (setups.size() == 1 && needsDriver(members.get(0)))) {
            parts.networks().leaveToDriver(name);
        } else {
            parts.networks()
                    .create(
                            name,
                            new NetworkRequest(
                                    mode,
                                    parts.publicId(allocation.id()),
                                    parts.networks().mapped(ports(members)),
                                    args(members)));
        }
        return true;
    }

    private boolean needsDriver(TaskSetup only) throws IOException, DriverFault {
        return only.network().isProvidedByDriver()
                && !NetworkOffer.of(parts.config().settings().network()).has(mode);
    }

    /** A task's {@code port_map} may lead a port elsewhere than its group does. */
    private static List<TaskLaunch.Port> ports(List<TaskSetup> members) throws DriverFault {
        Map<String, TaskLaunch.Port> ports = new LinkedHashMap<>();
        for (TaskSetup member : members) {
            for (TaskLaunch.Port port : member.ports()) {
                if (!ports.containsKey(port.label()) || member.network().maps(port.label())) {
                    ports.put(port.label(), port);
                }
            }
        }
        return List.copyOf(ports.values());
    }

    private SortedMap<String, String> args(List<TaskSetup> members) throws DriverFault {
        SortedMap<String, String> args = new TreeMap<>();
        args.put("NOMAD_REGION", parts.config().region());
        args.put("NOMAD_NAMESPACE", allocation.job().key().namespace());
        args.put("NOMAD_JOB_ID", allocation.job().key().id());
        args.put("NOMAD_GROUP_NAME", allocation.slot().group());
        args.put("NOMAD_ALLOC_ID", parts.publicId(allocation.id()));
        args.values().removeIf(value -> !NetworkRequest.isArgument(value));
        TaskSetup scope = members.get(0);
        for (Map.Entry<String, String> written : scope.network().cniArgs().entrySet()) {
            List<String> pair = scope.replaced(List.of(written.getKey(), written.getValue()));
            TaskNetwork.checkArgument(pair.get(0), pair.get(1));
            args.put(pair.get(0), pair.get(1));
        }
        return args;
    }

    /** Begins its removal, unless a worker is busy with it; a change follows in both cases. */
    void remove() {
        if (step != Step.PRESENT) {
            return;
        }
        step = Step.BUSY;
        parts.transfer(
                () -> {
                    parts.networks().remove(name);
                    return true;
                },
                true,
                (done, fault) -> {
                    step = Step.ABSENT;
                    changed.run();
                });
    }

    /** Whether nothing of it holds a port of the node. */
    boolean isAbsent() {
        return step == Step.ABSENT;
    }

    /**
     * The allocation's address, also after the removal; {@link NetworkStatus#NONE} if it has had none.
     *
     * @param ofTask supplies that of its only task, which applies if the task's driver provides the network
     */
    NetworkStatus status(Supplier<Optional<String>> ofTask) {
        AllocationNetworks.Network network = parts.networks().find(name).orElse(null);
        if (network != null && network.namespace() != null) {
            status = network.status();
        } else if (network != null) {
            ofTask.get().ifPresent(address -> status = NetworkStatus.NONE.with("", address));
        }
        return status;
    }

    /** The addresses in its namespace; {@link NetworkStatus#NONE} while it has none. */
    NetworkStatus addresses() {
        return parts.networks()
                .find(name)
                .map(AllocationNetworks.Network::status)
                .orElse(NetworkStatus.NONE);
    }
}
