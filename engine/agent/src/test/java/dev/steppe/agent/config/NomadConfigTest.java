package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.ClientSettings;
import dev.steppe.client.DiskConfig;
import dev.steppe.client.artifact.ArtifactLimits;
import dev.steppe.client.fingerprint.MachineConfig;
import dev.steppe.ip.TestMachine;
import dev.steppe.model.node.Equipment.PortRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configurations that were written for Nomad's agent. */
final class NomadConfigTest {
    private static final String BOTH = "data_dir = \"d\"\nserver { enabled = true }\nclient { enabled = true }\n";
    private static final String TLS = "tls {\n ca_file = \"ca\"\n cert_file = \"c\"\n key_file = \"k\"\n}\n";

    @TempDir
    private Path directory;

    private Reading read(String content) throws OperatingFault, IOException {
        Files.writeString(directory.resolve("a.hcl"), content);
        return AgentConfigReader.read(List.of(directory), Map.of(), Map.of(), TestMachine.ADDRESSES);
    }

    private AgentConfig.Client client(String content) throws OperatingFault, IOException {
        return Objects.requireNonNull(read(content).config().client());
    }

    private void assertRefused(String message, String content) {
        String text = String.valueOf(
                assertThrows(OperatingFault.class, () -> read(content)).getMessage());
        assertTrue(text.contains(message), text);
        assertEquals(1, text.lines().count(), text);
    }

    @Test
    void honoursTheUiBlockAndWarnsOfItsOtherSettings() throws Exception {
        Reading reading = read(BOTH + """
                ui {
                  show_cli_hints = true
                  label {
                    text       = "staging"
                    text_color = "white"
                  }
                  content_security_policy { img_src = ["*"] }
                  consul { ui_url = "https://consul.example.org/ui" }
                }
                """);
        assertEquals(new UiConfig(true, true, "staging"), reading.config().ui());
        assertEquals(3, reading.warnings().size(), reading.warnings().toString());
        assertEquals(
                new UiConfig(false, false, ""),
                read(BOTH + "ui {\n enabled = false\n show_cli_hints = true\n}")
                        .config()
                        .ui());
    }

    @Test
    void warnsOnceOfEachHarmlessSetting() throws Exception {
        Reading reading = read(BOTH + """
                disable_update_check = true
                consul { address = "127.0.0.1:8500" }
                consul { name = "other" }
                acl { token_ttl = "30s" }
                server { encrypt = "secret" }
                plugin "exec" { config { no_pivot_root = true } }
                plugin "nomad-device-nvidia" { config { enabled = true } }
                """);
        List<String> places = reading.warnings().stream()
                .map(warning -> warning.substring(warning.indexOf("a.hcl"), warning.indexOf(" is ignored")))
                .sorted()
                .toList();
        assertEquals(
                List.of(
                        "a.hcl:10: plugin.nomad-device-nvidia",
                        "a.hcl:4: disable_update_check",
                        "a.hcl:6: consul",
                        "a.hcl:7: acl.token_ttl",
                        "a.hcl:8: server.encrypt",
                        "a.hcl:9: plugin.exec.config has no_pivot_root, which"),
                places);
        assertEquals(List.of(), read(BOTH).warnings());
    }

    @Test
    void refusesMisspeltSettingsAlsoInIgnoredBlocks() {
        assertRefused("did you mean telemetry?", BOTH + "telemetri {}");
        assertRefused("did you mean prometheus_metrics?", BOTH + "telemetry { promethus_metrics = true }");
        assertRefused("did you mean network_interface?", BOTH + "client { network_interfase = \"lo\" }");
        assertRefused("did you mean docker?", BOTH + "plugin \"dokcer\" {}");
        assertRefused("did you mean gc.image?", BOTH + "plugin \"docker\" { config { gc { imag = true } } }");
    }

    @Test
    void refusesProtectionsThatWouldBeMissing() {
        assertRefused(
                "acl.token_min_expiration_ttl must not be above", BOTH + "acl { token_min_expiration_ttl = \"25h\" }");
        assertRefused("keyring.awskms cannot be honoured", BOTH + "keyring \"awskms\" { region = \"r\" }");
        assertRefused("tls.rpc is true, but tls needs ca_file", BOTH + "tls { rpc = true }");
        assertRefused("has user.denylist", BOTH + "client { options = { \"user.denylist\" = \"root,admin\" } }");
    }

    @Test
    void refusesAServerThatExpectsToDiscoverOthers() throws Exception {
        String joining = BOTH + "server { server_join { retry_join = [\"127.0.0.2\"] } }\n";
        assertRefused("retry_join cannot be honoured: servers do not discover each other", joining);
        assertRefused("is 3, but servers do not discover each other", BOTH + "server { bootstrap_expect = 3 }");
    }

    @Test
    void joinsOtherRegionsOnceItKnowsItsOwn() throws Exception {
        var result = read(BOTH + """
                server {
                  bootstrap_expect = 1
                  server_join { retry_join = ["127.0.0.2", "127.0.0.3:5648", "provider=aws tag_key=nomad"] }
                }
                """);
        assertEquals(
                "[127.0.0.2:4648, 127.0.0.3:5648]",
                Objects.requireNonNull(result.config().server()).joinAddresses().toString());
        assertEquals(1, result.warnings().size());
    }

    @Test
    void readsHowJoinsAreRetried() throws Exception {
        var result = read(BOTH + """
                server {
                  retry_interval = "5s"
                  retry_max      = 9
                  server_join { retry_max = 4 }
                }
                client {
                  server_join {
                    retry_join = ["127.0.0.2"]
                    retry_max  = 3
                  }
                }
                """);
        assertEquals(
                new RetryConfig(5_000, 4),
                Objects.requireNonNull(result.config().server()).joinRetries());
        assertEquals(90_000, Objects.requireNonNull(result.config().client()).joinTimeoutMs());
        assertEquals(List.of(), result.warnings());
        assertRefused("retry_interval must be between 1ms and 24h", BOTH + "server { retry_interval = \"0s\" }");
    }

    @Test
    void honoursTheSettingsOfAClientUnderNomadsNames() throws Exception {
        Files.writeString(directory.resolve("b.json"), "{\"client\": {\"meta\": {\"rack\": \"r1\"}}}");
        AgentConfig.Client client = client("""
                data_dir = "d"
                client {
                  enabled = true
                  server_join { retry_join = ["127.0.0.2", "::1", "127.0.0.3:5000"] }
                  meta { owner = "ops" }
                  options = { "driver.raw_exec.enable" = "1", "driver.denylist" = "java, docker" }
                  reserved {
                    reserved_ports = "22,8500-8600"
                    cores = "0-1"
                  }
                  max_kill_timeout = "2m"
                  cpu_total_compute = 9000
                  network_interface = "{{ GetPrivateInterfaces | attr \\"name\\" }}"
                }
                """);
        assertEquals(
                "[127.0.0.2:4647, [::1]:4647, 127.0.0.3:5000]", client.servers().toString());
        assertEquals(Map.of("owner", "ops", "rack", "r1"), client.meta());
        assertEquals(Map.of("raw_exec", Map.of("enabled", "true")), client.drivers());
        assertEquals(
                List.of(new PortRange(22, 22), new PortRange(8_500, 8_600)),
                client.ports().reserved());
        assertEquals(Set.of("docker", "java"), client.settings().disabledDrivers());
        assertEquals(120_000, client.settings().killTimeoutMaxMs());
        MachineConfig machine = client.settings().machine();
        assertEquals(List.of(0, 1), machine.cores().reserved());
        assertEquals(9_000, machine.totals().cpuMhz());
        assertEquals("eth1", machine.networks().device());
    }

    @Test
    void givesAClientItsAmountsAndWarnsOfAMisspeltKey() throws Exception {
        String amounts = BOTH + "client { amounts { mbit = 1000 } }\n";
        Reading reading = read(amounts + "client { meta { steppe_amounts_iops = 5 } }");
        assertEquals(
                Map.of("steppe_amount_mbit", "1000", "steppe_amounts_iops", "5"),
                Objects.requireNonNull(reading.config().client()).meta());
        assertTrue(
                reading.warnings().toString().contains("did you mean steppe_amount_iops?"),
                reading.warnings()::toString);
        assertRefused("client.amounts has an invalid mbit: write a whole", BOTH + "client { amounts { mbit = 1.5 } }");
        assertRefused(
                "client.amounts contradicts steppe_amount_mbit",
                amounts + "client { meta { steppe_amount_mbit = 9 } }");
    }

    @Test
    void readsTheFormsOfTheFirstVersionOfHcl() throws Exception {
        Files.writeString(directory.resolve("b.json"), """
                {"client": [{"host_network": [{"inner": [{"cidr": "10.0.0.0/8"}]}]}]}
                """);
        AgentConfig.Client client = client(BOTH + "client { meta { connect.image = \"envoy\" } }");
        assertEquals(Map.of("connect.image", "envoy"), client.meta());
        assertEquals(
                Set.of("inner"),
                client.settings().machine().networks().hostNetworks().keySet());
    }

    @Test
    void listensAndAdvertisesWhereTemplatesSay() throws Exception {
        AgentConfig config = read(TLS + """
                data_dir = "d"
                bind_addr = "{{ GetPrivateIP }}"
                addresses { http = "::" }
                advertise { rpc = "{{ GetInterfaceIP `eth0` }}:5647" }
                server { enabled = true }
                """).config();
        AgentConfig.Server server = Objects.requireNonNull(config.server());
        assertEquals("[::]:4646", config.http().toString());
        assertEquals("10.0.1.5:4647", server.listening().log().toString());
        assertEquals("{1=203.0.113.7:5647}", server.members().toString());
        String client = "data_dir = \"d\"\nbind_addr = \"0.0.0.0\"\nclient {\n enabled = true\n servers = [\"s\"]\n}\n";
        assertEquals(
                "10.0.1.5:4646", read(TLS + client).config().advertisedHttp().toString());
    }

    @Test
    void readsTheLimitsOfTheDiskAndOfArtifacts() throws Exception {
        ClientSettings settings = client(BOTH + """
                client {
                  gc_interval             = "5s"
                  gc_disk_usage_threshold = 92.5
                  gc_max_allocs           = 7
                  artifact {
                    http_max_size             = "2 MB"
                    decompression_size_limit  = "1.5KiB"
                    git_timeout               = "0"
                    set_environment_variables = "A, B"
                  }
                }
                """).settings();
        assertEquals(new DiskConfig(5_000, 92.5, 70, 7, 2, 60_000), settings.disk());
        assertEquals(new ArtifactLimits(0, 2_000_000, 0, 1_536, 1_000_000, List.of("A", "B")), settings.artifacts());
        assertRefused("must be a percentage", BOTH + "client { gc_inode_usage_threshold = 101 }");
        assertRefused("must be a size", BOTH + "client { artifact { http_max_size = \"much\" } }");
    }

    @Test
    void takesZeroForNoLimitPerClient() throws Exception {
        AgentConfig.Limits limits =
                read(BOTH + "limits { http_max_conns_per_client = 0 }").config().limits();
        assertTrue(limits.httpPerAddressMax() >= limits.httpMax(), limits.toString());
    }

    @Test
    void namesNothingButTheSyntaxOfAMalformedFile() {
        assertRefused("a.hcl: ", BOTH + "client {");
    }

    @Test
    void opensNoAddressWithoutTls() {
        assertRefused("addresses.http must be a loopback address", BOTH + "addresses { http = \"10.0.1.5\" }");
        assertRefused("need a tls section", BOTH + "advertise { rpc = \"{{ GetPrivateIP }}\" }");
    }

    @Test
    void refusesHostNetworksThatCannotBeMeant() {
        assertRefused("write a network such as", BOTH + "client { host_network \"a\" { cidr = \"10.0.0.0\" } }");
        assertRefused("needs a cidr or an interface", BOTH + "client { host_network \"a\" {} }");
        assertRefused("write numbers such as", BOTH + "client { reserved { reserved_ports = \"22-\" } }");
    }
}
