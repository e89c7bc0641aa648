package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** A key that signs workload identities, without its material. Times are in Unix nanoseconds. */
@Schema("RootKeyMeta")
public record ApiSigningKey(
        @JsonProperty("KeyID") String keyId,
        String algorithm,

        @JsonPropertyDescription("active, inactive or prepublished")
        String state,

        long createTime,

        @JsonPropertyDescription("from when a prepublished key signs; 0 for other keys")
        long publishTime,

        long createIndex,
        long modifyIndex) {
    /** The response to a rotation. */
    @Schema("KeyringRotation")
    public record Rotation(ApiSigningKey key, long index) {}
}
