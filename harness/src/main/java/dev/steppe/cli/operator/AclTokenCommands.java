package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe acl token} */
@Command(
        name = "token",
        description = "Shows, creates and deletes ACL tokens.",
        subcommands = {
            AclTokenCommands.All.class,
            AclTokenCommands.Info.class,
            AclTokenCommands.Self.class,
            AclTokenCommands.Create.class,
            AclTokenCommands.Update.class,
            AclTokenCommands.Delete.class,
            AclTokenCommands.OneTime.class,
            AclTokenCommands.Exchange.class
        })
final class AclTokenCommands extends CommandGroup {
    private static String path(String accessor) {
        return "/v1/acl/token/" + AgentClient.encoded(accessor);
    }

    private static void show(RemoteCommand command, JsonNode token) {
        command.print(
                root -> root.set("token", token),
                text -> AclCommands.lines(
                        text,
                        token,
                        "AccessorID",
                        "SecretID",
                        "Name",
                        "Type",
                        "Global",
                        "Policies",
                        "Roles",
                        "CreateTime",
                        "ExpirationTime"));
    }

    /** The options that both create and change a token. */
    static final class TokenOptions {
        @Option(
                names = {"--name", "-name"},
                paramLabel = "TEXT",
                description = "Who or what has the token.")
        private @Nullable String name;

        @Option(
                names = {"--type", "-type"},
                paramLabel = "TYPE",
                description = "client or management. A new token is a client token.")
        private @Nullable String type;

        @Option(
                names = {"--policy", "-policy"},
                paramLabel = "NAME",
                description = "A policy of the token. May be repeated.")
        private List<String> policies = new ArrayList<>();

        @Option(
                names = {"--role-name", "-role-name"},
                paramLabel = "NAME",
                description = "A role of the token. May be repeated.")
        private List<String> roles = new ArrayList<>();

        ObjectNode applyTo(ObjectNode token) {
            if (name != null) {
                token.put("Name", name);
            }
            if (type != null) {
                token.put("Type", type);
            }
            if (!policies.isEmpty() || !roles.isEmpty() || "management".equals(type)) {
                policies.forEach(token.putArray("Policies")::add);
                token.set("Roles", AclCommands.links(roles));
            }
            return token;
        }
    }

    /** {@code steppe acl bootstrap} */
    @Command(name = "bootstrap", description = "Creates the first management token, and prints its secret.")
    static final class Bootstrap extends RemoteCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "FILE",
                description = "Has a UUID as the secret; - for standard input. Default: a random secret.")
        private String file = "";

        Bootstrap() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            String secret = file.isEmpty() ? "" : AclCommands.read(file).strip();
            show(
                    this,
                    agent.put(
                            "/v1/acl/bootstrap",
                            JsonNodeFactory.instance.objectNode().put("BootstrapSecret", secret)));
            return 0;
        }
    }

    /** {@code steppe acl token list} */
    @Command(name = "list", description = "Lists tokens.")
    static final class All extends RemoteCommand {

        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode rows = agent.read("/v1/acl/tokens");
            print(
                    root -> root.set("tokens", rows),
                    text -> AclCommands.table(text, rows, "AccessorID", "Name", "Type", "Global", "ExpirationTime"));
            return 0;
        }
    }

    /** {@code steppe acl token info} */
    @Command(name = "info", description = "Shows a token.")
    static final class Info extends RemoteCommand {
        @Parameters(paramLabel = "ACCESSOR", description = "Accessor of the token.")
        private String accessor = "";

        Info() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            show(this, agent.read(path(accessor)));
            return 0;
        }
    }

    /** {@code steppe acl token self} */
    @Command(name = "self", description = "Shows the token that this command sends.")
    static final class Self extends RemoteCommand {

        Self() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            show(this, agent.read(path("self")));
            return 0;
        }
    }

    /** {@code steppe acl token create} */
    @Command(name = "create", description = "Creates a token, and prints its secret, which cannot be read again.")
    static final class Create extends RemoteCommand {
        @Mixin
        private TokenOptions options = new TokenOptions();

        @Option(
                names = {"--global", "-global"},
                description = "The token is valid in all regions.")
        private boolean isGlobal;

        @Option(
                names = {"--ttl", "-ttl"},
                paramLabel = "DURATION",
                description = "When the token expires, such as 8h. Default: never.")
        private String ttl = "";

        Create() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            ObjectNode token = JsonNodeFactory.instance
                    .objectNode()
                    .put("Type", "client")
                    .put("Global", isGlobal)
                    .put("ExpirationTTL", ttl);
            show(this, agent.put("/v1/acl/token", options.applyTo(token)));
            return 0;
        }
    }

    /** {@code steppe acl token update} */
    @Command(name = "update", description = "Changes a token. Given policies and roles replace all that it has.")
    static final class Update extends RemoteCommand {
        @Parameters(paramLabel = "ACCESSOR", description = "Accessor of the token.")
        private String accessor = "";

        @Mixin
        private TokenOptions options = new TokenOptions();

        Update() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            if (options.applyTo(JsonNodeFactory.instance.objectNode()).isEmpty()) {
                throw misused("nothing would change: give a name, a type, policies or roles");
            }
            show(this, agent.put(path(accessor), options.applyTo((ObjectNode) agent.read(path(accessor)))));
            return 0;
        }
    }

    /** {@code steppe acl token onetime} */
    @Command(
            name = "onetime",
            description = "Prints a secret that can be exchanged once for the token of this command.")
    static final class OneTime extends RemoteCommand {

        OneTime() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode created = agent.put(path("onetime"), JsonNodeFactory.instance.objectNode())
                    .path("OneTimeToken");
            print(
                    root -> root.set("oneTimeToken", created),
                    text -> AclCommands.lines(text, created, "OneTimeSecretID", "AccessorID", "ExpiresAt"));
            return 0;
        }
    }

    /** {@code steppe acl token exchange} */
    @Command(
            name = "exchange",
            description = "Exchanges a one-time secret for its token, and prints the token's secret.")
    static final class Exchange extends RemoteCommand {
        @Parameters(paramLabel = "FILE", description = "Has the one-time secret; - for standard input.")
        private String file = "";

        Exchange() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            ObjectNode request = JsonNodeFactory.instance
                    .objectNode()
                    .put("OneTimeSecretID", AclCommands.read(file).strip());
            show(this, agent.put(path("onetime") + "/exchange", request).path("Token"));
            return 0;
        }
    }

    /** {@code steppe acl token delete} */
    @Command(name = "delete", description = "Deletes a token.")
    static final class Delete extends RemoteCommand {
        @Parameters(paramLabel = "ACCESSOR", description = "Accessor of the token.")
        private String accessor = "";

        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            String warning = agent.delete(path(accessor)).path("Warnings").asText("");
            print(
                    root -> root.put("accessor", accessor).put("warning", warning),
                    text -> text.line(warning.isEmpty() ? "token " + accessor + " deleted" : warning));
            return 0;
        }
    }
}
