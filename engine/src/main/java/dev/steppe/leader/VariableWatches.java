package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangedVariables;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.GatewayMessage.WatchVariables;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Clients that wait until their allocations may read other variables. Owned by the leader agent; empty while this
 * server does not lead. It remembers nothing about a client that does not wait: what the client knows is in its
 * request.
 */
final class VariableWatches {
    /** Longest wait. */
    static final long WAIT_MAX_MS = 30_000;
    /** Clients that are answered in one duty cycle: some variables are read on every node. */
    private static final int RESPONSES_MAX = 256;

    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final KeysOf keysOf;
    private final Map<String, Waiting> waiting = new HashMap<>(); // by node, look-up only
    private final Map<String, Set<Waiting>> byKey = new HashMap<>(); // look-up only
    private final Set<Waiting> changed = new LinkedHashSet<>();
    private final ArrayDeque<Waiting> byDeadline = new ArrayDeque<>();

    /** Finds what an allocation may read. */
    interface KeysOf {
        /** The keys that decide what the allocation reads; empty if it does not run on the node. */
        List<String> keys(String nodeId, VariablesMark known, StateView view);
    }

    /** A waiting request, compared by identity. */
    private static final class Waiting {
        private final WatchVariables watch;
        private final Consumer<Answer> onResponse;
        private final long deadlineMs;
        private final Set<String> keys = new HashSet<>(); // its order has no effect

        private Waiting(WatchVariables watch, Consumer<Answer> onResponse, long deadlineMs) {
            this.watch = watch;
            this.onResponse = onResponse;
            this.deadlineMs = deadlineMs;
        }
    }

    VariableWatches(KeysOf keysOf) {
        this.keysOf = keysOf;
    }

    /** Answers now if the client does not know the newest variables; otherwise when they change. */
    void add(WatchVariables watch, Consumer<Answer> onResponse, StateView view, long nowMs) {
        Waiting older = waiting.get(watch.nodeId());
        if (older != null) {
            respond(older, List.of()); // The client asks about other allocations, or has connected again.
        }
        List<VariablesMark> news = news(watch, view);
        if (!news.isEmpty()) {
            onResponse.accept(new ChangedVariables(watch.requestId(), news));
            return;
        }
        Waiting newer = new Waiting(watch, onResponse, nowMs + WAIT_MAX_MS);
        for (VariablesMark mark : watch.known()) {
            newer.keys.addAll(keysOf.keys(watch.nodeId(), mark, view));
        }
        newer.keys.forEach(
                key -> byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(newer));
        waiting.put(watch.nodeId(), newer);
        byDeadline.addLast(newer);
    }

    /** Notes who waits for one of the keys that were written. */
    void onView(StateView view) {
        if (!waiting.isEmpty()) {
            view.journal().keys().forEach(key -> changed.addAll(byKey.getOrDefault(key, Set.of())));
        }
    }

    /** Some views are missing, or rights have changed: every client may have news. */
    void onViewAfterGap() {
        changed.addAll(byDeadline);
    }

    /** Answers the clients for which something changed, or whose wait is over. Returns the number of responses. */
    int doWork(StateView view, long nowMs) {
        int answeredCount = changed.isEmpty() ? 0 : respondToChanged(view);
        while (!byDeadline.isEmpty() && byDeadline.getFirst().deadlineMs <= nowMs) {
            Waiting waiter = byDeadline.removeFirst();
            if (isWaiting(waiter)) {
                respond(waiter, List.of());
                answeredCount++;
            }
        }
        return answeredCount;
    }

    private int respondToChanged(StateView view) {
        int answeredCount = 0;
        Iterator<Waiting> each = changed.iterator();
        for (int left = RESPONSES_MAX; left > 0 && each.hasNext(); left--) {
            Waiting waiter = each.next();
            each.remove();
            List<VariablesMark> news = isWaiting(waiter) ? news(waiter.watch, view) : List.of();
            if (!news.isEmpty()) {
                respond(waiter, news);
                answeredCount++;
            }
        }
        return answeredCount;
    }

    /** Passes the waiting requests to {@code again} and forgets everything, since this server no longer leads. */
    void end(Consumer<LeaderMessage.Request> again) {
        List<Waiting> all = new ArrayList<>(byDeadline);
        all.removeIf(waiter -> !isWaiting(waiter));
        waiting.clear();
        byKey.clear();
        changed.clear();
        byDeadline.clear();
        all.forEach(waiter -> again.accept(new LeaderMessage.Request(waiter.watch, true, waiter.onResponse)));
    }

    private boolean isWaiting(Waiting waiter) {
        return waiting.get(waiter.watch.nodeId()) == waiter;
    }

    private void respond(Waiting waiter, List<VariablesMark> news) {
        waiting.remove(waiter.watch.nodeId());
        for (String key : waiter.keys) {
            byKey.computeIfPresent(key, (_, others) -> others.remove(waiter) && others.isEmpty() ? null : others);
        }
        waiter.onResponse.accept(new ChangedVariables(waiter.watch.requestId(), news));
    }

    private List<VariablesMark> news(WatchVariables watch, StateView view) {
        List<VariablesMark> news = new ArrayList<>();
        for (VariablesMark known : watch.known()) {
            List<String> keys = keysOf.keys(watch.nodeId(), known, view);
            long mark = mark(keys, view);
            if (!keys.isEmpty() && mark != known.mark()) {
                news.add(new VariablesMark(known.allocation(), mark));
            }
        }
        return news;
    }

    /** A hash of the entries that wrote the values; never 0. */
    private static long mark(List<String> keys, StateView view) {
        long mark = 1;
        for (String key : keys) {
            KeyValue row = view.keyValue(key);
            mark = (mark + (row == null ? 0 : row.modifyIndex())) * MIX;
        }
        return mark == 0 ? 1 : mark;
    }
}
