package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A server of any region. */
@Schema("Member")
@ConstantFields("""
        'ProtocolMin': 0, 'ProtocolMax': 0, 'ProtocolCur': 0, 'DelegateMin': 0, 'DelegateMax': 0,
        'DelegateCur': 0
        """)
public record Member(String name, String addr, int port, Tags tags, String status) {
    /**
     * What is not known of a server is left out.
     *
     * @param build the version of Nomad whose API the server offers
     * @param steppeBuild its own version, and the first digits of its jar's SHA-256
     * @param level the highest apply level to which it agrees
     */
    public record Tags(
            @JsonProperty("role") String role,
            @JsonProperty("region") String region,
            @JsonProperty("port") String port,
            @JsonProperty("rpc_addr") String rpcAddress,
            @JsonProperty("id") String id,
            @JsonProperty("raft_vsn") String raftVersion,
            @JsonProperty("dc") @Omitted @Nullable String datacenter,
            @JsonProperty("build") @Omitted @Nullable String build,
            @JsonProperty("nonvoter") @Omitted @Nullable String nonVoter,
            @JsonProperty("steppe_build") @Omitted @Nullable String steppeBuild,
            @JsonProperty("level") @Omitted @Nullable String level,
            @JsonProperty("region_level") @Omitted @Nullable String regionLevel) {}

    /**
     * The servers that an agent knows, after its own name and place; those of other regions as their agents list them.
     */
    @Schema("Members")
    public record All(
            String serverName,
            String serverRegion,
            @JsonProperty("ServerDC") String serverDc,
            @Schema(shape = Member.class) List<JsonNode> members) {}
}
