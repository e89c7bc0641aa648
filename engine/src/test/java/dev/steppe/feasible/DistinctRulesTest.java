package dev.steppe.feasible;

import static dev.steppe.feasible.FeasibleWorld.constraint;
import static dev.steppe.feasible.FeasibleWorld.group;
import static dev.steppe.feasible.FeasibleWorld.job;
import static dev.steppe.feasible.FeasibleWorld.node;
import static dev.steppe.feasible.FeasibleWorld.place;
import static dev.steppe.model.reason.ReasonTexts.textOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** F08 and F09 are cases of {@code engine/docs/internals/invariants.md#test-cases}. */
final class DistinctRulesTest {
    private static final Constraint HOSTS = constraint("", "distinct_hosts", "");

    @ParameterizedTest(name = "F08: distinct_hosts = \"{0}\": {1} of 4 on 3 nodes")
    @CsvSource({"'', 3", "true, 3", "false, 4", "0, 4", "nonsense, 3"})
    void f08PlacesOneOnEachNode(String value, int placed) {
        List<Constraint> constraints = List.of(constraint("", "distinct_hosts", value), HOSTS);
        assertEquals(placed, fill(job("j", constraints, group("g")), 4));
        assertEquals(placed, fill(job("j", List.of(), group("g", constraints.toArray(new Constraint[0]))), 4));
    }

    @Test
    void f08IgnoresSystemJobs() {
        assertEquals(4, fill(job(JobKey.of("j"), JobType.SYSTEM, List.of(HOSTS), group("g")), 4));
    }

    @Test
    void f08AppliesOnlyWithinItsScope() {
        TaskGroup apart = group("a", HOSTS);
        TaskGroup other = group("b");
        Job ofGroup = job("j", List.of(), apart, other);
        Job ofJob = job("k", List.of(HOSTS), group("a"), other);
        Job namesake = job(new JobKey("other", "k"), JobType.SERVICE, List.of(HOSTS), group("a"));
        FeasibleWorld world = new FeasibleWorld()
                .with(node("n0", Map.of()))
                .with(ofGroup)
                .with(ofJob)
                .with(namesake);
        world.run(ofGroup, "b", 0, "n0");
        world.run(ofJob, "b", 0, "n0");
        StateView view = world.view();
        assertNull(refusal(view, ofGroup, apart), "another group of the job is there");
        assertEquals("distinct_hosts", refusal(view, ofJob, ofJob.groups().get(0)));
        assertNull(refusal(view, namesake, namesake.groups().get(0)), "another namespace");
    }

    @ParameterizedTest(name = "F09: at most \"{0}\" a rack: {1} of 8 in 3 racks")
    @CsvSource({"'', 3", "1, 3", "2, 6", "0, 0", "-1, 0", "two, 0"})
    void f09LimitsAllocationsPerRack(String most, int placed) {
        Constraint racks = constraint("${attr.rack}", "distinct_property", most);
        assertEquals(placed, fill(job("j", List.of(racks), group("g")), 8));
        assertEquals(placed, fill(job("j", List.of(), group("g", racks)), 8));
    }

    @Test
    void f09ReportsValueAndCount() {
        TaskGroup group = group("g");
        Job job = job("j", List.of(constraint("${attr.rack}", "distinct_property", "")), group);
        FeasibleWorld world = new FeasibleWorld()
                .with(node("n0", Map.of("rack", "r1")))
                .with(node("n1", Map.of()))
                .with(job);
        AllocationId old = world.run(job, "g", 0, "n0");
        StateView view = world.view();
        DistinctRules rules = new DistinctRules(job, group);
        ProposedState proposal = new ProposedState(view);
        rules.use(proposal);
        assertEquals("distinct_property: ${attr.rack}=r1 used by 1", textOf(rules.refusal(view.nodeAt(0))));
        assertEquals("distinct_property: ${attr.rack} is missing", textOf(rules.refusal(view.nodeAt(1))));
        proposal.stop(old);
        rules.use(proposal);
        assertNull(rules.refusal(view.nodeAt(0)), "a staged stop frees the value");
        AllocationId successor = place(proposal, job, "g", 0, "n0");
        rules.use(proposal);
        assertEquals("distinct_property: ${attr.rack}=r1 used by 1", textOf(rules.refusal(view.nodeAt(0))));
        proposal.withdraw(successor);
        proposal.keep(old);
        rules.use(proposal);
        assertEquals("distinct_property: ${attr.rack}=r1 used by 1", textOf(rules.refusal(view.nodeAt(0))));
    }

    /** Places allocations on the first node that admits them, and returns how many were placed. */
    private static int fill(Job job, int count) {
        FeasibleWorld world = new FeasibleWorld().with(job);
        for (int i = 0; i < 3; i++) {
            world.with(node("n" + i, Map.of("rack", "r" + i)));
        }
        StateView view = world.view();
        ProposedState proposal = new ProposedState(view);
        DistinctRules rules = new DistinctRules(job, job.groups().get(0));
        List<String> placed = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rules.use(proposal);
            for (int ordinal = 0; ordinal < 3 && placed.size() == i; ordinal++) {
                if (rules.admit(view.nodeAt(ordinal))) {
                    place(proposal, job, "g", i, "n" + ordinal);
                    placed.add("n" + ordinal);
                }
            }
        }
        assertTrue(placed.size() <= count);
        return placed.size();
    }

    private static @Nullable String refusal(StateView view, Job job, TaskGroup group) {
        DistinctRules rules = new DistinctRules(job, group);
        rules.use(new ProposedState(view));
        return textOf(rules.refusal(view.nodeAt(0)));
    }
}
