package dev.steppe.oracle;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The logs that the tests of a release applied, with the results of that release. The random regions of
 * {@link RecordedLog} use few commands, while the tests of a release have a scene for each command and each rule.
 * {@link SceneTap} collects the logs.
 */
final class RecordedScenes {
    private static final int LISTED_JOBS_MAX = 16;

    private RecordedScenes() {}

    /** One entry of a log, with its outcome and the hash of the state after it. */
    record Entry(long index, long term, long nowMs, byte[] bytes, String outcome, long stateHash) {}

    /**
     * The log of one test, from an empty state at {@code level}.
     *
     * @param end the digests of the last state: of each table's records, and of the bytes of its snapshot
     */
    record Scene(String name, int level, List<Entry> log, Map<String, Integer> end) {}

    /**
     * Arguments: the file to write, then the files that {@link SceneTap} or this method wrote. For a closed level, the
     * release must run this.
     */
    public static void main(String[] arguments) throws IOException, OperatingFault {
        List<Scene> tapped = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            try (InputStream file = Files.newInputStream(Path.of(arguments[i]))) {
                tapped.addAll(read(file));
            }
        }
        tapped.sort(Comparator.comparing(scene -> -scene.log().size()));
        List<Scene> scenes = new ArrayList<>();
        Set<Long> prefixes = new HashSet<>();
        for (Scene scene : tapped) {
            Scene applicable = applicablePart(scene);
            if (addPrefixes(applicable, prefixes)) {
                scenes.add(replayed(applicable, true));
            }
        }
        scenes.sort(Comparator.comparing(Scene::name)); // Similar logs compress better as neighbours.
        write(scenes, Path.of(arguments[0]));
    }

    /** Returns false if the log is the beginning of an earlier log. */
    private static boolean addPrefixes(Scene scene, Set<Long> prefixes) {
        long prefix = scene.level();
        boolean isNew = false;
        for (Entry entry : scene.log()) {
            prefix = prefix * 0x9E3779B97F4A7C15L + Objects.hash(Arrays.hashCode(entry.bytes()), entry.nowMs());
            isNew = prefixes.add(prefix);
        }
        return isNew;
    }

    /** Cuts the log before an entry that stops a server, as tests of broken invariants have. */
    private static Scene applicablePart(Scene scene) {
        EngineFsm fsm = new EngineFsm(RecordedLog.emptyState(scene.level()), view -> {});
        List<Entry> log = new ArrayList<>();
        for (Entry entry : scene.log()) {
            try {
                log.add(applied(fsm, entry));
            } catch (RuntimeException | Error stopped) {
                break;
            }
        }
        return new Scene(scene.name(), scene.level(), log, Map.of());
    }

    /** The same log with the results of this build. */
    static Scene replayed(Scene scene, boolean takesShortcuts) throws OperatingFault {
        StateStore store = RecordedLog.emptyState(scene.level());
        EngineFsm fsm =
                takesShortcuts ? new EngineFsm(store, view -> {}) : EngineFsm.withoutShortcuts(store, view -> {});
        List<Entry> log = new ArrayList<>();
        for (Entry entry : scene.log()) {
            log.add(applied(fsm, entry));
        }
        Map<String, Integer> end = new TreeMap<>();
        putTables(store.view(), end);
        byte[] snapshot = ImageBytes.of(fsm.capture());
        end.put("snapshot", Arrays.hashCode(snapshot));

        StateStore restored = StateStore.ofEmptyLog();
        new EngineFsm(restored, view -> {}).restore(ImageBytes.source(snapshot, snapshot.length));
        Map<String, Integer> tables = new TreeMap<>();
        putTables(restored.view(), tables);
        end.put("tables after a restore", tables.hashCode());
        end.put("hash after a restore", Long.hashCode(restored.view().stateHash()));
        return new Scene(scene.name(), scene.level(), log, end);
    }

    private static void putTables(StateView view, Map<String, Integer> digests) {
        RecordDigest digest = new RecordDigest();
        StateRecords.of(view).forEach((name, result) -> {
            if (name.startsWith("table of ") || name.equals("key-value table")) {
                digests.put(name, digest.of(result));
            } else if (name.startsWith("node ")) {
                digests.merge("nodes", digest.of(result), Integer::sum);
            }
        });
    }

    private static Entry applied(EngineFsm fsm, Entry entry) {
        EntryPosition at = new EntryPosition().at(entry.index(), entry.term(), entry.nowMs());
        CommandOutcome outcome = fsm.apply(at, new UnsafeBuffer(entry.bytes()), 0, entry.bytes().length);
        fsm.applied(entry.index(), entry.nowMs());
        return new Entry(entry.index(), entry.term(), entry.nowMs(), entry.bytes(), inShort(outcome), fsm.stateHash());
    }

    /** Leaves out messages, which may be worded anew, and the entry's own index. */
    private static String inShort(CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.Done) {
            return "done";
        } else if (outcome instanceof CommandOutcome.Refused refused) {
            return "refused " + refused.refusal().code();
        } else if (outcome instanceof CommandOutcome.JobsRegistered several) {
            List<String> jobs =
                    several.jobs().stream().map(RecordedScenes::inShort).toList();
            return jobs.size() <= LISTED_JOBS_MAX ? jobs.toString() : jobs.size() + " jobs, digest " + jobs.hashCode();
        } else if (outcome instanceof CommandOutcome.NodesReported reported) {
            return "reported, except " + new TreeSet<>(reported.unknownNodeIds());
        } else if (outcome instanceof CommandOutcome.RolloutMoved moved) {
            return "rollout " + moved.outcome();
        }
        return RecordedLog.inShort(outcome);
    }

    static void write(List<Scene> scenes, Path file) throws IOException {
        try (DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(file))))) {
            out.writeInt(scenes.size());
            for (Scene scene : scenes) {
                out.writeUTF(scene.name());
                out.writeInt(scene.level());
                out.writeInt(scene.log().size());
                for (Entry entry : scene.log()) {
                    out.writeLong(entry.index());
                    out.writeLong(entry.term());
                    out.writeLong(entry.nowMs());
                    out.writeInt(entry.bytes().length);
                    out.write(entry.bytes());
                    out.writeUTF(entry.outcome());
                    out.writeLong(entry.stateHash());
                }
                out.writeInt(scene.end().size());
                for (Map.Entry<String, Integer> digest : scene.end().entrySet()) {
                    out.writeUTF(digest.getKey());
                    out.writeInt(digest.getValue());
                }
            }
        }
    }

    static List<Scene> read(InputStream file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(new GZIPInputStream(file)))) {
            List<Scene> scenes = new ArrayList<>();
            for (int sceneCount = in.readInt(); sceneCount > 0; sceneCount--) {
                Scene scene = new Scene(in.readUTF(), in.readInt(), new ArrayList<>(), new TreeMap<>());
                for (int entryCount = in.readInt(); entryCount > 0; entryCount--) {
                    scene.log()
                            .add(new Entry(
                                    in.readLong(),
                                    in.readLong(),
                                    in.readLong(),
                                    in.readNBytes(in.readInt()),
                                    in.readUTF(),
                                    in.readLong()));
                }
                for (int digestCount = in.readInt(); digestCount > 0; digestCount--) {
                    scene.end().put(in.readUTF(), in.readInt());
                }
                scenes.add(scene);
            }
            return scenes;
        }
    }
}
