package dev.steppe.cli.operator;

import static dev.steppe.cli.operator.ReportText.onOff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNodePool;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands of {@code steppe node pool}. */
final class NodePoolCommands {
    private NodePoolCommands() {}

    /** A command that names a node pool. */
    abstract static class OfPool extends RemoteCommand {
        @Parameters(paramLabel = "POOL", description = "Name of the node pool.")
        private String name = "";

        String name() {
            return name;
        }

        String path() {
            return "/v1/node/pool/" + AgentClient.encoded(name);
        }

        JsonNode existing(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode row = agent.find(path());
            if (row == null) {
                throw new OperatingFault(
                        "there is no node pool \"" + name + "\" in this region: steppe node pool list shows all");
            }
            return row;
        }
    }

    /** {@code steppe node pool list} */
    @Command(name = "list", description = "Lists node pools.")
    static final class All extends RemoteCommand {
        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode pools = agent.read("/v1/node/pools");
            List<List<String>> rows = ApiJson.readList(pools, ApiNodePool.class).stream()
                    .map(pool -> List.of(pool.name(), pool.description()))
                    .toList();
            print(root -> root.set("pools", pools), text -> text.table(List.of("POOL", "DESCRIPTION"), rows));
            return 0;
        }
    }

    /** {@code steppe node pool info} */
    @Command(name = "info", description = "Shows a node pool, and how it schedules.")
    static final class Info extends OfPool {
        Info() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode row = existing(agent);
            ApiNodePool pool = ApiJson.read(row, ApiNodePool.class);
            var scheduler = Objects.requireNonNullElse(pool.schedulerConfiguration(), ApiNodePool.Scheduler.INHERITED);
            String algorithm = scheduler.schedulerAlgorithm();
            Boolean oversubscribes = scheduler.memoryOversubscriptionEnabled();
            ApiQueue.Reservation reservation = pool.reservation();
            ApiQueue.TimeLimits limits = pool.timeLimits();
            print(root -> root.set("pool", row), text -> {
                text.line("node pool " + name() + ": " + pool.description());
                text.line("algorithm: " + (algorithm.isEmpty() ? "that of the region" : algorithm));
                text.line("memory oversubscription: "
                        + (oversubscribes == null ? "that of the region" : onOff(oversubscribes)));
                text.line("reserve nodes: "
                        + (reservation == null
                                ? "as the region does"
                                : "after " + reservation.after() + ", by priority " + onOff(reservation.byPriority())));
                text.line("time limits: "
                        + (limits == null
                                ? "those of the region"
                                : "default " + limits.defaultLimit() + ", highest " + limits.max()));
                text.entries(pool.meta());
            });
            return 0;
        }
    }

    /** {@code steppe node pool nodes} */
    @Command(name = "nodes", description = "Lists the nodes of a node pool.")
    static final class Nodes extends OfPool {
        Nodes() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            existing(agent);
            JsonNode nodes = agent.read(path() + "/nodes");
            print(
                    root -> root.set("nodes", nodes),
                    text -> text.table(NodeStatusCommand.HEADINGS, NodeStatusCommand.rows(nodes, this::id)));
            return 0;
        }
    }

    /** {@code steppe node pool jobs} */
    @Command(name = "jobs", description = "Lists the jobs of a node pool.")
    static final class Jobs extends OfPool {
        Jobs() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            existing(agent);
            JsonNode jobs = agent.read(path() + "/jobs");
            List<List<String>> rows = new ArrayList<>();
            jobs.forEach(row -> rows.add(List.of(
                    row.path("ID").asText(),
                    row.path("Type").asText(),
                    row.path("Priority").asText(),
                    row.path("Status").asText())));
            print(
                    root -> root.set("jobs", jobs),
                    text -> text.table(List.of("JOB", "TYPE", "PRIORITY", "STATUS"), rows));
            return 0;
        }
    }

    /** {@code steppe node pool apply} */
    @Command(name = "apply", description = "Creates or changes a node pool.")
    static final class Apply extends RemoteCommand {
        @Parameters(
                paramLabel = "FILE",
                converter = JobFileArgument.Name.class,
                description = "A file with a block node_pool in HCL or JSON; - for standard input.")
        private String file = "";

        Apply() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            ObjectNode wanted = DescriptionFile.nodePool(file);
            agent.put("/v1/node/pools", wanted);
            String name = wanted.path("Name").asText();
            print(root -> root.put("name", name), text -> text.line("node pool " + name + " applied"));
            return 0;
        }
    }

    /** {@code steppe node pool delete} */
    @Command(name = "delete", description = "Deletes a node pool that no node or job uses.")
    static final class Delete extends OfPool {
        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            existing(agent);
            agent.delete(path());
            print(root -> root.put("name", name()), text -> text.line("node pool " + name() + " deleted"));
            return 0;
        }
    }
}
