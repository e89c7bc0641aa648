package dev.steppe.sim.region;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.Namespaces;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.replication.Authority;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/** The operators of a {@link ReplicationRun}. Each description is a number that grows with every write. */
final class ReplicationOperator {
    /** A global management token that nobody deletes. */
    static final String ADMIN = new UUID(1, 0).toString();

    /** A namespace that each follower has before it federates. */
    static final String OWN_NAMESPACE = "name-0";

    private static final String LOCAL_ADMIN = new UUID(2, 0).toString();
    private static final long ANY = Command.ANY_INDEX;

    private final RegionWorld world;
    private final ReplicationChecker checker;
    private final SimRegion source;
    private long writeCount;

    enum Verb {
        PUT_POLICY,
        DELETE_POLICY,
        PUT_ROLE,
        DELETE_ROLE,
        CREATE_TOKEN,
        CREATE_TOKENS,
        DELETE_TOKEN,
        PUT_QUOTA,
        DELETE_QUOTA,
        PUT_NAMESPACE,
        DELETE_NAMESPACE,
        PUT_POOL,
        DELETE_POOL,
        // The others happen in a follower.
        REVOKE,
        REVOKE_WITH_LOCAL_TOKEN,
        CREATE_LOCAL_TOKEN,
        CHANGE_COPY,
        USE_NAMESPACE,
        RESUME;

        boolean isOfFollower() {
            return compareTo(REVOKE) >= 0;
        }
    }

    ReplicationOperator(RegionWorld world, ReplicationChecker checker) {
        this.world = world;
        this.checker = checker;
        source = world.regions().get(0);
    }

    /** What the regions have before one of them is authoritative. */
    void prepare() {
        write(source, token(ADMIN, AclToken.Spec.management("admin").global()));
        for (SimRegion region : world.regions().subList(1, world.regions().size())) {
            write(region, namespace(OWN_NAMESPACE), token(LOCAL_ADMIN, AclToken.Spec.management("local")));
        }
    }

    /** Does nothing in a region of the wrong kind. */
    void act(SimRegion region, Verb verb, String name) {
        if (verb.isOfFollower() == region.name().equals(source.name())) {
            return;
        }
        world.tell(region.name(), verb + " " + name);
        switch (verb) {
            case PUT_POLICY, CHANGE_COPY -> write(region, policy(name));
            case DELETE_POLICY -> delete("policy " + name, AclTables.POLICIES.delete(name, ANY));
            case PUT_ROLE -> write(region, AclTables.ROLES.put(roleId(name), role(name), ANY));
            case DELETE_ROLE -> delete("role " + roleId(name), AclTables.ROLES.delete(roleId(name), ANY));
            case CREATE_TOKEN -> write(region, newToken(true));
            case CREATE_TOKENS -> write(region, newToken(true), newToken(true), newToken(false));
            case DELETE_TOKEN, REVOKE -> deleteToken(region, ADMIN);
            case REVOKE_WITH_LOCAL_TOKEN -> deleteToken(region, LOCAL_ADMIN);
            case CREATE_LOCAL_TOKEN -> write(region, newToken(false));
            case PUT_QUOTA -> write(region, Quota.TABLE.put(name, quota(), ANY));
            case DELETE_QUOTA -> write(region, Quota.TABLE.delete(name, ANY));
            case PUT_NAMESPACE ->
                write(
                        region,
                        namespace(name),
                        Quota.TABLE.stored(region.view(), name) == null
                                ? Quota.ASSIGNMENTS.delete(name, ANY)
                                : Quota.ASSIGNMENTS.put(name, name, ANY));
            case DELETE_NAMESPACE ->
                write(region, Namespace.TABLE.delete(name, ANY), Quota.ASSIGNMENTS.delete(name, ANY));
            case PUT_POOL -> propose(region, new Command.PutNodePool(new NodePool(name, next(), null, null)));
            case DELETE_POOL -> propose(region, new Command.DropNodePool(name));
            case USE_NAMESPACE -> useNamespace(region, name);
            case RESUME -> resume(region);
        }
    }

    /** Removes what may keep a region from converging: a divergence, and the uses of namespaces. */
    void settle(SimRegion region) {
        resume(region);
        Tables.VARIABLES.keys(region.view()).forEach(key -> write(region, Tables.VARIABLES.delete(key, ANY)));
    }

    /** An earlier use would give the region a namespace of its own. */
    private static void useNamespace(SimRegion region, String name) {
        if (Namespaces.areDeclared(region.view())) {
            write(region, Tables.VARIABLES.put(new NamespacedName(name, "v"), Opaque.of("1"), ANY));
        }
    }

    private void resume(SimRegion region) {
        Write resumption = authority(region).resumption(region.view());
        if (resumption != null) {
            checker.onResume(region);
            write(region, resumption);
        }
    }

    private void deleteToken(SimRegion region, String revokerId) {
        List<String> accessorIds = ReplicationChecker.tokens(region.view(), true).stream()
                .filter(accessorId -> !accessorId.equals(ADMIN))
                .toList();
        if (!accessorIds.isEmpty()) {
            String accessorId = accessorIds.get(world.course().draw("token", accessorIds.size()));
            if (revokerId.equals(ADMIN)) {
                checker.onDeletionByAdmin(accessorId);
            }
            propose(
                    region,
                    new Command.WriteKeyValues(authority(region).tokenDeletion(region.view(), accessorId, revokerId)));
        }
    }

    private void delete(String key, Write deletion) {
        checker.onDeletion(key);
        propose(
                source,
                new Command.WriteKeyValues(authority(source).aclChange(source.view(), deletion, world.nowMs())));
    }

    private Authority authority(SimRegion region) {
        return new Authority(region.name(), source.name());
    }

    private String next() {
        return Long.toString(++writeCount);
    }

    private Write policy(String name) {
        return AclTables.POLICIES.put(name, new AclPolicy(name, next(), "", List.of()), ANY);
    }

    private static String roleId(String name) {
        return new UUID(4, name.hashCode()).toString();
    }

    private AclRole role(String name) {
        return new AclRole(roleId(name), name, next(), List.of("name-0"));
    }

    private Write namespace(String name) {
        Namespace.AllowList all = Namespace.AllowList.ALL;
        return Namespace.TABLE.put(name, new Namespace(next(), all, all, new TreeMap<>()), ANY);
    }

    /** With a limit for the first follower, and none for the second. */
    private Quota quota() {
        TreeMap<String, QuotaLimit> others = new TreeMap<>();
        others.put(world.regions().get(1).name(), QuotaLimit.of(200, 200));
        return new Quota(next(), QuotaLimit.of(100, 100), others);
    }

    private Write newToken(boolean isGlobal) {
        AclToken.Spec spec = AclToken.Spec.client("", "name-0");
        return token(new UUID(3, ++writeCount).toString(), isGlobal ? spec.global() : spec);
    }

    private static Write token(String accessorId, AclToken.Spec spec) {
        return AclTables.TOKENS.put(accessorId, new AclToken(accessorId, Secrets.hash(accessorId), spec, 0, 0), 0);
    }

    private static void write(SimRegion region, Write... writes) {
        propose(region, new Command.WriteKeyValues(List.of(writes)));
    }

    private static void propose(SimRegion region, Command command) {
        region.request(new GatewayMessage.Propose(1, command), false, response -> {});
    }
}
