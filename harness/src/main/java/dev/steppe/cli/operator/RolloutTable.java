package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiRollout;
import dev.steppe.agent.object.ApiServing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows a rollout over regions, as the agent answers it. */
final class RolloutTable {
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    /** A response that is older than this is said to be so. */
    private static final long OLD_MS = 10 * SECOND_MS;

    private RolloutTable() {}

    /** The statuses in one line, in the order of the list. */
    static String state(ApiRollout rollout) {
        List<String> parts = new ArrayList<>();
        for (ApiRollout.Part region : rollout.regions()) {
            parts.add(region.region() + " " + status(region) + " " + updated(region));
        }
        return String.join(", ", parts);
    }

    static void print(ApiRollout rollout, ReportText text) {
        text.line("job " + rollout.jobId() + ", version " + rollout.jobVersion() + ", rollout " + rollout.id());
        List<List<String>> rows = new ArrayList<>();
        for (ApiRollout.Part region : rollout.regions()) {
            rows.add(List.of(
                    region.region(),
                    status(region),
                    serves(region.serving()),
                    healthy(region),
                    time(region.sinceMs()),
                    time(region.dueMs()),
                    region.waitsFor()));
        }
        text.table(List.of("REGION", "STATUS", "SERVES", "HEALTHY", "SINCE", "DUE IN", "WAITS FOR"), rows);
        for (ApiRollout.Part region : rollout.regions()) {
            String name = region.region();
            if (region.ageMs() > OLD_MS) {
                text.line(name + " last responded " + time(region.ageMs()) + " ago: its row may be out of date");
            }
            String description = region.statusDescription();
            if (!description.isEmpty()) {
                text.line(name + ": " + description);
            }
        }
        String problem = rollout.problem();
        if (!problem.isEmpty()) {
            text.line("not done: " + problem);
        }
    }

    /** The same as fields of a document. */
    static ObjectNode fields(ApiRollout rollout) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("jobId", rollout.jobId()).put("rolloutId", rollout.id());
        root.put("version", rollout.jobVersion());
        root.put("problem", rollout.problem());
        for (ApiRollout.Part region : rollout.regions()) {
            ObjectNode row = root.withArrayProperty("regions")
                    .addObject()
                    .put("region", region.region())
                    .put("status", region.status())
                    .put("description", region.statusDescription())
                    .put("version", region.jobVersion())
                    .put("healthy", region.healthy())
                    .put("desired", region.desired())
                    .put("sinceMs", region.sinceMs())
                    .put("dueMs", region.dueMs())
                    .put("waitsFor", region.waitsFor())
                    .put("ageMs", region.ageMs());
            ApiServing serving = region.serving();
            row.set("serving", serving == null ? null : fields(serving));
        }
        return root;
    }

    private static ObjectNode fields(ApiServing serving) {
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        fields.put("stopped", serving.stopped())
                .put("healthy", serving.healthy())
                .put("desired", serving.desired());
        ArrayNode versions = fields.putArray("versions");
        for (ApiServing.Version version : serving.versions()) {
            versions.addObject().put("version", version.jobVersion()).put("healthy", version.healthy());
        }
        return fields;
    }

    private static String status(ApiRollout.Part region) {
        String status = region.status();
        return status.isEmpty() ? "-" : status;
    }

    /** For example {@code v3}, or {@code v4 (1), v3 (2)} with the healthy allocations of each. */
    private static String serves(@Nullable ApiServing serving) {
        if (serving == null) {
            return "unknown";
        } else if (serving.versions().isEmpty()) {
            return serving.stopped() ? "stopped" : "nothing";
        }
        boolean isMixed = serving.versions().size() > 1;
        return serving.versions().stream()
                .map(version -> "v" + version.jobVersion() + (isMixed ? " (" + version.healthy() + ")" : ""))
                .collect(Collectors.joining(", "));
    }

    /** If it is not known what serves, only the progress of the rollout can be shown. */
    private static String healthy(ApiRollout.Part region) {
        ApiServing serving = region.serving();
        if (serving == null) {
            return region.desired() == 0 ? "-" : updated(region) + " updated";
        }
        return serving.healthy() + "/" + serving.desired();
    }

    private static String updated(ApiRollout.Part region) {
        return region.healthy() + "/" + region.desired();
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
