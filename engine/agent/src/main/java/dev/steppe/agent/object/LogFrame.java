package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** One of a sequence of objects without separators; empty as a heartbeat. {@code offset}: where the data end. */
@Schema("LogFrame")
public record LogFrame(
        @JsonPropertyDescription("in base64") @Omitted @Nullable
        String data,

        @Omitted @Nullable String file,
        @Omitted @Nullable Long offset) {
    public static LogFrame of(byte[] data, @Nullable String file, @Nullable Long offset) {
        return new LogFrame(Base64.getEncoder().encodeToString(data), file, offset);
    }
}
