package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AgentConfigReaderTest {
    private static final String SERVER = """
            data_dir = "/var/lib/steppe"
            server {
              enabled = true
              id = 2
              members = { "1" = "127.0.0.1:5000", "2" = "127.0.0.1:5010", "3" = "127.0.0.1:5020" }
            }
            """;

    @TempDir
    private Path directory;

    private Reading read(String content, Map<String, String> environment, Map<String, String> options)
            throws OperatingFault, IOException {
        Path file = Files.writeString(directory.resolve("a.hcl"), content);
        return AgentConfigReader.read(List.of(file), environment, options);
    }

    private void assertRefused(String message, String content) {
        OperatingFault fault = assertThrows(OperatingFault.class, () -> read(content, Map.of(), Map.of()));
        String text = String.valueOf(fault.getMessage());
        assertTrue(text.contains(message), text);
    }

    @Test
    void readsJsonByTheRulesOfJson() throws Exception {
        String content = """
                {"data_dir": "\\/var\\/lib", "name": "\\ud83d\\ude42 ${a} %{b}", // a comment
                 "server": {"enabled": true},}
                """;
        AgentConfig config = read(content, Map.of(), Map.of()).config();
        assertEquals("🙂 ${a} %{b}", config.name());
        assertRefused("has no setting nmae", "{\"nmae\": \"a\"}");
        assertRefused("The file is not JSON", "{\"name\": \"a\" \"b\"}");
    }

    @Test
    void refusesOptionsThatADriverDoesNotHave() throws Exception {
        String docker = SERVER + "plugin \"docker\" { config { %s } }";
        read(docker.formatted("endpoint = \"unix:///run/engine.sock\""), Map.of(), Map.of());
        assertRefused("has no option allow_privilegd", docker.formatted("allow_privilegd = true"));
        assertRefused("it must be true or false", docker.formatted("allow_privileged = \"yes\""));
        assertRefused("it must be a Unix socket", docker.formatted("endpoint = \"tcp://127.0.0.1:2375\""));
        assertRefused("has no option no_pivot", SERVER + "plugin \"exec\" { config { no_pivot = true } }");
    }

    @Test
    void optionsWinOverTheEnvironmentAndThatOverFiles() throws Exception {
        String content = SERVER + "region = \"file\"\ndatacenter = \"file\"\nname = \"file\"\n";
        Map<String, String> environment = Map.of("STEPPE_REGION", "env", "STEPPE_DATACENTER", "env");
        Reading reading = read(content, environment, Map.of("region", "option", "ports.http", "4700"));
        assertEquals("option", reading.config().region());
        assertEquals("env", reading.config().datacenter());
        assertEquals("file", reading.config().name());
        assertEquals(4700, reading.config().http().port());
        Map<String, String> sources = new java.util.TreeMap<>();
        reading.settings().forEach(setting -> sources.put(setting.path(), setting.source()));
        assertEquals("--set region", sources.get("region"));
        assertEquals("STEPPE_DATACENTER", sources.get("datacenter"));
        assertEquals(directory.resolve("a.hcl") + ":9", sources.get("name"));
        assertEquals("default", sources.get("bind_addr"));
    }

    @Test
    void takesAsManyPlannersAsALoadTestUnlessToldOtherwise() throws Exception {
        assertEquals(ServerDefaults.planners(), server(Map.of()).plannerCount());
        assertEquals(5, server(Map.of("server.num_schedulers", "5")).plannerCount());
        for (int count : List.of(0, 65)) {
            assertRefused("num_schedulers", SERVER.replace("id = 2", "id = 2\nnum_schedulers = " + count));
        }
    }

    @Test
    void aNonVotingServerJoinsPlansNothingAndIsTheOnlyServerOfItsOwnClient() throws Exception {
        String content = """
                data_dir = "data"
                server {
                  enabled           = true
                  id                = 2
                  non_voting_server = true
                  num_schedulers    = 0
                  members           = { "1" = "127.0.0.1:5000", "2" = "127.0.0.1:6000" }
                }
                client { enabled = true }
                """;
        Reading reading = read(content, Map.of(), Map.of());
        AgentConfig.Server server = Objects.requireNonNull(reading.config().server());

        assertTrue(server.isNonVoting() && server.isJoining());
        assertEquals(List.of(), reading.warnings());
        assertEquals(
                List.of(new HostAddress("127.0.0.1", 6_000)),
                Objects.requireNonNull(reading.config().client()).servers());
        String warnings = read(content.replace("= 0", "= 2"), Map.of(), Map.of())
                .warnings()
                .toString();
        assertTrue(warnings.contains("a non-voting server plans nothing"), warnings);
        assertRefused("names those of the region and itself", content.replace("\"1\" = \"127.0.0.1:5000\", ", ""));
    }

    @Test
    void readsWhenJobsReserveNodes() throws Exception {
        assertNull(server(Map.of()).queue().reservation());
        assertEquals(
                new ReservationConfig(600_000, true),
                Objects.requireNonNull(read(reserving("10m"), Map.of(), Map.of())
                                .config()
                                .server())
                        .queue()
                        .reservation());
        assertRefused("after", reserving("soon"));
    }

    @Test
    void takesWhatABlockOfTheQueueOmitsFromANewRegion() throws Exception {
        assertNull(server(Map.of()).queue().policy());
        String content = SERVER.replace(
                "id = 2", "id = 2\nreservation { by_priority = false }\nqueue_policy { small_first = \"2h\" }");
        AgentConfig.Server server = Objects.requireNonNull(
                read(content, Map.of(), Map.of()).config().server());
        assertEquals(
                new ReservationConfig(ReservationConfig.DEFAULT.afterMs(), false),
                server.queue().reservation());
        assertEquals(
                QueuePolicy.DEFAULT.toBuilder().smallFirst(Duration.ofHours(2)).build(),
                server.queue().policy());
        assertRefused("small_first", content.replace("2h", "9000h"));
    }

    @Test
    void readsTheTimeLimitsOfTheRegion() throws Exception {
        assertNull(server(Map.of()).queue().timeLimits());
        String content = SERVER.replace("id = 2", "id = 2\ntime_limits {\ndefault = \"2h\"\nmax = \"3h\"\n}");
        AgentConfig.Server server = Objects.requireNonNull(
                read(content, Map.of(), Map.of()).config().server());
        assertEquals(
                TimeLimitPolicy.ofMillis(7_200_000, 10_800_000), server.queue().timeLimits());
        assertRefused("must not be above max", content.replace("2h", "4h"));
    }

    private static String reserving(String after) {
        return SERVER.replace("id = 2", "id = 2\nreservation { after = \"" + after + "\" }");
    }

    private AgentConfig.Server server(Map<String, String> options) throws OperatingFault, IOException {
        return Objects.requireNonNull(read(SERVER, Map.of(), options).config().server());
    }

    @Test
    void laterFilesOfADirectoryWinAndMayBeJson() throws Exception {
        Files.writeString(directory.resolve("1.hcl"), SERVER + "region = \"first\"\n");
        Files.writeString(directory.resolve("2.json"), "{\"region\": \"second\", \"server\": {\"id\": 3}}");
        AgentConfig config =
                AgentConfigReader.read(List.of(directory), Map.of(), Map.of()).config();
        assertEquals("second", config.region());
        AgentConfig.Server server = config.server();
        assertNotNull(server);
        assertEquals(3, server.id());
        assertEquals("127.0.0.1:5020", server.listening().log().toString());
        assertEquals("127.0.0.1:5021", server.listening().requests().toString());
    }

    @Test
    void namesUnknownSettingsWithTheirPlaceAndTheNearestOne() {
        assertRefused(
                "a.hcl: server has no setting bootstrap_expekt; did you mean bootstrap_expect? (line 2, column 3)",
                "server {\n  bootstrap_expekt = 3\n}\n");
        OperatingFault fault =
                assertThrows(OperatingFault.class, () -> read(SERVER, Map.of(), Map.of("port.http", "1")));
        assertEquals(
                "--set port.http: there is no such setting; did you mean ports.http?",
                String.valueOf(fault.getMessage()));
    }

    @Test
    void leavesThisMachineOnlyWithTls() throws Exception {
        assertRefused("bind_addr must be a loopback address", SERVER + "bind_addr = \"10.0.0.1\"\n");
        assertRefused(
                "connections beyond this machine need a tls section", SERVER.replace("127.0.0.1:5000", "10.0.0.1"));
        assertRefused(
                "connections beyond this machine need a tls section",
                "data_dir = \"d\"\nclient {\n  enabled = true\n  servers = [\"127.evil.example\"]\n}\n");
        String tls = "tls {\n  ca_file = \"ca\"\n  cert_file = \"c\"\n  key_file = \"k\"\n}\n";
        Reading reading =
                read(SERVER.replace("127.0.0.1", "10.0.0.1") + "bind_addr = \"0.0.0.0\"\n" + tls, Map.of(), Map.of());
        assertEquals("10.0.0.1:4646", reading.config().advertisedHttp().toString());
    }

    @Test
    void leavesOutItsOwnRegionAmongTheOthers() throws Exception {
        String regions = """
                other_region "asia" { members = { "1" = "127.0.0.1:6000" } }
                other_region "global" { members = { "1" = "127.0.0.1:7000" } }
                """;
        AgentConfig.Server server =
                read(SERVER + regions, Map.of(), Map.of()).config().server();
        assertNotNull(server);
        assertEquals(Set.of("asia"), server.others().keySet());
    }

    @Test
    void refusesWhatCannotWork() {
        assertRefused("data_dir is missing", "client {\n  enabled = true\n  servers = [\"127.0.0.1\"]\n}\n");
        assertRefused("neither a server nor a client", "data_dir = \"d\"\n");
        assertRefused("server.members has no such server", SERVER.replace("id = 2", "id = 4"));
        assertRefused(
                "server.bootstrap_expect is 5, and server.members has 3",
                SERVER.replace("id = 2", "id = 2\nbootstrap_expect = 5"));
        assertRefused("client.servers is missing", "data_dir = \"d\"\nclient {\n  enabled = true\n}\n");
        assertRefused("ports.serf does not fit to server.members", SERVER + "ports {\n  serf = 9\n}\n");
    }

    @Test
    void readsTheHostVolumesOfAClient() throws Exception {
        String client = """
                client {
                  enabled = true
                  host_volume "data" {
                    path = "/srv/data"
                  }
                  host_volume "certs" {
                    path = "/etc/ssl/certs"
                    read_only = true
                  }
                }
                """;
        AgentConfig.Client read =
                read(SERVER + client, Map.of(), Map.of()).config().client();
        assertNotNull(read);
        assertEquals(
                Map.of(
                        "data", new AgentConfig.HostVolume(Path.of("/srv/data"), false),
                        "certs", new AgentConfig.HostVolume(Path.of("/etc/ssl/certs"), true)),
                read.volumes());
        assertRefused(
                "client.host_volume.path must begin with / (line 10", SERVER + client.replace("/srv/data", "data"));
    }
}
