package dev.steppe.keyvalue;

import java.util.List;

/**
 * A region in the directory that every region of a federation keeps. Only the region itself describes its servers; any
 * region may change its standing.
 *
 * @param version grows whenever the cluster changes {@code servers} or {@code hasJoined}
 * @param servers the voters, by member id
 * @param hasJoined whether the region has taken part in a join, on either side. Two regions that have never joined are
 *     federated only by their configurations
 */
public record FederatedRegion(
        String name, Identity identity, Standing standing, long version, List<Server> servers, boolean hasJoined) {
    /** The regions, by name. The local region has a row as soon as it knows another region. */
    public static final KeyValueTable<String, FederatedRegion> TABLE = new KeyValueTable<>(
            "region/",
            KeyCodec.NAME,
            RowCodec.json(1, FederatedRegion::fields, FederatedRegion::of),
            KeyValueTable.Owner.none());

    /**
     * Distinguishes clusters with the same name, which the id of a Raft group cannot do, since that id is derived from
     * the name.
     *
     * @param id random, and drawn again after a restore
     * @param lineage the first id, which restores keep
     * @param groupId the id of the Raft group that drew {@code id}
     */
    public record Identity(long id, long lineage, long groupId) {
        /** The identity of a region that has never described itself. */
        public static final Identity UNKNOWN = new Identity(0, 0, 0);
    }

    /**
     * Whether a region belongs to the federation. A departure overrides the admission that it ends, with all its
     * successions, and the next admission overrides the departure.
     *
     * @param admission grows when the region joins again
     * @param succession grows when another cluster takes the name over
     */
    public record Standing(long admission, boolean hasLeft, long succession) {
        /** The standing of a new region. */
        public static final Standing FIRST = new Standing(0, false, 0);

        public boolean overrides(Standing other) {
            if (admission != other.admission) {
                return admission > other.admission;
            }
            return hasLeft == other.hasLeft ? succession > other.succession : hasLeft;
        }

        /** The admission that overrides both standings. */
        public Standing admittedAfter(Standing other) {
            return new Standing(Math.max(admission, other.admission) + 1, false, 0);
        }

        public Standing left() {
            return new Standing(admission, true, succession);
        }

        /** The standing of the cluster that takes the name over. */
        public Standing succeeded() {
            return new Standing(admission, hasLeft, succession + 1);
        }
    }

    /**
     * One server.
     *
     * @param address where it accepts links, {@code HOST:PORT}
     * @param httpAddress where it has the HTTP API; empty if it has none, or has not published it yet
     */
    public record Server(int memberId, String address, String httpAddress) {}

    /** Refuses an empty name. */
    public FederatedRegion {
        servers = List.copyOf(servers);
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a region needs a name");
        }
    }

    public boolean hasLeft() {
        return standing.hasLeft();
    }

    /** Whether both rows describe one cluster, with no restore in between. */
    public boolean isSameCluster(FederatedRegion other) {
        return identity.id() == other.identity.id();
    }

    /** Whether both clusters may stem from the same log. */
    public boolean mayShareLineage(FederatedRegion other) {
        return identity.lineage() == other.identity.lineage()
                || identity.equals(Identity.UNKNOWN)
                || other.identity.equals(Identity.UNKNOWN);
    }

    public FederatedRegion with(Standing newStanding) {
        return new FederatedRegion(name, identity, newStanding, version, servers, hasJoined);
    }

    /** The next version of the row, with these servers. */
    public FederatedRegion withServers(List<Server> newServers) {
        return new FederatedRegion(name, identity, standing, version + 1, newServers, hasJoined);
    }

    /** The row after a join. */
    public FederatedRegion joined() {
        return hasJoined ? this : new FederatedRegion(name, identity, standing, version + 1, servers, true);
    }

    private static FederatedRegion of(JsonFields fields) {
        return new FederatedRegion(
                fields.text("Name"),
                new Identity(fields.number("ID"), fields.number("Lineage"), fields.number("GroupID")),
                new Standing(fields.number("Admission"), fields.flag("Left"), fields.number("Succession")),
                fields.number("Version"),
                fields.objects("Servers").stream()
                        .map(server -> new Server(server.intNumber("ID"), server.text("Address"), server.text("HTTP")))
                        .toList(),
                fields.flag("Joined"));
    }

    private JsonFields fields() {
        return new JsonFields()
                .put("Name", name)
                .put("ID", identity.id())
                .put("Lineage", identity.lineage())
                .put("GroupID", identity.groupId())
                .put("Admission", standing.admission())
                .put("Left", standing.hasLeft())
                .put("Succession", standing.succession())
                .put("Version", version)
                .put("Joined", hasJoined)
                .putObjects(
                        "Servers",
                        servers.stream()
                                .map(server -> new JsonFields()
                                        .put("ID", server.memberId())
                                        .put("Address", server.address())
                                        .put("HTTP", server.httpAddress()))
                                .toList());
    }
}
