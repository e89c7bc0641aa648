package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The states and events of an allocation's tasks, as bytes that stand for exactly one JSON text
 * ({@code engine/docs/internals/task-states.md}). The bytes are either compact or that text itself. A summary query,
 * such as {@link #isWaiting}, reads one byte of compact states; only {@link #json} decodes. Immutable, compared by
 * content.
 */
@Internal
public final class PackedTaskStates {
    /** No states. In a report, this value makes the servers delete the states that they have. */
    public static final PackedTaskStates NONE = new PackedTaskStates(new byte[0]);

    /** The first byte if the text follows. */
    static final byte VERBATIM = 0;
    /** The first byte if a summary and the tasks follow. */
    static final byte COMPACT = 1;

    // The bits of the summary.
    static final int PENDING = 1;
    static final int RUNNING = 1 << 1;
    static final int RESTARTING = 1 << 2;
    static final int STOPPED = 1 << 3;
    static final int NETWORK = 1 << 4;
    static final int REGISTRATIONS = 1 << 5;

    private final byte[] bytes;

    private PackedTaskStates(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Takes over a result of {@link #bytes}. Malformed bytes read as the empty text. */
    public static PackedTaskStates wrap(byte[] bytes) {
        return bytes.length == 0 ? NONE : new PackedTaskStates(bytes);
    }

    /** Keeps any text as it is, and parses nothing. */
    public static PackedTaskStates verbatim(Opaque json) {
        byte[] bytes = new byte[1 + json.lengthBytes()];
        bytes[0] = VERBATIM;
        System.arraycopy(json.bytes(), 0, bytes, 1, json.lengthBytes());
        return new PackedTaskStates(bytes);
    }

    /**
     * Packs the JSON. The result is compact if the compact form reproduces the text byte for byte, as it does for the
     * JSON of every released client.
     */
    public static PackedTaskStates ofJson(Opaque json) {
        PackedTaskStates compact = TaskStatesParser.parse(json.text(), UnaryOperator.identity());
        return compact != null && compact.json().equals(json) ? compact : verbatim(json);
    }

    /** These states with the long texts of their events {@linkplain ReportMessages#shortened shortened}. Decodes. */
    public PackedTaskStates shortened() {
        PackedTaskStates shorter = isNone() ? null : TaskStatesParser.parse(text(), ReportMessages::shortened);
        return shorter != null && shorter.lengthBytes() < lengthBytes() ? shorter : this;
    }

    /** The undecoded bytes. No copy: the caller must not change them. */
    public byte[] bytes() {
        return bytes;
    }

    public int lengthBytes() {
        return bytes.length;
    }

    public boolean isNone() {
        return bytes.length == 0;
    }

    public boolean isCompact() {
        return bytes.length > 1 && bytes[0] == COMPACT;
    }

    private boolean isVerbatim() {
        return bytes.length > 0 && bytes[0] == VERBATIM;
    }

    /** The length of {@link #json}, without writing it; -1 if the bytes are malformed. */
    public int jsonBytes() {
        return isVerbatim() ? bytes.length - 1 : isCompact() ? TaskStatesRenderer.lengthBytes(bytes) : -1;
    }

    /** One object with a field for each task, as in the HTTP API. */
    public Opaque json() {
        return Opaque.of(utf8());
    }

    /** The JSON as a string. */
    public String text() {
        return isVerbatim()
                ? new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8)
                : new String(utf8(), StandardCharsets.UTF_8);
    }

    private byte[] utf8() {
        if (isVerbatim()) {
            return Arrays.copyOfRange(bytes, 1, bytes.length);
        }
        return isCompact() ? TaskStatesRenderer.render(bytes) : NONE.bytes;
    }

    /** Whether no task runs, and one waits to be started. */
    public boolean isWaiting() {
        if (isCompact()) {
            return (bytes[1] & (PENDING | RUNNING)) == PENDING;
        }
        String text = text(); // Quotes in messages are escaped.
        return !text.contains("\"State\":\"running\"") && text.contains("\"State\":\"pending\"");
    }

    /** False only if no task has ended and waits to be started again. */
    public boolean mayAwaitRestart() {
        return has(RESTARTING, "\"State\":\"pending\"");
    }

    /** False only if no task has a {@link TaskStateKeys#STOPPED_EVENT}. */
    public boolean mayBeStopped() {
        return has(STOPPED, TaskStateKeys.STOPPED_EVENT);
    }

    /**
     * Whether the allocation registers a service. A name that a user chooses is never the key of a list, so it cannot
     * imitate the marker.
     */
    public boolean hasRegistrations() {
        return has(REGISTRATIONS, "\"Registrations\":[");
    }

    private boolean has(int summaryBit, String marker) {
        return isCompact() ? (bytes[1] & summaryBit) != 0 : text().contains(marker);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PackedTaskStates that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "PackedTaskStates[" + bytes.length + " bytes]";
    }
}
