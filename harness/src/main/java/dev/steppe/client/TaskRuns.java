package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.model.job.Task;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;

/** The numbered runs of one task, as its driver knows them. Any thread. */
final class TaskRuns {
    private static final System.Logger LOG = System.getLogger(TaskRuns.class.getName());
    private static final int RUN_DIGITS = 10;

    private final ClientParts parts;
    private final String driverName;
    private final String prefix;

    TaskRuns(ClientParts parts, AllocationId allocation, Task task) {
        this.parts = parts;
        driverName = task.driver();
        prefix = allocation + "." + TaskFileNames.inRunId(task.name()) + ".";
    }

    String id(int number) {
        return prefix + number;
    }

    /** The number of one of this task's runs; -1 for others. */
    int numberOf(String runId) {
        String number = runId.startsWith(prefix) ? runId.substring(prefix.length()) : "";
        boolean isNumber = !number.isEmpty()
                && number.length() < RUN_DIGITS
                && number.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Integer.parseInt(number) : -1;
    }

    /** Lets the driver forget the runs up to {@code lastNumber}, and ends those that still run. Blocks. */
    void remove(int lastNumber) throws DriverFault {
        if (lastNumber == 0) {
            return;
        }
        TaskDriver driver = parts.driver(driverName);
        for (Map.Entry<String, String> run : driver.handles().entrySet()) {
            int number = numberOf(run.getKey());
            if (number >= 0 && number <= lastNumber) {
                DriverSet.end(driver.attach(run.getValue()));
            }
        }
    }

    /** Kills and removes runs that no allocation needs: nobody else would ever do it. */
    static void removeOthers(Collection<TaskDriver> drivers, Predicate<String> isNeeded) {
        for (TaskDriver driver : drivers) {
            try {
                for (Map.Entry<String, String> run : driver.handles().entrySet()) {
                    if (!isNeeded.test(run.getKey())) {
                        LOG.log(Level.INFO, "{0} is removed, since no allocation needs it", run.getKey());
                        DriverSet.end(driver.attach(run.getValue()));
                    }
                }
            } catch (DriverFault e) {
                Level level = driver.status().detected() ? Level.WARNING : Level.DEBUG;
                LOG.log(level, "tasks without an allocation may still run in the driver " + driver.name(), e);
            }
        }
    }

    /** Lets a worker {@link #remove} them. */
    void removeLater(int lastNumber) {
        parts.workers().execute(() -> {
            try {
                remove(lastNumber);
            } catch (DriverFault e) {
                LOG.log(Level.WARNING, "what remains of " + id(lastNumber) + " could not be removed", e);
            }
        });
    }
}
