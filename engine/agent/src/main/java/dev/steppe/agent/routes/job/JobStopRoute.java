package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Region.Done;
import dev.steppe.agent.state.RegionState;
import dev.steppe.command.Command;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** The route that stops or purges a job, in one region or in all of its regions. */
final class JobStopRoute {
    private static final Rule RULE = Rule.described(
            "`deregister-job`; with `purge`, `purge-job`",
            (call, view) -> call.rights()
                    .allows(
                            call.query().flag("purge") ? Capability.PURGE_JOB : Capability.DEREGISTER_JOB,
                            call.query().namespace()));

    private JobStopRoute() {}

    static Route route(LongSupplier wallClock) {
        return Route.write(
                        "DELETE", "/v1/job/{job}", "stops a job", ApiJob.Changed.class, call -> stop(call, wallClock))
                .needs(RULE)
                .with("purge", "global", "eval_priority", "no_shutdown_delay");
    }

    private static CompletionStage<Written> stop(Call call, LongSupplier wallClock) {
        JobKey key = call.job();
        RegionState state = call.region().feed().state();
        JobVersion row = new JobWriter(state.rows()).newest(key);
        boolean concernsOthers = call.query().flag("global")
                && (row == null
                        ? call.regions().allNames().size() > 1
                        : row.spec().multiregion() != null);
        if (concernsOthers && state.view().follows(ApplyRule.STOPS_GLOBALLY)) {
            return GlobalStopRoutes.stop(call, withOptions(key, call.query()), wallClock.getAsLong());
        }
        if (row == null) {
            return CompletableFuture.completedFuture(unchanged(state));
        }
        Command command = deregistration(key, call.query());
        Multiregion multiregion = row.spec().multiregion();
        CompletionStage<Done> stopped = call.region().propose(command);
        if (multiregion != null && concernsOthers) {
            stopped = stopped.thenCombine(stopElsewhere(call, multiregion, command), (done, others) -> done);
        }
        boolean isPurged = call.query().flag("purge");
        return stopped.thenApply(done -> JobResponses.written(JobResponses.stopped(key, done, isPurged)))
                .exceptionallyCompose(fault -> fault.getCause() instanceof RequestRefused refused
                                && (refused.kind() == RequestRefused.Kind.JOB_NOT_FOUND
                                        || refused.kind() == RequestRefused.Kind.TASK_FINISHED)
                        ? call.region().newestState().thenApply(JobStopRoute::unchanged)
                        : CompletableFuture.failedStage(fault));
    }

    /** The stop of a finished task or a missing job succeeds, also if another request has only just purged the job. */
    private static Written unchanged(RegionState state) {
        return JobResponses.unchanged(0, Math.max(1, state.view().index()));
    }

    /** The oldest command that has the options of the request, so that it works while servers are replaced. */
    private static Command deregistration(JobKey key, Query query) {
        Command.DeregisterJob stop = withOptions(key, query);
        if (stop.noShutdownDelay() || (stop.evalPriority() != 0 && !stop.purge())) {
            return stop;
        }
        return stop.purge() ? new Command.PurgeJob(key, stop.evalPriority()) : new Command.StopJob(key);
    }

    private static Command.DeregisterJob withOptions(JobKey key, Query query) {
        int priority = JobWrites.priority("eval_priority", query.number("eval_priority", 0, "Invalid eval_priority"));
        return new Command.DeregisterJob(key, query.flag("purge"), priority, query.flag("no_shutdown_delay"));
    }

    /** Tries once to stop the job in the other regions that have it: a region at level 1 cannot record the stop. */
    private static CompletionStage<List<Done>> stopElsewhere(Call call, Multiregion multiregion, Command command) {
        CompletionStage<List<Done>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (String name : multiregion.regionNames()) {
            if (!call.regions().has(name)) {
                all = all.thenCombine(stopRemotely(call, name), (done, _) -> done);
            } else if (!name.equals(call.region().name())) {
                Region other = call.regions().named(name);
                boolean isThere = new JobWriter(other.feed().state().rows()).newest(call.job()) != null;
                all = isThere
                        ? all.thenCombine(other.propose(command), (done, next) -> {
                            done.add(next);
                            return done;
                        })
                        : all;
            }
        }
        return all;
    }

    /** Stops the job in a region that another agent serves. */
    private static CompletionStage<?> stopRemotely(Call call, String region) {
        StringBuilder path = new StringBuilder("/v1/job/" + encoded(call.path("job")) + "?region=" + region);
        for (String name : List.of("namespace", "purge", "eval_priority", "no_shutdown_delay")) {
            if (call.query().has(name)) {
                path.append('&')
                        .append(name)
                        .append('=')
                        .append(encoded(call.query().text(name)));
            }
        }
        return call.regions()
                .call(
                        call.regions().destination(region),
                        "DELETE",
                        path.toString(),
                        call.caller().secret())
                .exceptionally(fault -> {
                    throw new RequestRefused(ERROR, "region " + region + " goes on: " + fault.getMessage());
                });
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
