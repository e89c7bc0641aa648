package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import java.util.List;
import java.util.function.UnaryOperator;

/** The rows of a table of allocations. */
final class AllocationListing {
    static final List<String> HEADINGS = List.of("ALLOCATION", "NODE", "NAME", "VERSION", "DESIRED", "STATUS");

    private AllocationListing() {}

    /** In the order of the list; {@code id} shortens ids. */
    static List<List<String>> of(JsonNode allocations, UnaryOperator<String> id) {
        return allocations.valueStream().map(json -> row(json, id)).toList();
    }

    private static List<String> row(JsonNode json, UnaryOperator<String> id) {
        ApiAllocation.Stub stub = ApiJson.read(json, ApiAllocation.Stub.class);
        ApiAllocation.Summary row = stub.summary();
        // A node lists whole allocations, which have the version in their job.
        long version =
                json.has("Job") ? ApiJson.read(json.get("Job"), ApiJob.class).version() : stub.jobVersion();
        return List.of(
                id.apply(row.id()),
                id.apply(row.nodeId()),
                row.name(),
                Long.toString(version),
                row.desiredStatus(),
                row.clientStatus());
    }
}
