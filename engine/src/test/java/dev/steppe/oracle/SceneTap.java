package dev.steppe.oracle;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;

/**
 * Collects the entries that tests apply, as the input of {@link RecordedScenes#main}. To use it, compile a copy of
 * {@link EngineFsm} that calls {@link #onApply} before it applies a command, and put the copy first on the class path
 * of the tests. When the JVM exits, the logs are written to the file that {@code -Dsteppe.scenes} names.
 */
public final class SceneTap {
    /** A property makes hundreds of similar logs. */
    private static final int SCENES_PER_TEST_MAX = 4;

    private static final int ENTRIES_MAX = 250;
    private static final int ENTRY_MAX_BYTES = 16 << 10;

    private static final List<RecordedScenes.Scene> SCENES = new ArrayList<>();
    private static final Map<String, Integer> SCENE_COUNTS = new HashMap<>();
    /** The value is null once the entries of a state machine are no longer collected. */
    private static final Map<EngineFsm, List<RecordedScenes.Entry>> LOGS = new WeakHashMap<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(SceneTap::write));
    }

    private SceneTap() {}

    /** {@code view} is the last that {@code fsm} has published. */
    public static synchronized void onApply(EngineFsm fsm, StateView view, EntryPosition at, Command command) {
        if (!LOGS.containsKey(fsm)) {
            LOGS.put(fsm, null);
            String test = runningTest();
            boolean isEmpty = view.stateHash()
                    == RecordedLog.emptyState(view.level()).tx().stateHash();
            if (isEmpty && SCENE_COUNTS.merge(test, 1, Integer::sum) <= SCENES_PER_TEST_MAX) {
                RecordedScenes.Scene scene = new RecordedScenes.Scene(test, view.level(), new ArrayList<>(), Map.of());
                SCENES.add(scene);
                LOGS.put(fsm, scene.log());
            }
        }
        List<RecordedScenes.Entry> log = LOGS.get(fsm);
        if (log != null) {
            byte[] bytes = bytesOf(command);
            if (bytes.length == 0 || bytes.length > ENTRY_MAX_BYTES || log.size() == ENTRIES_MAX) {
                LOGS.put(fsm, null);
            } else {
                log.add(new RecordedScenes.Entry(at.index(), at.term(), at.logTimeMs(), bytes, "", 0));
            }
        }
    }

    /** Returns no bytes for a command that only a test can build. */
    private static byte[] bytesOf(Command command) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        try {
            int length = new CommandCodec().encode(command, buffer, 0);
            return Arrays.copyOf(buffer.byteArray(), length);
        } catch (RuntimeException | Error notEncodable) {
            return new byte[0];
        }
    }

    /** A log that begins in a fixture, or on another thread, gets a number instead of the name of a test's method. */
    private static String runningTest() {
        List<StackWalker.StackFrame> frames = StackWalker.getInstance().walk(Stream::toList);
        boolean isFixture = frames.stream()
                .anyMatch(frame -> frame.getMethodName().matches("invokeBeforeEach.*|instantiateTest.*"));
        return frames.stream()
                .filter(frame -> frame.getClassName().endsWith("Test"))
                .reduce((inner, outer) -> outer)
                .map(frame -> frame.getClassName().replace("dev.steppe.", "") + "."
                        + (isFixture ? Integer.toString(SCENES.size()) : frame.getMethodName()))
                .orElse("server." + SCENES.size());
    }

    private static synchronized void write() {
        try {
            RecordedScenes.write(SCENES, Path.of(System.getProperty("steppe.scenes")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
