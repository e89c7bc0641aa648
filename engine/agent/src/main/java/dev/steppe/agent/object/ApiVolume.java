package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A registered volume, with the allocations that use it. */
@Schema("Volume")
@ConstantFields("'RequestedCapacityMinBytes': 0, 'RequestedCapacityMaxBytes': 0")
public record ApiVolume(
        @JsonUnwrapped Stub stub,
        String hostPath,
        @Nullable Map<String, String> parameters,
        List<Capability> requestedCapabilities,
        List<ApiAllocation.Stub> allocations) {
    /** A volume in a list; times are Unix nanoseconds. */
    @Schema("VolumeStub")
    public record Stub(
            String id,
            String name,
            String namespace,
            @Schema(keywords = "'enum': ['host', 'csi']") String type,
            String pluginId,
            String nodeId,
            String nodePool,
            String state,
            boolean schedulable,
            @JsonUnwrapped Capability capability,
            long capacityBytes,
            @JsonUnwrapped Indexes indexes,
            long createTime,
            long modifyTime) {}

    /** A way to mount a volume. */
    public record Capability(String accessMode, String attachmentMode) {
        public static Capability of(Volume.Mode mode) {
            return new Capability(mode.access(), mode.attachment());
        }
    }

    /** A CSI plugin. Steppe runs no controllers. */
    @Schema("PluginStub")
    public record Plugin(
            String id,
            String provider,
            boolean controllerRequired,
            int controllersHealthy,
            int controllersExpected,
            int nodesHealthy,
            int nodesExpected) {
        public static Plugin of(String id, int nodesHealthy, int nodesExpected) {
            return new Plugin(id, "", false, 0, 0, nodesHealthy, nodesExpected);
        }
    }

    /** The response to a registration. */
    @Schema("VolumeWritten")
    public record Registered(ApiVolume volume, String warnings, long index) {}

    /** The response to a deletion. */
    @Schema("VolumeDeleted")
    public record Deleted(long index) {}

    /** The directory of a volume, as its client reports it to a server. */
    @Schema("VolumeDirectory")
    public record Directory(String hostPath) {}
}
