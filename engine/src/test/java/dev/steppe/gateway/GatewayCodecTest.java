package dev.steppe.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.codec.AnyRecords;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.server.ServerFixture;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

final class GatewayCodecTest {
    private final GatewayCodec codec = new GatewayCodec();

    @Property(tries = 300)
    void readsWhatItWrote(@ForAll("messages") GatewayMessage message) throws MalformedBytes {
        byte[] bytes = bytes(message);
        // In the middle of a buffer, like a received frame.
        byte[] around = new byte[bytes.length + 20];
        System.arraycopy(bytes, 0, around, 13, bytes.length);
        assertEquals(message, codec.decode(new UnsafeBuffer(around), 13, bytes.length));
    }

    @Property(tries = 60, shrinking = ShrinkingMode.OFF)
    void refusesEveryMessageThatIsCutOffOrGoesOn(@ForAll("messages") GatewayMessage message) {
        byte[] bytes = bytes(message);
        int step = Math.max(1, bytes.length / 200);
        for (int length = 0; length < bytes.length; length += step) {
            int cut = length;
            assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(bytes), 0, cut));
        }
        byte[] longer = java.util.Arrays.copyOf(bytes, bytes.length + 1);
        assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(longer), 0, longer.length));
    }

    /** Any bytes are either refused, or a message that is encoded again byte for byte; nothing else is thrown. */
    @Property(tries = 1_000, shrinking = ShrinkingMode.OFF)
    void readsNoBytesInTwoWays(@ForAll("messages") GatewayMessage message, @ForAll long seed) {
        Random random = new Random(seed);
        byte[] bytes = bytes(message);
        for (int i = random.nextInt(4); i >= 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? random.nextInt(256) : 255);
        }
        try {
            assertArrayEquals(bytes, bytes(codec.decode(new UnsafeBuffer(bytes), 0, bytes.length)));
        } catch (MalformedBytes refused) {
            assertFalse(refused.getMessage().isEmpty());
        }
    }

    /** Random bytes after a valid header. */
    @Property(tries = 1_000, shrinking = ShrinkingMode.OFF)
    void refusesNoise(@ForAll long seed) {
        Random random = new Random(seed);
        byte[] bytes = new byte[random.nextInt(200)];
        random.nextBytes(bytes);
        if (bytes.length > 1) {
            bytes[0] = 1;
            bytes[1] = (byte) random.nextInt(40);
        }
        try {
            assertArrayEquals(bytes, bytes(codec.decode(new UnsafeBuffer(bytes), 0, bytes.length)));
        } catch (MalformedBytes refused) {
            assertFalse(refused.getMessage().isEmpty());
        }
    }

    @Example
    void sendsTheCodeOfARefusalOnlyToBuildsThatKnowIt() throws MalformedBytes {
        Refusal refusal = Refusal.of(RefusalCode.DEPLOYMENT_NOT_FOUND, 7);
        GatewayMessage.Refused refused = new GatewayMessage.Refused(1, refusal);
        assertEquals(refusal, received(refused, ApplyRule.NEWEST_LEVEL));
        assertEquals(refusal, received(refused, 2));
        assertEquals(Refusal.ofMessage("deployment 7 does not exist"), received(refused, 1));
        assertEquals(
                "011c0100000000000000284445504c4f594d454e545f4e4f545f464f554e44" + "02146465706c6f796d656e740237",
                HexFormat.of().formatHex(bytes(refused)));
    }

    private Refusal received(GatewayMessage.Refused refused, int peerLevel) throws MalformedBytes {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int lengthBytes = codec.encode(refused, peerLevel, buffer, 0);
        return ((GatewayMessage.Refused) codec.decode(buffer, 0, lengthBytes)).refusal();
    }

    /** Other builds read these bytes. */
    @Example
    void keepsTheFormOfMessagesAboutTheStatesOfAllocations() {
        assertEquals("013107000000000000000261", hex(new GatewayMessage.ReadAllocationStates(7, "a")));
        GatewayMessage.AllocationState state = new GatewayMessage.AllocationState(
                new AllocationId(1, 2), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, 3, 4, -5);
        assertEquals(
                "011d0700000000000000020204020206080902020601",
                hex(new GatewayMessage.AllocationStates(7, List.of(state), List.of(new AllocationId(1, 3)), true)));
    }

    /** Other builds read these bytes. */
    @Example
    void keepsTheFormOfMessagesAboutServers() {
        assertEquals("016e0700000000000000", hex(new GatewayMessage.FindApiAddresses(7)));
        assertEquals("01d20700000000000000020261", hex(new GatewayMessage.ApiAddresses(7, List.of("a"))));
        assertEquals("01280700000000000000", hex(new GatewayMessage.FindServers(7)));
        GatewayMessage.ServerPlace place = new GatewayMessage.ServerPlace(2, List.of("a:1"));
        assertEquals(
                "011607000000000000000200000002020000000206613a31",
                hex(new GatewayMessage.Servers(7, 2, List.of(place))));
        assertEquals(
                "01270700000000000000020900000000000000", hex(new GatewayMessage.DeleteEvaluations(7, List.of(9L))));
    }

    /** Other builds read these bytes. */
    @Example
    void keepsTheFormOfMessagesAboutVariables() throws MalformedBytes {
        var marks = List.of(new GatewayMessage.VariablesMark(new AllocationId(1, 2), 3));
        String mark = "02010000000000000002000000000000000300000000000000";
        GatewayMessage watch = new GatewayMessage.WatchVariables(7, "n", marks);
        GatewayMessage changed = new GatewayMessage.ChangedVariables(7, marks);
        assertEquals("01290700000000000000026e" + mark, hex(watch));
        assertEquals("01180700000000000000" + mark, hex(changed));
        GatewayMessage read = new GatewayMessage.ReadVariables(7, new AllocationId(1, 2), List.of("p"));
        var withPaths = new GatewayMessage.VariablesMark(new AllocationId(1, 2), 3, List.of("p"));
        GatewayMessage watchPaths = new GatewayMessage.WatchVariables(7, "n", List.of(withPaths));
        assertEquals("0146070000000000000001000000000000000200000000000000020270", hex(read));
        assertEquals("01470700000000000000026e" + mark + "020270", hex(watchPaths));
        for (GatewayMessage message : List.of(watch, changed, read, watchPaths)) {
            byte[] bytes = bytes(message);
            assertEquals(message, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    @Example
    void keepsTheFormOfMessagesAboutIdentities() {
        assertEquals(
                "015b0700000000000000020402740261",
                hex(new GatewayMessage.SignIdentity(7, new AllocationId(1, 2), "t", "a")));
        assertEquals("01dd0700000000000000026a0900000000000000", hex(new GatewayMessage.SignedIdentity(7, "j", 9)));
    }

    @Example
    void keepsTheFormOfMessagesAboutDisks() throws MalformedBytes {
        AllocationId id = new AllocationId(1, 2);
        List<GatewayMessage> messages = List.of(
                new GatewayMessage.ReadPredecessors(7, id),
                new GatewayMessage.Predecessors(7, List.of(new Predecessor(id, "n", "a:1", true))),
                new GatewayMessage.ReadDisks(7, "n", List.of(id)),
                new GatewayMessage.Disks(7, List.of(id), List.of(new AwaitedDisk(id, "5")), 9));
        assertEquals(
                List.of(
                        "013c07000000000000000204",
                        "011e0700000000000000020204026e06613a3101",
                        "013d0700000000000000026e020204",
                        "011f0700000000000000020204020204023512"),
                messages.stream().map(this::hex).toList());
        for (GatewayMessage message : messages) {
            byte[] bytes = bytes(message);
            assertEquals(message, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    @Example
    void asksServersOfEarlierReleasesForTheVariablesOfTheGroup() throws MalformedBytes {
        AllocationId id = new AllocationId(1, 2);
        GatewayMessage.Ask read = new GatewayMessage.ReadTaskVariable(7, id, "t", "p");
        assertEquals("01480700000000000000010000000000000002000000000000000274" + "0270", hex(read));
        assertEquals(read, codec.decode(new UnsafeBuffer(bytes(read)), 0, bytes(read).length));
        assertEquals(read, OlderPeers.readable(read, 3));
        assertEquals(
                new GatewayMessage.Relayed(8, 1, false, new GatewayMessage.ReadVariables(7, id, List.of("p"))),
                OlderPeers.readable(new GatewayMessage.Relayed(8, 1, false, read), 2));
        assertEquals(
                new GatewayMessage.ReadVariables(7, id),
                OlderPeers.readable(new GatewayMessage.ReadTaskVariable(7, id, "t", "nomad/jobs"), 1));
    }

    /** Other builds read these bytes. */
    @Example
    void keepsTheFormOfAssignmentsWithSpecsAndAsksEarlierReleasesForNone() {
        var watch = new GatewayMessage.Watch(7, "n", 5);
        var request = new GatewayMessage.WatchWithSpecs(watch);
        var changes = new GatewayMessage.AssignmentChanges(7, 9, 5, List.of(), List.of());
        var spec = new AssignedSpec(new AllocationId(1, 2), 3, true, 4, null);
        assertEquals("01960700000000000000026e0500000000000000", hex(request));
        assertEquals(
                "01f5070000000000000009000000000000000500000000000000" + "0000" + "0202040601040000000000000000",
                hex(new GatewayMessage.ChangesWithSpecs(changes, List.of(spec))));
        assertEquals(request, OlderPeers.readable(request, 4));
        assertEquals(
                new GatewayMessage.Relayed(8, 1, false, watch),
                OlderPeers.readable(new GatewayMessage.Relayed(8, 1, false, request), 3));
    }

    @Example
    void keepsTheFormOfMessagesAboutRights() throws MalformedBytes {
        GatewayMessage read = new GatewayMessage.ReadRights(7, "h");
        GatewayMessage rights = new GatewayMessage.TokenRights(7, true, false, Opaque.of("t"), List.of(Opaque.of("p")));
        assertEquals("015a07000000000000000268", hex(read));
        assertEquals("01dc070000000000000001000274020270", hex(rights));
        for (GatewayMessage message : List.of(read, rights)) {
            byte[] bytes = bytes(message);
            assertEquals(message, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    @Example
    void keepsTheFormOfMessagesAboutServices() throws MalformedBytes {
        List<ServiceListing> listings = List.of(new ServiceListing("n", "s", 1, Opaque.of("c")));
        GatewayMessage.Ask watch = new GatewayMessage.WatchServices(7, "a", listings);
        GatewayMessage changed = new GatewayMessage.ChangedServices(7, listings);
        assertEquals("018c0700000000000000026102026e027301000000000000000263", hex(watch));
        assertEquals("01f1070000000000000002026e027301000000000000000263", hex(changed));
        for (GatewayMessage message : List.of(watch, changed)) {
            byte[] bytes = bytes(message);
            assertEquals(message, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
        assertEquals(
                List.of(true, false), List.of(OlderPeers.lacksCatalog(watch, 1), OlderPeers.lacksCatalog(watch, 2)));
    }

    @Example
    void onlyPeersOfThisLevelLearnOfCanaries() throws MalformedBytes {
        Job job = ServerFixture.job(JobKey.of("app"), 1);
        GatewayMessage.Spec canary = new GatewayMessage.Spec(7, 1, 2, job, true);
        byte[] bytes = bytes(canary);
        assertEquals(canary, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        assertEquals(new GatewayMessage.Spec(7, 1, 2, job), OlderPeers.readable(canary, 1));
    }

    @Example
    void keepsTheFormOfAGlobalStopAndItsToken() throws MalformedBytes {
        var stop = new GatewayMessage.StopEverywhere(7, new Command.DeregisterJob(JobKey.of("app"), true, 0, false), 4);
        GatewayMessage withToken = new GatewayMessage.WithToken("h", stop);
        String command = "1c000000" + "000016000200000010000000" + "400e64656661756c7406617070010000";
        String stopHex = "50" + "0700000000000000" + "0400000000000000" + command;
        assertEquals("01" + stopHex, hex(stop));
        assertEquals("0151" + "0700000000000000" + "0268" + stopHex, hex(withToken));
        byte[] bytes = bytes(withToken);
        assertEquals(withToken, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    }

    @Example
    void keepsTheFormOfMessagesAboutShutdowns() throws MalformedBytes {
        GatewayMessage read = new GatewayMessage.ReadShutdown(7, new AllocationId(1, 2));
        GatewayMessage shutdown = new GatewayMessage.Shutdown(7, true);
        assertEquals("012c070000000000000001000000000000000200000000000000", hex(read));
        assertEquals("011a070000000000000001", hex(shutdown));
        for (GatewayMessage message : List.of(read, shutdown)) {
            byte[] bytes = bytes(message);
            assertEquals(message, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    @Example
    void keepsTheFormOfChangedAssignments() {
        AllocationId id = new AllocationId(2, 3);
        assertEquals(
                "0117070000000000000009000000000000000500000000000000000202000000000000000300000000000000",
                hex(new GatewayMessage.AssignmentChanges(7, 9, 5, List.of(), List.of(id))));
    }

    @Example
    void keepsTheFormOfMessagesAboutRollouts() {
        JobKey job = JobKey.of("app");
        assertEquals(
                "012e07000000000000000e64656661756c740661707008686f6c64020c726567696f6e0a746f6b796f",
                hex(new GatewayMessage.CommandRollout(7, job, "hold", new TreeMap<>(Map.of("region", "tokyo")))));
        RolloutReport.RegionPart part =
                new RolloutReport.RegionPart("tokyo", "running", "", 3, 1, 2, 5, -1, "its turn", 0);
        assertEquals(
                "011b0700000000000000000e64656661756c740661707002720300000000000000020a746f6b796f0e72756e6e696e6700030000000000000002040500000000000000ffffffffffffffff10697473207475726e0000000000000000",
                hex(new GatewayMessage.Rollout(7, "", new RolloutReport(job, "r", 3, List.of(part)))));
    }

    private String hex(GatewayMessage message) {
        return HexFormat.of().formatHex(bytes(message));
    }

    private byte[] bytes(GatewayMessage message) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = codec.encode(message, buffer, 5);
        byte[] bytes = new byte[length];
        buffer.getBytes(5, bytes);
        return bytes;
    }

    @Provide
    Arbitrary<GatewayMessage> messages() {
        return AnyRecords.of(GatewayMessage.class);
    }
}
