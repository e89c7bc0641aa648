package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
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
 */
public record AllocationReport(
        AllocationId id, Allocation.ClientStatus client, Allocation.Health health, String message) {
    /** The longest message. */
    public static final int MESSAGE_MAX_CHARS = 4_096;

    /** Refuses null, except as the message, which the JSON of earlier releases lacks. */
    public AllocationReport(
            AllocationId id, Allocation.ClientStatus client, Allocation.Health health, @Nullable String message) {
        Required.value("AllocationReport.id", id);
        Required.value("AllocationReport.client", client);
        Required.value("AllocationReport.health", health);
        String whole = Objects.requireNonNullElse(message, "");
        this.id = id;
        this.client = client;
        this.health = health;
        this.message = whole.length() > MESSAGE_MAX_CHARS ? whole.substring(0, MESSAGE_MAX_CHARS - 3) + "..." : whole;
    }

    /** Without a message. */
    public AllocationReport(AllocationId id, Allocation.ClientStatus client, Allocation.Health health) {
        this(id, client, health, "");
    }

    /** It has started, and is healthy. */
    public static AllocationReport running(AllocationId id) {
        return new AllocationReport(id, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
    }

    /** It has done its work, or has ended because it was stopped. */
    public static AllocationReport complete(AllocationId id) {
        return new AllocationReport(id, Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN);
    }

    /** It has ended for this reason, and is rescheduled as its group says. */
    public static AllocationReport failed(AllocationId id, String message) {
        return new AllocationReport(id, Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN, message);
    }

    /** The same with a message. */
    public AllocationReport withMessage(String newMessage) {
        return new AllocationReport(id, client, health, newMessage);
    }
}
