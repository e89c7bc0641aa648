package dev.steppe.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.place.world.NodeReading;
import dev.steppe.place.world.World;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.DescribedState;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;

/**
 * A region in memory that begins with the rows of a {@link World}. The applier and the state machine of the engine
 * commit the plan, so that the state afterwards is that of a real region. Log time stands still. Owned by one thread.
 */
final class ScratchRegion {
    private static final long TERM = 2; // The ids of the world's allocations are of term 1.

    private final EngineFsm fsm;
    private final EntryPosition at = new EntryPosition();
    private final World world;
    private StateView view;
    private long lastIndex;

    ScratchRegion(World world) {
        this.world = world;
        StateStore store = described(world).store(world.snapshotIndex(), world.nowMs());
        view = store.view();
        lastIndex = view.index();
        fsm = new EngineFsm(store, newer -> view = newer);
        recordRun();
    }

    /** A world has only the versions of a batch job, and not the run that a region would have stored with them. */
    private void recordRun() {
        JobVersion job = view.job(world.evaluation().job());
        BatchRun run = job == null ? null : BatchRun.implied(view, job);
        if (job != null && run != null) {
            write(new Command.WriteKeyValues(List.of(BatchRun.TABLE.put(job.key(), run, Command.ANY_INDEX))));
            fsm.applied(lastIndex, view.logTimeMs());
        }
    }

    private static DescribedState described(World world) {
        DescribedState state = new DescribedState();
        state.putConfig(world.config());
        world.pools().forEach(state::putPool);
        world.volumes().forEach(state::putVolume);
        for (NodeReading node : world.nodes()) {
            state.putNode(node.node(), node.status(), node.eligibility(), 1);
        }
        world.jobs().forEach(state::putJob);
        world.allocations().forEach(state::putAllocation);
        world.deployments().forEach(state::putDeployment);
        state.putEvaluation(open(world.evaluation()));
        return state;
    }

    /** An evaluation that has ended is answered once more. */
    private static Evaluation open(Evaluation evaluation) {
        return evaluation.status().isTerminal()
                ? evaluation.withStatus(Evaluation.Status.PENDING, 0, List.of(), evaluation.modifyIndex())
                : evaluation;
    }

    /** The evaluation of the world. */
    Evaluation evaluation() {
        return Objects.requireNonNull(view.evaluation(world.evaluation().id()));
    }

    /** The state of the world, and after {@link #conclude} that with its changes. */
    StateView view() {
        return view;
    }

    /** Commits the plan. An operating fault if some of its rows do not hold. */
    void commit(Plan plan) throws OperatingFault {
        PlanAnswer response = new PlanCommitter(this::view, TERM).commit(plan, this::write);
        String refusal = "";
        if (response instanceof PlanAnswer.Refused refused) {
            refusal = refused.reason();
        } else if (response instanceof PlanAnswer.Partial partial) {
            refusal = partial.reason();
        }
        if (!refusal.isEmpty()) {
            throw new OperatingFault("rows of the world contradict each other, so that a region refuses the plan: "
                    + inWordsOfTheWorld(refusal) + "; correct them");
        }
    }

    /** Replaces the ids of the engine by those of the document. */
    private String inWordsOfTheWorld(String message) {
        String words = message;
        for (Allocation row : world.allocations()) {
            words = words.replace(row.id().toString(), world.ids().text(row.id()));
        }
        return words;
    }

    /** Concludes the evaluation, and publishes the state. */
    void conclude(EvaluationRun.Step.Conclude end) {
        write(new Command.ConcludeEvaluations(
                TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        world.evaluation().id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()))));
        fsm.applied(lastIndex, view.logTimeMs());
    }

    private CommandOutcome write(Command command) {
        return fsm.apply(at.at(++lastIndex, TERM, view.logTimeMs()), command);
    }
}
