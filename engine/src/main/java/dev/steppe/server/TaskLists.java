package dev.steppe.server;

import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskShape;
import dev.steppe.command.WaitingTask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Divides the requests of one call into lists of one shape, each of which fits into an entry. Either all tasks of a
 * list have start times, or none.
 */
final class TaskLists {
    /** A part of the requests ends once its inputs reach this size, so its last input may exceed it. */
    private static final int INPUTS_MAX_BYTES = 256 << 10;

    private record Kind(TaskShape shape, boolean isTimed) {}

    private TaskLists() {}

    /**
     * The lists in the order in which they are to be submitted. Only neighbouring requests change their order.
     *
     * @param rest receives the requests that await other tasks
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
                list = part.computeIfAbsent(new Kind(request.shape(), request.startMs() != 0), _ -> new ArrayList<>());
            }
            list.add(request);
            inputBytes += request.input().lengthBytes();
            if (++count == WaitingTask.LISTED_MAX || inputBytes >= INPUTS_MAX_BYTES) {
                end(part, lists);
                list = new ArrayList<>();
                count = 0;
                inputBytes = 0;
            }
        }
        end(part, lists);
        return lists;
    }

    private static boolean isOfSameKind(TaskRequest<?> left, TaskRequest<?> right) {
        return (left.startMs() == 0) == (right.startMs() == 0) && Objects.equals(left.shape(), right.shape());
    }

    private static void end(Map<Kind, List<TaskRequest<?>>> part, List<List<TaskRequest<?>>> lists) {
        part.forEach((kind, list) -> {
            int countMax = kind.isTimed() ? WaitingTask.TIMED_MAX : WaitingTask.LISTED_MAX;
            for (int from = 0; from < list.size(); from += countMax) {
                lists.add(list.subList(from, Math.min(list.size(), from + countMax)));
            }
        });
        part.clear();
    }
}
