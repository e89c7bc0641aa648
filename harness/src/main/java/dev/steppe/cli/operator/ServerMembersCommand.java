package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.Member;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RefusedByAgent;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** {@code steppe server members}: fails if a region has no leader. */
@Command(name = "members", description = "Lists the servers, and tells which of them lead.")
final class ServerMembersCommand extends RemoteCommand {
    private static final String UNKNOWN = "-";
    private static final List<String> COLUMNS =
            List.of("SERVER", "ADDRESS", "REGION", "STATUS", "LEADS", "BUILD", "LEVEL", "REGION LEVEL");

    ServerMembersCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode json = agent.read("/v1/agent/members").path("Members");
        List<Member> members = ApiJson.readList(json, Member.class);
        Map<String, String> leaders = new TreeMap<>();
        Map<String, String> faults = new TreeMap<>();
        for (Member member : members) {
            String region = member.tags().region();
            if (!leaders.containsKey(region) && !faults.containsKey(region)) {
                try {
                    leaders.put(
                            region,
                            agent.inRegion(region).read("/v1/status/leader").asText());
                } catch (RefusedByAgent refusal) {
                    faults.put(region, String.valueOf(refusal.getMessage()));
                }
            }
        }
        List<List<String>> rows = new ArrayList<>();
        for (Member member : members) {
            String region = member.tags().region();
            String address = member.addr() + ":" + member.tags().port();
            rows.add(List.of(
                    member.name(),
                    address,
                    region,
                    member.status(),
                    address.equals(leaders.get(region)) ? "yes" : "no",
                    Objects.requireNonNullElse(member.tags().steppeBuild(), UNKNOWN),
                    Objects.requireNonNullElse(member.tags().level(), UNKNOWN),
                    Objects.requireNonNullElse(member.tags().regionLevel(), UNKNOWN)));
        }
        print(
                root -> {
                    root.set("members", json);
                    leaders.forEach(root.putObject("leaders")::put);
                },
                text -> text.table(COLUMNS, rows));
        faults.forEach((region, fault) -> output().warn("region " + region + " has no leader: " + fault));
        return faults.isEmpty() ? 0 : Console.ERROR_EXIT_CODE;
    }
}
