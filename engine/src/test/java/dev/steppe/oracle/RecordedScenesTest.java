package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.base.OperatingFault;
import dev.steppe.oracle.RecordedScenes.Entry;
import dev.steppe.oracle.RecordedScenes.Scene;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The logs that the tests of 1.1.0 applied give the outcomes, hashes, records and snapshots that they gave there. A
 * failure names the test of that release which made the log.
 */
final class RecordedScenesTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void appliesEveryCommandAsTheReleaseDid(boolean takesShortcuts) throws IOException, OperatingFault {
        for (Scene recorded : scenes()) {
            Scene replayed = RecordedScenes.replayed(recorded, takesShortcuts);
            String scene = recorded.name() + ", from level " + recorded.level();
            for (int i = 0; i < recorded.log().size(); i++) {
                Entry then = recorded.log().get(i);
                Entry now = replayed.log().get(i);
                assertEquals(then.outcome(), now.outcome(), () -> scene + ": outcome of entry " + then.index());
                assertEquals(then.stateHash(), now.stateHash(), () -> scene + ": hash after entry " + then.index());
            }
            recorded.end()
                    .forEach((name, digest) ->
                            assertEquals(digest, replayed.end().get(name), scene + ": " + name));
        }
    }

    private static List<Scene> scenes() throws IOException {
        try (InputStream file = RecordedScenesTest.class.getResourceAsStream("level-4.scenes.gz")) {
            assertNotNull(file);
            return RecordedScenes.read(file);
        }
    }
}
