package dev.steppe.region;

import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Identity;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.keyvalue.FederatedRegion.Standing;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes a copy of the directory of one region. Of two rows for one cluster, the later version of the servers and the
 * overriding standing win, so that regions agree in whichever order they hear each other. Only the region that hears a
 * new cluster itself decides whether it succeeds the known one. After a refusal the copy is void. Used by one thread.
 *
 * <p>Only an operator widens a federation. A region becomes known by the configuration, by a join, or by the rows of a
 * known region if it or the own region {@linkplain FederatedRegion#hasJoined has joined}.
 */
public final class DirectoryMerge {
    /** Why rows have arrived. */
    public enum Cause {
        GOSSIP,
        /**
         * A configured join, which admits a new cluster under the name of a region that has left, but not that region
         * itself.
         */
        CONFIGURED_JOIN,
        OPERATOR_JOIN
    }

    /**
     * The region whose rows have arrived.
     *
     * @param isKnownClusterSilent whether the cluster that is known by this name has not been heard for a while
     * @param reachedAddresses the known and configured addresses of the region at which this server has reached the
     *     sender's cluster. The addresses in its row prove nothing: a copy has those of its original
     */
    public record Sender(String name, boolean isKnownClusterSilent, List<String> reachedAddresses) {}

    private final String ownName;
    private final Set<String> configuredNames;
    private final TreeMap<String, FederatedRegion> rows;

    /** {@code own} replaces its row in {@code stored}; {@code configuredNames} are known even without a row. */
    public DirectoryMerge(FederatedRegion own, SortedMap<String, FederatedRegion> stored, Set<String> configuredNames) {
        this.configuredNames = Set.copyOf(configuredNames);
        ownName = own.name();
        rows = new TreeMap<>(stored);
        rows.put(ownName, own);
    }

    /** A copy whose changes leave this one as it is. */
    public DirectoryMerge copy() {
        return new DirectoryMerge(own(), rows, configuredNames);
    }

    /** The directory after the changes so far. */
    public SortedMap<String, FederatedRegion> rows() {
        return new TreeMap<>(rows);
    }

    /** Records the departure of a region, which need not have a row. */
    public void remove(String name) {
        FederatedRegion row = rows.getOrDefault(
                name, new FederatedRegion(name, Identity.UNKNOWN, Standing.FIRST, 0, List.of(), false));
        put(row.with(row.standing().left()));
    }

    /** Merges the directory of another region; returns the refusal, or null. */
    public @Nullable Refusal merge(Sender sender, List<FederatedRegion> received, Cause cause) {
        TreeMap<String, FederatedRegion> theirs = new TreeMap<>();
        received.forEach(row -> theirs.put(row.name(), row));
        FederatedRegion claim = theirs.remove(sender.name());
        FederatedRegion mirror = theirs.remove(ownName);
        if (claim == null || sender.name().equals(ownName)) {
            return Refusal.of(RefusalCode.REGION_UNKNOWN, sender.name());
        }
        boolean hadLeft = own().hasLeft();
        if (cause != Cause.GOSSIP) {
            put(own().joined());
        } else if (!knows(sender.name())) {
            return hadLeft
                    ? Refusal.of(RefusalCode.REGION_LEFT, ownName)
                    : Refusal.of(RefusalCode.REGION_NOT_JOINED, ownName, sender.name());
        }
        FederatedRegion known = rows.get(sender.name());
        if (cause == Cause.GOSSIP && known != null && reportsDeparture(claim, known)) {
            put(combined(known, claim));
            return null;
        }
        boolean isFirstContact = known == null || known.hasLeft() || hadLeft;
        Refusal refusal = mergeSender(sender, claim, cause);
        if (refusal != null) {
            return refusal;
        }
        if (mirror != null && isAboutOwnCluster(mirror) && mirror.standing().overrides(own().standing())) {
            put(own().with(mirror.standing()));
        }
        if (own().hasLeft()) {
            if (cause != Cause.OPERATOR_JOIN) {
                rows.keySet().retainAll(List.of(ownName)); // The other rows would go stale, and mislead the next join.
                return cause == Cause.GOSSIP && !hadLeft ? null : Refusal.of(RefusalCode.REGION_LEFT, ownName);
            }
            put(own().with(own().standing().admittedAfter(own().standing())));
        }
        for (FederatedRegion row : theirs.values()) {
            if (refusal == null && (knows(row.name()) || row.hasJoined() || own().hasJoined())) {
                refusal = mergeThirdRegion(row, isFirstContact);
            }
        }
        return refusal;
    }

    private FederatedRegion own() {
        return Objects.requireNonNull(rows.get(ownName));
    }

    /**
     * Whether another region's row for this region describes this cluster. A departure also concerns a restored
     * cluster, since a restore does not undo it.
     */
    private boolean isAboutOwnCluster(FederatedRegion mirror) {
        return mirror.isSameCluster(own()) || (mirror.hasLeft() && mirror.mayShareLineage(own()));
    }

    /**
     * Whether the sender reports its own departure. The region that removed the sender may be lost before it has
     * informed any other region.
     */
    private static boolean reportsDeparture(FederatedRegion claim, FederatedRegion known) {
        return !known.hasLeft()
                && known.isSameCluster(claim)
                && combined(known, claim).hasLeft();
    }

    private boolean knows(String name) {
        return rows.containsKey(name) || configuredNames.contains(name);
    }

    /**
     * Merges the sender's own row. The standing that another cluster claims for itself is ignored: it may stem from
     * another federation.
     */
    private @Nullable Refusal mergeSender(Sender sender, FederatedRegion claim, Cause cause) {
        FederatedRegion known = rows.getOrDefault(claim.name(), claim);
        FederatedRegion merged = known.isSameCluster(claim) ? combined(known, claim) : known;
        if (!merged.hasLeft() && merged.isSameCluster(claim)) {
            put(merged);
            return null;
        }
        if (!merged.hasLeft() && !succeeds(claim, known, sender, cause)) {
            return nameTaken(known, claim);
        }
        if (!merged.hasLeft() && !claim.hasLeft()) {
            put(claim.with(known.standing().succeeded()));
        } else if (cause == Cause.OPERATOR_JOIN || (cause == Cause.CONFIGURED_JOIN && isNewcomer(claim, known))) {
            put(claim.with(claim.standing().admittedAfter(known.standing())));
        } else {
            return Refusal.of(RefusalCode.REGION_LEFT, claim.name());
        }
        return null;
    }

    private static boolean isNewcomer(FederatedRegion claim, FederatedRegion known) {
        return !claim.hasLeft() && !claim.mayShareLineage(known);
    }

    /**
     * Whether the sender's cluster succeeds the known cluster. It does if it is at a majority of the known addresses,
     * which leaves the known cluster without a quorum. Otherwise the known cluster must be silent, and the new cluster
     * must be at one of its addresses, or be restored from it and joined by an operator.
     */
    private static boolean succeeds(FederatedRegion claim, FederatedRegion known, Sender sender, Cause cause) {
        long takenCount = addressesOf(known).stream()
                .filter(sender.reachedAddresses()::contains)
                .count();
        boolean isIntended =
                !sender.reachedAddresses().isEmpty() || (cause == Cause.OPERATOR_JOIN && claim.mayShareLineage(known));
        return 2 * takenCount > known.servers().size() || (sender.isKnownClusterSilent() && isIntended);
    }

    /**
     * Merges the row of a third region. At the first contact two federations meet, whose standings for a name are
     * unrelated.
     */
    private @Nullable Refusal mergeThirdRegion(FederatedRegion row, boolean isFirstContact) {
        FederatedRegion known = rows.getOrDefault(row.name(), row);
        if (known.isSameCluster(row)) {
            put(combined(known, row));
        } else if (isFirstContact && !known.mayShareLineage(row) && !(known.hasLeft() && row.hasLeft())) {
            if (known.hasLeft() == row.hasLeft()) {
                return nameTaken(known, row);
            }
            put((known.hasLeft() ? row : known).with(row.standing().admittedAfter(known.standing())));
        } else if (row.standing().overrides(known.standing())) {
            put(row);
        }
        return null;
    }

    private static FederatedRegion combined(FederatedRegion known, FederatedRegion row) {
        Standing standing = row.standing().overrides(known.standing()) ? row.standing() : known.standing();
        return (row.version() > known.version() ? row : known).with(standing);
    }

    private static Refusal nameTaken(FederatedRegion known, FederatedRegion second) {
        return Refusal.of(
                RefusalCode.REGION_NAME_TAKEN,
                known.name(),
                String.join(", ", addressesOf(known)),
                String.join(", ", addressesOf(second)));
    }

    private static List<String> addressesOf(FederatedRegion row) {
        return row.servers().stream().map(Server::address).toList();
    }

    private void put(FederatedRegion row) {
        rows.put(row.name(), row);
    }
}
