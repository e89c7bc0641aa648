package dev.steppe.agent.event;

import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.NodeWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.object.ApiEvent;
import dev.steppe.agent.object.ApiService;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows from which one event can be written. Immutable, and without a reference to a view. The buffer has it as a
 * row of the {@link ChangeCodec}.
 */
interface Change {
    Topic topic();

    /** Null for a node. */
    @Nullable
    JobKey job();

    /** The key of the event. */
    String key(PublicIds ids);

    /** The filter keys of the event. */
    List<String> filterKeys(PublicIds ids);

    /** The event of entry {@code index}; uses only the identifiers and times of {@code rows}. */
    ApiEvent event(RegionRows rows, long index);

    /** A job was submitted, stopped, tagged or marked as stable. */
    record OfJob(String type, JobWriter.Joined joined) implements Change {
        @Override
        public Topic topic() {
            return Topic.JOB;
        }

        @Override
        public JobKey job() {
            return joined.row().key();
        }

        @Override
        public String key(PublicIds ids) {
            return job().id();
        }

        @Override
        public List<String> filterKeys(PublicIds ids) {
            return List.of();
        }

        @Override
        public ApiEvent event(RegionRows rows, long index) {
            return ApiEvent.ofJob(type, joined.row(), new JobWriter(rows).job(joined), index);
        }
    }

    /** An evaluation was created or changed. */
    record OfEvaluation(EvaluationWriter.Joined joined) implements Change {
        @Override
        public Topic topic() {
            return Topic.EVALUATION;
        }

        @Override
        public JobKey job() {
            return joined.row().job();
        }

        @Override
        public String key(PublicIds ids) {
            return ids.evaluationText(joined.row().id());
        }

        @Override
        public List<String> filterKeys(PublicIds ids) {
            return ApiEvent.keys(job().id(), ids.deploymentText(joined.deploymentId()));
        }

        @Override
        public ApiEvent event(RegionRows rows, long index) {
            return ApiEvent.of(new EvaluationWriter(rows).evaluation(joined), index);
        }
    }

    /** An allocation was placed or changed, or its tasks were. */
    record OfAllocation(AllocationWriter.Joined joined, boolean isNew) implements Change {
        @Override
        public Topic topic() {
            return Topic.ALLOCATION;
        }

        @Override
        public JobKey job() {
            return joined.row().slot().job();
        }

        @Override
        public String key(PublicIds ids) {
            return ids.text(joined.row().id());
        }

        @Override
        public List<String> filterKeys(PublicIds ids) {
            long deploymentId = joined.row().origin().deploymentId();
            return ApiEvent.keys(job().id(), ids.deploymentText(deploymentId));
        }

        @Override
        public ApiEvent event(RegionRows rows, long index) {
            return ApiEvent.of(new AllocationWriter(rows).inEvent(joined), isNew, index);
        }
    }

    /** A deployment was created or changed. */
    record OfDeployment(DeploymentWriter.Joined joined) implements Change {
        @Override
        public Topic topic() {
            return Topic.DEPLOYMENT;
        }

        @Override
        public JobKey job() {
            return joined.row().job();
        }

        @Override
        public String key(PublicIds ids) {
            return ids.deploymentText(joined.row().id());
        }

        @Override
        public List<String> filterKeys(PublicIds ids) {
            return List.of(job().id());
        }

        @Override
        public ApiEvent event(RegionRows rows, long index) {
            return ApiEvent.of(new DeploymentWriter(rows).deployment(joined), index);
        }
    }

    /** A node was registered or changed. */
    record OfNode(NodeRow row, boolean isNew) implements Change {
        @Override
        public Topic topic() {
            return Topic.NODE;
        }

        @Override
        public @Nullable JobKey job() {
            return null;
        }

        @Override
        public String key(PublicIds ids) {
            return ids.nodeText(row.node().id());
        }

        @Override
        public List<String> filterKeys(PublicIds ids) {
            return List.of();
        }

        @Override
        public ApiEvent event(RegionRows rows, long index) {
            return ApiEvent.of(new NodeWriter(rows).node(row), isNew, index);
        }
    }

    /** An instance of a service came, changed or went. */
    record OfService(ApiService row, boolean isRemoved) implements Change {
        @Override
        public Topic topic() {
            return Topic.SERVICE;
        }

        @Override
        public JobKey job() {
            return new JobKey(row.namespace(), row.jobId());
        }

        @Override
        public String key(PublicIds ids) {
            return row.id();
        }

        @Override
        public List<String> filterKeys(PublicIds ids) {
            return List.of(row.jobId(), row.serviceName());
        }

        @Override
        public ApiEvent event(RegionRows rows, long index) {
            return ApiEvent.of(row, isRemoved, index);
        }
    }
}
