package dev.steppe.client;

import dev.steppe.base.Api;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Something that happened to a task.
 *
 * @param type what happened, in the words of Nomad's API, such as {@code Started} or {@code Not Restarting}
 * @param timeMs wall clock
 * @param message a description for people
 * @param details for programs, such as {@code exit_code}
 */
@Api
public record TaskEvent(String type, long timeMs, String message, SortedMap<String, String> details) {
    /** Takes an ordered copy. */
    public TaskEvent {
        details = Collections.unmodifiableSortedMap(new TreeMap<>(details));
    }
}
