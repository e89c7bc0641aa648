package dev.steppe.cli.operator;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument.Submission;

/** Where the job of a file belongs: in the region and namespace of the options, or else of the file. */
final class JobDestination {
    /** What programs write into a job that names no region. */
    private static final String DEFAULT_REGION = "global";

    private JobDestination() {}

    /** The client for all requests about the job. The default name is the agent's region, unless another has it. */
    static AgentClient of(AgentClient agent, Submission submission) throws OperatingFault, InterruptedException {
        AgentClient own = agent.withDefaultNamespace(submission.job().key().namespace());
        String named = submission.region();
        if (!agent.region().isEmpty() || named.isEmpty()) {
            return own;
        }
        boolean isRegion = !named.equals(DEFAULT_REGION)
                || agent.read("/v1/regions")
                        .valueStream()
                        .anyMatch(name -> name.asText().equals(named));
        return isRegion ? own.inRegion(named) : own;
    }
}
