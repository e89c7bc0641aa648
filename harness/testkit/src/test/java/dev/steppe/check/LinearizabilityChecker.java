package dev.steppe.check;

import dev.steppe.check.LinearizabilityVerdict.Linearizable;
import dev.steppe.check.LinearizabilityVerdict.NotLinearizable;
import dev.steppe.check.LinearizabilityVerdict.Undecided;
import dev.steppe.check.SequentialModel.Call;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a finite history of overlapping calls is linearizable: whether there is an order in which the calls
 * could have picked effect one by one, each between its invocation and its return. Deterministic, including the number
 * of steps.
 *
 * <p>Linearizability is local [1], so each key is searched separately. The search is depth-first [2]: it picks a call
 * that was invoked before the earliest remaining return, applies it to the model and continues from the resulting
 * state; if no call can be picked, it backtracks. A configuration, which is the set of picked calls and the state, is
 * entered only once [3]. Answered calls and their returns are in one linked list. Calls without a response are in a
 * second list, are tried last, and need not be picked at all.
 *
 * <p>If there is no such order, the latest return that the search could not pass ends the shortest prefix that has
 * none: the search only picks calls invoked before the earliest remaining return, so it reaches a return if and only if
 * everything before that return can be explained.
 *
 * <p>[1] Herlihy, Wing: Linearizability, TOPLAS 1990, §3.2. [2] Wing, Gong: Testing and Verifying Concurrent Objects,
 * JPDC 1993. [3] Lowe: Testing for Linearizability, CCPE 2017, §3.
 */
public final class LinearizabilityChecker<S, O> {
    private final SequentialModel<S, O> model;
    private final long stepMaxCount;

    /**
     * A checker, which keeps no state between histories.
     *
     * @param stepMaxCount steps of the model after which the search under one key is abandoned; each step may keep one
     *     configuration in memory
     */
    public LinearizabilityChecker(SequentialModel<S, O> model, long stepMaxCount) {
        this.model = model;
        this.stepMaxCount = stepMaxCount;
    }

    /** The verdict on a history. The calls may be in any order; it decides among calls with equal times. */
    public LinearizabilityVerdict<O> check(List<Call<O>> history) {
        Map<Long, List<Call<O>>> parts = new TreeMap<>();
        for (Call<O> call : history) {
            parts.computeIfAbsent(model.key(call.operation()), key -> new ArrayList<>())
                    .add(call);
        }
        long stepCount = 0;
        @Nullable NotLinearizable<O> first = null;
        @Nullable Undecided<O> open = null;
        for (Map.Entry<Long, List<Call<O>>> part : parts.entrySet()) {
            Search<S, O> search = new Search<>(model, part.getKey(), part.getValue());
            LinearizabilityVerdict<O> verdict = search.run(stepMaxCount);
            stepCount += search.stepCount;
            if (verdict instanceof NotLinearizable<O> bad && (first == null || isEarlier(bad, first))) {
                first = bad;
            } else if (verdict instanceof Undecided<O> undecided && open == null) {
                open = undecided;
            }
        }
        if (first != null) {
            return first;
        }
        return open != null ? open : new Linearizable<>(stepCount);
    }

    private static boolean isEarlier(NotLinearizable<?> left, NotLinearizable<?> right) {
        return left.offending().returnedAt() < right.offending().returnedAt();
    }

    /** The search under one key. Calls are numbered in order of invocation. */
    private static final class Search<S, O> {
        private static final int NONE = -1;

        private final SequentialModel<S, O> model;
        private final long key;
        private final List<Call<O>> calls;
        private final EventLists events;
        private final Picked<S> picked = new Picked<>();
        private final List<S> statesBefore = new ArrayList<>();
        private S state;
        private int blockedBy = NONE;
        private String blockedIn = "";
        private long stepCount;

        Search(SequentialModel<S, O> model, long key, List<Call<O>> part) {
            this.model = model;
            this.key = key;
            calls = new ArrayList<>(part);
            calls.sort(Comparator.comparingLong(Call::invokedAt));
            events = new EventLists(calls);
            state = model.initial();
        }

        LinearizabilityVerdict<O> run(long stepMaxCount) {
            int candidate = events.firstCandidate();
            while (events.isResponseLeft()) {
                if (candidate == NONE) {
                    blocked();
                    if (statesBefore.isEmpty()) {
                        return notLinearizable();
                    }
                    candidate = backtrack();
                    continue;
                }
                if (stepCount == stepMaxCount) {
                    return new Undecided<>(key, stepCount);
                }
                candidate = tryPick(candidate) ? events.firstCandidate() : events.candidateAfter(candidate);
            }
            return new Linearizable<>(stepCount);
        }

        private boolean tryPick(int call) {
            stepCount++;
            @Nullable S after = model.step(state, calls.get(call).operation());
            if (after == null || !picked.enter(events.rank(call), events.isOpen(call), after)) {
                return false;
            }
            events.lift(call);
            statesBefore.add(state);
            state = after;
            return true;
        }

        private int backtrack() {
            state = statesBefore.remove(statesBefore.size() - 1);
            int call = events.putBack();
            picked.leave(events.rank(call), events.isOpen(call));
            return events.candidateAfter(call);
        }

        private void blocked() {
            int call = events.firstReturnedCall();
            if (blockedBy == NONE || events.isReturnedLater(call, blockedBy)) {
                blockedBy = call;
                blockedIn = "one order gets to " + state + " after " + statesBefore.size();
            }
        }

        private NotLinearizable<O> notLinearizable() {
            Call<O> offending = calls.get(blockedBy);
            List<Call<O>> prefix = new ArrayList<>();
            for (int i = 0; i < calls.size(); i++) {
                if (calls.get(i).invokedAt() <= offending.returnedAt()) {
                    prefix.add(calls.get(i));
                }
            }
            String explanation = "no order of the " + prefix.size() + " calls under key " + key
                    + " that were invoked by " + offending.returnedAt() + " explains " + offending + ": " + blockedIn;
            return new NotLinearizable<>(key, prefix, offending, explanation);
        }
    }

    /** The picked calls, and every configuration entered so far. */
    private static final class Picked<S> {
        private final BitSet answered = new BitSet();
        private final BitSet open = new BitSet();
        private final Set<Configuration<S>> entered = new HashSet<>();

        /** Picks a call by its rank; returns false and changes nothing if the configuration was entered before. */
        boolean enter(int rank, boolean isOpen, S after) {
            BitSet bits = isOpen ? open : answered;
            bits.set(rank);
            if (entered.add(configuration(after))) {
                return true;
            }
            bits.clear(rank);
            return false;
        }

        void leave(int rank, boolean isOpen) {
            (isOpen ? open : answered).clear(rank);
        }

        /**
         * Answered calls are picked nearly in order of invocation, so only those beyond the contiguous prefix are
         * copied.
         */
        private Configuration<S> configuration(S state) {
            int from = answered.nextClearBit(0);
            return new Configuration<>(from, answered.get(from, answered.length()), (BitSet) open.clone(), state);
        }
    }

    /** All answered calls below {@code fromRank} are picked, and those in {@code answered}, which counts from there. */
    private record Configuration<S>(int fromRank, BitSet answered, BitSet open, S state) {}

    /**
     * The remaining history as linked lists. Node {@code i} is the invocation of call {@code i}, node {@code n + i} its
     * return; 2n and 2n + 1 are the sentinels of the answered calls and of the calls without a response.
     */
    private static final class EventLists {
        private final int callCount;
        private final int[] next;
        private final int[] previous;
        private final int[] positions;
        private final int[] ranks;
        private final BitSet openCalls = new BitSet();
        private final int[] liftedCalls;
        private int liftedCount;
        private int responsesLeftCount;

        EventLists(List<? extends Call<?>> calls) {
            callCount = calls.size();
            next = new int[2 * callCount + 2];
            previous = new int[2 * callCount + 2];
            positions = new int[2 * callCount + 2];
            ranks = new int[callCount];
            liftedCalls = new int[callCount];
            next[answeredRing()] = answeredRing();
            previous[answeredRing()] = answeredRing();
            next[openRing()] = openRing();
            previous[openRing()] = openRing();
            List<Integer> nodes = new ArrayList<>();
            for (int i = 0; i < callCount; i++) {
                nodes.add(i);
                openCalls.set(i, calls.get(i).isOpen());
                ranks[i] = isOpen(i) ? i - responsesLeftCount : responsesLeftCount++;
                if (!isOpen(i)) {
                    nodes.add(callCount + i);
                }
            }
            // At equal times invocations come first: their nodes have the smaller numbers.
            nodes.sort(Comparator.comparingLong((Integer node) -> node < callCount
                            ? calls.get(node).invokedAt()
                            : calls.get(node - callCount).returnedAt())
                    .thenComparing(Comparator.naturalOrder()));
            for (int i = 0; i < nodes.size(); i++) {
                int node = nodes.get(i);
                positions[node] = i + 1;
                int ring = openCalls.get(node) ? openRing() : answeredRing();
                previous[node] = previous[ring];
                next[node] = ring;
                insert(node);
            }
        }

        boolean isOpen(int call) {
            return openCalls.get(call);
        }

        /** The call's number among the answered calls, or among those without a response, in order of invocation. */
        int rank(int call) {
            return ranks[call];
        }

        boolean isResponseLeft() {
            return responsesLeftCount > 0;
        }

        /** The call with the earliest remaining return. */
        int firstReturnedCall() {
            return firstReturn() - callCount;
        }

        boolean isReturnedLater(int call, int other) {
            return positions[callCount + call] > positions[callCount + other];
        }

        int firstCandidate() {
            return candidateAfter(answeredRing());
        }

        /** The next call invoked before the earliest remaining return, or NONE. */
        int candidateAfter(int node) {
            int from = node;
            if (!openCalls.get(node)) {
                if (next[node] < callCount) {
                    return next[node];
                }
                from = openRing();
            }
            int candidate = next[from];
            return candidate < callCount && positions[candidate] < positions[firstReturn()] ? candidate : Search.NONE;
        }

        void lift(int call) {
            liftedCalls[liftedCount++] = call;
            remove(call);
            if (!isOpen(call)) {
                remove(callCount + call);
                responsesLeftCount--;
            }
        }

        /** Restores the call that was removed last. */
        int putBack() {
            int call = liftedCalls[--liftedCount];
            if (!isOpen(call)) {
                insert(callCount + call);
                responsesLeftCount++;
            }
            insert(call);
            return call;
        }

        /** The node of the earliest remaining return; the sentinel if there is none. */
        private int firstReturn() {
            int node = next[answeredRing()];
            while (node < callCount) {
                node = next[node];
            }
            return node;
        }

        private void remove(int node) {
            next[previous[node]] = next[node];
            previous[next[node]] = previous[node];
        }

        private void insert(int node) {
            next[previous[node]] = node;
            previous[next[node]] = node;
        }

        private int answeredRing() {
            return 2 * callCount;
        }

        private int openRing() {
            return 2 * callCount + 1;
        }
    }
}
