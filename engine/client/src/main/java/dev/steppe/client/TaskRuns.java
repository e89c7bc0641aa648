package dev.steppe.client;

import dev.steppe.client.ClientParts.Outcome;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.model.job.Task;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The numbered runs of one task, as its driver knows them. Owned by the client's thread. */
final class TaskRuns {
    private static final System.Logger LOG = System.getLogger(TaskRuns.class.getName());
    private static final int RUN_DIGITS = 10;

    private final ClientParts parts;
    private final String driverName;
    private final String prefix;
    private @Nullable Future<?> fetching;
    /** The latest run, if it was started here and is not removed. The driver knows no earlier one. */
    private @Nullable Started latest;

    private record Started(int number, RunningTask task) {}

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
    private void remove(int lastNumber) throws DriverFault {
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

    /**
     * Lets a worker remove the earlier runs, fetch what this one needs, and start it.
     *
     * @param events receives the driver's messages, on the client's thread
     */
    void start(int number, Callable<TaskLaunch> launch, Consumer<String> events, Outcome<RunningTask> then) {
        FutureTask<TaskLaunch> fetch = new FutureTask<>(() -> {
            remove(number - 1); // Also a run whose start failed while its driver was out of reach.
            TaskLaunch fetched = launch.call();
            parts.driver(driverName).fetch(fetched, event -> parts.loop().execute(() -> events.accept(event)));
            return fetched;
        });
        fetching = fetch;
        latest = null;
        call(() -> startOrRemove(number, resultOf(fetch)), (started, fault) -> {
            fetching = null;
            latest = started == null ? null : new Started(number, started);
            then.accept(started, fault);
        });
    }

    /** A start that seems to fail may have succeeded, and its task must not run on unseen. */
    private RunningTask startOrRemove(int number, TaskLaunch launch) throws DriverFault {
        try {
            return parts.driver(driverName).start(launch);
        } catch (DriverFault fault) {
            removeOrWarn(number);
            throw fault;
        }
    }

    private static TaskLaunch resultOf(FutureTask<TaskLaunch> fetch) throws Exception {
        fetch.run();
        try {
            return fetch.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Makes a {@link #start} fail at once, unless the driver has begun to start the task. */
    @SuppressWarnings("Interruption") // Drivers that use a service expect it.
    void abandonStart() {
        TaskDriver driver = parts.machine().drivers().get(driverName);
        if (fetching != null && driver != null && driver.usesService()) {
            fetching.cancel(true);
        }
    }

    /** Lets a worker call the driver. */
    <T> void call(Callable<T> work, Outcome<T> then) {
        parts.offload(parts.machine().workersOf(driverName), work, then);
    }

    /** Lets a worker kill a run. */
    void killLater(RunningTask run) {
        parts.machine().workersOf(driverName).execute(() -> {
            try {
                run.kill();
            } catch (DriverFault e) {
                LOG.log(Level.WARNING, run.handle() + " could not be killed", e);
            }
        });
    }

    /** Lets a worker {@link #remove} them. */
    void removeLater(int lastNumber) {
        Started known = latest;
        latest = null;
        parts.machine().workersOf(driverName).execute(() -> {
            if (known == null || known.number() != lastNumber || !tryRemove(known.task())) {
                removeOrWarn(lastNumber);
            }
        });
    }

    /** Spares the driver a list of all its runs. */
    private static boolean tryRemove(RunningTask task) {
        try {
            DriverSet.end(Optional.of(task));
            return true;
        } catch (DriverFault e) {
            return false;
        }
    }

    private void removeOrWarn(int lastNumber) {
        try {
            remove(lastNumber);
        } catch (DriverFault e) {
            LOG.log(Level.WARNING, "what remains of " + id(lastNumber) + " could not be removed", e);
        }
    }
}
