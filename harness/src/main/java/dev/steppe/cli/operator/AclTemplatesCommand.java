package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code steppe acl templates} */
@Command(name = "templates", description = "Lists the tasks whose templates read variables that no policy grants.")
final class AclTemplatesCommand extends RemoteCommand {
    private static final String PATH = "/v1/operator/template-reads";

    @Option(names = "--strict", description = "Refuse such reads from now on.")
    private boolean isStrict;

    @Option(names = "--lenient", description = "Tolerate such reads from now on, unless a policy denies them.")
    private boolean isLenient;

    @Option(names = "--force", description = "With --strict: although tasks are listed.")
    private boolean isForced;

    AclTemplatesCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (isStrict && isLenient) {
            throw misused("--strict and --lenient exclude each other: leave one out");
        } else if (isForced && !isStrict) {
            throw misused("--force belongs to --strict: add that, or leave it out");
        } else if (isStrict || isLenient) {
            warn(agent.put(
                    PATH + "?force=" + isForced,
                    JsonNodeFactory.instance.objectNode().put("Strict", isStrict)));
        }
        JsonNode status = agent.read(PATH);
        print(root -> root.set("templates", status), text -> {
            text.line(
                    status.path("Strict").asBoolean()
                            ? "strict: templates read only what their tasks are granted"
                            : "lenient: templates read every variable of their namespace that no policy denies");
            if (status.path("Ungranted").isEmpty()) {
                text.line("no task needs more than it is granted");
            } else {
                AclCommands.table(
                        text, status.path("Ungranted"), "Namespace", "Job", "Group", "Task", "Source", "Path");
            }
        });
        return 0;
    }
}
