package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of the page about tasks. Its first and last blocks stand alone, and the others continue each other. */
@StartsProcesses
@Tag("system")
final class TasksPageTest {
    private static final String PROGRAM = """
            import com.fasterxml.jackson.databind.ObjectMapper;
            import dev.steppe.api.*;
            import dev.steppe.model.job.Resources;
            import dev.steppe.model.node.*;
            import java.io.IOException;
            import java.nio.file.Path;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.concurrent.atomic.AtomicReference;
            import java.util.stream.IntStream;

            public class Page {
                public static void main(String[] arguments) throws Exception {
                    Path directory = Path.of(arguments[0]);
                    { %s }
                    try (Engine engine = Engine.open(EngineConfig.builder().inMemory().build())) {
                        var gpu = List.of(new DeviceGroup.Instance("gpu-0", true));
                        var gpus = List.of(new DeviceGroup("nvidia", "gpu", "a100", gpu, new TreeMap<>()));
                        Node node = Node.of("n1", "dc1", Resources.cores(8).memoryGib(16)).toBuilder()
                                .equipment(Equipment.PLAIN.toBuilder().devices(gpus).build())
                                .build();
                        Executor executor = ForkJoinPool.commonPool();
                        Instant midnight = Instant.now();
                        %s
                        tasks.await(film).join();
                        %s
                        worker.close();
                    }
                    { %s }
                }
            }
            """;

    @TempDir
    private Path directory;

    @Test
    void itsCodeRuns() throws Exception {
        String page = Files.readString(Path.of("../engine/docs/embed/tasks.md")).replace("\r\n", "\n");
        List<String> blocks = Stream.of(page.split("```java\n", -1))
                .skip(1)
                .map(rest -> rest.substring(0, rest.indexOf("```")))
                .toList();
        assertEquals(6, blocks.size());
        String source =
                PROGRAM.formatted(blocks.get(0), String.join("", blocks.subList(1, 4)), blocks.get(4), blocks.get(5));

        Path out = directory.resolve("out.txt");
        Process program = JavaCommand.of(Files.writeString(directory.resolve("Page.java"), source)
                        .toString())
                .arguments(directory.resolve("data"))
                .builder()
                .redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        try {
            int exitCode = program.waitFor();
            assertEquals(
                    List.of("SUCCEEDED", "done in attempt 2", "hello, Ada", "intro of 99 frames"),
                    Files.readAllLines(out).stream().sorted().toList());
            assertEquals(0, exitCode);
        } finally {
            program.destroyForcibly();
        }
    }
}
