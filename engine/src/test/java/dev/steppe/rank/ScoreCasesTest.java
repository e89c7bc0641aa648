package dev.steppe.rank;

import static dev.steppe.rank.RankWorld.ALL;
import static dev.steppe.rank.RankWorld.affinity;
import static dev.steppe.rank.RankWorld.group;
import static dev.steppe.rank.RankWorld.versionOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.ScoreSum;
import dev.steppe.rank.score.VictimTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Test cases K and V about scores, in millionths; see {@code engine/docs/internals/invariants.md}, Test cases. */
final class ScoreCasesTest {
    private static final SchedulerConfig SPREADING =
            new SchedulerConfig(Algorithm.SPREAD, SchedulerConfig.DEFAULT.preemption(), false, false, false);

    @ParameterizedTest(name = "{0}: {1} of {2} on {3} used")
    @CsvSource({
        "K01, 1024, 3072, 0, 595379, 404621",
        "K01, 3072, 3072, 0, 1000000, 0",
        "K01, 500, 2000, 500, 759747, 240253",
        "K02, 1024, 3072, 2048, 1000000, 0"
    })
    void fullness(String id, int demand, int usable, int used, int binpack, int spread) {
        for (boolean isSpreading : new boolean[] {false, true}) {
            RankWorld world =
                    new RankWorld().node("a", usable).config(isSpreading ? SPREADING : SchedulerConfig.DEFAULT);
            if (used > 0) {
                world.live("other", "g", "a", used, Held.NONE);
            }
            Wish request = world.request(versionOf(Job.of("web", group(10, demand))));
            int expected = isSpreading ? spread : binpack;
            assertEquals(expected, world.term("binpack", request, "a"), id);
            assertEquals(expected, world.term("normalized-score", request, "a"), id);
            assertEquals(
                    expected,
                    (isSpreading ? FitPolicy.SPREAD : FitPolicy.BINPACK)
                            .score(request, world.proposal().view().nodeAt(0), world.proposal()));
        }
    }

    @Test
    void k03ScoresAllocationsOfTheGroupAndPenalties() {
        RankWorld world = new RankWorld().node("a", 4_000).node("b", 4_000);
        world.live("web", "g", "a", 100, Held.NONE);
        world.live("web", "other", "a", 100, Held.NONE);
        JobVersion web = versionOf(Job.of("web", group(4, 100)));
        Wish request = world.request(web);
        world.place(request, found(world.search().choose(world.request(web, Wish.Where.only("a"), false), ALL)));
        Wish penalised = world.request(web, new Wish.Where("", "", Set.of("a")), false);
        assertEquals(-750_000, world.term("job-anti-affinity", penalised, "a"));
        assertEquals(-1_000_000, world.term("node-reschedule-penalty", penalised, "a"));
        assertEquals(0, world.term("node-reschedule-penalty", request, "a"), "only for the penalised request");
        int binpack = world.term("binpack", request, "a");
        assertEquals(Math.round((binpack - 1_750_000) / 3.0), world.term("normalized-score", penalised, "a"));
        ScoreSum sum = new ScoreSum();
        sum.begin(null);
        sum.add("job-anti-affinity", -750_000);
        sum.add("node-reschedule-penalty", -1_000_000);
        assertEquals(-875_000, sum.mean());
    }

    private static PlacementChoice found(@org.jspecify.annotations.Nullable PlacementChoice placementChoice) {
        assertNotNull(placementChoice);
        return placementChoice;
    }

    @ParameterizedTest(name = "K04 {0} {1}")
    @CsvSource({"dc1, fast, 500000", "dc2, none, -333333", "dc3, slow, -166667", "dc1, none, 333333", "dc3, none, 0"})
    void k04Affinities(String datacenter, String nodeClass, int expected) {
        RankWorld world = new RankWorld().node("a", 4_000, "dc=" + datacenter, "class=" + nodeClass);
        Preferences ofJob = new Preferences(
                List.of(affinity("${node.datacenter}", "dc1", 100), affinity("${node.datacenter}", "dc2", -100)),
                List.of());
        Preferences ofGroup = new Preferences(
                List.of(affinity("${node.class}", "fast", 50), affinity("${node.class}", "slow", -50)), List.of());
        JobVersion web = versionOf(preferring(Job.of("web", preferring(group(4, 100), ofGroup)), ofJob));
        assertEquals(expected, world.term("node-affinity", world.request(web), "a"));
        int binpack = world.term("binpack", world.request(web), "a");
        assertEquals(
                (binpack + expected) / 2.0,
                world.term("normalized-score", world.request(web), "a"),
                0.5,
                "also if it is 0");
    }

    /**
     * {@code used}: allocations at the values x, y and z; {@code expected}: the term at x, y, z and without a value.
     */
    @ParameterizedTest(name = "K06 {0} -> {1}")
    @CsvSource({
        "1 0 0, -1000000 1000000 1000000 -1000000",
        "2 1 0, -1000000 1000000 1000000 -1000000",
        "3 2 0, -500000 500000 1000000 -1000000",
        "2 2 0, -1000000 -1000000 1000000 -1000000",
        "1 1 1, -1000000 -1000000 -1000000 -1000000",
        "0 0 0, 0 0 0 -1000000"
    })
    void k06EvenSpread(String used, String expected) {
        spread(new Spread("${attr.rack}", 50, List.of()), 10, used, expected);
    }

    @ParameterizedTest(name = "K07 {0}: {1} -> {2}")
    @CsvSource({
        // x should get 6 of 10, y 4
        "x:60 y:40, 0 0 0, 833333 750000 -1000000 -1000000",
        "x:60 y:40, 6 1 0, -166667 500000 -1000000 -1000000",
        // all other values share the remaining 4 of 10
        "x:60, 1 1 1, 666667 250000 250000 -1000000",
        // nothing for x: the lowest of all terms
        "x:0 y:100, 0 1 0, -1000000 800000 -1000000 -1000000",
        "x:0 y:10, 0 4 0, -4000000 -4000000 888889 -1000000",
        "x:0, 0 0 0, -1000000 -1000000 -1000000 -1000000",
        "x:10 y:90, 12 0 0, -12000000 888889 -1000000 -1000000"
    })
    void k07Targets(String targets, String used, String expected) {
        List<Spread.Share> shares = new ArrayList<>();
        for (String target : targets.split(" ", -1)) {
            shares.add(new Spread.Share(target.substring(0, 1), Integer.parseInt(target.substring(2))));
        }
        spread(new Spread("${attr.rack}", 50, shares), 10, used, expected);
    }

    private static void spread(Spread spread, int count, String used, String expected) {
        RankWorld world = new RankWorld()
                .node("x", 40_000, "rack=x")
                .node("y", 40_000, "rack=y")
                .node("z", 40_000, "rack=z")
                .node("none", 40_000);
        String[] nodes = {"x", "y", "z", "none"};
        for (int i = 0; i < 3; i++) {
            for (int left = Integer.parseInt(used.split(" ", -1)[i]); left > 0; left--) {
                world.live("web", "g", nodes[i], 100, Held.NONE);
            }
        }
        Preferences spreads = new Preferences(List.of(), List.of(spread));
        Wish request = world.request(versionOf(Job.of("web", preferring(group(count, 100), spreads))));
        List<String> actual = new ArrayList<>();
        for (String node : nodes) {
            actual.add(Integer.toString(world.term("allocation-spread", request, node)));
        }
        assertEquals(expected, String.join(" ", actual));
    }

    @Test
    void countsValuesThatThePlanFreedAsUsed() {
        RankWorld world = new RankWorld()
                .node("x", 4_000, "rack=x")
                .node("y", 4_000, "rack=y")
                .node("z", 4_000, "rack=z");
        Allocation first = world.live("web", "g", "x", 100, Held.NONE);
        world.live("web", "g", "y", 100, Held.NONE);
        world.live("web", "g", "z", 100, Held.NONE);
        world.live("web", "g", "z", 100, Held.NONE);
        Preferences evenly = new Preferences(List.of(), List.of(new Spread("${attr.rack}", 50, List.of())));
        Wish request = world.request(versionOf(Job.of("web", preferring(group(10, 100), evenly))));
        assertEquals(-1_000_000, world.term("allocation-spread", request, "z"));
        assertEquals(1_000_000, world.term("allocation-spread", request, "y"));
        world.search().stop(first);
        assertEquals(1_000_000, world.term("allocation-spread", request, "x"));
        assertEquals(-1_000_000, world.term("allocation-spread", request, "y"));
        world.search().keep(first);
        assertEquals(1_000_000, world.term("allocation-spread", request, "y"));
    }

    @Test
    void weighsSpreadsAgainstEachOther() {
        RankWorld world = new RankWorld().node("a", 4_000, "rack=x", "dc=dc1");
        Preferences ofGroup = new Preferences(
                List.of(),
                List.of(
                        new Spread("${attr.rack}", 30, List.of(new Spread.Share("x", 100))),
                        new Spread("${node.datacenter}", 10, List.of(new Spread.Share("dc1", 50)))));
        Wish request = world.request(versionOf(Job.of("web", preferring(group(10, 100), ofGroup))));
        // (10 - 1) / 10 * 30 / 40 + (5 - 1) / 5 * 10 / 40
        assertEquals(875_000, world.term("allocation-spread", request, "a"));
    }

    @Test
    void p09PrefersNodesWithLessImportantVictims() {
        assertEquals(51_000, VictimTerm.netPriority(List.of(50)));
        assertEquals(51_600, VictimTerm.netPriority(List.of(50, 30)));
        assertEquals(999_931, VictimTerm.of(List.of(50)), 1);
        assertEquals(500_000, VictimTerm.of(List.of(2_047)));
    }

    @Test
    void s25AvoidsANodeWhereItFailed() {
        RankWorld world = new RankWorld().node("a", 1_000).node("b", 1_000);
        JobVersion web = versionOf(Job.of("web", group(1, 100)));
        assertEquals("a", chosen(world, world.request(web)));
        assertEquals("b", chosen(world, world.request(web, new Wish.Where("", "", Set.of("a", "gone")), false)));
        assertEquals("a", chosen(world, world.request(web)), "the next one has failed nowhere");
    }

    @Test
    void s26TakesThePreferredNodeIfItCan() {
        RankWorld world = new RankWorld().node("a", 1_000).node("b", 9_000).node("c", 50);
        JobVersion web = versionOf(Job.of("web", group(1, 100)));
        assertEquals("b", chosen(world, world.request(web, new Wish.Where("", "b", Set.of()), false)));
        assertEquals("a", chosen(world, world.request(web, new Wish.Where("", "c", Set.of()), false)), "no capacity");
        assertEquals("a", chosen(world, world.request(web, new Wish.Where("", "gone", Set.of()), false)));
    }

    @Test
    void s36SpreadsToTheEmptiestNodes() {
        RankWorld world = new RankWorld().node("a", 4_000).node("b", 4_000).node("c", 4_000);
        world.live("other", "g", "a", 2_000, Held.NONE);
        world.live("other", "g", "b", 1_000, Held.NONE);
        JobVersion web = versionOf(Job.of("web", group(1, 100)));
        assertEquals("a", chosen(world, world.request(web)));
        assertEquals("c", chosen(world, world.config(SPREADING).request(web)));
    }

    @Test
    void separatesAllocationsOfAGroup() {
        RankWorld world = new RankWorld().node("a", 4_000).node("b", 4_000);
        Wish request = world.request(versionOf(Job.of("web", group(2, 100))));
        PlacementChoice first = found(world.search().choose(request, ALL));
        Allocation placed = world.place(request, first);
        assertEquals("a", first.node().node().id());
        assertEquals("b", chosen(world, request));
        world.search().withdraw(placed);
        assertEquals("a", chosen(world, request));
    }

    @Test
    void considersOnlyCapacityForSystemJobs() {
        RankWorld world = new RankWorld().node("a", 4_000, "rack=x");
        world.live("web", "g", "a", 100, Held.NONE);
        Preferences preferences = new Preferences(
                List.of(affinity("${attr.rack}", "x", 50)), List.of(new Spread("${attr.rack}", 50, List.of())));
        Job job = Job.of("web", preferring(group(1, 100), preferences)).withType(JobType.SYSTEM);
        Wish request = world.request(versionOf(job), new Wish.Where("a", "", Set.of("a")), false);
        assertEquals(world.term("binpack", request, "a"), world.term("normalized-score", request, "a"));
    }

    @Test
    void includesScorersOfTheEmbedder() {
        Scorer likesB = new Scorer() {
            @Override
            public String name() {
                return "b";
            }

            @Override
            public int score(
                    Wish request,
                    dev.steppe.model.node.NodeRow node,
                    dev.steppe.state.proposal.ProposedState proposal) {
                return node.node().id().equals("b") ? 1_000_000 : ABSENT;
            }
        };
        RankWorld world = new RankWorld().node("a", 1_000).node("b", 9_000).scorer(likesB);
        Wish request = world.request(versionOf(Job.of("web", group(1, 100))));
        assertEquals("b", chosen(world, request));
        assertEquals(1_000_000, world.term("b", request, "b"));
        assertEquals(Integer.MIN_VALUE, world.term("b", request, "a"));

        RankWorld emptiest = new RankWorld().node("a", 1_000).node("b", 9_000).scorer(FitPolicy.SPREAD);
        assertEquals("b", chosen(emptiest, request), "a policy takes the place of the region's");
        assertTrue(emptiest.term("normalized-score", request, "b") == emptiest.term("binpack", request, "b"));
    }

    private static String chosen(RankWorld world, Wish request) {
        return found(world.search().choose(request, ALL)).node().node().id();
    }

    private static TaskGroup preferring(TaskGroup group, Preferences preferences) {
        return group.with(preferences, GroupPolicies.OF_SERVICE, GroupNeeds.NONE);
    }

    private static Job preferring(Job job, Preferences preferences) {
        return Job.of(job.name())
                .withKey(job.key())
                .withPriority(job.priority())
                .withAllAtOnce(job.allAtOnce())
                .withDatacenters(job.datacenters())
                .withConstraints(job.constraints())
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withMultiregion(job.multiregion())
                .withOpaque(job.opaque())
                .withType(job.type())
                .withNodePool(job.nodePool())
                .withPreferences(preferences)
                .withLineage(job.lineage());
    }
}
