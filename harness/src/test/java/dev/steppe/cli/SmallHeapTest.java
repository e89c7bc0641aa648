package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Planning;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planning and replays in a JVM whose heap is too small, and then in one with the heap that the refusal names. */
@Tag("system")
@StartsProcesses
final class SmallHeapTest {
    private static final String SMALL = "-Xmx64m";
    /** Shows that the refusal has come before the heap was full. */
    private static final String STRICT = "-XX:+ExitOnOutOfMemoryError";

    private static final Pattern REFUSAL =
            Pattern.compile("[^\n]* does not fit the heap of \\d+ MiB: give Java (-Xmx\\d+m)[^\n]*");

    @TempDir
    private Path directory;

    /** Places so many jobs of 50,000 allocations on so many nodes, each of which takes 100. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            List<Job> jobs = IntStream.range(0, Integer.parseInt(arguments[0]))
                    .mapToObj(i -> Job.of("j" + i, TaskGroup.of("g", 50_000, Task.of("t", "exec", 100, 10))))
                    .toList();
            List<Node> nodes = IntStream.range(0, Integer.parseInt(arguments[1]))
                    .mapToObj(i -> Node.of("n" + i, "dc1", new Resources(10_000, 10_000, 1_000_000)))
                    .toList();
            try {
                System.out.println(Planning.builder(nodes)
                        .effort(1)
                        .build()
                        .place(jobs)
                        .assignments()
                        .size());
            } catch (IllegalArgumentException refusal) {
                System.out.println(refusal.getMessage());
            }
        }
    }

    private static String run(JavaCommand command, String... options) throws IOException {
        Process child =
                command.options(options).builder().redirectErrorStream(true).start();
        return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private static String heapNamedIn(String output) {
        Matcher refusal = REFUSAL.matcher(output);
        assertTrue(refusal.matches(), output);
        return refusal.group(1);
    }

    private static JavaCommand place(int jobCount, int nodeCount) {
        return JavaCommand.of(Program.class).arguments(jobCount, nodeCount);
    }

    private static JavaCommand replay(Object... arguments) {
        return JavaCommand.of(SteppeMain.class)
                .arguments("replay")
                .arguments(arguments)
                .arguments("--quiet");
    }

    @Test
    void placesWhatFitsOfAMillionAllocations() throws IOException {
        assertEquals("1000", run(place(20, 10), SMALL, STRICT));
    }

    @Test
    void planningSucceedsWithTheHeapThatItsRefusalNames() throws IOException {
        String heap = heapNamedIn(run(place(3, 1_500), SMALL, STRICT));

        assertEquals("150000", run(place(3, 1_500), heap, STRICT));
    }

    @Test
    void playsAPartOfALogThatDoesNotFitWhole() throws IOException {
        Path log = directory.resolve("long.swf");
        Iterable<String> lines = () -> IntStream.rangeClosed(0, 1_000_000)
                .mapToObj(i -> i == 0 ? "; MaxProcs: 4" : i + " " + i * 60 + " 0 9 1 -1 -1 1 9 -1 1 1 1 1 1 1 -1 -1")
                .iterator();
        Files.write(log, lines);

        heapNamedIn(run(replay("swf", log), SMALL, STRICT));
        String part = run(replay("swf", log, "--first", 900_001, "--count", 5, "--setting", "default"), SMALL, STRICT);

        assertTrue(part.startsWith("long.swf: jobs 900,001 to 900,005 of 1,000,000 usable"), part);
    }

    @Test
    void replaysWithTheHeapThatTheRefusalOfALargeFleetNames() throws IOException {
        Path flavors = Files.writeString(directory.resolve("flavors.csv"), "flavor,vcpu,memory_gb\nsmall,1,1\n");
        Path arrivals = Files.writeString(
                directory.resolve("arrivals.csv"), "time_s,batch_id,flavor,duration_bin\n0,1,small,1\n");
        List<?> options = List.of("--arrivals", arrivals, "--flavors", flavors, "--nodes", 150_000, "--json");

        heapNamedIn(run(replay("queue").arguments(options), SMALL, STRICT));
        String heap = heapNamedIn(run(replay("azure").arguments(options), SMALL, STRICT));

        String document = run(replay("azure").arguments(options), heap, STRICT);
        assertTrue(document.startsWith("{"), document);
    }
}
