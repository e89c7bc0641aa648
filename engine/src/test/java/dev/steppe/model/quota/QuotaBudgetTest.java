package dev.steppe.model.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.placement.Usage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaBudgetTest {
    private static final String GPU = "nvidia/gpu/t4";
    private static final String FPGA = "xilinx/fpga/u50";
    private static final QuotaLimit LIMIT = new QuotaLimit(0, 1, 0, 0, new TreeMap<>(Map.of("gpu", 1, "fpga", 1)));

    private final QuotaBudget full =
            new QuotaBudget("q", LIMIT, cores(1).plus(device(GPU)).plus(device(FPGA)));

    @Test
    void leavesCoresToTheJobsAheadThatLackThem() {
        QuotaBudget budget = full.behind(cores(1), true);

        assertFalse(budget.mayEvictFor(cores(1)));
        assertTrue(budget.mayEvictFor(cores(0)));
    }

    @Test
    void evictsForAnotherTypeOfDeviceThanTheJobsAheadLack() {
        QuotaBudget budget = full.behind(device(GPU), true);

        assertFalse(budget.mayEvictFor(device("gpu")));
        assertFalse(budget.mayEvictFor(device("nvidia/gpu/a100")));
        assertTrue(budget.mayEvictFor(device(FPGA)));
        assertTrue(budget.mayEvictFor(cores(0)));
    }

    @Test
    void limitsReservedCores() {
        assertEquals(
                new QuotaShortage("q", "cores exhausted (2 needed > 1 limit)"),
                Restriction.of(full.shortage(cores(1))));
        assertNull(full.shortage(cores(0)));
    }

    @Test
    void allowsNothingOfALimitOfMinusOne() {
        QuotaBudget budget = new QuotaBudget("q", QuotaLimit.of(0, -1), Usage.NONE);
        assertEquals(
                new QuotaShortage("q", "memory exhausted (100 needed > 0 limit)"),
                Restriction.of(budget.shortage(cores(0))));
    }

    @Test
    void countsAFractionOfADeviceAsThatFraction() {
        Held.Device quarter = new Held.Device("t", GPU, List.of("gpu0"), 250);
        Usage each = Usage.of(Resources.NONE, Held.NONE.withParts(List.of(), List.of(), List.of(quarter)));
        assertEquals(4, new QuotaBudget("q", LIMIT, Usage.NONE).fittingCount(each, 9));
    }

    private static Usage cores(int count) {
        return new Usage(100, count, 100, 100, 0, new TreeMap<>());
    }

    private static Usage device(String name) {
        return new Usage(100, 0, 100, 100, 0, new TreeMap<>(Map.of(name, Usage.WHOLE_DEVICE)));
    }

    @ParameterizedTest
    @CsvSource({
        "gpu, gpu, true",
        "gpu, acme/gpu, true",
        "gpu, acme/gpu/a/b, true",
        "gpu, gpus, false",
        "gpu, gpu/tpu, false",
        "gpu, acme/gpus/a, false",
        "a, acme/gpu/a, false",
        "acme/gpu, acme/gpu, true",
        "acme/gpu, acme/gpu/a, true",
        "acme/gpu, acme/gpus, false",
        "acme/gpu, gpu, false",
        "acme/gpu/a, acme/gpu, false"
    })
    void nameCoversWholePartsOfAnother(String general, String specific, boolean covers) {
        assertEquals(covers, DeviceNames.covers(general, specific));
    }
}
