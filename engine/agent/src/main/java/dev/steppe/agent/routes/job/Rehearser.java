package dev.steppe.agent.routes.job;

import dev.steppe.agent.object.ApiRehearsal;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Simulates the rollout of a job. The simulator depends on the agent's modules, so the agent finds it with
 * {@link java.util.ServiceLoader}. An implementation starts no task, opens no file or socket, and works only on the
 * calling thread.
 */
public interface Rehearser {
    /**
     * A fault that happens when {@code region} reaches the status {@code at}.
     *
     * @param kind {@code fail}, {@code cut} or {@code kill-leader}
     */
    record Fault(String kind, String region, DeploymentStatus at) {}

    /**
     * What to simulate.
     *
     * @param job has a {@code multiregion} block, which names the region of each fault
     * @param nodeCount of each region
     */
    record Scenario(Job job, List<Fault> faults, int nodeCount, long seed) {}

    /** Runs the scenario, or throws why it cannot; gives up soon after {@code isOverdue} is true. */
    ApiRehearsal rehearse(Scenario scenario, BooleanSupplier isOverdue) throws OperatingFault;
}
