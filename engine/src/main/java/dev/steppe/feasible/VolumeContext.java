package dev.steppe.feasible;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.VerifyView;
import dev.steppe.state.proposal.ProposedRows;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the checks of volumes read: registered volumes, and the allocations that would be live on each node. */
final class VolumeContext {
    private final ProposedRows proposal;

    VolumeContext(ProposedRows proposal) {
        this.proposal = proposal;
    }

    Collection<Volume> volumes() {
        return proposal.view().volumes();
    }

    ProposedRows proposal() {
        return proposal;
    }

    @Nullable
    Volume find(Volume.Kind kind, String namespace, String id) {
        Volume volume = proposal.view().volume(namespace, id);
        return volume != null && volume.kind() == kind ? volume : null;
    }

    /** The volume requests of an allocation's group; null if its version or group no longer exists. */
    @Nullable
    List<VolumeAsk> requestsOf(Allocation allocation) {
        return requestsOf(allocation, proposal.view());
    }

    /**
     * The volume requests of an allocation's group by the versions in {@code view}; null if the version or group is
     * gone.
     */
    static @Nullable List<VolumeAsk> requestsOf(Allocation allocation, VerifyView view) {
        Allocation.Origin origin = allocation.origin();
        JobVersion version = view.jobVersion(allocation.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        return version == null
                ? null
                : version.spec()
                        .group(allocation.slot().group())
                        .map(group -> group.needs().volumes())
                        .orElse(null);
    }
}
