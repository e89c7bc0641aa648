package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditConfigTest {
    @TempDir
    private Path directory;

    private Reading read(String content) throws OperatingFault, IOException {
        Files.writeString(directory.resolve("a.hcl"), "data_dir = \"d\"\nserver { enabled = true }\n" + content);
        return AgentConfigReader.read(List.of(directory), Map.of(), Map.of());
    }

    private void assertRefused(String message, String audit) {
        String text = String.valueOf(assertThrows(OperatingFault.class, () -> read("audit {\n" + audit + "\n}"))
                .getMessage());
        assertTrue(text.contains(message), text);
    }

    @Test
    void isOffUnlessEnabledAndThenEnforced() throws Exception {
        assertNull(
                read("audit {\n sink \"file\" { path = \"a.log\" }\n}").config().audit());
        assertEquals(
                new AuditConfig(Path.of("d/audit/audit.log"), true, 64 << 20, 10),
                read("audit { enabled = true }").config().audit());
    }

    @Test
    void readsASinkAndWarnsOfWhatItIgnores() throws Exception {
        Reading reading = read("""
                audit {
                  enabled = true
                  sink "main" {
                    type               = "file"
                    format             = "json"
                    path               = "a.log"
                    delivery_guarantee = "best-effort"
                    rotate_bytes       = 100
                    rotate_max_files   = 0
                    rotate_duration    = "24h"
                  }
                  filter "reads" { operations = ["GET"] }
                }
                """);
        assertEquals(
                new AuditConfig(Path.of("a.log"), false, 100, 0),
                reading.config().audit());
        assertEquals(2, reading.warnings().size(), reading.warnings().toString());
    }

    @Test
    void refusesWhatWouldLoseLines() {
        assertRefused("must be enforced or best-effort", "sink \"a\" { delivery_guarantee = \"enforce\" }");
        assertRefused("must be file", "sink \"a\" { type = \"syslog\" }");
        assertRefused("keep one", "sink \"a\" {}\nsink \"b\" {}");
    }

    @Test
    void warnsOfAclsWithoutTls() throws Exception {
        assertTrue(read("acl { enabled = true }").warnings().toString().contains("acl.enabled does not stop"));
        assertEquals(0, read("acl { enabled = false }").warnings().size());
    }

    @Test
    void explainsNoSecretOfAFileThatWasWrittenForNomad() throws Exception {
        Reading reading = read("acl { replication_token = \"hunter2\" }");
        assertFalse(reading.toString().contains("hunter2"));
    }
}
