package dev.steppe.keyvalue;

import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import org.jspecify.annotations.Nullable;

/** Reads why a client has found an allocation unhealthy, from the events that it stores with the tasks. */
public final class UnhealthyReason {
    private static final int CODE_POINTS_MAX = 400;

    private UnhealthyReason() {}

    /** The message of the latest {@link TaskStateKeys#UNHEALTHY_EVENT}; empty if the row has none or is unreadable. */
    public static String of(@Nullable TaskStatesRow taskStates) {
        String reason = "";
        try {
            JsonFields tasks = JsonFields.parse(
                    taskStates == null ? "{}" : taskStates.states().text());
            for (String task : tasks.names()) {
                for (JsonFields event : tasks.object(task).objects("Events")) {
                    if (event.text("Type").equals(TaskStateKeys.UNHEALTHY_EVENT)) {
                        reason = event.text("DisplayMessage");
                    }
                }
            }
        } catch (IllegalArgumentException unreadable) {
            return "";
        }
        int count = Math.min(CODE_POINTS_MAX, reason.codePointCount(0, reason.length()));
        return reason.substring(0, reason.offsetByCodePoints(0, count));
    }
}
