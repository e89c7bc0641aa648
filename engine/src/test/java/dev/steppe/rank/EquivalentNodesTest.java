package dev.steppe.rank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Classes of few nodes are scanned only if they can win, and yield exactly the node that a scan of the fleet finds. */
final class EquivalentNodesTest {
    private static final int NODE_COUNT = 24;
    private static final int RACK_COUNT = 6;

    @Test
    void choosesWhatAScanChoosesWhileAllocationsAreReplaced() {
        for (int seed = 0; seed < 60; seed++) {
            play(seed);
        }
    }

    /** Most racks are used from the start, so that the unused ones are few too. Many nodes are equal. */
    private static List<Allocation> fill(RankWorld world, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Allocation> live = new ArrayList<>();
        for (int i = 0; i < NODE_COUNT; i++) {
            world.node("n" + i, 1_000 + random.nextInt(2) * 1_000, "rack=r" + i % RACK_COUNT);
        }
        for (int i = 0; i < NODE_COUNT; i++) {
            if (i < RACK_COUNT - 2 || random.nextInt(3) == 0) {
                live.add(world.live("web", "g", "n" + i, 200, Held.NONE));
            }
            if (random.nextInt(3) == 0) {
                live.add(world.live("filler", "g", "n" + i, 700, Held.NONE));
            }
        }
        return live;
    }

    private static void play(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RankWorld scanned = new RankWorld();
        RankWorld indexed = new RankWorld().indexedFrom(NODE_COUNT, Shard.WHOLE);
        List<Allocation> live = fill(scanned, seed);
        fill(indexed, seed);
        TaskGroup group = RankWorld.group(2 + random.nextInt(40), 200).withSpread("${attr.rack}");
        JobVersion web = RankWorld.versionOf(Job.of("web", group));
        int refused = 0;
        for (int round = 0; round < 40; round++) {
            if (random.nextInt(4) == 0) {
                refused = random.nextInt(5);
                indexed.search().forgetRefusals();
            }
            int remainder = refused;
            NodeFilter filter = (ordinal, nodeClass) -> ordinal % 5 != remainder;
            Set<String> penalised = random.nextInt(6) == 0 ? Set.of("n" + random.nextInt(NODE_COUNT)) : Set.of();
            Wish request = scanned.request(web, new Wish.Where("", "", penalised), false);
            PlacementChoice choice = scanned.search().choose(request, filter);
            assertEquals(choice, indexed.search().choose(request, filter), "seed " + seed + ", round " + round);
            if (choice != null) {
                scanned.place(request, choice);
                indexed.place(request, choice);
            }
            if (!live.isEmpty() && random.nextBoolean()) {
                Allocation stopped = live.remove(random.nextInt(live.size()));
                scanned.search().stop(stopped);
                indexed.search().stop(stopped);
            }
        }
    }
}
