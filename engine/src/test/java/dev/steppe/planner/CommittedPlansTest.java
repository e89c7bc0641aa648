package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.effort.ScaledTries;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.state.StateView;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.agrona.ExpandableArrayBuffer;

/**
 * Plans of random regions must be accepted by applier and apply, survive encoding, and keep the invariants PL1 to PL3:
 * no capacity, port, core or device is given twice.
 */
final class CommittedPlansTest {
    private static final int ATTEMPTS_MAX = 60;

    private final PlanVerifier verifier = new PlanVerifier();
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @ScaledTries
    @Property(tries = 12, seed = "20261218", shrinking = ShrinkingMode.OFF)
    void areAcceptedInFullOnTheirView(@ForAll long seed) throws MalformedBytes {
        SplittableRandom random = new SplittableRandom(seed);
        EngineWorld world = new EngineWorld();
        RandomRegion region = new RandomRegion(random, world);
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (int step = 0; step < 80; step++) {
            region.disturb();
            List<Evaluation> due = new ArrayList<>();
            world.view().forEachOpenEvaluation(due::add);
            due.removeIf(evaluation -> evaluation.waitUntilMs() > world.nowMs());
            for (Evaluation evaluation : due) {
                answer(world, new EvaluationRun(planner, evaluation, 0));
            }
        }
    }

    private void answer(EngineWorld world, EvaluationRun run) throws MalformedBytes {
        Step step = run.plan(world.view());
        for (int attempt = 0; !(step instanceof Step.Conclude); attempt++) {
            assertTrue(attempt < ATTEMPTS_MAX, () -> "never ends: " + run.evaluation());
            Step now = step;
            if (now instanceof Step.Submit submit) {
                commit(world, submit.plan());
                step = run.answered(PlanOutcome.FULL, world.view().index());
            } else {
                step = run.plan(world.view());
            }
        }
        Step.Conclude end = (Step.Conclude) step;
        world.apply(new Command.ConcludeEvaluations(
                EngineWorld.TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        run.evaluation().id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()))));
    }

    private void commit(EngineWorld world, Plan plan) throws MalformedBytes {
        PlanVerdict verdict = verifier.verify(plan, world.view(), world.view().logTimeMs());
        assertInstanceOf(PlanVerdict.Accepted.class, verdict, () -> reason(verdict) + "\n" + account(world, plan));
        Command.CommitPlans entry =
                new Command.CommitPlans(EngineWorld.TERM, List.of(new Command.CommitPlans.Numbered(1, plan)));
        int lengthBytes = codec.encode(entry, buffer, 0);
        assertEquals(entry, codec.decode(buffer, 0, lengthBytes));
        CommandOutcome.PlanOutcome outcome = world.commit(plan);
        assertEquals("", outcome.refusal());
        assertEquals(plan.places().size(), outcome.placedCount());
        StateView view = world.view();
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            checkNode(view.nodeAt(ordinal), view.liveAllocationsOn(ordinal));
        }
    }

    private static String reason(PlanVerdict verdict) {
        return verdict instanceof PlanVerdict.Partial partial
                ? partial.refusals().get(0).reason()
                : ((PlanVerdict.Refused) verdict).reason();
    }

    private static String account(EngineWorld world, Plan plan) {
        StringBuilder text = new StringBuilder();
        Evaluation evaluation = world.evaluation(plan.evalId());
        text.append(evaluation.type()).append(' ').append(evaluation.trigger());
        plan.places().forEach(place -> text.append("\n").append(place));
        plan.stops().forEach(stop -> text.append("\n").append(stop));
        plan.updates().forEach(update -> text.append("\n").append(update));
        plan.marks().forEach(mark -> text.append("\n").append(mark));
        text.append('\n').append(plan.deployment()).append(' ').append(plan.basis());
        for (Allocation allocation : world.view().allocationsOfJob(plan.job())) {
            text.append("\nthere: ").append(allocation.id()).append(' ');
            text.append(allocation.slot().name())
                    .append(' ')
                    .append(allocation.nodeId())
                    .append(' ');
            text.append(allocation.origin())
                    .append(allocation.status())
                    .append(' ')
                    .append(allocation.history());
        }
        world.view()
                .deploymentsOfJob(plan.job())
                .forEach(deployment -> text.append("\n").append(deployment));
        return text.append("\n").append(world.view().job(plan.job())).toString();
    }

    /** Checks a node by adding up its rows. */
    private static void checkNode(NodeRow node, List<Allocation> there) {
        TreeMap<String, Integer> thousandths = new TreeMap<>();
        Resources capacity = node.node().capacity();
        long cpuMhz = 0;
        long memoryMb = 0;
        for (Allocation allocation : there) {
            cpuMhz += allocation.resources().cpuMhz();
            memoryMb += allocation.resources().memoryMb();
            allocation.held().ports().forEach(port -> thousandths.merge("port " + port.number(), 1_000, Integer::sum));
            allocation.held().cores().forEach(core -> thousandths.merge("core " + core, 1_000, Integer::sum));
            for (Held.Device device : allocation.held().devices()) {
                int share = device.thousandths() == 0 ? 1_000 : device.thousandths();
                device.instances().forEach(id -> thousandths.merge(device.group() + " " + id, share, Integer::sum));
            }
        }
        thousandths.forEach((what, taken) ->
                assertTrue(taken <= 1_000, () -> what + " of " + node.node().id() + " is given twice"));
        assertTrue(
                cpuMhz <= capacity.cpuMhz() && memoryMb <= capacity.memoryMb(),
                () -> node.node().id() + " is overdrawn by " + there);
    }
}
