package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiRollout;
import java.util.ArrayList;
import java.util.List;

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
            parts.add(region.region() + " " + status(region) + " " + healthy(region));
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
                    healthy(region),
                    time(region.sinceMs()),
                    time(region.dueMs()),
                    region.waitsFor()));
        }
        text.table(List.of("REGION", "STATUS", "HEALTHY", "SINCE", "DUE IN", "WAITS FOR"), rows);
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
            root.withArrayProperty("regions")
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
        }
        return root;
    }

    private static String status(ApiRollout.Part region) {
        String status = region.status();
        return status.isEmpty() ? "-" : status;
    }

    private static String healthy(ApiRollout.Part region) {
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
