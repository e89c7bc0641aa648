package dev.steppe.meter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.meter.ProcessorMeter.Sample;
import dev.steppe.meter.ProcessorMeter.ThreadUsage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProcessorMeterTest {
    private static ThreadUsage thread(String name, long amount) {
        return new ThreadUsage(name, new Usage(amount, 10 * amount));
    }

    @Test
    void countsANewThreadWhollyAndAnEndedThreadOnlyInTheProcess() {
        Sample start = new Sample(100, Map.of(1L, thread("api", 30), 2L, thread("api", 50)));
        Sample end = new Sample(170, Map.of(1L, thread("api", 35), 3L, thread("api", 7), 4L, thread("log", 1)));
        Sample used = end.since(start);
        assertEquals(70, used.processNs());
        assertEquals(Map.of("api", new Usage(12, 120), "log", new Usage(1, 10)), used.byName());
        assertEquals(new Usage(1, 10), used.of("log"::equals));
    }

    @Test
    void seesWhatAThreadAllocatesDirectlyAndThroughAConnection() throws IOException {
        String name = Thread.currentThread().getName();
        for (ProcessorMeter meter :
                List.of(ProcessorMeter.OWN, ProcessorMeter.of(ManagementFactory.getPlatformMBeanServer()))) {
            Sample start = meter.sample();
            byte[] allocated = new byte[1 << 22];
            assertTrue(meter.sample().since(start).of(name::equals).allocatedBytes() >= allocated.length);
        }
    }

    @Test
    void showsTheCompilerOfThisJvm() {
        assertTrue(ProcessorMeter.sampleWithRuntime().byName().containsKey(ProcessorMeter.COMPILER));
    }
}
