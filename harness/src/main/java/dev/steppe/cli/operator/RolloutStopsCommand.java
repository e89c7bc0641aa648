package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiPendingStop;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code steppe rollout stops} */
@Command(name = "stops", description = "Lists the global stops that other regions have not confirmed.")
final class RolloutStopsCommand extends RemoteCommand {
    RolloutStopsCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode stops = agent.read("/v1/stops");
        List<List<String>> rows = ApiJson.readList(stops, ApiPendingStop.class).stream()
                .map(stop -> List.of(
                        stop.jobId(),
                        stop.region(),
                        stop.purge() ? "purge" : "stop",
                        stop.refusal().isEmpty() ? "no response yet" : stop.refusal()))
                .toList();
        print(root -> root.set("stops", stops), text -> text.table(List.of("JOB", "REGION", "ACTION", "REASON"), rows));
        return 0;
    }
}
