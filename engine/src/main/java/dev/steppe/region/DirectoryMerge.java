package dev.steppe.region;

import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Identity;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.keyvalue.FederatedRegion.Standing;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes a copy of the directory of one region. Of two rows for one cluster, the later version of the servers and the
 * overriding standing win, so that regions agree in whichever order they hear each other. Only the region that hears a
 * new cluster itself decides whether it succeeds the known one. After a refusal the copy is void. Used by one thread.
 */
public final class DirectoryMerge {
    /** Why rows have arrived. */
    public enum Cause {
        GOSSIP,
        /** Admits a new cluster under the name of a region that has left, but not that region itself. */
        CONFIGURED_JOIN,
        OPERATOR_JOIN
    }

    /**
     * The region whose rows have arrived.
     *
     * @param isKnownClusterSilent whether the cluster that is known by this name has not been heard for a while
     * @param configuredAddresses those that the configuration of this server lists for the name
     */
    public record Sender(String name, boolean isKnownClusterSilent, List<String> configuredAddresses) {}

    private final String ownName;
    private final TreeMap<String, FederatedRegion> rows;

    /** {@code own} replaces its row in {@code stored}. */
    public DirectoryMerge(FederatedRegion own, SortedMap<String, FederatedRegion> stored) {
        ownName = own.name();
        rows = new TreeMap<>(stored);
        rows.put(ownName, own);
    }

    /** A copy whose changes leave this one as it is. */
    public DirectoryMerge copy() {
        return new DirectoryMerge(own(), rows);
    }

    /** The directory after the changes so far. */
    public SortedMap<String, FederatedRegion> rows() {
        return new TreeMap<>(rows);
    }

    /** Records the departure of a region, which need not have a row. */
    public void remove(String name) {
        FederatedRegion row =
                rows.getOrDefault(name, new FederatedRegion(name, Identity.UNKNOWN, Standing.FIRST, 0, List.of()));
        put(row.with(new Standing(row.standing().admission(), true)));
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
        FederatedRegion known = rows.get(sender.name());
        boolean isFirstContact = known == null || known.hasLeft() || own().hasLeft();
        Refusal refusal = mergeSender(sender, claim, cause);
        if (refusal != null) {
            return refusal;
        }
        if (mirror != null && isAboutOwnCluster(mirror) && mirror.standing().overrides(own().standing())) {
            put(own().with(mirror.standing()));
        }
        if (own().hasLeft()) {
            if (cause != Cause.OPERATOR_JOIN) {
                rows.keySet().retainAll(List.of(ownName)); // They would go stale, and mislead the next join.
                return cause == Cause.GOSSIP ? null : Refusal.of(RefusalCode.REGION_LEFT, ownName);
            }
            put(own().with(own().standing().admittedAfter(own().standing())));
        }
        for (FederatedRegion row : theirs.values()) {
            refusal = refusal == null ? mergeThirdRegion(row, isFirstContact) : refusal;
        }
        return refusal;
    }

    private FederatedRegion own() {
        return Objects.requireNonNull(rows.get(ownName));
    }

    /** A restore does not undo a departure. */
    private boolean isAboutOwnCluster(FederatedRegion mirror) {
        return mirror.isSameCluster(own()) || (mirror.hasLeft() && mirror.mayShareLineage(own()));
    }

    private @Nullable Refusal mergeSender(Sender sender, FederatedRegion claim, Cause cause) {
        FederatedRegion known = rows.getOrDefault(claim.name(), claim);
        FederatedRegion admitted = claim.with(claim.standing().admittedAfter(known.standing()));
        boolean isLater = claim.standing().overrides(known.standing());
        if (!known.hasLeft() && !known.isSameCluster(claim)) {
            if (isLater && !claim.hasLeft() && claim.mayShareLineage(known)) {
                put(claim); // Another region has admitted it.
                return null;
            }
            if (!succeeds(claim, known, sender)) {
                return nameTaken(known, claim);
            }
            if (!claim.hasLeft()) {
                put(admitted);
                return null;
            }
        }
        FederatedRegion merged = known.isSameCluster(claim) ? combined(known, claim) : isLater ? claim : known;
        if (!merged.hasLeft() && merged.isSameCluster(claim)) {
            put(merged);
        } else if (cause == Cause.OPERATOR_JOIN || (cause == Cause.CONFIGURED_JOIN && isNewcomer(claim, known))) {
            put(admitted);
        } else {
            return Refusal.of(RefusalCode.REGION_LEFT, claim.name());
        }
        return null;
    }

    private static boolean isNewcomer(FederatedRegion claim, FederatedRegion known) {
        return !claim.hasLeft() && !claim.mayShareLineage(known);
    }

    /**
     * A cluster at most of the known addresses has left the known cluster without a quorum. Otherwise the known cluster
     * must be silent, and the new one restored from it or at one of its addresses.
     */
    private static boolean succeeds(FederatedRegion claim, FederatedRegion known, Sender sender) {
        List<String> addresses = addressesOf(claim);
        long takenCount =
                addressesOf(known).stream().filter(addresses::contains).count();
        boolean isRelated = takenCount > 0
                || claim.mayShareLineage(known)
                || sender.configuredAddresses().stream().anyMatch(addresses::contains);
        return 2 * takenCount > known.servers().size() || (sender.isKnownClusterSilent() && isRelated);
    }

    /** At the first contact two federations meet, whose standings for a name have nothing to do with each other. */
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
