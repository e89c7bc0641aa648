package dev.steppe.load;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.gateway.GatewayMessage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.concurrent.EpochClock;

/** Sends requests in the servers' own protocol. Owned by the thread that runs its client. */
record ProtocolChannel(GatewayClient client, EpochClock wallClock) implements SubmissionChannel {
    @Override
    public void send(Submission submission, Consumer<String> onResponse) {
        long submitTimeMs = wallClock.time();
        send(requestId -> submission.request(requestId, submitTimeMs), onResponse);
    }

    /** The same for any request that may be repeated. */
    void send(LongFunction<GatewayMessage.Ask> request, Consumer<String> onResponse) {
        client.request(request, response -> {
            if (response instanceof GatewayMessage.Unknown || response instanceof GatewayMessage.Busy) {
                send(request, onResponse);
            } else {
                onResponse.accept(response instanceof GatewayMessage.Accepted ? "" : response.toString());
            }
        });
    }
}
