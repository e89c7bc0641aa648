package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.retention.Retention;
import dev.steppe.server.ServerTuning.Heartbeats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExpiryConfigTest {
    @TempDir
    private Path directory;

    private Reading read(String settings, Map<String, String> options) throws OperatingFault, IOException {
        Files.writeString(
                directory.resolve("a.hcl"), "data_dir = \"d\"\nserver {\nenabled = true\n" + settings + "\n}");
        return AgentConfigReader.read(List.of(directory), Map.of(), options);
    }

    @Test
    void readsEachSettingUnderNomadsName() throws Exception {
        Reading reading = read("""
                job_gc_interval           = "1s"
                eval_gc_threshold         = "2s"
                batch_eval_gc_threshold   = "3s"
                job_gc_threshold          = "4s"
                deployment_gc_threshold   = "5s"
                node_gc_threshold         = "0s"
                outcome_gc_threshold      = "9s"
                acl_token_gc_threshold    = "6s"
                min_heartbeat_ttl         = "7s"
                max_heartbeats_per_second = 0.5
                heartbeat_grace           = "8s"
                failover_heartbeat_ttl    = "1m"
                """, Map.of());
        ExpiryConfig config = reading.config().server().expiry();
        assertEquals(new Retention(1_000, 2_000, 3_000, 4_000, 5_000, 0, 9_000), config.retention());
        assertEquals(new Heartbeats(7_000, 0.5, 8_000, 60_000), config.heartbeats());
        assertEquals(6_000, config.tuning().expiredTokenMs());
        assertEquals(List.of(), reading.warnings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job_gc_threshold = \"7d\"",
                "job_gc_threshold = \"-1h\"",
                "job_gc_threshold = 5",
                "job_gc_threshold = [\"1h\"]",
                "job_gc_interval = \"0s\"",
                "heartbeat_grace = \"1ms\"",
                "max_heartbeats_per_second = 0",
                "max_heartbeats_per_second = \"NaN\""
            })
    void replacesAnInvalidValueInAFileByTheDefault(String setting) throws Exception {
        Reading reading = read(setting, Map.of());
        assertEquals(ExpiryConfig.DEFAULT, reading.config().server().expiry());
        assertTrue(reading.settings().contains(new Setting("server.job_gc_threshold", "4h0m0s", "default")));
        assertEquals(reading.warnings(), reading.invalidValues());
        String name = setting.substring(0, setting.indexOf(' '));
        assertTrue(reading.warnings().get(0).contains("a.hcl:4: server." + name + " is "), reading::toString);
    }

    @Test
    void refusesAnInvalidOption() {
        var fault = assertThrows(OperatingFault.class, () -> read("", Map.of("server.job_gc_threshold", "7d")));
        assertTrue(fault.getMessage().contains("is 7d; it must be a time such as"), fault::getMessage);
    }

    @Test
    void warnsOfAFailoverTimeThatHealthyNodesWouldMiss() throws Exception {
        List<String> warnings =
                read("failover_heartbeat_ttl = \"5s\"", Map.of()).warnings();
        assertTrue(warnings.get(0).contains("is raised to 30s"), warnings::toString);
        assertEquals(List.of(), read("heartbeat_grace = \"1h\"", Map.of()).warnings());
    }

    @Test
    void givesADevelopmentAgentOnlyTheseSettings() throws Exception {
        Retention retention = development("server.job_gc_threshold", "2s").retention();
        assertEquals(2_000, retention.jobMs());
        assertThrows(OperatingFault.class, () -> development("ports.http", "1"));
    }

    private static ExpiryConfig development(String name, String value) throws OperatingFault, IOException {
        return AgentConfigReader.readForDevelopment(List.of(), Map.of(), Map.of(name, value), Assertions::fail);
    }
}
