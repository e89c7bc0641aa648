package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However the state is laid out, the logs of the releases give the records that they gave when they were recorded. */
@Tag("campaign")
final class RecordedReadsTest {
    private static final int BATCH_ENTRIES = 7;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void everyViewKeepsItsRecordsWhileLaterEntriesAreApplied(int level) throws IOException {
        for (Region region : regions(level)) {
            List<StateView> views = new ArrayList<>();
            EngineFsm fsm = new EngineFsm(RecordedLog.emptyState(level), views::add);
            for (int index = 1; index <= region.log().size(); index++) {
                region.apply(fsm, index, index);
            }
            views.forEach(region::check);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void batchesAndSnapshotsGiveTheSameRecords(int level) throws IOException, OperatingFault {
        for (Region region : regions(level)) {
            EngineFsm fsm = new EngineFsm(RecordedLog.emptyState(level), region::check);
            int entryCount = region.log().size();
            for (int from = 1; from <= entryCount; from += BATCH_ENTRIES) {
                region.apply(fsm, from, Math.min(from + BATCH_ENTRIES - 1, entryCount));
                if (from % 3 == 0) {
                    byte[] snapshot = ImageBytes.of(fsm.capture());
                    StateStore restored = StateStore.ofEmptyLog();
                    fsm = new EngineFsm(restored, region::check);
                    fsm.restore(ImageBytes.source(snapshot, snapshot.length));
                    region.check(restored.view());
                }
            }
        }
    }

    private record Digested(Object result, int digest) {}

    /** {@code latest} has the previous result of each read: most do not change, and a comparison is cheap. */
    private record Region(
            int number,
            List<RecordedLog.Entry> log,
            List<Map<String, Integer>> digests,
            RecordDigest digest,
            Map<String, Digested> latest) {
        /** Applies the entries from {@code from} to {@code to} as one batch. */
        void apply(EngineFsm fsm, int from, int to) {
            for (int index = from; index <= to; index++) {
                RecordedLog.Entry entry = log.get(index - 1);
                EntryPosition at = new EntryPosition().at(index, RegionHistory.TERM, entry.nowMs());
                fsm.apply(at, entry.bytes(), 0, entry.bytes().capacity());
            }
            fsm.applied(to, log.get(to - 1).nowMs());
        }

        void check(StateView view) {
            Map<String, Integer> expected = digests.get((int) view.index() - 1);
            SortedMap<String, Object> results = StateRecords.of(view);
            List<String> differences = new ArrayList<>();
            results.forEach((name, result) -> {
                Integer recorded = expected.get(name);
                if (recorded == null || recorded != digestOf(name, result)) {
                    differences.add(
                            "\n" + name + (recorded == null ? " did not exist, and" : "") + " is now " + result);
                }
            });
            if (!differences.isEmpty() || expected.size() != results.size()) {
                expected.keySet().stream()
                        .filter(name -> !results.containsKey(name))
                        .forEach(name -> differences.add("\n" + name + " is now null"));
            }
            assertEquals(List.of(), differences, () -> "region " + number + " after entry " + view.index());
        }

        private int digestOf(String name, Object result) {
            Digested previous = latest.get(name);
            if (previous != null && previous.result().equals(result)) {
                return previous.digest();
            }
            int value = digest.of(result);
            latest.put(name, new Digested(result, value));
            return value;
        }
    }

    private static List<Region> regions(int level) throws IOException {
        try (InputStream logFile = resource("level-" + level + ".log.gz");
                InputStream readsFile = resource("level-" + level + ".reads.gz")) {
            List<List<RecordedLog.Entry>> logs = RecordedLog.read(logFile);
            List<List<Map<String, Integer>>> digests = RecordedReads.read(readsFile);
            List<Region> regions = new ArrayList<>();
            for (int i = 0; i < logs.size(); i++) {
                regions.add(new Region(i, logs.get(i), digests.get(i), new RecordDigest(), new HashMap<>()));
            }
            return regions;
        }
    }

    private static InputStream resource(String name) {
        InputStream file = RecordedReadsTest.class.getResourceAsStream(name);
        assertNotNull(file, name);
        return file;
    }
}
