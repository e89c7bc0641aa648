package dev.steppe.agent.process;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.HostAddress;
import dev.steppe.agent.state.RegionAccess.OtherRegion;
import dev.steppe.agent.state.RegionAccess.Places;
import dev.steppe.api.RegionMember;
import dev.steppe.server.RegionServer;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Where the agents of other regions are, as the server of this agent knows them at the moment. Any thread. */
record LivePlaces(AgentConfig config, RegionServer server) implements Supplier<Places> {
    @Override
    public Places get() {
        SortedMap<String, OtherRegion> regions = new TreeMap<>();
        server.otherRegions()
                .forEach((name, members) -> regions.put(name, new OtherRegion(http(name, members), logs(members))));
        return new Places(config.advertisedHttp().toString(), regions, config.name(), config.datacenter());
    }

    /** The HTTP addresses of a region: connected servers first, and the configured address last. */
    private List<String> http(String region, List<RegionMember> members) {
        Set<String> addresses = new LinkedHashSet<>();
        members.stream()
                .sorted(Comparator.comparing(member -> !member.isConnected()))
                .map(RegionMember::httpAddress)
                .filter(address -> !address.isEmpty())
                .forEach(addresses::add);
        AgentConfig.Server own = config.server();
        AgentConfig.OtherRegion configured = own == null ? null : own.others().get(region);
        if (configured != null && configured.http() != null) {
            addresses.add(configured.http().toString());
        }
        return List.copyOf(addresses);
    }

    private static SortedMap<Integer, String> logs(List<RegionMember> members) {
        SortedMap<Integer, String> addresses = new TreeMap<>();
        for (RegionMember member : members) {
            HostAddress requests = HostAddress.parse(member.address(), 0);
            if (requests != null) {
                addresses.put(member.memberId(), requests.host() + ":" + (requests.port() - 1));
            }
        }
        return addresses;
    }
}
