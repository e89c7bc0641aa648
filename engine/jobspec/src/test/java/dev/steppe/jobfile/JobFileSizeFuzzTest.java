package dev.steppe.jobfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.budget.Fuzzer;
import dev.steppe.budget.WorkBudget;
import dev.steppe.effort.Effort;
import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.Functions;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Job files whose blocks, labels and variables are repeated, nested or computed. */
final class JobFileSizeFuzzTest {
    private static final long STEPS_MAX = 500_000;
    private static final Functions FUNCTIONS = Functions.withoutFiles();

    /** {@code line} many times, with its number for each {@code #}. */
    private static String lines(int count, String line) {
        return IntStream.range(0, count)
                .mapToObj(number -> line.replace("#", Integer.toString(number)) + "\n")
                .collect(Collectors.joining());
    }

    private static String body(Fuzzer fuzzer, int depth) {
        int count = new int[] {1, 30, 600}[fuzzer.below(3)];
        String inner = depth == 0 ? "" : body(fuzzer, depth - 1);
        return switch (fuzzer.below(8)) {
            case 0 ->
                lines(
                        count,
                        "a# = " + fuzzer.pick("1", "local.l0", "local.nope#", "var.secret", "var", "\"${node.a}\""));
            case 1 -> lines(count, fuzzer.pick("b {}", "env {}", "template {}", "b \"l#\" {}"));
            case 2 -> "b" + " l".repeat(10 * count) + " {\n" + inner + "}\n";
            case 3 -> fuzzer.nested("b {\n", inner, "}\n");
            case 4 ->
                "n".repeat(10 * count) + " = <<-E\n" + lines(count, "  x ${~ # ~} %{ if true }y%{ endif }") + "E\n";
            default ->
                "dynamic \"" + fuzzer.pick("b", "service", "template", "meta") + "\" {\nfor_each = range(" + count
                        + ")\ncontent {\n" + inner + "}\n}\n";
        };
    }

    private static String file(Fuzzer fuzzer) {
        String inTask = fuzzer.pick("config {\n@}\n", "config {\n@}\n", "env {\n@}\n", "@")
                .replace("@", body(fuzzer, 2));
        int localCount = fuzzer.below(4) == 0 ? 400 : 1;
        return "variable \"secret\" {\nsensitive = true\ndefault = [" + "\"sens\", \"tive\", \"task\",".repeat(30)
                + "]\n}\n"
                + "locals {\n"
                + IntStream.range(0, localCount)
                        .mapToObj(i -> "l" + i + " = [local.l" + (i + 1) + "][0]\n")
                        .collect(Collectors.joining())
                + "l" + localCount + " = 1\n}\n"
                + "job \"j\" {\ngroup \"g\" {\ntask \"t\" {\ndriver = \"other\"\n" + inTask + "}\n}\n}\n";
    }

    private static boolean accepts(String file, WorkBudget budget) {
        HclJob job = new HclJob("file", new Evaluator(FUNCTIONS, budget));
        return job.read(file.getBytes(UTF_8), JobVariables.NONE) instanceof JobFileReading.Accepted;
    }

    @Test
    @Tag("effort")
    void staysWithinItsBudget() throws Exception {
        Fuzzer.run(Effort.times(200), STEPS_MAX, JobFileSizeFuzzTest::file, JobFileSizeFuzzTest::accepts);
    }

    @Test
    void refusesABlockThatThousandsOfTasksInheritWithoutWritingItOut() {
        String file = "job \"j\" {\nvault {\nrole = \"" + "r".repeat(900_000) + "\"\n}\ngroup \"g\" {\n"
                + lines(3_000, "task \"t#\" {}") + "}\n}\n";
        JobFileReading reading = JobFileReader.read("file", file.getBytes(UTF_8), JobVariables.NONE, FUNCTIONS);
        String message = assertInstanceOf(JobFileReading.Refused.class, reading)
                .problems()
                .get(0)
                .message();
        assertTrue(message.startsWith("The job has more than 1048576 bytes"), message);
    }
}
