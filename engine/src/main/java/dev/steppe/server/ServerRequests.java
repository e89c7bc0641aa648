package dev.steppe.server;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.HaltSwitch;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The unanswered requests of a {@link RegionServer}. Any thread. */
final class ServerRequests {
    private final FailStop failStop;
    private final Set<OpenRequest> openRequests = ConcurrentHashMap.newKeySet();
    private boolean isAnswering; // guarded by this

    ServerRequests(FailStop failStop) {
        this.failStop = failStop;
    }

    /** Registers a request; only the first response that the result receives reaches {@code onResponse}. */
    Consumer<Answer> open(long requestId, Consumer<Answer> onResponse) {
        OpenRequest request = new OpenRequest(requestId, onResponse);
        openRequests.add(request);
        return request;
    }

    /** Removes a result of {@link #open} without a response; false if it was answered already. */
    boolean withdraw(Consumer<Answer> request) {
        return openRequests.remove(request);
    }

    /** Runs {@code lastResponses}, and then answers all remaining requests with {@code Unknown}. */
    synchronized void respondToAll(Runnable lastResponses) {
        if (isAnswering) {
            return; // Called back from a response: the loop below goes on.
        }
        isAnswering = true;
        lastResponses.run();
        openRequests.forEach(OpenRequest::abandon);
        isAnswering = false;
    }

    /** Whether the calling thread is inside {@link #respondToAll}. */
    boolean isResponding() {
        return Thread.holdsLock(this);
    }

    private final class OpenRequest implements Consumer<Answer> {
        private final long requestId;
        private final Consumer<Answer> onResponse;

        private OpenRequest(long requestId, Consumer<Answer> onResponse) {
            this.requestId = requestId;
            this.onResponse = onResponse;
        }

        @Override
        public void accept(Answer response) {
            if (openRequests.remove(this)) {
                HaltSwitch.Halt fault = failStop.fault();
                try {
                    onResponse.accept(
                            fault == null ? response : new GatewayMessage.Unknown(requestId, fault.sentence()));
                } catch (Throwable e) {
                    CallbackFault.threw(onResponse, e);
                }
            }
        }

        private void abandon() {
            accept(new GatewayMessage.Unknown(requestId, "the server was closed before the outcome was known"));
        }
    }
}
