package dev.steppe.region;

import dev.steppe.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The federated regions, their servers, and the presumed leader of each, to which requests are sent first. Owned by
 * {@link FederationState}.
 */
public final class RegionDirectory {
    private final String own;
    private final int ownMemberId;
    private final TreeMap<String, List<Integer>> members = new TreeMap<>();
    private final TreeMap<String, Integer> leaders = new TreeMap<>();

    /**
     * The directory of member {@code ownMemberId} of region {@code own}.
     *
     * @param servers member ids of every region, {@code own} included, at least one each
     */
    public RegionDirectory(String own, int ownMemberId, SortedMap<String, List<Integer>> servers) {
        if (!servers.containsKey(own)) {
            throw new IllegalArgumentException("the own region " + own + " is not federated: " + servers.keySet());
        }
        servers.forEach((region, ids) -> {
            if (ids.isEmpty()) {
                throw new IllegalArgumentException("region " + region + " has no servers");
            }
            members.put(region, List.copyOf(ids));
        });
        this.own = own;
        this.ownMemberId = ownMemberId;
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

    /** Whether the region is federated; the other methods accept only such regions. */
    public boolean isKnown(String region) {
        return members.containsKey(region);
    }

    /** All regions, in order of their names. */
    List<String> regions() {
        return new ArrayList<>(members.keySet());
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
