package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.List;

/**
 * What a worker is to do, from a state with all that was committed before its call. A worker uses only the response to
 * its newest call.
 *
 * @param index the index of that state; 0 if the call has read no state
 * @param leaseMs how long its allocations stay the worker's own, from the moment at which it sent the call;
 *     {@link #UNLIMITED} if nodes never time out, and 0 if the call has renewed nothing. A {@code BUSY} response has a
 *     lease if only the reported changes could not be stored; its other components then hold too
 * @param start the allocations that the session has claimed, and that the request did not name
 * @param stop the allocations to stop. The worker reports each end, also of an allocation that it never started
 * @param message for people: why the call was not accepted, or an id that the engine does not know; otherwise empty
 */
public record WorkerResponse(
        Status status, long index, long leaseMs, List<Start> start, List<AllocationId> stop, String message) {
    /** A lease that never ends: the greatest whole number that every reader of JSON keeps exactly. */
    public static final long UNLIMITED = (1L << 53) - 1;

    /** Takes ordered copies. */
    public WorkerResponse {
        Required.value("WorkerResponse.status", status);
        Required.value("WorkerResponse.message", message);
        start = Required.list("WorkerResponse.start", start);
        stop = Required.list("WorkerResponse.stop", stop);
    }

    /** What became of the call. */
    public enum Status {
        /** The ends that the request reported are stored, and the lease is renewed. */
        ACCEPTED,
        /** The session is not open, or its node was removed. To open it, call again with the node and this index. */
        NO_SESSION,
        /** A later session has taken the node. The worker must stop all that it runs, and end. */
        SUPERSEDED,
        /** The member could not decide, and the call may have had an effect. Call again, at any member. */
        BUSY,
        /** The same call would be refused again. */
        REFUSED
    }

    /**
     * An allocation to start.
     *
     * @param fence greater than that of every earlier start of the same {@code slot}. A store that refuses writes with
     *     a lower number is safe from a predecessor that has outlived its lease
     * @param job in the version that the allocation must run
     * @param held its ports, cores, devices, amounts and limits
     */
    public record Start(AllocationId id, Allocation.Slot slot, long fence, Job job, Held held) {
        /** The group whose tasks are to run. */
        public TaskGroup group() {
            return job.group(slot.group()).orElseThrow();
        }
    }
}
