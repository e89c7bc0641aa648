package dev.steppe.client.session;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.Workload;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Requests signed identities from the leader. Any thread. */
final class IdentityRequests implements Identities {
    private final ServerRequests servers;

    IdentityRequests(ServerRequests servers) {
        this.servers = servers;
    }

    @Override
    public CompletionStage<Token> sign(Workload workload, String name) {
        CompletableFuture<Token> signed = new CompletableFuture<>();
        boolean isPosted = servers.post(() -> servers.request(
                requestId -> new GatewayMessage.SignIdentity(requestId, workload.id(), workload.task(), name),
                response -> {
                    if (response instanceof GatewayMessage.SignedIdentity token) {
                        signed.complete(new Token(token.jwt(), token.expirationTimeMs()));
                    } else {
                        signed.completeExceptionally(DriverFault.passing(reasonOf(response)));
                    }
                }));
        if (!isPosted) {
            signed.completeExceptionally(DriverFault.passing("too many requests to the servers are waiting"));
        }
        return signed;
    }

    private static String reasonOf(Answer response) {
        if (!(response instanceof GatewayMessage.Refused refused)) {
            return "no server has responded with the identity of the task";
        }
        return switch (refused.refusal().code()) {
            // The message of this code has the engine's id of the allocation, which users do not know.
            case ALLOCATION_OF_OTHER_CLIENT -> "the allocation has ended, or is not on this machine";
            case PEER_TOO_OLD -> "the leader is of an older build, which signs no identities: upgrade the servers";
            default -> refused.sentence();
        };
    }
}
