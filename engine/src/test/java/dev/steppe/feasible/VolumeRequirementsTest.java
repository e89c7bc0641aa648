package dev.steppe.feasible;

import static dev.steppe.feasible.FeasibleWorld.group;
import static dev.steppe.feasible.FeasibleWorld.job;
import static dev.steppe.feasible.FeasibleWorld.needing;
import static dev.steppe.feasible.FeasibleWorld.node;
import static dev.steppe.feasible.FeasibleWorld.place;
import static dev.steppe.feasible.FeasibleWorld.storage;
import static dev.steppe.model.reason.ReasonTexts.textOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.need.VolumeAsk.Kind;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Equipment.HostVolume;
import dev.steppe.model.node.Equipment.Plugin;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** F15, F16, F17 and V33 are cases of {@code engine/docs/internals/invariants.md#test-cases}. */
final class VolumeRequirementsTest {
    private static final String NO_HOST_VOLUME = "missing compatible host volumes";
    private static final AllocationId GONE = AllocationId.of(9, 9, 0);

    private final FeasibleWorld world = new FeasibleWorld();
    /** Of the last feasibility. */
    private StateView view = world.view();

    @Test
    void f15ReadsWhatIsReadOnly() {
        world.with(node("n0", Map.of(), storage(Map.of("data", new HostVolume(true, "")), Map.of())))
                .with(node("n1", Map.of(), storage(Map.of("data", new HostVolume(false, "")), Map.of())))
                .with(node("n2", Map.of()));
        assertNull(refusal(0, host("data", true, "", false)));
        assertEquals(NO_HOST_VOLUME, refusal(0, host("data", false, "", false)));
        assertNull(refusal(1, host("data", false, "", false)));
        assertEquals(NO_HOST_VOLUME, refusal(1, host("data", true, "", true)), "sticky");
        assertEquals(NO_HOST_VOLUME, refusal(2, host("data", true, "", false)), "not there");
    }

    @Test
    void f16RequiresAReadyAndCapableVolume() {
        Volume.Mode writer = new Volume.Mode("single-node-writer", "file-system");
        Volume.Mode reader = new Volume.Mode("single-node-reader-only", "file-system");
        world.with(node("n0", Map.of(), storage(Map.of("data", new HostVolume(false, "v0")), Map.of())));
        VolumeAsk writes = host("data", false, "", false);
        VolumeAsk reads = host("data", true, "", false);
        assertNull(refusal(0, writes, dynamic("v0", "n0", true, List.of(writer))));
        assertEquals(NO_HOST_VOLUME, refusal(0, writes, dynamic("v0", "n0", false, List.of(writer))));
        assertEquals(NO_HOST_VOLUME, refusal(0, writes, dynamic("v0", "n0", true, List.of(reader))));
        assertEquals(NO_HOST_VOLUME, refusal(0, reads, dynamic("v0", "n0", true, List.of(writer))));
        assertNull(refusal(0, reads, dynamic("v0", "n0", true, List.of(writer, reader))));
        assertEquals(NO_HOST_VOLUME, refusal(0, writes, dynamic("v1", "n0", true, List.of(writer))));
        VolumeAsk readsAsWriter = host("data", true, "single-node-writer", false);
        assertEquals(NO_HOST_VOLUME, refusal(0, readsAsWriter, dynamic("v0", "n0", true, List.of(writer))));
    }

    @Test
    void f16AllowsOneWriter() {
        String single = "single-node-single-writer";
        TaskGroup writer = needing(group("w"), NetworkAsk.NONE, host("data", false, single, false));
        TaskGroup reader = needing(group("r"), NetworkAsk.NONE, host("data", true, single, false));
        Job job = job("j", List.of(), writer, reader);
        Job unknown = job("unknown", List.of(), group("g"));
        Equipment equipment = storage(Map.of("data", new HostVolume(false, "v")), Map.of());
        world.with(job);
        for (int i = 0; i < 4; i++) {
            world.with(node("n" + i, Map.of(), equipment));
        }
        world.run(job, "w", 0, "n0");
        world.run(job, "r", 0, "n1");
        Volume volume = dynamic("v", "n0", true, List.of(new Volume.Mode(single, "file-system")));
        GroupFeasibility requested = feasibility(job, writer, volume);
        ProposedState proposal = new ProposedState(view);
        place(proposal, unknown, "g", 0, "n2");
        requested.use(proposal, 1);
        assertEquals(NO_HOST_VOLUME, textOf(requested.reason(0)));
        assertNull(requested.reason(1), "there is a reader only");
        assertEquals(NO_HOST_VOLUME, textOf(requested.reason(2)), "who is not known may write");
        assertNull(requested.reason(3));
        assertNull(feasibility(job, reader, volume).reason(0), "a reader disturbs nobody");
        place(proposal, job, "w", 1, "n3");
        requested.use(proposal, 2);
        assertEquals(NO_HOST_VOLUME, textOf(requested.reason(3)), "the plan itself put a writer there");
    }

    @Test
    void f16ReusesTheClaimedVolume() {
        TaskGroup group = needing(group("g"), NetworkAsk.NONE, host("data", false, "", true));
        Job job = job("j", List.of(), group);
        world.with(job);
        List<Volume.Mode> modes = List.of(new Volume.Mode("single-node-writer", "file-system"));
        for (int i = 0; i < 3; i++) {
            world.with(node("n" + i, Map.of(), storage(Map.of("data", new HostVolume(false, "v" + i)), Map.of())));
        }
        AllocationId old = world.run(job, "g", 0, "n1");
        Volume.Claim claim = new Volume.Claim(old, job.key(), "g", true);
        Volume[] volumes = {
            dynamic("v0", "n0", true, modes),
            dynamic("v1", "n1", true, modes, claim),
            dynamic("v2", "n2", true, modes, new Volume.Claim(GONE, job.key(), "g", true))
        };
        GroupFeasibility requested = feasibility(job, group, volumes);
        assertNull(requested.reason(0), "the claim is met: any will do");
        ProposedState proposal = new ProposedState(view);
        proposal.stop(old);
        requested.use(proposal, 0);
        assertEquals(NO_HOST_VOLUME, textOf(requested.reason(0)));
        assertNull(requested.reason(1));
        assertEquals(NO_HOST_VOLUME, textOf(requested.reason(2)), "a claim of an allocation that is gone binds nobody");
        place(proposal, job, "g", 0, "n1");
        requested.use(proposal, 1);
        assertNull(requested.reason(2), "the claim is consumed");
    }

    @Test
    void f17HasAReasonForEachFailure() {
        TreeMap<String, String> zone = new TreeMap<>(Map.of("zone", "a", "rack", "1"));
        world.with(node("n0", Map.of()))
                .with(node("n1", Map.of(), storage(Map.of(), Map.of("ebs", new Plugin(false, 0, zone)))))
                .with(node("n2", Map.of(), storage(Map.of(), Map.of("ebs", new Plugin(true, 1, zone)))));
        Job other = job("other", List.of(), needing(group("g"), NetworkAsk.NONE, csi("disk", false)));
        Job ours = job("ours", List.of(), group("g"));
        world.with(other).with(ours);
        AllocationId theirs = world.run(other, "g", 0, "n0");
        AllocationId own = world.run(ours, "g", 0, "n0");
        VolumeAsk writes = csi("data", false);
        VolumeAsk reads = csi("data", true);
        assertEquals("CSI volume data not found", refusal(2, writes));
        assertEquals("CSI plugin ebs is missing", refusal(0, writes, registered(true, List.of())));
        assertEquals("CSI plugin ebs is unhealthy", refusal(1, writes, registered(true, List.of())));
        assertNull(refusal(2, writes, registered(true, List.of())));
        assertNull(refusal(2, writes, registered(true, List.of(map("zone", "b"), map("zone", "a")))));
        assertEquals(
                "CSI volume data cannot be reached from the node's topology",
                refusal(2, writes, registered(true, List.of(map("zone", "b")))));
        assertEquals("CSI volume data takes no more writers", refusal(2, writes, registered(false, List.of())));
        assertNull(refusal(2, reads, registered(false, List.of())));
        assertEquals(
                "CSI volume data is written by job default/other",
                refusal(2, writes, registered(true, List.of(), claim(theirs, other))));
        assertNull(refusal(2, reads, registered(true, List.of(), claim(theirs, other))));
        assertNull(refusal(2, writes, registered(true, List.of(), claim(own, ours))));
        assertEquals(
                "CSI volume data waits for the claim of an allocation that is gone",
                refusal(2, writes, registered(true, List.of(), claim(GONE, ours))));
    }

    @Test
    void f17CountsTheVolumesOfAPlugin() {
        world.with(node("n0", Map.of(), storage(Map.of(), Map.of("ebs", new Plugin(true, 1, new TreeMap<>())))));
        Job other = job("other", List.of(), needing(group("g"), NetworkAsk.NONE, csi("disk", false)));
        world.with(other);
        AllocationId id = world.run(other, "g", 0, "n0");
        Volume disk = new Volume(
                "default", "disk", Volume.Kind.CSI, "disk", "ebs", true, true, true, List.of(), List.of(), List.of());
        String full = "CSI plugin ebs has its most volumes, 1";
        Volume data = registered(true, List.of());
        assertEquals(full, refusal(0, csi("data", false), data, disk));
        TaskGroup group = needing(group("g"), NetworkAsk.NONE, csi("data", false));
        GroupFeasibility requested = feasibility(job("ours", List.of(), group), group, data, disk);
        ProposedState proposal = new ProposedState(view);
        proposal.stop(id);
        requested.use(proposal, 0);
        assertNull(requested.reason(0));
    }

    @Test
    void s33FindsTheVolumeOfEachAllocation() {
        world.with(node("n0", Map.of(), storage(Map.of("data[0]", new HostVolume(false, "")), Map.of())))
                .with(node("n1", Map.of(), storage(Map.of("data[1]", new HostVolume(false, "")), Map.of())));
        VolumeAsk each = new VolumeAsk("v", Kind.HOST, "data", false, "", "", true, false);
        TaskGroup group = needing(group("g"), NetworkAsk.NONE, each);
        GroupFeasibility requested = feasibility(job("j", List.of(), group), group);
        for (int ordinal = 0; ordinal < 2; ordinal++) {
            requested.use(new ProposedState(view), ordinal);
            assertNull(requested.reason(ordinal));
            assertEquals(NO_HOST_VOLUME, textOf(requested.reason(1 - ordinal)));
        }
    }

    @Test
    void s33NamesTheMissingVolume() {
        world.with(node("n0", Map.of()));
        VolumeAsk each = new VolumeAsk("v", Kind.CSI, "data", false, "", "", true, false);
        TaskGroup group = needing(group("g"), NetworkAsk.NONE, each);
        GroupFeasibility requested = feasibility(job("j", List.of(), group), group);
        requested.use(new ProposedState(view), 3);
        assertEquals("CSI volume data[3] not found", textOf(requested.reason(0)));
        assertEquals(List.of("csi-volume:default:data[3]"), requested.missing());
        assertEquals(true, requested.escapes());
    }

    private @Nullable String refusal(int nodeOrdinal, VolumeAsk request, Volume... volumes) {
        TaskGroup group = needing(group("g"), NetworkAsk.NONE, request);
        return textOf(feasibility(job("ours", List.of(), group), group, volumes).reason(nodeOrdinal));
    }

    private GroupFeasibility feasibility(Job job, TaskGroup group, Volume... volumes) {
        view = world.viewWith(volumes);
        return new FeasibilityMemo(1, List.of()).of(FeasibleWorld.version(job), group, view);
    }

    private static VolumeAsk host(String source, boolean readOnly, String access, boolean sticky) {
        return new VolumeAsk("v", Kind.HOST, source, readOnly, access, "", false, sticky);
    }

    private static VolumeAsk csi(String source, boolean readOnly) {
        return new VolumeAsk("v", Kind.CSI, source, readOnly, "", "", false, false);
    }

    private static Volume dynamic(
            String id, String node, boolean ready, List<Volume.Mode> modes, Volume.Claim... claims) {
        return new Volume(
                "default", id, Volume.Kind.HOST, "data", node, ready, true, true, modes, List.of(), List.of(claims));
    }

    private static Volume registered(
            boolean writable, List<SortedMap<String, String>> topologies, Volume.Claim... claims) {
        return new Volume(
                "default",
                "data",
                Volume.Kind.CSI,
                "data",
                "ebs",
                true,
                true,
                writable,
                List.of(),
                topologies,
                List.of(claims));
    }

    private static Volume.Claim claim(AllocationId allocation, Job job) {
        return new Volume.Claim(allocation, job.key(), "g", true);
    }

    private static SortedMap<String, String> map(String key, String value) {
        return new TreeMap<>(Map.of(key, value));
    }
}
