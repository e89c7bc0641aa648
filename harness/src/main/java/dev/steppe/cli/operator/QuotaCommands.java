package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNamespace;
import dev.steppe.agent.object.ApiQuota;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.quota.QuotaLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands of {@code steppe quota}. */
final class QuotaCommands {
    private static final String EXAMPLE = """
            name        = "team"
            description = "What the namespaces of the team may use together"

            # In each value, 0 is unlimited and -1 allows nothing.
            limit {
              region = "global"
              region_limit {
                cpu        = 2500 # MHz
                cores      = 0
                memory     = 1000 # MiB
                memory_max = 0
                device "gpu" {
                  count = 1
                }
              }
            }
            """;

    private QuotaCommands() {}

    private static JsonNode existing(AgentClient agent, String prefix, String name)
            throws OperatingFault, InterruptedException {
        JsonNode row = agent.find(prefix + AgentClient.encoded(name));
        if (row == null) {
            throw missing(name);
        }
        return row;
    }

    private static OperatingFault missing(String name) {
        return new OperatingFault("there is no quota \"" + name + "\" in this region: steppe quota list shows all");
    }

    /** {@code steppe quota init} */
    @Command(name = "init", description = "Prints an example of a quota's file.")
    static final class Init implements Runnable {
        @Spec
        private @Nullable CommandSpec spec;

        Init() {}

        @Override
        public void run() {
            EXAMPLE.lines().forEach(Objects.requireNonNull(spec).commandLine().getOut()::println);
        }
    }

    /** {@code steppe quota list} */
    @Command(name = "list", description = "Lists quotas.")
    static final class All extends RemoteCommand {
        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode quotas = agent.read("/v1/quotas");
            List<List<String>> rows = ApiJson.readList(quotas, ApiQuota.class).stream()
                    .map(quota -> List.of(quota.name(), quota.description()))
                    .toList();
            print(root -> root.set("quotas", quotas), text -> text.table(List.of("QUOTA", "DESCRIPTION"), rows));
            return 0;
        }
    }

    /** {@code steppe quota status} */
    @Command(name = "status", description = "Shows the limits of a quota, and what its namespaces use.")
    static final class Status extends RemoteCommand {
        @Parameters(paramLabel = "QUOTA", description = "Name of the quota.")
        private String name = "";

        Status() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode quota = existing(agent, "/v1/quota/", name);
            JsonNode usage = existing(agent, "/v1/quota/usage/", name);
            List<String> namespaces = ApiJson.readList(agent.read("/v1/namespaces"), ApiNamespace.class).stream()
                    .filter(namespace -> namespace.quota().equals(name))
                    .map(ApiNamespace::name)
                    .toList();
            ApiQuota read = ApiJson.read(quota, ApiQuota.class);
            List<List<String>> rows = rows(read, ApiJson.read(usage, ApiQuota.Consumption.class));
            print(
                    root -> {
                        root.set("quota", quota);
                        root.set("usage", usage);
                        namespaces.forEach(root.putArray("namespaces")::add);
                    },
                    text -> {
                        text.line("quota " + name + ": " + read.description());
                        text.line("namespaces: " + (namespaces.isEmpty() ? "none" : String.join(", ", namespaces)));
                        text.table(List.of("RESOURCE", "USED", "LIMIT"), rows);
                    });
            return 0;
        }

        /** The usage names the one limit that this region enforces. */
        private static List<List<String>> rows(ApiQuota quota, ApiQuota.Consumption usage) {
            List<List<String>> rows = new ArrayList<>();
            for (ApiQuota.Limit limit : quota.limits()) {
                ApiQuota.Limit enforced = usage.used().get(limit.hash());
                if (enforced == null) {
                    continue;
                }
                ApiQuota.Amounts allowed = limit.regionLimit();
                ApiQuota.Amounts used = enforced.regionLimit();
                rows.add(row("cpu (MHz)", used.cpuMhz(), allowed.cpuMhz()));
                rows.add(row("cores", used.cores(), allowed.cores()));
                rows.add(row("memory (MiB)", used.memoryMb(), allowed.memoryMb()));
                rows.add(row("memory_max (MiB)", used.memoryMaxMb(), allowed.memoryMaxMb()));
                for (ApiQuota.Device device : allowed.devices()) {
                    long usedCount = used.devices().stream()
                            .filter(other -> other.name().equals(device.name()))
                            .mapToLong(ApiQuota.Device::count)
                            .sum();
                    rows.add(row("device " + device.name(), usedCount, device.count()));
                }
                if (allowed.amounts() != null) {
                    Map<String, Long> held = Objects.requireNonNullElse(used.amounts(), Map.of());
                    allowed.amounts()
                            .forEach((name, amount) ->
                                    rows.add(row("amount " + name, held.getOrDefault(name, 0L), amount)));
                }
            }
            return rows;
        }

        private static List<String> row(String resource, long used, long limit) {
            return List.of(
                    resource,
                    Long.toString(used),
                    limit == QuotaLimit.UNLIMITED ? "unlimited" : Long.toString(Math.max(0, limit)));
        }
    }

    /** {@code steppe quota inspect} */
    @Command(name = "inspect", description = "Prints a quota as the API has it.")
    static final class Inspect extends RemoteCommand {
        @Parameters(paramLabel = "QUOTA", description = "Name of the quota.")
        private String name = "";

        Inspect() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode row = existing(agent, "/v1/quota/", name);
            print(
                    root -> root.set("quota", row),
                    text -> row.toPrettyString().lines().forEach(text::line));
            return 0;
        }
    }

    /** {@code steppe quota apply} */
    @Command(name = "apply", description = "Creates or changes a quota.")
    static final class Apply extends RemoteCommand {
        @Parameters(
                paramLabel = "FILE",
                description = "A file in HCL, as from steppe quota init; - for standard input.")
        private String file = "";

        Apply() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            ObjectNode wanted = DescriptionFile.quota(file);
            agent.put("/v1/quota", wanted);
            String name = wanted.path("Name").asText();
            print(root -> root.put("name", name), text -> text.line("quota " + name + " applied"));
            return 0;
        }
    }

    /** {@code steppe quota delete} */
    @Command(name = "delete", description = "Deletes a quota that no namespace has.")
    static final class Delete extends RemoteCommand {
        @Parameters(paramLabel = "QUOTA", description = "Name of the quota.")
        private String name = "";

        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            String path = "/v1/quota/" + AgentClient.encoded(name);
            if (new RowLookup(agent).isAbsent(path)) {
                throw missing(name);
            }
            agent.delete(path);
            print(root -> root.put("name", name), text -> text.line("quota " + name + " deleted"));
            return 0;
        }
    }
}
