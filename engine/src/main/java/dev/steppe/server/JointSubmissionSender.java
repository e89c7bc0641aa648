package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.refusal.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * Sends the jobs of one {@link dev.steppe.api.Engine#submitAll} in the order of a {@link JointSubmission}. Thread-safe.
 *
 * @param check runs on each job before it is sent
 */
record JointSubmissionSender(
        List<Job> jobs, RegionServer server, EngineSender sender, EpochClock wallClock, Consumer<Job> check)
        implements JointSubmission.Sender<EngineAnswer> {
    /** Completes with the response to each job, in the order of the jobs. */
    CompletableFuture<List<EngineAnswer>> submitAll() {
        return JointSubmission.submit(
                jobs.stream().map(JointSubmission.Step::of).toList(), this);
    }

    @Override
    public CompletableFuture<EngineAnswer> submit(int position, List<String> togetherIds) {
        Job job = jobs.get(position);
        check.accept(job);
        long timeMs = wallClock.time();
        // This view has the entries that accepted the awaited jobs, so it is not behind the region's level.
        if (togetherIds.isEmpty() || !server.view().follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return sender.send(requestId -> new GatewayMessage.Submit(requestId, job, Command.ANY_INDEX, timeMs));
        }
        Submission step = new Submission(job, Command.ANY_INDEX, timeMs);
        return sender.propose(new Command.Submit(step.with(Submission.TOGETHER_IDS, List.copyOf(togetherIds))));
    }

    @Override
    public boolean isAccepted(EngineAnswer response) {
        return response instanceof EngineAnswer.Accepted;
    }

    @Override
    public boolean isRefused(EngineAnswer response) {
        return response instanceof EngineAnswer.Refused;
    }

    @Override
    public EngineAnswer refuse(int position, Refusal refusal) {
        return EngineAnswer.Refused.of(refusal);
    }
}
