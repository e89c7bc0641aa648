package dev.steppe.agent.http;

import dev.steppe.agent.json.JobFinding;
import dev.steppe.agent.json.JobFinding.Severity;
import dev.steppe.agent.json.JobReading;
import dev.steppe.client.JobCheck;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What a region answers about a well-formed job that is validated, planned or submitted.
 *
 * @param errors why no client could run it; empty if one could
 * @param warnings about fields that will have no effect
 */
record JobVerdict(List<String> errors, List<String> warnings) {
    private static final int MESSAGES_MAX = 100;
    private static final JobCheck CHECK = new JobCheck();

    /** What only Steppe's own client cannot run is a warning in a region that has other nodes, too. */
    static JobVerdict of(JobReading.Accepted reading, StateView region) {
        List<JobFinding> findings = CHECK.findings(reading.job());
        boolean isTolerant = findings.stream().anyMatch(finding -> finding.severity() == Severity.UNSUPPORTED)
                && hasOtherNodes(region);
        List<JobFinding> errors = new ArrayList<>();
        List<JobFinding> warnings = new ArrayList<>();
        for (JobFinding finding : findings) {
            boolean isError = finding.severity() == Severity.INVALID
                    || (finding.severity() == Severity.UNSUPPORTED && !isTolerant);
            (isError ? errors : warnings).add(finding);
        }
        List<String> allWarnings = new ArrayList<>(reading.warnings());
        allWarnings.addAll(messages(warnings));
        return new JobVerdict(messages(errors), allWarnings);
    }

    /** Steppe's client lists its drivers. A simulated node lists none, and takes every task. */
    private static boolean hasOtherNodes(StateView region) {
        return IntStream.range(0, region.nodeCount())
                .anyMatch(ordinal ->
                        region.nodeAt(ordinal).node().equipment().drivers().isEmpty());
    }

    private static List<String> messages(List<JobFinding> findings) {
        List<String> messages = new ArrayList<>(
                findings.stream().limit(MESSAGES_MAX).map(JobFinding::text).toList());
        if (findings.size() > MESSAGES_MAX) {
            messages.add("and " + (findings.size() - MESSAGES_MAX) + " more");
        }
        return messages;
    }
}
