package dev.steppe.agent.event;

import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.PackedAllocations;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The fields of each {@link Change} in a row of a {@link ChangeWriter}. The state creates most records on demand. Their
 * numbers are copied, and only the objects that the state itself shares are referred to, so that no record of a change
 * outlives its recording. The rare changes of nodes, of services, and of jobs with a tag or a scaling policy are kept
 * whole. The rows never leave the process, and have no version. Stateless.
 *
 * <p>A row is charged for the objects that the state may drop before the buffer does, except {@link SharedSpecs}.
 */
final class ChangeCodec {
    // The first field behind the job
    private static final int WHOLE = 0;
    private static final int JOB = 1;
    private static final int EVALUATION = 2;
    private static final int ALLOCATION = 3;
    private static final int DEPLOYMENT = 4;
    private static final int REMOVAL = 5;

    private static final int SMALL_RECORD_BYTES = 32;
    private static final int RECORD_BYTES = 96;
    /** The id of a canary in a deployment. */
    private static final int CANARY_BYTES = 36;

    private ChangeCodec() {}

    /** Appends a change of entry {@code index} that is no {@link Change.OfAllocation}. */
    static void write(Change change, long index, ChangeWriter out) {
        JobKey job = change.job();
        boolean isNewJob = out.beginRow(change.topic(), job);
        switch (change) {
            case Change.OfEvaluation evaluation -> writeEvaluation(evaluation.joined(), index, out);
            case Removal removal -> {
                out.charge(isNewJob && job != null ? SMALL_RECORD_BYTES + HeapSize.of(job.id()) : 0);
                writeRemoval(removal, index, out);
            }
            case Change.OfDeployment deployment -> writeDeployment(deployment.joined(), out);
            case Change.OfJob version when isPlain(version.joined()) -> writeJob(version, index, out);
            case null, default -> {
                out.number(WHOLE);
                out.reference(change);
                out.charge(bytesOfWhole(change));
            }
        }
        out.endRow();
    }

    /** Appends a {@link Change.OfAllocation}. */
    static void write(AllocationCursor row, AllocationWriter.Related related, boolean isNew, ChangeWriter out) {
        out.beginRow(Topic.ALLOCATION, row.job());
        out.number(ALLOCATION);
        out.allocation(row);
        out.reference(related.job());
        out.reference(related.node());
        if (out.reference(related.tasks())) {
            out.charge(ReportedTasks.heapBytes(related.tasks()));
        }
        out.number(related.evalId());
        out.flag(isNew);
        out.endRow();
    }

    /** Reads the fields behind {@code job}. */
    static Change read(@Nullable JobKey job, ChangeCursor in) {
        long index = in.entry().index;
        return switch ((int) in.number()) {
            case JOB -> readJob(index, in);
            case EVALUATION -> readEvaluation(Objects.requireNonNull(job), index, in);
            case ALLOCATION -> readAllocation(in);
            case DEPLOYMENT ->
                new Change.OfDeployment(new DeploymentWriter.Joined(in.required(), in.number(), (int) in.number()));
            case REMOVAL -> readRemoval(job, index, in);
            default -> in.required();
        };
    }

    private static long bytesOfWhole(Change change) {
        if (change instanceof Change.OfJob job) {
            JobWriter.Joined joined = job.joined();
            return 2 * RECORD_BYTES + RecordSize.of(joined.policies()) + RecordSize.of(joined.tag());
        } else if (change instanceof Change.OfNode node) {
            return RECORD_BYTES + RecordSize.of(node.row().drains());
        }
        return SMALL_RECORD_BYTES + RecordSize.of(((Change.OfService) change).row());
    }

    private static boolean isPlain(JobWriter.Joined joined) {
        return joined.row().tag().isEmpty()
                && joined.policies().isEmpty()
                && joined.statusDescription().isEmpty();
    }

    private static void writeJob(Change.OfJob change, long index, ChangeWriter out) {
        JobVersion row = change.joined().row();
        JobVersion.Indexes indexes = row.indexes();
        out.number(JOB);
        out.reference(row.spec());
        out.number(row.version());
        out.number(row.specVersion());
        out.number(row.specHash());
        out.flag(row.stable());
        out.flag(row.stopped());
        out.number(row.submitTimeMs());
        out.number(index - indexes.createIndex());
        out.number(index - indexes.modifyIndex());
        out.number(index - indexes.jobModifyIndex());
        out.number(indexes.placementIndex());
        out.reference(change.type());
        out.reference(change.joined().status());
    }

    private static Change readJob(long index, ChangeCursor in) {
        JobVersion row = new JobVersion(
                in.required(),
                in.number(),
                in.number(),
                in.number(),
                in.flag(),
                in.flag(),
                in.number(),
                new JobVersion.Indexes(index - in.number(), index - in.number(), index - in.number(), in.number()),
                /* tag= */ "");
        return new Change.OfJob(in.required(), new JobWriter.Joined(row, in.required(), "", null, List.of()));
    }

    private static void writeEvaluation(EvaluationWriter.Joined joined, long index, ChangeWriter out) {
        Evaluation row = joined.row();
        out.number(EVALUATION);
        out.number(row.id());
        out.number(row.priority());
        out.reference(row.trigger());
        out.reference(row.status());
        out.number(row.waitUntilMs());
        out.number(row.deploymentId());
        out.number(row.snapshotIndex());
        if (out.reference(row.failures())) {
            out.charge(RecordSize.of(row.failures()));
        }
        out.number(index - row.createIndex());
        out.number(index - row.modifyIndex());
        out.reference(row.type());
        out.reference(row.nodeId());
        if (out.reference(row.blockage()) && !row.blockage().equals(Blockage.NONE)) {
            out.charge(RecordSize.of(row.blockage()));
        }
        Long jobModifyIndex = joined.jobModifyIndex();
        out.flag(jobModifyIndex != null);
        if (jobModifyIndex != null) {
            out.number(index - jobModifyIndex);
        }
        out.reference(joined.job());
        out.number(joined.deploymentId());
        out.number(joined.previousId());
        out.number(joined.blockedId());
    }

    private static Change readEvaluation(JobKey job, long index, ChangeCursor in) {
        Evaluation row = new Evaluation(
                in.number(),
                job,
                (int) in.number(),
                in.required(),
                in.required(),
                in.number(),
                in.number(),
                in.number(),
                in.required(),
                index - in.number(),
                index - in.number(),
                in.required(),
                in.required(),
                in.required());
        Long jobModifyIndex = in.flag() ? Long.valueOf(index - in.number()) : null;
        return new Change.OfEvaluation(
                new EvaluationWriter.Joined(row, jobModifyIndex, in.optional(), in.number(), in.number(), in.number()));
    }

    private static Change readAllocation(ChangeCursor in) {
        Allocation row = PackedAllocations.read(in);
        var related = new AllocationWriter.Related(in.optional(), in.optional(), in.optional(), in.number());
        return new Change.OfAllocation(related.with(row), in.flag());
    }

    private static void writeId(AllocationId id, ChangeWriter out) {
        out.number(id.term());
        out.number(id.sequence());
    }

    private static AllocationId readId(ChangeCursor in) {
        return new AllocationId(in.number(), in.number());
    }

    private static void writeDeployment(DeploymentWriter.Joined joined, ChangeWriter out) {
        Deployment row = joined.row();
        out.number(DEPLOYMENT);
        out.reference(row);
        out.number(joined.jobModifyIndex());
        out.number(joined.priority());
        out.charge(2 * RECORD_BYTES + HeapSize.of(row.description()) + RecordSize.of(row.membership()));
        out.charge(HeapSize.of(
                row.groups(),
                group -> RECORD_BYTES
                        + (long) CANARY_BYTES * group.canaries().placed().size()));
    }

    private static void writeRemoval(Removal removal, long index, ChangeWriter out) {
        out.number(REMOVAL);
        switch (removal.topic()) {
            case ALLOCATION -> writeId((AllocationId) removal.id(), out);
            case EVALUATION, DEPLOYMENT -> out.number((Long) removal.id());
            case JOB -> out.reference(removal.id());
            default -> out.charge(out.reference(removal.id()) ? RecordSize.of(removal.id()) : 0);
        }
        out.number(removal.deploymentId());
        out.number(index - removal.createIndex());
    }

    private static Change readRemoval(@Nullable JobKey job, long index, ChangeCursor in) {
        Object id = switch (in.topic()) {
            case ALLOCATION -> readId(in);
            case EVALUATION, DEPLOYMENT -> Long.valueOf(in.number());
            default -> in.required();
        };
        return new Removal(in.topic(), job, id, in.number(), index - in.number());
    }
}
