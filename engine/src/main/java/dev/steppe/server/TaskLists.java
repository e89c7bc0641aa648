package dev.steppe.server;

import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskShape;
import dev.steppe.command.WaitingTask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Divides the requests of one call into lists of one shape, each of which fits into an entry. */
final class TaskLists {
    /** Of the inputs in one part of the requests. Its last input may exceed that. */
    private static final int INPUTS_MAX_BYTES = 256 << 10;

    private TaskLists() {}

    /**
     * The lists in the order in which they are to be submitted. Only neighbouring requests change their order.
     *
     * @param rest receives the requests that have a start time or await other tasks
     */
    static List<List<TaskRequest<?>>> of(List<? extends TaskRequest<?>> requests, List<TaskRequest<?>> rest) {
        List<List<TaskRequest<?>>> lists = new ArrayList<>();
        Map<TaskShape, List<TaskRequest<?>>> part = new LinkedHashMap<>();
        int count = 0;
        int inputBytes = 0;
        for (TaskRequest<?> request : requests) {
            if (!TaskJobs.isListable(request)) {
                rest.add(request);
                continue;
            }
            part.computeIfAbsent(request.shape(), unused -> new ArrayList<>()).add(request);
            inputBytes += request.input().lengthBytes();
            if (++count == WaitingTask.LISTED_MAX || inputBytes >= INPUTS_MAX_BYTES) {
                lists.addAll(part.values());
                part.clear();
                count = 0;
                inputBytes = 0;
            }
        }
        lists.addAll(part.values());
        return lists;
    }
}
