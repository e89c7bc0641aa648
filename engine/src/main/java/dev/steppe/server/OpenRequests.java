package dev.steppe.server;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineFault;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.HaltSwitch;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The unanswered requests of an embedder. If the engine ends, each of them is completed with the reason. Thread-safe.
 */
final class OpenRequests implements RegionServer.FaultListener {
    private final EngineConfig config;
    private final AtomicLong nextId = new AtomicLong(1);
    private final Map<Long, Consumer<String>> endings = new ConcurrentHashMap<>();

    OpenRequests(EngineConfig config) {
        this.config = config;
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

    /** Ends all open requests. */
    void endAll(String reason) {
        endings.keySet().forEach(id -> end(id, reason));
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

    /** Runs a callback on the embedder's executor if there is one. */
    void call(Runnable callback) {
        Executor callbacks = config.callbacks();
        if (callbacks == null) {
            callback.run();
            return;
        }
        try {
            callbacks.execute(callback);
        } catch (RejectedExecutionException e) {
            callback.run(); // No future stays open because its executor was shut down first.
        }
    }

    static String afterFault(String message) {
        return "the engine has ended after a fault: " + message;
    }
}
