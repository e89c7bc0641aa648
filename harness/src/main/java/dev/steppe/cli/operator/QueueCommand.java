package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.placement.QueueStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code steppe job queue}: the jobs that wait for capacity, and what they need together. */
@Command(name = "queue", description = "Lists the jobs that wait for capacity, and sums up what they need.")
final class QueueCommand extends RemoteCommand {
    @Option(
            names = {"--node-pool", "-node-pool"},
            paramLabel = "POOL",
            description = "Only the jobs of this node pool.")
    private String pool = "";

    @Option(
            names = {"--limit", "-limit"},
            paramLabel = "COUNT",
            description = "How many jobs of each node pool are listed. Default: ${DEFAULT-VALUE}.")
    private int limit = 50;

    QueueCommand() {}

    @Override
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode queue = agent.read("/v1/queue?limit=" + limit + "&node_pool=" + AgentClient.encoded(pool));
        print(root -> root.set("queue", queue), text -> {
            if (queue.path("Jobs").isEmpty() && queue.path("Demand").isEmpty()) {
                text.line("no job waits");
                return;
            }
            text.table(
                    List.of("POOL", "PLACE", "JOB", "PRIORITY", "ALLOCATIONS", "RESERVED NODES", "WAITS FOR"),
                    rows(queue.path("Jobs"), QueueCommand::job));
            text.line("");
            text.table(
                    List.of("POOL", "CPU MHZ", "CORES", "MEMORY MIB", "DISK MIB", "DEVICES", "ALLOCATIONS", "JOBS"),
                    rows(queue.path("Demand"), QueueCommand::demand));
        });
        return 0;
    }

    /** {@code number 3 of 40 in the queue of node pool default}, for a waiting job or a plan's {@code Queue}. */
    static String place(JsonNode json) {
        return new QueueStatus.Place(
                        json.path("NodePool").asText(),
                        json.path("Place").asInt(),
                        json.path("QueueLength").asInt())
                .toString();
    }

    static String joined(JsonNode texts, UnaryOperator<String> shown) {
        List<String> all = new ArrayList<>();
        texts.forEach(text -> all.add(shown.apply(text.asText())));
        return String.join(", ", all);
    }

    private static List<List<String>> rows(JsonNode list, Function<JsonNode, List<String>> cells) {
        List<List<String>> rows = new ArrayList<>();
        list.forEach(row -> rows.add(cells.apply(row)));
        return rows;
    }

    private static List<String> job(JsonNode job) {
        return List.of(
                job.path("NodePool").asText(),
                job.path("Place").asText() + " of " + job.path("QueueLength").asText(),
                job.path("Namespace").asText() + "/" + job.path("JobID").asText(),
                job.path("Priority").asText(),
                job.path("Allocations").asText(),
                Integer.toString(job.path("ReservedNodes").size()),
                joined(job.path("WaitsFor"), UnaryOperator.identity()));
    }

    private static List<String> demand(JsonNode demand) {
        List<String> devices = new ArrayList<>();
        demand.path("Devices")
                .properties()
                .forEach(device -> devices.add(
                        device.getValue().decimalValue().stripTrailingZeros().toPlainString() + " " + device.getKey()));
        return List.of(
                demand.path("NodePool").asText(),
                demand.path("CPU").asText(),
                demand.path("Cores").asText(),
                demand.path("MemoryMB").asText(),
                demand.path("DiskMB").asText(),
                devices.isEmpty() ? "-" : String.join(", ", devices),
                demand.path("Allocations").asText(),
                demand.path("Jobs").asText());
    }
}
