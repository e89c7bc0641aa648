package dev.steppe.client.driver;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs tasks of one kind. Implementations have a public constructor without parameters and are listed in
 * {@code META-INF/services/dev.steppe.client.driver.TaskDriver}.
 *
 * <p>Tasks outlive the driver: after {@link #close}, and after a client that died without it, they go on running, and a
 * new driver with the same directory finds them again. Calls come from several threads and may block for seconds,
 * except where a method says otherwise. {@link TaskDriverContract} tests an implementation.
 */
public interface TaskDriver extends AutoCloseable {
    /** The name by which jobs select the driver, such as {@code docker}; in lower case. */
    String name();

    /** Called once, before all other methods. */
    void open(DriverContext context) throws DriverFault;

    /** Whether the driver can run tasks now. Called when the client starts and from time to time. */
    DriverStatus status();

    /**
     * Refuses a task that could never start, for instance because of an unknown option. Called before anything is
     * downloaded or started; the launch has no environment yet that comes from templates.
     */
    void check(TaskLaunch launch) throws DriverFault;

    /**
     * Lets the task's user write its directories. Called when they exist, before the client writes templates and
     * artifacts, which then belong to the owner of the task's directory. May be called again for the same task.
     */
    default void prepareDirectories(TaskLaunch launch) throws DriverFault {}

    /**
     * Gets what the task needs from elsewhere, such as its image. Called before each {@link #start}, and may block for
     * long if the driver {@link #usesService}: an interrupt then ends it, because the task is stopped.
     *
     * @param events receives messages that become events of the task, on any thread
     */
    default void fetch(TaskLaunch launch, Consumer<String> events) throws DriverFault {}

    /**
     * Starts a task. If a task with the same {@link TaskLaunch#runId} was started before, returns that task and starts
     * nothing, even if the task has ended since: a client that died may not know what it started.
     */
    RunningTask start(TaskLaunch launch) throws DriverFault;

    /** The task with this {@link RunningTask#handle}; empty if the driver no longer knows anything about it. */
    Optional<RunningTask> attach(String handle) throws DriverFault;

    /** The handles of all tasks that were started and not removed, by run id, whether they run or not. */
    Map<String, String> handles() throws DriverFault;

    /**
     * Whether a task sees its directories as {@code /local}, {@code /secrets} and {@code /alloc} instead of by their
     * paths on the machine.
     */
    default boolean hasOwnFiles() {
        return false;
    }

    /**
     * Whether a task sees its directories as {@code /local}, {@code /secrets} and {@code /alloc} as well as by their
     * paths on the machine. Does not block once {@link #status} was called.
     */
    default boolean hasOwnRoot() {
        return false;
    }

    /**
     * Whether a task would see a file system that the client mounts in its directory. If so, the client keeps its
     * secrets in memory.
     */
    default boolean seesClientMounts() {
        return false;
    }

    /** Whether a task with this config has ports of its own, to which those of the machine are mapped. */
    default boolean hasOwnNetwork(TaskOptions config) throws DriverFault {
        return false;
    }

    /**
     * Whether others reach a task that {@link #hasOwnNetwork} at its {@link RunningTask#address}, so that its services
     * have that address by default.
     */
    default boolean advertisesAddress(TaskOptions config) throws DriverFault {
        return false;
    }

    /** Whether tasks run in the {@link TaskLaunch#network}. A group that has one of its own is refused if not. */
    default boolean hasGroupNetwork() {
        return false;
    }

    /** Whether this config chooses another network for the task than that of its group. */
    default boolean leavesGroupNetwork(TaskOptions config) throws DriverFault {
        return false;
    }

    /**
     * The ports in the task's own network that this config assigns to labels, in place of those of the group. The
     * config may still contain {@code ${…}}.
     */
    default Map<String, Integer> mappedPorts(TaskOptions config) throws DriverFault {
        return Map.of();
    }

    /**
     * Whether the driver calls a service that may be slow or hang, such as a container engine. Each call then gets a
     * thread of its own, and a starting client does not wait long for {@link #handles}.
     */
    default boolean usesService() {
        return false;
    }

    /** How often the client removes the driver's tasks that no allocation needs; 0 = only when it starts. */
    default long sweepIntervalMs() {
        return 0;
    }

    /** Whether tasks get the {@link TaskLaunch#dns}. A job that sets it gets a warning if not. */
    default boolean hasOwnDns() {
        return false;
    }

    /** Whether tasks get the {@link TaskLaunch#mounts}. A job that wants some is refused if not. */
    default boolean hasMounts() {
        return false;
    }

    /**
     * Gives back disk that no task needs, such as that of images. Called on a thread of its own, one call at a time, so
     * it may block for long.
     */
    default void reclaim(Reclaim reason) throws DriverFault {}

    /** Frees threads and connections. Tasks go on running. */
    @Override
    void close();
}
