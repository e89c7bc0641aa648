package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/**
 * Writes compact {@link PackedTaskStates}. For each task call {@link #task}, then {@link #times}, then {@link #event}
 * for each event. Used once, by one thread.
 */
@Internal
public final class TaskStatesPacker {
    /** The flag of a failed task, in the byte with the code of its phase. */
    static final int FAILED = 1 << 2;

    private static final int HEAD_BYTES = 2;

    private byte[] bytes = new byte[64];
    private int lengthBytes = HEAD_BYTES;
    private int summary;
    private long lastMs;
    private String networkJson = "";
    private String registrationsJson = "";

    /** Whether a task runs. */
    public enum Phase {
        PENDING(0, "pending"),
        RUNNING(1, "running"),
        DEAD(2, "dead");

        final int code;
        final String text;

        Phase(int code, String text) {
            this.code = code;
            this.text = text;
        }

        /** The bits that a task in this phase adds to the summary. */
        int summary(long restarts) {
            return switch (this) {
                case PENDING -> PackedTaskStates.PENDING | (restarts > 0 ? PackedTaskStates.RESTARTING : 0);
                case RUNNING -> PackedTaskStates.RUNNING;
                case DEAD -> 0;
            };
        }
    }

    /** Begins the next task. */
    public TaskStatesPacker task(String name, Phase phase, boolean hasFailed, long restarts) {
        endTask();
        word(name);
        number(phase.code | (hasFailed ? FAILED : 0));
        number(restarts);
        summary |= phase.summary(restarts);
        return this;
    }

    /** The wall-clock times of the task; 0 = never. */
    public TaskStatesPacker times(long lastRestartMs, long startedAtMs, long finishedAtMs) {
        moment(lastRestartMs);
        moment(startedAtMs);
        moment(finishedAtMs);
        return this;
    }

    /** Adds an event to the task; the text has the details in the order of the map. */
    public TaskStatesPacker event(String type, long timeMs, String message, Map<String, String> details) {
        int code = TaskEventCodes.codeOf(type, message, details);
        number(code);
        if (code != TaskEventCodes.SPELLED) {
            number(delta(timeMs));
            return this;
        }
        summary |= type.equals(TaskStateKeys.STOPPED_EVENT) ? PackedTaskStates.STOPPED : 0;
        word(type);
        number(delta(timeMs));
        word(message);
        number(details.size());
        for (Map.Entry<String, String> detail : details.entrySet()) {
            word(detail.getKey());
            word(detail.getValue());
        }
        return this;
    }

    /** The JSON object that becomes the field {@code NetworkStatus} of the first task; empty = none. */
    public TaskStatesPacker network(String json) {
        networkJson = json;
        return this;
    }

    /** The JSON array that becomes the field {@code Registrations} of the first task; empty = none. */
    public TaskStatesPacker registrations(String json) {
        registrationsJson = json;
        return this;
    }

    /** Ends the last task. */
    public PackedTaskStates pack() {
        boolean hasTasks = lengthBytes > HEAD_BYTES;
        endTask();
        int tasksEndOffset = lengthBytes;
        if (hasTasks) {
            field(networkJson, PackedTaskStates.NETWORK);
            field(registrationsJson, PackedTaskStates.REGISTRATIONS);
        }
        int fieldsBytes = lengthBytes - tasksEndOffset;
        byte[] packed = new byte[lengthBytes];
        packed[0] = PackedTaskStates.COMPACT;
        packed[1] = (byte) summary;
        System.arraycopy(bytes, tasksEndOffset, packed, HEAD_BYTES, fieldsBytes);
        System.arraycopy(bytes, HEAD_BYTES, packed, HEAD_BYTES + fieldsBytes, tasksEndOffset - HEAD_BYTES);
        return PackedTaskStates.wrap(packed);
    }

    private void endTask() {
        if (lengthBytes > HEAD_BYTES) {
            number(TaskEventCodes.END);
        }
    }

    private void field(String json, int summaryBit) {
        if (!json.isEmpty()) {
            summary |= summaryBit;
            byte[] text = json.getBytes(StandardCharsets.UTF_8);
            number(text.length);
            append(text);
        }
    }

    private void moment(long wallMs) {
        number(wallMs == 0 ? 0 : delta(wallMs) + 1);
    }

    /** The distance from the time before, zigzag: small distances of either sign become small numbers. */
    private long delta(long wallMs) {
        long distanceMs = wallMs - lastMs;
        lastMs = wallMs;
        return distanceMs << 1 ^ distanceMs >> 63;
    }

    private void word(String word) {
        int position = TaskEventCodes.WORDS.indexOf(word);
        if (position >= 0) {
            number(2L * position + 1);
        } else {
            byte[] text = word.getBytes(StandardCharsets.UTF_8);
            number(2L * text.length);
            append(text);
        }
    }

    private void number(long value) {
        makeRoom(10);
        long left = value;
        for (; (left & ~0x7fL) != 0; left >>>= 7) {
            bytes[lengthBytes++] = (byte) (left | 0x80);
        }
        bytes[lengthBytes++] = (byte) left;
    }

    private void append(byte[] text) {
        makeRoom(text.length);
        System.arraycopy(text, 0, bytes, lengthBytes, text.length);
        lengthBytes += text.length;
    }

    private void makeRoom(int neededBytes) {
        if (bytes.length - lengthBytes < neededBytes) {
            bytes = Arrays.copyOf(bytes, 2 * bytes.length + neededBytes);
        }
    }
}
