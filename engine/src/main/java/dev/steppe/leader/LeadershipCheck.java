package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps a deposed leader from responding from its view. An entry proves the leadership by its commit; a read or a
 * refusal writes none, so without a lease it waits for Raft's read index. Owned by the leader agent.
 */
final class LeadershipCheck {
    private final BooleanSupplier holdsLease;
    private final ReadIndex readIndex;
    private final Consumer<LeaderMessage.Request> handler;

    /** Responds {@code Accepted} on the owner if this server leads, and its view has all that was committed. */
    @FunctionalInterface
    interface ReadIndex {
        void request(long requestId, Consumer<Answer> onResponse);
    }

    LeadershipCheck(BooleanSupplier holdsLease, ReadIndex readIndex, Consumer<LeaderMessage.Request> handler) {
        this.holdsLease = holdsLease;
        this.readIndex = readIndex;
        this.handler = handler;
    }

    void serve(LeaderMessage.Request request) {
        if (holdsLease.getAsBoolean()) {
            handler.accept(request);
        } else if (readsView(request.message())) {
            serveWhenConfirmed(request);
        } else {
            Unconfirmed unconfirmed = new Unconfirmed(request);
            handler.accept(new LeaderMessage.Request(request.message(), request.principal(), unconfirmed));
            unconfirmed.isTaken = true;
        }
    }

    private void serveWhenConfirmed(LeaderMessage.Request request) {
        readIndex.request(request.message().requestId(), response -> {
            if (response instanceof GatewayMessage.Accepted) {
                handler.accept(request);
            } else {
                request.onResponse().accept(response);
            }
        });
    }

    private static boolean readsView(Ask request) {
        return request instanceof GatewayMessage.Sync
                || request instanceof GatewayMessage.Watch
                || request instanceof GatewayMessage.WatchWithSpecs
                || request instanceof GatewayMessage.ReadSpec
                || request instanceof GatewayMessage.ReadShutdown
                || request instanceof GatewayMessage.ReadPredecessors
                || request instanceof GatewayMessage.ReadDisks
                || request instanceof GatewayMessage.ReadAllocationStates
                || request instanceof GatewayMessage.ReadRights
                || request instanceof GatewayMessage.SignIdentity
                || request instanceof GatewayMessage.ReadVariables
                || request instanceof GatewayMessage.ReadTaskVariable
                || request instanceof GatewayMessage.WatchVariables
                || request instanceof GatewayMessage.WatchServices;
    }

    /**
     * Holds back an immediate refusal until the leadership is confirmed. The request has had no effect, and only the
     * view has decided it.
     */
    private final class Unconfirmed implements Consumer<Answer> {
        private final LeaderMessage.Request request;
        private boolean isTaken;

        Unconfirmed(LeaderMessage.Request request) {
            this.request = request;
        }

        @Override
        public void accept(Answer response) {
            if (!isTaken && response instanceof GatewayMessage.Refused) {
                serveWhenConfirmed(request);
            } else {
                request.onResponse().accept(response);
            }
        }
    }
}
