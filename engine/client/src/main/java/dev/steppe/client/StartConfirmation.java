package dev.steppe.client;

import dev.steppe.model.job.need.TaskLife;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the starts of an interrupted allocation until a server has confirmed it: it may have been stopped or
 * replaced while the machine was off. Owned by the client's thread.
 */
final class StartConfirmation {
    private static final String UNKNOWN_BOOT = "";

    private final String currentBootId;
    private final String earlierBootId;
    private final BooleanSupplier isResuming;
    private final Runnable recorder;
    private final boolean lacksRecord;
    private boolean isInterrupted;
    private boolean isConfirmed;
    private boolean hasRunSinceReboot;

    /**
     * For one allocation.
     *
     * @param earlier what an earlier client did; null if nothing, or if its record is lost
     * @param isResuming whether a task is still looked for; tasks start in their order once all have been found
     * @param recorder writes the record of the allocation at once
     */
    StartConfirmation(
            String currentBootId, @Nullable AllocationProgress earlier, BooleanSupplier isResuming, Runnable recorder) {
        this.currentBootId = currentBootId;
        String bootId = earlier == null ? null : earlier.bootId();
        earlierBootId = bootId == null || bootId.equals(UNKNOWN_BOOT) ? currentBootId : bootId;
        this.isResuming = isResuming;
        this.recorder = recorder;
        lacksRecord = earlier == null || UNKNOWN_BOOT.equals(bootId);
        isInterrupted = lacksRecord || isRebooted();
    }

    /** Whether no record says what earlier clients did, nor in which boot. */
    boolean lacksRecord() {
        return lacksRecord;
    }

    /** Whether the machine has booted since an earlier client ran the allocation. */
    boolean isRebooted() {
        return !earlierBootId.equals(currentBootId);
    }

    /** The boot to record. It is not the current one while starts are held back, so that the next client waits too. */
    String bootId() {
        if (isConfirmed || !isInterrupted || hasRunSinceReboot) {
            return currentBootId;
        }
        return isRebooted() ? earlierBootId : UNKNOWN_BOOT;
    }

    /**
     * Records a reboot before its first run, or the next client would blame the reboot for a failure of that run. Only
     * a poststop task runs without a confirmation, and then no other task is left to hold back.
     */
    void beforeNewRun() {
        if (isRebooted() && !hasRunSinceReboot) {
            hasRunSinceReboot = true;
            recorder.run();
        }
    }

    /** A task has vanished while no client watched it. */
    void interrupt() {
        isInterrupted = true;
    }

    /** A server wants the allocation here. */
    void confirm() {
        isConfirmed = true;
    }

    /** Whether a new run of a task may start. A poststop task cleans up whatever the servers want. */
    boolean admits(TaskLife life) {
        return life.phase() == TaskLife.Phase.POSTSTOP || isOpen();
    }

    private boolean isOpen() {
        return !isInterrupted || (isConfirmed && !isResuming.getAsBoolean());
    }
}
