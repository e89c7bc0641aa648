package dev.steppe.load;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.gateway.GatewayMessage;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Sends requests in the servers' own protocol. Owned by the thread that runs its client. */
record ProtocolChannel(GatewayClient client) implements SubmissionChannel {
    @Override
    public void send(Submission submission, Consumer<String> answered) {
        send(submission::ask, answered);
    }

    /** The same for any request that may be repeated. */
    void send(LongFunction<GatewayMessage.Ask> request, Consumer<String> answered) {
        client.ask(request, answer -> {
            if (answer instanceof GatewayMessage.Unknown || answer instanceof GatewayMessage.Busy) {
                send(request, answered);
            } else {
                answered.accept(answer instanceof GatewayMessage.Accepted ? "" : answer.toString());
            }
        });
    }
}
