package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe acl role} */
@Command(
        name = "role",
        description = "Shows and changes ACL roles.",
        subcommands = {
            AclRoleCommands.All.class,
            AclRoleCommands.Info.class,
            AclRoleCommands.Apply.class,
            AclRoleCommands.Delete.class
        })
final class AclRoleCommands extends CommandGroup {
    private static String named(String name) {
        return "/v1/acl/role/name/" + AgentClient.encoded(name);
    }

    private static void show(RemoteCommand command, JsonNode role) {
        command.print(
                root -> root.set("role", role),
                text -> AclCommands.lines(text, role, "ID", "Name", "Description", "Policies"));
    }

    /** {@code steppe acl role list} */
    @Command(name = "list", description = "Lists roles.")
    static final class All extends RemoteCommand {

        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode rows = agent.read("/v1/acl/roles");
            print(
                    root -> root.set("roles", rows),
                    text -> AclCommands.table(text, rows, "ID", "Name", "Description", "Policies"));
            return 0;
        }
    }

    /** {@code steppe acl role info} */
    @Command(name = "info", description = "Shows a role.")
    static final class Info extends RemoteCommand {
        @Parameters(paramLabel = "ROLE", description = "Name of the role.")
        private String name = "";

        Info() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            show(this, agent.read(named(name)));
            return 0;
        }
    }

    /** {@code steppe acl role apply} */
    @Command(name = "apply", description = "Creates or changes a role.")
    static final class Apply extends RemoteCommand {
        @Parameters(paramLabel = "ROLE", description = "Name of the role.")
        private String name = "";

        @Option(
                names = {"--description", "-description"},
                paramLabel = "TEXT",
                description = "What the role is for.")
        private String description = "";

        @Option(
                names = {"--policy", "-policy"},
                paramLabel = "NAME",
                description = "A policy of the role. May be repeated.")
        private List<String> policies = new ArrayList<>();

        Apply() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode before = agent.find(named(name));
            ObjectNode role = JsonNodeFactory.instance
                    .objectNode()
                    .put("ID", before == null ? "" : before.path("ID").asText())
                    .put("Name", name)
                    .put("Description", description);
            show(this, agent.put("/v1/acl/role", role.set("Policies", AclCommands.links(policies))));
            return 0;
        }
    }

    /** {@code steppe acl role delete} */
    @Command(name = "delete", description = "Deletes a role.")
    static final class Delete extends RemoteCommand {
        @Parameters(paramLabel = "ROLE", description = "Name of the role.")
        private String name = "";

        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            agent.delete("/v1/acl/role/" + agent.read(named(name)).path("ID").asText());
            print(root -> root.put("name", name), text -> text.line("role " + name + " deleted"));
            return 0;
        }
    }
}
