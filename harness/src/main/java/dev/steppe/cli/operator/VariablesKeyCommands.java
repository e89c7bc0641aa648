package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.VariablesKeyStatus;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator variables-key} */
@Command(
        name = "variables-key",
        description = "Shows and rotates the key that encrypts variables and signing keys.",
        subcommands = {
            VariablesKeyCommands.Status.class,
            VariablesKeyCommands.Rotate.class,
            VariablesKeyCommands.Remove.class
        })
final class VariablesKeyCommands extends CommandGroup {
    private static final String PATH = "/v1/operator/variables-key";

    private static VariablesKeyStatus statusOf(JsonNode json) {
        return ApiJson.read(json, VariablesKeyStatus.class);
    }

    private static void describe(ReportText text, VariablesKeyStatus status) {
        text.table(
                List.of("KEY", "STATE", "VARIABLES", "SIGNING KEYS"),
                status.keys().stream()
                        .map(key -> List.of(
                                key.keyId(),
                                key.state(),
                                Integer.toString(key.variables()),
                                Integer.toString(key.signingKeys())))
                        .toList());
        text.line("");
        text.table(
                List.of("SERVER", "FILE", "KEYS"),
                status.servers().stream()
                        .map(file -> List.of(
                                file.server(),
                                file.path().isEmpty() ? "-" : file.path(),
                                file.error().isEmpty() ? String.join(" ", file.keyIds()) : "unknown"))
                        .toList());
        text.line("");
        if (!status.pending().isEmpty()) {
            text.line((status.keys().isEmpty() ? "" : "Keep all keys: ") + status.pending());
            return;
        }
        text.line("Everything is encrypted with the key " + status.keys().get(0).keyId() + ".");
        for (VariablesKeyStatus.Key key : status.keys().subList(1, status.keys().size())) {
            text.line("The key " + key.keyId() + " may go: steppe operator variables-key remove " + key.keyId());
        }
        if (status.keys().size() > 1) {
            text.line("Back up the key file first: earlier snapshots and backups still need earlier keys.");
        }
    }

    private static void report(RemoteCommand command, JsonNode status) {
        command.print(root -> root.set("status", status), text -> describe(text, statusOf(status)));
    }

    /** {@code steppe operator variables-key status} */
    @Command(
            name = "status",
            description = "Shows which keys the servers have and the data needs. Exits with 1 unless one key suffices.")
    static final class Status extends RemoteCommand {
        Status() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode status = agent.read(PATH);
            report(this, status);
            return statusOf(status).pending().isEmpty() ? 0 : 1;
        }
    }

    /** {@code steppe operator variables-key rotate} */
    @Command(
            name = "rotate",
            description = "Gives every server a new key, and waits until everything is encrypted with it.")
    static final class Rotate extends RemoteCommand {
        private static final long POLL_MS = 250;
        /** Outlasts an election, and the restart of a server. */
        private static final long STALL_MAX_NS = 30_000_000_000L;

        Rotate() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode status = agent.put(PATH + "/rotate", "");
            long leastCount = Long.MAX_VALUE;
            long progressNs = System.nanoTime();
            while (!statusOf(status).pending().isEmpty() && System.nanoTime() - progressNs < STALL_MAX_NS) {
                long count = statusOf(status).keys().stream()
                        .filter(key -> key.state().equals(VariablesKeyStatus.NEEDED))
                        .mapToLong(key -> (long) key.variables() + key.signingKeys())
                        .sum();
                if (count < leastCount) {
                    leastCount = count;
                    progressNs = System.nanoTime();
                }
                Thread.sleep(POLL_MS);
                status = readOr(agent, status);
            }
            report(this, status);
            if (statusOf(status).pending().isEmpty()) {
                return 0;
            }
            output().warn("the rotation is not complete: check the leader's /v1/agent/health; the leader goes on by"
                    + " itself, and steppe operator variables-key status shows how far it is");
            return 1;
        }

        private static JsonNode readOr(AgentClient agent, JsonNode known) throws InterruptedException {
            try {
                return agent.read(PATH);
            } catch (OperatingFault noLeader) {
                return known;
            }
        }
    }

    /** {@code steppe operator variables-key remove} */
    @Command(name = "remove", description = "Removes an unused key from the file of every server.")
    static final class Remove extends RemoteCommand {
        @Parameters(paramLabel = "KEY", description = "The id of the key.")
        private String id = "";

        @Option(
                names = {"--force", "-force"},
                description = "Also if data needs the key and becomes unreadable, or a server does not respond.")
        private boolean isForced;

        Remove() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            report(this, agent.delete(PATH + "/key/" + AgentClient.encoded(id) + "?force=" + isForced));
            return 0;
        }
    }
}
