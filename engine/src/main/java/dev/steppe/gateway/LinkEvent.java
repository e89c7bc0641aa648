package dev.steppe.gateway;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.transport.Link;

/** What happened on the link to a server, for the thread that owns the {@link LeaderRequests}. */
public sealed interface LinkEvent {
    /** Calls the method that handles this event. Runs on the thread that owns {@code requests}. */
    void deliver(LeaderRequests requests);

    /** A link to the server is open. */
    record Up(int memberId, Link link) implements LinkEvent {
        @Override
        public void deliver(LeaderRequests requests) {
            requests.onUp(memberId, link);
        }
    }

    /** The server has answered. */
    record Answered(Answer answer) implements LinkEvent {
        /**
         * The id of a response without a request: a server sends a client the servers of the region when those change.
         */
        public static final long ANNOUNCEMENT_ID = -1;

        @Override
        public void deliver(LeaderRequests requests) {
            requests.onResponse(answer);
        }
    }

    /** The link has ended. */
    record Down(int memberId, Link link) implements LinkEvent {
        @Override
        public void deliver(LeaderRequests requests) {
            requests.onDown(memberId, link);
        }
    }
}
