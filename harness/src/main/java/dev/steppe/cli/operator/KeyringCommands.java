package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.text.DurationText;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator keyring} */
@Command(
        name = "keyring",
        description = "Shows and changes the keys that sign workload identities.",
        subcommands = {KeyringCommands.All.class, KeyringCommands.Rotate.class, KeyringCommands.Remove.class})
final class KeyringCommands extends CommandGroup {
    private static final String PATH = "/v1/operator/keyring/";

    private static String time(JsonNode nanos) {
        return nanos.asLong() == 0
                ? "-"
                : Instant.ofEpochSecond(TimeUnit.NANOSECONDS.toSeconds(nanos.asLong()))
                        .toString();
    }

    private static void table(ReportText text, Stream<JsonNode> keys) {
        text.table(
                List.of("KEY", "STATE", "CREATED", "SIGNS FROM"),
                keys.map(key -> List.of(
                                key.path("KeyID").asText(),
                                key.path("State").asText(),
                                time(key.path("CreateTime")),
                                time(key.path("PublishTime"))))
                        .toList());
    }

    /** {@code steppe operator keyring list} */
    @Command(name = "list", description = "Lists the keys.")
    static final class All extends RemoteCommand {
        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode keys = agent.read(PATH + "keys");
            print(root -> root.set("keys", keys), text -> table(text, keys.valueStream()));
            return 0;
        }
    }

    /** {@code steppe operator keyring rotate} */
    @Command(name = "rotate", description = "Adds a key. Tokens of the earlier keys remain valid.")
    static final class Rotate extends RemoteCommand {
        @Option(
                names = {"--now", "-now"},
                description = "Signs with the new key at once.")
        private boolean isNow;

        @Option(
                names = {"--prepublish", "-prepublish"},
                paramLabel = "DURATION",
                description = "Publishes the new key for so long before it signs, such as 1h.")
        private String notice = "";

        Rotate() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            long noticeNs = notice.isEmpty() ? 0 : DurationText.nanosOf(notice);
            long nowNs = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
            if (isNow != notice.isEmpty()) {
                throw new OperatingFault("when is the new key to sign? give either --now or --prepublish");
            } else if (noticeNs < 0 || noticeNs > Long.MAX_VALUE - nowNs) {
                throw new OperatingFault("--prepublish is " + notice + "; write a time such as 30m or 24h");
            }
            JsonNode key = agent.put(PATH + (isNow ? "rotate" : "rotate?publish_time=" + (nowNs + noticeNs)), "")
                    .path("Key");
            print(root -> root.set("key", key), text -> table(text, Stream.of(key)));
            return 0;
        }
    }

    /** {@code steppe operator keyring remove} */
    @Command(name = "remove", description = "Removes a key that does not sign, which revokes its tokens.")
    static final class Remove extends RemoteCommand {
        @Parameters(paramLabel = "KEY", description = "The whole id of the key.")
        private String id = "";

        @Option(
                names = {"--force", "-force"},
                description = "Also if live allocations may have tokens of it.")
        private boolean isForced;

        Remove() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            agent.delete(PATH + "key/" + AgentClient.encoded(id) + (isForced ? "?force=true" : ""));
            print(root -> root.put("id", id), text -> text.line("key " + id + " removed"));
            return 0;
        }
    }
}
