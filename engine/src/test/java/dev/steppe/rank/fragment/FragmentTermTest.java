package dev.steppe.rank.fragment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.ScaledTries;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.PlainReading;
import dev.steppe.rank.score.FitScore;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Compares the term of the policy {@code fgd} with its definition, and with a policy without caches. */
final class FragmentTermTest {
    private static final double TOLERANCE = 64; // millionths: the sum of the rounding errors of all table entries

    private final Map<FragmentPolicy, GroupRequestCache> shares = new HashMap<>(); // never iterated

    @Property(tries = 100)
    @ScaledTries
    void matchesItsDefinition(@ForAll long seed) {
        DeviceRegion region = new DeviceRegion(seed);
        region.churn();
        region.churn();
        StateView view = region.commit();
        FragmentPolicy policy = new FragmentPolicy(new PlainReading());
        policy.show(new ProposedState(view));
        PlainFragments plain = new PlainFragments(view);
        for (int i = 0; i < 5; i++) {
            TaskGroup group = region.randomGroup();
            FragmentTerm term = termOf(policy, group);
            for (int ordinal = 0; ordinal < DeviceRegion.NODE_COUNT; ordinal++) {
                double expected = plain.term(ordinal, group);
                int actual = term.on(ordinal);
                assertEquals(Double.isNaN(expected), actual == FragmentTerm.NO_CAPACITY, () -> group.toString());
                if (!Double.isNaN(expected)) {
                    assertEquals(expected, actual, TOLERANCE, () -> group.toString());
                }
            }
        }
    }

    @Property(tries = 30)
    @ScaledTries
    void keepsNoStaleValues(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        DeviceRegion region = new DeviceRegion(seed);
        FragmentPolicy reused = new FragmentPolicy(new PlainReading());
        List<TaskGroup> groups = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            groups.add(region.randomGroup());
        }
        for (int round = 0; round < 12; round++) {
            change(region, random);
            if (random.nextInt(4) == 0) {
                region.commit(); // the planner never sees this view
                region.churn();
            }
            ProposedState proposal = new ProposedState(region.commit());
            reused.show(proposal);
            for (int i = random.nextInt(4); i > 0; i--) {
                int ordinal = random.nextInt(DeviceRegion.NODE_COUNT);
                proposal.place(DeviceRegion.allocation(proposal.nextId(), "n" + ordinal, Held.NONE));
                reused.touch(ordinal);
                assertLikeNew(reused, proposal, groups.get(random.nextInt(groups.size())));
            }
            assertLikeNew(reused, proposal, groups.get(random.nextInt(groups.size())));
        }
    }

    private FragmentTerm termOf(FragmentPolicy policy, TaskGroup group) {
        GroupRequestCache ofPolicy =
                shares.computeIfAbsent(policy, unused -> new GroupRequestCache(new PlainReading()));
        return policy.of(
                group.resources(), ofPolicy.of(group, new GroupRequest.Rules(false, true, ApplyRule.NEWEST_LEVEL)));
    }

    private static void change(DeviceRegion region, SplittableRandom random) {
        region.churn();
        switch (random.nextInt(6)) {
            case 0 -> region.addJobs(random.nextInt(12));
            case 1 ->
                region.store
                        .tx()
                        .purgeJob(region.jobs
                                .get(random.nextInt(region.jobs.size()))
                                .key());
            case 2 -> {
                int ordinal = random.nextInt(DeviceRegion.NODE_COUNT);
                if (region.store.tx().liveAllocationsOn(ordinal).isEmpty()) {
                    region.putNode(ordinal);
                }
            }
            default -> {}
        }
    }

    private void assertLikeNew(FragmentPolicy reused, ProposedState proposal, TaskGroup group) {
        FragmentPolicy fresh = new FragmentPolicy(new PlainReading());
        fresh.show(proposal);
        FragmentTerm expected = termOf(fresh, group);
        FragmentTerm actual = termOf(reused, group);
        for (int ordinal = 0; ordinal < DeviceRegion.NODE_COUNT; ordinal++) {
            assertEquals(expected.on(ordinal), actual.on(ordinal));
            assertEquals(actual.worth(ordinal), actual.exact(ordinal));
        }
    }

    @Property(tries = 100)
    @ScaledTries
    void findsTheFirstOfEquallyGoodNodes(@ForAll long seed) {
        DeviceRegion region = new DeviceRegion(seed);
        region.churn();
        FragmentPolicy policy = new FragmentPolicy(new PlainReading());
        policy.show(new ProposedState(region.commit()));
        FragmentTerm term = termOf(policy, region.randomGroup());
        int expected = -1;
        for (int i = 2; i < DeviceRegion.NODE_COUNT; i++) {
            boolean isOption = i % 3 != 0 && term.on(i) != FragmentTerm.NO_CAPACITY;
            expected = isOption && (expected < 0 || term.exact(i) > term.exact(expected)) ? i : expected;
        }
        int best = term.best(2, DeviceRegion.NODE_COUNT, i -> i % 3 != 0);
        assertEquals(expected, best);
        for (int i = 2; i < DeviceRegion.NODE_COUNT; i++) {
            assertTrue(i % 3 == 0 || best < 0 || term.on(i) <= term.on(best), "it has not the highest term");
        }
    }

    @Test
    void scoresByFullnessWithoutDevices() {
        DeviceRegion region = new DeviceRegion(7);
        for (int i = 0; i < DeviceRegion.NODE_COUNT; i++) {
            while (!region.store.tx().nodeAt(i).node().equipment().devices().isEmpty()) {
                region.putNode(i);
            }
        }
        StateView view = region.commit();
        FragmentPolicy policy = new FragmentPolicy(new PlainReading());
        policy.show(new ProposedState(view));
        FragmentTerm term = termOf(policy, DeviceRegion.group(1, 500, List.of()));
        for (int i = 0; i < DeviceRegion.NODE_COUNT; i++) {
            int cpuMhz = view.nodeAt(i).node().capacity().cpuMhz();
            int memoryMb = view.nodeAt(i).node().capacity().memoryMb();
            assertEquals(FitScore.of(cpuMhz - 500, cpuMhz, memoryMb - 500, memoryMb), term.on(i));
        }
    }

    @Test
    void countsJobsInWholeBlocks() {
        assertEquals(0, DeviceDemandReader.countedTo(0));
        assertEquals(4, DeviceDemandReader.countedTo(15));
        assertEquals(1_024, DeviceDemandReader.countedTo(4_095));
        assertEquals(4_096, DeviceDemandReader.countedTo(8_191));
        assertEquals(12_288, DeviceDemandReader.countedTo(12_289));
    }

    @Test
    void keepsTheDemandUntilACountedJobChanges() {
        DeviceRegion region = new DeviceRegion(3);
        while (region.jobs.size() < 8) {
            region.addJobs(1);
        }
        int counted = DeviceDemandReader.countedTo(region.jobs.size());
        DeviceDemandReader reader = new DeviceDemandReader(new PlainReading());
        FleetCapacity fleet = new FleetCapacity();
        DeviceDemand first = demand(region, reader, fleet);
        region.churn();
        assertSame(first, demand(region, reader, fleet));
        Job job = region.jobs.get(counted - 1);
        region.put(
                job.withGroups(
                        List.of(DeviceRegion.group(9, 100, List.of(new DeviceAsk("gpu", 5, 0, List.of(), List.of()))))),
                1);
        assertNotEquals(first, demand(region, reader, fleet));
    }

    private static DeviceDemand demand(DeviceRegion region, DeviceDemandReader reader, FleetCapacity fleet) {
        StateView view = region.commit();
        fleet.begin(new ProposedState(view));
        fleet.catchUp();
        return reader.of(view, fleet);
    }
}
