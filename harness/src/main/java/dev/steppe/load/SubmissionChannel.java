package dev.steppe.load;

import java.util.function.Consumer;

/** A way on which submissions reach the servers. */
interface SubmissionChannel {
    /**
     * Sends {@code submission}, and again while the servers are busy. Called on the thread of the clients.
     *
     * @param onResponse called once, on any thread, with the reason of a refusal; empty if it was accepted
     */
    void send(Submission submission, Consumer<String> onResponse);
}
