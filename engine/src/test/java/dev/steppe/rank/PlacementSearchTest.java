package dev.steppe.rank;

import static dev.steppe.rank.RankWorld.ALL;
import static dev.steppe.rank.RankWorld.affinity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.ScaledTries;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.reference.ReferenceSampler;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the search with {@link ScoreOracle}, and with the sampling search. */
final class PlacementSearchTest {
    private static final double TOLERANCE = 3; // millionths: each term is rounded, and so is their mean
    private static final double CELL_WIDTH = 77_000; // on empty nodes; far less on full ones

    @Property(tries = 100, seed = "20261218")
    @ScaledTries
    void findsTheBestNodeByAllTerms(@ForAll long seed) {
        search(seed, new RankWorld(), TOLERANCE);
    }

    @Property(tries = 100, seed = "20261218")
    @ScaledTries
    void findsANearlyOptimalNodeThroughTheIndex(@ForAll long seed) {
        search(seed, new RankWorld().indexed(Shard.WHOLE), CELL_WIDTH);
    }

    @Property(tries = 100, seed = "20261218")
    @ScaledTries
    void findsANearlyOptimalNodeIfSmallClassesAreScanned(@ForAll long seed) {
        search(seed, new RankWorld().indexedFrom(10, Shard.WHOLE), CELL_WIDTH);
    }

    /** The example in the comment of {@link PlacementSearch}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void packsNodesButKeepsTheAllocationsOfAGroupApart(boolean isIndexed) {
        RankWorld world = isIndexed ? new RankWorld().indexed(Shard.WHOLE) : new RankWorld();
        world.node("A", 4_000).node("B", 4_000).node("C", 4_000);
        world.live("other", "g", "A", 1_000, Held.NONE);
        world.live("other", "g", "B", 2_000, Held.NONE);
        world.live("other", "g", "C", 3_500, Held.NONE);
        Wish request = world.request(RankWorld.versionOf(Job.of("web", RankWorld.group(4, 1_000))));

        List<String> choices = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            PlacementChoice choice = world.search().choose(request, RankWorld.ALL);
            choices.add(world.place(request, choice).nodeId() + " " + Math.round(choice.score() / 10_000.0));
        }

        assertEquals(List.of("B 91", "A 76", "B 25", "A 21"), choices);
    }

    private static void search(long seed, RankWorld world, double tolerance) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodeCount = 1 + random.nextInt(40);
        for (int i = 0; i < nodeCount; i++) {
            String rack = random.nextInt(6) == 0 ? "none=" : "rack=r" + random.nextInt(4);
            world.node(
                    "n" + i, 1_000 + random.nextInt(5) * 500, rack, "dc=dc" + random.nextInt(3), "pool=p" + i % 5 / 4);
        }
        List<Allocation> live = new ArrayList<>();
        for (int i = random.nextInt(nodeCount); i > 0; i--) {
            String group = random.nextInt(4) == 0 ? "other" : "g";
            live.add(world.live(random.nextInt(3) == 0 ? "filler" : "web", group, "n" + i, 100, Held.NONE));
        }
        world.config(random.nextInt(4) == 0 ? spreading() : SchedulerConfig.DEFAULT);
        Job job = Job.of("web", randomGroup(random));
        String pool = List.of("p0", "p0", "p1", Job.ALL_POOL).get(random.nextInt(4));
        JobVersion web = RankWorld.versionOf(job.withNodePool(pool));
        int[] ready = new int[nodeCount];
        for (int i = 0; i < nodeCount; i++) {
            ready[i] = i;
        }
        ReferenceSampler sampler = new ReferenceSampler(ready, "evaluation-" + seed, 1);
        int limit = ReferenceSampler.limit(web.spec().type(), nodeCount, random.nextBoolean(), 10);
        List<Allocation> placed = new ArrayList<>();
        for (int round = 0; round < 12; round++) {
            Set<String> penalised = random.nextInt(3) == 0 ? Set.of("n" + random.nextInt(nodeCount), "gone") : Set.of();
            Wish request = world.request(web, new Wish.Where("", "", penalised), false);
            PlacementChoice placementChoice = compare(world, request, sampler, limit, tolerance);
            if (placementChoice != null && random.nextInt(5) > 0) {
                placed.add(world.place(request, placementChoice));
            }
            if (!live.isEmpty() && random.nextInt(3) == 0) {
                Allocation allocation = live.remove(random.nextInt(live.size()));
                world.search().stop(allocation);
                if (random.nextBoolean()) {
                    compare(world, request, sampler, limit, tolerance);
                    world.search().keep(allocation);
                }
            }
            if (!placed.isEmpty() && random.nextInt(4) == 0) {
                world.search().withdraw(placed.remove(random.nextInt(placed.size())));
            }
        }
    }

    private static @org.jspecify.annotations.Nullable PlacementChoice compare(
            RankWorld world, Wish request, ReferenceSampler sampler, int limit, double tolerance) {
        ScoreOracle oracle = new ScoreOracle(request, world.proposal());
        StateView view = world.proposal().view();
        NodeFilter inPool = (ordinal, nodeClass) -> List.of(
                        Job.ALL_POOL, view.nodeAt(ordinal).node().nodePool())
                .contains(request.version().spec().nodePool());
        double best = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < view.nodes().nodeCount(); i++) {
            Double score = inPool.admits(i, 0) ? oracle.on(view.nodeAt(i)) : null;
            best = Math.max(best, score == null ? best : score);
        }
        PlacementChoice placementChoice = world.search().choose(request, inPool);
        assertEquals(best == Double.NEGATIVE_INFINITY, placementChoice == null);
        int sampled = sampler.next(limit, node -> {
            Integer score = world.search().scores(request, node).get("normalized-score");
            return score == null || !inPool.admits(node, 0) ? ReferenceSampler.NO_OPTION : score;
        });
        assertEquals(placementChoice == null, sampled == ReferenceSampler.NONE);
        if (placementChoice != null) {
            NodeRow node = placementChoice.node();
            Double score = oracle.on(node);
            assertNotNull(score);
            assertEquals(best * 1e6, score * 1e6, tolerance);
            assertEquals(score * 1e6, placementChoice.score(), TOLERANCE);
            Integer other = world.search().scores(request, sampled).get("normalized-score");
            assertNotNull(other);
            assertTrue(placementChoice.score() + tolerance > other, "few candidates found a better one");
        }
        return placementChoice;
    }

    private static SchedulerConfig spreading() {
        return new SchedulerConfig(Algorithm.SPREAD, SchedulerConfig.DEFAULT.preemption(), false, false, false);
    }

    private static TaskGroup randomGroup(SplittableRandom random) {
        List<Affinity> affinities = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            affinities.add(affinity("${node.datacenter}", "dc" + i, random.nextBoolean() ? 30 : -70));
        }
        List<Spread> spreads = new ArrayList<>();
        if (random.nextInt(3) == 0) {
            spreads.add(new Spread("${attr.rack}", 1 + random.nextInt(100), List.of()));
        }
        if (random.nextInt(3) == 0) {
            spreads.add(new Spread(
                    "${node.datacenter}",
                    1 + random.nextInt(100),
                    List.of(
                            new Spread.Share("dc0", random.nextInt(3) * 25),
                            new Spread.Share("dc1", random.nextInt(3) * 25))));
        }
        if (random.nextInt(4) == 0) {
            String attribute = random.nextBoolean() ? "${node.unique.id}" : "${attr.dc}";
            spreads.add(new Spread(attribute, 1 + random.nextInt(100), List.of()));
        }
        return RankWorld.group(1 + random.nextInt(20), 100 + random.nextInt(3) * 150)
                .with(new Preferences(affinities, spreads), GroupPolicies.OF_SERVICE, GroupNeeds.NONE);
    }

    @Test
    void searchesTheFleetIfTheBestNodeOfTheShardHasPenalties() {
        RankWorld world = new RankWorld().node("a", 4_000).node("b", 1_000).node("c", 4_000);
        Allocation sibling = world.live("web", "g", "b", 100, Held.NONE);
        JobVersion web = RankWorld.versionOf(Job.of("web", RankWorld.group(2, 100)));
        PlacementSearch search = new PlacementSearch(new Shard(1, 3), new PlainReading(), null, List.of());
        search.show(world.proposal());
        PlacementChoice placementChoice = search.choose(world.request(web), ALL);
        assertNotNull(placementChoice);
        assertEquals("a", placementChoice.node().node().id());
        search.stop(sibling);
        PlacementChoice near = search.choose(world.request(web), ALL);
        assertNotNull(near);
        assertEquals("b", near.node().node().id());
    }

    @Test
    void returnsToAnOccupiedNodeThatWasRefusedOrPenalised() {
        RankWorld world = new RankWorld().indexed(Shard.WHOLE).node("a", 1_000).node("full", 100);
        world.live("web", "g", "a", 100, Held.NONE);
        Allocation sibling = world.live("web", "g", "full", 100, Held.NONE);
        JobVersion web = RankWorld.versionOf(Job.of("web", RankWorld.group(3, 200)));
        PlacementSearch search = world.search();
        NodeFilter afterStop = (ordinal, nodeClass) -> world.proposal().isStopped(sibling.id());
        assertNull(search.choose(world.request(web), afterStop));

        search.stop(sibling);

        assertNotNull(search.choose(world.request(web), afterStop));
        assertNotNull(search.choose(world.request(web, new Wish.Where("", "", Set.of("a")), false), afterStop));
        assertNotNull(search.choose(world.request(web), afterStop));
    }

    @Test
    void k17SpreadsOverAHundredRacksEvenly() {
        RankWorld world = new RankWorld();
        for (int i = 0; i < 10_000; i++) {
            world.node("n" + i, 4_000, "rack=r" + i % 100);
        }
        Preferences evenly = new Preferences(List.of(), List.of(new Spread("${attr.rack}", 50, List.of())));
        TaskGroup group = RankWorld.group(500, 100).with(evenly, GroupPolicies.OF_SERVICE, GroupNeeds.NONE);
        Wish request = world.request(RankWorld.versionOf(Job.of("web", group)));
        TreeMap<String, Integer> used = new TreeMap<>();
        for (int i = 0; i < 500; i++) {
            PlacementChoice placementChoice = world.search().choose(request, ALL);
            assertNotNull(placementChoice);
            world.place(request, placementChoice);
            used.merge(placementChoice.node().node().attributes().get("rack"), 1, Integer::sum);
        }
        assertEquals(100, used.size());
        assertEquals(Set.of(5), Set.copyOf(used.values()));
    }
}
