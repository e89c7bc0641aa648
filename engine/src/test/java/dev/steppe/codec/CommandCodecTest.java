package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.placement.Waiting;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class CommandCodecTest {
    private static final int OFFSET = 13;

    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Provide
    Arbitrary<Command> commands() {
        return AnyRecords.of(Command.class);
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
    void readsWhatItWrote(@ForAll("commands") Command command) throws MalformedBytes {
        int length = codec.encode(command, buffer, OFFSET);
        assertEquals(command, codec.decode(buffer, OFFSET, length));
    }

    @Property(tries = 400, edgeCases = EdgeCasesMode.NONE)
    void dropsNothingOfAJobCommandForOlderReaders(@ForAll("jobCommands") Command command) throws MalformedBytes {
        for (int level = 0; level < ApplyRule.NEWEST_LEVEL; level++) {
            assertEquals(command, codec.decode(buffer, OFFSET, codec.encode(command, level, buffer, OFFSET)));
        }
    }

    @Provide
    Arbitrary<Command> jobCommands() {
        return Arbitraries.oneOf(List.of(
                AnyRecords.of(Command.Submit.class),
                AnyRecords.of(Command.Dispatch.class),
                AnyRecords.of(Command.StageJob.class),
                AnyRecords.of(Command.ScaleGroup.class),
                AnyRecords.of(Command.LaunchPeriodic.class),
                AnyRecords.of(Command.WithKeyValues.class)));
    }

    @Provide
    Arbitrary<Command.CommitPlans> plans() {
        return AnyRecords.of(Command.CommitPlans.class);
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
    void writesPlansInNoMoreBytesThanTheirBound(@ForAll("plans") Command.CommitPlans entry) {
        long boundBytes = PlanSize.ENTRY_BYTES;
        for (Command.CommitPlans.Numbered numbered : entry.plans()) {
            boundBytes += PlanSize.of(numbered.plan());
        }
        int length = codec.encode(entry, buffer, OFFSET);
        assertTrue(length <= boundBytes, length + " bytes, bound " + boundBytes + ": " + entry);
    }

    /** A job that must be placed at once is refused if the bound is too long for an entry. */
    @Test
    void knowsTheLengthOfAPlanWithManyDevicesWell() {
        List<String> instances = IntStream.range(0, 8)
                .mapToObj("GPU-6f0f6d1c-2a3b-4c5d-8e9f-%012d"::formatted)
                .toList();
        Held held = new Held(List.of(), List.of(), List.of(new Held.Device("t", "v/gpu/m", instances, 0)), 0);
        List<Plan.Place> places = IntStream.range(0, 1_000)
                .mapToObj(i -> new Plan.Place("web", i, "node-" + i, 1, 0, true, null, 0, held, false, false))
                .toList();
        Plan plan = new Plan(
                1,
                JobKey.of("app"),
                new Plan.Basis(1, 0, 0, 0, 0),
                true,
                places,
                List.of(),
                List.of(),
                new Plan.DeploymentChange(List.of(), 0, false));
        Command entry = new Command.CommitPlans(1, List.of(new Command.CommitPlans.Numbered(1, plan)));
        int length = codec.encode(entry, buffer, OFFSET);
        long boundBytes = PlanSize.ENTRY_BYTES + PlanSize.of(plan);
        assertTrue(length <= boundBytes && boundBytes < 1.02 * length, length + " bytes, bound " + boundBytes);
    }

    @Test
    void knowsTheLengthOfTheLargestPlansToAFewBytes() {
        Held port = new Held(List.of(new Held.Port("http", 20_000, 80, "10.0.0.1", false)), List.of(), List.of(), 0);
        for (int period : new int[] {1, 3}) {
            List<Plan.Place> places = new ArrayList<>();
            List<Plan.Stop> stops = new ArrayList<>();
            List<Plan.Eviction> evictions = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                AllocationId previous = AllocationId.of(2, 700, i);
                Held held = i % period == 1 ? port : Held.NONE;
                places.add(new Plan.Place("g", i, "n" + i / 2, 1, 0, true, previous, 0, held, false, i % period == 2));
                stops.add(new Plan.Stop(previous, false, Plan.StopReason.UPDATED));
                evictions.add(new Plan.Eviction(AllocationId.of(3, 9_000, i), i));
            }
            Plan plan = new Plan(
                    1,
                    JobKey.of("app"),
                    new Plan.Basis(1, 0, 0, 0, 0),
                    true,
                    places,
                    stops,
                    List.of(),
                    Plan.DeploymentChange.NONE,
                    List.of(),
                    evictions,
                    List.of());
            Command.CommitPlans.Numbered numbered = new Command.CommitPlans.Numbered(1, plan.concludingAt(9));
            int length = codec.encode(new Command.CommitPlans(1, List.of(numbered)), buffer, OFFSET);
            long boundBytes = PlanSize.ENTRY_BYTES + PlanSize.of(plan);
            assertTrue(length <= boundBytes && boundBytes < length + 200, length + " bytes, bound " + boundBytes);
        }
    }

    @Property(tries = 40, edgeCases = EdgeCasesMode.NONE)
    void refusesEveryPrefix(@ForAll("commands") Command command) {
        byte[] bytes = bytes(command);
        for (int length = 0; length < bytes.length; length++) {
            int cut = length;
            // The removed bytes follow in the buffer, as in a mapped log: the decoder must only trust the length.
            assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(bytes), 0, cut));
        }
    }

    @Property(tries = 60, edgeCases = EdgeCasesMode.NONE)
    void refusesTrailingBytes(@ForAll("commands") Command command) {
        byte[] bytes = bytes(command);
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        assertThrows(MalformedBytes.class, () -> codec.decode(new UnsafeBuffer(longer), 0, longer.length));
    }

    @Property(tries = 100, edgeCases = EdgeCasesMode.NONE)
    void refusesDamageOrReadsAnotherCommandThatHasTheseBytes(
            @ForAll("commands") Command command, @ForAll("seeds") long seed) {
        byte[] bytes = bytes(command);
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            byte[] damaged = bytes.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                damaged[random.nextInt(damaged.length)] = interesting(random);
            }
            staysCanonical(damaged);
        }
    }

    @Property(tries = 100, edgeCases = EdgeCasesMode.NONE)
    void refusesNoise(@ForAll("seeds") long seed) {
        Random random = new Random(seed);
        byte[] noise = new byte[random.nextInt(300)];
        random.nextBytes(noise);
        staysCanonical(noise);
        // With a plausible header random bytes reach further.
        if (noise.length >= 8) {
            UnsafeBuffer header = new UnsafeBuffer(noise);
            header.putShort(2, (short) (10 + random.nextInt(13)));
            header.putShort(4, (short) 2);
            header.putShort(6, (short) 0);
            for (short blockBytes = 0; blockBytes < 64; blockBytes++) {
                header.putShort(0, blockBytes);
                staysCanonical(noise);
            }
        }
    }

    @Property(tries = 60, edgeCases = EdgeCasesMode.NONE)
    void allocatesInProportionToTheBytes(@ForAll("commands") Command command, @ForAll("seeds") long seed) {
        byte[] bytes = bytes(command);
        Random random = new Random(seed);
        List<UnsafeBuffer> damaged = new ArrayList<>();
        for (int round = 0; round < 20; round++) {
            byte[] item = bytes.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                item[random.nextInt(item.length)] = (byte) 0xff;
            }
            damaged.add(new UnsafeBuffer(item));
        }
        for (UnsafeBuffer buffer : damaged) {
            long allocatedBytes = allocatedBytes(buffer);
            // A refusal and the decoders allocate a little; a trusted false length would allocate 64 KiB and more.
            assertTrue(
                    allocatedBytes <= 16_384 + 10L * bytes.length,
                    () -> allocatedBytes + " bytes allocated for " + bytes.length + ": " + command);
        }
    }

    /** Bytes allocated by one decoding: the minimum of several runs, because the first ones load classes. */
    private long allocatedBytes(UnsafeBuffer bytes) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long leastBytes = Long.MAX_VALUE;
        for (int round = 0; round < 4; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            decodeQuietly(bytes);
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return leastBytes;
    }

    @Test
    void refusesAnotherTextBeforeTheAgeOfABlockage() {
        Waiting waiting = new Waiting(Blockage.NONE.withSince(new Blockage.Since(1, 1)), "", null);
        Conclusion conclusion = new Conclusion(1, Evaluation.Status.BLOCKED, 0, List.of(), waiting);
        byte[] bytes = bytes(new Command.ConcludeEvaluations(0, List.of(conclusion)));
        for (int at = 0; at < bytes.length; at++) {
            for (byte value = 0; value < 16; value++) {
                byte[] damaged = bytes.clone();
                damaged[at] = value;
                staysCanonical(damaged);
            }
        }
    }

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.longs();
    }

    private static byte interesting(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> 1;
            case 2 -> (byte) 0xff;
            default -> (byte) random.nextInt();
        };
    }

    /** The bytes are refused, or they are the only form of the decoded value for readers of their level. */
    private void staysCanonical(byte[] bytes) {
        Command read;
        try {
            read = codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        } catch (MalformedBytes e) {
            assertTrue(e.getMessage().length() > 10);
            return;
        }
        for (int level = 0; level < ApplyRule.NEWEST_LEVEL; level++) {
            int length = codec.encode(read, level, buffer, 0);
            if (Arrays.equals(bytes, 0, bytes.length, buffer.byteArray(), 0, length)) {
                return;
            }
        }
        assertArrayEquals(bytes, bytes(read));
    }

    private void decodeQuietly(UnsafeBuffer bytes) {
        try {
            codec.decode(bytes, 0, bytes.capacity());
        } catch (MalformedBytes e) {
            assertTrue(e.getMessage().length() > 10);
        }
    }

    private byte[] bytes(Command command) {
        byte[] bytes = new byte[codec.encode(command, buffer, OFFSET)];
        buffer.getBytes(OFFSET, bytes);
        return bytes;
    }
}
