package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The health of those parts that an agent has, or that were requested. */
@Schema("Health")
public record AgentHealth(
        @JsonProperty("server") @Omitted @Nullable Part server,
        @JsonProperty("client") @Omitted @Nullable Part client,
        @JsonProperty("certificates") @Omitted @Nullable Part certificates) {
    /** The health of one part. */
    public record Part(
            @JsonProperty("ok") boolean ok,
            @JsonProperty("message") String message) {
        public Part {
            message = message.isEmpty() ? "ok" : message;
        }

        /** Healthy if {@code fault} is empty. */
        public static Part of(String fault) {
            return new Part(fault.isEmpty(), fault);
        }
    }

    public boolean isOk() {
        return Stream.of(server, client, certificates).allMatch(part -> part == null || part.ok());
    }
}
