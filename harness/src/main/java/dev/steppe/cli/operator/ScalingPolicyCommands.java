package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code steppe scaling policy}. */
final class ScalingPolicyCommands {
    private ScalingPolicyCommands() {}

    /** {@code steppe scaling policy list} */
    @Command(name = "list", description = "Lists scaling policies.")
    static final class All extends RemoteCommand {
        @Option(
                names = {"--job", "-job"},
                paramLabel = "JOB",
                description = "Only the policies of this job.")
        private String job = "";

        @Option(
                names = {"--type", "-type"},
                paramLabel = "TYPE",
                description = "Only policies of this type, such as horizontal.")
        private String type = "";

        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode policies = agent.read(
                    "/v1/scaling/policies?job=" + AgentClient.encoded(job) + "&type=" + AgentClient.encoded(type));
            List<List<String>> rows = ApiJson.readList(policies, ApiScalingPolicy.Stub.class).stream()
                    .map(policy -> List.of(
                            id(policy.id()),
                            policy.target().namespace(),
                            policy.target().job(),
                            policy.target().group(),
                            policy.type(),
                            policy.enabled() ? "yes" : "no"))
                    .toList();
            print(
                    root -> root.set("policies", policies),
                    text -> text.table(List.of("POLICY", "NAMESPACE", "JOB", "GROUP", "TYPE", "ENABLED"), rows));
            return 0;
        }
    }

    /** {@code steppe scaling policy info} */
    @Command(name = "info", description = "Shows a scaling policy.")
    static final class Info extends RemoteCommand {
        @Parameters(paramLabel = "POLICY", description = "Id of the policy, or its first digits.")
        private String digits = "";

        Info() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode row = new RowLookup(agent).row(RowLookup.Kind.SCALING_POLICY, digits);
            ApiScalingPolicy policy = ApiJson.read(row, ApiScalingPolicy.class);
            ApiScalingPolicy.Target target = policy.target();
            print(root -> root.set("policy", row), text -> {
                text.line("scaling policy " + id(policy.id()) + ": " + policy.type() + ", "
                        + (policy.enabled() ? "enabled" : "disabled"));
                text.line(
                        "group " + target.group() + " of job " + target.job() + " in namespace " + target.namespace());
                text.line("count: " + policy.min() + " to " + policy.max());
                if (policy.policy() != null) {
                    row.path("Policy").toPrettyString().lines().forEach(text::line);
                }
            });
            return 0;
        }
    }
}
