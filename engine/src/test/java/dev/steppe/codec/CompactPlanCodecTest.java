package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command.CommitPlans;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Entries whose plans conclude their evaluations; {@link CommandCodecTest} has entries of arbitrary values. */
final class CompactPlanCodecTest {
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Property(tries = 300)
    void readsWhatItWroteInNoMoreBytesThanTheirBound(@ForAll long seed) throws MalformedBytes {
        CommitPlans entry = entry(new Random(seed));
        int lengthBytes = codec.encode(entry, buffer, 3);
        assertEquals(entry, codec.decode(buffer, 3, lengthBytes));
        long boundBytes = PlanSize.ENTRY_BYTES
                + entry.plans().stream()
                        .mapToLong(numbered -> PlanSize.of(numbered.plan()))
                        .sum();
        assertTrue(lengthBytes <= boundBytes, lengthBytes + " bytes, bound " + boundBytes);
    }

    @Property(tries = 2_000)
    void readsNoBytesInTwoWays(@ForAll long seed) {
        Random random = new Random(seed);
        byte[] bytes = bytes(entry(random));
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
            bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt());
        }
        try {
            assertArrayEquals(bytes, bytes((CommitPlans) codec.decode(new UnsafeBuffer(bytes), 0, bytes.length)));
        } catch (MalformedBytes refused) {
            assertTrue(refused.getMessage().length() > 10);
        }
    }

    @Test
    void takesAFewBytesForAPlacement() {
        List<Plan.Place> places = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            places.add(new Plan.Place("work", i, "node-" + (10_000 + i / 10), 7 + i / 250, 0, false, null, 900_000));
        }
        Plan plan = plan(1, places).concludingAt(900);
        assertTrue(bytes(new CommitPlans(3, List.of(new Numbered(1, plan)))).length < 7_000);
    }

    /** These bytes are in logs. */
    @Test
    void keepsTheBytesOfAnEntry() throws MalformedBytes {
        Plan first = plan(900, List.of(new Plan.Place("work", 0, "node-7", 12, 0, false, null, 731_402)));
        Plan second = plan(903, List.of(new Plan.Place("work", 0, "node-12", 12, 0, false, null, 731_402)));
        Plan third = second.toBuilder().allAtOnce(true).build();
        CommitPlans entry = new CommitPlans(
                4,
                List.of(
                        new Numbered(12, first.concludingAt(902)),
                        new Numbered(13, second),
                        new Numbered(14, third.concludingAt(905))));
        byte[] golden = HexFormat.of()
                .parseHex(
                        "00001800020000000806038c0e18880e0000000401000e64656661756c740100106c6f61642d39303002010008776f72"
                                + "6b01000c6e6f64652d37180094a45901020600000004060100106c6f61642d3930330204010a04313200000002060800"
                                + "0f00020000000000000000000000000400070064656661756c7408006c6f61642d3930330400776f726b07006e6f6465"
                                + "2d31324501000e0000000000000000008703000000000000010087030000000000000000000000000000890300000000"
                                + "0000000000000000000000000000000000000000000000000000011800001501000c00000000000000000000000a290b"
                                + "00020003000012000011000006000000000000");
        assertArrayEquals(golden, bytes(entry));
        assertEquals(entry, codec.decode(new UnsafeBuffer(golden), 0, golden.length));
    }

    private byte[] bytes(CommitPlans entry) {
        byte[] bytes = new byte[codec.encode(entry, buffer, 0)];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    /** Plans of which at least one concludes its evaluation, most of them plain. */
    private static CommitPlans entry(Random random) {
        List<Numbered> plans = new ArrayList<>();
        long sequence = random.nextInt(1_000);
        for (int i = random.nextInt(5); i >= 0; i--) {
            List<Plan.Place> places = new ArrayList<>();
            for (int row = random.nextInt(6); row > 0; row--) {
                places.add(place(random));
            }
            Plan plan = plan(900 + random.nextInt(40), places);
            if (random.nextInt(4) == 0) {
                AllocationId ended = new AllocationId(1, random.nextInt(9));
                plan = plan.toBuilder()
                        .stops(List.of(new Plan.Stop(ended, false, Plan.StopReason.NOT_NEEDED)))
                        .build();
            }
            sequence += 1 + random.nextInt(2);
            boolean concludes = plans.isEmpty() || random.nextInt(3) > 0;
            plans.add(new Numbered(sequence, concludes ? plan.concludingAt(901 + random.nextInt(60)) : plan));
        }
        return new CommitPlans(1 + random.nextInt(3), plans);
    }

    private static Plan.Place place(Random random) {
        String[] groups = {"web", "work", "größe", "𝄞-a", "𝄞-b", "𝄟"};
        return new Plan.Place(
                groups[random.nextInt(groups.length)],
                random.nextInt(70),
                "node-" + random.nextInt(30),
                random.nextInt(400),
                random.nextInt(8) == 0 ? 1 : 0,
                false,
                null,
                random.nextInt());
    }

    private static Plan plan(long index, List<Plan.Place> places) {
        return new Plan(
                Evaluation.idAt(index, (int) (index % 3)),
                JobKey.of("load-" + index),
                new Plan.Basis(index, 0, index + 2, 0, 0),
                false,
                places,
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
    }
}
