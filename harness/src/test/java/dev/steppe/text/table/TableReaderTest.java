package dev.steppe.text.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.OperatingFault;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A small table as editors, spreadsheets and exports save it, and tables that are ambiguous. */
final class TableReaderTest {
    private static final Column NAME = Column.text("name");
    private static final Column CPU = Column.number("cpu_milli");
    private static final Column MEMORY = Column.number("memory_gb");
    private static final Column MODEL = Column.text("model").orNone();
    private static final List<Column> COLUMNS = List.of(NAME, CPU, MEMORY, MODEL);

    private static final List<String> ROWS = List.of("Zoë 12000 0.75 T4|G2", "b 1500 16 ");
    private static final String PLAIN = """
            name,cpu_milli,memory_gb,model
            Zoë,12000,0.75,T4|G2
            b,1500,16,
            """;

    @TempDir
    private Path directory;

    private final List<String> notes = new ArrayList<>();

    private List<String> read(byte[] bytes, char decimalMark) throws OperatingFault, IOException {
        Path file = Files.write(directory.resolve("t.csv"), bytes);
        return TableReader.all(
                file,
                COLUMNS,
                new TableOptions(decimalMark, notes::add),
                row -> row.text(NAME) + " " + row.whole(CPU, 0, 1_000_000) + " "
                        + row.amount(MEMORY, 1_000_000).stripTrailingZeros().toPlainString() + " " + row.text(MODEL));
    }

    private List<String> read(String text) throws OperatingFault, IOException {
        return read(text.getBytes(StandardCharsets.UTF_8), (char) 0);
    }

    private void assertRefused(String message, String text) {
        OperatingFault fault = assertThrows(OperatingFault.class, () -> read(text));
        assertEquals(directory.resolve("t.csv") + message, fault.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void readsEveryLineEnd(String end) throws OperatingFault, IOException {
        assertEquals(ROWS, read(PLAIN.replace("\n", end)));
        assertEquals(ROWS, read(PLAIN.strip().replace("\n", end)));
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, false",
        "UTF-8, true",
        "UTF-16LE, true",
        "UTF-16BE, true",
        "windows-1252, false",
    })
    void readsEveryEncoding(String encoding, boolean isMarked) throws OperatingFault, IOException {
        byte[] text = ((isMarked ? "\uFEFF" : "") + PLAIN).getBytes(Charset.forName(encoding));
        assertEquals(ROWS, read(text, (char) 0));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(text);
        }
        assertEquals(ROWS, read(packed.toByteArray(), (char) 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name;cpu_milli;memory_gb;model\nZoë;12000;0,75;T4|G2\nb;1500;16;\n",
                "name\tcpu_milli\tmemory_gb\tmodel\nZoë\t12000\t0.75\tT4|G2\nb\t1500\t16\t\n",
                "name|cpu_milli|memory_gb|model\nZoë|12000|0.75|\"T4|G2\"\nb|1500|16|\n",
                "\"name\",\"cpu_milli\",\"memory_gb\",\"model\"\n\"Zoë\",\"12,000\",\"0.75\",\"T4|G2\"\n\"b\",1500,16,\n",
                "name, cpu_milli, memory_gb, model\n\"Zoë\", \"12,000\", 0.75, \"T4|G2\"\nb, 1500, 16,\n",
                "Name ,CPU Milli,Memory (GB),MODEL\nZoë,1.2E+04,0.750, T4|G2 \nb,1500.0,1.6E+01,\n",
                "model,note,memory_gb,cpu_milli,name,,\nT4|G2,\"a, b\",0.75,12000,Zoë,,\n,,16,1500,b,,\n",
                "name;cpu_milli;memory_gb;model\nZoë;12.000,0;0,75;T4|G2\nb;1.500;16;\n",
            })
    void readsOtherSeparatorsNamesAndNumbers(String text) throws OperatingFault, IOException {
        assertEquals(ROWS, read(text));
        assertEquals(List.of(), notes);
    }

    @Test
    void findsTheTableBetweenOtherLines() throws OperatingFault, IOException {
        String[] lines = PLAIN.split("\n", -1);
        String above = "sep=,\nFleet of June, in use\n,,,\n\nDetails,Values,,\n";
        assertEquals(ROWS, read(above + lines[0] + "\n\n" + lines[1] + "\n,,,\n   \n" + lines[2] + "\n,,,\n\n"));
        assertEquals(List.of(), notes);
        assertEquals(ROWS, read(above + PLAIN + "Total,13500,16.75,\n\nSource: the fleet team\n"));
        assertEquals(ROWS, read("```csv\n# of June\n" + PLAIN + "```\n"));
        Path file = directory.resolve("t.csv");
        assertEquals(
                List.of(
                        file + ": passed over 2 lines that are no rows, the first is line 9, 'Total'",
                        file + ": passed over line 6, '```'"),
                notes);
    }

    @Test
    void rejectsAmbiguousNumbers() throws OperatingFault, IOException {
        String text = "name;cpu_milli;memory_gb\na;12.000;16\n";
        assertRefused(
                " line 2: cpu_milli is '12.000', which may be 12.000 or 12000; write it without the mark, or say"
                        + " --decimal-mark",
                text);
        assertEquals(List.of("a 12000 16 "), read(text.getBytes(StandardCharsets.UTF_8), ','));
        assertEquals(List.of("a 12 16 "), read(text.getBytes(StandardCharsets.UTF_8), '.'));
        assertRefused(
                " line 2: memory_gb is '1,125', which may be 1.125 or 1125; write it without the mark, or say"
                        + " --decimal-mark",
                "name,cpu_milli,memory_gb\na,12000,\"1,125\"\n");
        assertEquals(List.of("a 1 1.125 "), read("name,cpu_milli,memory_gb\na,1,1.125\n"));
    }

    @Test
    void namesTheLineThatItCannotRead() {
        assertRefused(" line 4 has nothing but 'c'; complete or remove the line", PLAIN + "c"); // Possibly truncated.
        assertRefused(
                " line 3 has nothing but 'c'; complete or remove the line",
                "\n" + PLAIN.lines().findFirst().orElseThrow() + "\nc,,,\n");
        assertRefused(" line 4: memory_gb is missing; the line is too short", PLAIN + "c,12");
        assertRefused(" line 4: cpu_milli is 'many'; write a whole number from 0 to 1000000", PLAIN + "c,many,1,\n");
        assertRefused(" line 4: cpu_milli is ''; write a whole number from 0 to 1000000", PLAIN + "c,,1,\n");
        assertRefused(" line 4: memory_gb is '0'; write a number above 0, at most 1000000", PLAIN + "c,5,0,\n");
        assertRefused(
                " line 4 has more values than columns have names; put values that hold a separator in quotes",
                PLAIN + "c,5,0,75,T4\n");
        assertRefused(
                " line 4, 'Total', is no row, and rows follow it; remove or rename it",
                PLAIN + "Total,13500,16.75,\nc,5,1,\n");
        assertRefused(
                " line 4 cannot be split into values; look for a quote that does not end, and write quotes inside a"
                        + " value twice",
                PLAIN + "\"c,5,1,\nd,5,1,\n");
    }

    @Test
    void namesWhatIsWrongWithTheNames() {
        assertRefused(
                " has no line that names its columns: write name, cpu_milli, memory_gb above the values", "a,1,2\n");
        assertRefused(
                " has no line that names its columns: write name, cpu_milli, memory_gb above the values",
                "x".repeat(200_000));
        assertRefused(
                " line 2: no column memory_gb; name it in this line, as the others", "fleet\nname,cpu_milli\na,1\n");
        assertRefused(" line 1: two columns cpu_milli; rename or remove one", "name,CPU milli,cpu-milli,memory_gb\n");
        assertRefused(
                " line 1: values above the names of the columns, which are in line 2; move the names to the top",
                "a,1,2\nname,cpu_milli,memory_gb\nb,1,2\n");
        assertRefused(
                " has no rows: write one line for each below the names of the columns", "name,cpu_milli,memory_gb");
    }

    /** After all readable rows. */
    @Test
    void refusesBytesThatAreNoText() throws OperatingFault, IOException {
        byte[] text = (PLAIN + "c,1,1,€\nd,1,1,?\n").getBytes(StandardCharsets.UTF_8);
        text[text.length - 2] = (byte) 0x81;
        OperatingFault fault = assertThrows(OperatingFault.class, () -> read(text, (char) 0));
        assertEquals(
                directory.resolve("t.csv") + " is no text in any usual encoding after line 4; save it as UTF-8",
                fault.getMessage());
    }

    @Test
    void refusesWorkbooks() {
        assertRefused(" is a workbook or a zip archive: save its table as CSV, or unpack it first", "PK\u0003\u0004");
    }

    /** The first non-ASCII character decides, wherever it is; the table is longer than any buffer. */
    @Test
    void readsLongTablesInEveryEncoding() throws OperatingFault, IOException {
        int count = 30_000;
        String rows = IntStream.range(0, count)
                .mapToObj(i -> (i == count - 1 ? "Zoë" : "pod-" + i) + "," + i + ",1," + "\n")
                .collect(Collectors.joining());
        String text = "name,cpu_milli,memory_gb,model\n" + rows;
        for (Charset charset : List.of(StandardCharsets.UTF_8, Charset.forName("windows-1252"))) {
            List<String> read = read(text.getBytes(charset), (char) 0);
            assertEquals(count, read.size());
            assertEquals("pod-17000 17000 1 ", read.get(17_000));
            assertEquals("Zoë " + (count - 1) + " 1 ", read.get(count - 1));
        }
    }
}
