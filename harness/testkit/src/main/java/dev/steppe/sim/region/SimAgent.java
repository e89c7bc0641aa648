package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.fingerprint.MachineSize;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.machine.RecordFiles;
import dev.steppe.client.session.ClientSession;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One life of the agent on a {@link SimNode}: the production {@link ClientRuntime} and {@link ClientSession}, whose
 * threads are events of the world. After {@link #close}, as after {@code kill -9}, nothing of it has any effect.
 */
final class SimAgent implements ClientMachine {
    /** No file can be created below it, so a client that bypasses its machine fails. */
    private static final Path DIRECTORY = Path.of("/dev/null/simulated");

    /** The delays of a worker: as a rule, slow, and as long as the pull of a small image. */
    private static final List<Long> WORKER_DELAYS_MS = List.of(1L, 300L, 1_500L);

    private final SimNode node;
    private final RegionWorld world;
    private final long startMs;
    private final SimLink link;
    private final ClientSession session;
    private final EventLoop loop = new Loop();
    private final RecordFiles records = new Records();
    private final SortedMap<String, TaskDriver> drivers = new TreeMap<>();
    private @Nullable ClientRuntime runtime;
    private boolean isAlive = true;

    SimAgent(SimNode node) {
        this.node = node;
        world = node.region().world();
        startMs = world.nowMs();
        link = new SimLink(node, this);
        session = new ClientSession(link, node::nanoTime, warning -> world.tell(node.name(), warning));
        world.fleet().driverNames().forEach(name -> drivers.put(name, new SimDriver(name, node)));
    }

    void start() {
        ClientConfig config = ClientConfig.in(DIRECTORY)
                .withRegion(node.region().name())
                .withClocks(node::nanoTime, node::wallClockMs);
        try {
            runtime = ClientRuntime.open(config, node.declared(), session, this);
        } catch (IOException e) {
            throw new InvariantViolated("TK2", node.name() + " cannot start its client: " + e);
        }
        session.start(runtime);
    }

    long startMs() {
        return startMs;
    }

    boolean isAlive() {
        return isAlive;
    }

    SimLink link() {
        return link;
    }

    /** Restarts all tasks of an allocation, as an operator does. */
    void restartTasks(AllocationId id) {
        if (runtime != null) {
            var _ = runtime.restartAll(id);
        }
    }

    /** Runs {@code action} later if the agent still lives, and then the session, which may have news to send. */
    void after(long delayMs, Runnable action) {
        world.after(delayMs, () -> {
            if (isAlive) {
                action.run();
                runSession();
            }
        });
    }

    /** A duty cycle, for what is due by time alone. */
    void tick() {
        if (isAlive) {
            link.doWork();
            runSession();
        }
    }

    private void runSession() {
        int workCount = 1;
        while (isAlive && workCount > 0) {
            workCount = session.doWork();
        }
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public Executor workers() {
        return work -> after(node.choose("worker's delay in ms", WORKER_DELAYS_MS), work);
    }

    @Override
    public Executor newPool(String name) {
        return workers();
    }

    @Override
    public SortedMap<String, TaskDriver> drivers() {
        return drivers;
    }

    @Override
    public SortedMap<String, DriverStatus> driverStatuses() {
        SortedMap<String, DriverStatus> statuses = new TreeMap<>();
        drivers.forEach((name, driver) -> statuses.put(name, driver.status()));
        return statuses;
    }

    @Override
    public MachineSize measure() {
        return MachineSize.of(node.probe());
    }

    @Override
    public RecordFiles records() {
        return records;
    }

    @Override
    public String bootId() {
        return "boot-" + node.bootCount();
    }

    @Override
    public <T, E extends Exception> T onHost(HostWork<T, E> work, T simulated) {
        return simulated;
    }

    @Override
    public void close() {
        isAlive = false;
    }

    private final class Loop implements EventLoop {
        private final Set<Long> pendingTimers = new HashSet<>(); // look-up only
        private long timerCount;

        @Override
        public void start() {
            // Actions run after the current event, which opens the client.
        }

        @Override
        public void execute(Runnable action) {
            SimAgent.this.after(0, action);
        }

        @Override
        public Timer after(long delayMs, Runnable action) {
            Timer timer = new Timer(node.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs), timerCount++, action);
            pendingTimers.add(timer.number());
            SimAgent.this.after(Math.max(0, delayMs), () -> {
                if (pendingTimers.remove(timer.number())) {
                    action.run();
                }
            });
            return timer;
        }

        @Override
        public void cancel(@Nullable Timer timer) {
            if (timer != null) {
                pendingTimers.remove(timer.number());
            }
        }

        @Override
        public long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(node.nanoTime());
        }
    }

    /** The node's records. The agent may be killed right before any write. */
    private final class Records implements RecordFiles {
        @Override
        public List<String> folders() {
            return node.records().folders();
        }

        @Override
        public Optional<byte[]> read(String folder, String file) throws IOException {
            return node.records().read(folder, file);
        }

        @Override
        public void write(String folder, String file, byte[] content, boolean isForced) {
            if (isAlive && node.happensRarely("fault of a write")) {
                node.killAgent("before it writes " + file + " of " + folder);
            }
            if (isAlive) {
                node.records().write(folder, file, content, isForced, world.nowMs());
            }
        }

        @Override
        public void delete(String folder) {
            if (isAlive) {
                node.records().delete(folder);
            }
        }
    }
}
