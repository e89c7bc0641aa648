package dev.steppe.codec;

import dev.steppe.command.Command;
import org.agrona.MutableDirectBuffer;

/** How the commands of one type are written to the log; see {@link CommandFormats}. Immutable, any thread. */
public final class CommandFormat<C extends Command> {
    /** Writes a command at an offset, with the buffers of {@code writer}; returns the end of its message. */
    interface Encoder<C> {
        int encode(CommandWriter writer, C command, MutableDirectBuffer buffer, int offset);
    }

    private final Class<C> type;
    private final Encoder<C> encoder;

    CommandFormat(Class<C> type, Encoder<C> encoder) {
        this.type = type;
        this.encoder = encoder;
    }

    /** The commands that have this format. */
    public Class<C> type() {
        return type;
    }

    int encode(CommandWriter writer, Command command, MutableDirectBuffer buffer, int offset) {
        return encoder.encode(writer, type.cast(command), buffer, offset);
    }
}
