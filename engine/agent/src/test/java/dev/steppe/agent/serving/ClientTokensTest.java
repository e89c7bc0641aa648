package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.RemoteRights;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights.Status;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Opaque;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a client's agent requests from its servers, whose part the test plays, and what it makes of the responses. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClientTokensTest {
    private static final String SECRET = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final Opaque TOKEN = AclTables.TOKENS
            .values()
            .encode(new AclToken(new UUID(0, 1).toString(), Secrets.hash(SECRET), AclToken.Spec.management("m"), 0, 0));

    private static final Answer NO_ACLS = new TokenRights(0, false, false, Opaque.NONE, List.of());
    private static final Answer FOUND = new TokenRights(0, true, false, TOKEN, List.of());
    private static final Answer MISSING = new TokenRights(0, true, false, Opaque.NONE, List.of());
    private static final Answer NOT_COPIED = new TokenRights(0, true, true, Opaque.NONE, List.of());
    private static final Answer LINK_ENDED = new GatewayMessage.Unknown(0, "the link ended");

    private final BlockingDeque<Sent> sent = new LinkedBlockingDeque<>();
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private volatile long nowNs;
    private RemoteRights remote;
    private ClientTokens tokens;

    private record Sent(String secretHash, Consumer<Answer> onResponse) {}

    private final class Link implements ServerRequests {
        @Override
        public String roleName() {
            return "client";
        }

        @Override
        public boolean post(Runnable work) {
            work.run();
            return true;
        }

        @Override
        public void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
            sent.add(new Sent(((ReadRights) request.apply(0)).secretHash(), onResponse));
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) {
        remote = new RemoteRights(new Link(), () -> nowNs, directory.resolve("marker"));
        tokens = new ClientTokens(AclConfig.DEFAULT, remote, () -> 0, new ReplicationWaits(new StatePoller(executor)));
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    /** Responds to the newest request. */
    private void respond(Answer response) {
        sent.removeLast().onResponse().accept(response);
    }

    private CompletableFuture<Void> lookUp(String secret) {
        return Objects.requireNonNull(tokens.lookUp(secret)).toCompletableFuture();
    }

    private Status resolve(Answer response) {
        CompletableFuture<Void> lookUp = lookUp(SECRET);
        respond(response);
        lookUp.join();
        return tokens.rights(SECRET).status();
    }

    private void turnAclsOn() {
        remote.refreshRegion();
        respond(MISSING);
    }

    @Test
    void requestsNothingAndWaitsForNothingWithoutAcls() {
        remote.refreshRegion();
        assertNull(tokens.lookUp(""), "the servers have never responded");
        respond(NO_ACLS);
        assertNull(tokens.lookUp(SECRET));
        tokens.refresh(SECRET);
        assertTrue(sent.isEmpty());
        assertEquals(Status.DISABLED, tokens.rights(SECRET).status());
    }

    @Test
    void requestsWhetherTheRegionHasAclsUntilAServerResponds() {
        remote.refreshRegion();
        respond(LINK_ENDED);
        respond(MISSING);
        assertEquals(Status.ANONYMOUS, tokens.rights("").status());
        remote.refreshRegion();
        respond(new GatewayMessage.Refused(0, "an older server"));
        assertTrue(sent.isEmpty());
        assertEquals(Status.ANONYMOUS, tokens.rights("").status());
    }

    @Test
    void learnsOfADeletionDuringAFloodOfUnknownSecrets() {
        turnAclsOn();
        assertEquals(Status.VALID, resolve(FOUND));
        for (int i = 0; i < 1_000; i++) {
            tokens.refresh(new UUID(0, i).toString());
            tokens.refresh("");
        }
        assertEquals(256, sent.size(), "the link carries a limited number");
        tokens.refresh(SECRET);
        assertEquals(Secrets.hash(SECRET), sent.getLast().secretHash());
        respond(MISSING);
        assertEquals(Status.UNKNOWN, tokens.rights(SECRET).status());
    }

    @Test
    void decidesOnNoResponseThatWasRequestedBeforeTheRequestArrived() {
        turnAclsOn();
        tokens.refresh(SECRET);
        List<CompletableFuture<Boolean>> later =
                List.of(remote.refresh(Secrets.hash(SECRET)), remote.refresh(Secrets.hash(SECRET)));
        assertEquals(1, sent.size());
        respond(FOUND);
        assertFalse(later.stream().anyMatch(CompletableFuture::isDone));
        respond(MISSING);
        assertTrue(later.stream().allMatch(CompletableFuture::join));
        assertTrue(sent.isEmpty());
    }

    @Test
    void honoursATokenForThirtySecondsWithoutServers() {
        turnAclsOn();
        resolve(FOUND);
        nowNs = TimeUnit.SECONDS.toNanos(30) - 1;
        assertEquals(Status.VALID, resolve(LINK_ENDED));
        nowNs = TimeUnit.SECONDS.toNanos(30);
        Throwable refusal = assertThrows(CompletionException.class, () -> resolve(LINK_ENDED));
        assertEquals(
                503, assertInstanceOf(RequestRefused.class, refusal.getCause()).status());
    }

    @Test
    void waitsForATokenOnlyWhereItMayYetBeCopied() throws InterruptedException {
        turnAclsOn();
        assertEquals(Status.UNKNOWN, resolve(MISSING));
        assertTrue(sent.isEmpty());

        CompletableFuture<Void> lookUp = lookUp(SECRET);
        sent.take().onResponse().accept(NOT_COPIED);
        sent.take().onResponse().accept(FOUND);
        lookUp.join();
        assertEquals(Status.VALID, tokens.rights(SECRET).status());
    }
}
