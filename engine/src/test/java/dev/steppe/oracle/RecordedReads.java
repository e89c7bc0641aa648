package dev.steppe.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.steppe.fsm.EngineFsm;
import dev.steppe.state.StateStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Digests of all {@link StateRecords} after each entry of a {@link RecordedLog}. The file is compressed text: a line
 * {@code region}, then for each entry a line {@code entry} and the reads whose result changed, as {@code name=digest};
 * {@code name=} is a read that no longer has a result.
 */
final class RecordedReads {
    private RecordedReads() {}

    /** Arguments: a level, the file of its logs, and the file to write. */
    public static void main(String[] arguments) throws IOException {
        try (InputStream logs = Files.newInputStream(Path.of(arguments[1]));
                PrintStream out = new PrintStream(
                        new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[2]))), false, UTF_8)) {
            for (List<RecordedLog.Entry> log : RecordedLog.read(logs)) {
                write(Integer.parseInt(arguments[0]), log, out);
            }
        }
    }

    private static void write(int level, List<RecordedLog.Entry> log, PrintStream out) {
        StateStore store = RecordedLog.emptyState(level);
        EngineFsm fsm = new EngineFsm(store, view -> {});
        RecordDigest digest = new RecordDigest();
        SortedMap<String, Integer> digests = new TreeMap<>();
        out.print("region\n");
        long index = 0;
        for (RecordedLog.Entry entry : log) {
            RecordedLog.replayed(fsm, ++index, entry.bytes(), entry.nowMs());
            out.print("entry\n");
            SortedMap<String, Object> results = StateRecords.of(store.view());
            for (String name : List.copyOf(digests.keySet())) {
                if (!results.containsKey(name)) {
                    digests.remove(name);
                    out.print(name + "=\n");
                }
            }
            results.forEach((name, result) -> {
                Integer now = digest.of(result);
                if (!now.equals(digests.put(name, now))) {
                    out.print(name + "=" + Integer.toHexString(now) + "\n");
                }
            });
        }
    }

    /** For each region and each of its entries, the digests by the name of the read. */
    static List<List<Map<String, Integer>>> read(InputStream file) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(new GZIPInputStream(file), UTF_8));
        List<List<Map<String, Integer>>> regions = new ArrayList<>();
        Map<String, Integer> digests = new HashMap<>();
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            int equals = line.lastIndexOf('=');
            if (line.equals("region")) {
                regions.add(new ArrayList<>());
                digests = new HashMap<>();
            } else if (line.equals("entry")) {
                digests = new HashMap<>(digests);
                regions.get(regions.size() - 1).add(digests);
            } else if (line.endsWith("=")) {
                digests.remove(line.substring(0, equals));
            } else {
                digests.put(line.substring(0, equals), Integer.parseUnsignedInt(line.substring(equals + 1), 16));
            }
        }
        return regions;
    }
}
