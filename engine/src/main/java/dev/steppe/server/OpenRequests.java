package dev.steppe.server;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineFault;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.HaltSwitch;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The unanswered requests of an embedder. If the engine ends, each of them is completed with the reason. Thread-safe.
 */
final class OpenRequests implements RegionServer.FaultListener {
    private final EngineConfig config;
    private final Callbacks callbacks;
    private final AtomicLong nextId = new AtomicLong(1);
    private final Map<Long, Consumer<String>> endings = new ConcurrentHashMap<>();

    OpenRequests(EngineConfig config) {
        this.config = config;
        callbacks = new Callbacks(config);
    }

    /** The configuration of the engine. */
    EngineConfig config() {
        return config;
    }

    /**
     * Registers a request and returns its id; {@code ending} receives the reason if the request ends without a
     * response.
     */
    long open(Consumer<String> ending) {
        long id = nextId.getAndIncrement();
        endings.put(id, ending);
        return id;
    }

    /** Removes an answered request. */
    void close(long id) {
        endings.remove(id);
    }

    /** Ends the request without a response, for that reason; without effect if it was answered. */
    void end(long id, String reason) {
        Consumer<String> ending = endings.remove(id);
        if (ending != null) {
            ending.accept(reason);
        }
    }

    /** Ends all open requests, and then the threads for callbacks. */
    void endAll(String reason) {
        endings.keySet().forEach(id -> end(id, reason));
        callbacks.close();
    }

    @Override
    public void onEnd(HaltSwitch.Halt fault, boolean isDirectoryFree) {
        endAll(afterFault(fault.sentence()));
        EngineFault reported =
                new EngineFault(config.directory(), config.region(), fault.sentence(), fault.cause(), isDirectoryFree);
        call(() -> {
            Consumer<EngineFault> listener = config.onFault();
            try {
                listener.accept(reported);
            } catch (Throwable e) {
                CallbackFault.threw(listener, e);
            }
        });
    }

    /** Runs a task that completes a future, or calls the embedder in another way. */
    void call(Runnable completion) {
        callbacks.execute(completion);
    }

    Callbacks callbacks() {
        return callbacks;
    }

    static String afterFault(String message) {
        return "the engine has ended after a fault: " + message;
    }
}
