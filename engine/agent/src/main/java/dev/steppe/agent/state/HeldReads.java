package dev.steppe.agent.state;

import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.state.Found.Interest;
import dev.steppe.agent.state.Found.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads of one region that wait for a change. They own no thread: each new state wakes those whose result may differ.
 * Equal reads are looked at once. Everything runs on the thread of the feed, except {@link #hold}.
 */
public final class HeldReads {
    private final ScheduledExecutorService executor;
    private final AtomicInteger freeCount;
    private final Consumer<List<HeldRead>> wake;
    /** Reads of whole tables, by what must change, and by the key of the request. */
    private final Map<Interest, Map<String, Group>> ofTables = new LinkedHashMap<>();
    /** The same for reads of single rows; a new state costs only those whose rows it changed. */
    private final Map<Interest, Map<String, Group>> ofRows = new LinkedHashMap<>();

    /**
     * No reads yet.
     *
     * @param freeCount how many more reads may be held, shared by all regions of the process
     * @param wake sends the answers of reads that have waited; must not wait
     */
    public HeldReads(ScheduledExecutorService executor, AtomicInteger freeCount, Consumer<List<HeldRead>> wake) {
        this.executor = executor;
        this.freeCount = freeCount;
        this.wake = wake;
    }

    /** A waiting read. */
    public static final class HeldRead {
        private final String key;
        private final Function<RegionState, Found> read;
        private final long after;
        private final Interest interest;
        private final HttpServer.Exchange exchange;
        private final Runnable answer;
        private @Nullable ScheduledFuture<?> end;
        private boolean isOver;

        /**
         * A read that waits.
         *
         * @param key equal for equal requests
         * @param read repeats the read; must be quick, as only the index of its result is used
         * @param after the index that the client has seen
         * @param answer computes the answer and sends it
         */
        public HeldRead(
                String key,
                Function<RegionState, Found> read,
                long after,
                Interest interest,
                HttpServer.Exchange exchange,
                Runnable answer) {
            this.key = key;
            this.read = read;
            this.after = after;
            this.interest = interest;
            this.exchange = exchange;
            this.answer = answer;
        }

        public HttpServer.Exchange exchange() {
            return exchange;
        }

        public void answer() {
            answer.run();
        }
    }

    /** Equal reads, which may have seen different indexes. */
    private static final class Group {
        private final Set<HeldRead> reads = new LinkedHashSet<>();
        /** No read has seen less. */
        private long seenMin = Long.MAX_VALUE;

        private void add(HeldRead held) {
            reads.add(held);
            seenMin = Math.min(seenMin, held.after);
        }

        /** Adds the reads that are answered by {@code state} to {@code answered}. */
        private void collect(RegionState state, List<HeldRead> answered) {
            long index = index(reads.iterator().next(), state);
            if (index <= seenMin) {
                return;
            }
            seenMin = Long.MAX_VALUE;
            for (HeldRead held : reads) {
                if (held.after < index) {
                    answered.add(held);
                } else {
                    seenMin = Math.min(seenMin, held.after);
                }
            }
        }
    }

    private static long index(HeldRead held, RegionState state) {
        if (held.interest instanceof Tables tables) {
            return state.changes().of(tables.tables());
        }
        try {
            return held.read.apply(state).index();
        } catch (RuntimeException fault) {
            return Long.MAX_VALUE; // The answer will say what is wrong.
        }
    }

    /**
     * Holds a read for at most {@code waitMs}. Returns the action that gives it up when its client is gone; null if too
     * many reads are held. Any thread.
     */
    public @Nullable Runnable hold(HeldRead held, long waitMs, Supplier<RegionState> newest) {
        if (freeCount.decrementAndGet() < 0) {
            freeCount.incrementAndGet();
            return null;
        }
        executor.execute(() -> {
            groupsOf(held)
                    .computeIfAbsent(held.interest, unused -> new HashMap<>())
                    .computeIfAbsent(held.key, unused -> new Group())
                    .add(held);
            if (index(held, newest.get()) > held.after) { // It changed before the read was in the list.
                finish(held, true);
            } else {
                held.end = executor.schedule(() -> finish(held, true), waitMs, TimeUnit.MILLISECONDS);
            }
        });
        return () -> executor.execute(() -> finish(held, false));
    }

    private Map<Interest, Map<String, Group>> groupsOf(HeldRead held) {
        return held.interest instanceof Tables ? ofTables : ofRows;
    }

    /** Whether any read depends on single rows. */
    boolean hasRowReads() {
        return !ofRows.isEmpty();
    }

    /** There is a new state; {@code touched} are the rows that changed, null if any may have. */
    void onState(RegionState state, @Nullable Set<Interest> touched) {
        List<HeldRead> answered = new ArrayList<>();
        Consumer<Map<String, Group>> collect = byKey -> byKey.values().forEach(group -> group.collect(state, answered));
        ofTables.values().forEach(collect);
        if (touched == null) {
            ofRows.values().forEach(collect);
        } else {
            touched.forEach(interest -> collect.accept(ofRows.getOrDefault(interest, Map.of())));
        }
        if (!answered.isEmpty()) {
            answered.forEach(this::remove);
            wake.accept(answered);
        }
    }

    private void finish(HeldRead held, boolean isWanted) {
        if (!held.isOver) {
            remove(held);
            if (isWanted) {
                wake.accept(List.of(held));
            }
        }
    }

    private void remove(HeldRead held) {
        held.isOver = true;
        Map<String, Group> byKey = groupsOf(held).getOrDefault(held.interest, Map.of());
        Group group = byKey.get(held.key);
        if (group != null) {
            group.reads.remove(held);
            if (group.reads.isEmpty()) {
                byKey.remove(held.key);
            }
            if (byKey.isEmpty()) {
                groupsOf(held).remove(held.interest);
            }
        }
        freeCount.incrementAndGet();
        if (held.end != null) {
            held.end.cancel(false);
        }
    }
}
