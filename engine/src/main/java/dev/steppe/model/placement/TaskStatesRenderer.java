package dev.steppe.model.placement;

import dev.steppe.model.placement.TaskStatesPacker.Phase;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes compact {@link PackedTaskStates} to their JSON. Without an output it only validates and counts, and creates
 * no text. Clients compare the hash of this text with their own, so not a byte of it may change. Used once.
 */
final class TaskStatesRenderer {
    private static final List<Phase> PHASES = List.of(Phase.PENDING, Phase.RUNNING, Phase.DEAD);
    private static final byte[] STOPPED_TYPE = TaskStateKeys.STOPPED_EVENT.getBytes(StandardCharsets.UTF_8);
    private static final String HEX_DIGITS = "0123456789ABCDEF";
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** The first moment whose year has five digits. */
    private static final long YEAR_10000_MS = 253_402_300_800_000L;
    /** Keeps the count of a hostile input within an int. */
    private static final int LENGTH_MAX_BYTES = 1 << 28;

    private final byte[] in;
    private final byte @Nullable [] out;
    private int readOffset = 2;
    private int lengthBytes;
    private int summary;
    private long lastMs;
    private boolean isMalformed;

    private TaskStatesRenderer(byte[] in, byte @Nullable [] out) {
        this.in = in;
        this.out = out;
    }

    /** The length of the text; -1 if the bytes are malformed. */
    static int lengthBytes(byte[] compact) {
        TaskStatesRenderer counter = new TaskStatesRenderer(compact, null);
        counter.tasks();
        return counter.isMalformed ? -1 : counter.lengthBytes;
    }

    /** The text in UTF-8; empty if the bytes are malformed. */
    static byte[] render(byte[] compact) {
        byte[] text = new byte[Math.max(0, lengthBytes(compact))];
        if (text.length > 0) {
            new TaskStatesRenderer(compact, text).tasks();
        }
        return text;
    }

    private void tasks() {
        int networkBytes = skipField(PackedTaskStates.NETWORK);
        int networkOffset = readOffset - networkBytes;
        int registrationsBytes = skipField(PackedTaskStates.REGISTRATIONS);
        int registrationsOffset = readOffset - registrationsBytes;
        put("{");
        for (boolean isFirst = true; readOffset < in.length && !isMalformed; isFirst = false) {
            put(isFirst ? "" : ",");
            task();
            if (isFirst) {
                field(",\"NetworkStatus\":", networkOffset, networkBytes, PackedTaskStates.NETWORK);
                field(",\"Registrations\":", registrationsOffset, registrationsBytes, PackedTaskStates.REGISTRATIONS);
            }
            put("}");
        }
        put("}");
        isMalformed |= summary != in[1];
    }

    /** Returns the length of the field; 0 if there is none. */
    private int skipField(int summaryBit) {
        return (in[1] & summaryBit) == 0 ? 0 : skip(number());
    }

    private void field(String name, int offset, int fieldBytes, int summaryBit) {
        if (fieldBytes > 0) {
            summary |= summaryBit;
            put(name);
            put(in, offset, fieldBytes);
        }
    }

    private void task() {
        word();
        long state = number();
        Phase phase = element(PHASES, state & ~TaskStatesPacker.FAILED);
        long restarts = number();
        summary |= phase.summary(restarts);
        put(":{\"State\":\"");
        put(phase.text);
        put((state & TaskStatesPacker.FAILED) == 0 ? "\",\"Failed\":false" : "\",\"Failed\":true");
        put(",\"Restarts\":");
        put(restarts);
        moment(",\"LastRestart\":");
        moment(",\"StartedAt\":");
        moment(",\"FinishedAt\":");
        put(",\"Events\":[");
        String separator = "";
        for (long code = number(); code != TaskEventCodes.END && !isMalformed; code = number()) {
            put(separator);
            separator = ",";
            if (code == TaskEventCodes.SPELLED) {
                spelledEvent();
            } else {
                TaskEventCodes.Event event = element(TaskEventCodes.EVENTS, code - TaskEventCodes.FIRST_EVENT);
                put(event.beforeTime, 0, event.beforeTime.length);
                put(time(number()) * NANOS_PER_MILLI);
                put(event.afterTime, 0, event.afterTime.length);
            }
        }
        put("]");
    }

    private void spelledEvent() {
        put("{\"Type\":");
        summary |= word() ? PackedTaskStates.STOPPED : 0;
        put(",\"Time\":");
        put(time(number()) * NANOS_PER_MILLI);
        put(",\"DisplayMessage\":");
        word();
        put(",\"Details\":{");
        long count = number();
        isMalformed |= count < 0;
        for (long i = 0; i < count && !isMalformed; i++) {
            put(i == 0 ? "" : ",");
            word();
            put(":");
            word();
        }
        put("}}");
    }

    private void moment(String name) {
        put(name);
        long spelled = number();
        if (spelled == 0) {
            put("null");
            return;
        }
        long wallMs = time(spelled - 1);
        put("\"");
        if (out == null && wallMs >= 0 && wallMs < YEAR_10000_MS) {
            lengthBytes += (wallMs % 1_000 == 0 ? "2000-01-01T00:00:00Z" : "2000-01-01T00:00:00.001Z").length();
        } else {
            put(Instant.ofEpochMilli(wallMs).toString());
        }
        put("\"");
    }

    private long time(long delta) {
        lastMs += delta >>> 1 ^ -(delta & 1);
        return lastMs;
    }

    /** Writes the next word in quotes; returns whether it is the type of the event of a stop. */
    private boolean word() {
        long spelled = number();
        put("\"");
        boolean isStop;
        if ((spelled & 1) == 1) {
            String word = element(TaskEventCodes.WORDS, spelled >>> 1);
            put(word);
            isStop = word.equals(TaskStateKeys.STOPPED_EVENT);
        } else {
            int from = readOffset;
            skip(spelled >>> 1);
            for (int offset = from; offset < readOffset; offset++) {
                putEscaped(in[offset]);
            }
            isStop = Arrays.equals(in, from, readOffset, STOPPED_TYPE, 0, STOPPED_TYPE.length);
        }
        put("\"");
        return isStop;
    }

    private void putEscaped(byte letter) {
        int position = TaskStatesParser.ESCAPED.indexOf(letter);
        if (position >= 0) {
            putByte('\\');
            putByte(TaskStatesParser.ESCAPES.charAt(position));
        } else if (letter >= 0 && letter < ' ') {
            put("\\u00");
            putByte(HEX_DIGITS.charAt(letter >> 4));
            putByte(HEX_DIGITS.charAt(letter & 0xf));
        } else {
            putByte(letter);
        }
    }

    private <T> T element(List<T> list, long position) {
        isMalformed |= position < 0 || position >= list.size();
        return list.get(isMalformed ? 0 : (int) position);
    }

    /** Returns the number of bytes that were skipped. */
    private int skip(long skippedBytes) {
        isMalformed |= skippedBytes < 0 || skippedBytes > in.length - readOffset;
        int count = isMalformed ? 0 : (int) skippedBytes;
        readOffset += count;
        return count;
    }

    /** Reads a number with seven bits a byte, the lowest first; 0 once the bytes are known to be malformed. */
    private long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && readOffset < in.length && !isMalformed; shift += 7) {
            byte part = in[readOffset++];
            value |= (long) (part & 0x7f) << shift;
            if (part >= 0) {
                return value;
            }
        }
        isMalformed = true;
        return 0;
    }

    private void put(long number) {
        if (out != null || number < 0) {
            put(Long.toString(number));
            return;
        }
        lengthBytes++;
        for (long bound = 10; bound <= number && bound > 0; bound = bound > Long.MAX_VALUE / 10 ? 0 : bound * 10) {
            lengthBytes++;
        }
    }

    private void put(String ascii) {
        for (int i = 0; out != null && i < ascii.length(); i++) {
            out[lengthBytes + i] = (byte) ascii.charAt(i);
        }
        advance(ascii.length());
    }

    private void put(byte[] text, int offset, int textBytes) {
        if (out != null) {
            System.arraycopy(text, offset, out, lengthBytes, textBytes);
        }
        advance(textBytes);
    }

    private void putByte(int value) {
        if (out != null) {
            out[lengthBytes] = (byte) value;
        }
        advance(1);
    }

    private void advance(int writtenBytes) {
        lengthBytes += writtenBytes;
        isMalformed |= lengthBytes > LENGTH_MAX_BYTES;
    }
}
