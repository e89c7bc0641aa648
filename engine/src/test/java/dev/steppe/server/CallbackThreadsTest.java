package dev.steppe.server;

import dev.steppe.waiting.Eventually;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The supervisor; {@code BlockingCallbackTest} has the callbacks of an engine. */
final class CallbackThreadsTest {
    private static List<Thread.State> states() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("steppe-supervised"))
                .map(Thread::getState)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sleepsWithoutATimerUntilATaskWaitsBehindAnother(boolean hasFirstBegun) {
        try (CallbackThreads threads = new CallbackThreads("supervised", Runnable::run)) {
            threads.execute(() -> {});
            Eventually.equal(List.of(Thread.State.WAITING, Thread.State.WAITING), CallbackThreadsTest::states);
            CompletableFuture<Void> first = new CompletableFuture<>();
            CompletableFuture<Void> second = new CompletableFuture<>();

            threads.execute(() -> {
                first.complete(null);
                second.join();
            });
            if (hasFirstBegun) {
                first.join();
            }
            threads.execute(() -> second.complete(null));

            second.join();
        }
    }
}
