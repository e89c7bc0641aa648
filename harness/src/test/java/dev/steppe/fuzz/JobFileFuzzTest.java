package dev.steppe.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Arbitrary bytes as a job file in HCL: a rejection names file and position, and the document of an accepted job is the
 * same job.
 *
 * <p>To fuzz: {@code JAZZER_FUZZ=1 mvn -pl harness -am test -Dtest=JobFileFuzzTest
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
@Tag("campaign")
final class JobFileFuzzTest {
    /** Inputs beside those of the corpus: blocks that only open, and a long chain of locals. */
    static Stream<byte[]> repetitions() {
        String locals = IntStream.range(0, 400)
                .mapToObj(number -> "  a" + (number + 1) + " = local.a" + number + "\n")
                .collect(Collectors.joining("", "locals {\n  a0 = 10\n", "}\n"));
        String job = """
                job "a" {
                  group "g" {
                    task "t" {
                      driver = "exec"
                      config {
                        x = local.a400
                      }
                    }
                  }
                }
                """;
        return Stream.of("a {\n".repeat(2_000), locals + job).map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @MethodSource("repetitions")
    @FuzzTest(maxDuration = "3m")
    void isRefusedWithAPositionOrRead(byte @Nullable [] file) {
        JobFileTrial.of(file == null ? new byte[0] : file);
    }
}
