package dev.steppe.agent.dev;

import dev.steppe.agent.config.ExpiryConfig;
import dev.steppe.client.provider.ProviderConfig;
import java.nio.file.Path;
import java.util.List;

/**
 * What a development agent runs.
 *
 * @param regions names of the regions
 * @param hasClient whether this machine is a node of each region, and runs what is placed there
 * @param nodeCount simulated nodes of each region
 * @param httpPort HTTP port of the first region; the others follow. 0 = any free ones
 * @param directory for the data of the servers
 * @param hasAcls whether requests need tokens
 * @param providers that the clients use, such as Consul
 * @param expiry of all regions
 */
public record DevOptions(
        List<String> regions,
        boolean hasClient,
        int nodeCount,
        int httpPort,
        Path directory,
        boolean hasAcls,
        List<ProviderConfig> providers,
        ExpiryConfig expiry) {
    /** Takes an ordered copy. */
    public DevOptions {
        regions = List.copyOf(regions);
        providers = List.copyOf(providers);
    }

    /** Without providers, and with the default expiry. */
    public DevOptions(
            List<String> regions, boolean hasClient, int nodeCount, int httpPort, Path directory, boolean hasAcls) {
        this(regions, hasClient, nodeCount, httpPort, directory, hasAcls, List.of(), ExpiryConfig.DEFAULT);
    }

    /** Without ACLs. */
    public DevOptions(List<String> regions, boolean hasClient, int nodeCount, int httpPort, Path directory) {
        this(regions, hasClient, nodeCount, httpPort, directory, false);
    }
}
