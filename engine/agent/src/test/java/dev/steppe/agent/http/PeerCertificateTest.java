package dev.steppe.agent.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the open request of a caller must end, on a clock that the test advances. */
final class PeerCertificateTest {
    private static final Names SERVER = new Names("sched://steppe/global/server/1", List.of());
    private static final Names OPERATOR = new Names("", List.of("operator"));
    private static final long GRACE_MS = Duration.ofMinutes(11).toMillis();

    @TempDir
    private Path directory;

    private CertificateAuthority authority;
    private TlsCredentials credentials;
    private long nowMs;

    @BeforeEach
    void open() throws Exception {
        authority = CertificateAuthority.in(directory);
        authority.issue("server", SERVER, 30);
        assertTrue(authority.prepareList());
        nowMs = System.currentTimeMillis();
        credentials = TlsCredentials.open(
                new TlsConfig.Pem(authority.bundleFile(), authority.file("server"), authority.file("server-key"))
                        .withRevocations(authority.listFile()),
                () -> nowMs);
    }

    private X509Certificate issue(String name, Duration validity) throws Exception {
        authority.issue(name, OPERATOR, validity);
        return CertificateAuthority.certificateIn(authority.file(name));
    }

    /** Sets the clock to the last moment of the certificate if that has passed. */
    private PeerCertificate connect(X509Certificate certificate) {
        nowMs = Math.min(
                System.currentTimeMillis(),
                certificate.getNotAfter().toInstant().toEpochMilli());
        PeerCertificate peer = new PeerCertificate(credentials, new X509Certificate[] {certificate});
        assertTrue(peer.verdict().refusal().isEmpty(), peer.verdict().refusal());
        return peer;
    }

    private void assertEndsAfterGrace(PeerCertificate peer) throws Exception {
        credentials.reload();
        assertFalse(peer.mustClose());
        assertFalse(peer.verdict().refusal().isEmpty(), "it takes no new request");
        nowMs += GRACE_MS - 1;
        credentials.reload();
        assertFalse(peer.mustClose());
        nowMs++;
        assertTrue(peer.mustClose(), "a further reload does not extend the time");
    }

    @Test
    void endsElevenMinutesAfterItsAuthorityIsRetired() throws Exception {
        PeerCertificate peer = connect(issue("ann", Duration.ofDays(1)));
        authority.addAuthority(Duration.ofDays(60));
        authority.issue("server", SERVER, 30);
        authority.issue("ann", OPERATOR, 1);
        authority.retireOthers();
        assertEndsAfterGrace(peer);
    }

    @Test
    void outlivesItsCertificateDespiteEarlierRevocations() throws Exception {
        PeerCertificate peer = connect(issue("ann", Duration.ofDays(1)));
        authority.revoke(List.of(issue("bob", Duration.ofDays(1))));
        credentials.reload();
        for (int day = 0; day < 3; day++) {
            nowMs += Duration.ofDays(1).toMillis();
            assertFalse(peer.mustClose());
        }
        assertTrue(peer.verdict().refusal().contains("has expired"));
    }

    @Test
    void endsWhenItsHolderIsRevokedAfterItsCertificateHasExpired() throws Exception {
        PeerCertificate peer = connect(issue("ann", Duration.ZERO));
        nowMs += GRACE_MS;
        authority.revoke(List.of(issue("ann", Duration.ofDays(1))));
        assertEndsAfterGrace(peer);
    }
}
