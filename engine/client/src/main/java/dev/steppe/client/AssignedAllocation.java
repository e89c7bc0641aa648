package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.base.Required;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.List;

/**
 * An allocation that a client should run.
 *
 * @param slot its name within the job
 * @param job the specification that it runs; must contain the slot's group, and may contain others
 * @param jobVersion the version of the job that it belongs to
 * @param deploymentId the deployment that waits for its health; 0 = none
 * @param held ports, cores and devices that are reserved for it
 * @param after allocations of this client that must have ended before it starts; those that hold the same ports, cores
 *     or devices need not be listed
 * @param isCanary whether it awaits promotion, so that its services have their canary tags
 */
@Api
public record AssignedAllocation(
        AllocationId id,
        Slot slot,
        Job job,
        long jobVersion,
        long deploymentId,
        Held held,
        List<AllocationId> after,
        boolean isCanary) {
    /** Takes a copy without the other groups; refuses a job without the slot's group. */
    public AssignedAllocation {
        Required.value("AssignedAllocation.id", id);
        Required.value("AssignedAllocation.slot", slot);
        Required.value("AssignedAllocation.held", held);
        after = Required.list("AssignedAllocation.after", after);
        String name = slot.group();
        TaskGroup group = Required.value("AssignedAllocation.job", job)
                .group(name)
                .orElseThrow(() -> new IllegalArgumentException("the job " + slot.job() + " has no group " + name));
        job = job.groups().size() == 1 ? job : job.withGroups(List.of(group));
    }

    /** An allocation that is no canary. */
    public AssignedAllocation(
            AllocationId id,
            Slot slot,
            Job job,
            long jobVersion,
            long deploymentId,
            Held held,
            List<AllocationId> after) {
        this(id, slot, job, jobVersion, deploymentId, held, after, false);
    }

    /** An allocation that waits for nobody and belongs to no deployment. */
    public AssignedAllocation(AllocationId id, Slot slot, Job job, Held held) {
        this(id, slot, job, 0, 0, held, List.of());
    }

    /** The same allocation as a canary. */
    AssignedAllocation asCanary() {
        return new AssignedAllocation(id, slot, job, jobVersion, deploymentId, held, after, true);
    }

    /** Whether it takes over the data of its predecessor, and leaves its own to its replacement. */
    boolean keepsData() {
        return group().needs().stickyDisk() || group().needs().migrateDisk();
    }

    /**
     * A deployment judges by its {@code update} block. A move or a drain is what awaits the health of other services.
     */
    Update healthRules() {
        return deploymentId == 0 && job.type() == JobType.SERVICE
                ? group().policies().migrate().healthRules(group().update())
                : group().update();
    }

    /** The group that it runs. */
    public TaskGroup group() {
        return job.groups().get(0);
    }
}
