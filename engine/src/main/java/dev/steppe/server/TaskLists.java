package dev.steppe.server;

import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskShape;
import dev.steppe.command.WaitingTask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Divides the requests of one call into lists of one shape and start time, each of which fits into an entry. */
final class TaskLists {
    /** Of the inputs in one part of the requests. Its last input may exceed that. */
    private static final int INPUTS_MAX_BYTES = 256 << 10;

    /** Fewer tasks with one start time are cheaper as jobs, which share their entries. */
    private static final int TIMED_MIN_COUNT = 16;

    private record Kind(TaskShape shape, long startMs) {}

    private TaskLists() {}

    /**
     * The lists in the order in which they are to be submitted. Only neighbouring requests change their order.
     *
     * @param rest receives the requests that await other tasks, or share their start time with few others
     */
    static List<List<TaskRequest<?>>> of(List<? extends TaskRequest<?>> requests, List<TaskRequest<?>> rest) {
        List<List<TaskRequest<?>>> lists = new ArrayList<>();
        Map<Kind, List<TaskRequest<?>>> part = new LinkedHashMap<>();
        List<TaskRequest<?>> list = new ArrayList<>();
        int count = 0;
        int inputBytes = 0;
        for (TaskRequest<?> request : requests) {
            if (!request.awaited().isEmpty()) {
                rest.add(request);
                continue;
            }
            if (list.isEmpty() || !isOfSameKind(list.get(0), request)) { // Hashing a shape costs more than the rest.
                list = part.computeIfAbsent(new Kind(request.shape(), request.startMs()), _ -> new ArrayList<>());
            }
            list.add(request);
            inputBytes += request.input().lengthBytes();
            if (++count == WaitingTask.LISTED_MAX || inputBytes >= INPUTS_MAX_BYTES) {
                end(part, lists, rest);
                list = new ArrayList<>();
                count = 0;
                inputBytes = 0;
            }
        }
        end(part, lists, rest);
        return lists;
    }

    private static boolean isOfSameKind(TaskRequest<?> left, TaskRequest<?> right) {
        return left.startMs() == right.startMs() && Objects.equals(left.shape(), right.shape());
    }

    private static void end(
            Map<Kind, List<TaskRequest<?>>> part, List<List<TaskRequest<?>>> lists, List<TaskRequest<?>> rest) {
        part.forEach((kind, list) -> {
            if (kind.startMs() == 0 || list.size() >= TIMED_MIN_COUNT) {
                lists.add(list);
            } else {
                rest.addAll(list);
            }
        });
        part.clear();
    }
}
