package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.table.CanonicalHash;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VolumeHashTest {
    private static Volume volume(String id, int... allocations) {
        List<Volume.Claim> claims = IntStream.of(allocations)
                .mapToObj(number -> new Volume.Claim(new AllocationId(1, number), JobKey.of("job"), "g", true))
                .toList();
        return new Volume("default", id, Volume.Kind.CSI, id, "plugin", true, true, true, List.of(), List.of(), claims);
    }

    private static Settings settings(int level, Volume... volumes) {
        Settings settings = new Settings();
        settings.putLevel(level);
        List.of(volumes).forEach(settings::put);
        return settings;
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "3, 4", "4, 4"})
    void hashDependsOnTheClaimsAndNotOnTheirHistory(int firstLevel, int lastLevel) {
        Settings settings = settings(firstLevel, volume("a", 1, 2, 3), volume("b", 4), volume("c", 9));
        settings.put(volume("a", 1, 3, 5));
        settings.putLevel(lastLevel);
        settings.put(volume("a", 3, 5, 6, 7).toBuilder().ready(false).build());
        settings.put(volume("a", 5, 3, 7));
        settings.dropVolume("default", "c");

        assertEquals(settings(lastLevel, volume("a", 5, 3, 7), volume("b", 4)).hashSum(), settings.hashSum());
        assertNotEquals(
                settings(lastLevel, volume("a", 5, 3, 4), volume("b", 7)).hashSum(), settings.hashSum());
    }

    @Test
    void hashesAVolumeWholeAtLevel3() {
        CanonicalHash whole = new CanonicalHash("volume");
        List.of("default", "a", "CSI", "a", "plugin").forEach(whole::text);
        whole.flag(true).flag(true).flag(true).number(0).number(0).number(1);
        whole.number(1).number(2).text("default").text("job").text("g").flag(true);

        assertEquals(whole.value(), settings(3, volume("a", 2)).operatorHashSum());
    }

    @Test
    void hashesOnlyTheClaimsThatChange() {
        long fewBytes = bytesOfAChange(100);
        long manyBytes = bytesOfAChange(1_000);

        assertTrue(manyBytes < fewBytes + 2_000, fewBytes + " bytes, then " + manyBytes);
    }

    private static long bytesOfAChange(int claimCount) {
        Settings settings =
                settings(4, volume("a", IntStream.range(1, claimCount).toArray()));
        Volume next = volume("a", IntStream.range(2, claimCount + 1).toArray());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        settings.put(next);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
