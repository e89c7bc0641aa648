package dev.steppe.agent.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateAuthorityTest {
    private static final String URI = "sched://steppe/global/server/1";

    @TempDir
    private Path directory;

    private TlsCredentials open(String authority, String holder) throws OperatingFault {
        return TlsCredentials.open(
                new TlsConfig.Pem(
                        directory.resolve(authority + "/ca.pem"),
                        directory.resolve("one/" + holder + ".pem"),
                        directory.resolve("one/" + holder + "-key.pem")),
                System::currentTimeMillis);
    }

    @Test
    void certificatesConvinceMembersOfTheSameClusterOnly() throws Exception {
        Path path = directory.resolve("one");
        CertificateAuthority.in(path).issue("server", new Names(URI, List.of("localhost", "127.0.0.1")), 30);
        CertificateAuthority again = CertificateAuthority.in(path);
        again.issue("later", new Names(URI, List.of()), 30);
        again.issue("operator", new Names("", List.of("operator")), 30);
        CertificateAuthority.in(directory.resolve("two"));
        assertEquals(URI, open("one", "server").current().ownName().uri());
        assertEquals(URI, open("one", "later").current().ownName().uri());
        assertThrows(OperatingFault.class, () -> open("one", "operator"));
        assertThrows(OperatingFault.class, () -> open("two", "server"));
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(path.resolve("server-key.pem"))));
    }
}
