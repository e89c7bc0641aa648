package dev.steppe.region;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.AnyRecords;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.spi.RegionView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class RegionMessageCodecTest {
    private static final JobKey APP = JobKey.of("app");
    private static final RequestId ID = new RequestId(7, 42);
    private static final List<RegionMessage> MESSAGES = messages();

    private final RegionMessageCodec codec = new RegionMessageCodec();

    @Test
    void readsWhatItWrote() throws MalformedBytes {
        for (RegionMessage message : MESSAGES) {
            byte[] bytes = bytes(message);
            RegionMessage read = codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
            assertEquals(message, read);
            assertArrayEquals(bytes, bytes(read));
        }
    }

    @Test
    void refusesEveryMessageThatIsCutOffOrGoesOn() {
        for (RegionMessage message : MESSAGES) {
            byte[] bytes = bytes(message);
            for (int length = 0; length < bytes.length; length++) {
                int cut = length;
                assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(bytes), 0, cut));
            }
            byte[] longer = new byte[bytes.length + 1];
            System.arraycopy(bytes, 0, longer, 0, bytes.length);
            assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(longer), 0, longer.length));
        }
    }

    /** Any bytes are either refused, or a message that is encoded again byte for byte. */
    @Property(tries = 400, shrinking = ShrinkingMode.OFF)
    void readsNoBytesInTwoWays(@ForAll long seed) {
        Random random = new Random(seed);
        byte[] bytes = bytes(MESSAGES.get(random.nextInt(MESSAGES.size())));
        for (int i = random.nextInt(3); i >= 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        try {
            RegionMessage read = codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
            assertArrayEquals(bytes, bytes(read));
        } catch (MalformedBytes refused) {
            assertEquals(false, refused.getMessage().isEmpty());
        }
    }

    /** The seeds changed a level to a negative one, which was read. */
    @Test
    void readsNoLevelBelowZero() {
        readsNoBytesInTwoWays(-61_232);
        readsNoBytesInTwoWays(-50_874);
    }

    /** Other builds read these bytes. */
    @Test
    void keepsTheFormOfMessagesAboutTokensAndReplication() throws MalformedBytes {
        String id = "0700000000000000" + "2a00000000000000";
        String app = "0e64656661756c74" + "06617070";
        Command stop = new Command.StopGlobally(new Command.DeregisterJob(APP, true, 0, false), 3, 4, "a");
        assertGolden("0014" + id + app + "0272" + "0268", new RegionMessage.ViewRequest(ID, APP, "r", "h"));
        String command = "20000000" + "000016000200000014000000" + "64" + app + "010000" + "0608" + "0261";
        assertGolden("0015" + id + command + "0268", new RegionMessage.CommandRequest(ID, stop, "h"));
        assertGolden("0016" + id + "046e6f", new RegionMessage.Denied(ID, "no"));
        assertGolden(
                "000c" + id + "0100000000000000" + "026b" + "0200000000000000" + "02" + "0261" + "0262",
                new RegionMessage.Pull(ID, 1, "k", 2, List.of(new RegionMessage.Revocation("a", "b"))));
        RegionMessage pull =
                new RegionMessage.Pull(ID, 1, "k", 2, List.of(), new RegionMessage.Progress(3, 4, true, List.of("p")));
        String pulling = id + "0100000000000000" + "026b" + "0200000000000000" + "00";
        assertGolden("0017" + pulling + "0300000000000000" + "0400000000000000" + "01" + "02" + "0270", pull);
        assertGolden("000c" + pulling, pull.readableAt(2));
        assertGolden(
                "000d" + id + "0272" + "0268" + "01" + "02" + "0300000000000000" + "026b" + "0276",
                new RegionMessage.Pulled(ID, "r", "h", true, List.of(new RegionMessage.Change(3, "k", "v"))));
    }

    private void assertGolden(String hex, RegionMessage message) throws MalformedBytes {
        assertEquals(hex, HexFormat.of().formatHex(bytes(message)));
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertEquals(message, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    }

    @Test
    void refusesAnotherVersion() {
        byte[] bytes = bytes(MESSAGES.get(0));
        bytes[0] = 1;
        assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    }

    @Test
    void distinguishesAKindOfALaterBuildFromMalformedBytes() {
        byte[] later = bytes(MESSAGES.get(0));
        later[1] = 99;
        MalformedBytes refusal =
                assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(later), 0, later.length));
        assertTrue(refusal.isUnsupported(), refusal.getMessage());
        byte[] cut = bytes(MESSAGES.get(0));
        refusal = assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(cut), 0, cut.length - 1));
        assertFalse(refusal.isUnsupported(), refusal.getMessage());
    }

    @Test
    void findsTheAskThatAPeerOnlySentTheBeginningOf() {
        int headBytes = 64;
        for (RegionMessage message : MESSAGES) {
            byte[] bytes = bytes(message);
            Optional<RequestId> expected = message instanceof RegionMessage.CommandRequest request
                    ? Optional.of(request.id())
                    : Optional.empty();
            assertEquals(
                    expected,
                    codec.commandRequestIdOf(new UnsafeBuffer(bytes), 0, Math.min(headBytes, bytes.length)),
                    message.toString());
            assertEquals(Optional.empty(), codec.commandRequestIdOf(new UnsafeBuffer(bytes), 0, 5));
        }
    }

    /** A region at level 0 must be able to read a response to its request. */
    @Test
    void tellsThoseWhoDoNotAskForTheLevelOnlyWhatLevelZeroKnew() throws MalformedBytes {
        RolloutMembership rollout = new RolloutMembership(
                "r",
                "a",
                List.of("a"),
                new RolloutStrategy(
                        1, OnFailure.FAIL_ALL, Waiting.HOLD, Waiting.FAIL, 5, Approval.FIRST, Commit.STRICT),
                1,
                2,
                3,
                List.of("c"),
                4);
        Deployment deployment = new Deployment(
                1,
                APP,
                new Deployment.Version(1, 1),
                DeploymentStatus.RUNNING,
                StatusReason.NONE,
                "",
                List.of(),
                rollout,
                1,
                1);
        RegionView view = new RegionView("a", 1, 1, APP, 1, -1, 1, 1, 1, false, List.of("a"), deployment, 1);
        byte[] bytes = bytes(new RegionMessage.ViewResponse(new RequestId(7, 1), view));
        RegionView basic = new RegionView(
                "a", 1, 1, APP, 1, -1, 1, 1, 1, false, List.of("a"), deployment.withMembership(rollout.toBasic(), 1));
        assertArrayEquals(bytes(new RegionMessage.ViewResponse(new RequestId(7, 1), basic)), bytes);
        RegionMessage.ViewResponse read =
                (RegionMessage.ViewResponse) codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        assertEquals(basic, read.view());
    }

    private byte[] bytes(RegionMessage message) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        byte[] bytes = new byte[codec.encode(message, buffer, 3)];
        buffer.getBytes(3, bytes);
        return bytes;
    }

    private static List<RegionMessage> messages() {
        List<String> regions = List.of("tokyo", "são-paulo");
        RolloutMembership membership =
                new RolloutMembership("tokyo-1-1", "tokyo", regions, 2, OnFailure.FAIL_LOCAL, -5, 600_000, 99);
        Deployment deployment = new Deployment(
                1L << 40,
                APP,
                new Deployment.Version(3, 9),
                DeploymentStatus.FAILED,
                StatusReason.UNHEALTHY,
                "an allocation is unhealthy",
                List.of(new Deployment.GroupState("web", true, 600_000, 5, 3, 2, 1, 1)),
                membership,
                11,
                12);
        RegionView full = new RegionView("tokyo", 20, 1_000, APP, 4, 5, 19, -1, 77, true, regions, deployment);
        RegionView bare = new RegionView("tokyo", 20, 1_000, APP, -1, -1, 0, 0, 0, false, List.of(), null);
        Multiregion multiregion = new Multiregion(
                1, OnFailure.DEFAULT, List.of(new Multiregion.RegionSpec("tokyo", 1, List.of("dc1"), new TreeMap<>())));
        Job job = Job.of("app")
                .withKey(APP)
                .withAllAtOnce(true)
                .withMultiregion(multiregion)
                .withOpaque(Opaque.of("{}"));
        List<RegionMessage> messages = new ArrayList<>(List.of(
                new RegionMessage.ViewRequest(ID, APP, "tokyo-1-1"),
                new RegionMessage.CommandRequest(ID, new Command.StageJob(job, 4, 19, membership, 123)),
                new RegionMessage.CommandRequest(
                        ID,
                        new Command.MoveRollout(RolloutVerb.FAIL, "tokyo-1-1", APP, 4, StatusReason.PEER, "amsterdam")),
                new RegionMessage.ViewResponse(ID, full),
                new RegionMessage.ViewResponse(ID, bare),
                new RegionMessage.CommandResponse(ID, VerbOutcome.APPLIED, full, ""),
                new RegionMessage.CommandResponse(ID, VerbOutcome.REFUSED, null, "no"),
                new RegionMessage.NotLeader(ID, -1),
                new RegionMessage.Hint(APP)));
        AnyRecords any = new AnyRecords(new Random(5));
        for (int i = 0; i < 100; i++) {
            messages.add(sent(any.next(RegionMessage.class)));
        }
        return messages;
    }

    /**
     * The message as a server of this build sends it: a level is told to the regions that requested it, and has no
     * zero.
     */
    private static RegionMessage sent(RegionMessage any) {
        RequestId requested = new RequestId(7, RequestId.READS_LEVELS + 1);
        if (any instanceof RegionMessage.ViewResponse response) {
            return new RegionMessage.ViewResponse(requested, levelled(response.view()));
        }
        if (any instanceof RegionMessage.CommandResponse reply && reply.view() != null) {
            return new RegionMessage.CommandResponse(
                    requested, reply.outcome(), levelled(reply.view()), reply.detail());
        }
        return any;
    }

    private static RegionView levelled(RegionView view) {
        return new RegionView(
                view.region(),
                view.index(),
                view.logTimeMs(),
                view.job(),
                view.version(),
                view.stagedVersion(),
                view.checkIndex(),
                view.specHash(),
                view.sourceHash(),
                view.stopped(),
                view.regions(),
                view.deployment(),
                Math.max(1, view.level()));
    }
}
