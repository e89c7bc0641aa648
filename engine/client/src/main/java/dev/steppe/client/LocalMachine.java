package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.fingerprint.MachineSize;
import dev.steppe.client.fingerprint.NodeFingerprint;
import dev.steppe.client.machine.BootId;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.client.machine.DirectoryLock;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.machine.RecordDirectory;
import dev.steppe.client.machine.RecordFiles;
import dev.steppe.client.machine.ThreadLoop;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The machine on which this process runs. Holds the lock of the client's directory until it is closed. */
final class LocalMachine implements ClientMachine {
    private static final System.Logger LOG = System.getLogger(LocalMachine.class.getName());
    private static final int WORKERS = 8;
    private static final long WORKER_IDLE_S = 10;
    private static final long CLOSE_MAX_S = 10;

    private final Path directory;
    private final DirectoryLock lock;
    private final RecordFiles records;
    private final DriverSet drivers;
    private final ThreadLoop loop;
    private final ExecutorService workers = pool("steppe-worker");
    private final ExecutorService serviceCallers = unboundedPool("steppe-driver");
    private final ExecutorService transfers = unboundedPool("steppe-transfer");
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>(List.of(serviceCallers, transfers));

    private LocalMachine(ClientConfig config, Predicate<String> isSelected, DirectoryLock lock)
            throws IOException, OperatingFault {
        this.lock = lock;
        directory = config.directory();
        Path files = directory.resolve("allocations");
        if (!Files.exists(files)) {
            WildcardPorts.markNew(directory);
        }
        Files.createDirectories(files);
        Files.setPosixFilePermissions(files, PosixFilePermissions.fromString("rwx--x--x"));
        records = new RecordDirectory(directory.resolve("state"));
        drivers = DriverSet.open(config, isSelected);
        loop = new ThreadLoop("steppe-client", config.nanoClock());
    }

    /** Creates and locks the client's directory, and opens the selected drivers. */
    static LocalMachine open(ClientConfig config, Predicate<String> isSelected) throws IOException, OperatingFault {
        DirectoryLock lock = DirectoryLock.take(Files.createDirectories(config.directory()));
        try {
            return new LocalMachine(config, isSelected, lock);
        } catch (IOException | OperatingFault | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static ExecutorService pool(String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                WORKERS, WORKERS, WORKER_IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ExecutorService unboundedPool(String name) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, WORKER_IDLE_S, TimeUnit.SECONDS, new SynchronousQueue<>(), threads(name));
    }

    private static ThreadFactory threads(String name) {
        AtomicInteger count = new AtomicInteger();
        return work -> {
            Thread thread = new Thread(work, name + "-" + count.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public Executor workers() {
        return workers;
    }

    @Override
    public Executor workersOf(String driver) {
        TaskDriver found = drivers.byName().get(driver);
        return found != null && found.usesService() ? serviceCallers : workers;
    }

    @Override
    public Executor transfers() {
        return transfers;
    }

    @Override
    public Executor newPool(String name) {
        ExecutorService pool = pool(name);
        pools.add(pool);
        return pool;
    }

    @Override
    public SortedMap<String, TaskDriver> drivers() {
        return drivers.byName();
    }

    @Override
    public SortedMap<String, DriverStatus> driverStatuses() {
        return drivers.statuses();
    }

    @Override
    public MachineSize measure() throws IOException {
        return NodeFingerprint.ofThisMachine().measure(directory);
    }

    @Override
    public RecordFiles records() {
        return records;
    }

    @Override
    public String bootId() {
        return BootId.CURRENT;
    }

    @Override
    public <T, E extends Exception> T onHost(HostWork<T, E> work, T simulated) throws E {
        return work.run();
    }

    @Override
    public void close() {
        loop.close();
        pools.forEach(ExecutorService::shutdownNow);
        workers.shutdown();
        try {
            transfers.awaitTermination(CLOSE_MAX_S, TimeUnit.SECONDS); // The next client uses the same files.
            if (!workers.awaitTermination(CLOSE_MAX_S, TimeUnit.SECONDS)) {
                workers.shutdownNow();
            }
        } catch (InterruptedException e) {
            workers.shutdownNow();
            Thread.currentThread().interrupt();
        }
        drivers.close();
        try {
            lock.close();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the lock of " + directory + " could not be closed", e);
        }
    }
}
