package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What running tasks learn of variables that change. */
@StartsProcesses
final class TemplateUpdateTest {
    private static final String PATH = "nomad/jobs/shop";

    @TempDir
    private Path directory;

    private ClientFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = new ClientFixture(directory);
        fixture.reports.variables(word("one"));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static Map<String, Map<String, String>> word(String word) {
        return Map.of(PATH, Map.of("word", word));
    }

    private void change(AllocationId id, String word) {
        fixture.reports.variables(word(word));
        fixture.client().variablesChanged(id, word(word));
    }

    /** A task with a file {@code local/word}; {@code change} begins with a comma. */
    private AllocationId run(String script, String change) {
        String template = ", 'Templates': [{'DestPath': 'local/word', 'EmbeddedTmpl': "
                + "'W={{ with nomadVar `nomad/jobs/shop` }}{{ .word }}{{ end }}\\n'" + change + "}]";
        return fixture.run(
                ClientFixture.job("service", ClientFixture.script("main", script, template)), "web", Held.NONE);
    }

    private Path file(AllocationId id, String name) {
        return fixture.directory(id).resolve("main").resolve("local").resolve(name);
    }

    private static void awaitText(Path file, String text) {
        Eventually.equal(text, () -> Files.exists(file) ? Files.readString(file) : "no file");
    }

    @Test
    void aTaskStartsAgainWithTheNewVariablesOfItsEnvironment() throws Exception {
        AllocationId id = run("echo $W; exec sleep 600", ", 'Envvars': true, 'Splay': 0");
        fixture.awaitOutput(id, "main", "one\n");
        change(id, "one");
        change(id, "two");
        fixture.awaitOutput(id, "main", "one\ntwo\n");
        fixture.await(
                id,
                update -> update.status() == ClientStatus.RUNNING
                        && update.tasks().get("main").restarts() == 1);
    }

    @Test
    void aTaskGetsASignal() throws Exception {
        String script = "trap 'cat local/word' HUP; echo up; while :; do sleep 600 & wait $!; done";
        AllocationId id = run(script, ", 'ChangeMode': 'signal', 'ChangeSignal': 'SIGHUP', 'Splay': 0");
        fixture.awaitOutput(id, "main", "up\n");
        change(id, "two");
        fixture.awaitOutput(id, "main", "up\nW=two\n");
    }

    @Test
    void aScriptRunsBesideTheTaskAndMayEndIt() throws Exception {
        String script = "grep -q two local/word && cp local/word ${NOMAD_TASK_DIR}/seen";
        AllocationId id = run(
                "exec sleep 600",
                ", 'ChangeMode': 'script', 'Splay': 0, 'ChangeScript': {'Command': '/bin/sh', 'Args': ['-c', '" + script
                        + "'], 'FailOnError': true}");
        fixture.await(id, ClientStatus.RUNNING);
        change(id, "two");
        awaitText(file(id, "seen"), "W=two\n");
        change(id, "three");
        fixture.await(id, ClientStatus.FAILED);
    }

    @Test
    void theFileAloneChangesAndKeepsItsTextWithoutTheVariable() throws Exception {
        AllocationId id = run("echo up; exec sleep 600", ", 'ChangeMode': 'noop'");
        fixture.awaitOutput(id, "main", "up\n");
        change(id, "two");
        awaitText(file(id, "word"), "W=two\n");
        fixture.client().variablesChanged(id, Map.of());
        fixture.await(
                id,
                update -> update.tasks().get("main").events().stream()
                        .anyMatch(event -> event.message().startsWith("The templates stay as they are")));
        assertEquals("W=two\n", Files.readString(file(id, "word")));
        assertEquals("up\n", fixture.output(id, "main"));
    }

    @Test
    void aTaskWaitsForItsVariableAlsoOverARestartOfTheClient() throws Exception {
        fixture.reports.variables(Map.of());
        AllocationId id = run("cat local/word; exec sleep 600", "");
        fixture.await(
                id,
                update -> update.tasks().get("main").events().stream()
                        .anyMatch(event -> event.message().startsWith("Missing: the variable " + PATH)));
        fixture.restart(() -> {});
        fixture.await(id, ClientStatus.PENDING);
        change(id, "late");
        fixture.awaitOutput(id, "main", "W=late\n");
        fixture.await(
                id,
                update -> update.status() == ClientStatus.RUNNING
                        && update.tasks().get("main").restarts() == 0);
    }

    @Test
    void changesSettleBeforeTheFileIsWritten() throws Exception {
        AllocationId id = run("cat local/word; exec sleep 600", ", 'Splay': 0, 'Wait': {'Min': '1h', 'Max': '2h'}");
        fixture.await(id, ClientStatus.RUNNING);
        fixture.awaitOutput(id, "main", "W=one\n");
        change(id, "two");
        fixture.client().signal(id, "main", "SIGCONT").toCompletableFuture().get();
        assertEquals("W=one\n", Files.readString(file(id, "word")));
        change(id, "three");
        fixture.advanceUntil(TimeUnit.HOURS.toMillis(1), () -> fixture.output(id, "main"), "W=one\nW=three\n"::equals);
    }

    @Test
    void theNextClientTakesBackAChangeThatWasUndone() throws Exception {
        AllocationId id = run("echo up; exec sleep 600", ", 'Splay': '1000h'");
        fixture.awaitOutput(id, "main", "up\n");
        change(id, "two");
        Path state = directory.resolve("state").resolve(id.toString());
        Eventually.holds("the change is recorded", () -> {
            String first = Files.readString(state.resolve("progress-0"), StandardCharsets.ISO_8859_1);
            String second = Files.readString(state.resolve("progress-1"), StandardCharsets.ISO_8859_1);
            return (first + second).contains("\"readHash\":\"\"");
        });
        awaitText(file(id, "word"), "W=two\n");
        fixture.restart(() -> {});
        change(id, "one");
        awaitText(file(id, "word"), "W=one\n");
    }

    /** The client ends after it has written the file, and before the task has learnt of it. */
    @Test
    void theNextClientLetsTheTaskKnow() throws Exception {
        AllocationId id = run("cat local/word; exec sleep 600", ", 'Splay': '1h'");
        fixture.awaitOutput(id, "main", "W=one\n");
        change(id, "two");
        awaitText(file(id, "word"), "W=two\n");
        fixture.restart(() -> {});
        fixture.await(id, ClientStatus.RUNNING);
        change(id, "two");
        fixture.advanceUntil(TimeUnit.HOURS.toMillis(1), () -> fixture.output(id, "main"), "W=one\nW=two\n"::equals);
    }
}
