package dev.steppe.agent.routes.acl;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAclToken;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region.Attempt;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.replication.Authority;
import dev.steppe.replication.ReplicatedKind;
import dev.steppe.state.StateView;
import dev.steppe.text.DurationText;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Routes of ACL tokens. A secret is known only when it is made, and when the request itself carries it. */
public final class AclTokenRoutes {
    private static final String TOKEN = "/v1/acl/token/{accessor}";
    private static final List<Field> FIELDS = List.of(
            Field.text("AccessorID"),
            Field.text("SecretID"),
            Field.text("Name"),
            Field.text("Type"),
            Field.flag("Global"),
            Field.list("Policies"),
            Field.list("Roles", Field.text("ID"), Field.text("Name")),
            Field.any("ExpirationTTL"),
            Field.text("ExpirationTime"),
            Field.computed("Hash"),
            Field.computed("CreateTime"),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"));

    private final AclConfig config;
    private final LongSupplier wallClock;
    private final RevocationCheck revocations;

    public AclTokenRoutes(AclConfig config, LongSupplier wallClock, RevocationCheck revocations) {
        this.revocations = revocations;
        this.config = config;
        this.wallClock = wallClock;
    }

    public List<Route> routes() {
        return List.of(
                Route.read("/v1/acl/tokens", "lists ACL tokens", ApiAclToken.Stub[].class, AclTokenRoutes::list)
                        .needs(Rule.MANAGEMENT)
                        .with(AclRequests.LISTING)
                        .with("global"),
                Route.read(
                                "/v1/acl/token/self",
                                "shows the token of the request",
                                ApiAclToken.class,
                                AclTokenRoutes::showOwn)
                        .needs(Rule.ANYONE),
                Route.read(
                                TOKEN,
                                "shows an ACL token",
                                ApiAclToken.class,
                                (call, state) -> show(call, state, call.path("accessor")))
                        .needs(Rule.FILTERED),
                Route.write("PUT", "/v1/acl/token", "creates an ACL token", ApiAclToken.class, this::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write("PUT", TOKEN, "changes an ACL token", ApiAclToken.class, this::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write("DELETE", TOKEN, "deletes an ACL token", void.class, this::delete)
                        .needs(Rule.MANAGEMENT));
    }

    private static Found list(Call call, RegionState state) {
        AclRequests.requireEnabled(call);
        boolean showsLocal = !call.query().flag("global");
        Listing<Row<String, AclToken>> listing = Listing.of(
                ApiAclToken.Stub.class,
                row -> Listing.place(row.createIndex()) + "." + row.key(),
                row -> ApiJson.tree(ApiAclToken.Stub.of(row, state.view())));
        return Found.list(
                state,
                () -> listing.write(
                        AclRequests.rows(
                                        AclTables.TOKENS,
                                        state.view(),
                                        call.query().text("prefix"))
                                .filter(row -> showsLocal || row.value().spec().isGlobal())
                                .sorted(Comparator.comparingLong(Row::createIndex)),
                        call.query()),
                Table.KEY_VALUES);
    }

    private static Found showOwn(Call call, RegionState state) {
        Rights rights = AclRequests.rights(call);
        Call.require(rights.status() != Rights.Status.UNKNOWN);
        if (rights.status() == Rights.Status.EXPIRED) {
            throw new RequestRefused(ERROR, "ACL token expired");
        }
        if (rights.workload() != null) {
            return Found.nothing(state, Table.KEY_VALUES, "ACL token not found");
        }
        AclToken own = rights.token();
        return own == null
                ? Found.of(state, () -> ApiJson.tree(ApiAclToken.ANONYMOUS), Table.KEY_VALUES)
                : show(call, state, own.accessorId());
    }

    private static Found show(Call call, RegionState state, String accessorId) {
        Call.require(AclRequests.rights(call).isManagement() || isOwn(call, accessorId));
        Row<String, AclToken> row = AclTables.TOKENS.get(state.view(), accessorId);
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, "ACL token not found")
                : Found.ofKey(
                        AclTables.TOKENS.storedKey(accessorId),
                        row.modifyIndex(),
                        () -> ApiJson.tree(ApiAclToken.of(row, state.view(), knownSecret(call, accessorId))));
    }

    private static boolean isOwn(Call call, String accessorId) {
        AclToken own = call.rights().token();
        return own != null && own.accessorId().equals(accessorId);
    }

    private static String knownSecret(Call call, String accessorId) {
        return isOwn(call, accessorId) ? call.caller().secret() : "";
    }

    private CompletionStage<Written> put(Call call) {
        AclRequests.requireEnabled(call);
        Description body = new Description(call.secretJson());
        String accessorId = body.text("AccessorID");
        String inPath = call.path("accessor");
        AclRequests.check(
                inPath.isEmpty() || inPath.equals(accessorId) ? "" : "ACL token accessor does not match request path");
        if (!accessorId.isEmpty() || body.json().path("Global").asBoolean()) {
            ReplicationRoutes.requireWritableHere(call, ReplicatedKind.TOKEN, accessorId);
        }
        return accessorId.isEmpty() ? create(call, body) : update(call, body, accessorId);
    }

    private CompletionStage<Written> create(Call call, Description body) {
        AclRequests.check(body.text("SecretID").isEmpty() ? "" : "SecretID is set, but the server chooses the secret");
        String accessorId = UUID.randomUUID().toString();
        String secret = UUID.randomUUID().toString();
        long nowMs = wallClock.getAsLong();
        long expirationTimeMs = expirationTimeMs(body, nowMs);
        AclRequests.check("token", expirationTimeMs == 0 ? "" : ttlViolation(expirationTimeMs - nowMs));
        return AclRequests.write(
                        call,
                        view -> List.of(put(
                                new AclToken(
                                        accessorId, Secrets.hash(secret), spec(body, view), nowMs, expirationTimeMs),
                                view)))
                .thenApply(commit -> written(commit, accessorId, secret));
    }

    /** Keeps an expiry or a secret that the request leaves out. Apply refuses a change of either. */
    private CompletionStage<Written> update(Call call, Description body, String accessorId) {
        return AclRequests.write(call, view -> {
                    Row<String, AclToken> row = AclTables.TOKENS.get(view, accessorId);
                    if (row == null) {
                        throw Description.refusal("cannot find token " + accessorId);
                    }
                    AclToken before = row.value();
                    String secret = body.text("SecretID");
                    long expirationTimeMs = expirationTimeMs(body, before.createTimeMs());
                    AclToken token = new AclToken(
                            accessorId,
                            secret.isEmpty() ? before.secretHash() : Secrets.hash(secret),
                            spec(body, view),
                            before.createTimeMs(),
                            expirationTimeMs == 0 ? before.expirationTimeMs() : expirationTimeMs);
                    return call.region().access().authority().aclChange(view, put(token, view), wallClock.getAsLong());
                })
                .thenCompose(commit -> revocations.ofChange(call, ReplicatedKind.TOKEN, accessorId, commit))
                .thenApply(commit -> written(
                        commit,
                        accessorId,
                        body.text("SecretID").isEmpty() ? knownSecret(call, accessorId) : body.text("SecretID")));
    }

    private static Write put(AclToken token, StateView view) {
        AclRequests.check("token", token.violation());
        return AclTables.TOKENS.stored(view, token.accessorId()) == null
                ? AclTables.TOKENS.put(token.accessorId(), token, 0)
                : AclTables.TOKENS.replace(view, token.accessorId(), token);
    }

    /** The response to a write of a token. */
    static Written written(AclRequests.Commit commit, String accessorId, String secret) {
        Row<String, AclToken> row = commit.row(AclTables.TOKENS, accessorId);
        return new Written(commit.index(), ApiJson.tree(ApiAclToken.of(row, commit.before(), secret)));
    }

    private static AclToken.Spec spec(Description body, StateView view) {
        String type = body.text("Type");
        AclRequests.check(
                "token",
                List.of("client", "management").contains(type) ? "" : "token type must be client or management");
        List<String> roleIds = body.json()
                .path("Roles")
                .valueStream()
                .map(link -> roleId(new Description(link), view))
                .distinct()
                .toList();
        AclToken.Spec spec = new AclToken.Spec(
                body.text("Name"),
                type.equals("management"),
                body.json().path("Global").asBoolean(),
                body.texts("Policies"),
                roleIds);
        AclRequests.check(AclTables.missingRole(view, spec));
        return spec;
    }

    private static String roleId(Description link, StateView view) {
        if (!link.text("ID").isEmpty()) {
            return link.text("ID");
        }
        Row<String, AclRole> row = AclRoleRoutes.named(view, link.text("Name"));
        if (row == null) {
            throw Description.refusal("cannot find role " + link.text("Name"));
        }
        return row.key();
    }

    /** 0 if the request has no expiry. */
    private static long expirationTimeMs(Description body, long createTimeMs) {
        JsonNode ttl = body.json().path("ExpirationTTL");
        long ttlNanos = ttl.isIntegralNumber() && ttl.canConvertToLong()
                ? ttl.longValue()
                : body.text("ExpirationTTL").isEmpty() ? 0 : DurationText.nanosOf(ttl.textValue());
        AclRequests.check("token", ttlNanos < 0 ? "ExpirationTTL must be a duration such as 8h" : "");
        if (ttlNanos > 0) {
            return createTimeMs + TimeUnit.NANOSECONDS.toMillis(ttlNanos);
        }
        try {
            String time = body.text("ExpirationTime");
            // A time up to 1970 must not read as "never".
            return time.isEmpty() || time.equals(ApiAclToken.NO_TIME)
                    ? 0
                    : Math.max(1, OffsetDateTime.parse(time).toInstant().toEpochMilli());
        } catch (DateTimeException | ArithmeticException malformed) {
            throw Description.refusal("ExpirationTime must be a time such as 2030-01-31T12:00:00Z");
        }
    }

    private String ttlViolation(long ttlMs) {
        if (ttlMs < 0) {
            return "expiration time cannot be before create time";
        }
        String bound = ttlMs < config.tokenMinTtlMs()
                ? "less than " + DurationText.ofMillis(config.tokenMinTtlMs())
                : ttlMs > config.tokenMaxTtlMs() ? "more than " + DurationText.ofMillis(config.tokenMaxTtlMs()) : "";
        return bound.isEmpty()
                ? ""
                : "expiration time cannot be " + bound + " in the future (was " + DurationText.ofMillis(ttlMs) + ")";
    }

    private CompletionStage<Written> delete(Call call) {
        AclRequests.requireEnabled(call);
        String accessorId = call.path("accessor");
        Authority authority = call.region().access().authority();
        StateView known = call.region().access().view();
        if (AclTables.TOKENS.stored(known, accessorId) == null) {
            ReplicationRoutes.requireWritableHere(call, ReplicatedKind.TOKEN, accessorId);
        } else if (authority.mayHaveCopied(known, accessorId)) {
            return revocations.ofCopy(call, accessorId, () -> revoke(call, accessorId));
        }
        return revocations
                .isKeptElsewhere(call, ReplicatedKind.TOKEN, accessorId)
                .thenCompose(isKept -> delete(call, accessorId, isKept))
                .thenCompose(commit -> isWorthlessElsewhere(commit.before(), accessorId)
                        ? CompletableFuture.completedFuture(new Written(commit.index(), null))
                        : revocations.confirmed(call, ReplicatedKind.TOKEN, accessorId, commit.index()));
    }

    /** Completes with the index of a state without the copy, which the authoritative region may have deleted first. */
    private static CompletionStage<Long> revoke(Call call, String accessorId) {
        return call.region().newestState().thenCompose(state -> {
            if (AclTables.TOKENS.stored(state.view(), accessorId) == null) {
                return CompletableFuture.completedFuture(state.view().index());
            }
            // A condition fails only if another request has revoked the token meanwhile.
            return call.region()
                    .write(deletion(call, state.view(), accessorId).toArray(Write[]::new))
                    .thenApply(Attempt::index);
        });
    }

    private static List<Write> deletion(Call call, StateView view, String accessorId) {
        String revokerId = Objects.requireNonNull(call.rights().token()).accessorId();
        return call.region().access().authority().tokenDeletion(view, accessorId, revokerId);
    }

    private static CompletionStage<AclRequests.Commit> delete(Call call, String accessorId, boolean mayBeAbsent) {
        return AclRequests.write(call, view -> {
            AclRequests.check(
                    AclTables.TOKENS.stored(view, accessorId) == null && !mayBeAbsent
                            ? "Cannot delete nonexistent tokens: " + accessorId
                            : "");
            return deletion(call, view, accessorId);
        });
    }

    /** Whether the token is local, or has expired. */
    private boolean isWorthlessElsewhere(StateView view, String accessorId) {
        KeyValue row = AclTables.TOKENS.stored(view, accessorId);
        return row != null
                && (ReplicatedKind.TOKEN.read(view, "", accessorId).isEmpty()
                        || AclTables.isExpired(row, wallClock.getAsLong()));
    }
}
