package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Task states that are about to be proposed as key-value rows, as they are below level 4. As in the
 * {@link ReportQueue}, what arrives while one entry is in flight shares the next one, so the number of entries does not
 * grow with the number of nodes. Owned by the leader agent.
 */
final class TaskStateQueue {
    private static final int WAITING_MAX_BYTES = 32 << 20;
    /** An upper bound of the bytes of one write in an entry, without its value. */
    private static final int WRITE_BYTES = 128;

    private final BiConsumer<Command, Proposals.OutcomeHandler> proposals;
    private final int entryMaxBytes;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private boolean isInFlight;

    private record Waiting(long requestId, List<Write> writes, int sizeBytes, Consumer<Answer> onResponse) {}

    /** {@code entryMaxBytes}: longest command with the writes of several requests. */
    TaskStateQueue(BiConsumer<Command, Proposals.OutcomeHandler> proposals, int entryMaxBytes) {
        this.proposals = proposals;
        this.entryMaxBytes = entryMaxBytes;
    }

    /** Whether the command writes only task states, and has no condition that could fail those of other nodes. */
    static boolean accepts(WriteKeyValues command) {
        return command.writes().stream()
                .allMatch(write -> write.key().startsWith(TaskStateKeys.PREFIX)
                        && write.kind() != WriteKeyValues.Kind.CHECK
                        && write.ifIndex() == Command.ANY_INDEX);
    }

    /**
     * The writes of a command that this queue {@link #accepts} as a report with compact states; null unless they are
     * for allocations of one node that {@code view} has.
     */
    static Command.@Nullable Report asReport(WriteKeyValues command, StateView view) {
        String nodeId = null;
        List<ReportItem> states = new ArrayList<>();
        for (Write write : command.writes()) {
            AllocationId id = TaskStateKeys.allocationOf(write.key());
            AllocationCursor row = id == null ? null : view.cursorAt(id);
            if (row == null || (nodeId != null && !nodeId.equals(row.nodeId()))) {
                return null;
            }
            nodeId = row.nodeId();
            boolean isPut = write.kind() == WriteKeyValues.Kind.PUT;
            states.add(ReportItem.ofTaskStates(
                    row.id(), isPut ? PackedTaskStates.ofJson(write.value()) : PackedTaskStates.NONE));
        }
        return nodeId == null ? null : Command.Report.of(nodeId, states);
    }

    int waitingCount() {
        return waiting.size();
    }

    /** Whether the next writes should be refused as {@code Busy}. */
    boolean isFull() {
        return waitingBytes >= WAITING_MAX_BYTES;
    }

    /** Queues a command that was validated, and that this queue {@link #accepts}. */
    void add(long requestId, WriteKeyValues command, Consumer<Answer> onResponse) {
        int sizeBytes = WRITE_BYTES
                + command.writes().stream()
                        .mapToInt(write -> WRITE_BYTES + write.value().lengthBytes())
                        .sum();
        waiting.addLast(new Waiting(requestId, command.writes(), sizeBytes, onResponse));
        waitingBytes += sizeBytes;
    }

    /** Proposes the waiting writes, unless an entry is in flight; returns the number of requests. */
    int doWork() {
        if (isInFlight || waiting.isEmpty()) {
            return 0;
        }
        List<Waiting> batch = new ArrayList<>();
        SortedMap<String, Write> newest = new TreeMap<>(); // A command may write a key only once.
        int sizeBytes = 0;
        do {
            Waiting next = waiting.removeFirst();
            batch.add(next);
            next.writes().forEach(write -> newest.put(write.key(), write));
            sizeBytes += next.sizeBytes();
        } while (!waiting.isEmpty() && sizeBytes + waiting.getFirst().sizeBytes() <= entryMaxBytes);
        waitingBytes -= sizeBytes;
        isInFlight = true;
        proposals.accept(new WriteKeyValues(List.copyOf(newest.values())), new BatchHandler(batch));
        return batch.size();
    }

    /** Responds to the requests that shared an entry. */
    private final class BatchHandler implements Proposals.OutcomeHandler {
        private final List<Waiting> batch;

        private BatchHandler(List<Waiting> batch) {
            this.batch = batch;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            isInFlight = false;
            batch.forEach(request -> request.onResponse().accept(Responses.applied(request.requestId(), outcome)));
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            isInFlight = false;
            batch.forEach(request -> request.onResponse().accept(Responses.lost(request.requestId(), loss, reason)));
        }
    }
}
