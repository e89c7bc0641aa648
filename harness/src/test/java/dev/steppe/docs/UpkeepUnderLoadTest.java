package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.docs.SteadyRequests.Request;
import dev.steppe.endtoend.OperatorClient;
import dev.steppe.endtoend.TaskProcesses;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The upkeep of a year in some minutes, on two regions with three servers and a client each, while users go on. */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class UpkeepUnderLoadTest {
    private static final List<String> REGIONS = List.of("east", "west");

    private static final List<Agent> AGENTS = Stream.of(1, 2, 3, 11)
            .flatMap(number -> REGIONS.stream().map(region -> new Agent(region, number)))
            .toList();

    /** Certificates live two minutes, and a step may take this long. */
    private static final Duration RENEWAL_MARGIN = Duration.ofSeconds(80);

    private static final String FILES = """
            cat > common.hcl <<END
            acl { enabled = true }
            tls { ca_file = "tls/ca.pem" }
            plugin "raw_exec" { config { enabled = true } }
            END
            cat > web.nomad.hcl <<'END'
            job "web" {
              multiregion {
                region "east" {}
                region "west" {}
              }
              update { min_healthy_time = "1s" }
              group "web" {
                task "server" {
                  driver = "raw_exec"
                  config {
                    command = "sleep"
                    args    = ["10000"]
                  }
                  identity {
                    file = true
                    ttl  = "1m"
                  }
                  template {
                    destination = "local/password"
                    data        = "{{ with nomadVar \\"nomad/jobs/web\\" }}{{ .password }}{{ end }}"
                  }
                }
              }
            }
            END
            start() {
              : > $1.log
              steppe agent --config common.hcl --config $1.hcl --set name=$1 --set region=${1%%-*} \\
                --set data_dir=data/$1 --set tls.cert_file=tls/$1.pem --set tls.key_file=tls/$1-key.pem \\
                >> $1.log 2>> $1.err &
              echo $! > $1.pid
            }
            ready() { until grep -q "agent ready" $1.log; do kill -0 $(cat $1.pid) || return; sleep 0.2; done; }
            restart() { kill $(cat $1.pid); wait $(cat $1.pid); start $1; ready $1; }
            reloads() { grep -c "were read again" $1.err || true; }
            install_files() {
              declare -A before
              for file in *.pid; do before[$file]=$(reloads ${file%.pid}); kill -HUP $(cat $file); done
              for file in *.pid; do until [ $(reloads ${file%.pid}) -gt ${before[$file]} ]; do sleep 0.2; done; done
            }
            rotate_keys() {
              steppe operator keyring rotate -region $1 --now
              old=$(steppe operator variables-key rotate -region $1 | sed -n 's/^The key \\(.*\\) may go.*/\\1/p')
              steppe operator variables-key remove -region $1 $old
              if grep -qFf <(grep -v '^#' tls/variables.key) $1-server-?.key; then false; fi
            }
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private PageShell shell;

    private String secret;
    private SteadyRequests users;

    /** A server by its id, or with the number 11 the client of its region. */
    private record Agent(String region, int number) {
        boolean isServer() {
            return number <= 3;
        }

        String name() {
            return region + (isServer() ? "-server-" + number : "-client-1");
        }

        String host() {
            return "127.0.%d.%d".formatted(REGIONS.indexOf(region) + 1, number);
        }

        String file() {
            String role = isServer() ? """
                    server {
                      enabled              = true
                      id                   = %2$d
                      members              = { "1" = "%1$s1", "2" = "%1$s2", "3" = "%1$s3" }
                      variables_key_file   = "%3$s.key"
                      authoritative_region = "east"
                      heartbeat_grace      = "80s" # The restart of a client is a step too.
                      server_join { retry_join = ["127.0.1.1", "127.0.2.1"] }
                    }
                    """ : """
                    client {
                      enabled = true
                      servers = ["%1$s1", "%1$s2", "%1$s3"]
                    }
                    """;
            String network = host().substring(0, host().lastIndexOf('.') + 1);
            return "bind_addr = \"%s\"\n".formatted(host()) + role.formatted(network, number, name());
        }
    }

    @Test
    @Tag("extended")
    void noTaskRestartsAndNoRequestToALiveAgentFails() throws Exception {
        shell = new PageShell(directory);
        startRegions();
        List<ProcessHandle> tasks = TaskProcesses.in(directory.resolve("data"));
        assertEquals(2, tasks.size());
        renew();

        users = new SteadyRequests(directory.resolve("tls"), secret);
        try {
            for (Agent agent : AGENTS) {
                users.send(agent.name(), address(agent), requestsTo(agent));
            }
            upkeep();
        } finally {
            users.close();
            users.failures().forEach(System.out::println); // They may explain why a step has failed.
        }

        assertEquals(0, users.failures().size());
        assertEquals(tasks, TaskProcesses.in(directory.resolve("data")));
        for (Agent agent : AGENTS) {
            System.out.println(agent.name() + " served " + users.successCount(agent.name()) + " requests");
            assertTrue(users.successCount(agent.name()) > 100, agent.name());
        }
        // A new version needs the signing key and the variable, which the restarted servers must decrypt.
        renew();
        shell.run("sed -i s/10000/10001/ web.nomad.hcl; steppe job run web.nomad.hcl");
    }

    private void upkeep() throws Exception {
        users.awaitNewConnections();
        renew();
        String oldAuthority = Files.readString(directory.resolve("tls/ca.pem")).strip();
        shell.run("steppe tls authority add --dir tls; install_files");
        users.awaitNewConnections();
        Instant oldExpiry = expiry();
        renew();
        shell.run("steppe tls authority retire --dir tls; install_files");
        assertFalse(Files.readString(directory.resolve("tls/ca.pem")).contains(oldAuthority));

        List<String> oldSigningKeys = new ArrayList<>();
        for (String region : REGIONS) {
            renewIfDue();
            oldSigningKeys.add(call("GET", "/v1/operator/keyring/keys?region=" + region, "")
                    .at("/0/KeyID")
                    .asText());
            shell.run("rotate_keys " + region);
        }
        while (Instant.now().isBefore(oldExpiry)) {
            renewIfDue();
            users.awaitNewConnections();
        }
        for (int i = 0; i < REGIONS.size(); i++) {
            renewIfDue();
            // Without -force: the tokens of the old key have expired.
            shell.run("until steppe operator keyring remove -region %s %s; do sleep 2; done"
                    .formatted(REGIONS.get(i), oldSigningKeys.get(i)));
        }

        for (Agent agent : AGENTS) {
            renewIfDue();
            users.without(agent.name(), () -> shell.run("restart " + agent.name()));
        }
        renewIfDue();
        users.awaitNewConnections();
        for (Agent agent : AGENTS) {
            renewIfDue();
            assertEquals(200, caller(agent, secret).get("/v1/agent/health").statusCode(), agent.name());
            if (!agent.isServer()) {
                String identity = shell.run("cat $(find data/%s -name nomad_token)".formatted(agent.name()));
                String variable = caller(agent, identity.strip())
                        .get("/v1/var/nomad/jobs/web")
                        .body();
                assertTrue(variable.contains("of " + agent.region()), variable);
            }
        }
    }

    private void renewIfDue() throws Exception {
        if (Instant.now().plus(RENEWAL_MARGIN).isAfter(expiry())) {
            renew();
        }
    }

    private void renew() throws IOException {
        shell.run("steppe tls renew --dir tls --valid-for 2m; install_files");
    }

    /** When the present certificates expire. */
    private Instant expiry() throws Exception {
        try (InputStream file = Files.newInputStream(directory.resolve("tls/west-server-3.pem"))) {
            return ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file))
                    .getNotAfter()
                    .toInstant();
        }
    }

    private void startRegions() throws Exception {
        shell.run(FILES + """
                steppe tls create --dir tls --region east --servers 3 --host 127.0.1.1,127.0.1.2,127.0.1.3
                steppe tls create --dir tls --region west --servers 3 --host 127.0.2.1,127.0.2.2,127.0.2.3
                steppe tls create --dir tls --region east --servers 0 --clients 1 --host 127.0.1.11
                steppe tls create --dir tls --region west --servers 0 --clients 1 --host 127.0.2.11
                """);
        for (Agent agent : AGENTS) {
            shell.run("cat > %1$s.hcl <<END\n%2$sEND\ncp tls/variables.key %1$s.key\nstart %1$s"
                    .formatted(agent.name(), agent.file()));
        }
        secret = shell.run("""
                ready east-server-1
                export NOMAD_ADDR=https://127.0.1.1:4646 NOMAD_CACERT=tls/ca.pem
                export NOMAD_TOKEN=$(cat /proc/sys/kernel/random/uuid)
                echo $NOMAD_TOKEN |
                  steppe acl bootstrap -client-cert tls/operator.pem -client-key tls/operator-key.pem - > /dev/null
                for file in *.pid; do ready ${file%.pid}; done
                echo $NOMAD_TOKEN
                """).strip();
        for (String region : REGIONS) {
            Eventually.passes(() -> call("PUT", "/v1/var/nomad/jobs/web?region=" + region, """
                    {"Items": {"password": "of %s"}}""".formatted(region)));
        }
        shell.run("steppe job run web.nomad.hcl");
    }

    /** Reads and writes in the agent's own region and in the other, of the state and of a task's files. */
    private List<Request> requestsTo(Agent agent) throws Exception {
        List<Request> requests = new ArrayList<>();
        for (String region : REGIONS) {
            String in = "?region=" + region;
            String variable = "/v1/var/load/" + agent.name() + in;
            String allocation =
                    call("GET", "/v1/job/web/allocations" + in, "").at("/0/ID").asText();
            requests.add(Request.read("/v1/jobs" + in, "\"web\""));
            requests.add(new Request("PUT", variable, "{\"Items\": {\"at\": \"ROUND\"}}", "ROUND", ""));
            requests.add(Request.read(variable, "ROUND"));
            requests.add(new Request(
                    "GET",
                    "/v1/client/fs/cat/" + allocation + in + "&path=server/local/password",
                    "",
                    "of " + region,
                    region + "-client-1"));
        }
        return requests;
    }

    private JsonNode call(String method, String path, String body) throws Exception {
        HttpResponse<String> response = caller(AGENTS.get(0), secret).send(method, path, body);
        assertEquals(200, response.statusCode(), path + ": " + response.body());
        return new ObjectMapper().readTree(response.body());
    }

    private OperatorClient caller(Agent agent, String token) throws Exception {
        return new OperatorClient(address(agent), directory.resolve("tls"), "").withToken(token);
    }

    private String address(Agent agent) {
        return "https://" + shell.address(agent.host()) + ":4646";
    }
}
