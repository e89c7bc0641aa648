package dev.steppe.agent.routes.job;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJobProgress;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.fsm.CommandRules;
import dev.steppe.fsm.TokenRules;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Routes that show the run of a job, resume its pipeline and hold it ({@code engine/docs/jobs/dependencies.md}). */
final class PipelineRoutes {
    private final LongSupplier wallClock;

    PipelineRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/job/{job}/progress",
                                "tells what a job awaits, how far its run has come, and how that has ended",
                                ApiJobProgress.class,
                                (call, state) -> progress(call.job(), state))
                        .needs(Capability.READ_JOB),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/resume",
                                "runs again what has not succeeded in the pipeline of a job",
                                ApiJob.Resumed.class,
                                this::resume)
                        .needs(Capability.REGISTER_JOB)
                        .reading(JobWrites.JOB_ID),
                holding("/v1/job/{job}/hold", "keeps a job from starting allocations", true),
                holding("/v1/job/{job}/release", "lets a held job start allocations again", false));
    }

    private static Route holding(String path, String summary, boolean isHeld) {
        return Route.write("PUT", path, summary, ApiJob.Changed.class, call -> hold(call, isHeld))
                .needs(Capability.SUBMIT_JOB)
                .reading(JobWrites.JOB_ID);
    }

    private static Found progress(JobKey key, RegionState state) {
        StateView view = state.view();
        JobVersion newest = new JobWriter(state.rows()).newest(key);
        Progress stored = newest == null ? RunOutcomes.last(view, key) : null;
        if (newest == null && stored == null) {
            return Found.nothing(state, Table.JOBS, RefusalResponses.NO_JOB);
        }
        return Found.of(
                state,
                () -> ApiJobProgress.of(
                        key,
                        stored != null,
                        stored != null ? stored : progressOf(view, key),
                        JobGate.of(view, key).status(view, key)),
                Table.JOBS,
                Table.ALLOCATIONS,
                Table.EVALUATIONS,
                Table.KEY_VALUES);
    }

    /** A version that waits for its turn in a rollout has not begun its run, whatever became of the run before. */
    private static Progress progressOf(StateView view, JobKey key) {
        JobVersion job = view.job(key);
        return job == null || view.staged(key) != null
                ? new Progress(Progress.Outcome.UNFINISHED, 0, 0, 0, List.of(), List.of(), "")
                : ProgressReader.of(view, job);
    }

    private CompletionStage<Written> resume(Call call) {
        Command command = decodable(call, new Command.ResumePipeline(call.job(), wallClock.getAsLong()));
        Call.require(TokenRules.mayResume(
                call.rights(), call.job(), call.region().access().view()));
        return call.region().propose(command).thenApply(done -> {
            List<String> ids = Pipeline.resumedBy(done.state().view(), done.index()).stream()
                    .map(JobKey::id)
                    .toList();
            return new Written(done.index(), new ApiJob.Resumed(ids, done.index()));
        });
    }

    private static CompletionStage<Written> hold(Call call, boolean isHeld) {
        return JobWrites.propose(call, decodable(call, new Command.HoldJob(call.job(), isHeld)));
    }

    /** The level is checked here, as the leader of an older build could not decode the command. */
    private static Command decodable(Call call, Command command) {
        StateView view = call.region().access().view();
        Refusal refusal = CommandRules.levelOf(command, view, view.level());
        if (refusal != null) {
            throw call.region().refused(refusal, Operation.OTHER);
        }
        return command;
    }
}
