package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** The keys of the variables in a region, without their material. */
@Schema("VariablesKeyStatus")
public record VariablesKeyStatus(
        List<Key> keys,
        List<KeyFile> servers,

        @JsonPropertyDescription("why not everything is encrypted with one key that all servers have; else empty")
        String pending) {
    /** The state of a key that a server encrypts with. */
    public static final String ACTIVE = "active";
    /** The state of another key that stored data needs. */
    public static final String NEEDED = "needed";
    /** The state of a key that only earlier backups may need. */
    public static final String UNUSED = "unused";

    /** A key that a server has or the data needs, with the number of values that it has encrypted. */
    @Schema("VariablesKey")
    public record Key(
            @JsonProperty("KeyID") String keyId,

            @JsonPropertyDescription("active, needed or unused")
            String state,

            int variables,
            int signingKeys) {}

    /** The key file of one server. */
    @Schema("VariablesKeyFile")
    public record KeyFile(
            String server,
            String path,

            @JsonProperty("KeyIDs") @JsonPropertyDescription("the first key encrypts")
            List<String> keyIds,

            boolean writable,

            @JsonPropertyDescription("why the keys are not known; else empty")
            String error) {
        /** The key that encrypts; empty if the keys are not known. */
        public String first() {
            return keyIds.isEmpty() ? "" : keyIds.get(0);
        }
    }
}
