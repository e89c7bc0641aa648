package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The rows of a table of allocations. */
final class AllocationRows {
    static final List<String> HEADINGS = List.of("ALLOCATION", "NODE", "NAME", "VERSION", "DESIRED", "STATUS");

    private AllocationRows() {}

    /** In the order of the list; {@code id} shortens ids. */
    static List<List<String>> of(JsonNode allocations, UnaryOperator<String> id) {
        List<List<String>> rows = new ArrayList<>();
        allocations.forEach(row -> rows.add(List.of(
                id.apply(row.path("ID").asText()),
                id.apply(row.path("NodeID").asText()),
                row.path("Name").asText(),
                row.has("JobVersion")
                        ? row.path("JobVersion").asText()
                        : row.at("/Job/Version").asText(),
                row.path("DesiredStatus").asText(),
                row.path("ClientStatus").asText())));
        return rows;
    }
}
