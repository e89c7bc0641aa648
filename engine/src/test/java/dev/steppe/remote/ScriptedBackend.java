package dev.steppe.remote;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerResponse.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Admits the secret {@code good}, and lets a test answer each call. */
final class ScriptedBackend implements WorkerListener.Backend {
    final BlockingQueue<CompletableFuture<SessionResponse>> calls = new LinkedBlockingQueue<>();

    @Override
    public boolean admits(String secret) {
        return secret.equals("good");
    }

    @Override
    public CompletableFuture<String> confirmDenial(String secret) {
        return secret.equals("new")
                ? CompletableFuture.completedFuture("call again")
                : CompletableFuture.failedFuture(new SecurityException("denied"));
    }

    @Override
    public CompletableFuture<SessionResponse> exchange(String secret, SessionRequest request) {
        CompletableFuture<SessionResponse> call = new CompletableFuture<>();
        calls.add(call);
        return call;
    }

    /** Waits for the next call. */
    void respond(Status status) throws InterruptedException {
        calls.take().complete(SessionResponse.builder(status).stored(true).build());
    }
}
