package dev.steppe.agent.object;

import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** A piece of a file or a log. {@code offset}: where the data end. */
@Schema(
        value = "LogFrame",
        keywords = "'description': 'One of a sequence of objects without separators; empty as a heartbeat.'")
public record LogFrame(
        @Schema(keywords = "'format': 'byte'") @Omitted @Nullable
        String data,

        @Omitted @Nullable String file,
        @Omitted @Nullable Long offset) {
    public static LogFrame of(byte[] data, @Nullable String file, @Nullable Long offset) {
        return new LogFrame(Base64.getEncoder().encodeToString(data), file, offset);
    }
}
