package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Which sysbatch jobs are evaluated when a node joins, reconnects, becomes eligible or changes: those that have not
 * finished.
 */
final class EndedRunsTest {
    private static final Job CLEAN =
            FsmWorld.withUpdate(job("clean", 1, 100), Update.NONE).withType(JobType.SYSBATCH);
    private static final JobKey KEY = CLEAN.key();

    private FsmWorld world = new FsmWorld();

    @Test
    void skipsFinishedJobs() {
        world.nodes(node("n1", 9000), node("n2", 9000));
        run(KEY, world.submit(CLEAN), "n1");
        assertEquals(List.of("clean"), askedBy(register("n3")), "it is under way");
        end(KEY);
        assertEquals(List.of(), askedBy(register("n4")));
        assertEquals(List.of(), askedBy(new Command.RegisterNodes(List.of(node("n2", 5000)))));
        world.apply(new Command.SetNodeStatus(List.of("n2"), NodeStatus.DOWN));
        assertEquals(List.of(), askedBy(new Command.SetNodeStatus(List.of("n2"), NodeStatus.READY)));
        world.apply(new Command.SetEligibility(List.of("n2"), Eligibility.INELIGIBLE));
        assertEquals(List.of(), askedBy(new Command.SetEligibility(List.of("n2"), Eligibility.ELIGIBLE)));
    }

    @Test
    void evaluatesJobsThatHaveNotStarted() {
        conclude(KEY, world.submit(CLEAN));
        assertEquals(List.of("clean"), askedBy(register("n1")), "there was no node for it");
        run(KEY, createEvaluation(), "n1");
        end(KEY);
        assertEquals(List.of(), askedBy(register("n2")));
        conclude(KEY, world.submit(FsmWorld.withEnv(CLEAN, "other")));
        assertEquals(List.of("clean"), askedBy(register("n3")), "another version is another run");
    }

    @Test
    void makesUpForTheLatestTimeOnly() {
        Lineage.Periodic hourly = new Lineage.Periodic(true, List.of("0 * * * *"), false, "UTC");
        world.submit(CLEAN.withLineage(new Lineage(hourly, null, "", false)));
        for (int hour = 1; hour <= 3; hour++) {
            long evalId = world.apply(
                            new Command.LaunchPeriodic(KEY, hour * 3_600_000L), CommandOutcome.JobRegistered.class)
                    .evalId();
            conclude(JobKey.of("clean/periodic-" + hour * 3_600), evalId);
        }
        assertEquals(List.of("clean/periodic-10800"), askedBy(register("n1")));
    }

    @Test
    void evaluatesEachDispatchThatHasNotStarted() {
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        world.submit(CLEAN.withLineage(new Lineage(null, rule, "", false)));
        for (int i = 0; i < 2; i++) {
            Command dispatch = new Command.Dispatch(KEY, new TreeMap<>(), Opaque.NONE, i);
            long evalId =
                    world.apply(dispatch, CommandOutcome.JobRegistered.class).evalId();
            JobKey child = world.state().evaluation(evalId).job();
            conclude(child, evalId);
            if (i == 0) {
                world.nodes(node("n0", 9000));
                run(child, Evaluation.idAt(world.index(), 0), "n0");
                end(child);
            }
        }
        assertEquals(1, askedBy(register("n1")).size(), "the first one has run");
    }

    @Test
    void evaluatesFinishedJobsAtLevel0() {
        world = FsmWorld.atLevel0();
        world.nodes(node("n1", 9000));
        run(KEY, world.submit(CLEAN), "n1");
        end(KEY);
        assertEquals(List.of("clean"), askedBy(register("n2")));
    }

    private static Command register(String nodeId) {
        return new Command.RegisterNodes(List.of(node(nodeId, 9000)));
    }

    private long createEvaluation() {
        world.apply(new Command.EvaluateJob(KEY, false));
        return Evaluation.idAt(world.index(), 0);
    }

    /** Places one allocation and completes the evaluation. */
    private void run(JobKey key, long evalId, String nodeId) {
        long version = world.state().job(key).version();
        long specIndex = world.state().node(nodeId).specIndex();
        Plan.Place place = new Plan.Place("g", 0, nodeId, specIndex, version, false, null, 0);
        world.commitFully(world.plan(evalId, key, List.of(place), List.of(), Plan.DeploymentChange.NONE));
        conclude(key, evalId);
    }

    private void conclude(JobKey key, long evalId) {
        List<Command.ConcludeEvaluations.Conclusion> conclusions = new ArrayList<>();
        for (Evaluation evaluation : world.state().evaluationsOfJob(key)) {
            if (evaluation.id() <= evalId && !evaluation.status().isTerminal()) {
                conclusions.add(new Command.ConcludeEvaluations.Conclusion(
                        evaluation.id(), Evaluation.Status.COMPLETE, world.index(), List.of()));
            }
        }
        world.apply(new Command.ConcludeEvaluations(FsmWorld.TERM, conclusions));
    }

    /** Ends all allocations and evaluations of the job. */
    private void end(JobKey key) {
        world.state().allocationsOfJob(key).forEach(row -> world.report(row, ClientStatus.COMPLETE, Health.UNKNOWN));
        conclude(key, Long.MAX_VALUE);
    }

    /** Jobs for which the command creates evaluations, which are then completed. */
    private List<String> askedBy(Command command) {
        world.apply(command, CommandOutcome.Done.class);
        List<Evaluation> requested = new ArrayList<>();
        world.view().forEachOpenEvaluation(row -> {
            if (row.createIndex() == world.index()) {
                requested.add(row);
            }
        });
        requested.forEach(row -> conclude(row.job(), row.id()));
        return requested.stream().map(row -> row.job().id()).toList();
    }
}
