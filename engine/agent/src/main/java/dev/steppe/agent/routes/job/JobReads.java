package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.Children;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.DiffWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobFields;
import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.JobDiff;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.JsonList;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.OrderedRows;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.jobspec.TaskAction;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateContent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes that read jobs. */
public final class JobReads {
    private JobReads() {}

    public static List<Route> routes() {
        return List.of(
                listing("/v1/jobs", "lists jobs").needs(Rule.listing(Capability.LIST_JOBS)),
                listing("/v1/node/pool/{pool}/jobs", "lists the jobs of a node pool")
                        .needs(Capability.NODE_POOL_READ),
                jobRead(
                        "/v1/job/{job}",
                        "shows a job",
                        ApiJob.class,
                        ofJob((state, row) -> writer(state).job(row))),
                jobRead(
                        "/v1/job/{job}/summary",
                        "counts the allocations of a job",
                        ApiJob.Summary.class,
                        ofJob((state, row) -> writer(state).summary(row, new Children(state.view())))),
                jobRead(
                                "/v1/job/{job}/versions",
                                "lists versions, with differences",
                                ApiJob.Versions.class,
                                JobReads::versions)
                        .with("diffs", "diff_version", "diff_tag"),
                jobRead(
                        "/v1/job/{job}/actions",
                        "lists the actions of a job",
                        ApiJob.Action[].class,
                        ofJob((state, row) -> actions(row))),
                jobRead(
                                "/v1/job/{job}/allocations",
                                "lists allocations",
                                ApiAllocation.Stub[].class,
                                JobReads::allocations)
                        .with("all", "per_page", "next_token"),
                jobRead("/v1/job/{job}/evaluations", "lists evaluations", ApiEvaluation[].class, JobReads::evaluations),
                jobRead("/v1/job/{job}/deployments", "lists deployments", ApiDeployment[].class, JobReads::deployments)
                        .with("all"),
                jobRead(
                        "/v1/job/{job}/deployment",
                        "shows the latest deployment, or null",
                        ApiDeployment.class,
                        JobReads::deployment));
    }

    private static Route jobRead(
            String path, String summary, Class<?> result, BiFunction<Call, RegionState, Found> read) {
        return Route.read(path, summary, result, read)
                .needs(Capability.READ_JOB)
                .shared();
    }

    private static Route listing(String path, String summary) {
        return Route.read(path, summary, ApiJob.Stub[].class, JobReads::list)
                .shared()
                .with("prefix", "search", "filter", "per_page", "next_token", "reverse", "meta");
    }

    private static JobWriter writer(RegionState state) {
        return new JobWriter(state.rows());
    }

    private static Found list(Call call, RegionState state) {
        return Found.list(
                state,
                () -> {
                    JobWriter writer = writer(state);
                    Children children = new Children(state.view());
                    Predicate<String> readable = call.namespaces(Capability.READ_JOB);
                    return new Listing<JobVersion>(
                                    ApiJob.class,
                                    row -> place(row.key()),
                                    row -> writer.stub(
                                            row, children, call.query().flag("meta")),
                                    names -> filtered(
                                            new JobFields(writer, names),
                                            readable,
                                            row -> writer.stub(row, children, true)))
                            .writeFromToken(jobs(call, state), call.query());
                },
                Table.JOBS,
                Table.ALLOCATIONS,
                Table.EVALUATIONS);
    }

    private static String place(JobKey key) {
        return key.namespace() + " " + key.id(); // No name has a space.
    }

    /** A filter on the whole job would reveal it to a token that may only list it. */
    private static Function<JobVersion, ?> filtered(
            JobFields whole, Predicate<String> readable, Function<JobVersion, ?> stub) {
        return row -> readable.test(row.key().namespace()) ? whole.apply(row) : stub.apply(row);
    }

    /** The jobs that a request for a list names, in its direction and from its token on. */
    private static Stream<JobVersion> jobs(Call call, RegionState state) {
        Predicate<String> namespaces = call.namespaces(Capability.LIST_JOBS);
        String prefix = call.query().text("prefix");
        String search = call.query().text("search").toLowerCase(Locale.ROOT);
        String pool = call.path("pool");
        List<JobKey> keys = range(call.region().feed().jobKeys(state), call.query());
        boolean isReversed = call.query().flag("reverse");
        return IntStream.range(0, keys.size())
                .mapToObj(i -> keys.get(isReversed ? keys.size() - 1 - i : i))
                .filter(key -> namespaces.test(key.namespace()) && key.id().startsWith(prefix))
                .filter(key ->
                        search.isEmpty() || key.id().toLowerCase(Locale.ROOT).contains(search))
                .map(writer(state)::newest)
                .filter(row ->
                        row != null && (pool.isEmpty() || pool.equals(row.spec().nodePool())));
    }

    /** Cuts off the keys before the token, and those that are outside the namespace or its prefix. */
    private static List<JobKey> range(List<JobKey> all, Query query) {
        List<JobKey> keys = all;
        if (!query.namespace().equals("*")) {
            String start = query.namespace() + " " + query.text("prefix");
            keys = keys.subList(firstOf(keys, place -> place.compareTo(start) >= 0), keys.size());
            keys = keys.subList(0, firstOf(keys, place -> !place.startsWith(start)));
        }
        String token = query.text("next_token");
        return query.flag("reverse") && !token.isEmpty()
                ? keys.subList(0, firstOf(keys, place -> place.compareTo(token) > 0))
                : keys.subList(firstOf(keys, place -> place.compareTo(token) >= 0), keys.size());
    }

    /** The position of the first key whose place {@code isReached} accepts, as it does all later ones. */
    private static int firstOf(List<JobKey> keys, Predicate<String> isReached) {
        return new OrderedRows(at -> at < keys.size() ? at : StateContent.NONE)
                .afterLastBefore(at -> isReached.test(place(keys.get(at))));
    }

    /** Reads the job that the path names. */
    private static BiFunction<Call, RegionState, Found> ofJob(BiFunction<RegionState, JobVersion, ?> body) {
        return (call, state) -> {
            JobVersion row = writer(state).newest(call.job());
            if (row == null) {
                return Found.nothing(state, Table.JOBS, RefusalResponses.NO_JOB);
            }
            long index = Math.max(
                    row.indexes().modifyIndex(),
                    JobProgress.of(state.view(), row).modifyIndex());
            return Found.ofJob(row.key(), index, () -> body.apply(state, row));
        };
    }

    private static List<ApiJob.Action> actions(JobVersion row) {
        List<ApiJob.Action> list = new ArrayList<>();
        for (TaskGroup group : row.spec().groups()) {
            for (Task task : group.tasks()) {
                for (TaskAction action : TaskAction.of(task)) {
                    list.add(new ApiJob.Action(
                            action.name(), group.name(), task.name(), action.command(), action.arguments()));
                }
            }
        }
        return list;
    }

    private static Found versions(Call call, RegionState state) {
        List<JobVersion> versions = writer(state).versions(call.job());
        if (versions.isEmpty()) {
            return Found.nothing(state, Table.JOBS, "job versions not found");
        }
        long index = last(versions, row -> row.indexes().modifyIndex());
        boolean withDiffs = call.query().flag("diffs") || namesBase(call.query());
        return Found.ofJob(
                call.job(),
                index,
                () -> new ApiJob.Versions(
                        versions.stream().<JsonNode>map(writer(state)::job).toList(),
                        withDiffs ? differences(versions, call.query()) : null,
                        call.readMeta(index)));
    }

    private static boolean namesBase(Query query) {
        return !query.text("diff_tag").isEmpty() || !query.text("diff_version").isEmpty();
    }

    /** Each version against the one before it, or all against the one that the request names. */
    private static List<JobDiff> differences(List<JobVersion> versions, Query query) {
        String tag = query.text("diff_tag");
        long number = query.number("diff_version", -1, "Invalid diff_version");
        if (!tag.isEmpty() && number >= 0) {
            throw new RequestRefused(BAD_REQUEST, "diff_tag and diff_version name two versions: leave one out");
        }
        Job base = null;
        for (JobVersion row : versions) {
            boolean isBase = tag.isEmpty() ? row.version() == number : row.tag().equals(tag);
            base = isBase ? row.spec() : base;
        }
        if (base == null && namesBase(query)) {
            throw new RequestRefused(
                    BAD_REQUEST, tag.isEmpty() ? "version " + number + " not found" : "tag \"" + tag + "\" not found");
        }
        List<JobDiff> diffs = new ArrayList<>();
        for (int i = 0; i < versions.size() - (base == null ? 1 : 0); i++) {
            Job before = base == null ? versions.get(i + 1).spec() : base;
            diffs.add(DiffWriter.diff(before, versions.get(i).spec()));
        }
        return diffs;
    }

    private static <T> long last(List<T> rows, ToLongFunction<T> index) {
        return rows.stream().mapToLong(index).max().orElse(0);
    }

    /** Rows of the job that the path names, newest first; an unknown job has none. */
    private static <T> Found rows(
            Call call, RegionState state, Table table, List<T> rows, ToLongFunction<T> index, Function<T, ?> write) {
        if (rows.isEmpty()) {
            return Found.of(state, List::of, table);
        }
        return Found.ofJob(call.job(), last(rows, index), () -> {
            List<T> newestFirst = new ArrayList<>(rows);
            Collections.reverse(newestFirst);
            return JsonList.of(newestFirst.stream().map(write), call.query());
        });
    }

    private static Found allocations(Call call, RegionState state) {
        JobVersion current = state.view().job(call.job());
        long incarnation = current == null ? 0 : current.indexes().createIndex();
        boolean isAll = call.query().flag("all") || current == null;
        List<Allocation> rows = state.view()
                .cursorOfJob(call.job())
                .records(row -> isAll || row.origin().jobCreateIndex() == incarnation);
        AllocationWriter writer = new AllocationWriter(state.rows());
        if (rows.isEmpty() || !(call.query().has("per_page") || call.query().has("next_token"))) {
            return rows(call, state, Table.ALLOCATIONS, rows, writer::modifyIndex, writer::stub);
        }
        Listing<Allocation> listing = Listing.of(ApiAllocation.Stub.class, JobReads::place, writer::stub);
        return Found.pageOfJob(
                call.job(),
                last(rows, writer::modifyIndex),
                () -> listing.write(
                        rows.stream()
                                .sorted(Comparator.comparing(Allocation::id).reversed()),
                        call.query()));
    }

    /** Newest first. */
    private static String place(Allocation row) {
        return Listing.place(~row.id().term()) + Listing.place(~row.id().sequence());
    }

    private static Found evaluations(Call call, RegionState state) {
        EvaluationWriter writer = new EvaluationWriter(state.rows());
        List<Evaluation> rows = state.view().evaluationsOfJob(call.job());
        return rows(call, state, Table.EVALUATIONS, rows, Evaluation::modifyIndex, row -> writer.withPlace(row, false));
    }

    private static Found deployments(Call call, RegionState state) {
        DeploymentWriter writer = new DeploymentWriter(state.rows());
        List<Deployment> rows = deploymentsOf(call.job(), state, call.query().flag("all"));
        return rows(call, state, Table.DEPLOYMENTS, rows, Deployment::modifyIndex, writer::deployment);
    }

    /** {@code includesPurged}: also those of earlier jobs with the same id. */
    private static List<Deployment> deploymentsOf(JobKey job, RegionState state, boolean includesPurged) {
        JobVersion current = state.view().job(job);
        boolean isAll = includesPurged || current == null;
        long incarnation = current == null ? 0 : current.indexes().createIndex();
        // A deployment that was staged before the job existed here has no create index.
        return state.view().deploymentsOfJob(job).stream()
                .filter(row -> isAll
                        || row.version().jobCreateIndex() == incarnation
                        || row.version().jobCreateIndex() == 0)
                .toList();
    }

    private static Found deployment(Call call, RegionState state) {
        Deployment latest = latest(deploymentsOf(call.job(), state, false));
        return latest == null
                ? Found.of(state, NullNode::getInstance, Table.DEPLOYMENTS)
                : Found.ofJob(
                        call.job(), latest.modifyIndex(), () -> new DeploymentWriter(state.rows()).deployment(latest));
    }

    private static @Nullable Deployment latest(List<Deployment> deployments) {
        return deployments.isEmpty() ? null : deployments.get(deployments.size() - 1);
    }
}
