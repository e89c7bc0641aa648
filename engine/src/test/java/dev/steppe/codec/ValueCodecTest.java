package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.effort.Effort;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.volume.Volume;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ValueCodecTest {
    private static final ValueCodec<List<GroupFailure>> FAILURES = PlacementCodecs.FAILURES;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final AnyRecords any = new AnyRecords(new Random(41));

    @Test
    @Tag("effort")
    void readsWhatItWrote() throws MalformedBytes {
        for (int round = 0; round < Effort.times(100); round++) {
            comesBack(JobCodecs.JOB, any.next(Job.class));
            comesBack(NodeCodecs.NODE, any.next(Node.class));
            comesBack(PlacementCodecs.HELD, any.next(Held.class));
            comesBack(HistoryCodecs.HISTORY, any.next(History.class));
            comesBack(PlacementCodecs.BLOCKAGE, any.next(Blockage.class));
            comesBack(FAILURES, List.of(any.next(GroupFailure.class)));
            comesBack(RolloutCodecs.GROUPS, List.of(any.next(GroupState.class)));
            comesBack(RolloutCodecs.MEMBERSHIP, any.next(RolloutMembership.class));
            comesBack(ConfigCodecs.CONFIG, any.next(SchedulerConfig.class));
            comesBack(ConfigCodecs.POOL, any.next(NodePool.class));
            comesBack(ConfigCodecs.VOLUME, any.next(Volume.class));
        }
    }

    /** Damaged bytes are refused, or they are the only form of another value. */
    @Test
    @Tag("effort")
    void readsNoBytesInTwoWays() {
        Random random = new Random(43);
        for (int round = 0; round < Effort.times(100); round++) {
            staysCanonical(JobCodecs.JOB, any.next(Job.class), random);
            staysCanonical(NodeCodecs.NODE, any.next(Node.class), random);
            staysCanonical(HistoryCodecs.HISTORY, any.next(History.class), random);
            staysCanonical(ConfigCodecs.VOLUME, any.next(Volume.class), random);
        }
    }

    @Test
    void takesAByteForTheDefaultValue() {
        assertArrayEquals(new byte[] {0}, bytes(PlacementCodecs.HELD, Held.NONE));
        assertArrayEquals(new byte[] {0}, bytes(HistoryCodecs.HISTORY, History.NONE));
        assertArrayEquals(new byte[] {0}, bytes(PlacementCodecs.BLOCKAGE, Blockage.NONE));
    }

    @Test
    void writesTheAgeOfABlockageInPlaceOfAnEmptyText() {
        assertEquals(
                "01000000" + "0a" + "73696e6365" + "0e12" + "000000",
                HexFormat.of()
                        .formatHex(bytes(PlacementCodecs.BLOCKAGE, Blockage.NONE.withSince(new Blockage.Since(7, 9)))));
    }

    @Test
    void refusesTheDefaultValueWrittenOut() {
        assertEquals(
                "default values must be omitted, but one is written before byte 5",
                refusal(PlacementCodecs.HELD, new byte[] {1, 0, 0, 0, 0}));
    }

    @Test
    void refusesKeysThatDoNotAscend() {
        byte[] bytes = bytes(BasicCodecs.TEXT_MAP, new TreeMap<>(java.util.Map.of("a", "", "b", "")));
        bytes[5] = 'a';
        assertEquals("keys out of order before byte 6", refusal(BasicCodecs.TEXT_MAP, bytes));
    }

    @Test
    void trustsNoCount() {
        assertEquals(
                "a count of 40 is negative or exceeds the remaining bytes, before byte 1",
                refusal(BasicCodecs.TEXTS, new byte[] {80, 0, 0}));
        assertEquals(
                "a count of -1 is negative or exceeds the remaining bytes, before byte 1",
                refusal(BasicCodecs.TEXTS, new byte[] {1, 0, 0}));
    }

    @Test
    void givesEveryConstantACode() throws IllegalAccessException {
        int enumCount = 0;
        for (Field field : EnumCodec.class.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) || field.getType() != EnumCodec.class) {
                continue;
            }
            EnumCodec<?> codec = (EnumCodec<?>) field.get(null);
            Enum<?>[] constants = codec.byCode().get(0).getDeclaringClass().getEnumConstants();
            assertEquals(Set.of(constants), Set.copyOf(codec.byCode()), field.getName());
            assertEquals(constants.length, codec.byCode().size(), field.getName());
            enumCount++;
        }
        assertEquals(31, enumCount);
    }

    private <T> void comesBack(ValueCodec<T> valueCodec, T value) throws MalformedBytes {
        byte[] bytes = bytes(valueCodec, value);
        WireReader in = new WireReader(buffer).begin(new UnsafeBuffer(bytes), 0, bytes.length);
        assertEquals(value, valueCodec.take(in));
        in.end();
    }

    private <T> void staysCanonical(ValueCodec<T> valueCodec, T value, Random random) {
        byte[] bytes = bytes(valueCodec, value);
        bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt());
        WireReader in = new WireReader(buffer).begin(new UnsafeBuffer(bytes), 0, bytes.length);
        try {
            T other = valueCodec.take(in);
            in.end();
            assertArrayEquals(bytes, bytes(valueCodec, other), other::toString);
        } catch (MalformedBytes refusal) {
            assertFalse(String.valueOf(refusal.getMessage()).isEmpty());
        }
    }

    private <T> String refusal(ValueCodec<T> valueCodec, byte[] bytes) {
        WireReader in = new WireReader(buffer).begin(new UnsafeBuffer(bytes), 0, bytes.length);
        return String.valueOf(
                assertThrows(MalformedBytes.class, () -> valueCodec.take(in)).getMessage());
    }

    private <T> byte[] bytes(ValueCodec<T> valueCodec, T value) {
        WireWriter out = new WireWriter(buffer).begin(buffer, 0);
        valueCodec.put(value, out);
        byte[] bytes = new byte[out.offset()];
        buffer.getBytes(0, bytes);
        return bytes;
    }
}
