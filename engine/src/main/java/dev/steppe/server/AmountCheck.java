package dev.steppe.server;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Warns once for nodes and once for tasks whose amounts are so small that they were probably meant in cores or GiB.
 * Such amounts are valid, so nothing is refused. Thread-safe.
 */
final class AmountCheck {
    /** No machine has less CPU; 64 cores, written as 64, are below this limit. */
    private static final int NODE_MIN_MHZ = 100;
    /** No machine has less memory; 64 GiB, written as 64, are below this limit. */
    private static final int NODE_MIN_MEMORY_MB = 100;
    /** A task that requests less would get at most 1 % of a core, so it probably means that many cores. */
    private static final int TASK_MIN_MHZ = 10;

    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final AtomicBoolean isNodeWarned = new AtomicBoolean();
    private final AtomicBoolean isTaskWarned = new AtomicBoolean();

    void check(Node node) {
        warn(isNodeWarned, ofNode(node));
    }

    void check(Job job) {
        warn(isTaskWarned, ofJob(job));
    }

    private static void warn(AtomicBoolean isWarned, String message) {
        if (!message.isEmpty() && isWarned.compareAndSet(false, true)) {
            LOG.log(System.Logger.Level.WARNING, message);
        }
    }

    /** The warning about the node's amounts; empty if none is suspicious. */
    static String ofNode(Node node) {
        Resources capacity = node.capacity();
        if (capacity.cpuMhz() < NODE_MIN_MHZ) {
            return "node " + node.id() + " has " + capacity.cpuMhz()
                    + " MHz of CPU: if cores are meant, write Resources" + ".cores(" + capacity.cpuMhz() + ")";
        }
        return capacity.memoryMb() < NODE_MIN_MEMORY_MB
                ? "node " + node.id() + " has " + capacity.memoryMb() + " MiB of memory: if GiB are meant, write"
                        + " memoryGib(" + capacity.memoryMb() + ")"
                : "";
    }

    /** The warning about the job's first task with a suspicious amount; empty if there is none. */
    static String ofJob(Job job) {
        for (TaskGroup group : job.groups()) {
            for (Task task : group.tasks()) {
                if (task.cpuMhz() > 0 && task.cpuMhz() < TASK_MIN_MHZ) {
                    return "task " + task.name() + " of job " + job.key() + " requests " + task.cpuMhz()
                            + " MHz of CPU: if cores are meant, write Resources.cores(" + task.cpuMhz() + ")";
                }
            }
        }
        return "";
    }
}
