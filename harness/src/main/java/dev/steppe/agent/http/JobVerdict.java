package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.Route.Written;
import dev.steppe.agent.json.JobFinding;
import dev.steppe.agent.json.JobFinding.Severity;
import dev.steppe.agent.json.JobReading;
import dev.steppe.agent.json.JobRequest;
import dev.steppe.client.JobCheck;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What a region answers about a job that is validated, planned or submitted.
 *
 * @param errors why it is invalid, or why no client could run it; empty if it may be submitted
 * @param warnings about fields that will have no effect
 */
record JobVerdict(List<String> errors, List<String> warnings) {
    private static final int ERROR = 500;
    private static final JobCheck CHECK = new JobCheck();

    static JobVerdict of(JobRequest request, Region region) {
        return request.reading() instanceof JobReading.Accepted accepted
                ? of(accepted, region.feed().state().view())
                : new JobVerdict(request.problems(), List.of());
    }

    /** What only Steppe's own client cannot run is a warning in a region that has other nodes, too. */
    private static JobVerdict of(JobReading.Accepted reading, StateView region) {
        List<JobFinding> findings = CHECK.findings(reading.job());
        boolean isTolerant = findings.stream().anyMatch(finding -> finding.severity() == Severity.UNSUPPORTED)
                && hasOtherNodes(region);
        List<String> errors = new ArrayList<>();
        List<String> warnings = new ArrayList<>(reading.warnings());
        for (JobFinding finding : findings) {
            boolean isError = finding.severity() == Severity.INVALID
                    || (finding.severity() == Severity.UNSUPPORTED && !isTolerant);
            (isError ? errors : warnings).add(finding.text());
        }
        return new JobVerdict(errors, warnings);
    }

    /** The response to a validation. */
    Written validation() {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("DriverConfigValidated", true);
        errors.forEach(body.putArray("ValidationErrors")::add);
        return addTo(new Written(0, body.put("Error", String.join("\n", errors))));
    }

    /** Ends the request if the job has errors. */
    void refuseErrors() {
        if (!errors.isEmpty()) {
            throw new RequestRefused(ERROR, String.join("\n", errors));
        }
    }

    /** Adds the warnings to those that {@code response} has. */
    Written addTo(Written response) {
        if (response.body() instanceof ObjectNode body) {
            body.put(
                    "Warnings",
                    (String.join("\n", warnings) + "\n" + body.path("Warnings").asText()).strip());
        }
        return response;
    }

    /** Steppe's client lists its drivers. A simulated node lists none, and takes every task. */
    private static boolean hasOtherNodes(StateView region) {
        return IntStream.range(0, region.nodeCount())
                .anyMatch(ordinal ->
                        region.nodeAt(ordinal).node().equipment().drivers().isEmpty());
    }
}
