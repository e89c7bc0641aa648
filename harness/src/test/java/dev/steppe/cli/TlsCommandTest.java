package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of {@code steppe tls}, and what {@code config validate} finds in them. */
final class TlsCommandTest {
    private static final String SERVER = "server { enabled = true }";

    @TempDir
    private Path directory;

    @BeforeEach
    void create() {
        tls("create --servers 2 --clients 1 --host 10.0.0.1,steppe.example").endedWith(0);
    }

    private CommandRun tls(String words) {
        return CommandRun.of("tls", words.split(" ", -1), "--dir", directory);
    }

    private List<String> hosts(String holder) throws Exception {
        return CertificateAuthority.open(directory).names(holder).hosts();
    }

    private CommandRun validate(String holder, String settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve("agent.hcl"),
                """
                data_dir = "DIR/data"
                tls {
                  ca_file   = "DIR/ca.pem"
                  crl_file  = "DIR/crl.pem"
                  cert_file = "DIR/%s.pem"
                  key_file  = "DIR/%s-key.pem"
                }
                %s
                """.formatted(holder, holder, settings.replace(';', '\n')).replace("DIR", directory.toString()));
        return CommandRun.of("config", "validate", file);
    }

    @Test
    void onlyServersAreValidForTheHostsOfServers() throws Exception {
        assertTrue(hosts("global-server-2").containsAll(List.of("10.0.0.1", "steppe.example", "server.global.nomad")));
        assertEquals(List.of("localhost", "127.0.0.1", "client.global.nomad"), hosts("global-client-1"));
        assertEquals(
                List.of("1.3.6.1.5.5.7.3.2"),
                CertificateAuthority.certificateIn(directory.resolve("operator.pem"))
                        .getExtendedKeyUsage());
        tls("renew global-client-1 --host 10.0.0.1").isRefused(64, "is in the certificate of a server");
        String warnings = tls("create --clients 2 --host STEPPE.example,10.0.0.7,*.example")
                .endedWith(0)
                .err();
        assertEquals(
                2,
                warnings.lines()
                        .filter(line -> line.endsWith("so no client gets it"))
                        .count(),
                warnings);
        assertEquals(List.of("localhost", "127.0.0.1", "10.0.0.7", "client.global.nomad"), hosts("global-client-2"));
        for (String later : List.of("create --servers 3 --host 10.0.0.7", "renew global-server-1 --host 10.0.0.7")) {
            assertTrue(tls(later).endedWith(0).err().contains("global-client-2 is valid for a host of the servers"));
        }
    }

    @Test
    void renewalTakesTheHostsOfServersFromAnOldClientAndKeepsOtherNames() throws Exception {
        List<String> names = List.of("10.0.0.1", "10.0.0.7", "spiffe://company/node");
        CertificateAuthority.open(directory).issue("old", new Names("sched://steppe/global/client/7", names), 1);
        assertTrue(tls("renew --valid-for 2m").endedWith(0).err().contains("old no longer has"));
        assertEquals(names.subList(1, 3), hosts("old"));
        X509Certificate renewed = CertificateAuthority.certificateIn(directory.resolve("old.pem"));
        assertEquals(
                132_000,
                renewed.getNotAfter().getTime() - renewed.getNotBefore().getTime());
        assertEquals("", validate("global-server-1", SERVER).endedWith(0).err());
    }

    @Test
    void revokingAHolderCoversItsEarlierCertificates() throws Exception {
        Files.copy(directory.resolve("global-server-1.pem"), directory.resolve("leaked.pem"));
        Files.copy(directory.resolve("global-server-1-key.pem"), directory.resolve("leaked-key.pem"));
        tls("revoke --replaced global-server-1").isRefused(1, "renew it first");
        tls("renew global-server-1").endedWith(0);
        tls("revoke --replaced global-server-1").endedWith(0);
        validate("leaked", SERVER).isRefused(1, "has been revoked");
        validate("global-server-1", SERVER).endedWith(0);

        tls("authority add").endedWith(0);
        tls("authority add").isRefused(1, "is being replaced already");
        tls("revoke global-server-1").endedWith(0);
        validate("global-server-1", SERVER).isRefused(1, "has been revoked");
        validate("leaked", SERVER).isRefused(1, "has been revoked");
        tls("authority retire").isRefused(1, "global-client-1, global-server-2, operator would be locked out");
        assertTrue(tls("renew").endedWith(0).out().contains("global-server-1.pem is revoked"));
        tls("authority retire").endedWith(0);
        tls("authority add").endedWith(0);
        tls("renew").endedWith(0);
        tls("authority retire").endedWith(0);
        validate("global-server-1", SERVER).isRefused(1, "is not signed by an authority");
        tls("renew global-server-1").endedWith(0);
        validate("global-server-1", SERVER).endedWith(0);
    }

    @Test
    void renewalLeavesTheFilesOfAnotherAuthorityAlone(@TempDir Path other) throws Exception {
        CertificateAuthority.in(other).issue("consul", new Names("", List.of("consul")), 1);
        for (String name : List.of("consul.pem", "consul-key.pem")) {
            Files.copy(other.resolve(name), directory.resolve(name));
        }
        assertTrue(tls("renew").endedWith(0).out().contains("consul.pem is from no authority in ca.pem"));
        assertEquals(-1, Files.mismatch(other.resolve("consul-key.pem"), directory.resolve("consul-key.pem")));
    }

    @Test
    void refusesAnExpiredAuthorityBeforeItReplacesTheKey(@TempDir Path other) throws Exception {
        CertificateAuthority.in(other).addAuthority(Duration.ofSeconds(-1));
        tls("authority add --cert " + other.resolve("ca.pem") + " --key " + other.resolve("ca-key.pem"))
                .isRefused(1, "has expired");
        tls("renew").endedWith(0);
    }

    @Test
    void refusesAnAuthorityThatCannotIssue() throws Exception {
        Files.move(directory.resolve("ca-key.pem"), directory.resolve("elsewhere"));
        tls("create --servers 3").isRefused(1, "ca-key.pem does not exist");
        Files.copy(directory.resolve("operator-key.pem"), directory.resolve("ca-key.pem"));
        tls("create --servers 3").isRefused(1, "is not that of a certificate");
        Files.writeString(directory.resolve("ca.pem"), Files.readString(directory.resolve("operator.pem")));
        tls("create --servers 3").isRefused(1, "may not sign certificates");
        assertFalse(Files.exists(directory.resolve("global-server-3.pem")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            global-client-1 | server { enabled = true }                        | like sched://steppe/global/server/1
            global-server-2 | server { enabled = true }                        | like sched://steppe/global/server/1
            global-server-1 | region = "west"; server { enabled = true }       | like sched://steppe/west/server/1
            global-server-1 | client {; enabled = true; servers = ["127.0.0.1"];} | like sched://steppe/global/client/1
            operator        | server { enabled = true }                        | is not for both ends of a link
            absent          | server { enabled = true }                        | absent.pem does not exist
            global-server-1 | server {; enabled = true; rollout_watcher = "x";} | is not on the class path
            global-server-1 | bind_addr = "203.0.113.9"; server { enabled = true } | cannot listen on 203.0.113.9
            global-server-1 | ports { http = 4647 }; server { enabled = true } | is needed twice
            global-server-1 | ports { http = 4648 }; server { enabled = true } | is needed twice
            """)
    @Tag("system")
    void validateRefusesWhatAStartRefuses(String holder, String settings, String message) throws Exception {
        validate(holder, settings).isRefused(1, message);
    }

    @ParameterizedTest
    @CsvSource({"consul {; address = \"https://127.0.0.1:8501\"", "vault {; enabled = true"})
    void validateWarnsOfUnusableFilesForAnotherSystem(String block) throws Exception {
        String settings = "client {; enabled = true; servers = [\"127.0.0.1\"];};" + block
                + "; ca_file = \"DIR/ca.pem\"; cert_file = \"DIR/operator.pem\"; key_file = \"DIR/%s-key.pem\";}";
        assertEquals(
                "",
                validate("global-client-1", settings.formatted("operator"))
                        .endedWith(0)
                        .err());
        CommandRun run = validate("global-client-1", settings.formatted("ca")).endedWith(0);
        assertTrue(run.err().contains("is not that of a certificate"), run.err());
    }

    @Test
    void validateNamesEveryFaultOfTheMachineAndChangesNothing() throws Exception {
        String client = "client {; enabled = true; servers = [\"127.0.0.1\"]; %s;}";
        validate("global-client-1", client.formatted("")).endedWith(0);
        assertFalse(Files.exists(directory.resolve("data")));
        validate("global-client-1", client.formatted("host_volume \"v\" { path = \"DIR/absent\" }"))
                .isRefused(1, "the host volume");
        validate("global-client-1", client.formatted("network_interface = \"absent0\""))
                .isRefused(1, "absent0, which has no address");
        String keys = "server {; enabled = true; variables_key_file = \"DIR/operator-key.pem\";}";
        assertTrue(validate("global-server-1", keys).endedWith(0).err().contains("is no key"));

        Files.createFile(directory.resolve("data"));
        Files.setPosixFilePermissions(
                directory.resolve("global-server-1-key.pem"), PosixFilePermissions.fromString("rw-r--r--"));
        CommandRun run = validate("global-server-1", SERVER);
        run.isRefused(1, "chmod 600");
        run.isRefused(1, "is no directory");
    }
}
