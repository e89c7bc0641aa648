package dev.steppe.client.driver;

import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A driver that can tell without a node what it would refuse. Servers ask it about each submitted task, and agents
 * about their configuration. They never open that instance, and call only these methods and {@link #name},
 * {@link #hasOwnFiles}, {@link #hasMounts} and those about networks, from any thread.
 */
public interface DriverValidator extends TaskDriver {
    /** All options that an operator may configure. */
    List<DriverOption> options();

    /**
     * Refuses a task that could start on no node, however its operator had configured the driver. Reads no file and
     * starts no process. Texts of the launch still have the targets whose values only a node knows.
     *
     * @return a warning for each part of the task that will not work as written
     */
    List<String> validate(TaskLaunch launch) throws DriverFault;

    /** The options by which an operator allows or refuses tasks. Nodes publish their values, so none may be secret. */
    default List<String> policyOptions() {
        return List.of();
    }

    /**
     * Refuses a valid task as a node would whose {@link #policyOptions} are {@code policy}. Has the limits of
     * {@link #validate}. Servers warn of a task that every node refuses.
     */
    default void checkPolicy(TaskLaunch launch, Map<String, String> policy) throws DriverFault {}

    /** New instances of such drivers on the class path, by name. */
    static SortedMap<String, DriverValidator> installed() {
        SortedMap<String, DriverValidator> drivers = new TreeMap<>();
        ServiceLoader.load(TaskDriver.class, TaskDriver.class.getClassLoader()).stream()
                .filter(provider -> DriverValidator.class.isAssignableFrom(provider.type()))
                .map(provider -> (DriverValidator) provider.get())
                .forEach(driver -> drivers.put(driver.name(), driver));
        return drivers;
    }
}
