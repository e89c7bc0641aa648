package dev.steppe.leader.retention;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * States for each type of command what it adds to the state, or why the budget need not check it. There is no default:
 * the leader proposes no request whose command lacks a row, and {@code CommandGrowthTest} finds that. Immutable, any
 * thread.
 */
public final class GrowthTable {
    /** The size of a move's row, without its text. */
    private static final int MOVE_BYTES = 256;

    private static final Map<Class<?>, BiFunction<Command, StateView, Growth>> ROWS = new HashMap<>(); // look-up only

    static {
        // Jobs
        row(Command.Submit.class, JobGrowth::ofVersions);
        row(Command.StageJob.class, JobGrowth::ofVersions);
        row(Command.RevertJob.class, JobGrowth::ofVersions);
        row(Command.AdoptJobs.class, JobGrowth::ofVersions);
        row(Command.AdoptWork.class, JobGrowth::ofVersions);
        row(
                Command.ScaleGroup.class,
                (scaling, view) -> JobGrowth.ofVersions(scaling, view)
                        .plus(Growth.of(HeapSize.of(scaling.event()), Limit.UPKEEP)));
        row(Command.RecordScalingEvent.class, (note, view) -> Growth.of(HeapSize.of(note.event()), Limit.CHANGE));
        row(Command.Dispatch.class, JobGrowth::ofChildren);
        row(Command.LaunchPeriodic.class, (launch, view) -> JobGrowth.ofChild(launch.parent(), 0, view));
        row(Command.TagVersion.class, (tag, view) -> Growth.of(HeapSize.of(tag.tag()), Limit.UPKEEP));
        row(Command.EvaluateJob.class, (command, view) -> JobGrowth.ofEvaluation(view));
        row(Command.ResumePipeline.class, (command, view) -> Growth.of(JobGrowth.ROWS_BYTES, Limit.LAST));

        // Nodes and their work
        row(Command.RegisterNodes.class, NodeGrowth::ofRegistration);
        row(
                Command.DrainNodes.class,
                (drain, view) ->
                        NodeGrowth.ofDrainMeta(drain.nodeIds(), drain.spec().meta()));
        row(
                Command.CancelDrain.class,
                (end, view) -> NodeGrowth.ofDrainMeta(end.eligibility().nodeIds(), end.meta()));
        row(Command.Report.class, (report, view) -> ReportTrimmer.growthOf(report));
        row(Command.SyncSession.class, (sync, view) -> ReportTrimmer.growthOf(sync));
        row(Command.QueueMoves.class, (moves, view) -> ofMoves(moves.moves()));
        row(Command.ChangeMoves.class, (moves, view) -> switch (moves.operation()) {
            case QUEUE, FORCE, DRAIN, BLOCK -> ofMoves(moves.changes());
            case BEGIN, SKIP, HOLD, RELEASE, WAIT, FAIL, BEGIN_INSTEAD, FINISH, WITHDRAW -> Growth.NONE;
        });

        // Settings and stored values
        row(Command.PutNodePool.class, (put, view) -> {
            String name = put.pool().name();
            long storedBytes = view.isPoolStored(name) ? RowSize.of(view.pool(name)) : 0;
            return Growth.of(RowSize.of(put.pool()) - storedBytes, Limit.CHANGE);
        });
        row(Command.PutVolume.class, (put, view) -> {
            Volume stored = view.volume(put.volume().namespace(), put.volume().id());
            long storedBytes = stored == null ? 0 : RowSize.withoutClaims(stored);
            return Growth.of(RowSize.withoutClaims(put.volume()) - storedBytes, Limit.CHANGE);
        });
        row(Command.WriteKeyValues.class, (rows, view) -> KeyValueGrowth.of(rows.writes(), view));
        row(Command.ChangeVariable.class, KeyValueGrowth::ofVariable);
        row(
                Command.WithKeyValues.class,
                (combined, view) -> combined.command() instanceof Command.DeregisterJob
                        ? Growth.NONE
                        : of(combined.command(), view).plus(of(combined.rows(), view)));

        // These stop or remove something, which is how an operator makes room.
        alwaysPass(
                Command.StopJob.class,
                Command.StopJobs.class,
                Command.PurgeJob.class,
                Command.DeregisterJob.class,
                Command.StopGlobally.class,
                Command.PurgeNode.class,
                Command.DropNodePool.class,
                Command.DropVolume.class,
                Command.Collect.class,
                Command.ForgetOutcomes.class);
        // These change a row, or add one of a bounded size to a job, a node or the region.
        alwaysPass(
                Command.MarkVersion.class,
                Command.HoldJob.class,
                Command.MarkAllocations.class,
                Command.TimeOutAllocations.class,
                Command.SettleDependencies.class,
                Command.PromoteDeployment.class,
                Command.PauseDeployment.class,
                Command.FailDeployment.class,
                Command.MoveRollout.class,
                Command.RefreshStall.class,
                Command.SetNodeStatus.class,
                Command.SetEligibility.class,
                Command.FinishDrain.class,
                Command.OpenSession.class,
                Command.SetSchedulerConfig.class,
                Command.DeclareNamespaces.class,
                Command.RaiseLevel.class,
                Command.BeginEpoch.class);
        // The leader plans work that was admitted. It stops planning batch jobs at the last mark.
        alwaysPass(Command.CreateEvaluations.class, Command.CommitPlans.class, Command.ConcludeEvaluations.class);
        // A restore may be the way out of a full state. Its route checks that the heap has room for the whole upload.
        alwaysPass(Command.StageSnapshot.class, Command.RestoreSnapshot.class);
    }

    private GrowthTable() {}

    /** What {@code command} would add to the state of {@code view}. */
    public static Growth of(Command command, StateView view) {
        BiFunction<Command, StateView, Growth> row = ROWS.get(command.getClass());
        if (row == null) {
            throw Invariant.broken(
                    "the growth table has no row for a command type",
                    command.getClass().getName());
        }
        return row.apply(command, view);
    }

    static boolean hasRow(Class<?> type) {
        return ROWS.containsKey(type);
    }

    private static Growth ofMoves(List<Command.ChangeMoves.Change> moves) {
        return Growth.of(HeapSize.of(moves, move -> MOVE_BYTES + HeapSize.of(move.toNodeId())), Limit.UPKEEP);
    }

    private static <C extends Command> void row(Class<C> type, BiFunction<C, StateView, Growth> estimate) {
        put(type, (command, view) -> estimate.apply(type.cast(command), view));
    }

    private static void alwaysPass(Class<?>... types) {
        for (Class<?> type : types) {
            put(type, (command, view) -> Growth.NONE);
        }
    }

    private static void put(Class<?> type, BiFunction<Command, StateView, Growth> estimate) {
        if (ROWS.put(type, estimate) != null) {
            throw Invariant.broken("a table of commands has two rows for one command type", type.getName());
        }
    }
}
