package dev.steppe.codec;

import dev.steppe.command.Command;
import dev.steppe.command.Command.AdoptJobs;
import dev.steppe.command.Command.AdoptWork;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.List;

/** Codecs of the commands that hold, adopt and move work. */
final class WorkCodecs {
    static final ValueCodec<Command.HoldJob> HOLD = ValueCodec.of(
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.flag(command.isHeld());
            },
            in -> new Command.HoldJob(BasicCodecs.JOB_KEY.take(in), in.flag()));

    private static final ValueCodec<List<JobKey>> KEYS = BasicCodecs.JOB_KEY.rows();

    static final ValueCodec<Command.SettleDependencies> SETTLE = ValueCodec.of(
            (command, out) -> KEYS.put(command.jobs(), out), in -> new Command.SettleDependencies(KEYS.take(in)));

    static final ValueCodec<Command.ResumePipeline> RESUME = ValueCodec.of(
            (command, out) -> {
                BasicCodecs.JOB_KEY.put(command.job(), out);
                out.var(command.submitTimeMs());
            },
            in -> new Command.ResumePipeline(BasicCodecs.JOB_KEY.take(in), in.var()));

    static final ValueCodec<Command.StopJobs> STOPS =
            ValueCodec.of((command, out) -> KEYS.put(command.jobs(), out), in -> new Command.StopJobs(KEYS.take(in)));

    static final ValueCodec<Command.ForgetOutcomes> FORGET = ValueCodec.of(
            (command, out) -> {
                KEYS.put(command.jobs(), out);
                out.var(command.cutoffIndex());
            },
            in -> new Command.ForgetOutcomes(KEYS.take(in), in.var()));

    private static final ValueCodec<List<AdoptJobs.Running>> RUNNING = ValueCodec.<AdoptJobs.Running>of(
                    (row, out) -> PlacementCodecs.HELD.put(
                            row.held(), out.text(row.group()).var(row.ordinal()).text(row.nodeId())),
                    in -> new AdoptJobs.Running(in.text(), in.number(), in.text(), PlacementCodecs.HELD.take(in)))
            .rows();

    private static final ValueCodec<List<AdoptJobs.Adopted>> ADOPTED = ValueCodec.<AdoptJobs.Adopted>of(
                    (job, out) -> {
                        JobCodecs.JOB.put(job.job(), out);
                        RUNNING.put(job.allocations(), out);
                    },
                    in -> new AdoptJobs.Adopted(JobCodecs.JOB.take(in), RUNNING.take(in)))
            .rows();

    static final ValueCodec<AdoptJobs> ADOPT = ValueCodec.of(
            (command, out) -> {
                ADOPTED.put(command.jobs(), out);
                out.var(command.submitTimeMs());
            },
            in -> new AdoptJobs(ADOPTED.take(in), in.var()));

    private static final ValueCodec<List<AdoptWork.Succeeded>> SUCCEEDED = ValueCodec.<AdoptWork.Succeeded>of(
                    (row, out) -> out.text(row.group()).var(row.ordinal()).text(row.nodeId()),
                    in -> new AdoptWork.Succeeded(in.text(), in.number(), in.text()))
            .rows();

    private static final ValueCodec<List<AdoptWork.Work>> WORK = ValueCodec.<AdoptWork.Work>of(
                    (work, out) -> {
                        JobCodecs.JOB.put(work.job(), out);
                        RUNNING.put(work.running(), out);
                        SUCCEEDED.put(work.succeeded(), out);
                    },
                    in -> new AdoptWork.Work(JobCodecs.JOB.take(in), RUNNING.take(in), SUCCEEDED.take(in)))
            .rows();

    static final ValueCodec<AdoptWork> ADOPT_WORK = ValueCodec.of(
            (command, out) -> {
                WORK.put(command.jobs(), out);
                out.var(command.submitTimeMs());
            },
            in -> new AdoptWork(WORK.take(in), in.var()));

    private static final ValueCodec<List<ChangeMoves.Change>> TARGETS = ValueCodec.<ChangeMoves.Change>of(
                    (change, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(change.id(), out);
                        out.text(change.toNodeId());
                    },
                    in -> new ChangeMoves.Change(BasicCodecs.ALLOCATION_ID.take(in), in.text()))
            .rows();

    private static final ValueCodec<CodedReason> MOVE_REASON = ReasonCodecs.reason(ReleasedSpelling.MOVE);

    private static final ValueCodec<List<ChangeMoves.Change>> REASONS = ValueCodec.<ChangeMoves.Change>of(
                    (change, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(change.id(), out);
                        MOVE_REASON.put(change.reason(), out);
                    },
                    in -> new ChangeMoves.Change(BasicCodecs.ALLOCATION_ID.take(in), MOVE_REASON.take(in)))
            .rows();

    static final ValueCodec<ChangeMoves> MOVES = ValueCodec.of(
            (command, out) -> {
                EnumCodec.MOVE_OPERATION.put(command.operation(), out);
                (command.operation().hasTargets() ? TARGETS : REASONS).put(command.changes(), out);
            },
            in -> {
                ChangeMoves.Step step = EnumCodec.MOVE_OPERATION.take(in);
                return new ChangeMoves(step, (step.hasTargets() ? TARGETS : REASONS).take(in));
            });

    private static final ValueCodec<List<AllocationId>> OUTAGES = BasicCodecs.ALLOCATION_ID.rows();

    static final ValueCodec<Command.QueueMoves> QUEUE_MOVES = ValueCodec.of(
            (command, out) -> {
                TARGETS.put(command.moves(), out);
                OUTAGES.put(command.outages(), out);
                BasicCodecs.JOB_KEY.putOptional(command.roomFor(), out);
            },
            in -> new Command.QueueMoves(TARGETS.take(in), OUTAGES.take(in), BasicCodecs.JOB_KEY.takeOptional(in)));

    private WorkCodecs() {}
}
