package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Placements;
import dev.steppe.model.job.JobKey;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of the README exactly as printed there. */
@Tag("portable")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class EmbeddingTest {
    private static final int FRAME_COUNT = 3;

    @TempDir
    private Path directory;

    /** The first block of that language in the README. */
    private static String block(String language) throws IOException {
        String rest =
                Files.readString(Path.of("../README.md")).replace("\r\n", "\n").split("```" + language + "\n", -1)[1];
        return rest.substring(0, rest.indexOf("```"));
    }

    @Test
    void exampleOfTheReadmePrintsWhatItShows() throws Exception {
        List<String> shown = block("console").lines().toList();
        String[] words = shown.get(0).split(" ", -1); // $ java FLAG -cp JAR FILE
        Path source = Files.writeString(directory.resolve(words[5]), block("java"));
        Process child = JavaCommand.of(source.toString())
                .withoutModuleOptions()
                .options(words[2], "-Djava.io.tmpdir=" + directory)
                .builder()
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader out = child.inputReader(StandardCharsets.UTF_8)) {
            List<String> printed = new ArrayList<>(out.lines().toList());
            assertEquals(0, child.waitFor());
            printed.subList(0, FRAME_COUNT).sort(null);
            assertEquals(shown.subList(1, shown.size()), printed);
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void readmeNamesTheVersionOfThisBuild() throws IOException {
        Matcher version = Pattern.compile("<version>.*</version>").matcher(Files.readString(Path.of("pom.xml")));
        assertTrue(version.find());
        assertTrue(block("xml").contains(version.group()), "the dependency in README.md needs " + version.group());
    }

    @Test
    void plainJvmIsToldWhichFlagItLacks() throws Exception {
        Process child = JavaCommand.of(ArchivingProcess.class)
                .withoutModuleOptions()
                .arguments("engine", directory)
                .builder()
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out = child.inputReader(StandardCharsets.UTF_8)) {
            String line = out.readLine();
            assertEquals(
                    "Exception in thread \"main\" dev.steppe.base.OperatingFault: this JVM does not export"
                            + " jdk.internal.misc, which the engine needs: start it with"
                            + " --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
                    line);
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void placementsSurviveReopening() throws Exception {
        Placements before;
        JobKey key = JobKey.of("hello");
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            before = ServerFixture.placeThree(engine, key);
        }
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            ServerFixture.awaitIndex(engine, 1);
            assertEquals(before, engine.settled(key).join());
        }
    }
}
