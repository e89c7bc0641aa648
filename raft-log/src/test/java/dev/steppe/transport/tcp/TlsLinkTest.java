package dev.steppe.transport.tcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.transport.FrameLayout;
import dev.steppe.transport.Greeting;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.tls.CertificateMint;
import dev.steppe.transport.tls.CertificateMint.Minted;
import dev.steppe.transport.tls.CertifiedKey;
import dev.steppe.transport.tls.LinkRenewal;
import dev.steppe.transport.tls.PermissiveTls;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Open links under TLS: frames, new material, expiring certificates, resumed sessions. */
@Tag("portable")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class TlsLinkTest {
    private static final PeerPolicy RAFT = PeerPolicy.sameRegionServers();
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final Minted ROOT = CertificateMint.authority("root");

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final TcpLoops loops = new TcpLoops("tls-link", SystemClocks.nano(), new SeededEntropy(8), halts);
    private final List<TcpTransport> transports = new ArrayList<>();
    private final AtomicLong wallMs = new AtomicLong(System.currentTimeMillis());
    private final AuditRecord audit = new AuditRecord();
    private final RecordingListener there = new RecordingListener();
    private final RecordingListener here = new RecordingListener();

    @TempDir
    private Path directory;

    @AfterEach
    void endEverything() {
        transports.forEach(TcpTransport::close);
        loops.close();
        assertEquals(List.of(), halts.halts());
    }

    @Test
    void carriesFramesOfEverySizeInOrderBothWays() throws Exception {
        String address = listen(open(1, ROOT));
        dial(2, open(2, ROOT), address);
        Link out = here.up();
        Link back = there.up();
        assertEquals(server(1), out.peer());
        assertEquals(server(2), back.peer());
        Random random = new Random(7);
        List<byte[]> frames = new ArrayList<>();
        for (int length : new int[] {1, 256, 4_095, 16_371, 16_372, 16_373, 65_536, 1 << 20, 3}) {
            byte[] frame = new byte[length];
            random.nextBytes(frame);
            frames.add(frame);
        }
        Thread other = new Thread(() -> frames.forEach(frame -> TcpTransportTest.send(back, frame)));
        other.start();
        frames.forEach(frame -> TcpTransportTest.send(out, frame));
        for (byte[] frame : frames) {
            assertArrayEquals(frame, there.frame());
            assertArrayEquals(frame, here.frame());
        }
        other.join();
        assertTrue(audit.isEmpty());
    }

    @Test
    void keepsLinksThroughNewMaterialThatStillTrustsThem() throws Exception {
        TlsCredentials mine = open(1, ROOT);
        String address = listen(mine);
        dial(2, open(2, ROOT), address);
        Link out = here.up();
        there.up();
        Minted next = CertificateMint.authority("next");
        CertificateMint.write(folder(1), mint(1), ROOT, next);
        mine.reload();
        TlsCredentials third = openFrom(3, CertificateMint.issue(next, named(3)), ROOT, next);
        RecordingListener late = new RecordingListener();
        transport(3, third).dial(address, PeerPolicy.server(1), late);
        late.up(); // The tick that checked the open links came before, or this link was checked by it too.
        there.up();
        TcpTransportTest.send(out, new byte[] {9});
        assertArrayEquals(new byte[] {9}, there.frame());
        assertTrue(audit.isEmpty());
    }

    @Test
    void closesLinksOfAnAuthorityThatIsNoLongerTrusted() throws Exception {
        TlsCredentials mine = open(1, ROOT);
        String address = listen(mine);
        dial(2, open(2, ROOT), address);
        here.up();
        there.up();
        Minted next = CertificateMint.authority("next");
        CertificateMint.write(folder(1), CertificateMint.issue(next, named(1)), next);
        mine.reload();
        LinkDown down = there.down();
        assertEquals(LinkDown.Cause.UNTRUSTED, down.cause());
        assertEquals("the peer's certificate is not signed by an authority of this cluster.", down.sentence());
        assertEquals(LinkAudit.Cause.CERTIFICATE, audit.next().cause());
        here.down();
        String refused = here.refused();
        assertEquals("the peer's certificate is not signed by an authority of this cluster.", refused);
    }

    @Test
    void closesOnlyTheLinkOfARevokedCertificate() throws Exception {
        Minted revoked = mint(2);
        TlsConfig config = CertificateMint.write(folder(1), mint(1), ROOT)
                .withRevocations(
                        CertificateMint.write(directory.resolve("none"), CertificateMint.revocationsPem(ROOT)));
        TlsCredentials mine = TlsCredentials.open(config, wallMs::get);
        String address = listen(mine);
        dial(2, openFrom(2, revoked, ROOT), address);
        here.up();
        there.up();
        RecordingListener other = new RecordingListener();
        transport(3, open(3, ROOT)).dial(address, PeerPolicy.server(1), other);
        Link kept = other.up();
        there.up();
        CertificateMint.write(directory.resolve("none"), CertificateMint.revocationsPem(ROOT, revoked.certificate()));
        mine.reload();
        LinkDown down = there.down();
        assertEquals(new LinkDown(LinkDown.Cause.UNTRUSTED, "the peer's certificate has been revoked."), down);
        here.down();
        assertEquals("the peer's certificate has been revoked.", there.refused(), "it dials again, in vain");
        TcpTransportTest.send(kept, new byte[] {5});
        assertArrayEquals(new byte[] {5}, there.frameAtLast());
    }

    @Test
    void endsALinkWhenItsCertificateExpires() throws Exception {
        Instant now = Instant.ofEpochMilli(wallMs.get());
        Minted brief = CertificateMint.issue(
                ROOT, named(2).valid(now.minus(1, ChronoUnit.HOURS), now.plus(5, ChronoUnit.MINUTES)));
        String address = listen(open(1, ROOT));
        dial(2, openFrom(2, brief, ROOT), address);
        here.up();
        there.up();
        wallMs.addAndGet(ChronoUnit.MINUTES.getDuration().toMillis() * 6);
        LinkDown down = there.down();
        assertEquals(LinkDown.Cause.UNTRUSTED, down.cause());
        assertEquals("the peer's certificate has expired, or a certificate in its chain has.", down.sentence());
    }

    /** Returns once the loop has run a tick after this call, and the peers have read what that tick sent. */
    private void awaitTick(Link out, Link back) throws Exception {
        RecordingListener listener = new RecordingListener();
        TcpTransport witness = transport(9, open(9, ROOT));
        witness.dial("127.0.0.1:" + PortReservations.reserve(1), RAFT, listener);
        for (int attempt = 0; attempt < 3; attempt++) {
            listener.refused();
        }
        TcpTransportTest.send(out, new byte[] {1});
        TcpTransportTest.send(back, new byte[] {2});
        assertArrayEquals(new byte[] {1}, there.frame());
        assertArrayEquals(new byte[] {2}, here.frame());
    }

    @Test
    void keepsALinkPastTheCertificatesAndTheAuthorityOfItsHandshake() throws Exception {
        Instant now = Instant.ofEpochMilli(wallMs.get());
        Instant before = now.minus(1, ChronoUnit.HOURS);
        Instant soon = now.plus(5, ChronoUnit.MINUTES);
        Minted next = CertificateMint.authority("next");
        TlsCredentials first = openFrom(1, CertificateMint.issue(ROOT, named(1).valid(before, soon)), ROOT, next);
        TlsCredentials second = openFrom(2, CertificateMint.issue(ROOT, named(2).valid(before, soon)), ROOT, next);
        dial(2, second, listen(first));
        Link out = here.up();
        Link back = there.up();
        List<Minted> renewed = List.of(CertificateMint.issue(next, named(1)), CertificateMint.issue(next, named(2)));
        for (Minted[] trusted : List.of(new Minted[] {ROOT, next}, new Minted[] {next})) {
            CertificateMint.write(folder(1), renewed.get(0), trusted);
            CertificateMint.write(folder(2), renewed.get(1), trusted);
            first.reload();
            second.reload();
            awaitTick(out, back);
        }
        wallMs.addAndGet(ChronoUnit.MINUTES.getDuration().toMillis() * 6);
        awaitTick(out, back);
    }

    @Test
    void endsARenewedLinkWhenTheCertificateOfItsHandshakeIsRevoked() throws Exception {
        Minted leaked = mint(2);
        Path lists = CertificateMint.write(directory.resolve("lists"), CertificateMint.revocationsPem(ROOT));
        TlsCredentials first = TlsCredentials.open(
                CertificateMint.write(folder(1), mint(1), ROOT).withRevocations(lists), wallMs::get);
        TlsCredentials second = openFrom(2, leaked, ROOT);
        dial(2, second, listen(first));
        Link out = here.up();
        Link back = there.up();
        CertificateMint.write(folder(2), mint(2), ROOT);
        second.reload();
        awaitTick(out, back);
        CertificateMint.write(lists, CertificateMint.revocationsPem(ROOT, leaked.certificate()));
        first.reload();
        assertEquals("the peer's certificate has been revoked.", there.down().sentence());
        assertEquals(server(2), there.up().peer());
    }

    @Test
    void acceptsARenewalOnlyOnTheLinkForWhichItWasSigned() throws Exception {
        X509Certificate sender = mint(1).certificate();
        X509Certificate receiver = mint(2).certificate();
        CertifiedKey renewed = open(1, ROOT).current().ownKey();
        byte[] proof = new LinkRenewal(sender, receiver, true).prove(renewed);
        LinkRenewal link = new LinkRenewal(receiver, sender, false);
        assertEquals(renewed.chain(), List.of(link.verify(proof)));
        assertEquals(0, new LinkRenewal(mint(3).certificate(), sender, false).verify(proof).length);
        assertEquals(0, new LinkRenewal(receiver, mint(1).certificate(), false).verify(proof).length);
        assertEquals(0, new LinkRenewal(receiver, sender, true).verify(proof).length);
        CertifiedKey tooLong = new CertifiedKey(renewed.key(), Collections.nCopies(11, renewed.certificate()));
        assertEquals(0, link.verify(new LinkRenewal(sender, receiver, true).prove(tooLong)).length);
        for (int length : new int[] {0, 1, 2, 60, proof.length - 1}) {
            assertEquals(0, link.verify(Arrays.copyOf(proof, length)).length);
        }
    }

    @Test
    void checksTheCertificateOfAResumedSession() throws Exception {
        Instant now = Instant.ofEpochMilli(wallMs.get());
        Minted brief = CertificateMint.issue(
                ROOT, named(3).valid(now.minus(1, ChronoUnit.HOURS), now.plus(5, ChronoUnit.MINUTES)));
        String address = listen(open(1, ROOT));
        PermissiveTls tls = new PermissiveTls(brief);
        PeerIdentity third = server(3);
        for (int visit = 0; visit < 2; visit++) {
            try (RawPeer peer = new RawPeer(address, tls, "TLSv1.3")) {
                peer.shakeHands(third, "raft");
                assertEquals(third, there.up().peer());
            }
            there.down();
        }
        assertEquals(1, tls.shownCount.get(), "the second session was resumed");
        wallMs.addAndGet(ChronoUnit.MINUTES.getDuration().toMillis() * 6);
        try (RawPeer peer = new RawPeer(address, tls, "TLSv1.3")) {
            peer.sendUntilClosed(RawPeer.frame(FrameLayout.HELLO, new Greeting(third, "raft", 77, 0).encode()));
            assertEquals(0, peer.awaitEnd(), "its greeting is not read");
        }
        assertEquals(1, tls.shownCount.get(), "the third session was resumed too");
        LinkAudit.Refusal refusal = audit.next();
        assertEquals(LinkAudit.Cause.CERTIFICATE, refusal.cause(), refusal.line());
        assertEquals("the peer's certificate has expired, or a certificate in its chain has.", refusal.sentence());
    }

    @Test
    void forgetsSessionsOfEarlierMaterial() throws Exception {
        Minted revoked = mint(3);
        TlsConfig config = CertificateMint.write(folder(1), mint(1), ROOT)
                .withRevocations(
                        CertificateMint.write(directory.resolve("none"), CertificateMint.revocationsPem(ROOT)));
        TlsCredentials mine = TlsCredentials.open(config, wallMs::get);
        String address = listen(mine);
        PermissiveTls tls = new PermissiveTls(revoked);
        try (RawPeer peer = new RawPeer(address, tls, "TLSv1.3")) {
            peer.shakeHands(server(3), "raft");
            there.up();
        }
        there.down();
        CertificateMint.write(directory.resolve("none"), CertificateMint.revocationsPem(ROOT, revoked.certificate()));
        mine.reload();
        try (RawPeer peer = new RawPeer(address, tls, "TLSv1.3")) {
            peer.sendUntilClosed(new byte[] {1});
            peer.awaitEnd();
        }
        assertEquals(2, tls.shownCount.get(), "no ticket of the earlier material opens anything");
        assertEquals("the peer's certificate has been revoked.", audit.next().sentence());
    }

    @Test
    void keepsTheOldMaterialWhenTheNewIsBad() throws Exception {
        TlsCredentials mine = open(1, ROOT);
        String address = listen(mine);
        CertificateMint.write(folder(1), CertificateMint.issue(CertificateMint.authority("next"), named(1)), ROOT);
        assertThrows(OperatingFault.class, mine::reload);
        CertificateMint.write(folder(1), mint(2), ROOT);
        OperatingFault other = assertThrows(OperatingFault.class, mine::reload);
        assertEquals(
                "the new certificate names sched://prod/eu/server/2, and until now it was sched://prod/eu/server/1.",
                other.getMessage());
        dial(2, open(2, ROOT), address);
        assertEquals(server(1), here.up().peer());
    }

    @Test
    void refusesToListenOrDialUnderAnotherName() throws Exception {
        TcpTransport liar = transport(2, open(1, ROOT));
        String message = "every peer would refuse this server's certificate; a peer would report: the peer's"
                + " certificate names sched://prod/eu/server/1, and it claims to be SERVER 2 of region eu.";
        assertEquals(
                message,
                assertThrows(OperatingFault.class, () -> liar.listen(ANY_PORT, RAFT, there))
                        .getMessage());
        assertEquals(
                message,
                assertThrows(OperatingFault.class, () -> liar.dial("127.0.0.1:1", RAFT, here))
                        .getMessage());
    }

    @Test
    void looksUpANameForEachAttempt() throws Exception {
        String address = listen(open(1, ROOT));
        String port = address.substring(address.lastIndexOf(':'));
        RecordingListener nowhere = new RecordingListener();
        transport(2, open(2, ROOT)).dial("no-such-host.invalid" + port, PeerPolicy.server(1), nowhere);
        assertTrue(nowhere.refused().contains("unknown host no-such-host.invalid"));
        assertTrue(nowhere.refused().contains("unknown host no-such-host.invalid"));
        dial(2, open(2, ROOT), "LOCALHOST" + port);
        assertEquals(server(1), here.up().peer());
    }

    /** Whatever the order of the name server's response. */
    @Test
    void triesEveryAddressOfAName() throws Exception {
        String address = listen(open(1, ROOT)); // At 127.0.0.1; nothing listens at the others.
        InetAddress nobody = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        InetAddress nobodyEither = InetAddress.getByAddress(new byte[] {127, 0, 0, 3});
        InetAddress server = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        List<InetAddress[]> responses = List.of(
                new InetAddress[] {nobody, server, nobodyEither},
                new InetAddress[] {nobodyEither, nobody, server},
                new InetAddress[] {nobody, nobodyEither, server});
        AtomicInteger requestedCount = new AtomicInteger();
        TcpLoops.Resolver resolver = host -> responses.get(requestedCount.getAndIncrement() % responses.size());
        TcpLoops.DiallerPlatform platform = new TcpLoops.DiallerPlatform(resolver, NioSocketChannel::new);
        try (TcpLoops others = new TcpLoops("many", SystemClocks.nano(), new SeededEntropy(9), halts, platform);
                TcpTransport dialler = new TcpTransport(
                        others, server(2), TcpTransportTest.quick("raft"), open(2, ROOT), LinkAudit.NONE)) {
            dialler.dial("steppe.test" + address.substring(address.lastIndexOf(':')), PeerPolicy.server(1), here);
            assertTrue(here.refused().startsWith("cannot connect to steppe.test"), "the first address");
            assertTrue(here.refused().startsWith("cannot connect to steppe.test"), "the second address");
            assertEquals(server(1), here.up().peer());
            assertEquals(3, requestedCount.get(), "asked anew for each attempt");
            there.up().close();
            here.down();
            assertEquals(server(1), here.upAtLast().peer(), "found again");
        }
    }

    @Test
    void retriesAnUnknownHostAndAuditsItOnce() throws Exception {
        TcpTransport dialler = transport(2, open(2, ROOT));
        for (String address : List.of("no/such/place:9", "127.0.0.1", "127.0.0.1:99999", "no-such-host.invalid:9")) {
            RecordingListener nowhere = new RecordingListener();
            Transport.Dialling dialling = dialler.dialPatiently(address, PeerPolicy.server(1), nowhere);
            String first = nowhere.refused();
            assertEquals(first, nowhere.refused());
            assertEquals(first, nowhere.refused());
            LinkAudit.Refusal refusal = audit.next();
            assertEquals(LinkAudit.Cause.ADDRESS, refusal.cause());
            assertEquals(address, refusal.address());
            assertTrue(first.endsWith(refusal.sentence()), first);
            assertTrue(audit.isEmpty());
            dialling.close();
        }
        dialler.close();
        dialler.dialPatiently("no/such/place:9", PeerPolicy.server(1), new RecordingListener())
                .close();
        assertTrue(audit.isEmpty());
    }

    private Path folder(int member) {
        return directory.resolve("member-" + member);
    }

    private static CertificateMint.Request named(int member) {
        return CertificateMint.request().uris("sched://prod/eu/server/" + member);
    }

    private static Minted mint(int member) {
        return CertificateMint.issue(ROOT, named(member));
    }

    private TlsCredentials open(int member, Minted... authorities) throws Exception {
        return openFrom(member, mint(member), authorities);
    }

    private TlsCredentials openFrom(int member, Minted holder, Minted... authorities) throws Exception {
        return TlsCredentials.open(CertificateMint.write(folder(member), holder, authorities), wallMs::get);
    }

    private String listen(TlsCredentials credentials) throws Exception {
        return transport(1, credentials).listen(ANY_PORT, RAFT, there).address();
    }

    private void dial(int member, TlsCredentials credentials, String address) throws Exception {
        TcpTransport transport =
                new TcpTransport(loops, server(member), TcpTransportTest.quick("raft"), credentials, LinkAudit.NONE);
        transports.add(transport);
        transport.dial(address, PeerPolicy.server(1), here);
    }

    private TcpTransport transport(int member, TlsCredentials credentials) {
        TcpTransport transport =
                new TcpTransport(loops, server(member), TcpTransportTest.quick("raft"), credentials, audit);
        transports.add(transport);
        return transport;
    }

    private static PeerIdentity server(long memberId) {
        return new PeerIdentity(7, "eu", PeerRole.SERVER, memberId, 0);
    }
}
