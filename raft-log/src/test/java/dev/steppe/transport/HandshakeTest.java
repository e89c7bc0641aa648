package dev.steppe.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HandshakeTest {
    private static final PeerIdentity ONE = new PeerIdentity(7, "eu", PeerRole.SERVER, 1, 11, 5);
    private static final PeerIdentity TWO = new PeerIdentity(7, "eu", PeerRole.SERVER, 2, 22, 9);

    /** The whole frames between members 2 and 1 in version 0, when there was no other. */
    private static final String HELLO_0 = "3fd7d8a74100000001000000" + "5354455000000000" + "0700000000000000"
            + "0200000000000000" + "1600000000000000" + "0900000000000000" + "c800000000000000" + "0000000000000000"
            + "000204" + "6575" + "72616674";

    private static final String WELCOME_0 = "bd136be24100000002000000" + "5354455000000000" + "0700000000000000"
            + "0100000000000000" + "0b00000000000000" + "0500000000000000" + "6400000000000000" + "c800000000000000"
            + "000204" + "6575" + "72616674";
    private static final String READY_0 = "63ce1fe94100000003000000" + "5354455000000000" + "0700000000000000"
            + "0200000000000000" + "1600000000000000" + "0900000000000000" + "c800000000000000" + "6400000000000000"
            + "000204" + "6575" + "72616674";

    private static Handshake handshake(PeerIdentity self, boolean dials, @Nullable PeerName certified) {
        Handshake.Terms terms = new Handshake.Terms(self, "raft", PeerPolicy.sameRegionServers());
        return new Handshake(terms, dials, self.memberId() * 100, certified);
    }

    private static Handshake ofBuild(PeerIdentity self, boolean dials, BuildVersions buildVersions) {
        Handshake.Terms terms = new Handshake.Terms(self, "raft", PeerPolicy.sameRegionServers(), buildVersions);
        return new Handshake(terms, dials, self.memberId() * 100, null);
    }

    private static ByteBuffer recorded(String hexadecimal) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hexadecimal));
    }

    private static byte[] bytes(ByteBuffer frame) {
        byte[] copy = new byte[frame.remaining()];
        frame.duplicate().get(copy);
        return copy;
    }

    private static String hexadecimal(ByteBuffer frame) {
        return HexFormat.of().formatHex(bytes(frame));
    }

    private static Handshake.Step hear(Handshake side, ByteBuffer frame) {
        UnsafeBuffer bytes = new UnsafeBuffer(frame.duplicate().slice());
        byte kind = bytes.getByte(FrameLayout.KIND_OFFSET);
        return side.onFrame(kind, bytes, FrameLayout.HEADER_BYTES, bytes.capacity() - FrameLayout.HEADER_BYTES);
    }

    @Test
    void exchangesIdentitiesInThreeFrames() {
        Handshake dialler = handshake(TWO, true, null);
        Handshake acceptor = handshake(ONE, false, null);
        var welcome = assertInstanceOf(Handshake.Step.Send.class, hear(acceptor, dialler.firstFrame()));
        assertTrue(acceptor.hasReceivedFrame());
        var ready = assertInstanceOf(Handshake.Step.Up.class, hear(dialler, welcome.frame()));
        assertEquals(ONE, ready.peer());
        var done = assertInstanceOf(Handshake.Step.Up.class, hear(acceptor, ready.frame()));
        assertEquals(TWO, done.peer());
        assertEquals(0, done.frame().remaining());
    }

    @Test
    void comparesAGreetingWithTheCertificate() {
        PeerName named = new PeerName("prod", "eu", PeerRole.SERVER, 3);
        Handshake acceptor = handshake(ONE, false, named);
        var refusal = assertInstanceOf(
                Handshake.Step.Refuse.class,
                hear(acceptor, handshake(TWO, true, null).firstFrame()));
        assertEquals(
                "the peer's certificate names sched://prod/eu/server/3, and it claims to be SERVER 2 of region eu.",
                refusal.sentence());
    }

    @Test
    void refusesFramesThatContradictEachOther() {
        Handshake acceptor = handshake(ONE, false, null);
        var welcome = assertInstanceOf(
                Handshake.Step.Send.class,
                hear(acceptor, handshake(TWO, true, null).firstFrame()));
        // Draws the same nonce, as both are member 2.
        PeerIdentity other = new PeerIdentity(7, "eu", PeerRole.SERVER, 2, 23, 9);
        var ready = assertInstanceOf(Handshake.Step.Up.class, hear(handshake(other, true, null), welcome.frame()));
        var refusal = assertInstanceOf(Handshake.Step.Refuse.class, hear(acceptor, ready.frame()));
        assertEquals("the peer changed its identity during the handshake.", refusal.sentence());
    }

    @Test
    void acceptsOnlyAHelloAsFirstFrame() {
        assertThrows(InvariantBroken.class, () -> handshake(ONE, false, null).firstFrame());
    }

    @Test
    void printsARefusalFromOutsideInPlainCharactersOnly() {
        byte[] nasty = "no\r\n\u001b[31mERROR \u202e\u2028%s${x}".getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.wrap(FrameLayout.frame(FrameLayout.REFUSED, nasty));
        var refused = assertInstanceOf(Handshake.Step.Refused.class, hear(handshake(TWO, true, null), frame));
        assertTrue(refused.sentence().matches("refused by the peer: [ -~]*"), refused.sentence());
        byte[] endless = new byte[16_000];
        Arrays.fill(endless, (byte) 'x');
        frame = ByteBuffer.wrap(FrameLayout.frame(FrameLayout.REFUSED, endless));
        refused = assertInstanceOf(Handshake.Step.Refused.class, hear(handshake(TWO, true, null), frame));
        assertTrue(refused.sentence().length() < 600, "cut to length");
    }

    /** 10^5 greetings with changed bytes, of any length: a reply, never an exception, and never another identity. */
    @Test
    void failsOnNoGreeting() {
        SplittableRandom random = new SplittableRandom(20_261_125);
        byte[] good = new Greeting(TWO, "raft", 200, 0).encode();
        int welcomeCount = 0;
        for (int input = 0; input < 100_000; input++) {
            byte[] bytes = Arrays.copyOf(good, random.nextInt(3) == 0 ? random.nextInt(200) : good.length);
            for (int i = random.nextInt(4); i > 0 && bytes.length > 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            Handshake.Step step = handshake(ONE, false, new PeerName("prod", "eu", PeerRole.SERVER, 2))
                    .onFrame(FrameLayout.HELLO, new UnsafeBuffer(bytes), 0, bytes.length);
            if (step instanceof Handshake.Step.Send) {
                welcomeCount++;
                PeerIdentity claimed = Greeting.decode(new UnsafeBuffer(bytes), 0, bytes.length)
                        .identity();
                assertTrue(claimed.isSameMember(TWO), claimed.toString());
            } else {
                assertTrue(step instanceof Handshake.Step.Bad || step instanceof Handshake.Step.Refuse);
            }
        }
        assertTrue(welcomeCount > 10_000, "the good ones among them were welcome: " + welcomeCount);
    }

    @Test
    void greetsADiallerOfVersion0InItsOwnBytes() {
        Handshake acceptor = ofBuild(ONE, false, BuildVersions.ofLevel(3));
        var welcome = assertInstanceOf(Handshake.Step.Send.class, hear(acceptor, recorded(HELLO_0)));
        assertEquals(WELCOME_0, hexadecimal(welcome.frame()));
        var up = assertInstanceOf(Handshake.Step.Up.class, hear(acceptor, recorded(READY_0)));
        assertEquals(new Handshake.Step.Up(ByteBuffer.allocate(0), TWO, 0, 0, Endpoint.SILENT), up);
    }

    /** An acceptor of version 0 ignores the eight bytes in which the first greeting differs. */
    @Test
    void greetsAnAcceptorOfVersion0InItsOwnBytes() {
        Handshake dialler = ofBuild(TWO, true, BuildVersions.ofLevel(3));
        byte[] hello = bytes(dialler.firstFrame());
        int bodyOffset = FrameLayout.HEADER_BYTES;
        byte[] body = Arrays.copyOfRange(hello, bodyOffset, hello.length);
        Arrays.fill(body, 48, 56, (byte) 0);
        assertEquals(HELLO_0, HexFormat.of().formatHex(FrameLayout.frame(FrameLayout.HELLO, body)));
        var up = assertInstanceOf(Handshake.Step.Up.class, hear(dialler, recorded(WELCOME_0)));
        assertEquals(READY_0, hexadecimal(up.frame()));
        assertEquals(ONE, up.peer());
        assertEquals(0, up.version());
        assertEquals(0, up.level());
    }

    @Test
    void exchangesTheSupportedVersions() {
        Handshake dialler = ofBuild(TWO, true, BuildVersions.ofLevel(3));
        Handshake acceptor = ofBuild(ONE, false, BuildVersions.ofLevel(4));
        var welcome = assertInstanceOf(Handshake.Step.Send.class, hear(acceptor, dialler.firstFrame()));
        var ready = assertInstanceOf(Handshake.Step.Up.class, hear(dialler, welcome.frame()));
        assertEquals(1, ready.version());
        assertEquals(4, ready.level());
        var done = assertInstanceOf(Handshake.Step.Up.class, hear(acceptor, ready.frame()));
        assertEquals(1, done.version());
        assertEquals(3, done.level());
    }

    /** Future builds support more versions, may drop old ones, and may append fields that are unknown now. */
    @Test
    void agreesOnTheHighestCommonVersion() {
        BuildVersions later = new BuildVersions(1, 9, 12);
        Handshake dialler = ofBuild(TWO, true, later);
        Handshake acceptor = ofBuild(ONE, false, BuildVersions.ofLevel(2));
        var welcome = assertInstanceOf(Handshake.Step.Send.class, hear(acceptor, dialler.firstFrame()));
        var ready = assertInstanceOf(Handshake.Step.Up.class, hear(dialler, welcome.frame()));
        assertEquals(1, ready.version());
        byte[] said = bytes(ready.frame());
        byte[] longer = Arrays.copyOfRange(said, FrameLayout.HEADER_BYTES, said.length + 20);
        var done = assertInstanceOf(
                Handshake.Step.Up.class, hear(acceptor, ByteBuffer.wrap(FrameLayout.frame(FrameLayout.READY, longer))));
        assertEquals(1, done.version());
        assertEquals(12, done.level());
    }

    @Test
    void refusesAPeerWithoutACommonVersion() {
        Handshake later = ofBuild(TWO, true, new BuildVersions(2, 4, 0));
        var refuse = assertInstanceOf(
                Handshake.Step.Refuse.class, hear(ofBuild(ONE, false, BuildVersions.ofLevel(0)), later.firstFrame()));
        assertEquals(
                "the peer understands message versions 2 to 4 and this side versions 0 to 1: upgrade the older of the"
                        + " two first.",
                refuse.sentence());
        refuse = assertInstanceOf(Handshake.Step.Refuse.class, hear(later, recorded(WELCOME_0)));
        assertEquals("the peer uses version 0 and this side versions 2 to 4.", refuse.sentence());
    }

    @Test
    void refusesAGreetingWithAnInvalidVersionRange() {
        byte[] hello = new Greeting(TWO, "raft", 200, 0x0000_0000_0001_0002L).encode(); // 2 to 1
        var bad = assertInstanceOf(
                Handshake.Step.Bad.class,
                ofBuild(ONE, false, BuildVersions.ofLevel(0))
                        .onFrame(FrameLayout.HELLO, new UnsafeBuffer(hello), 0, hello.length));
        assertEquals("the peer's greeting names no versions.", bad.sentence());
    }

    /** Magic and version come first in every version; the rest is ignored. */
    @Test
    void reportsToAPeerOfAnotherVersionWhyItIsRefused() {
        byte[] later = Arrays.copyOf(new Greeting(TWO, "raft", 200, 0).encode(), 12);
        later[4] = 2;
        var refuse = assertInstanceOf(
                Handshake.Step.Refuse.class,
                handshake(ONE, false, null).onFrame(FrameLayout.HELLO, new UnsafeBuffer(later), 0, later.length));
        assertEquals("the peer uses version 2 and this side versions 0 to 1.", refuse.sentence());
        var refused = assertInstanceOf(Handshake.Step.Refused.class, hear(handshake(TWO, true, null), refuse.frame()));
        assertTrue(refused.sentence().contains("uses version 2"), refused.sentence());
    }

    /** Future versions rely on this layout. */
    @Test
    void matchesTheGoldenBytes() {
        assertEquals(
                "5354455000000000" + "0700000000000000" + "0200000000000000" + "1600000000000000" + "0900000000000000"
                        + "c800000000000000" + "0a00000000000000" + "000204" + "6575" + "72616674",
                HexFormat.of().formatHex(new Greeting(TWO, "raft", 200, 10).encode()));
        assertEquals(
                "5354455001000000" + "0700000000000000" + "0200000000000000" + "1600000000000000" + "0900000000000000"
                        + "c800000000000000" + "0a00000000000000" + "000204" + "6575" + "72616674" + "0000010003000000",
                HexFormat.of().formatHex(new Greeting(TWO, "raft", 200, 10, 1, new BuildVersions(0, 1, 3)).encode()));
        assertEquals(
                "5354455000000000" + "0700000000000000" + "0200000000000000" + "1600000000000000" + "0900000000000000"
                        + "c800000000000000" + "0000010003000000" + "000204" + "6575" + "72616674",
                HexFormat.of()
                        .formatHex(Greeting.first(TWO, "raft", 200, new BuildVersions(0, 1, 3))
                                .encode()));
    }

    @Test
    void readsBackWhatItWrites() {
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 1_000; i++) {
            PeerIdentity identity = new PeerIdentity(
                    random.nextLong(),
                    "r".repeat(1 + random.nextInt(64)),
                    random.nextBoolean() ? PeerRole.SERVER : PeerRole.CLIENT,
                    1 + random.nextLong(Long.MAX_VALUE),
                    random.nextLong(),
                    random.nextLong(Long.MAX_VALUE));
            int version = random.nextInt(3);
            int oldest = random.nextInt(1 << 16);
            BuildVersions buildVersions = version == 0
                    ? BuildVersions.OLDEST
                    : new BuildVersions(oldest, random.nextInt(oldest, 1 << 16), random.nextInt(Integer.MAX_VALUE));
            String lane = "l".repeat(1 + random.nextInt(32));
            boolean isSilent = version == 0 || random.nextBoolean();
            Endpoint endpoint = isSilent
                    ? Endpoint.SILENT
                    : new Endpoint("h".repeat(random.nextInt(300)), random.nextInt(Integer.MAX_VALUE));
            Greeting greeting = new Greeting(
                    identity, lane, random.nextLong(), random.nextLong(), version, buildVersions, endpoint);
            byte[] bytes = greeting.encode();
            assertTrue(
                    Greeting.refusal(new UnsafeBuffer(bytes), 0, bytes.length).isEmpty());
            assertEquals(greeting, Greeting.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    /** The replies contain the address and frame limit of each side; older builds ignore them. */
    @Test
    void announcesItsAddressAndFrameLimit() {
        Handshake dialler = withEndpoint(ONE, true, new Endpoint("one.example:4646", 8_192, "1.0+0a1b2c3d"));
        Handshake acceptor = withEndpoint(TWO, false, new Endpoint("two.example:4647", 4_096));
        var welcome = assertInstanceOf(Handshake.Step.Send.class, hear(acceptor, dialler.firstFrame()));
        var dialled = assertInstanceOf(Handshake.Step.Up.class, hear(dialler, welcome.frame()));
        var accepted = assertInstanceOf(Handshake.Step.Up.class, hear(acceptor, dialled.frame()));
        assertEquals(new Endpoint("two.example:4647", 4_096), dialled.endpoint());
        assertEquals(new Endpoint("one.example:4646", 8_192, "1.0+0a1b2c3d"), accepted.endpoint());
    }

    private static Handshake withEndpoint(PeerIdentity self, boolean dials, Endpoint endpoint) {
        return new Handshake(
                new Handshake.Terms(self, "raft", PeerPolicy.sameRegionServers(), BuildVersions.ofLevel(0), endpoint),
                dials,
                self.memberId(),
                null);
    }

    @Test
    void refusesAnEndpointThatEndsTooEarlyOrNamesNoAddress() {
        byte[] good = new Greeting(TWO, "raft", 200, 10, 1, BuildVersions.ofLevel(0), new Endpoint("a:1", 9)).encode();
        for (int length = good.length - 8; length < good.length; length++) {
            assertTrue(Greeting.refusal(new UnsafeBuffer(good), 0, length).isPresent(), "length " + length);
        }
        good[good.length - 1] = ' ';
        assertTrue(Greeting.refusal(new UnsafeBuffer(good), 0, good.length).isPresent());
    }
}
