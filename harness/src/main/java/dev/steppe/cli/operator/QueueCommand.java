package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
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
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode json = agent.read("/v1/queue?limit=" + limit + "&node_pool=" + AgentClient.encoded(pool));
        ApiQueue queue = ApiJson.read(json, ApiQueue.class);
        print(root -> root.set("queue", json), text -> {
            if (queue.jobs().isEmpty() && queue.demand().isEmpty()) {
                text.line("no job waits");
                return;
            }
            text.table(
                    List.of("POOL", "PLACE", "JOB", "PRIORITY", "ALLOCATIONS", "RESERVED NODES", "START", "WAITS FOR"),
                    queue.jobs().stream().map(QueueCommand::job).toList());
            if (queue.demand().isEmpty()) {
                return;
            }
            text.line("");
            boolean hasAmounts = queue.demand().stream().anyMatch(demand -> demand.amounts() != null);
            String others = hasAmounts ? "DEVICES AND AMOUNTS" : "DEVICES";
            text.table(
                    List.of("POOL", "CPU MHZ", "CORES", "MEMORY MIB", "DISK MIB", others, "ALLOCATIONS", "JOBS"),
                    queue.demand().stream().map(QueueCommand::demand).toList());
        });
        return 0;
    }

    private static List<String> job(ApiQueue.WaitingJob job) {
        return List.of(
                job.position().nodePool(),
                job.position().place() + " of " + job.position().queueLength(),
                job.namespace() + "/" + job.jobId(),
                Integer.toString(job.priority()),
                Integer.toString(job.allocations()),
                Integer.toString(job.reservedNodes().size()),
                start(job),
                String.join(", ", job.waitsFor()));
    }

    /** The expected start, or the reason why there is none; an agent of an earlier release may send neither. */
    private static String start(ApiQueue.WaitingJob job) {
        ApiQueue.NoStart none = job.noExpectedStart();
        if (none == null) {
            return job.expectedStart() == null ? "-" : wholeSeconds(job.expectedStart());
        }
        return none.reason().replace('-', ' ')
                + (none.jobId() == null ? "" : ": " + none.namespace() + "/" + none.jobId());
    }

    /** A time of the API without its fraction. */
    static String wholeSeconds(String time) {
        return time.replaceFirst("\\.\\d+", "");
    }

    private static List<String> demand(ApiQueue.Demand demand) {
        List<String> devices = new ArrayList<>();
        demand.devices()
                .forEach((name, count) -> devices.add(
                        BigDecimal.valueOf(count).stripTrailingZeros().toPlainString() + " " + name));
        if (demand.amounts() != null) {
            demand.amounts().forEach((name, amount) -> devices.add(amount + " " + name));
        }
        return List.of(
                demand.nodePool(),
                Integer.toString(demand.cpuMhz()),
                Integer.toString(demand.cores()),
                Integer.toString(demand.memoryMb()),
                Integer.toString(demand.diskMb()),
                devices.isEmpty() ? "-" : String.join(", ", devices),
                Long.toString(demand.allocations()),
                Integer.toString(demand.jobs()));
    }
}
