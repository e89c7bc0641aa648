package dev.steppe.fsm;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment.HostVolume;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Claims of allocations on registered volumes, made when an allocation is placed. The claim on a CSI volume is released
 * when the allocation has ended, or when it is stopped before its client has reported it. A host volume is claimed only
 * by sticky requests, and stays claimed after the allocation ends: until a replacement has taken over the data, or the
 * allocation is collected ({@code engine/docs/reference/feasibility.md#host-volumes}).
 */
final class VolumeClaims {
    private final EntryTx entry;
    private final Map<String, Added> byVolume = new LinkedHashMap<>(); // by id; a plan has one namespace

    /** The new claims of a volume, and the groups whose ended allocations they replace there. */
    private record Added(List<Volume.Claim> claims, Set<String> stickyGroups) {}

    /** Collects the claims of one plan, so that each volume is written once. */
    VolumeClaims(EntryTx entry) {
        this.entry = entry;
    }

    /** Claims the volumes of an allocation placed for {@code group}; the state has them after {@link #store}. */
    void claim(Allocation row, TaskGroup group) {
        for (VolumeAsk request : group.needs().volumes()) {
            boolean isBehindPlugin = request.kind() == VolumeAsk.Kind.CSI;
            Volume volume = isBehindPlugin ? volumeOf(entry, row, request) : directoryOf(entry, row, request);
            if (volume != null) {
                Added added = byVolume.computeIfAbsent(volume.id(), _ -> new Added(new ArrayList<>(), new TreeSet<>()));
                added.claims.add(new Volume.Claim(row.id(), row.slot().job(), group.name(), !request.readOnly()));
                if (!isBehindPlugin) {
                    added.stickyGroups.add(group.name());
                }
            }
        }
    }

    /** Writes the volumes that the allocations of {@code job} have claimed. */
    void store(JobKey job) {
        byVolume.forEach((id, added) -> {
            Volume volume = Objects.requireNonNull(entry.state().volume(job.namespace(), id));
            List<Volume.Claim> claims = new ArrayList<>(volume.claims());
            claims.removeIf(claim ->
                    added.stickyGroups.contains(claim.group()) && claim.job().equals(job) && !isLive(entry, claim));
            claims.addAll(added.claims);
            entry.state().putVolume(with(volume, claims));
        });
    }

    static boolean usesVolumes(EntryTx entry, AllocationCursor row) {
        return !row.isTerminal() || (row.isShuttingDown() && entry.state().follows(ApplyRule.HELD_UNTIL_ENDED));
    }

    /** Notes an allocation that no longer {@link #usesVolumes}; {@link #releaseNoted} releases its CSI volumes. */
    static void release(EntryTx entry, AllocationCursor row) {
        if (!entry.state().hasVolumes()) {
            return;
        }
        Allocation.Origin origin = row.origin();
        JobVersion version = entry.state().jobVersion(row.job(), origin.jobCreateIndex(), origin.jobVersion());
        TaskGroup group =
                version == null ? null : version.spec().group(row.group()).orElse(null);
        if (group != null && group.needs().volumes().isEmpty()) {
            return;
        }
        // An update in place may have changed the group's requests, so only the claims themselves are reliable.
        entry.noteRelease(row.id());
    }

    /**
     * Reads and writes each volume once for all noted allocations. Called after each plan, and at the end of the entry;
     * nothing else in an entry reads the claims of CSI volumes after an allocation has ended.
     */
    static void releaseNoted(EntryTx entry) {
        Set<AllocationId> ended = entry.takeReleases();
        if (!ended.isEmpty()) {
            drop(entry, entry.state().volumes(), Volume.Kind.CSI, claim -> ended.contains(claim.allocation()));
        }
    }

    /** Releases all claims of collected allocations. */
    static void forget(EntryTx entry, List<Allocation> rows) {
        List<Volume> volumes = entry.state().volumes();
        if (volumes.stream()
                .noneMatch(volume ->
                        volume.kind() == Volume.Kind.HOST && !volume.claims().isEmpty())) {
            return;
        }
        Set<AllocationId> gone = new HashSet<>(); // look-up only, never iterated
        rows.forEach(row -> gone.add(row.id()));
        drop(entry, volumes, Volume.Kind.HOST, claim -> gone.contains(claim.allocation()));
    }

    /** Whether the allocation of the claim is not terminal. */
    static boolean isLive(EntryTx entry, Volume.Claim claim) {
        Allocation row = entry.state().allocation(claim.allocation());
        return row != null && !row.isTerminal();
    }

    private static void drop(EntryTx entry, List<Volume> volumes, Volume.Kind kind, Predicate<Volume.Claim> isDropped) {
        for (Volume volume : volumes) {
            if (volume.kind() == kind && hasAny(volume.claims(), isDropped)) {
                List<Volume.Claim> claims = new ArrayList<>(volume.claims());
                claims.removeIf(isDropped);
                entry.state().putVolume(with(volume, claims));
            }
        }
    }

    private static boolean hasAny(List<Volume.Claim> claims, Predicate<Volume.Claim> isDropped) {
        for (int i = 0; i < claims.size(); i++) {
            if (isDropped.test(claims.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Volume volumeOf(EntryTx entry, Allocation row, VolumeAsk request) {
        String id =
                request.perAllocation() ? request.source() + "[" + row.slot().ordinal() + "]" : request.source();
        return entry.state().volume(row.slot().job().namespace(), id);
    }

    /** The registered host volume that a sticky request got on the node; null if a replacement does not need it. */
    private static @Nullable Volume directoryOf(EntryTx entry, Allocation row, VolumeAsk request) {
        JobVersion job = entry.state().job(row.slot().job());
        NodeRow node = entry.state().node(row.nodeId());
        // Jobs that run on every node have their data there anyway, and a claim would keep them off new nodes.
        if (!request.sticky() || job == null || job.spec().type().isOnEveryNode() || node == null) {
            return null;
        }
        HostVolume published = node.node().equipment().volumes().get(request.source());
        Volume volume =
                published == null ? null : entry.state().volume(row.slot().job().namespace(), published.volumeId());
        return volume == null || volume.kind() != Volume.Kind.HOST ? null : volume;
    }

    private static Volume with(Volume volume, List<Volume.Claim> claims) {
        return volume.toBuilder().claims(claims).build();
    }
}
