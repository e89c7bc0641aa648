package dev.steppe.agent.routes.acl;

import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.object.ApiAclToken;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region.Attempt;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.OneTimeToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The ways to a secret without a management token: bootstrap and one-time tokens. There are no auth methods. */
public final class AclLoginRoutes {
    private final @Nullable Path resetFile;
    private final LongSupplier wallClock;

    public AclLoginRoutes(AclConfig config, LongSupplier wallClock) {
        this.resetFile = config.resetFile();
        this.wallClock = wallClock;
    }

    public List<Route> routes() {
        return List.of(
                Route.write(
                                "PUT",
                                "/v1/acl/bootstrap",
                                "creates the first management token",
                                ApiAclToken.class,
                                this::bootstrap)
                        .needs(Rule.ANYONE)
                        .reading(Field.text("BootstrapSecret")),
                Route.write(
                                "PUT",
                                "/v1/acl/token/onetime",
                                "creates a one-time token for the token of the request",
                                ApiAclToken.OneTimeCreated.class,
                                this::createOneTime)
                        .needs(Rule.FILTERED),
                Route.write(
                                "PUT",
                                "/v1/acl/token/onetime/exchange",
                                "exchanges a one-time token for its token",
                                ApiAclToken.Exchanged.class,
                                this::exchange)
                        .needs(Rule.ANYONE)
                        .reading(Field.text("OneTimeSecretID")),
                Route.read(
                                "/v1/acl/auth-methods",
                                "lists auth methods: there are none",
                                Object[].class,
                                (call, state) ->
                                        none(state, AclRequests.rights(call).status() != Rights.Status.UNKNOWN))
                        .needs(Rule.ANYONE),
                Route.read(
                                "/v1/acl/binding-rules",
                                "lists binding rules: there are none",
                                Object[].class,
                                (call, state) ->
                                        none(state, AclRequests.rights(call).isManagement()))
                        .needs(Rule.MANAGEMENT));
    }

    private static Found none(RegionState state, boolean isAllowed) {
        Call.require(isAllowed);
        return Found.of(state, () -> ApiJson.tree(List.of()), Table.KEY_VALUES);
    }

    /** A region that follows another one never bootstraps, except by a reset, which yields a local token. */
    private CompletionStage<Written> bootstrap(Call call) {
        AclRequests.requireEnabled(call);
        RegionAccess access = call.region().access();
        boolean isFollower = access.authority().isElsewhere();
        if (isFollower && resetIndex(access.view()) == 0) {
            throw ReplicationRoutes.servedByAuthority(call);
        }
        AclToken.Spec spec = AclToken.Spec.management("Bootstrap Token");
        String given =
                call.body().bytes().length == 0 ? "" : new Description(call.secretJson()).text("BootstrapSecret");
        String secret = given.isEmpty() ? UUID.randomUUID().toString() : given;
        AclRequests.check(Secrets.isUuid(secret) ? "" : "invalid acl token");
        AclToken token = new AclToken(
                UUID.randomUUID().toString(),
                Secrets.hash(secret),
                isFollower ? spec : spec.global(),
                wallClock.getAsLong(),
                0);
        return AclRequests.write(call, view -> {
                    KeyValue done = AclTables.BOOTSTRAP.stored(view, "");
                    long resetIndex = resetIndex(view);
                    AclRequests.check(
                            (resetIndex == 0 && !isFollower) || isReset(resetIndex)
                                    ? ""
                                    : "ACL bootstrap already done (reset index: " + resetIndex + ")");
                    return List.of(
                            AclTables.BOOTSTRAP.put("", token.accessorId(), done == null ? 0 : resetIndex),
                            AclTables.TOKENS.put(token.accessorId(), token, 0));
                })
                .thenApply(commit -> AclTokenRoutes.written(commit, token.accessorId(), secret));
    }

    /** 0 before the bootstrap. Tokens that no bootstrap has made here, such as copies, end it as well. */
    private static long resetIndex(StateView view) {
        KeyValue done = AclTables.BOOTSTRAP.stored(view, "");
        if (done != null) {
            return done.modifyIndex();
        }
        List<KeyValue> first = view.keyValues(AclTables.TOKENS.prefix(), "", 1);
        return first.isEmpty() ? 0 : first.get(0).createIndex();
    }

    private boolean isReset(long resetIndex) {
        try {
            return resetFile != null && Files.readString(resetFile).strip().equals(Long.toString(resetIndex));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Replaces the token's earlier one-time token, so that no token can fill the table. */
    private CompletionStage<Written> createOneTime(Call call) {
        AclToken own = AclRequests.rights(call).token();
        if (own == null) {
            throw Call.denied();
        }
        String oneTimeSecret = UUID.randomUUID().toString();
        OneTimeToken oneTime = new OneTimeToken(
                own.accessorId(),
                Secrets.seal(call.caller().secret(), oneTimeSecret),
                wallClock.getAsLong() + OneTimeToken.TTL_MS);
        return AclRequests.write(call, view -> {
                    List<Write> writes = new ArrayList<>();
                    writes.add(AclTables.ONE_TIME_TOKENS.put(Secrets.hash(oneTimeSecret), oneTime, 0));
                    AclRequests.rows(AclTables.ONE_TIME_TOKENS, view, "")
                            .filter(row -> row.value().accessorId().equals(own.accessorId()))
                            .forEach(row -> writes.add(AclTables.ONE_TIME_TOKENS.delete(row.key(), Command.ANY_INDEX)));
                    return writes;
                })
                .thenApply(commit -> {
                    long index = commit.index();
                    String expiresAt =
                            Instant.ofEpochMilli(oneTime.expirationTimeMs()).toString();
                    ApiAclToken.OneTime created =
                            new ApiAclToken.OneTime(oneTimeSecret, own.accessorId(), expiresAt, index, index);
                    return new Written(index, ApiJson.tree(new ApiAclToken.OneTimeCreated(index, created)));
                });
    }

    /**
     * Exchanges a one-time token for its secret. If requests race, only the one that deletes the row gets the secret.
     */
    private CompletionStage<Written> exchange(Call call) {
        AclRequests.requireEnabled(call);
        String oneTimeSecret = new Description(call.secretJson()).text("OneTimeSecretID");
        return call.region().newestState().thenCompose(state -> {
            Row<String, OneTimeToken> row = AclTables.ONE_TIME_TOKENS.get(state.view(), Secrets.hash(oneTimeSecret));
            if (row == null || row.value().expirationTimeMs() <= wallClock.getAsLong()) {
                throw Call.denied();
            }
            return call.region()
                    .write(AclTables.ONE_TIME_TOKENS.delete(row.key(), row.modifyIndex()))
                    .thenApply(attempt ->
                            exchanged(attempt, Secrets.unseal(row.value().sealedSecret(), oneTimeSecret)));
        });
    }

    private Written exchanged(Attempt attempt, String secret) {
        StateView view = attempt.state().view();
        Rights rights = AclTables.rightsOfHash(view, Secrets.hash(secret)).at(wallClock.getAsLong());
        Call.require(attempt.isWritten() && rights.status() == Rights.Status.VALID);
        Row<String, AclToken> row = Objects.requireNonNull(AclTables.TOKENS.get(
                view, Objects.requireNonNull(rights.token()).accessorId()));
        return new Written(
                attempt.index(),
                ApiJson.tree(new ApiAclToken.Exchanged(attempt.index(), ApiAclToken.of(row, view, secret))));
    }
}
