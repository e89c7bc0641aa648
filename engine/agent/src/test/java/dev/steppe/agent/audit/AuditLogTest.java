package dev.steppe.agent.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.audit.AuditLog.Stage;
import dev.steppe.agent.config.AuditConfig;
import dev.steppe.agent.http.Content;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class AuditLogTest {
    @TempDir
    private Path directory;

    private Path file() {
        return directory.resolve("audit.log");
    }

    private AuditLog open(int rotateBytes, int rotatedFilesMax) throws OperatingFault {
        return AuditLog.open(new AuditConfig(file(), true, rotateBytes, rotatedFilesMax), () -> 0);
    }

    private static CompletableFuture<Boolean> append(AuditLog log, Stage stage, String text) {
        return log.append(stage, Jackson.MAPPER.createObjectNode().put("text", text));
    }

    private List<String> texts(String name) throws IOException {
        List<String> texts = new ArrayList<>();
        for (String line : Files.readAllLines(directory.resolve(name))) {
            JsonNode json = Jackson.MAPPER.readTree(line);
            texts.add(
                    json.has("count")
                            ? "lost " + json.path("count")
                            : json.path("text").asText());
        }
        return texts;
    }

    @Test
    void rotatesBetweenLinesAndKeepsTheNewestFiles() throws Exception {
        try (AuditLog log = open(150, 2)) { // Two lines fit.
            for (int i = 1; i <= 7; i++) {
                var unused = append(log, Stage.RECEIVED, Integer.toString(i));
            }
        }
        assertEquals(List.of("7"), texts("audit.log"));
        assertEquals(List.of("5", "6"), texts("audit.log.1"));
        assertEquals(List.of("3", "4"), texts("audit.log.2"));
        assertFalse(Files.exists(directory.resolve("audit.log.3")));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
    }

    @Test
    void keepsEveryFileWithoutALimitAndWritesALineThatIsLongerThanAFile() throws Exception {
        try (AuditLog log = open(1, 0)) {
            List.of("a", "b", "c")
                    .forEach(
                            text -> assertTrue(append(log, Stage.RECEIVED, text).join()));
        }
        assertEquals(List.of("a"), texts("audit.log.2"));
    }

    @Test
    void keepsTheTextOfAUserInOneLineOfAscii() throws Exception {
        String text = "a\"}\n{\"stage\":\"x\"\r" + (char) 0x1b + "[2J" + (char) 0x2028 + (char) 0x202e + (char) 0xd800;
        try (AuditLog log = open(0, 0)) {
            assertTrue(append(log, Stage.RECEIVED, text).join());
        }
        assertEquals(List.of(text), texts("audit.log"));
        assertTrue(Files.readString(file()).strip().chars().allMatch(c -> c >= ' ' && c <= '~'));
    }

    @Test
    void beginsANewLineAfterOneThatWasCut() throws Exception {
        Files.writeString(file(), "{\"time\":\"19");
        try (AuditLog log = open(0, 0)) {
            assertTrue(append(log, Stage.RECEIVED, "whole").join());
        }
        assertEquals(
                "whole",
                Jackson.MAPPER
                        .readTree(Files.readAllLines(file()).get(1))
                        .path("text")
                        .asText());
    }

    @Test
    void countsTheLinesThatItCouldNotWriteAndRecovers() throws Exception {
        try (AuditLog log = open(0, 0)) {
            Files.delete(file());
            Files.createDirectory(file());
            assertThrows(OperatingFault.class, () -> open(0, 0));
            assertFalse(append(log, Stage.RECEIVED, "first").join());
            assertFalse(append(log, Stage.COMPLETED, "second").join());
            Files.delete(file());
            assertTrue(append(log, Stage.RECEIVED, "third").join());
            assertTrue(append(log, Stage.RECEIVED, "fourth").join());
        }
        assertEquals(List.of("lost 2", "third", "fourth"), texts("audit.log"));
    }

    @Test
    void aFloodOfDeniedReadsLeavesRoomForChanges() throws Exception {
        ExecutorService writer = Executors.newSingleThreadExecutor();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        writer.execute(disk::join);
        try (AuditLog log = new AuditLog(new AuditConfig(file(), true, 0, 0), () -> 0, writer)) {
            for (int i = 0; i < 5_000; i++) {
                var unused = append(log, Stage.DENIED, "read");
            }
            CompletableFuture<Boolean> change = append(log, Stage.RECEIVED, "change");
            disk.complete(null);
            assertTrue(change.join());
        }
        List<String> texts = texts("audit.log");
        assertEquals("lost " + (5_000 - Collections.frequency(texts, "read")), texts.get(0));
        assertEquals("change", texts.get(texts.size() - 1));
    }

    @Test
    void takesOnlyNamesFromARequest() {
        String body = """
                {"SecretID": "s", "Items": {"Name": "s"}, "Lock": {"ID": "s"}, "Name": {"ID": "s"}, "Token": "s",
                 "job": {"id": "web", "Meta": {"ID": "s"}, "Job": {"ID": "s"}}, "Volumes": [{"ID": "v", "Secrets": "s"}],
                 "EvalIDs": ["e"], "Region": "", "Namespace": "cut""";
        assertEquals(
                Map.of("id", "a", "task", "t", "Job.ID", "web", "Volumes[0].ID", "v", "EvalIDs[0]", "e"),
                ObjectNames.of(Map.of("id", "a"), "task=t&command=s&id=other", Content.of(body)));
        assertEquals(Map.of(), ObjectNames.of(Map.of(), "task=%", Content.of("{\"EvalIDs\": [")));
    }

    @Test
    void noPaddingOrSpellingHidesAName() {
        String body = "{'Volumes': [" + "{'ID': '0s'}, ".repeat(100) + "], 'Name': [" + "'0s', ".repeat(100)
                + "], 'EvalIDs': ['e'], 'Job': {'\u0131d': 7}, 'id': 'real'}";
        Map<String, String> names = ObjectNames.of(Map.of(), "id=0", Content.of(body.replace('\'', '"')));
        assertEquals(32, Collections.frequency(names.values(), "0s"));
        names.values().removeIf("0s"::equals);
        assertEquals(Map.of("id", "0", "more", "omitted", "EvalIDs[0]", "e", "Job.ID", "7", "ID", "real"), names);
    }
}
