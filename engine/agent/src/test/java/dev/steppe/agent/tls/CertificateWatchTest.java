package dev.steppe.agent.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateWatchTest {
    private static final Names SERVER = new Names("sched://steppe/global/server/1", List.of());

    @TempDir
    private Path directory;

    private CertificateAuthority authority;
    private CertificateWatch watch;
    private long nowMs;

    @BeforeEach
    void open() throws Exception {
        authority = CertificateAuthority.in(directory);
        authority.issue("own", SERVER, 365);
        TlsConfig files =
                new TlsConfig.Pem(authority.bundleFile(), authority.file("own"), directory.resolve("own-key.pem"));
        nowMs = System.currentTimeMillis();
        watch = new CertificateWatch(List.of(TlsCredentials.open(files, () -> nowMs)), () -> nowMs);
    }

    /** The severity and the first three words of each problem after a further {@code time}. */
    private List<String> after(Duration time) {
        nowMs += time.toMillis();
        return watch.problems().stream()
                .map(problem -> problem.severity().label() + " "
                        + String.join(
                                " ", List.of(problem.message().split(" ", -1)).subList(0, 3)))
                .toList();
    }

    @Test
    void warnsBeforeTheOwnCertificateEndsAndFailsAfterwards() {
        assertEquals(List.of(), after(Duration.ofDays(334)));
        assertEquals(List.of("warning the certificate in"), after(Duration.ofDays(2)));
        assertEquals(List.of("failure the certificate in"), after(Duration.ofDays(30)));
    }

    @Test
    void anEndedAuthorityIsAFailureOnlyAboveTheOwnCertificate() throws Exception {
        authority.addAuthority(Duration.ofDays(3));
        watch.reload(Optional.of(authority.listFile()));
        assertEquals(
                List.of("warning the authority CN=steppe", "warning the revocation list"), after(Duration.ofDays(4)));
        after(Duration.ofDays(-4));
        authority.issue("own", SERVER, 365);
        watch.reload(Optional.empty());
        assertEquals(List.of("failure the authority CN=steppe"), after(Duration.ofDays(4)));
    }

    @Test
    void namesAFailedReloadUntilOneSucceeds() throws Exception {
        assertThrows(OperatingFault.class, () -> watch.reload(Optional.of(authority.file("own"))));
        assertEquals(List.of("warning the last reload"), after(Duration.ZERO));
        watch.reload(Optional.empty());
        assertEquals(List.of(), after(Duration.ZERO));
    }

    @Test
    void namesAPeerOnlyWhileItKeepsFailing() {
        watch.onLinkFailure("127.0.0.2:4001", "expired");
        watch.onLinkFailure("127.0.0.2:4002", "expired");
        assertEquals(List.of(), after(Duration.ofSeconds(3)));
        watch.onLinkFailure("127.0.0.2:4003", "expired");
        assertEquals(List.of("warning TLS with 127.0.0.2"), after(Duration.ZERO));
        assertEquals(List.of(), after(Duration.ofMinutes(1)));
    }
}
