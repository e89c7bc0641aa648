package dev.steppe.state;

import dev.steppe.processes.StressCases;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the cases of {@link StateViewStress}. */
@Tag("extended")
final class StateViewStressTest {
    @Test
    void aViewNeverShowsALaterWrite(@TempDir Path directory) throws Exception {
        StressCases.race(StressCases.BRIEFLY, 2, directory);
    }
}
