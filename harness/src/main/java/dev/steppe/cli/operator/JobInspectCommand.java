package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job inspect} */
@Command(name = "inspect", description = "Prints a job as JSON that job run takes, or the file that it was made of.")
final class JobInspectCommand extends RemoteCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Option(
            names = {"--version", "-version"},
            paramLabel = "VERSION",
            description = "Number or tag of a version. Default: the newest.")
    private @Nullable String version;

    /** The standard options yield as a whole to a command's own {@code --version}. */
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    @SuppressWarnings("unused") // Read by picocli.
    private boolean wantsHelp;

    @Option(
            names = {"--hcl", "-hcl"},
            description = "Print the file that the job was made of.")
    private boolean isSource;

    @Option(
            names = {"--with-vars", "-with-vars"},
            description = "With --hcl, also print the values of the file's variables, to standard error.")
    private boolean withVariables;

    JobInspectCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        if (withVariables && !isSource) {
            throw misused("--with-vars prints the variables of the job's file: add --hcl");
        }
        JsonNode json = read(agent);
        if (isSource) {
            printSource(agent, ApiJson.read(json, ApiJob.class).version());
        } else {
            print(
                    root -> root.set("job", json),
                    text -> text.document(JsonNodeFactory.instance.objectNode().set("Job", json)));
        }
        return 0;
    }

    private JsonNode read(AgentClient agent) throws OperatingFault, InterruptedException {
        if (version == null) {
            return new RowLookup(agent).wholeJob(job);
        }
        JobVersions versions = JobVersions.read(agent, job, "");
        return versions.json(versions.positionOf(version));
    }

    private void printSource(AgentClient agent, long number) throws OperatingFault, IOException, InterruptedException {
        JsonNode json = agent.find("/v1/job/" + AgentClient.encoded(job) + "/submission?version=" + number);
        if (json == null) {
            throw new OperatingFault("no file is kept for version " + number + " of job " + job
                    + ": leave out --hcl to print the job as JSON");
        }
        if (output().isJson()) {
            print(root -> root.set("submission", json), _ -> {});
            return;
        }
        ApiJob.Submission source = ApiJson.read(json, ApiJob.Submission.class);
        OutputStream out = output().bytes();
        out.write(source.source().getBytes(StandardCharsets.UTF_8));
        out.flush();
        if (withVariables) {
            source.variableFlags().forEach((name, value) -> output().warn("-var " + name + "=" + value));
            source.variables().lines().forEach(output()::warn);
        }
    }
}
