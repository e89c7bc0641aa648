package dev.steppe.leader;

import dev.steppe.access.RightsTransfer;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.SignIdentity;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.runtime.Mailbox;
import dev.steppe.state.StateView;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Hands the requests of clients about workload identities to the issuer. Owned by the leader agent. */
final class IdentityRequests {
    private final Mailbox<LeaderMessage.Internal> inbox;
    private volatile @Nullable IdentityIssuer issuer;

    IdentityRequests(Mailbox<LeaderMessage.Internal> inbox) {
        this.inbox = inbox;
    }

    /** Sets the issuer. Any thread. */
    void connect(IdentityIssuer newIssuer) {
        issuer = newIssuer;
    }

    void sign(SignIdentity request, Consumer<Answer> onResponse) {
        handle(request, onResponse, present -> present.sign(request));
    }

    void verify(ReadRights request, Consumer<Answer> onResponse, StateView view, ReplicationTasks replication) {
        boolean hasAcls = replication.hasAclsIn(view);
        boolean copiesTokens = replication.isFollowing();
        handle(
                request,
                onResponse,
                present -> present.verify(request.secretHash())
                        .thenApply(rights ->
                                RightsTransfer.respond(request.requestId(), rights, view, hasAcls, copiesTokens)));
    }

    private void handle(
            Ask request, Consumer<Answer> onResponse, Function<IdentityIssuer, CompletionStage<Answer>> work) {
        IdentityIssuer present = issuer;
        if (present == null) {
            onResponse.accept(
                    new GatewayMessage.Refused(request.requestId(), "this server issues no workload identities"));
            return;
        }
        work.apply(present)
                .exceptionally(fault -> new GatewayMessage.Busy(request.requestId()))
                .thenAccept(response -> inbox.offer(new LeaderMessage.GroupResponse(onResponse, response)));
    }
}
