package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import java.util.List;
import java.util.function.UnaryOperator;

/** A table of allocations. */
final class AllocationListing {
    private static final List<String> HEADINGS =
            List.of("ALLOCATION", "NODE", "NAME", "VERSION", "DESIRED", "STATUS", "REASON");

    private AllocationListing() {}

    /** In the order of the list, with the column of reasons if one was stopped; {@code id} shortens ids. */
    static void print(JsonNode allocations, UnaryOperator<String> id, ReportText text) {
        List<List<String>> rows =
                allocations.valueStream().map(json -> row(json, id)).toList();
        int last = HEADINGS.size() - 1;
        boolean hasReasons = rows.stream().anyMatch(row -> !row.get(last).isEmpty());
        text.table(hasReasons ? HEADINGS : HEADINGS.subList(0, last), rows);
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
                row.statusInWords(),
                row.desiredDescription());
    }
}
