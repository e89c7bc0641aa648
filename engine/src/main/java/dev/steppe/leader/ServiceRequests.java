package dev.steppe.leader;

import dev.steppe.gateway.CatalogReader;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import dev.steppe.runtime.Mailbox;
import dev.steppe.state.StateView;
import java.util.function.Consumer;

/** Passes the requests of clients for services to the catalog, and its responses back. Owned by the leader agent. */
final class ServiceRequests {
    private final Mailbox<LeaderMessage.Internal> inbox;
    private volatile CatalogReader catalog = CatalogReader.NONE;

    ServiceRequests(Mailbox<LeaderMessage.Internal> inbox) {
        this.inbox = inbox;
    }

    /** Any thread. */
    void connect(CatalogReader reader) {
        catalog = reader;
    }

    /** Only registered nodes may wait, which bounds the number of waiting requests. */
    void handle(WatchServices watch, Consumer<Answer> onResponse, StateView view) {
        if (view.node(watch.nodeId()) == null) {
            onResponse.accept(new Refused(watch.requestId(), "node " + watch.nodeId() + " is not registered"));
            return;
        }
        catalog.watch(watch, view.index(), response -> {
            // One change may answer every node. The leader's own messages need room; a client repeats its request.
            if (inbox.waitingCount() < inbox.capacityCount() / 2) {
                inbox.offer(new LeaderMessage.GroupResponse(onResponse, response));
            }
        });
    }
}
