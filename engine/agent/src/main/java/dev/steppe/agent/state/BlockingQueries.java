package dev.steppe.agent.state;

import dev.steppe.agent.catalog.ServiceKey;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads of one region that wait for a change. They own no thread: each new state wakes those whose result may differ.
 * Equal reads are looked at once. Everything runs on the thread of the feed, except {@link #hold}.
 */
public final class BlockingQueries {
    private final ScheduledExecutorService executor;
    private final AtomicInteger freeCount;
    private final Consumer<List<BlockingQuery>> wake;
    /** Reads of whole tables, by what must change, and by the key of the request. */
    private final Map<Interest, Map<ResponseCache.Key, Group>> ofTables = new LinkedHashMap<>();
    /** The same for reads of single rows; a new state costs only those whose rows it changed. */
    private final Map<Interest, Map<ResponseCache.Key, Group>> ofRows = new LinkedHashMap<>();
    /** The same for reads of one service. The catalog names its changes, so they need no search of the journal. */
    private final Map<Interest, Map<ResponseCache.Key, Group>> ofServices = new LinkedHashMap<>();

    private int nodeReadCount;

    /**
     * No reads yet.
     *
     * @param freeCount how many more reads may be held, shared by all regions of the process
     * @param wake sends the responses of reads that have waited; must not wait
     */
    public BlockingQueries(
            ScheduledExecutorService executor, AtomicInteger freeCount, Consumer<List<BlockingQuery>> wake) {
        this.executor = executor;
        this.freeCount = freeCount;
        this.wake = wake;
    }

    /** Why a read waits no longer. */
    public enum Ending {
        CHANGED,
        TIMED_OUT,
        /** The server would not notice a change. */
        NOT_CURRENT
    }

    /** A waiting read. */
    public static final class BlockingQuery {
        private final ResponseCache.Key key;
        private final Function<RegionState, Found> read;
        private final long after;
        private final Interest interest;
        private final boolean isScan;
        private final HttpServer.Exchange exchange;
        private final Consumer<Ending> response;
        private boolean allowsStale;
        private Ending ending = Ending.CHANGED;
        private @Nullable ScheduledFuture<?> end;
        private boolean isOver;

        /**
         * A blocking query.
         *
         * @param key equal for equal requests
         * @param read repeats the read; must be quick, as only the index of its result is used
         * @param after the index that the client has seen
         * @param unchanged what the read finds now
         * @param response computes the response and sends it
         */
        public BlockingQuery(
                ResponseCache.Key key,
                Function<RegionState, Found> read,
                long after,
                Found unchanged,
                HttpServer.Exchange exchange,
                Consumer<Ending> response) {
            this.key = key;
            this.read = read;
            this.after = after;
            interest = unchanged.interest();
            isScan = unchanged.isScan();
            this.exchange = exchange;
            this.response = response;
        }

        /** Lets the read wait at a server that is not current. Called before it is held. */
        public void allowStale() {
            allowsStale = true;
        }

        /** See {@link Found#isScan}. */
        public boolean isScan() {
            return isScan;
        }

        public HttpServer.Exchange exchange() {
            return exchange;
        }

        public void response() {
            response.accept(ending);
        }
    }

    /** Equal reads, which may have seen different indexes. */
    private static final class Group {
        private final Set<BlockingQuery> reads = new LinkedHashSet<>();
        /** No read has seen less. */
        private long seenMin = Long.MAX_VALUE;

        private void add(BlockingQuery query) {
            reads.add(query);
            seenMin = Math.min(seenMin, query.after);
        }

        /** Adds the reads that are answered by {@code state} to {@code answered}. */
        private void collect(RegionState state, List<BlockingQuery> answered) {
            long index = index(reads.iterator().next(), state);
            if (index <= seenMin) {
                return;
            }
            seenMin = Long.MAX_VALUE;
            for (BlockingQuery query : reads) {
                if (query.after < index) {
                    answered.add(query);
                } else {
                    seenMin = Math.min(seenMin, query.after);
                }
            }
        }
    }

    private static long index(BlockingQuery query, RegionState state) {
        if (query.interest instanceof Tables tables) {
            return state.changes().of(tables.tables());
        }
        try {
            return query.read.apply(state).index();
        } catch (RuntimeException fault) {
            return Long.MAX_VALUE; // The response will say what is wrong.
        }
    }

    /**
     * Holds a read for at most {@code waitMs}. Returns the action that gives it up when its client is gone; null if too
     * many reads are held. Any thread.
     */
    public @Nullable Runnable hold(BlockingQuery query, long waitMs, Supplier<RegionState> newest) {
        if (freeCount.decrementAndGet() < 0) {
            freeCount.incrementAndGet();
            return null;
        }
        executor.execute(() -> {
            groupsOf(query)
                    .computeIfAbsent(query.interest, _ -> new HashMap<>())
                    .computeIfAbsent(query.key, _ -> new Group())
                    .add(query);
            nodeReadCount += query.interest instanceof Found.OfNode ? 1 : 0;
            if (index(query, newest.get()) > query.after) { // It changed before the read was in the list.
                finish(query, true);
            } else {
                query.end = executor.schedule(() -> timeOut(query), waitMs, TimeUnit.MILLISECONDS);
            }
        });
        return () -> executor.execute(() -> finish(query, false));
    }

    private Map<Interest, Map<ResponseCache.Key, Group>> groupsOf(BlockingQuery query) {
        if (query.interest instanceof Found.OfService) {
            return ofServices;
        }
        return query.interest instanceof Tables ? ofTables : ofRows;
    }

    /** Whether any read depends on single rows. */
    boolean hasRowReads() {
        return !ofRows.isEmpty();
    }

    /** Whether a read depends on these rows. */
    boolean hasReadsOf(Interest rows) {
        return ofRows.containsKey(rows);
    }

    /** Whether any read depends on the rows of a node. */
    boolean hasNodeReads() {
        return nodeReadCount > 0;
    }

    /** There is a new state; {@code touched} are the rows that changed, null if any may have. */
    void onState(RegionState state, @Nullable Set<Interest> touched) {
        List<BlockingQuery> answered = new ArrayList<>();
        Consumer<Map<ResponseCache.Key, Group>> collect =
                byKey -> byKey.values().forEach(group -> group.collect(state, answered));
        ofTables.values().forEach(collect);
        if (touched == null) {
            ofRows.values().forEach(collect);
        } else {
            touched.forEach(interest -> collect.accept(ofRows.getOrDefault(interest, Map.of())));
        }
        respond(answered);
    }

    /** These services have changed in the new state. */
    void onServices(RegionState state, Set<ServiceKey> changed) {
        List<BlockingQuery> answered = new ArrayList<>();
        for (ServiceKey service : changed) {
            ofServices
                    .getOrDefault(new Found.OfService(service), Map.of())
                    .values()
                    .forEach(group -> group.collect(state, answered));
        }
        respond(answered);
    }

    /** The server is not current: ends all reads but the stale ones. */
    public void onNotCurrent() {
        List<BlockingQuery> ended = Stream.of(ofTables, ofRows, ofServices)
                .flatMap(byInterest -> byInterest.values().stream())
                .flatMap(byKey -> byKey.values().stream())
                .flatMap(group -> group.reads.stream())
                .filter(query -> !query.allowsStale)
                .toList();
        ended.forEach(query -> query.ending = Ending.NOT_CURRENT);
        respond(ended);
    }

    private void timeOut(BlockingQuery query) {
        query.ending = Ending.TIMED_OUT;
        finish(query, true);
    }

    private void respond(List<BlockingQuery> answered) {
        if (!answered.isEmpty()) {
            answered.forEach(this::remove);
            wake.accept(answered);
        }
    }

    private void finish(BlockingQuery query, boolean isWanted) {
        if (!query.isOver) {
            remove(query);
            if (isWanted) {
                wake.accept(List.of(query));
            }
        }
    }

    private void remove(BlockingQuery query) {
        query.isOver = true;
        nodeReadCount -= query.interest instanceof Found.OfNode ? 1 : 0;
        Map<ResponseCache.Key, Group> byKey = groupsOf(query).getOrDefault(query.interest, Map.of());
        Group group = byKey.get(query.key);
        if (group != null) {
            group.reads.remove(query);
            if (group.reads.isEmpty()) {
                byKey.remove(query.key);
            }
            if (byKey.isEmpty()) {
                groupsOf(query).remove(query.interest);
            }
        }
        freeCount.incrementAndGet();
        if (query.end != null) {
            query.end.cancel(false);
        }
    }
}
