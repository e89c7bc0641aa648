package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;

import dev.steppe.agent.api.ServingWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiRollout;
import dev.steppe.agent.object.ApiServing;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Routes of rollouts over regions. Any region answers for all of them. */
public final class RolloutRoutes {
    /** The field that makes a verb conditional: it is refused unless the job's newest rollout has this ID. */
    private static final String ROLLOUT_ID = "RolloutID";

    /** The field that names the wait which a release ends. */
    private static final String WAIT = "Wait";

    private final LongSupplier wallClock;

    /** @param wallClock Unix milliseconds */
    public RolloutRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    public List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        routes.add(Route.fetch(
                        "/v1/rollout/{job}",
                        "shows the newest rollout of a job in all regions",
                        ApiRollout.class,
                        call -> command(call, "status"))
                .needs(Capability.READ_JOB));
        routes.add(Route.read(
                        "/v1/rollout/{job}/serving",
                        "counts the healthy allocations of a job in one region, by version",
                        ApiServing.class,
                        (call, state) -> Found.of(
                                state,
                                () -> ServingWriter.of(state.view(), call.job()),
                                Table.JOBS,
                                Table.ALLOCATIONS,
                                Table.DEPLOYMENTS))
                .needs(Capability.READ_JOB));
        Map<String, String> verbs = new TreeMap<>();
        verbs.put("hold", "pauses a rollout, whatever its regions wait for");
        verbs.put("resume", "resumes a rollout");
        verbs.put("release", "ends the wait for approvals, time or other regions");
        verbs.put("abort", "fails a rollout in all regions that have not completed it");
        verbs.forEach((verb, summary) -> routes.add(Route.write(
                        "PUT",
                        "/v1/rollout/{job}/" + verb,
                        summary,
                        ApiRollout.class,
                        call -> command(call, verb).thenApply(rollout -> new Written(0, rollout)))
                .needs(TokenRules.capabilityOf(verb))
                .reading(Field.text("Region"), Field.text(ROLLOUT_ID))
                .reading(verb.equals("release") ? List.of(Field.text(WAIT)) : List.of())));
        routes.add(Route.write(
                        "PUT",
                        "/v1/rollout/{job}/retry",
                        "rolls the newest version out again in all regions",
                        ApiJob.Changed.class,
                        this::retry)
                .needs(Capability.REGISTER_JOB)
                .reading(Field.text(ROLLOUT_ID), RolloutRequests.DEFERRED));
        return routes;
    }

    /** Refuses a request that has consequences in other regions, unless its token is global. */
    static void requireGlobal(Rights rights) {
        if (!TokenRules.isGlobal(rights)) {
            throw new RequestRefused(
                    FORBIDDEN, Refusal.of(RefusalCode.GLOBAL_TOKEN_REQUIRED).message());
        }
    }

    private static String rolloutId(Call call) {
        return call.optionalJson().path(ROLLOUT_ID).asText("");
    }

    private static CompletionStage<ApiRollout> command(Call call, String verb) {
        TreeMap<String, String> arguments = new TreeMap<>();
        String region = call.optionalJson().path("Region").asText("");
        if (!region.isEmpty()) {
            arguments.put("region", region);
        }
        if (!rolloutId(call).isEmpty()) {
            arguments.put("rollout", rolloutId(call));
        }
        String wait = call.optionalJson().path(WAIT).asText("");
        if (!wait.isEmpty()) {
            RolloutRequests.requireUpgraded(call.region(), WAIT);
            arguments.put("wait", wait);
        }
        return call.region()
                .read(
                        requestId -> GatewayMessage.WithToken.of(
                                call.rights(),
                                new GatewayMessage.CommandRollout(requestId, call.job(), verb, arguments)),
                        GatewayMessage.Rollout.class)
                .thenCompose(rollout -> ServingInRegions.add(call, rollout.report(), rollout.problem()));
    }

    /**
     * The watcher first confirms that the newest rollout has not left this region out, and that it has the ID, if one
     * is given. The check index then refuses a rollout that is staged here after that.
     */
    private CompletionStage<Written> retry(Call call) {
        boolean isConditional = !rolloutId(call).isEmpty();
        SortedMap<String, String> arguments = new TreeMap<>();
        if (isConditional) {
            arguments.put("rollout", rolloutId(call));
        } else {
            arguments.put("fresh", "true");
        }
        // Without the token, which need not have the right to read the rollout.
        CompletionStage<String> refusal = call.region()
                .read(
                        requestId -> new GatewayMessage.CommandRollout(requestId, call.job(), "status", arguments),
                        GatewayMessage.Rollout.class)
                .thenApply(rollout -> leftOut(call.region().name(), rollout.report()));
        // A watcher need not report on rollouts.
        return (isConditional ? refusal : refusal.exceptionally(unreported -> ""))
                .thenCompose(reason -> {
                    if (!reason.isEmpty()) {
                        throw new RequestRefused(ERROR, reason);
                    }
                    return call.region().newestState();
                })
                .thenCompose(state -> retry(call, state.view()));
    }

    /** Why a retry in this region would bring an older version back; empty if it would not. */
    private static String leftOut(String region, RolloutReport newest) {
        for (RegionPart part : newest.regions()) {
            if (part.region().equals(region)
                    && (part.status().equals(RegionPart.DEFERRED)
                            || part.status().equals(RegionPart.DROPPED))) {
                return "rollout " + newest.rolloutId() + " has " + part.status() + " region " + region
                        + ", which does not have its version; nothing was changed: retry in region "
                        + newest.regions().get(0).region();
            }
        }
        return "";
    }

    /**
     * The version of the newest rollout. A region that never started it does not keep it, and asks the first region
     * that is not deferred.
     */
    private CompletionStage<Written> retry(Call call, StateView view) {
        Deployment newest = null;
        for (Deployment deployment : view.deploymentsOfJob(call.job())) {
            newest = deployment.membership() == null ? newest : deployment;
        }
        RolloutMembership rollout = newest == null ? null : newest.membership();
        if (newest == null || rollout == null) {
            throw new RequestRefused(ERROR, "job " + call.job().id() + " has no rollout");
        }
        SortedMap<String, Long> checkIndexes = new TreeMap<>();
        if (!rolloutId(call).isEmpty()) {
            if (!rolloutId(call).equals(rollout.rolloutId())) {
                throw new RequestRefused(
                        ERROR,
                        "the newest rollout of job " + call.job().id() + " in region "
                                + call.region().name() + " is " + rollout.rolloutId() + ", not " + rolloutId(call)
                                + "; nothing was changed: retry in a region of the newest rollout");
            }
            checkIndexes.put(call.region().name(), JobWrites.checkIndex(view, call.job()));
        }
        long version = newest.version().jobVersion();
        Region region = call.region();
        RolloutOptions options = RolloutRequests.options(call, region);
        if (copy(region, call.job(), version) == null) {
            region = call.regions()
                    .named(rollout.regions().stream()
                            .filter(name -> !options.deferredRegions().contains(name))
                            .findFirst()
                            .orElse(region.name()));
            RolloutRequests.requireSupport(options, region);
        }
        return submit(call, region, version, checkIndexes, options);
    }

    private static @Nullable Job copy(Region region, JobKey key, long version) {
        StateView view = region.feed().state().view();
        JobVersion row = view.jobVersion(key, version);
        for (StagedSpec staged = view.staged(key); row == null && staged != null; staged = staged.covered()) {
            if (staged.version() == version) {
                return staged.spec();
            }
        }
        return row == null ? null : row.spec();
    }

    /** Submits an earlier version again, in all regions that it had. A stable one starts at once. */
    CompletionStage<Written> revert(Call call, long version) {
        RolloutOptions options = RolloutOptions.builder()
                .revert(RolloutRequests.isUpgraded(call.region()))
                .build();
        return submit(call, call.region(), version, Collections.emptySortedMap(), options);
    }

    private CompletionStage<Written> submit(
            Call call, Region region, long version, SortedMap<String, Long> checkIndexes, RolloutOptions options) {
        JobKey key = call.job();
        Job copy = copy(region, key, version);
        Job submission = copy == null ? null : Interpolation.submissionOf(copy);
        if (submission == null) {
            String reason = copy == null
                    ? "is not kept in region " + region.name()
                    : "was submitted for one region, or before submissions were stored";
            throw new RequestRefused(
                    ERROR, "version " + version + " of job " + key.id() + " " + reason + ": submit its job file");
        }
        Rights rights = call.rightsIn(region);
        KeyValue stored = JobSource.storedFor(region.feed().state().view(), key, version);
        return JobWrites.register(
                region,
                submission,
                options,
                (requestId, source) -> GatewayMessage.WithToken.of(
                        rights,
                        RolloutRequests.request(
                                new GatewayMessage.SubmitRollout(
                                        requestId, submission, checkIndexes, true, wallClock.getAsLong(), source),
                                options)),
                stored == null ? Opaque.NONE : stored.value());
    }
}
