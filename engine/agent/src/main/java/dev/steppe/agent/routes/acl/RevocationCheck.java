package dev.steppe.agent.routes.acl;

import static dev.steppe.agent.http.HttpStatus.BAD_GATEWAY;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.GATEWAY_TIMEOUT;
import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routes.acl.AclRequests.Commit;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.fsm.TokenRules;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.replication.Authority;
import dev.steppe.replication.ReplicatedKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets the deletion or narrowing of a replicated policy, role or token succeed only once every region has carried it
 * out. Nomad's command shows nothing of a successful response, so anything less is an error that says what was done.
 * Thread-safe.
 */
public final class RevocationCheck {
    /** How long the authoritative region waits for the others; enough for an election there. */
    private static final long CONFIRMATION_MS = 10_000;

    /** The same for a region that has been silent, and may just have returned. */
    private static final long RETURN_MS = 2_000;

    /** How long a region waits for the authoritative one before it revokes its copy by itself. */
    private static final long HEAD_START_MS = 1_000;

    /** Part of the protocol: regions of released builds mark that refusal only by these words, and look for them. */
    private static final String NOT_CONFIRMED = " is deleted in region ";

    private static final String ADVICE =
            ": see steppe acl replication status, and remove a region that is lost with steppe server force-leave";

    private final StatePoller poller;

    public RevocationCheck(StatePoller poller) {
        this.poller = poller;
    }

    /** The response to the deletion in entry {@code index}, which may have been made in the authoritative region. */
    CompletionStage<Written> confirmed(Call call, ReplicatedKind kind, String name, long index) {
        return regionsBehind(call, kind.keyOf(name)).thenApply(behind -> {
            if (!behind.isEmpty()) {
                throw new RequestRefused(
                        ERROR,
                        "the " + kind.word() + NOT_CONFIRMED + call.region().name() + ", but may still be valid in "
                                + String.join(", ", behind) + "; a region deletes it once it replicates again"
                                + ADVICE);
            }
            return new Written(index, null);
        });
    }

    /** Completes with the {@code commit} of a change: at once, unless it may have taken a right away. */
    CompletionStage<Commit> ofChange(Call call, ReplicatedKind kind, String name, Commit commit) {
        String record = ReplicationStatus.WITHDRAWALS.storedKey(kind.keyOf(name));
        if (commit.writes().stream().noneMatch(write -> write.key().equals(record))) {
            return CompletableFuture.completedFuture(commit);
        }
        return regionsBehind(call, kind.keyOf(name)).thenApply(behind -> {
            if (!behind.isEmpty()) {
                throw new RequestRefused(
                        ERROR,
                        "the " + kind.word() + " is changed in region "
                                + call.region().name()
                                + ", but the rights that this takes away may still hold in "
                                + String.join(", ", behind)
                                + "; a region takes the change once it follows again" + ADVICE);
            }
            return commit;
        });
    }

    /** The regions that do not confirm the withdrawal of {@code key} in time. */
    private CompletionStage<List<String>> regionsBehind(Call call, String key) {
        RegionAccess access = call.region().access();
        Set<String> regions =
                access.authority().isHere() ? access.places().regions().keySet() : Set.of();
        if (regions.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Predicate<String> isBehind = region -> {
            KeyValue withdrawal = ReplicationStatus.WITHDRAWALS.stored(access.view(), key);
            return withdrawal != null
                    && FollowerProgress.TABLE.stored(access.view(), region) != null
                    && !FollowerProgress.of(access.view(), region).confirms(key, withdrawal.modifyIndex());
        };
        Predicate<String> isAwaited = isBehind.and(
                region -> FollowerProgress.of(access.view(), region).state() != FollowerProgress.State.UNREACHABLE);
        return poller.await(() -> regions.stream().noneMatch(isBehind), RETURN_MS)
                .thenCompose(
                        _ -> poller.await(() -> regions.stream().noneMatch(isAwaited), CONFIRMATION_MS - RETURN_MS))
                .thenCompose(_ -> all(regions.stream()
                        .map(region -> (isBehind.test(region)
                                        ? CompletableFuture.completedFuture(true)
                                        : isBehindUnreported(call, region))
                                .thenApply(lacksIt -> lacksIt ? region : ""))
                        .toList()))
                .thenApply(names ->
                        names.stream().filter(region -> !region.isEmpty()).toList());
    }

    /** Queries a region that has never pulled, or is of an earlier release. It may follow no region at all. */
    private static CompletableFuture<Boolean> isBehindUnreported(Call call, String region) {
        if (FollowerProgress.of(call.region().access().view(), region).state() != FollowerProgress.State.UNKNOWN) {
            return CompletableFuture.completedFuture(false);
        }
        // One that has received the change needs no HTTP address. Of another, an error leaves everything open.
        boolean hasPulled = FollowerProgress.TABLE.stored(call.region().access().view(), region) != null;
        return send(call, region, "GET", "/v1/acl/replication", CONFIRMATION_MS)
                .thenApply(response -> response.status() >= (hasPulled ? BAD_GATEWAY : ERROR)
                        || List.of("diverged", "unreachable")
                                .contains(json(response).path("State").asText()));
    }

    /** Whether this region is authoritative, and a diverged one has a token or role that a restore has lost here. */
    CompletionStage<Boolean> isKeptElsewhere(Call call, ReplicatedKind kind, String id) {
        RegionAccess access = call.region().access();
        if (!access.authority().isHere()
                || !Secrets.isUuid(id)
                || kind.tables().get(0).stored(access.view(), id) != null
                || !TokenRules.isGlobal(call.rights())) {
            return CompletableFuture.completedFuture(false);
        }
        return all(access.places().regions().keySet().stream()
                        .filter(region ->
                                FollowerProgress.of(access.view(), region).state() == FollowerProgress.State.DIVERGED)
                        .map(region -> send(call, region, "GET", "/v1/acl/" + kind.keyOf(id), CONFIRMATION_MS))
                        .toList())
                .thenApply(responses -> responses.stream()
                        .anyMatch(response -> response.status() == OK
                                && json(response).path("Global").asBoolean(true)));
    }

    /**
     * Deletes a copied token: in the authoritative region, which knows how far all regions are, and by {@code revoke}
     * here, so that this region does not depend on that one.
     */
    CompletionStage<Written> ofCopy(Call call, String accessorId, Supplier<CompletionStage<Long>> revoke) {
        RegionAccess access = call.region().access();
        Authority authority = access.authority();
        if (!TokenRules.isGlobal(call.rights())) {
            return revoke.get().thenApply(index -> {
                throw revokedHere(
                        authority, "your token is local to it: repeat the deletion with a global management token");
            });
        }
        CompletableFuture<Response> ofSource =
                send(call, authority.source(), "DELETE", "/v1/acl/token/" + accessorId, 3 * CONFIRMATION_MS);
        return poller.await(
                        () -> ofSource.isDone() || AclTables.TOKENS.stored(access.view(), accessorId) == null,
                        HEAD_START_MS)
                .thenCompose(_ -> revoke.get())
                .thenCompose(index -> ofSource.thenCompose(response -> {
                    String text = new String(response.body().bytes(), StandardCharsets.UTF_8);
                    if (response.status() == ERROR && text.contains(NOT_CONFIRMED)) {
                        throw new RequestRefused(ERROR, text);
                    }
                    return (response.status() == OK
                                    ? CompletableFuture.<Void>completedFuture(null)
                                    : awaitPull(access, accessorId, text))
                            .thenApply(_ -> new Written(index, null));
                }));
    }

    /** The revocation also travels with the next pull, which tells nothing of third regions. */
    private CompletionStage<Void> awaitPull(RegionAccess access, String accessorId, String refusal) {
        Authority authority = access.authority();
        Supplier<Boolean> hasArrived = () -> ReplicationStatus.REVOCATIONS.stored(access.view(), accessorId) == null;
        return poller.await(hasArrived::get, RETURN_MS).thenRun(() -> {
            if (!hasArrived.get() || access.places().regions().size() > 1) {
                throw revokedHere(
                        authority,
                        "region " + authority.source() + " has not confirmed the deletion (" + refusal.strip()
                                + "); it deletes the token once it is reached, if your token is a global management"
                                + " token there: see steppe acl replication status");
            }
        });
    }

    private static RequestRefused revokedHere(Authority authority, String reason) {
        return new RequestRefused(
                ERROR,
                "the token is revoked in region " + authority.region() + ", but may be still valid elsewhere, since "
                        + reason);
    }

    /** A local token means nothing in another region, and does not leave its own. */
    private static CompletableFuture<Response> send(Call call, String region, String method, String path, long maxMs) {
        String secret = TokenRules.isGlobal(call.rights()) ? call.caller().secret() : "";
        return call.regions()
                .send(call.regions().destination(region), method, path + "?region=" + region, secret, Content.NONE)
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(Response.text(GATEWAY_TIMEOUT, "no response in time"), maxMs, TimeUnit.MILLISECONDS);
    }

    private static JsonNode json(Response response) {
        try {
            return Call.parsed(response.status() == OK ? response.body().bytes() : new byte[0]);
        } catch (IOException malformed) {
            return MissingNode.getInstance();
        }
    }

    private static <T> CompletionStage<List<T>> all(List<CompletableFuture<T>> pending) {
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> pending.stream().map(CompletableFuture::join).toList());
    }
}
