package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.table.TableOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replays generated tables, and the first lines of the real trace if it is available. */
final class VmReplayTest {
    private static final Path DATA =
            Path.of(System.getProperty("steppe.data", "../../shared/data"), "azure_v1_arrivals");
    private static final int REAL_LINES = 3_000;

    @TempDir
    private Path directory;

    private Path first;
    private Path second;

    @BeforeEach
    void makeTables() throws IOException {
        ArrivalMaker maker = new ArrivalMaker(1);
        write("flavors.csv", ArrivalMaker.FLAVORS);
        first = write("first.csv", maker.table(300, 40));
        second = write("second.csv", maker.table(12_300, 20));
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private VmReplayReport replay(List<Path> tables, int nodeCount, int planners) throws OperatingFault, IOException {
        return VmReplay.run(new VmReplay.Setup(
                tables,
                directory.resolve("flavors.csv"),
                directory.resolve("duration_bins.csv"),
                nodeCount,
                planners,
                7,
                TableOptions.DEFAULT));
    }

    private static long lineCount(Path table) throws IOException {
        return Files.readAllLines(table).size() - 1L;
    }

    @Test
    void placesMachinesWithCapacityAndEndsThem() throws OperatingFault, IOException {
        VmReplayReport report = replay(List.of(first, second), 12, 1);
        assertEquals(List.of(), report.replay().violations());
        assertEquals(lineCount(first) + lineCount(second), report.replay().pods());
        assertEquals(report.replay().pods(), report.replay().placed());
        assertTrue(report.left() > 0 && report.left() < report.replay().placed(), "left: " + report.left());
        assertEquals(0, report.replay().planConflicts());
    }

    @Test
    void finalStateIgnoresOrderAndCompressionOfTables() throws OperatingFault, IOException {
        Path packed = directory.resolve("second.csv.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(second, out);
        }
        long hash = replay(List.of(first, second), 12, 1).replay().stateHash();
        assertEquals(hash, replay(List.of(packed, first), 12, 1).replay().stateHash());
        assertNotEquals(hash, replay(List.of(first), 12, 1).replay().stateHash());
    }

    @Test
    void allocatesNothingTwiceUnderShortage() throws OperatingFault, IOException {
        for (int planners : new int[] {1, 5}) {
            VmReplayReport report = replay(List.of(first, second), 1, planners);
            assertEquals(List.of(), report.replay().violations());
            assertEquals(lineCount(first) + lineCount(second), report.replay().pods());
            assertTrue(report.replay().placed() < report.replay().pods(), planners + " planners placed all machines");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    300,0,b,1,0  | 300,0,x,1,0   | line 3: flavor is 'x'; write a flavor that the table of flavors has
                    300,0,b,1,0  | 300,zero,b,,  | line 3: batch_id is 'zero'; write a whole number from 0
                    300,0,b,1,0  | 300,0,b       | line 3: duration_bin is missing; the line is too short
                    600,0,b,1,0  | 300,0,b,1,0   | line 3: time_s is '300'; the row before has 600; sort the rows
                    300,0,b,46,0 | 300,0,b,1,0   | line 2: duration_bin is '46'; write a whole number from 0 to 45
                    300,0,b,1,0  | 300,0,b,1,yes | line 3: censored is 'yes'; write a whole number from 0 to 1
                    """)
    void namesTheLineThatItCannotRead(String left, String right, String message) throws IOException {
        Path table = write("wrong.csv", "time_s,batch_id,flavor,duration_bin,censored\n" + left + "\n" + right + "\n");
        OperatingFault fault = assertThrows(OperatingFault.class, () -> replay(List.of(table), 2, 1));
        assertTrue(String.valueOf(fault.getMessage()).contains("wrong.csv " + message), fault::getMessage);
    }

    @Test
    void rejectsFilesWithoutTable() throws IOException {
        assertRefused("time_s,flavor\n300,b\n", "line 1: no column batch_id; name it in this line");
        assertRefused("time_s,batch_id,flavor\n", "has no arrivals");
        assertRefused("", "has no line that names its columns");
        assertRefused("x".repeat(100_000), "has no line that names its columns");
    }

    private void assertRefused(String text, String message) throws IOException {
        Path table = write("none.csv", text);
        OperatingFault fault = assertThrows(OperatingFault.class, () -> replay(List.of(table), 2, 1));
        assertTrue(String.valueOf(fault.getMessage()).contains("none.csv " + message), fault::getMessage);
    }

    @Test
    void refusesAPackedTableThatWasCutOff() throws IOException {
        Path packed = directory.resolve("cut.csv.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(first, out);
        }
        byte[] whole = Files.readAllBytes(packed);
        Files.write(packed, java.util.Arrays.copyOf(whole, whole.length / 2));
        OperatingFault fault = assertThrows(OperatingFault.class, () -> replay(List.of(packed), 12, 1));
        assertTrue(String.valueOf(fault.getMessage()).contains("cannot be unpacked after line"), fault::getMessage);
    }

    @Test
    void refusesTablesWhoseTimesOverlap() {
        OperatingFault fault = assertThrows(OperatingFault.class, () -> replay(List.of(first, first), 12, 1));
        assertTrue(String.valueOf(fault.getMessage()).contains("name tables whose times do not overlap"));
    }

    @Test
    void placesTheFirstMachinesOfTheRealTrace() throws OperatingFault, IOException {
        assumeTrue(Files.isDirectory(DATA), "the arrival trace is not in " + DATA.toAbsolutePath());
        Path some;
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                new GZIPInputStream(Files.newInputStream(DATA.resolve("azure_v1_dev.csv.gz"))),
                StandardCharsets.UTF_8))) {
            some = write("some.csv", lines.lines().limit(REAL_LINES + 1L).collect(Collectors.joining("\n")));
        }
        VmReplayReport report = VmReplay.run(new VmReplay.Setup(
                List.of(some),
                DATA.resolve("flavors.csv"),
                DATA.resolve("duration_bins.csv"),
                300,
                1,
                1,
                TableOptions.DEFAULT));
        assertEquals(List.of(), report.replay().violations());
        assertEquals(REAL_LINES, report.replay().placed());
    }
}
