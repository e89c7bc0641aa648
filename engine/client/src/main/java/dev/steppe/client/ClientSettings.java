package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.client.artifact.ArtifactLimits;
import dev.steppe.client.driver.MachineView;
import dev.steppe.client.fingerprint.MachineConfig;
import dev.steppe.client.network.NetworkConfig;
import dev.steppe.client.provider.ProviderConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The settings of a client that have a default, as the {@code client} block of an agent states them.
 *
 * @param machine what is stated about the machine in place of what would be detected
 * @param disabledDrivers drivers that the node does not offer
 * @param isRemoteExecDisabled whether {@code alloc exec} and job actions are refused
 * @param killTimeoutMaxMs the limit of each task's {@code kill_timeout}
 * @param view what isolated tasks see of the machine; the client's directory is hidden in any case
 * @param providers those outside of the region, such as Consul; by default the client reaches none
 * @param network how allocations get networks of their own
 */
@Api
public record ClientSettings(
        MachineConfig machine,
        Set<String> disabledDrivers,
        boolean isRemoteExecDisabled,
        long killTimeoutMaxMs,
        DiskConfig disk,
        ArtifactLimits artifacts,
        MachineView view,
        List<ProviderConfig> providers,
        NetworkConfig network) {
    /** The settings of an empty {@code client} block. */
    public static final ClientSettings DEFAULT = builder().build();

    /** Takes a copy. */
    public ClientSettings {
        disabledDrivers = Set.copyOf(disabledDrivers);
        providers = List.copyOf(providers);
    }

    /** A builder that starts with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Builds settings. Used by one thread. */
    public static final class Builder {
        private MachineConfig machine = MachineConfig.DETECTED;
        private Set<String> disabledDrivers = Set.of();
        private boolean isRemoteExecDisabled;
        private long killTimeoutMaxMs = Long.MAX_VALUE;
        private DiskConfig disk = DiskConfig.DEFAULT;
        private ArtifactLimits artifacts = ArtifactLimits.DEFAULT;
        private MachineView view = MachineView.WHOLE;
        private final List<ProviderConfig> providers = new ArrayList<>();
        private NetworkConfig network = NetworkConfig.DEFAULT;

        private Builder() {}

        public Builder machine(MachineConfig value) {
            machine = value;
            return this;
        }

        public Builder disabledDrivers(Set<String> value) {
            disabledDrivers = value;
            return this;
        }

        public Builder remoteExecDisabled(boolean value) {
            isRemoteExecDisabled = value;
            return this;
        }

        public Builder killTimeoutMaxMs(long value) {
            killTimeoutMaxMs = value;
            return this;
        }

        public Builder disk(DiskConfig value) {
            disk = value;
            return this;
        }

        public Builder artifacts(ArtifactLimits value) {
            artifacts = value;
            return this;
        }

        public Builder view(MachineView value) {
            view = value;
            return this;
        }

        public Builder network(NetworkConfig value) {
            network = value;
            return this;
        }

        /** Hides one more file or directory from isolated tasks. */
        public Builder hide(Path path) {
            view = view.hiding(List.of(path));
            return this;
        }

        /** Adds a provider. */
        public Builder provider(ProviderConfig value) {
            providers.add(value);
            return this;
        }

        public ClientSettings build() {
            return new ClientSettings(
                    machine,
                    disabledDrivers,
                    isRemoteExecDisabled,
                    killTimeoutMaxMs,
                    disk,
                    artifacts,
                    view,
                    providers,
                    network);
        }
    }
}
