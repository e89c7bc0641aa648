package dev.steppe.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Arbitrary bytes as a job: a rejection names the invalid member, and an accepted job can be written, read again and
 * planned. See {@code engine/docs/internals/invariants.md}, Untrusted input.
 *
 * <p>To fuzz: {@code JAZZER_FUZZ=1 mvn -pl harness -am test -Dtest=JobDocumentFuzzTest
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
@Tag("campaign")
final class JobDocumentFuzzTest {
    @FuzzTest(maxDuration = "3m")
    void isRefusedWithAReasonOrPlanned(byte @Nullable [] document) throws Exception {
        JobTrial.of(document == null ? new byte[0] : document);
    }
}
