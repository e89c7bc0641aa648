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
 * failure names the test of that release which made the log. A smaller selection of logs pins level 5
 * ({@code engine/docs/internals/apply-levels.md#the-fixture-of-the-open-level}).
 */
final class RecordedScenesTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void appliesEveryCommandAsTheReleaseDid(boolean takesShortcuts) throws IOException, OperatingFault {
        assertReplaysAsRecorded("level-4.scenes.gz", takesShortcuts);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void appliesEveryRuleOfLevel5AsRecorded(boolean takesShortcuts) throws IOException, OperatingFault {
        assertReplaysAsRecorded("level-5.scenes.gz", takesShortcuts);
    }

    private static void assertReplaysAsRecorded(String fixture, boolean takesShortcuts)
            throws IOException, OperatingFault {
        for (Scene recorded : scenes(fixture)) {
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

    private static List<Scene> scenes(String fixture) throws IOException {
        try (InputStream file = RecordedScenesTest.class.getResourceAsStream(fixture)) {
            assertNotNull(file, fixture);
            return RecordedScenes.read(file);
        }
    }
}
