package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.JobDiff;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Range;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job history} */
@Command(name = "history", description = "Lists the versions of a job that job revert can return to, newest first.")
final class JobHistoryCommand extends RemoteCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Option(names = "-p", description = "Also print how each version differs from the one before it.")
    private boolean withDiffs;

    @Option(
            names = {"--diff-version", "-diff-version"},
            paramLabel = "N",
            description = "Print how each version differs from the version with this number.")
    @Range(from = 0, to = Integer.MAX_VALUE)
    private @Nullable Long baseVersion;

    @Option(
            names = {"--diff-tag", "-diff-tag"},
            paramLabel = "TAG",
            description = "Print how each version differs from the version with this tag.")
    private String baseTag = "";

    @Option(
            names = {"--full", "-full"},
            description = "Also print the whole job of each version, as JSON.")
    private boolean isFull;

    @Option(
            names = {"--version", "-version"},
            paramLabel = "VERSION",
            description = "Only the version with this number or tag.")
    private @Nullable String version;

    /** The standard options yield as a whole to a command's own {@code --version}. */
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    @SuppressWarnings("unused") // Read by picocli.
    private boolean wantsHelp;

    JobHistoryCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (baseVersion != null && !baseTag.isEmpty()) {
            throw misused("--diff-version and --diff-tag name two versions: leave one out");
        }
        if (isFull && !query().isEmpty()) {
            throw misused("--full prints whole versions, and no differences: leave it out, or -p and --diff-*");
        }
        JobVersions versions = JobVersions.read(agent, job, query());
        List<Integer> shown = version == null
                ? IntStream.range(0, versions.count()).boxed().toList()
                : List.of(versions.positionOf(version));
        // Without a base, the oldest version has no difference.
        List<JobDiff> diffs = Objects.requireNonNullElse(versions.response().diffs(), List.of());
        List<Integer> compared = shown.stream().filter(i -> i < diffs.size()).toList();
        print(
                root -> {
                    root.putArray("versions")
                            .addAll(shown.stream().map(versions::json).toList());
                    ArrayNode list = root.putArray("diffs");
                    compared.forEach(i -> list.add(ApiJson.tree(diffs.get(i))));
                },
                text -> {
                    text.table(
                            List.of("VERSION", "STABLE", "STOPPED", "SUBMITTED", "TAG"),
                            shown.stream().map(i -> cells(versions.row(i))).toList());
                    for (int i : compared) {
                        text.line("");
                        text.line(
                                "version " + versions.row(i).version() + ", compared with " + base(versions, i) + ":");
                        if (!PlanText.printDiff(diffs.get(i), text)) {
                            text.line("the same specification");
                        }
                    }
                    if (isFull) {
                        shown.forEach(i -> text.document(versions.json(i)));
                    }
                });
        return 0;
    }

    private String query() {
        if (baseVersion != null) {
            return "?diffs=true&diff_version=" + baseVersion;
        } else if (!baseTag.isEmpty()) {
            return "?diffs=true&diff_tag=" + AgentClient.encoded(baseTag);
        }
        return withDiffs ? "?diffs=true" : "";
    }

    private String base(JobVersions versions, int position) {
        if (!baseTag.isEmpty()) {
            return baseTag;
        }
        return "version " + (baseVersion == null ? versions.row(position + 1).version() : baseVersion);
    }

    private static List<String> cells(ApiJob row) {
        Instant submitted = Instant.EPOCH.plusNanos(row.submitTime()).truncatedTo(ChronoUnit.SECONDS);
        return List.of(
                Long.toString(row.version()),
                row.stable() ? "yes" : "no",
                row.stop() ? "yes" : "no",
                row.submitTime() == 0 ? "" : submitted.toString(),
                JobVersions.tag(row));
    }
}
