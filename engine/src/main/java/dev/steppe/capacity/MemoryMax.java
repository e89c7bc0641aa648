package dev.steppe.capacity;

import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskNeeds;

/**
 * The memory limit of an allocation where memory oversubscription is enabled
 * ({@code engine/docs/reference/feasibility.md#resources-of-a-group}).
 */
public final class MemoryMax {
    private static final int UNLIMITED = -1;

    private MemoryMax() {}

    /** The maximum over the phases of the group, MiB; 0 = the requested amount, -1 = unlimited. */
    public static int of(TaskGroup group) {
        long before = 0;
        long main = 0;
        long after = 0;
        boolean isRequested = false;
        for (Task task : group.tasks()) {
            TaskNeeds needs = task.needs();
            if (needs.memoryMaxMb() == UNLIMITED) {
                return UNLIMITED;
            }
            isRequested |= needs.memoryMaxMb() > 0;
            long mostMb = (long) Math.max(needs.memoryMaxMb(), task.memoryMb()) + needs.secretsMb();
            switch (task.life().phase()) {
                case PRESTART -> {
                    before += mostMb;
                    main += task.life().sidecar() ? mostMb : 0;
                }
                case MAIN, POSTSTART -> main += mostMb;
                case POSTSTOP -> after += mostMb;
            }
        }
        long mostMb = Math.max(before, Math.max(main, after));
        return isRequested ? (int) Math.min(Integer.MAX_VALUE, mostMb) : 0;
    }
}
