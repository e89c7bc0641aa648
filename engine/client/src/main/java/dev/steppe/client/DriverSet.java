package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.MachineView;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** The drivers of a client, found by {@link ServiceLoader}. Any thread. */
final class DriverSet implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DriverSet.class.getName());
    private static final long KILL_MAX_S = 10;

    private final SortedMap<String, TaskDriver> drivers = new TreeMap<>();
    /** Open like the others, so that their running tasks can be stopped, but not offered. */
    private final Set<String> disabled;

    private final Map<String, Map<String, String>> options;

    private DriverSet(Set<String> disabled, Map<String, Map<String, String>> options) {
        this.options = options;
        this.disabled = disabled;
    }

    /** Opens the selected drivers, each with its own directory. One that fails is left out, and logged. */
    static DriverSet open(ClientConfig config, Predicate<String> isSelected) throws OperatingFault {
        DriverSet set = new DriverSet(config.settings().disabledDrivers(), config.drivers());
        MachineView view = config.settings().view().hiding(List.of(config.directory()));
        for (TaskDriver driver : ServiceLoader.load(TaskDriver.class, DriverSet.class.getClassLoader())) {
            if (!isSelected.test(driver.name())) {
                continue;
            }
            try {
                Path directory = Files.createDirectories(
                        config.directory().resolve("drivers").resolve(driver.name()));
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
                driver.open(new DriverContext(directory, config.drivers().getOrDefault(driver.name(), Map.of()), view));
                set.drivers.put(driver.name(), driver);
            } catch (DriverFault e) {
                LOG.log(Level.WARNING, "the driver " + driver.name() + " is not available", e);
            } catch (IOException e) {
                throw new OperatingFault("the directory of the driver " + driver.name() + " cannot be used: " + e, e);
            }
        }
        checkNames(config, set.drivers.keySet());
        return set;
    }

    /** Refuses options for a driver that is not on the class path; opens none. */
    static void checkInstalled(ClientConfig config) throws OperatingFault {
        Set<String> names = new TreeSet<>();
        ServiceLoader.load(TaskDriver.class, DriverSet.class.getClassLoader())
                .forEach(driver -> names.add(driver.name()));
        checkNames(config, names);
    }

    private static void checkNames(ClientConfig config, Set<String> present) throws OperatingFault {
        for (String name : config.drivers().keySet()) {
            if (!present.contains(name)) {
                throw new OperatingFault("there are options for the driver \"" + name
                        + "\", which does not exist; there are " + present);
            }
        }
    }

    SortedMap<String, TaskDriver> byName() {
        return Collections.unmodifiableSortedMap(drivers);
    }

    /** What each driver that the node offers says about itself. */
    SortedMap<String, DriverStatus> statuses() {
        SortedMap<String, DriverStatus> statuses = new TreeMap<>();
        drivers.forEach((name, driver) -> {
            if (!disabled.contains(name)) {
                DriverStatus status = driver.status();
                statuses.put(
                        name,
                        driver instanceof DriverValidator validator
                                ? DriverPolicies.published(validator, options.getOrDefault(name, Map.of()), status)
                                : status);
            }
        });
        return statuses;
    }

    /** Kills a task, waits until it has ended, and lets its driver forget it. */
    static void end(Optional<RunningTask> task) throws DriverFault {
        if (task.isEmpty()) {
            return;
        }
        task.get().kill();
        try {
            task.get().exit().toCompletableFuture().get(KILL_MAX_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(Level.WARNING, task.get().handle() + " did not end after it was killed", e);
        }
        task.get().remove();
    }

    @Override
    public void close() {
        drivers.values().forEach(TaskDriver::close);
    }
}
