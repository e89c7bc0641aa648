package dev.steppe.state;

import dev.steppe.processes.StressCases;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the jcstress cases of this module, such as {@link StateViewStress}. */
@Tag("extended")
final class SharedStateStressTest {
    @Test
    void noThreadSeesWhatItMustNot(@TempDir Path directory) throws Exception {
        StressCases.race(StressCases.BRIEFLY, 4, directory);
    }
}
