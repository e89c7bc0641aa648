package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.Children;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobDiff;
import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.JsonList;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.jobspec.TaskAction;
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
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Routes that read jobs. */
final class JobReads {
    private JobReads() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/jobs", "lists jobs", "JobStub[]", JobReads::list)
                        .shared()
                        .with("prefix", "filter", "per_page", "next_token", "reverse", "meta"),
                Route.read("/v1/node/pool/{pool}/jobs", "lists the jobs of a node pool", "JobStub[]", JobReads::list)
                        .shared()
                        .with("prefix", "filter", "per_page", "next_token", "reverse", "meta"),
                Route.read(
                                "/v1/job/{job}",
                                "shows a job",
                                "Job",
                                ofJob((state, row) -> writer(state).job(row)))
                        .shared(),
                Route.read(
                                "/v1/job/{job}/summary",
                                "counts the allocations of a job",
                                "JobSummary",
                                ofJob((state, row) -> writer(state).summary(row, new Children(state.view()))))
                        .shared(),
                Route.read(
                                "/v1/job/{job}/versions",
                                "lists versions, with differences",
                                "JobVersions",
                                JobReads::versions)
                        .shared()
                        .with("diffs", "diff_version", "diff_tag"),
                Route.read(
                                "/v1/job/{job}/actions",
                                "lists the actions of a job",
                                "JobAction[]",
                                ofJob((state, row) -> actions(row)))
                        .shared(),
                Route.read("/v1/job/{job}/allocations", "lists allocations", "AllocationStub[]", JobReads::allocations)
                        .shared()
                        .with("all"),
                Route.read("/v1/job/{job}/evaluations", "lists evaluations", "Evaluation[]", JobReads::evaluations)
                        .shared(),
                Route.read("/v1/job/{job}/deployments", "lists deployments", "Deployment[]", JobReads::deployments)
                        .shared()
                        .with("all"),
                Route.read(
                                "/v1/job/{job}/deployment",
                                "shows the latest deployment, or null",
                                "Deployment",
                                JobReads::deployment)
                        .shared());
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
                    return new Listing<JobVersion>(
                                    "Job",
                                    row -> place(row.key()),
                                    row -> stub(writer.stub(row, children), row, call.query()),
                                    writer::job)
                            .write(jobs(call, state).stream(), call.query());
                },
                Table.JOBS,
                Table.ALLOCATIONS,
                Table.EVALUATIONS);
    }

    private static JsonNode stub(ObjectNode stub, JobVersion row, Query query) {
        if (query.flag("meta")) {
            row.spec().meta().forEach(stub.putObject("Meta")::put);
        }
        return stub;
    }

    private static String place(JobKey key) {
        return key.namespace() + " " + key.id(); // No name has a space.
    }

    /** The jobs that a request for a list names, ordered by namespace and id. */
    private static List<JobVersion> jobs(Call call, RegionState state) {
        String namespace = call.query().namespace();
        String prefix = call.query().text("prefix");
        String pool = call.path("pool");
        JobWriter writer = writer(state);
        StateContent content = state.view().content();
        List<JobVersion> rows = new ArrayList<>();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            JobKey key = content.jobKeyAt(at);
            boolean isNamed = namespace.equals("*") || namespace.equals(key.namespace());
            JobVersion row = isNamed && key.id().startsWith(prefix) ? writer.newest(key) : null;
            if (row != null && (pool.isEmpty() || pool.equals(row.spec().nodePool()))) {
                rows.add(row);
            }
        }
        rows.sort(Comparator.comparing(JobVersion::key));
        return rows;
    }

    /** Reads the job that the path names. */
    private static BiFunction<Call, RegionState, Found> ofJob(BiFunction<RegionState, JobVersion, JsonNode> body) {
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

    private static JsonNode actions(JobVersion row) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (TaskGroup group : row.spec().groups()) {
            for (Task task : group.tasks()) {
                for (TaskAction action : TaskAction.of(task)) {
                    ObjectNode entry = list.addObject()
                            .put("Name", action.name())
                            .put("TaskGroupName", group.name())
                            .put("TaskName", task.name())
                            .put("Command", action.command());
                    action.arguments().forEach(entry.putArray("Args")::add);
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
        return Found.ofJob(call.job(), index, () -> {
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            ArrayNode list = node.putArray("Versions");
            versions.forEach(row -> list.add(writer(state).job(row)));
            if (call.query().flag("diffs") || namesBase(call.query())) {
                differences(node.putArray("Diffs"), versions, call.query());
            } else {
                node.putNull("Diffs");
            }
            return node.put("Index", index);
        });
    }

    private static boolean namesBase(Query query) {
        return !query.text("diff_tag").isEmpty() || !query.text("diff_version").isEmpty();
    }

    /** Each version against the one before it, or all against the one that the request names. */
    private static void differences(ArrayNode list, List<JobVersion> versions, Query query) {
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
        for (int i = 0; i < versions.size() - (base == null ? 1 : 0); i++) {
            Job before = base == null ? versions.get(i + 1).spec() : base;
            list.add(JobDiff.of(before, versions.get(i).spec()));
        }
    }

    private static <T> long last(List<T> rows, ToLongFunction<T> index) {
        return rows.stream().mapToLong(index).max().orElse(0);
    }

    /** Rows of the job that the path names, newest first; an unknown job has none. */
    private static <T> Found rows(
            Call call, RegionState state, Table table, List<T> rows, ToLongFunction<T> index, Function<T, ?> write) {
        if (rows.isEmpty()) {
            return Found.of(state, JsonNodeFactory.instance::arrayNode, table);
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
        List<Allocation> rows = state.view().allocationsOfJob(call.job()).stream()
                .filter(row -> isAll || row.origin().jobCreateIndex() == incarnation)
                .toList();
        AllocationWriter writer = new AllocationWriter(state.rows());
        return rows(call, state, Table.ALLOCATIONS, rows, writer::modifyIndex, writer::stub);
    }

    private static Found evaluations(Call call, RegionState state) {
        EvaluationWriter writer = new EvaluationWriter(state.rows());
        List<Evaluation> rows = state.view().evaluationsOfJob(call.job());
        return rows(call, state, Table.EVALUATIONS, rows, Evaluation::modifyIndex, row -> writer.withPlace(row, false));
    }

    private static Found deployments(Call call, RegionState state) {
        DeploymentWriter writer = new DeploymentWriter(state.rows());
        JobVersion current = state.view().job(call.job());
        boolean isAll = call.query().flag("all") || current == null;
        long incarnation = current == null ? 0 : current.indexes().createIndex();
        // A deployment that was staged before the job existed here has no create index.
        List<Deployment> rows = state.view().deploymentsOfJob(call.job()).stream()
                .filter(row -> isAll
                        || row.version().jobCreateIndex() == incarnation
                        || row.version().jobCreateIndex() == 0)
                .toList();
        return rows(call, state, Table.DEPLOYMENTS, rows, Deployment::modifyIndex, writer::deployment);
    }

    private static Found deployment(Call call, RegionState state) {
        Deployment latest = latest(state.view().deploymentsOfJob(call.job()));
        return latest == null
                ? Found.of(state, NullNode::getInstance, Table.DEPLOYMENTS)
                : Found.ofJob(
                        call.job(), latest.modifyIndex(), () -> new DeploymentWriter(state.rows()).deployment(latest));
    }

    private static @Nullable Deployment latest(List<Deployment> deployments) {
        return deployments.isEmpty() ? null : deployments.get(deployments.size() - 1);
    }
}
