package dev.steppe.client;

import dev.steppe.client.driver.RunningTask;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * The tasks of an allocation as its services and checks see them. Owned by the client's thread.
 *
 * @param networkAddress supplies the address of the allocation's own network; empty while it has none
 */
record GroupTasks(SortedMap<String, TaskRunner> byName, Supplier<Optional<String>> networkAddress) {
    /** The task whose variables apply: the named one, or else the first. */
    TaskRunner scope(String task) {
        TaskRunner named = byName.get(task);
        return named != null ? named : byName.values().iterator().next();
    }

    /** The address in the network of the named or the only task, or else in that of the allocation. */
    Optional<String> ownAddress(String task) {
        boolean isKnown = byName.containsKey(task) || byName.size() == 1;
        return (isKnown ? scope(task).running().flatMap(RunningTask::address) : Optional.<String>empty())
                .or(networkAddress);
    }
}
