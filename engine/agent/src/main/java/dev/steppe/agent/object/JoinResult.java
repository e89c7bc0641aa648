package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The result of a join.
 *
 * @param error why the other addresses were not joined; empty if all were
 */
@Schema("JoinResult")
public record JoinResult(
        @JsonProperty("num_joined") int joinedCount,
        @JsonProperty("error") String error) {}
