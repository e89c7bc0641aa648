package dev.steppe.agent.remote;

import static java.net.HttpURLConnection.HTTP_OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.base.OperatingFault;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Submits any number of jobs in as few requests as an agent takes. Stateless. */
public final class BulkSubmission {
    private static final int JOBS_MAX = 500;

    /** Far below the limits of a body, in bytes and in values. */
    private static final int BODY_MAX_BYTES = 512 << 10;

    private BulkSubmission() {}

    /**
     * What became of one job.
     *
     * @param written the response to its submission; missing unless it was accepted
     * @param error empty if it was accepted
     */
    public record Outcome(JsonNode written, String error) {
        private static Outcome failed(OperatingFault fault) {
            return new Outcome(MissingNode.getInstance(), String.valueOf(fault.getMessage()));
        }
    }

    /**
     * An outcome for each body of {@code PUT /v1/jobs}, in their order. A request that fails ends only its own jobs.
     */
    public static List<Outcome> send(AgentClient agent, List<? extends JsonNode> bodies) throws InterruptedException {
        List<Outcome> outcomes = new ArrayList<>();
        List<String> part = new ArrayList<>();
        int partBytes = 0;
        for (JsonNode body : bodies) {
            String text = body.toString();
            int bytes = text.getBytes(StandardCharsets.UTF_8).length;
            if (part.size() == JOBS_MAX || (!part.isEmpty() && partBytes + bytes > BODY_MAX_BYTES)) {
                outcomes.addAll(sendPart(agent, part));
                part.clear();
                partBytes = 0;
            }
            part.add(text);
            partBytes += bytes;
        }
        outcomes.addAll(sendPart(agent, part));
        return outcomes;
    }

    private static List<Outcome> sendPart(AgentClient agent, List<String> bodies) throws InterruptedException {
        try {
            return agent.put("/v1/jobs/bulk", String.join("\n", bodies))
                    .valueStream()
                    .map(BulkSubmission::outcome)
                    .toList();
        } catch (OperatingFault fault) {
            if (!(fault instanceof RefusedByAgent refusal && (refusal.isMissing() || refusal.isUnsupported()))) {
                return Collections.nCopies(bodies.size(), Outcome.failed(fault));
            }
        }
        List<Outcome> outcomes = new ArrayList<>(); // Nomad and earlier releases take one job at a time.
        for (String body : bodies) {
            try {
                outcomes.add(new Outcome(agent.put("/v1/jobs", body), ""));
            } catch (OperatingFault fault) {
                outcomes.add(Outcome.failed(fault));
            }
        }
        return outcomes;
    }

    private static Outcome outcome(JsonNode row) {
        int status = row.path("Status").asInt();
        return status == HTTP_OK
                ? new Outcome(row.path("Result"), "")
                : Outcome.failed(new RefusedByAgent(status, row.path("Error").asText(), "PUT /v1/jobs"));
    }
}
