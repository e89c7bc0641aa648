package dev.steppe.agent.object;

import java.util.List;

/** The health of a region's servers, as their leader sees it. */
@Schema("AutopilotHealth")
public record AutopilotHealth(
        boolean healthy, int failureTolerance, String leader, List<String> voters, List<Server> servers) {
    /** One server; unknown values are zero or empty. */
    @ConstantFields("'StableSince': '0001-01-01T00:00:00Z'")
    public record Server(
            String id,
            String name,
            String address,
            String serfStatus,
            boolean leader,
            boolean voter,
            boolean healthy,
            String version,
            String lastContact,
            long lastIndex,
            long lastTerm) {}

    public static AutopilotHealth of(List<Server> servers) {
        List<String> voters =
                servers.stream().filter(Server::voter).map(Server::id).toList();
        int healthyVoterCount = (int)
                servers.stream().filter(Server::voter).filter(Server::healthy).count();
        return new AutopilotHealth(
                servers.stream().allMatch(Server::healthy),
                Math.max(0, healthyVoterCount - voters.size() / 2 - 1),
                servers.stream()
                        .filter(Server::leader)
                        .map(Server::id)
                        .findFirst()
                        .orElse(""),
                voters,
                servers);
    }
}
