package dev.steppe.gateway;

import dev.steppe.base.Internal;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.ChangesWithSpecs;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.AllocationId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The last jobs that a client has received with assignments, which the leader does not send again. For one thread. */
@Internal
public final class JobCache {
    /** The leader expects a client to keep so many jobs for each node. */
    public static final int JOB_COUNT = 16;

    private final int capacityCount;

    /** The jobs by their hash, the oldest first. */
    private final Map<Long, Job> jobs = new LinkedHashMap<>();

    public JobCache(int capacityCount) {
        this.capacityCount = capacityCount;
    }

    /** The specifications of the assignments. The client requests those that are missing with {@code ReadSpec}. */
    public Map<AllocationId, Spec> specsOf(ChangesWithSpecs response) {
        Map<AllocationId, Assignment> assignments = new TreeMap<>();
        response.changes().assignments().forEach(assignment -> assignments.put(assignment.id(), assignment));
        Map<AllocationId, Spec> specs = new TreeMap<>();
        for (AssignedSpec spec : response.specs()) {
            Job sent = spec.job();
            if (sent != null) {
                keep(spec.specHash(), sent);
            }
            Job job = jobs.get(spec.specHash());
            Assignment assignment = assignments.get(spec.id());
            if (job != null
                    && assignment != null
                    && job.key().equals(assignment.slot().job())) {
                specs.put(
                        spec.id(),
                        new Spec(
                                response.requestId(),
                                assignment.jobVersion(),
                                spec.deploymentId(),
                                job,
                                spec.isCanary()));
            }
        }
        return specs;
    }

    private void keep(long specHash, Job job) {
        jobs.remove(specHash);
        jobs.put(specHash, job);
        if (jobs.size() > capacityCount) {
            jobs.remove(jobs.keySet().iterator().next());
        }
    }
}
