package dev.steppe.client;

import dev.steppe.client.AllocationProgress.TaskProgress;
import dev.steppe.client.ClientParts.Outcome;
import dev.steppe.client.disk.TaskFileNames;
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
    /** How many runs were begun; the current one is numbered by it. */
    private int count;
    /** The latest run that an earlier client started; 0 = none. Beyond {@code count} if its record is outdated. */
    private int inherited;
    /** The handle of the current run; empty if the run has not started, or is gone. */
    private String handle;

    private @Nullable Future<?> fetching;
    /** The latest run, if it was started here and is not removed. The driver knows no earlier one. */
    private @Nullable Started latest;

    private record Started(int number, RunningTask task) {}

    /** Describes a run for its driver; may block. */
    interface Launcher {
        TaskLaunch launch(String runId) throws Exception;
    }

    TaskRuns(ClientParts parts, AllocationId allocation, Task task, TaskProgress start) {
        this.parts = parts;
        count = start.runCount();
        handle = start.handle();
        inherited = handle.isEmpty() ? 0 : count;
        driverName = task.driver();
        prefix = allocation + "." + TaskFileNames.inRunId(task.name()) + ".";
    }

    int count() {
        return count;
    }

    String handle() {
        return handle;
    }

    /** Whether an earlier client started the current run. */
    boolean isInherited() {
        return inherited > 0 && inherited == count;
    }

    /** Whether an earlier client started a run that its record lacks. */
    boolean hasUnrecorded() {
        return inherited > count;
    }

    /** Whether an earlier client started the current run or a later one. */
    boolean isAnyInherited() {
        return inherited >= count;
    }

    /** Makes the next run the current one. */
    void next() {
        count = Math.max(count + 1, inherited);
        handle = "";
    }

    void forgetHandle() {
        handle = "";
    }

    /** Keeps the current run, unless its record is outdated: an old run must not start again. */
    void catchUp() {
        count = Math.max(count, inherited);
    }

    /** Whether this run is the current one, or may still be taken over. */
    boolean needs(String runId) {
        int number = numberOf(runId);
        return number >= count && number <= Math.max(count, inherited);
    }

    /** Takes over a run that may go on: the latest one, or one that the record lacks. False for all others. */
    boolean adopt(String runId) {
        int number = numberOf(runId);
        if (number < count) {
            return false;
        }
        inherited = Math.max(inherited, number);
        return true;
    }

    private String id(int number) {
        return prefix + number;
    }

    /** The number of one of this task's runs; -1 for others. */
    private int numberOf(String runId) {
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
     * Lets a worker remove the earlier runs, fetch what the current one needs, and start it.
     *
     * @param events receives the driver's messages, on the client's thread
     */
    void start(Launcher launcher, Consumer<String> events, Outcome<RunningTask> then) {
        int number = count;
        FutureTask<TaskLaunch> fetch = new FutureTask<>(() -> {
            remove(number - 1); // Also a run whose start failed while its driver was out of reach.
            TaskLaunch fetched = launcher.launch(id(number));
            parts.driver(driverName).fetch(fetched, event -> parts.loop().execute(() -> events.accept(event)));
            return fetched;
        });
        fetching = fetch;
        latest = null;
        call(() -> startOrRemove(number, resultOf(fetch)), (started, fault) -> {
            fetching = null;
            latest = started == null ? null : new Started(number, started);
            handle = started == null ? handle : started.handle();
            then.accept(started, fault);
        });
    }

    /** Lets a worker find the current run; the result is null if the driver no longer knows it. */
    void attach(Outcome<RunningTask> then) {
        String known = handle;
        call(() -> parts.driver(driverName).attach(known).orElse(null), then);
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

    /** Lets a worker {@link #remove} all runs. */
    void removeLater() {
        int lastNumber = Math.max(count, inherited);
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
