package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.StoredUse;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The namespace "shop" has had the only node for one half-life. */
class PastUseBoundsTest {
    private static final long HALF_LIFE_MS = 10_000;
    private static final JobKey FIRST = new JobKey("shop", "first");

    private final Findings findings = new Findings();
    private final QueueHistory history = new QueueHistory(findings, false);

    @AutoClose
    private final SteppedRegion region =
            SteppedRegion.builder().planners(0).heartbeatMs(600_000).open();

    private int electionCount;

    PastUseBoundsTest() throws OperatingFault {
        QueuePolicy policy = QueuePolicy.builder()
                .shareHalfLife(Duration.ofMillis(HALF_LIFE_MS))
                .build();
        apply(new Command.RegisterNodes(List.of(CalmRuns.node("a"))));
        apply(new Command.WriteKeyValues(List.of(
                Namespace.TABLE.put("shop", Namespace.UNRESTRICTED, Command.ANY_INDEX),
                QueueSettings.WEIGHTS.put("shop", 1, Command.ANY_INDEX),
                QueueSettings.POLICY.put("", policy, Command.ANY_INDEX))));
        submit(FIRST, 4_000);
        commitPlan();
        region.advance(HALF_LIFE_MS);
    }

    @ParameterizedTest
    @CsvSource({"0.47, true", "0.5, false", "0.52, true"})
    void acceptsOnlyAStoredUseThatFollowsFromTheAllocations(double past, boolean isViolation) {
        store(past);
        assertEquals(isViolation, findings.hasViolation());
    }

    @ParameterizedTest
    @CsvSource({"0.47, true", "0.49, false"})
    void allowsANewLeaderToBeginAfterTheFirstEntryOfItsTerm(double past, boolean isViolation) {
        electionCount++;
        apply(new Command.EvaluateJob(FIRST, false));
        region.advance(HALF_LIFE_MS);
        store(past);
        assertEquals(isViolation, findings.hasViolation());
    }

    private void store(double past) {
        StoredUse.OfPool use = new StoredUse.OfPool(StoredUse.WHOLE, Math.round(past * StoredUse.WHOLE));
        StoredUse row = new StoredUse(region.nowMs(), new TreeMap<>(Map.of(Job.DEFAULT_POOL, use)));
        apply(new Command.WriteKeyValues(List.of(StoredUse.TABLE.put("shop", row, Command.ANY_INDEX))));
    }

    @Test
    void letsAnotherNamespacePassUntilThePastUseHasFaded() {
        apply(new Command.StopJob(FIRST));
        commitPlan();
        assertEquals(0, region.view().liveCountOn(0));
        JobVersion older = submit(new JobKey("shop", "older"), 400);
        JobVersion newer = submit(JobKey.of("newer"), 400);
        JobOrder order = new JobOrder(new Census(region.view()), history);
        assertTrue(order.passes(newer, older, region.nowMs() + 2 * HALF_LIFE_MS));
        assertFalse(order.passes(older, newer, region.nowMs() + 2 * HALF_LIFE_MS));
        assertFalse(order.passes(newer, older, region.nowMs() + 3 * HALF_LIFE_MS), "by less than an allocation");
    }

    private JobVersion submit(JobKey key, int cpuMhz) {
        Job job = Job.of(key.id(), TaskGroup.of("web", 1, Task.of("main", "exec", cpuMhz, 100)));
        apply(new Command.Submit(job.named(key, key.id()), Command.ANY_INDEX, 0));
        return region.view().job(key);
    }

    private void commitPlan() {
        StateView before = region.view();
        List<Evaluation> evaluations = before.evaluationsOfJob(FIRST);
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluations.get(evaluations.size() - 1), before)
                .plan();
        apply(new Command.CommitPlans(region.term(), List.of(new Command.CommitPlans.Numbered(before.index(), plan))));
    }

    private void apply(Command command) {
        StateView before = region.view();
        CommandOutcome outcome = region.write(command);
        history.follow(new AppliedEntry(region.term() + electionCount, command, outcome, before, region.view()));
    }
}
