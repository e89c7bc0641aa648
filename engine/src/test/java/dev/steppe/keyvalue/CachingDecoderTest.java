package dev.steppe.keyvalue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.JobGate;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CachingDecoderTest {
    @Test
    void givesEachRowItsOwnValueHoweverManyThereAre() {
        CachingDecoder<String> values = new CachingDecoder<>(Opaque::text);
        for (int i = 0; i < 10_000; i++) {
            String text = "row " + i * 7 % 2_000;
            assertEquals(text, values.apply(Opaque.of(text)));
        }
    }

    @Test
    void keepsTwoRowsWithOneHash() {
        CachingDecoder<String> values = new CachingDecoder<>(Opaque::text);
        List<String> first = List.of(values.apply(Opaque.of("Aa")), values.apply(Opaque.of("BB")));

        assertSame(first.get(0), values.apply(Opaque.of("Aa")));
        assertSame(first.get(1), values.apply(Opaque.of("BB")));
    }

    @Test
    void parsesTheRowsThatPlansReadOnce() {
        assertParsedOnce(Quota.TABLE.values(), Quota.of(QuotaLimit.of(1, 2).withDevices("gpu", 3)));
        assertParsedOnce(RegionLimits.TABLE.values(), 900L);
        assertParsedOnce(BatchRun.TABLE.values(), new BatchRun(3));
        assertParsedOnce(JobGate.TABLE.values(), JobGate.OPEN.held(true));
    }

    private static <V> void assertParsedOnce(RowCodec<V> codec, V value) {
        V decoded = codec.decode(codec.encode(value));
        assertEquals(value, decoded);
        assertSame(decoded, codec.decode(codec.encode(value)));
    }
}
