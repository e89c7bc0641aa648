package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node with its attributes and resources. Values of type {@code Object} have no schema, so that filters may name any
 * of Nomad's fields in them.
 *
 * @param httpAddr empty for a simulated node, whose requests a server handles
 * @param statusUpdatedAt Unix seconds
 */
@Schema("Node")
@ConstantFields("""
        'SecretID': '', 'ComputedClass': '', 'CgroupParent': '', 'IdentitySigningKeyID': '',
        'GCVolumesOnNodeGC': false, 'LastAllocUpdateIndex': 0, 'LastMissedHeartbeatIndex': 0
        """)
public record ApiNode(
        @JsonUnwrapped Summary summary,
        String httpAddr,
        boolean tlsEnabled,
        Map<String, String> attributes,
        Map<String, Object> meta,
        Map<String, Object> links,
        @Nullable DrainStrategy drainStrategy,
        NodeResources nodeResources,
        NodeResources.Reserved reservedResources,
        int nodeMaxAllocs,
        long statusUpdatedAt,
        List<Event> events,
        Map<String, Object> hostNetworks,
        Map<String, Object> csiControllerPlugins,
        Map<String, Object> csiNodePlugins) {
    /** The fields that a node has in lists as well. */
    public record Summary(
            String id,
            String name,
            String datacenter,
            String nodePool,
            String nodeClass,
            String address,
            String version,
            boolean drain,
            String schedulingEligibility,
            String status,
            String statusDescription,
            Map<String, Driver> drivers,
            Map<String, Object> hostVolumes,
            @Nullable LastDrain lastDrain,
            long createIndex,
            long modifyIndex) {}

    /** A node in a list; the other fields are present on request. */
    @Schema("NodeStub")
    public record Stub(
            @JsonUnwrapped Summary summary,
            @Omitted @Nullable Map<String, String> attributes,
            @Omitted @Nullable NodeResources nodeResources,
            @Omitted NodeResources.@Nullable Reserved reservedResources) {}

    /** The state of a task driver. Filters may name any of Nomad's fields in it. */
    @Schema(value = "Driver", keywords = "'properties': {}, 'additionalProperties': true")
    @ConstantFields("'UpdateTime': '0001-01-01T00:00:00Z'")
    public record Driver(boolean detected, boolean healthy, String healthDescription, Map<String, String> attributes) {}

    /** The current drain, or else the last. */
    @Schema("LastDrain")
    @ConstantFields("'AccessorID': ''")
    public record LastDrain(String startedAt, String updatedAt, String status, Map<String, String> meta) {}

    /** The current drain; its deadline is in nanoseconds. */
    public record DrainStrategy(long deadline, boolean ignoreSystemJobs, String startedAt, String forceDeadline) {}

    /** An entry in the history of a node. */
    public record Event(
            String timestamp,
            String subsystem,
            String message,
            @Nullable Object details,
            long createIndex) {}

    /** A directory that the node offers to jobs. Its client does not report the path. */
    @ConstantFields("'Path': ''")
    public record HostVolume(String name, boolean readOnly, String id) {}

    /** A named network, narrowed to the address that its setting has selected. */
    public record HostNetwork(
            String name,
            @JsonProperty("CIDR") String cidr,
            @JsonProperty("Interface") String device,
            String reservedPorts) {
        public static HostNetwork of(NodeResources.Address address, String device) {
            return new HostNetwork(
                    address.alias(), NodeResources.cidrOf(address.address()), device, address.reservedPorts());
        }
    }

    /** The metadata in effect, and its two sources; a dynamic value of null removes a configured key. */
    @Schema("NodeMeta")
    public record Metadata(
            Map<String, String> meta,

            @Schema(keywords = "'additionalProperties': {'type': 'string', 'nullable': true}")
            Map<String, Object> dynamic,

            @JsonProperty("Static") Map<String, String> configured) {}

    /** The parts that a node has given up, in words; empty if it missed none. */
    @Schema("ConfirmedLoss")
    public record ConfirmedLoss(String lost) {}

    /** The response to a change of a node. */
    @Schema("NodeWritten")
    @ConstantFields("""
            'KnownLeader': false, 'LastContact': 0, 'NextToken': '', 'Features': 0, 'HeartbeatTTL': 0,
            'LeaderRPCAddr': '', 'NumNodes': 0, 'SchedulingEligibility': '', 'Servers': null,
            'SignedIdentity': null
            """)
    public record Changed(List<String> evalIds, long evalCreateIndex, long nodeModifyIndex, long index) {
        public static Changed of(List<String> evalIds, long nodeModifyIndex, long index) {
            return new Changed(evalIds, evalIds.isEmpty() ? 0 : index, nodeModifyIndex, index);
        }
    }
}
