package dev.steppe.sim.region;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.ReplicationStatus.Phase;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules of replication, checked after every entry. The first region is authoritative.
 *
 * <ul>
 *   <li>A1: a token that was revoked in a region, or whose deletion has reached it, never returns there.
 *   <li>A2: a copy vanishes only if it was deleted, or after the region's operator has accepted a restore.
 *   <li>A3: a copy is only ever replaced by a later write of the authoritative region, with the same exception.
 *   <li>A4: a region keeps its own namespaces and its local tokens, and gets no local token of another region.
 *   <li>A5: the authoritative region deletes a token only at the request of a global management token.
 *   <li>A6: no region diverges unless the authoritative region was restored.
 *   <li>A7: at rest the regions are equal, but for what a region has of its own or has revoked for itself.
 *   <li>A8: at rest no region has what was deleted since the last restore, even if nobody has resumed it.
 * </ul>
 */
final class ReplicationChecker {
    private static final String TOKEN = "token ";
    private static final String OWN = "namespace " + ReplicationOperator.OWN_NAMESPACE;

    private final RegionWorld world;
    private final SimRegion source;
    /** Every object and version that the authoritative region has had, as {@code KEY=VERSION}. */
    private final Set<String> written = new TreeSet<>();

    private final Set<String> deleted = new TreeSet<>();
    private final Set<String> deletedByAdmin = new TreeSet<>();
    private final Set<String> localTokensOfSource = new TreeSet<>();
    private final Map<String, Follower> followers = new TreeMap<>();
    private boolean isRestored;
    private long restoredMs;

    /** What has happened in a region that is not authoritative. */
    private static final class Follower {
        private final Set<String> goneForGood = new TreeSet<>();
        private final Set<String> revokedByAdmin = new TreeSet<>();
        private boolean isResumed;
    }

    ReplicationChecker(RegionWorld world) {
        this.world = world;
        source = world.regions().get(0);
    }

    /** The accessors of the global or of the local tokens. */
    static List<String> tokens(StateView view, boolean isGlobal) {
        return AclTables.TOKENS.keys(view).stream()
                .filter(key -> Objects.requireNonNull(AclTables.TOKENS.get(view, key))
                                .value()
                                .spec()
                                .isGlobal()
                        == isGlobal)
                .toList();
    }

    /** The version of each object, by kind and name. */
    private static SortedMap<String, Long> versions(StateView view) {
        SortedMap<String, Long> versions = new TreeMap<>();
        AclTables.existing(AclTables.POLICIES, view, AclTables.POLICIES.keys(view))
                .forEach(policy -> versions.put("policy " + policy.name(), Long.valueOf(policy.description())));
        AclTables.existing(AclTables.ROLES, view, AclTables.ROLES.keys(view))
                .forEach(role -> versions.put("role " + role.id(), Long.valueOf(role.description())));
        for (String name : Quota.TABLE.keys(view)) {
            Quota quota = Objects.requireNonNull(Quota.TABLE.get(view, name)).value();
            versions.put("quota " + name, Long.valueOf(quota.description()));
        }
        for (String name : Namespace.TABLE.keys(view)) {
            Namespace namespace = Namespace.TABLE.valueOr(view, name, Namespace.UNRESTRICTED);
            versions.put("namespace " + name, Long.valueOf(namespace.description()));
        }
        view.pools().forEach(pool -> versions.put("pool " + pool.name(), Long.valueOf(pool.description())));
        AclTables.TOKENS.keys(view).forEach(accessorId -> versions.put(TOKEN + accessorId, 0L));
        return versions;
    }

    private Follower follower(SimRegion region) {
        return followers.computeIfAbsent(region.name(), _ -> new Follower());
    }

    void onRestore() {
        isRestored = true;
        restoredMs = world.nowMs();
    }

    /** A policy or role may be deleted although only a diverged region has it. */
    void onDeletion(String key) {
        deleted.add(key);
    }

    void onResume(SimRegion region) {
        world.met(RegionMark.REPLICATION_RESUMED);
        follower(region).isResumed = true;
    }

    void onDeletionByAdmin(String accessorId) {
        deletedByAdmin.add(TOKEN + accessorId);
    }

    void check(SimRegion region, StateView before, StateView after) {
        SortedMap<String, Long> former = versions(before);
        SortedMap<String, Long> present = versions(after);
        for (String key : former.keySet()) {
            if (!present.containsKey(key)) {
                onVanished(region, key, before, after);
            }
        }
        present.forEach((key, version) -> {
            if (!version.equals(former.get(key))) {
                onWritten(region, key, former.getOrDefault(key, -1L), version, after);
            }
        });
        if (ReplicationStatus.in(after).phase() == Phase.DIVERGED) {
            require(isRestored, "A6", region, "has diverged without a restore");
        }
    }

    private void onVanished(SimRegion region, String key, StateView before, StateView after) {
        if (region == source) {
            deleted.add(key);
            require(!key.startsWith(TOKEN) || deletedByAdmin.contains(key), "A5", region, "has deleted " + key);
            return;
        }
        Follower follower = follower(region);
        require(!key.equals(OWN) && !isLocalToken(before, key), "A4", region, "has lost its own " + key);
        String revokerId = key.startsWith(TOKEN)
                ? ReplicationStatus.REVOCATIONS.valueOr(after, key.substring(TOKEN.length()), "")
                : "";
        boolean isRevoked = !revokerId.isEmpty();
        require(isRevoked || deleted.contains(key) || follower.isResumed, "A2", region, "has lost " + key);
        if (isRevoked || (key.startsWith(TOKEN) && !follower.isResumed)) {
            follower.goneForGood.add(key);
        }
        if (revokerId.equals(ReplicationOperator.ADMIN)) {
            follower.revokedByAdmin.add(key);
            world.met(source.isDown() ? RegionMark.REVOKED_WITHOUT_AUTHORITY : RegionMark.TOKEN_REVOKED);
        }
    }

    private void onWritten(SimRegion region, String key, long formerVersion, long version, StateView after) {
        if (region == source) {
            written.add(key + "=" + version);
            if (isLocalToken(after, key)) {
                localTokensOfSource.add(key);
            }
            return;
        }
        Follower follower = follower(region);
        require(!follower.goneForGood.contains(key), "A1", region, "has " + key + " again");
        require(!localTokensOfSource.contains(key), "A4", region, "has the local " + key + " of another region");
        if (key.equals(OWN)) {
            require(formerVersion < 0, "A4", region, "has lost its own " + key);
        } else if (!isLocalToken(after, key)) {
            boolean isInOrder = version > formerVersion || follower.isResumed;
            require(isInOrder && written.contains(key + "=" + version), "A3", region, "has " + key + " at " + version);
        }
    }

    private static boolean isLocalToken(StateView view, String key) {
        return key.startsWith(TOKEN)
                && !Objects.requireNonNull(AclTables.TOKENS.get(view, key.substring(TOKEN.length())))
                        .value()
                        .spec()
                        .isGlobal();
    }

    private void require(boolean holds, String rule, SimRegion region, String violation) {
        if (!holds) {
            world.violate(rule, region.name() + " " + violation);
        }
    }

    /** The first deletion that has not arrived in a region; empty if there is none. */
    String missingDeletion() {
        SortedMap<String, Long> ofSource = versions(source.view());
        for (String withdrawn : ReplicationStatus.WITHDRAWALS.keys(source.view())) {
            String key = withdrawn.replace('/', ' ');
            boolean isDue = key.startsWith(TOKEN)
                    || ReplicationStatus.WITHDRAWALS.valueOr(source.view(), withdrawn, 0L) > restoredMs;
            for (SimRegion region : world.regions()) {
                if (isDue
                        && !ofSource.containsKey(key)
                        && versions(region.view()).containsKey(key)) {
                    return region.name() + " still has " + key;
                }
            }
        }
        return "";
    }

    /** The first thing in which a region does not follow the authoritative one; empty if there is none. */
    String difference() {
        for (SimRegion region : world.regions().subList(1, world.regions().size())) {
            String difference = difference(region);
            if (!difference.isEmpty()) {
                return region.name() + " " + difference;
            }
        }
        return "";
    }

    private String difference(SimRegion region) {
        StateView view = region.view();
        SortedMap<String, Long> wanted = replicated(source.view());
        SortedMap<String, Long> present = replicated(view);
        if (wanted.containsKey(TOKEN + ReplicationOperator.ADMIN)) {
            for (String key : follower(region).revokedByAdmin) {
                if (wanted.containsKey(key)) {
                    return "has revoked " + key + ", which " + source.name() + " still has";
                }
            }
        }
        AclTables.TOMBSTONES.keys(view).forEach(accessorId -> wanted.remove(TOKEN + accessorId));
        if (!wanted.equals(present)) {
            return "has " + present + " instead of " + wanted;
        }
        QuotaLimit limit = region.position() == 1 ? QuotaLimit.of(200, 200) : QuotaLimit.NONE;
        for (String name : Quota.TABLE.keys(view)) {
            if (!Quota.limitOf(view, name).equals(limit)) {
                return "enforces the limit of another region in quota " + name;
            }
        }
        for (String name : Namespace.TABLE.keys(view)) {
            if (!name.equals(ReplicationOperator.OWN_NAMESPACE)
                    && !Objects.equals(view.quotaOf(name), source.view().quotaOf(name))) {
                return "gives namespace " + name + " another quota";
            }
        }
        return "";
    }

    private static SortedMap<String, Long> replicated(StateView view) {
        SortedMap<String, Long> versions = versions(view);
        versions.keySet().removeIf(key -> key.equals(OWN) || isLocalToken(view, key));
        return versions;
    }
}
