package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe acl policy} */
@Command(
        name = "policy",
        description = "Shows and changes ACL policies.",
        subcommands = {
            AclPolicyCommands.All.class,
            AclPolicyCommands.Info.class,
            AclPolicyCommands.Self.class,
            AclPolicyCommands.Apply.class,
            AclPolicyCommands.Delete.class
        })
final class AclPolicyCommands extends CommandGroup {
    private static String path(String name) {
        return "/v1/acl/policy/" + AgentClient.encoded(name);
    }

    private static int list(RemoteCommand command, JsonNode rows) {
        command.print(root -> root.set("policies", rows), text -> AclCommands.table(text, rows, "Name", "Description"));
        return 0;
    }

    /** {@code steppe acl policy list} */
    @Command(name = "list", description = "Lists policies.")
    static final class All extends RemoteCommand {

        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            return list(this, agent.read("/v1/acl/policies"));
        }
    }

    /** {@code steppe acl policy self} */
    @Command(name = "self", description = "Lists the policies of the token that this command sends.")
    static final class Self extends RemoteCommand {

        Self() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            return list(this, agent.read(path("self")));
        }
    }

    /** {@code steppe acl policy info} */
    @Command(name = "info", description = "Prints the rules of a policy.")
    static final class Info extends RemoteCommand {
        @Parameters(paramLabel = "POLICY", description = "Name of the policy.")
        private String name = "";

        Info() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode policy = agent.read(path(name));
            print(
                    root -> root.set("policy", policy),
                    text -> policy.path("Rules").asText().lines().forEach(text::line));
            return 0;
        }
    }

    /** {@code steppe acl policy apply} */
    @Command(name = "apply", description = "Creates or changes a policy.")
    static final class Apply extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "POLICY", description = "Name of the policy.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "FILE", description = "Its rules in HCL or JSON; - for standard input.")
        private String file = "";

        @Option(
                names = {"--description", "-description"},
                paramLabel = "TEXT",
                description = "What the policy is for.")
        private String description = "";

        @Option(
                names = {"--job", "-job"},
                paramLabel = "JOB",
                description = "Attaches the policy to the tasks of this job, in the namespace of the command.")
        private String job = "";

        @Option(
                names = {"--group", "-group"},
                paramLabel = "GROUP",
                description = "With --job: only to the tasks of this group.")
        private String group = "";

        @Option(
                names = {"--task", "-task"},
                paramLabel = "TASK",
                description = "With --group: only to this task.")
        private String task = "";

        @Option(names = "--all-jobs", description = "Attaches the policy to all tasks in the namespace of the command.")
        private boolean isForAllJobs;

        Apply() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            ObjectNode policy = JsonNodeFactory.instance
                    .objectNode()
                    .put("Name", name)
                    .put("Description", description)
                    .put("Rules", AclCommands.read(file));
            if (isForAllJobs && !job.isEmpty()) {
                throw new OperatingFault("to which jobs is the policy attached? give either --job or --all-jobs");
            } else if (isForAllJobs || !(job + group + task).isEmpty()) {
                policy.putObject("JobACL")
                        .put("Namespace", agent.namespace())
                        .put("JobID", job)
                        .put("Group", group)
                        .put("Task", task);
            }
            agent.put(path(name), policy);
            print(root -> root.put("name", name), text -> text.line("policy " + name + " applied"));
            return 0;
        }
    }

    /** {@code steppe acl policy delete} */
    @Command(name = "delete", description = "Deletes a policy.")
    static final class Delete extends RemoteCommand {
        @Parameters(paramLabel = "POLICY", description = "Name of the policy.")
        private String name = "";

        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            boolean isAbsent = new RowLookup(agent).isAbsent(path(name));
            agent.delete(path(name)); // Also names the regions that still have the policy.
            if (isAbsent) {
                throw new OperatingFault("there is no policy \"" + name + "\": steppe acl policy list shows all");
            }
            print(root -> root.put("name", name), text -> text.line("policy " + name + " deleted"));
            return 0;
        }
    }
}
