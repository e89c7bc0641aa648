package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.consul.ConsulConfig;
import dev.steppe.client.provider.ProviderConfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The {@code consul} block. Reading it contacts nobody. */
final class ConsulSectionTest {
    private static final Map<String, String> OF_PROCESS = ConsulSection.withDefaultAddress(Map.of());

    @TempDir
    private Path directory;

    private Reading read(String block, Map<String, String> environment) throws Exception {
        Path file = Files.writeString(
                directory.resolve("a.hcl"),
                "data_dir = \"/d\"\nserver { enabled = true }\nclient { enabled = true }\nconsul {\n"
                        + block.replace(';', '\n') + "\n}");
        return AgentConfigReader.read(List.of(file), environment, Map.of());
    }

    private static List<ProviderConfig> consuls(Reading reading) {
        return Objects.requireNonNull(reading.config().client()).settings().providers().stream()
                .filter(ConsulConfig.class::isInstance)
                .toList();
    }

    @Test
    void onlyAnAgentWithItsOwnProcessHasADefaultAddress() throws Exception {
        assertEquals(List.of(), consuls(read("", Map.of())));
        assertEquals(List.of(ConsulConfig.at(URI.create("http://127.0.0.1:8500"))), consuls(read("", OF_PROCESS)));
        assertEquals(List.of(), consuls(read("address = \"off\"", OF_PROCESS)));
        assertEquals(List.of(), consuls(read("", ConsulSection.withDefaultAddress(Map.of("CONSUL_HTTP_ADDR", "off")))));
    }

    @Test
    void theFileWinsOverConsulsVariablesAndNoSecretIsShown() throws Exception {
        Reading reading = read(
                "address = \"[::1]:8501\"; ca_file = \"/ca\"; auth = \"u:hunter2\"; timeout = \"1s\"",
                Map.of(
                        "CONSUL_HTTP_ADDR", "localhost:1",
                        "CONSUL_HTTP_SSL", "true",
                        "CONSUL_HTTP_SSL_VERIFY", "false",
                        "CONSUL_HTTP_TOKEN", "hunter2"));
        ConsulConfig.Tls tls = new ConsulConfig.Tls("/ca", "", "", false);
        assertEquals(
                List.of(new ConsulConfig(URI.create("https://[::1]:8501"), "hunter2", "u:hunter2", tls, 1_000)),
                consuls(reading));
        assertFalse(reading.toString().contains("hunter2"));
    }

    private List<String> services(String block) throws Exception {
        Reading reading = read(block + "\n}\nadvertise {\nhttp = \"127.0.0.2\"", OF_PROCESS);
        assertEquals(List.of(), reading.warnings());
        ConsulAdvertisement advertisement = reading.config().advertisement();
        return advertisement == null
                ? List.of()
                : advertisement.services(reading.config()).stream()
                        .map(row -> row.name() + row.tags() + " " + row.address() + ":" + row.port() + " "
                                + row.check().name() + " " + row.check().target())
                        .toList();
    }

    /** The expected values are those of Nomad 1.11.3. */
    @Test
    void anAgentAdvertisesWhatNomadsDoes() throws Exception {
        String health = " HTTP Check http://127.0.0.1:4646/v1/agent/health?type=";
        assertEquals(
                List.of(
                        "nomad[http, x] 127.0.0.2:4646 Nomad Server" + health + "server",
                        "nomad[rpc, x] 127.0.0.1:4647 Nomad Server RPC Check 127.0.0.1:4647",
                        "nomad[serf, x] 127.0.0.1:4648 Nomad Server Serf Check 127.0.0.1:4648",
                        "nomad-client[http, x] 127.0.0.2:4646 Nomad Client" + health + "client"),
                services("tags = [\"x\"]"));
        assertEquals(
                "c[http] 127.0.0.2:4646 n http://127.0.0.2:4646/v1/agent/health?type=client",
                services("client_service_name = \"c\"; client_http_check_name = \"n\"; checks_use_advertise = true")
                        .get(3));
        assertEquals(List.of(), services("auto_advertise = false"));
        assertEquals(List.of(), services("address = \"off\"; tags = [\"x\"]"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server_auto_join = true | 1 | consul.server_auto_join is ignored
            task_identity { aud = ["consul.io"] } | 1 | consul.task_identity is ignored
            ca_file = "/ca" | 1 | the connection is not encrypted
            name = "other"; address = "localhost:1" | 1 | only the cluster named default
            address = "unix:///consul.sock" | 0 | Consul is not used
            namespace = "team" | 0 | Consul is not used
            """)
    void warnsOfWhatItDoesNotHonour(String block, int consulCount, String warning) throws Exception {
        Reading reading = read(block, OF_PROCESS);
        assertEquals(1, reading.warnings().size(), reading.warnings().toString());
        assertTrue(
                reading.warnings().get(0).contains(warning), reading.warnings().toString());
        assertEquals(consulCount, consuls(reading).size());
        assertFalse(consuls(reading).toString().contains("localhost"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            address = "ftp://localhost:1" | must be HOST:PORT
            address = "localhost:99999" | must be HOST:PORT
            address = "localhost:1/v1" | must be HOST:PORT
            cert_file = "/c" | key_file is missing
            token = "a b" | consul.token has a character
            adress = "localhost:1" | did you mean address?
            """)
    void refusesWhatIsWrong(String block, String problem) {
        String message = String.valueOf(assertThrows(OperatingFault.class, () -> read(block, OF_PROCESS))
                .getMessage());
        assertTrue(message.contains(problem) && message.lines().count() == 1, message);
    }
}
