package dev.steppe.client.link;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Carries requests to the leader of one region. Every request gets exactly one response. Owned by one thread. */
public interface ServerRequests {
    /** The name of the sender, for threads and logs. */
    String roleName();

    /** Runs {@code work} on the owner thread; false if the mailbox is full. Thread-safe. */
    boolean post(Runnable work);

    /**
     * Sends the request that {@code request} makes of a request id; {@code onResponse} is called on the owner thread.
     */
    void request(LongFunction<Ask> request, Consumer<Answer> onResponse);
}
