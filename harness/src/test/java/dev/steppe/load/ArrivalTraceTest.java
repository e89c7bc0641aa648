package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.load.ArrivalTrace.Arrival;
import dev.steppe.text.table.TableOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArrivalTraceTest {
    private static final List<Arrival> WANTED =
            List.of(new Arrival(0, 10), new Arrival(500_000_000, 200), new Arrival(2_000_000_000, 1));

    @TempDir
    private Path directory;

    private ArrivalTrace read(String text) throws Exception {
        Path file = Files.write(directory.resolve("arrivals.csv"), text.getBytes(StandardCharsets.UTF_8));
        return ArrivalTrace.read(file, new TableOptions((char) 0, note -> {}));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "seconds,count\n0,10\n0.5,200\n2,1\n",
                "\uFEFFSeconds;Count\r\n0;10\r\n0,5;200\r\n2;1\r\n",
                "# of a Monday\nseconds,count,who\n2,1,a\n0,10,b\n0.5,200,c\n",
                "\"count\"\t\"seconds\"\n10\t1700000000\n200\t1700000000.5\n1\t1700000002\n",
            })
    void readsATraceAsPeopleSaveIt(String text) throws Exception {
        assertEquals(WANTED, read(text).arrivals());
    }

    @Test
    void timesCountFromTheFirstJob() throws Exception {
        ArrivalTrace trace = read("seconds,count\n3,7\n4,7\n");
        assertEquals(14, trace.allocationCount());
        assertEquals(1_000_000_000, trace.durationNs());
    }

    @Test
    void refusalsNameTheLine() {
        assertRefused(" line 3: seconds is '-1'; write a number from 0 to ", "seconds,count\n0,1\n-1,1\n");
        assertRefused(" line 2: count is '0'; write a whole number from 1 to 50000", "seconds,count\n0,0\n");
        assertRefused(" has no rows", "seconds,count\n");
        assertRefused(" has no line that names its columns: write seconds", "0,1\n2,3\n");
    }

    private void assertRefused(String message, String text) {
        OperatingFault fault = assertThrows(OperatingFault.class, () -> read(text));
        assertTrue(String.valueOf(fault.getMessage()).contains(message), fault::getMessage);
    }
}
