package dev.steppe.api;

import dev.steppe.base.Internal;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import java.time.Duration;

/**
 * All that the scheduler knows of a {@link TaskType}. Tasks of one shape differ only in their ids, inputs, start times
 * and the tasks that they await.
 *
 * @param timeLimit zero for none
 */
@Internal
public record TaskShape(
        String handler,
        Resources resources,
        int gpuCount,
        NamedAmounts amounts,
        NamedAmounts limits,
        int priority,
        RetryPolicy retries,
        Duration timeLimit) {
    /** The prefix of the node attribute by which a worker announces a handler. The handler's name follows. */
    public static final String ATTRIBUTE_PREFIX = SpecSettings.HANDLER_ATTRIBUTE_PREFIX;

    /** The value of that attribute. */
    public static final String ATTRIBUTE_VALUE = "1";

    /** The driver of all tasks. A node that names no driver is assumed to have this driver. */
    public static final String DRIVER = "handler";

    static final Resources DEFAULT_RESOURCES = Resources.cores(1).memoryMib(64);

    static TaskShape of(String handler) {
        return new TaskShape(
                handler,
                DEFAULT_RESOURCES,
                0,
                NamedAmounts.NONE,
                NamedAmounts.NONE,
                50,
                RetryPolicy.none(),
                Duration.ZERO);
    }

    TaskShape withRoom(Resources newResources, int newGpuCount, NamedAmounts newAmounts, NamedAmounts newLimits) {
        return new TaskShape(handler, newResources, newGpuCount, newAmounts, newLimits, priority, retries, timeLimit);
    }

    TaskShape withPolicies(int newPriority, RetryPolicy newRetries, Duration newTimeLimit) {
        return new TaskShape(handler, resources, gpuCount, amounts, limits, newPriority, newRetries, newTimeLimit);
    }
}
