package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JsonUnlessDefault;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a client reports about one allocation on its node.
 *
 * @param client {@code PENDING}, {@code RUNNING}, {@code COMPLETE} or {@code FAILED}. The status never goes back: an
 *     allocation that ended stays ended. A report with {@code LOST} or {@code UNKNOWN} is ignored, as only the engine
 *     sets these
 * @param health {@code HEALTHY} or {@code UNHEALTHY}; {@code UNKNOWN} keeps the health reported before. Ignored if
 *     {@code client} is {@code COMPLETE} or {@code FAILED}
 * @param message for people, such as the cause of a failure; empty keeps the one before. Of a longer one, the first
 *     {@link #MESSAGE_MAX_CHARS} are kept, ending in three dots, so that the outcome is not lost with it
 * @param ending {@code TIMED_OUT}, {@code STOPPED} or {@code LOST}; null if {@code client} alone describes the state.
 *     An outcome that is passed here decides {@code client}. Below apply level 4, these three are stored as failures
 */
public record AllocationReport(
        AllocationId id,
        Allocation.ClientStatus client,
        Allocation.Health health,
        String message,
        @JsonUnlessDefault Allocation.@Nullable Outcome ending) {
    /** The longest message. */
    public static final int MESSAGE_MAX_CHARS = 4_096;

    /** Refuses null, except as message and ending, which the JSON of earlier releases lacks. */
    public AllocationReport(
            AllocationId id,
            Allocation.ClientStatus client,
            Allocation.Health health,
            @Nullable String message,
            Allocation.@Nullable Outcome ending) {
        Required.value("AllocationReport.id", id);
        Required.value("AllocationReport.client", client);
        Required.value("AllocationReport.health", health);
        String whole = Objects.requireNonNullElse(message, "");
        this.id = id;
        boolean hasSucceeded = ending == Allocation.Outcome.SUCCEEDED;
        this.client = ending == null
                ? client
                : hasSucceeded ? Allocation.ClientStatus.COMPLETE : Allocation.ClientStatus.FAILED;
        this.ending = hasSucceeded || ending == Allocation.Outcome.FAILED ? null : ending;
        this.health = health;
        this.message = whole.length() > MESSAGE_MAX_CHARS ? whole.substring(0, MESSAGE_MAX_CHARS - 3) + "..." : whole;
    }

    /** A report without an ending. */
    public AllocationReport(
            AllocationId id, Allocation.ClientStatus client, Allocation.Health health, @Nullable String message) {
        this(id, client, health, message, null);
    }

    /** A report without a message. */
    public AllocationReport(AllocationId id, Allocation.ClientStatus client, Allocation.Health health) {
        this(id, client, health, "");
    }

    /** Reports that the allocation has started, and is healthy. */
    public static AllocationReport running(AllocationId id) {
        return new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
    }

    /** Reports that the allocation has done its work, or has ended because the region stopped it. */
    public static AllocationReport complete(AllocationId id) {
        return new AllocationReport(id, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN);
    }

    /** Reports that the allocation has failed for this reason. It is rescheduled by the policy of its group. */
    public static AllocationReport failed(AllocationId id, String message) {
        return new AllocationReport(id, Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN, message);
    }

    /** Reports that the worker has ended the allocation at its time limit. That counts as a failed attempt. */
    public static AllocationReport timedOut(AllocationId id) {
        return ended(id, Allocation.Outcome.TIMED_OUT);
    }

    /**
     * Reports that the allocation has ended with that outcome. {@code STOPPED} means that the worker has ended it
     * early, and counts as a failed attempt. {@code LOST} means that the worker no longer has it; it is replaced like
     * the work of a lost node.
     */
    public static AllocationReport ended(AllocationId id, Allocation.Outcome outcome) {
        Required.value("outcome", outcome);
        return new AllocationReport(id, Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN, "", outcome);
    }

    /** The same report with a message. */
    public AllocationReport withMessage(String newMessage) {
        return new AllocationReport(id, client, health, newMessage, ending);
    }
}
