package dev.steppe.demo;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The scripts in {@code harness/examples/rollouts}, on real servers. There are none about access tokens, which play no
 * part in a rollout here, and about proxies for distant clients, which do not exist.
 */
@Tag("system")
final class RolloutScriptsTest {
    private static final Path SCRIPTS = Path.of("examples", "rollouts");
    /** Servers of so many scripts run at the same time: they wait far more than they compute. */
    private static final int AT_ONCE = 6;

    @TempDir
    private Path directory;

    private static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** All of them, several at once. */
    @Tag("extended")
    @Test
    void allComeToWhatTheyExpect() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            List<Callable<String>> runs = new ArrayList<>();
            for (String script : scripts()) {
                runs.add(() -> {
                    assertRuns(script, 20);
                    return script;
                });
            }
            List<Future<String>> results = threads.invokeAll(runs);
            assertAll(results.stream().map(result -> result::get));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void rollsOutAllAtOnceAtHighSpeed() throws Exception {
        assertRuns("all-at-once.txt", 40);
    }

    private void assertRuns(String name, double speed) throws Exception {
        HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
        RolloutScript script = ScriptReader.read(SCRIPTS.resolve(name));
        List<String> transcript = Collections.synchronizedList(new ArrayList<>());
        Optional<String> difference = new ScriptRun(
                        script,
                        speed,
                        directory.resolve(name),
                        ServerWorld.real().with(halts).seeded(1),
                        transcript::add)
                .run();
        assertEquals(Optional.empty(), difference, () -> String.join("\n", transcript));
        assertFalse(transcript.isEmpty());
        assertEquals(List.of(), halts.halts());
    }
}
