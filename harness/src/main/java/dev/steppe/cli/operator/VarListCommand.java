package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiVariable;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe var list} */
@Command(name = "list", description = "Lists variables without their items.")
final class VarListCommand extends RemoteCommand {
    private static final long NANOS_PER_MILLI = 1_000_000;

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Beginning of the paths.")
    private String prefix = "";

    VarListCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode variables = agent.read("/v1/vars?prefix=" + AgentClient.encoded(prefix));
        List<List<String>> rows = ApiJson.readList(variables, ApiVariable.Stub.class).stream()
                .map(stub -> List.of(
                        stub.namespace(),
                        stub.path(),
                        Long.toString(stub.modifyIndex()),
                        Instant.ofEpochMilli(stub.modifyTime() / NANOS_PER_MILLI)
                                .toString()))
                .toList();
        print(
                root -> root.set("variables", variables),
                text -> text.table(List.of("NAMESPACE", "PATH", "INDEX", "WRITTEN"), rows));
        return 0;
    }
}
