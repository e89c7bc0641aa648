package dev.steppe.client;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineSize;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.machine.RecordFiles;
import dev.steppe.model.job.Resources;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A machine without threads, files or processes. Its client acts only within {@link #pass}, and a task ends only when
 * the test ends it or the client kills it. Records and tasks outlast {@link #close}, so the next client finds them.
 */
final class SteppedMachine implements ClientMachine {
    private static final String DRIVER = "raw_exec";

    private final PriorityQueue<EventLoop.Timer> timers = new PriorityQueue<>(
            Comparator.comparingLong(EventLoop.Timer::dueNs).thenComparingLong(EventLoop.Timer::number));
    private final EventLoop loop = new Loop();
    private final TaskDriver driver = new Driver();
    private final SortedMap<String, Map<String, byte[]>> folders = new TreeMap<>();
    private final SortedMap<String, Run> knownRuns = new TreeMap<>();
    private final List<Run> startedRuns = new ArrayList<>();
    private long nowNs = TimeUnit.DAYS.toNanos(1);
    private long timerCount;
    private int bootCount;
    private long workerDelayMs;
    private int killCount;
    private int failingKillCount;

    long nowNs() {
        return nowNs;
    }

    /** Lets the client do everything that is due within this time. */
    void pass(long durationMs) {
        long endNs = nowNs + TimeUnit.MILLISECONDS.toNanos(durationMs);
        while (!timers.isEmpty() && timers.element().dueNs() <= endNs) {
            EventLoop.Timer timer = timers.remove();
            nowNs = timer.dueNs();
            timer.action().run();
        }
        nowNs = endNs;
    }

    int startCount() {
        return startedRuns.size();
    }

    /** From now on, each call of a worker takes this long. */
    void delayWorkers(long delayMs) {
        workerDelayMs = delayMs;
    }

    /** Lets the first {@code count} kills fail. */
    void failKills(int count) {
        failingKillCount = count;
    }

    int killCount() {
        return killCount;
    }

    void endLatestRun(TaskExit exit) {
        startedRuns.get(startedRuns.size() - 1).exit.complete(exit);
    }

    void reboot() {
        bootCount++;
    }

    /** Leaves only the assignment of each allocation, as a power cut may. */
    void loseProgress() {
        folders.values().forEach(files -> files.keySet().removeIf(name -> name.startsWith("progress")));
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public Executor workers() {
        return work -> loop.after(workerDelayMs, work);
    }

    @Override
    public Executor newPool(String name) {
        return loop;
    }

    @Override
    public SortedMap<String, TaskDriver> drivers() {
        return new TreeMap<>(Map.of(DRIVER, driver));
    }

    @Override
    public SortedMap<String, DriverStatus> driverStatuses() {
        return new TreeMap<>(Map.of(DRIVER, driver.status()));
    }

    @Override
    public MachineSize measure() {
        return MachineSize.of(new Resources(4_000, 4_000, 4_000));
    }

    @Override
    public RecordFiles records() {
        return new Records();
    }

    @Override
    public String bootId() {
        return "boot-" + bootCount;
    }

    @Override
    public <T, E extends Exception> T onHost(HostWork<T, E> work, T simulated) {
        return simulated;
    }

    @Override
    public void close() {
        timers.clear();
        knownRuns.values().forEach(Run::detach);
    }

    private final class Loop implements EventLoop {
        @Override
        public void start() {
            // The test runs the actions.
        }

        @Override
        public void execute(Runnable action) {
            after(0, action);
        }

        @Override
        public Timer after(long delayMs, Runnable action) {
            Timer timer = new Timer(nowNs + TimeUnit.MILLISECONDS.toNanos(Math.max(0, delayMs)), timerCount++, action);
            timers.add(timer);
            return timer;
        }

        @Override
        public void cancel(@Nullable Timer timer) {
            timers.remove(timer);
        }

        @Override
        public long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(nowNs);
        }
    }

    private final class Records implements RecordFiles {
        @Override
        public List<String> folders() {
            return List.copyOf(folders.keySet());
        }

        @Override
        public Optional<byte[]> read(String folder, String file) {
            return Optional.ofNullable(folders.getOrDefault(folder, Map.of()).get(file));
        }

        @Override
        public void write(String folder, String file, byte[] content, boolean isForced) {
            folders.computeIfAbsent(folder, unused -> new TreeMap<>()).put(file, content);
        }

        @Override
        public void delete(String folder) {
            folders.remove(folder);
        }
    }

    private final class Driver implements TaskDriver {
        @Override
        public String name() {
            return DRIVER;
        }

        @Override
        public void open(DriverContext context) {
            // The machine has the runs.
        }

        @Override
        public DriverStatus status() {
            return DriverStatus.healthy("", Collections.emptySortedMap());
        }

        @Override
        public void check(TaskLaunch launch) {
            // Any config will do.
        }

        @Override
        public RunningTask start(TaskLaunch launch) {
            return knownRuns.computeIfAbsent(launch.runId(), id -> {
                Run run = new Run(id);
                startedRuns.add(run);
                return run;
            });
        }

        @Override
        public Optional<RunningTask> attach(String handle) {
            return Optional.ofNullable(knownRuns.get(handle));
        }

        @Override
        public Map<String, String> handles() {
            Map<String, String> handles = new TreeMap<>();
            knownRuns.keySet().forEach(id -> handles.put(id, id));
            return handles;
        }

        @Override
        public void close() {
            // The runs go on.
        }
    }

    private final class Run implements RunningTask {
        private static final TaskExit KILLED = TaskExit.of(137, false);

        private final String id;
        private CompletableFuture<TaskExit> exit = new CompletableFuture<>();

        Run(String id) {
            this.id = id;
        }

        /** A closed client must not learn of the end. */
        void detach() {
            exit = exit.isDone() ? exit : new CompletableFuture<>();
        }

        @Override
        public String handle() {
            return id;
        }

        @Override
        public CompletionStage<TaskExit> exit() {
            return exit;
        }

        @Override
        public void signal(String signal) {
            // The test decides when the run ends.
        }

        @Override
        public void stop(String signal) {
            signal(signal);
        }

        @Override
        public void kill() throws DriverFault {
            if (++killCount <= failingKillCount) {
                throw DriverFault.passing("the driver is out of reach");
            }
            exit.complete(KILLED);
        }

        @Override
        public TaskStats stats() throws DriverFault {
            throw DriverFault.lasting("this run has no process");
        }

        @Override
        public ExecSession exec(ExecCommand command, ExecOutput output) throws DriverFault {
            throw DriverFault.lasting("this run has no process");
        }

        @Override
        public void remove() {
            knownRuns.remove(id);
        }
    }
}
