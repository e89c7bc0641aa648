package dev.steppe.client.jobcheck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.hcl.Functions;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.jobspec.JobFinding.Severity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobCheckTest {
    private static final JobCheck CHECK = new JobCheck();
    private static final String EXEC = "driver = \"exec\"; config { command = \"/bin/true\" }";

    private static List<JobFinding> findings(String file) {
        JobFileReading reading = JobFileReader.read(
                "job", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE, Functions.withoutFiles());
        return CHECK.findings(assertInstanceOf(JobFileReading.Accepted.class, reading, reading.toString())
                .job());
    }

    /** Lines of a group and of its task, in which a semicolon stands for a line break. */
    private static List<JobFinding> findings(String group, String task) {
        String driver = task.contains("driver =") ? "" : EXEC;
        return findings("job \"j\" {;group \"g\" {;%s;task \"t\" {;%s;%s;};};}"
                .formatted(group, driver, task)
                .replace(';', '\n'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            INVALID     | restart.mode (RestartPolicy.Mode) is sometimes | restart { mode = "sometimes" } | ''
            INVALID     | service.check.type (Services[0].Checks[0].Type) is htpp | service {; port = "80"; check { type = "htpp" }; } | ''
            INVALID     | template.change_mode | '' | template {; destination = "a"; change_mode = "reload"; }
            INVALID     | permissions "rw" | '' | template {; destination = "a"; perms = "rw"; }
            INVALID     | lacks DestPath | '' | template { data = "a" }
            UNSUPPORTED | the volume "data", which its group | '' | volume_mount {; volume = "data"; destination = "/d"; }
            INVALID     | no signal "SIGNOPE" | '' | kill_signal = "SIGNOPE"
            INVALID     | check.command | '' | service {; check { type = "script" }; }
            UNSUPPORTED | so the check can never pass | service {; port = "web"; check { type = "tcp" }; } | ''
            UNSUPPORTED | service.connect | service {; connect {; sidecar_service {}; }; } | ''
            INVALID     | vault.change_mode (Vault.ChangeMode) is script | '' | vault { change_mode = "script" }
            INVALID     | no signal "SIGNO" | '' | vault {; change_mode = "signal"; change_signal = "SIGNO"; }
            INVALID     | only one Vault | vault { cluster = "second" } | ''
            INVALID     | vault.namespace must consist | '' | vault { namespace = "a b" }
            IGNORED     | a token has the policies of its role | vault { policies = ["web"] } | ''
            UNSUPPORTED | add a vault block | '' | template {; destination = "a"; data = "{{ secret `kv/a` }}"; }
            UNSUPPORTED | only in the network of the host | network { mode = "bridge" } | driver = "qemu"; config { image_path = "a" }
            INVALID     | the CNI argument "a" | network {; mode = "cni/n"; cni { args = { a = "b=c" } }; } | ''
            IGNORED     | no plugin runs in the mode host | network {; cni { args = { a = "b" } }; } | ''
            IGNORED     | has no effect in the mode host | network { hostname = "a" } | ''
            IGNORED     | network.hostname has no effect on them | network {; mode = "bridge"; hostname = "a"; } | ''
            IGNORED     | takes the task out | network { mode = "bridge" } | driver = "docker"; config {; image = "a"; network_mode = "host"; }
            IGNORED     | uses NOMAD_ALLOC_IP_a | network {; port "a" {}; } | env { A = "${NOMAD_ALLOC_IP_a}" }
            UNSUPPORTED | csi_plugin (CSIPluginConfig) needs CSI plugins | '' | csi_plugin {; id = "a"; type = "node"; }
            IGNORED     | which nothing maps | network {; port "a" { to = 80 }; } | ''
            IGNORED     | a plugin of Nomad | '' | driver = "exec2"
            IGNORED     | Volumes.v.MountOptions | volume "v" {; type = "host"; source = "v"; mount_options { fs_type = "a" }; } | ''
            IGNORED     | only on Linux | constraint {; attribute = "${attr.kernel.name}"; value = "windows"; } | ''
            UNSUPPORTED | no CSI | volume "v" {; type = "csi"; source = "v"; } | ''
            UNSUPPORTED | must be an absolute path | '' | driver = "exec"; config {; command = "a"; work_dir = "a"; }
            UNSUPPORTED | lacks "command" | '' | driver = "raw_exec"
            UNSUPPORTED | either "jar_path" or "class" | '' | driver = "java"
            UNSUPPORTED | nothing as root | '' | user = "root"
            UNSUPPORTED | no option "imgae" | '' | driver = "docker"; config {; image = "a:1"; imgae = "b"; }
            UNSUPPORTED | the port "http" | '' | driver = "docker"; config {; image = "a:1"; ports = ["http"]; }
            UNSUPPORTED | the template of a | '' | template {; destination = "a"; data = "{{ if }}"; }
            UNSUPPORTED | the template of a | '' | template {; destination = "a"; data = "{{ plugin `k` }}"; }
            UNSUPPORTED | leads out | '' | template { destination = "${NOMAD_ALLOC_DIR}/logs/a" }
            UNSUPPORTED | reads the variable db@other | '' | template {; destination = "a"; data = "{{ nomadVar `db@other` }}"; }
            UNSUPPORTED | cannot be fetched | '' | artifact { source = "git::file:///srv/a" }
            UNSUPPORTED | cannot be fetched | '' | artifact { source = "s3://${meta.bucket}/a" }
            NEEDS_CONSUL | so the service is not registered | service { name = "web" } | ''
            NEEDS_CONSUL | calls services, but no node | '' | template {; destination = "a"; data = "{{ services }}"; }
            UNSUPPORTED | must not have the parts | '' | template {; destination = "a"; data = "{{ key `../agent/self` }}"; }
            UNSUPPORTED | names only a datacenter | '' | template {; destination = "a"; data = "{{ nodes `a` }}"; }
            UNSUPPORTED | consul.namespace | consul { namespace = "team" } | ''
            IGNORED     | write consul or nomad | service { provider = "dns" } | ''
            IGNORED     | service.weights | service {; provider = "nomad"; weights { passing = 2 }; } | ''
            IGNORED     | uses attr.consul.connect | '' | env { A = "${attr.consul.connect}" }
            IGNORED     | cannot be used in DNS | service {; name = "a_b"; provider = "nomad"; } | ''
            IGNORED     | so the service is not registered | service {; port = "web"; provider = "nomad"; } | ''
            IGNORED     | service.kind (Services[0].Kind) has no effect | service { kind = "a" } | ''
            IGNORED     | check.address_mode | service {; port = "80"; check {; type = "tcp"; address_mode = "near"; }; } | ''
            IGNORED     | header.Connection | service {; port = "80"; check {; type = "http"; header { Connection = ["a"] }; }; } | ''
            IGNORED     | network.dns has no effect | network {; dns { servers = ["192.0.2.1"] }; } | driver = "raw_exec"; config { command = "a" }
            IGNORED     | update.stagger | update { stagger = "1s" } | ''
            IGNORED     | restart.render_templates | restart { render_templates = true } | ''
            INVALID     | (Actions[0].Command) is missing | '' | action "a" { args = ["b"] }
            INVALID     | (Actions[0].Name) must have 1 to 128 | '' | action "a b" { command = "b" }
            IGNORED     | logs.max_files | '' | logs { max_files = 0 }
            NEEDS_CONSUL | uses attr.consul.version | '' | template {; destination = "a"; data = "{{ env `attr.consul.version` }}"; }
            IGNORED     | uses attr.platform.aws.ami-id | '' | env { A = "${attr.platform.aws.ami-id}" }
            IGNORED     | uses NOMAD_PORT_htpp | '' | env { A = "${NOMAD_PORT_htpp}" }
            IGNORED     | spread (Spreads) uses attr.platform.aws.zone | spread { attribute = "${attr.platform.aws.zone}" } | ''
            IGNORED     | uses NOMAD_TOKEN | '' | env { A = "${NOMAD_TOKEN}" }
            IGNORED     | expired token in NOMAD_TOKEN_a | '' | identity {; name = "a"; env = true; ttl = "1h"; }
            IGNORED     | identity.filepath | '' | identity { filepath = "local/a" }
            INVALID     | leads out | '' | identity {; file = true; filepath = "../../a"; }
            INVALID     | (Identity.ChangeSignal) is missing | '' | identity { change_mode = "signal" }
            INVALID     | letters, digits | '' | identity { name = "a/b" }
            INVALID     | twice | '' | identity { name = "a" }; identity { name = "a" }
            INVALID     | at least 2s | '' | identity { ttl = "1s" }
            NEEDS_CONSUL | looks up services | '' | env { A = "db.service.consul" }
            IGNORED     | read their secrets | '' | driver = "exec"; config {; command = "a"; pid_mode = "host"; }
            UNSUPPORTED | driver podman has no option "work_dir" | '' | driver = "podman"; config {; image = "a:1"; work_dir = "/"; }
            UNSUPPORTED | lacks "image_path" | '' | driver = "qemu"; config { accelerator = "tcg" }
            IGNORED     | without args_allowlist | '' | driver = "qemu"; config {; image_path = "a"; args = ["-vnc", "none"]; }
            UNSUPPORTED | knows only private | volume "v" {; type = "host"; source = "v"; } | driver = "exec"; config { command = "a" }; volume_mount {; volume = "v"; destination = "/v"; propagation_mode = "host-to-task"; }
            IGNORED     | port_map has no effect | network {; port "a" {}; } | driver = "docker"; config {; image = "a"; network_mode = "host"; port_map { a = 80 }; }
            IGNORED     | only be checked on a node | '' | driver = "docker"; config {; image = "a:1"; shm_size = "${meta.shm}"; }
            """)
    void namesTheField(Severity severity, String expected, String group, String task) {
        List<JobFinding> findings = findings(group, task);
        assertTrue(
                findings.stream()
                        .anyMatch(finding ->
                                finding.severity() == severity && finding.text().contains(expected)),
                findings.stream().map(JobFinding::text).toList().toString());
        assertEquals(
                List.of(),
                findings.stream()
                        .filter(finding -> finding.severity().compareTo(severity) < 0)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            restart { attempts = 0 }; consul {} | logs { max_files = 3 }; identity {}
            '' | template {; destination = "${NOMAD_ALLOC_DIR}/a"; uid = 0; gid = 0; }; template { destination = "/local/a" }
            '' | driver = "docker"; user = "app"; config { image = "a:1" }
            '' | artifact {; source = "https://a:${meta.password}@example.com/a?key=${meta.key}"; destination = "../alloc"; }
            network {; dns { servers = ["192.0.2.1"] }; } | driver = "docker"; config { image = "localhost:5000/a" }
            network {; port "a" {}; } | driver = "docker"; config {; image = "a"; port_map { a = 80 }; logging { type = "journald" }; }
            network {; mode = "bridge"; port "a" {}; cni { args = { a = "b" } }; } | env { A = "${NOMAD_ALLOC_ADDR_a}" }
            network {; mode = "bridge"; hostname = "a"; } | driver = "docker"; config {; image = "a"; network_mode = "bridge"; }
            '' | identity { env = true }; env {; A = "${NOMAD_UNIX_ADDR}"; B = "${NOMAD_TOKEN}"; C = "/secrets/api.sock"; }
            '' | artifact { source = "git::https://example.com/${meta.a}.git" }; artifact { source = "github.com/a/${meta.b}" }
            '' | template {; destination = "a"; change_mode = "signal"; }
            '' | driver = "plugin"; config { anything = 1 }
            vault {; role = "r"; env = false; disable_file = true; } | template {; destination = "a"; data = "{{ secret `kv/a` }}"; }
            '' | driver = "docker"; config {; image = "a:1"; privileged = true; volumes = ["/etc:/etc"]; }
            '' | artifact {; source = "https://${meta.host}/${attr.cpu.arch}.zip"; options { checksum = "sha256:${meta.sum}" }; }
            '' | template {; destination = "${NOMAD_SECRETS_DIR}/a"; data = "{{ nomadVar `shared/db` }}"; }
            network {; port "a-b" {}; } | env {; A = "/usr/local/${NOMAD_PORT_a-b}"; B = "${NOMAD_MEMORY_LIMIT}"; }
            """)
    void findsNothingInWhatWorks(String group, String task) {
        assertEquals(List.of(), findings(group, task));
    }

    @Test
    void warnsOfFieldsThatNoTableKnows() {
        assertEquals(
                List.of(
                        "Colour has no effect: neither servers nor clients read it",
                        "group \"g\", task \"t\": logs.Sink (LogConfig.Sink) has no effect: neither servers nor clients read it"),
                findings("""
                        {"ID": "j", "Colour": "red", "TaskGroups": [{"Name": "g",
                          "Tasks": [{"Name": "t", "Driver": "plugin", "LogConfig": {"Sink": "syslog"}}]}]}
                        """).stream().map(JobFinding::text).toList());
    }

    private static List<JobFinding> findingsOfTask(String fields) {
        return findings("""
                {"ID": "j", "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "plugin", %s}]}]}
                """.formatted(fields));
    }

    @Test
    void boundsWhatAJobCanCost() {
        String service = "\"Services\": [{\"Name\": \"" + "s".repeat(500_000) + "\", \"Checks\": [%s{}]}]";
        List<JobFinding> findings = findingsOfTask(service.formatted("{},".repeat(9_000)));
        assertEquals(2 * JobCheck.FINDINGS_MAX + 2, findings.size());
        findings = findingsOfTask(service.formatted("{},".repeat(10_000)));
        assertTrue(
                findings.get(0).text().endsWith("may have 10000 in all"),
                findings.get(0).text());

        String template = "\"Templates\": [{\"DestPath\": \"a\", \"EmbeddedTmpl\": \"{{ %s }}\"}]";
        for (String deep : List.of(".a".repeat(200_000), "1" + "|not".repeat(200_000))) {
            assertEquals(
                    Severity.UNSUPPORTED,
                    findingsOfTask(template.formatted(deep)).get(0).severity());
        }
    }

    @Test
    void clientsCanRunTheExamples() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../../harness/examples"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".nomad.hcl")).toList()) {
                assertEquals(List.of(), findings(Files.readString(file)), file.toString());
            }
        }
    }
}
