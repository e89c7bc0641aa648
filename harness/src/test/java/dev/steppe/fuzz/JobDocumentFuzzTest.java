package dev.steppe.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Arbitrary bytes as a job: a rejection names the invalid member, and an accepted job can be written, read again and
 * planned. See {@code engine/docs/internals/invariants.md}, Untrusted input.
 *
 * <p>To fuzz: {@code JAZZER_FUZZ=1 mvn -pl harness -am test -Dtest=JobDocumentFuzzTest
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
@Tag("campaign")
final class JobDocumentFuzzTest {
    /** Inputs beside those of the corpus. */
    static List<byte[]> examples() throws IOException {
        return List.of(
                Files.readAllBytes(Path.of("examples/service.json")),
                Files.readAllBytes(Path.of("examples/multiregion.json")));
    }

    @MethodSource("examples")
    @FuzzTest(maxDuration = "3m")
    void isRefusedWithAReasonOrPlanned(byte @Nullable [] document) throws Exception {
        JobTrial.of(document == null ? new byte[0] : document);
    }
}
