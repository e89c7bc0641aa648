package dev.steppe.client.provider;

import dev.steppe.client.provider.Provider.Watch;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets all readers of a query share one watch, and passes on only results that differ from the previous one. Any
 * thread; listeners are called under its lock.
 *
 * @param <K> a query together with the rights of its readers
 */
public final class SharedWatches<K> implements AutoCloseable {
    private final BiFunction<K, Consumer<DataResult>, Watch> source;
    private final Map<K, Shared> byKey = new HashMap<>();

    /** @param source begins to follow a query; must not block */
    public SharedWatches(BiFunction<K, Consumer<DataResult>, Watch> source) {
        this.source = source;
    }

    /** Follows a query. A reader that joins receives the latest data at once, and then the current failure. */
    public synchronized Watch watch(K key, Consumer<DataResult> listener) {
        Shared shared = byKey.computeIfAbsent(key, absent -> new Shared(key));
        Reader reader = new Reader(shared, listener);
        shared.join(reader);
        return reader;
    }

    /** Ends all watches. */
    @Override
    public synchronized void close() {
        Map.copyOf(byKey).values().forEach(Shared::end);
    }

    private final class Shared {
        private final K key;
        private final Set<Reader> readers = new LinkedHashSet<>();
        private @Nullable Watch watch;
        private @Nullable DataResult data;
        private DataResult.@Nullable Failed failure;

        Shared(K key) {
            this.key = key;
        }

        void join(Reader reader) {
            readers.add(reader);
            if (data != null) {
                reader.listener.accept(data);
            }
            if (failure != null) {
                reader.listener.accept(failure);
            }
            if (watch == null) {
                watch = source.apply(key, this::publish);
            }
        }

        private void publish(DataResult result) {
            synchronized (SharedWatches.this) {
                if (result.equals(failure == null ? data : failure)) {
                    return;
                }
                failure = result instanceof DataResult.Failed failed ? failed : null;
                data = failure == null ? result : data;
                readers.forEach(reader -> reader.listener.accept(result));
            }
        }

        void end() {
            readers.clear();
            if (byKey.remove(key, this) && watch != null) {
                watch.close();
            }
        }
    }

    private final class Reader implements Watch {
        private final Shared shared;
        private final Consumer<DataResult> listener;

        Reader(Shared shared, Consumer<DataResult> listener) {
            this.shared = shared;
            this.listener = listener;
        }

        @Override
        public void close() {
            synchronized (SharedWatches.this) {
                if (shared.readers.remove(this) && shared.readers.isEmpty()) {
                    shared.end();
                }
            }
        }
    }
}
