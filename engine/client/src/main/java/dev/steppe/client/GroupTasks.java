package dev.steppe.client;

import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.network.NetworkStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tasks of an allocation as its services and checks see them. Owned by the client's thread. */
final class GroupTasks {
    private static final long RETRY_MS = 2_000;

    private final ClientParts parts;
    private final SortedMap<String, TaskRunner> byName;
    private final Supplier<NetworkStatus> network;
    private final Runnable changed;
    private final Map<String, AddressLookup> lookups = new HashMap<>(); // look-up only

    /** The address of one run. A container engine may take long to tell it. */
    private static final class AddressLookup {
        private final RunningTask run;
        private boolean isDone;
        private Optional<String> address = Optional.empty();

        AddressLookup(RunningTask run) {
            this.run = run;
        }
    }

    /**
     * @param network supplies the addresses in the allocation's namespace
     * @param changed called when the address of a task has become known
     */
    GroupTasks(
            ClientParts parts,
            SortedMap<String, TaskRunner> byName,
            Supplier<NetworkStatus> network,
            Runnable changed) {
        this.parts = parts;
        this.byName = byName;
        this.network = network;
        this.changed = changed;
    }

    SortedMap<String, TaskRunner> byName() {
        return byName;
    }

    /** The task whose variables apply: the named one, or else the first. */
    TaskRunner scope(String task) {
        TaskRunner named = byName.get(task);
        return named != null ? named : byName.values().iterator().next();
    }

    /** Whether a task of an earlier client has yet to be found. */
    boolean isAnyRecovering() {
        return byName.values().stream().anyMatch(TaskRunner::isRecovering);
    }

    /** The address in the network of the named or the only task, or else in that of the allocation. */
    Optional<String> ownAddress(String task, boolean prefersIpv6) {
        AddressLookup lookup = lookup(task);
        NetworkStatus own = network.get();
        String ofNetwork = prefersIpv6 && !own.addressIpv6().isEmpty() ? own.addressIpv6() : own.preferredAddress();
        return (lookup == null ? Optional.<String>empty() : lookup.address)
                .or(() -> Optional.of(ofNetwork).filter(address -> !address.isEmpty()));
    }

    /** Whether the driver has yet to tell the address that {@link #ownAddress} prefers. */
    boolean isAddressPending(String task) {
        AddressLookup lookup = lookup(task);
        return lookup != null && !lookup.isDone;
    }

    /** Begins it at the first call for a run; null if the task does not run. */
    private @Nullable AddressLookup lookup(String task) {
        TaskRunner runner = scope(task);
        RunningTask run = runner.running().orElse(null);
        if (run == null || (!byName.containsKey(task) && byName.size() > 1)) {
            return null;
        }
        AddressLookup lookup = lookups.get(runner.name());
        if (lookup == null || !lookup.run.equals(run)) {
            lookup = new AddressLookup(run);
            lookups.put(runner.name(), lookup);
            request(runner, lookup);
        }
        return lookup;
    }

    private void request(TaskRunner runner, AddressLookup lookup) {
        parts.offload(parts.checkers(), () -> lookup.run.address().orElse(null), (address, fault) -> {
            if (fault == null) {
                lookup.isDone = true;
                lookup.address = Optional.ofNullable(address);
                changed.run();
            } else if (runner.running().equals(Optional.of(lookup.run))) {
                parts.loop().after(RETRY_MS, () -> request(runner, lookup));
            }
        });
    }
}
