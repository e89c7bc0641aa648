package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/** Shows a rollout over regions, as the agent answers it. */
final class RolloutTable {
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    /** An answer that is older than this is said to be so. */
    private static final long OLD_MS = 10 * SECOND_MS;

    private RolloutTable() {}

    /** The statuses in one line, in the order of the list. */
    static String state(JsonNode rollout) {
        List<String> parts = new ArrayList<>();
        for (JsonNode region : rollout.path("Regions")) {
            parts.add(region.path("Region").asText() + " " + status(region) + " " + healthy(region));
        }
        return String.join(", ", parts);
    }

    static void print(JsonNode rollout, ReportText text) {
        text.line("job " + rollout.path("JobID").asText() + ", version "
                + rollout.path("JobVersion").asText() + ", rollout "
                + rollout.path("ID").asText());
        List<List<String>> rows = new ArrayList<>();
        for (JsonNode region : rollout.path("Regions")) {
            rows.add(List.of(
                    region.path("Region").asText(),
                    status(region),
                    healthy(region),
                    time(region.path("SinceMs").asLong(-1)),
                    time(region.path("DueMs").asLong(-1)),
                    region.path("WaitsFor").asText()));
        }
        text.table(List.of("REGION", "STATUS", "HEALTHY", "SINCE", "DUE IN", "WAITS FOR"), rows);
        for (JsonNode region : rollout.path("Regions")) {
            String name = region.path("Region").asText();
            if (region.path("AgeMs").asLong() > OLD_MS) {
                text.line(name + " was read " + time(region.path("AgeMs").asLong()) + " ago");
            }
            String description = region.path("StatusDescription").asText();
            if (!description.isEmpty()) {
                text.line(name + ": " + description);
            }
        }
        String problem = rollout.path("Problem").asText();
        if (!problem.isEmpty()) {
            text.line("not done: " + problem);
        }
    }

    /** The same as members of a document. */
    static ObjectNode members(JsonNode rollout) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("jobId", rollout.path("JobID").asText())
                .put("rolloutId", rollout.path("ID").asText());
        root.put("version", rollout.path("JobVersion").asLong());
        root.put("problem", rollout.path("Problem").asText());
        for (JsonNode region : rollout.path("Regions")) {
            root.withArrayProperty("regions")
                    .addObject()
                    .put("region", region.path("Region").asText())
                    .put("status", region.path("Status").asText())
                    .put("description", region.path("StatusDescription").asText())
                    .put("version", region.path("JobVersion").asLong())
                    .put("healthy", region.path("Healthy").asInt())
                    .put("desired", region.path("Desired").asInt())
                    .put("sinceMs", region.path("SinceMs").asLong())
                    .put("dueMs", region.path("DueMs").asLong())
                    .put("waitsFor", region.path("WaitsFor").asText())
                    .put("ageMs", region.path("AgeMs").asLong());
        }
        return root;
    }

    private static String status(JsonNode region) {
        String status = region.path("Status").asText();
        return status.isEmpty() ? "-" : status;
    }

    private static String healthy(JsonNode region) {
        return region.path("Healthy").asText() + "/" + region.path("Desired").asText();
    }

    private static String time(long ms) {
        if (ms < 0) {
            return "-";
        }
        if (ms < MINUTE_MS) {
            return ms / SECOND_MS + "s";
        }
        return ms < HOUR_MS
                ? ms / MINUTE_MS + "m" + ms % MINUTE_MS / SECOND_MS + "s"
                : ms / HOUR_MS + "h" + ms % HOUR_MS / MINUTE_MS + "m";
    }
}
