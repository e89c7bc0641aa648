package dev.steppe.region;

import dev.steppe.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The federated regions, their servers, and the presumed leader of each, to which requests are sent first. Owned by
 * {@link FederationState}.
 */
public final class RegionDirectory {
    private final String own;
    private final int ownMemberId;
    private final TreeMap<String, List<Integer>> members = new TreeMap<>();
    private final TreeMap<String, Integer> leaders = new TreeMap<>();
    /** The regions in {@code members} that have not left. The others keep their servers for requests in flight. */
    private final TreeSet<String> federated = new TreeSet<>();

    /**
     * The directory of member {@code ownMemberId} of region {@code own}.
     *
     * @param servers member ids of every region, {@code own} included, at least one each
     */
    public RegionDirectory(String own, int ownMemberId, SortedMap<String, List<Integer>> servers) {
        if (!servers.containsKey(own)) {
            throw new IllegalArgumentException(
                    "this server's region " + own + " is not federated: " + servers.keySet());
        }
        servers.forEach((region, ids) -> {
            if (ids.isEmpty()) {
                throw new IllegalArgumentException("region " + region + " has no servers");
            }
            members.put(region, List.copyOf(ids));
        });
        federated.addAll(members.keySet());
        this.own = own;
        this.ownMemberId = ownMemberId;
    }

    /** From now on these are the other regions, with at least one member id each. */
    void setOthers(SortedMap<String, List<Integer>> others) {
        members.putAll(others);
        leaders.entrySet().removeIf(leader -> !servers(leader.getKey()).contains(leader.getValue()));
        federated.clear();
        federated.add(own);
        federated.addAll(others.keySet());
    }

    /** The own region. */
    public String own() {
        return own;
    }

    /** The member id of this server. */
    public int ownMemberId() {
        return ownMemberId;
    }

    boolean isOwn(String region) {
        return own.equals(region);
    }

    /** Whether the region is federated; the other methods accept only regions that are or were. */
    public boolean isKnown(String region) {
        return federated.contains(region);
    }

    /** All regions, in order of their names. */
    List<String> regions() {
        return new ArrayList<>(federated);
    }

    List<Integer> servers(String region) {
        List<Integer> ids = members.get(region);
        if (ids == null) {
            throw Invariant.broken("a region is not federated", region);
        }
        return ids;
    }

    /** The member of {@code region} that a request tries first. */
    public int leader(String region) {
        return leaders.getOrDefault(region, servers(region).get(0));
    }

    /** {@code region} reports that {@code memberId} leads it; unknown members are ignored. */
    public boolean setLeader(String region, int memberId) {
        if (!servers(region).contains(memberId)) {
            return false;
        }
        leaders.put(region, memberId);
        return true;
    }

    /** {@code memberId} did not answer: if it was the presumed leader, the next member is now. */
    public void suspect(String region, int memberId) {
        if (leader(region) == memberId) {
            List<Integer> ids = servers(region);
            leaders.put(region, ids.get((ids.indexOf(memberId) + 1) % ids.size()));
        }
    }
}
