package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tls.PemFile;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents and commands with the files that the real {@code openssl} and Vault write. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class CompanyAuthorityTest {
    private static final String MEMBER = "sched://steppe/global/server/1";
    private static final String EC = "ecparam -name prime256v1 -genkey";
    /** Makes NAME.pem and NAME-key.pem. Arguments: name, issuer, command for the key, extensions. */
    private static final String FUNCTIONS = """
            set -e; umask 077
            issue() {
              openssl $3 > $1-key.pem
              [ $1 = $2 ] && by="-signkey $1-key.pem" || by="-CA $2.pem -CAkey $2-key.pem -CAcreateserial"
              printf "$4" > extensions
              openssl req -new -key $1-key.pem -subj "/O=Company/CN=$1" | openssl x509 -req -days 9 $by -extfile extensions -text > $1.pem
            }
            authority='basicConstraints=critical,CA:TRUE\\nsubjectKeyIdentifier=0102030405\\n'
            """;

    @TempDir
    private Path directory;

    private void shell(String script) throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(place -> Files.exists(Path.of(place, "openssl"))),
                "put openssl on the PATH to run this test");
        Process process = new ProcessBuilder("sh", "-c", FUNCTIONS + script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    private void write(String name, String content) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), content), PosixFilePermissions.fromString("rw-------"));
    }

    /** {@code agent.pem} has the key and the chain. */
    private AgentProcess start(LocalAgents agents) throws Exception {
        AgentProcess agent =
                agents.start("server", """
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                tls {
                  ca_file   = "DIR/ca.pem"
                  crl_file  = "DIR/crl.pem"
                  cert_file = "DIR/agent.pem"
                  key_file  = "DIR/agent.pem"
                }
                """.formatted(LocalAgents.firstOf(2)).replace("DIR", directory.toString()));
        Eventually.holds("the agent is ready", agent::isReady);
        return agent;
    }

    private CommandRun status(AgentProcess agent, String holder, Object... options) {
        Path own = directory.resolve(holder + ".pem");
        return CommandRun.of(
                "job", "status", "--address", agent.address(), "-client-cert", own, "-client-key", own, options);
    }

    private List<Object> named(String name) {
        return List.of("-ca-cert", directory.resolve("ca.pem"), "-tls-server-name", name);
    }

    @Test
    @Tag("extended")
    void agentAndCommandReadEveryFormOfOpenssl() throws Exception {
        shell("issue root root '%s' $authority; issue between root 'genrsa 2048' $authority; : > crl.pem"
                .formatted(EC));
        String issue = """
                issue leaf between '%1$s' 'extendedKeyUsage=serverAuth,clientAuth\\nsubjectAltName=%2$s'
                issue person between '%1$s' 'subjectAltName=email:ann@company.example'
                issue workload between '%1$s' 'subjectAltName=URI:spiffe://company/web'
                cat root.pem > ca.pem
                { printf '\\357\\273\\277'; cat root.pem leaf-key.pem between.pem leaf.pem | sed 's/$/\\r/'; } > agent.pem
                cat between.pem person.pem person-key.pem > operator.pem
                cat between.pem workload.pem workload-key.pem > other.pem
                """;
        String names = "URI:spiffe://company/steppe,DNS:*.steppe.example,URI:" + MEMBER;
        shell(issue.formatted(EC, names));
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess agent = start(agents);
            status(agent, "operator", named("a.steppe.example")).endedWith(0);
            for (String key : List.of("genrsa -traditional 2048", "genrsa 2048", "genpkey -algorithm ed25519")) {
                shell(issue.formatted(key, names));
                agent.renewCertificates();
                status(agent, "operator", named("a.steppe.example")).endedWith(0);
            }
            status(agent, "agent", named("a.steppe.example")).endedWith(0);
            status(agent, "other", named("a.steppe.example")).isRefused(1, "an operator's certificate has no URI");
            status(agent, "operator", named("a.b.steppe.example")).isRefused(1, "does not name a.b.steppe.example");
            status(agent, "operator", "-ca-cert", directory.resolve("ca.pem")).isRefused(1, "--tls-server-name");
            status(agent, "operator", "-tls-server-name", "a.steppe.example").isRefused(1, "--ca-cert");
            status(agent, "operator", "-tls-skip-verify").endedWith(0);
            shell("mkdir trusted; cp ca.pem extensions trusted");
            status(agent, "operator", "-ca-path", directory.resolve("trusted"), "-tls-server-name", "a.steppe.example")
                    .endedWith(0);
            for (String form : List.of("", "-traditional")) {
                shell("openssl pkey -in between-key.pem -aes128 -passout pass:word %s | cat - between.pem > locked.pem"
                        .formatted(form));
                status(agent, "locked", "-tls-skip-verify").isRefused(1, "is encrypted: decrypt it");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {EC, "genrsa -traditional 2048", "genpkey -algorithm ed25519"})
    void opensslVerifiesWhatIsIssuedAndRevokedUnderAnIntermediate(String key) throws Exception {
        shell("""
                issue root root '%s' $authority; issue ca root '%s' $authority
                cat root.pem ca.pem > both; mv both ca.pem
                """.formatted(EC, key));
        CommandRun.of("tls", "create", "--dir", directory, "--servers", 2).endedWith(0);
        CommandRun.of("tls", "revoke", "--dir", directory, "global-server-2").endedWith(0);
        shell("""
                verify() { openssl verify -CAfile root.pem -untrusted $1.pem -crl_check -CRLfile crl.pem -purpose $2 $1.pem 2>&1; }
                verify global-server-1 sslserver
                verify operator sslclient
                verify operator sslserver | grep 'purpose'
                verify global-server-2 sslserver | grep 'certificate revoked'
                """);
    }

    @Test
    void trustsNoRootOfAnAddedAuthorityAndRetiresTheSiblingOfOne() throws Exception {
        shell("""
                issue root root '%1$s' $authority; issue first root '%1$s' $authority; issue next root '%1$s' $authority
                cat root.pem next.pem > chain; mkdir own company
                cat root.pem first.pem > company/ca.pem; cp first-key.pem company/ca-key.pem
                """.formatted(EC));
        for (String name : List.of("own", "company")) {
            Path tls = directory.resolve(name);
            Path key = directory.resolve("next-key.pem");
            CommandRun.of("tls", "create", "--dir", tls, "--servers", 1).endedWith(0);
            int before = PemFile.read(tls.resolve("ca.pem")).certificates().size();
            CommandRun.of("tls", "authority", "add", "--dir", tls, "--cert", directory.resolve("chain"), "--key", key)
                    .endedWith(0);
            assertEquals(
                    before + 1,
                    PemFile.read(tls.resolve("ca.pem")).certificates().size());
            CommandRun.of("tls", "renew", "--dir", tls).endedWith(0);
            CommandRun.of("tls", "authority", "retire", "--dir", tls).endedWith(0);
            assertEquals(
                    PemFile.read(directory.resolve("next.pem")).certificates(),
                    PemFile.read(tls.resolve("ca.pem")).certificates());
        }
    }

    @Test
    void refusesToIssueANameThatTheAuthorityMayNotVouchFor() throws Exception {
        shell("issue ca ca '%s' \"${authority}nameConstraints=permitted;DNS:company.example\"".formatted(EC));
        CommandRun.of("tls", "create", "--dir", directory, "--servers", 1).isRefused(1, "name constraints");
    }

    @Test
    void agentUsesTheCertificatesAndRevocationsOfVault() throws Exception {
        try (VaultServer vault = new VaultServer(directory.resolve("vault"));
                LocalAgents agents = new LocalAgents(directory)) {
            vault.write("sys/mounts/root", "{'type': 'pki'}");
            vault.write("sys/mounts/pki", "{'type': 'pki'}");
            JsonNode root = vault.write("root/root/generate/internal", "{'common_name': 'root', 'ttl': '700h'}");
            write("ca.pem", root.at("/data/certificate").asText());
            JsonNode request = vault.write("pki/intermediate/generate/internal", "{'common_name': 'between'}");
            JsonNode signed = vault.write(
                    "root/root/sign-intermediate",
                    "{'csr': %s, 'ttl': '600h', 'format': 'pem_bundle'}".formatted(request.at("/data/csr")));
            vault.write("pki/intermediate/set-signed", "{'certificate': %s}".formatted(signed.at("/data/certificate")));
            write("crl.pem", "");
            AgentProcess agent = null;
            String serial = "";
            for (String type : List.of("rsa", "ec", "ed25519")) {
                vault.write(
                        "pki/roles/any",
                        "{'allow_any_name': true, 'allowed_uri_sans': '*', 'ttl': '9h', 'key_type': '%s'}"
                                .formatted(type));
                issue(
                        vault,
                        "agent",
                        "'common_name': 'server.global.nomad', 'uri_sans': 'spiffe://a/b," + MEMBER + "'");
                serial = issue(vault, "operator", "'common_name': 'ann'");
                agent = agent == null ? start(agents) : agent;
                agent.renewCertificates();
                status(agent, "operator", named("server.global.nomad")).endedWith(0);
            }
            vault.write("pki/revoke", "{'serial_number': '" + serial + "'}");
            write("crl.pem", vault.read("pki/cert/crl").at("/data/certificate").asText());
            agent.renewCertificates();
            assertTrue(status(agent, "operator", named("server.global.nomad")).exitCode() != 0);
            status(agent, "agent", named("server.global.nomad")).endedWith(0);
        }
    }

    /** Returns the serial number. */
    private String issue(VaultServer vault, String holder, String fields) throws Exception {
        JsonNode issued = vault.write("pki/issue/any", "{'format': 'pem_bundle', " + fields + "}");
        write(holder + ".pem", issued.at("/data/certificate").asText());
        return issued.at("/data/serial_number").asText();
    }
}
