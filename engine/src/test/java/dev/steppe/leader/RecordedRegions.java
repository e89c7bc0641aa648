package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.region.RegionDirectory;
import dev.steppe.region.RegionMessage;
import dev.steppe.transport.Link;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The links to other regions, which record what a server sends. */
final class RecordedRegions implements FederationTasks.RegionLinks {
    /** A server of region {@code other}. */
    static final PeerIdentity PEER = new PeerIdentity(2, "other", PeerRole.SERVER, 2, 0);

    final List<RegionMessage> sent = new ArrayList<>();
    final List<String> linkEvents = new ArrayList<>();

    /** The other regions, until the server has read them. */
    SortedMap<String, List<Integer>> changed;

    boolean hasWorked;

    static RegionDirectory directory() {
        return new RegionDirectory("local", 1, new TreeMap<>(Map.of("local", List.of(1), "other", List.of(2))));
    }

    @Override
    public void send(String region, int memberId, RegionMessage message) {
        assertEquals("other 2", region + " " + memberId);
        sent.add(message);
    }

    @Override
    public void onUp(Link link) {
        linkEvents.add("up");
    }

    @Override
    public void onDown(Link link) {
        linkEvents.add("down");
    }

    @Override
    public boolean onTime(long clockMs) {
        return hasWorked;
    }

    @Override
    public SortedMap<String, List<Integer>> changedRegions() {
        SortedMap<String, List<Integer>> taken = changed;
        changed = null;
        return taken;
    }
}
