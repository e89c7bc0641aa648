package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The health of those parts that an agent has, or that were requested. */
@Schema("Health")
public record AgentHealth(
        @JsonProperty("server") @Omitted @Nullable Part server,
        @JsonProperty("client") @Omitted @Nullable Part client,
        @JsonProperty("certificates") @Omitted @Nullable Part certificates,
        @JsonProperty("problems") @Omitted @Nullable List<Finding> problems) {
    /** A problem of a part, with the severity {@code warning} or {@code failure}. */
    public record Finding(
            @JsonProperty("part") String part,
            @JsonProperty("severity") String severity,
            @JsonProperty("message") String message) {}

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
}
