package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.PlacementWriter;
import dev.steppe.agent.api.PlanWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.JobPlan;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Inputs;
import dev.steppe.agent.routing.LeaderForwarding;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Region.Done;
import dev.steppe.agent.state.RegionState;
import dev.steppe.api.DryRun;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.fsm.JobPolicy;
import dev.steppe.fsm.SubmissionPreview;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.jobspec.JobRequestReader;
import dev.steppe.jobspec.StoredSpelling;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes that submit, plan and change jobs. */
public final class JobWrites {
    private static final String NO_CLAIMS = "this server does not lead, so the plan ignores what waiting jobs have"
            + " reserved: the job may wait although it fits. Send the plan to the leader";
    private static final long START_WAIT_SECONDS = 2;
    private static final int ATTEMPTS_MAX = 16;

    static final Field JOB_ID = Field.ofPath("JobID", "job");
    public static final Field POLICY_OVERRIDE = Field.warned("PolicyOverride", "Steppe has no Sentinel policies");
    /** The fields of every request that {@link JobRequest} reads. */
    private static final List<Field> JOB_FIELDS = List.of(Inputs.JOB, Field.text("Region"), Field.text("Namespace"));

    private static final List<Field> PRESERVATION_FIELDS =
            List.of(Field.flag("PreserveCounts"), Field.flag("PreserveResources"));
    /** Clients send the body of a submission for a plan or a validation as well. */
    private static final Field UNSTORED_SOURCE = Field.inert("Submission", "the source is stored only with the job");

    private static final List<Field> SUBMISSION_FIELDS = List.of(
            Field.flag("EnforceIndex"),
            Field.number("JobModifyIndex"),
            Field.object("CheckIndexes"),
            Field.number("EvalPriority"),
            Field.list("SubmittedWith"),
            RolloutRequests.DEFERRED,
            Field.object(
                    "Submission",
                    Field.text("Source"),
                    Field.text("Format"),
                    Field.object("VariableFlags"),
                    Field.text("Variables"),
                    Field.computed("JobID"),
                    Field.computed("Namespace"),
                    Field.computed("Version"),
                    Field.computed("JobIndex"),
                    Field.computed("JobModifyIndex")),
            POLICY_OVERRIDE);

    private final LongSupplier wallClock;
    private final StrategyFields strategyDefaults;
    private final JobRequestReader requests = new JobRequestReader();

    public JobWrites(LongSupplier wallClock, StrategyFields strategyDefaults) {
        this.strategyDefaults = strategyDefaults;
        this.wallClock = wallClock;
    }

    public List<Route> routes() {
        return Stream.of(
                        submissions(),
                        changes(),
                        List.of(JobStopRoute.route(wallClock), GlobalStopRoutes.list()),
                        new ChildRoutes(wallClock).routes(),
                        new PipelineRoutes(wallClock).routes(),
                        new TagRoutes(wallClock).routes())
                .flatMap(List::stream)
                .toList();
    }

    private List<Route> submissions() {
        return List.of(
                Route.write("PUT", "/v1/jobs", "submits a job", ApiJob.Changed.class, this::submit)
                        .needs(submitting(Capability.REGISTER_JOB))
                        .reading(JOB_FIELDS)
                        .reading(SUBMISSION_FIELDS)
                        .reading(PRESERVATION_FIELDS),
                new Route(
                                "PUT",
                                "/v1/jobs/bulk",
                                "submits several jobs, each with its own result",
                                List.of(),
                                ApiJob.Outcome[].class,
                                new Route.Bulk("/v1/jobs"))
                        .needs(Rule.anywhere(Capability.REGISTER_JOB)),
                Route.write("PUT", "/v1/job/{job}", "submits a job", ApiJob.Changed.class, this::submit)
                        .needs(submitting(Capability.REGISTER_JOB))
                        .reading(JOB_FIELDS)
                        .reading(SUBMISSION_FIELDS)
                        .reading(PRESERVATION_FIELDS),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/plan",
                                "tells what a submission would do, and changes nothing",
                                JobPlan.class,
                                this::plan)
                        .needs(submitting(Capability.PLAN_JOB))
                        .reading(JOB_FIELDS)
                        .reading(PRESERVATION_FIELDS)
                        .reading(Field.flag("Diff"), Field.flag("Explain"), POLICY_OVERRIDE, UNSTORED_SOURCE),
                Route.write(
                                "PUT",
                                "/v1/validate/job",
                                "checks a job, and changes nothing",
                                ApiJob.Validation.class,
                                this::validate)
                        .needs(Rule.anywhere(Capability.READ_JOB))
                        .reading(JOB_FIELDS)
                        .reading(UNSTORED_SOURCE));
    }

    private Rule submitting(Capability capability) {
        return new SubmissionRule(capability, this::request);
    }

    private List<Route> changes() {
        return List.of(
                Route.write(
                                "PUT",
                                "/v1/job/{job}/revert",
                                "submits an earlier version again",
                                ApiJob.Changed.class,
                                this::revert)
                        .needs(Capability.REVERT_JOB)
                        .reading(JOB_ID, Field.number("JobVersion"), Field.number("EnforcePriorVersion"))
                        .reading(
                                Field.warned(
                                        "ConsulToken",
                                        "clients reach Consul with the token of their agent's consul block"),
                                Field.warned("VaultToken", "tasks log in to Vault with their workload identity")),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/stable",
                                "makes a version stable, or not",
                                ApiJob.Changed.class,
                                JobWrites::stable)
                        .needs(Capability.STABLE_JOB)
                        .reading(JOB_ID, Field.number("JobVersion"), Field.flag("Stable")),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/evaluate",
                                "evaluates a job now",
                                ApiJob.Changed.class,
                                this::evaluate)
                        .needs(Capability.EVALUATE_JOB)
                        .reading(JOB_ID, Field.object("EvalOptions", Field.flag("ForceReschedule"))));
    }

    /** The request in the body, and the region that is to do it. */
    private record Submitted(
            Job job,
            long checkIndex,
            SortedMap<String, Long> checkIndexes,
            RolloutOptions options,
            Region region,
            @Nullable JobSource source,
            int evalPriority,
            List<String> togetherIds,
            JobVerdict verdict,
            Rights rights) {
        Submitted with(Job newJob, long newCheckIndex) {
            return new Submitted(
                    newJob,
                    newCheckIndex,
                    checkIndexes,
                    options,
                    region,
                    source,
                    evalPriority,
                    togetherIds,
                    verdict,
                    rights);
        }
    }

    private JobRequest request(Call call) {
        try {
            return requests.read(call.body().jobBody(), call.query().text("namespace"));
        } catch (JobRequest.Malformed malformed) {
            throw new RequestRefused(BAD_REQUEST, String.valueOf(malformed.getMessage()));
        }
    }

    private Submitted submitted(Call call, Capability capability) {
        JobRequest request = request(call);
        if (!(request.reading() instanceof JobReading.Accepted accepted)) {
            throw new RequestRefused(ERROR, String.join("\n", request.problems()));
        }
        Job job = accepted.job();
        String named = call.path("job");
        if (!named.isEmpty() && !named.equals(job.key().id())) {
            throw new RequestRefused(BAD_REQUEST, "Job ID does not match name");
        }
        Region region = call.regions().named(SubmissionRule.regionOf(call, request.region(), job.multiregion()));
        Rights rights = region.name().equals(call.region().name()) ? call.rights() : call.rightsIn(region);
        Call.require(rights.allows(capability, job.key().namespace()));
        JobRequest.Origin origin = request.origin();
        if (origin != null) {
            job = RegionalCopy.submissionOf(
                    job,
                    origin,
                    call.regions().has(origin.region()) ? call.regions().named(origin.region()) : region);
        }
        if (capability != Capability.PLAN_JOB) {
            if (job.multiregion() != null) {
                RolloutRoutes.requireGlobal(rights);
            }
            Call.require(TokenRules.maySubmit(rights, job));
        }
        JobVerdict verdict = JobVerdict.of(request, region).withTemplateRights(request, region, rights);
        verdict.refuseErrors();
        job = strategyDefaults.complete(job);
        JobVersion stored = new JobWriter(region.feed().state().rows()).newest(job.key());
        List<String> togetherIds = togetherIds(call, job);
        String obstacle = togetherIds.isEmpty() ? "" : stepObstacle(job, region);
        if (!obstacle.isEmpty() && stored != null) { // A new job runs in any case.
            verdict = verdict.withWarning("job " + job.key().id()
                    + " does not run again with the jobs that it awaits, unless it is changed: " + obstacle);
        }
        RolloutOptions options = RolloutRequests.options(call, region);
        if (job.multiregion() == null && !options.deferredRegions().isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "only a job with a multiregion block can defer regions");
        }
        if (capability == Capability.PLAN_JOB) {
            for (String warning : RegionWarnings.ofPlan(region.feed().state().view(), job)) {
                verdict = verdict.withWarning(warning);
            }
        }
        return new Submitted(
                stored == null ? job : StoredSpelling.of(job, stored.spec(), accepted.literalGroups()),
                request.checkIndex(),
                request.checkIndexes(),
                options,
                region,
                request.source(),
                evalPriority(call.options(), job),
                obstacle.isEmpty() ? togetherIds : List.of(),
                verdict,
                rights);
    }

    /** The awaited jobs that were submitted with this one. Only a body that has the list is parsed for it. */
    private static List<String> togetherIds(Call call, Job job) {
        if (!call.options().has("SubmittedWith")) {
            return List.of();
        }
        Set<String> awaited = Set.copyOf(Dependency.allOf(job)); // look-up only
        Set<String> ids = new LinkedHashSet<>();
        for (JsonNode id : call.json().path("SubmittedWith")) {
            if (!id.isTextual() || !awaited.contains(id.asText())) {
                throw new RequestRefused(
                        BAD_REQUEST,
                        "SubmittedWith has an item that job " + job.key().id()
                                + " does not await: list only IDs of its dependencies");
            }
            ids.add(id.asText());
        }
        return List.copyOf(ids);
    }

    /** Why the job cannot be submitted with {@link Submission#TOGETHER_IDS}; empty if it can. */
    private static String stepObstacle(Job job, Region region) {
        if (job.multiregion() != null) {
            return "it has several regions";
        }
        return region.access().view().follows(ApplyRule.RUNS_HAVE_OUTCOMES)
                ? ""
                : "every server of the region must run this build first, without max_level";
    }

    /** A rollout creates the evaluations of a job of several regions, each when its region starts. */
    private static int evalPriority(JsonNode options, Job job) {
        int priority = priority("EvalPriority", options.path("EvalPriority").asLong());
        if (priority != 0 && job.multiregion() != null) {
            throw new RequestRefused(
                    BAD_REQUEST, "EvalPriority is not supported for a job of several regions: set the job's priority");
        }
        return priority;
    }

    private static Preservation preservation(JsonNode options) {
        return new Preservation(
                options.path("PreserveCounts").asBoolean(),
                options.path("PreserveResources").asBoolean());
    }

    private CompletionStage<Written> submit(Call call) {
        Submitted submitted = submitted(call, Capability.REGISTER_JOB);
        JsonNode options = call.options();
        if (options.path("JobModifyIndex").asLong() != 0 && submitted.checkIndex() == Command.ANY_INDEX) {
            throw new RequestRefused(
                    BAD_REQUEST, "JobModifyIndex is checked only with EnforceIndex: set both, or neither");
        }
        Preservation preservation = preservation(options);
        boolean isLeftToApply = submitted.region().decidesDependentWrites()
                && submitted.job().multiregion() == null
                && submitted.checkIndexes().isEmpty();
        return preservation.isEmpty() || isLeftToApply
                ? submit(submitted, preservation)
                : submitted
                        .region()
                        .newestState()
                        .thenCompose(state -> submitPreserving(submitted, preservation, state, ATTEMPTS_MAX));
    }

    /**
     * For rollouts, and below level 3. Submits on condition that the job is still as in {@code state}; if it was
     * changed meanwhile, starts again.
     */
    private CompletionStage<Written> submitPreserving(
            Submitted submitted, Preservation preservation, RegionState state, int attempts) {
        JobKey key = submitted.job().key();
        Job job = preserved(submitted.job(), preservation, state);
        if (submitted.checkIndex() != Command.ANY_INDEX || job.multiregion() != null) {
            return submit(submitted.with(job, submitted.checkIndex()), Preservation.NONE);
        }
        long readIndex = checkIndex(state.view(), key);
        return CompletableFuture.completedFuture(submitted.with(job, readIndex))
                .thenCompose(conditional -> submit(conditional, Preservation.NONE))
                .exceptionallyCompose(fault -> submitted
                        .region()
                        .newestState()
                        .thenCompose(newer -> attempts > 1 && checkIndex(newer.view(), key) != readIndex
                                ? submitPreserving(submitted, preservation, newer, attempts - 1)
                                : CompletableFuture.failedStage(fault)));
    }

    private static Job preserved(Job job, Preservation preservation, RegionState state) {
        JobVersion current = preservation.isEmpty() ? null : new JobWriter(state.rows()).newest(job.key());
        return current == null ? job : preservation.apply(current.spec(), job);
    }

    private CompletionStage<Written> submit(Submitted submitted, Preservation preservation) {
        Region region = submitted.region();
        Job job = submitted.job();
        region.checkUndeclared(view -> JobPolicy.checkNamespace(view, job));
        checkEnforcedIndex(region, job, submitted.checkIndex());
        return register(
                        region,
                        job,
                        submitted.options(),
                        (requestId, source) -> GatewayMessage.WithToken.of(
                                submitted.rights(), message(submitted, preservation, requestId, source)),
                        submitted.source() == null
                                ? Opaque.NONE
                                : JobSource.TABLE.values().encode(submitted.source()))
                .thenApply(submitted.verdict()::addTo);
    }

    /**
     * Refuses the job if it was read at another index than the one in this server's state; negative = any index. The
     * comparison by apply is not enough: a rollout ignores the index, and the refusal of a leader of an older build has
     * no code from which Nomad's words could be made.
     */
    private static void checkEnforcedIndex(Region region, Job job, long wanted) {
        RegionState state = region.feed().state();
        boolean hasCodes = RefusalCode.JOB_INDEX_CONFLICT.isKnownAt(state.view().level());
        if (wanted < 0 || (hasCodes && job.multiregion() == null)) {
            return;
        }
        JobVersion current = new JobWriter(state.rows()).newest(job.key());
        long index = current == null ? 0 : current.indexes().jobModifyIndex();
        if (index != wanted) {
            throw region.refused(Refusal.of(RefusalCode.JOB_INDEX_CONFLICT, job.key(), wanted, index), Operation.OTHER);
        }
    }

    private GatewayMessage.Ask message(Submitted submitted, Preservation preservation, long requestId, Opaque source) {
        Job job = submitted.job();
        long nowMs = wallClock.getAsLong();
        if (!submitted.checkIndexes().isEmpty() || !submitted.options().equals(RolloutOptions.NONE)) {
            return RolloutRequests.request(
                    new GatewayMessage.SubmitRollout(requestId, job, submitted.checkIndexes(), false, nowMs, source),
                    submitted.options());
        }
        boolean isStep = !submitted.togetherIds().isEmpty();
        if (submitted.evalPriority() == 0 && preservation.isEmpty() && !isStep) {
            return new GatewayMessage.Submit(requestId, job, submitted.checkIndex(), nowMs, source);
        }
        Submission item = new Submission(job, submitted.checkIndex(), nowMs)
                .with(Submission.SOURCE, source)
                .with(Submission.EVAL_PRIORITY, submitted.evalPriority())
                .with(Submission.PRESERVATION, preservation)
                .with(Submission.TOGETHER_IDS, submitted.togetherIds());
        return new GatewayMessage.Propose(requestId, new Command.Submit(item));
    }

    /** Builds the request that submits a job. */
    interface SubmitRequest {
        GatewayMessage.Ask of(long requestId, Opaque source);
    }

    /** Submits {@code job} with its encoded source, which may be empty, and answers once its evaluation is known. */
    static CompletionStage<Written> register(
            Region region, Job job, RolloutOptions options, SubmitRequest request, Opaque source) {
        StateView before = region.access().view();
        Opaque carried = region.commitsTogether() && SubmissionRoutes.isKeepable(source) ? source : Opaque.NONE;
        LongFunction<GatewayMessage.Ask> message = requestId -> request.of(requestId, carried);
        return (job.multiregion() == null ? region.commit(message) : rollOut(region, job.key(), message))
                .thenCompose(done -> {
                    ApiJob.Changed outcome = job.multiregion() == null
                            ? JobResponses.changed(job.key(), done)
                            : JobResponses.rolledOut(job.key(), done, before.index());
                    String ofRegions = job.multiregion() == null
                            ? ""
                            : String.join(
                                    "\n",
                                    RegionWarnings.ofSubmission(
                                            before, done.state().view(), job, done.version(), options));
                    return SubmissionRoutes.keep(region, job.key(), done, source)
                            .thenApply(warning -> JobResponses.written(outcome.withWarnings(
                                    ofRegions.isEmpty() ? warning : (ofRegions + "\n" + warning).strip())));
                });
    }

    /** The response to a submission over several regions names no entry: the state must have all that is known here. */
    private static CompletionStage<Done> rollOut(Region region, JobKey job, LongFunction<GatewayMessage.Ask> message) {
        return region.commit(message)
                .thenCompose(done -> region.feed()
                        .reached(region.access().view().index())
                        .thenApply(state -> new Done(done.index(), done.version(), state)))
                .thenComposeAsync(done -> started(region, job, done), region.workers());
    }

    /**
     * Waits until this region has started, if it is among the first of a rollout: a submission over several regions is
     * accepted a moment before.
     */
    private static CompletionStage<Done> started(Region region, JobKey job, Done done) {
        List<Deployment> deployments = done.state().view().deploymentsOfJob(job);
        Deployment latest = deployments.isEmpty() ? null : deployments.get(deployments.size() - 1);
        RolloutMembership membership = latest == null ? null : latest.membership();
        if (latest == null
                || membership == null
                || latest.status() != DeploymentStatus.PENDING
                || membership.position() >= membership.parallelLimit()) {
            return CompletableFuture.completedFuture(done);
        }
        long index = done.state().view().index();
        return region.feed()
                .reached(index + 1)
                .completeOnTimeout(done.state(), START_WAIT_SECONDS, TimeUnit.SECONDS)
                .thenComposeAsync(
                        state -> state.view().index() == index
                                ? CompletableFuture.completedFuture(done)
                                : started(region, job, new Done(done.index(), done.version(), state)),
                        region.workers());
    }

    /** The priority that {@code name} of a request sets; 0 = that of the job. */
    static int priority(String name, long value) {
        if (value < 0 || value > JobRules.PRIORITY_MAX) {
            throw new RequestRefused(
                    BAD_REQUEST, name + " must be between " + JobRules.PRIORITY_MIN + " and " + JobRules.PRIORITY_MAX);
        }
        return (int) value;
    }

    private CompletionStage<Written> plan(Call call) {
        Submitted submitted = submitted(call, Capability.PLAN_JOB);
        Region region = submitted.region();
        RegionState state = region.feed().state();
        boolean knowsClaims = LeaderForwarding.plansWithClaims(call, region);
        JsonNode options = call.options();
        Job whole = preserved(submitted.job(), preservation(options), state);
        Job job = SubmissionPreview.withDefaults(state.view(), whole);
        region.checkUndeclared(view -> JobPolicy.checkNamespace(view, whole));
        Refusal refusal = SubmissionPreview.check(state.view(), job);
        if (refusal != null) {
            throw region.refused(refusal, Operation.OTHER);
        }
        DryRun run = region.access().explain(job);
        if (!run.refusal().isEmpty()) {
            throw new RequestRefused(ERROR, run.refusal());
        }
        Multiregion multiregion = job.multiregion();
        if (multiregion != null) {
            for (Multiregion.RegionSpec spec : multiregion.regions()) {
                job = spec.name().equals(region.name()) ? Interpolation.copyFor(whole, spec) : job;
            }
        }
        JobVersion current = state.view().job(job.key());
        job = current == null ? job : Interpolation.successor(current.spec(), job);
        PlanWriter.Options added = new PlanWriter.Options(
                options.path("Diff").asBoolean(true),
                options.path("Explain").asBoolean()
                        ? new PlacementWriter(state.rows(), submitted.rights().allows(Capability.NODE_READ))
                        : null,
                submitted.verdict().warningText(),
                checkIndex(state.view(), job.key()),
                wallClock.getAsLong(),
                namespace -> submitted.rights().allows(Capability.READ_JOB, namespace));
        JobPlan plan = new PlanWriter(state.rows()).plan(run, current, job, added);
        return CompletableFuture.completedFuture(
                new Written(state.view().index(), plan).withWarnings(knowsClaims ? List.of() : List.of(NO_CLAIMS)));
    }

    /** What {@code CheckIndexes} of a later submission must have for this region. */
    static long checkIndex(StateView view, JobKey key) {
        JobVersion current = view.job(key);
        StagedSpec staged = view.staged(key);
        return Math.max(
                current == null ? 0 : current.indexes().jobModifyIndex(), staged == null ? 0 : staged.stagedIndex());
    }

    private CompletionStage<Written> validate(Call call) {
        JobRequest request = request(call);
        Call.require(!(request.reading() instanceof JobReading.Accepted read)
                || call.rights().allows(Capability.READ_JOB, read.job().key().namespace()));
        Region region = call.region();
        JobVerdict verdict = JobVerdict.of(request, region).withTemplateRights(request, region, call.rights());
        Refusal refusal = request.reading() instanceof JobReading.Accepted accepted
                ? JobPolicy.checkNamespace(region.feed().state().view(), accepted.job())
                : null;
        // A file may be validated before its namespace is created.
        if (refusal != null && refusal.code() != RefusalCode.JOB_NAMESPACE_MISSING) {
            verdict = verdict.withError(region.refused(refusal, Operation.OTHER).message());
        }
        return CompletableFuture.completedFuture(verdict.validation());
    }

    private CompletionStage<Written> revert(Call call) {
        JsonNode body = call.json();
        long version = version(body);
        JsonNode prior = body.path("EnforcePriorVersion");
        JobVersion current = existing(call, Operation.REVERT);
        if (prior.isNumber() && prior.asLong() != current.version()) {
            throw new RequestRefused(
                    ERROR, "Current job has version " + current.version() + "; enforcing version " + prior.asLong());
        }
        if (current.spec().multiregion() != null) {
            return new RolloutRoutes(wallClock).revert(call, version);
        }
        long checkIndex = prior.isNumber() ? current.indexes().jobModifyIndex() : Command.ANY_INDEX;
        Command.RevertJob command = new Command.RevertJob(call.job(), version, checkIndex, wallClock.getAsLong());
        Call.require(
                TokenRules.revert(command, call.rights(), call.region().access().view()));
        return propose(call, command);
    }

    private static long version(JsonNode body) {
        if (!body.path("JobVersion").isNumber()) {
            throw new RequestRefused(BAD_REQUEST, "JobVersion is missing: name a version of the job");
        }
        return body.path("JobVersion").asLong();
    }

    /** The current version of the job that the path names. */
    static JobVersion existing(Call call, Operation operation) {
        StateView view = call.region().feed().state().view();
        JobVersion row = view.job(call.job());
        if (row == null && view.staged(call.job()) != null) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    "job " + call.job().id() + " waits for its turn in region "
                            + call.region().name() + ": try again when it has started there");
        }
        if (row == null) {
            throw call.region().refused(Refusal.of(RefusalCode.JOB_NOT_FOUND, call.job()), operation);
        }
        return row;
    }

    /** Proposes a command for the job that the path names. */
    static CompletionStage<Written> propose(Call call, Command command) {
        return call.region()
                .propose(command)
                .thenApply(done -> JobResponses.written(JobResponses.changed(call.job(), done)));
    }

    private static CompletionStage<Written> stable(Call call) {
        JsonNode body = call.json();
        long version = version(body);
        return propose(
                call,
                new Command.MarkVersion(call.job(), version, body.path("Stable").asBoolean()));
    }

    private CompletionStage<Written> evaluate(Call call) {
        boolean isForced =
                call.optionalJson().path("EvalOptions").path("ForceReschedule").asBoolean();
        return propose(call, new Command.EvaluateJob(call.job(), isForced));
    }
}
