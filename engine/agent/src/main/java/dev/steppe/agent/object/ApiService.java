package dev.steppe.agent.object;

import java.util.List;
import java.util.Map;

/**
 * An instance of a service. Nomad's registrations lack the last three fields.
 *
 * @param health {@code passing}, {@code warning}, {@code critical} or {@code pending}
 */
@Schema("ServiceRegistration")
public record ApiService(
        String id,
        String serviceName,
        String namespace,
        String nodeId,
        String datacenter,
        String jobId,
        String allocId,
        List<String> tags,
        String address,
        int port,
        long createIndex,
        long modifyIndex,
        String health,
        Map<String, String> meta,
        String region) {
    /** The services of a namespace. */
    @Schema("NamespaceServices")
    public record OfNamespace(String namespace, List<Stub> services) {}

    /** A service with the tags of all of its instances. */
    @Schema("ServiceStub")
    public record Stub(String serviceName, List<String> tags) {}

    /** The instances of a service in the regions that have answered, and every region that was tried. */
    @Schema("ServiceInRegions")
    public record InRegions(List<ApiService> instances, List<RegionResult> regions) {}

    /** {@code error}: why the instances of the region are missing; empty if they are not. */
    @Schema("ServiceRegionResult")
    public record RegionResult(String name, String error) {}

    /** The same instance with other indexes. */
    public ApiService at(long newCreateIndex, long newModifyIndex) {
        return new ApiService(
                id,
                serviceName,
                namespace,
                nodeId,
                datacenter,
                jobId,
                allocId,
                tags,
                address,
                port,
                newCreateIndex,
                newModifyIndex,
                health,
                meta,
                region);
    }
}
