package dev.steppe.agent.snapshot;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.metrics.StateUsage;
import dev.steppe.state.StateView;

/**
 * The heap that the smallest server of a region has for a restore. At its peak, each server holds the present state,
 * the image on its way through the log, and the restored state. A budget is a quarter of the heap so that these three
 * fit whenever both states are within it.
 *
 * @param usage of the present state
 * @param imageBytes the length of the image in the log
 */
public record RestoreRoom(StateUsage usage, long imageBytes) {
    /** The budget of an agent's state is this part of its heap. */
    public static final int HEAP_IN_BUDGETS = 4;

    /** The budget of an agent in this JVM. */
    public static long ownBudgetBytes() {
        return Runtime.getRuntime().maxMemory() / HEAP_IN_BUDGETS;
    }

    /** The room beside {@code present}, without the chunks of an abandoned restore: the next one removes them. */
    public static RestoreRoom beside(StateView present, StateUsage usage, long imageBytes) {
        long abandonedBytes = present.keyValues(Command.StageSnapshot.KEY_PREFIX, "", Integer.MAX_VALUE).stream()
                .mapToLong(chunk -> chunk.value().lengthBytes())
                .sum();
        return new RestoreRoom(
                new StateUsage(present.sizeBytes() - abandonedBytes, usage.budgetBytes(), usage.memberId()),
                imageBytes);
    }

    /** The size of the largest state that can be restored. Above half of its heap, a server could not run with it. */
    public long restoredMaxBytes() {
        long budgetBytes = usage.budgetBytes();
        return Math.min(2 * budgetBytes, 3 * budgetBytes + budgetBytes / 4 - usage.sizeBytes() - imageBytes);
    }

    /** The refusal of a larger state. */
    public OperatingFault tooSmall() {
        return new OperatingFault("its state needs more than the " + (Math.max(0, restoredMaxBytes()) >> 20)
                + " MiB of heap that server " + usage.memberId() + " has for it beside the present state of "
                + (usage.sizeBytes() >> 20) + " MiB: start the servers with a larger -Xmx");
    }
}
