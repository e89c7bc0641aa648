package dev.steppe.endtoend;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the users of a region saw, and the rules that it must satisfy. Each check-and-set write raises the version of
 * its register by one, so the order of writes is known, and linearizability is decided without a search. Thread-safe.
 */
final class ApiHistory {
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Integer, List<Event>> streams = new TreeMap<>();

    enum Kind {
        WRITE,
        REFUSED_WRITE,
        UNKNOWN_WRITE,
        READ,
        BLOCKING_READ,
        STALE_READ
    }

    enum Rule {
        LINEARIZABLE,
        ONE_VALUE_FOR_A_VERSION,
        ONLY_WRITTEN_VALUES,
        REFUSED_FOR_A_RIVAL,
        INDEX_MONOTONIC,
        NOT_OLDER_THAN_REQUEST,
        EVENTS_ORDERED,
        EVENTS_COMPLETE
    }

    /** The content of a register, with the entry that wrote it; version 0 = absent. */
    record Value(String key, long version, long writeId, long modifyIndex) {}

    /** A request and its response; {@code afterIndex} is its parameter {@code index}, {@code index} the header. */
    record Call(int server, long beganNs, long endedNs, long afterIndex, long index) {}

    record Operation(Kind kind, Value value, Call call) {
        boolean isWrite() {
            return kind == Kind.WRITE || kind == Kind.REFUSED_WRITE || kind == Kind.UNKNOWN_WRITE;
        }

        boolean showsValue() {
            return kind == Kind.WRITE || !isWrite();
        }
    }

    /** A change; without a value, the server's notice that it lacks the events up to {@code index}. */
    record Event(long index, @Nullable Value value) {}

    synchronized void add(Operation operation) {
        operations.add(operation);
    }

    synchronized void add(int server, Event event) {
        streams.computeIfAbsent(server, unused -> new ArrayList<>()).add(event);
    }

    synchronized long count(Predicate<Operation> test) {
        return operations.stream().filter(test).count();
    }

    /** Whether the stream of the server has delivered this value. */
    synchronized boolean hasEvent(int server, Value value) {
        return streams.getOrDefault(server, List.of()).contains(new Event(value.modifyIndex(), value));
    }

    /** The first violation of each rule that does not hold. All events must concern {@code streamedKey}. */
    synchronized Map<Rule, String> violations(String streamedKey) {
        Map<Rule, String> found = new EnumMap<>(Rule.class);
        operations.stream()
                .collect(Collectors.groupingBy(operation -> operation.value().key(), TreeMap::new, Collectors.toList()))
                .forEach((key, ofKey) ->
                        new RegisterCheck(ofKey, key.equals(streamedKey) ? streams : Map.of(), found).run());
        return found;
    }

    private record RegisterCheck(
            List<Operation> operations, Map<Integer, List<Event>> streams, Map<Rule, String> found) {
        void run() {
            NavigableMap<Long, Value> byIndex = committedValues();
            checkOrder(
                    Rule.LINEARIZABLE,
                    EnumSet.of(Kind.WRITE, Kind.READ, Kind.BLOCKING_READ),
                    operation -> 2 * operation.value().version() + (operation.isWrite() ? 0 : 1));
            checkOrder(
                    Rule.INDEX_MONOTONIC,
                    EnumSet.of(Kind.READ),
                    operation -> operation.call().index());
            for (Operation operation : operations) {
                Call call = operation.call();
                Map.Entry<Long, Value> known = byIndex.floorEntry(call.afterIndex());
                boolean isOlder = known != null
                        && operation.value().version() < known.getValue().version();
                require(Rule.NOT_OLDER_THAN_REQUEST, !isOlder && call.index() >= call.afterIndex(), operation);
                if (operation.kind() == Kind.REFUSED_WRITE) {
                    require(Rule.REFUSED_FOR_A_RIVAL, hasRival(operation), operation);
                }
            }
            streams.forEach((server, events) -> checkStream(server, events, byIndex));
        }

        private Stream<Operation> unrefusedWrites() {
            return operations.stream().filter(write -> write.isWrite() && write.kind() != Kind.REFUSED_WRITE);
        }

        private NavigableMap<Long, Value> committedValues() {
            Set<Long> writeIds =
                    unrefusedWrites().map(write -> write.value().writeId()).collect(Collectors.toSet());
            List<Value> shown = Stream.concat(
                            operations.stream().filter(Operation::showsValue).map(Operation::value),
                            streams.values().stream().flatMap(List::stream).map(Event::value))
                    .filter(value -> value != null && value.version() > 0)
                    .toList();
            Map<Long, Value> byVersion = new TreeMap<>();
            NavigableMap<Long, Value> byIndex = new TreeMap<>();
            for (Value value : shown) {
                Value first = byVersion.computeIfAbsent(value.version(), unused -> value);
                require(Rule.ONE_VALUE_FOR_A_VERSION, first.equals(value), List.of(first, value));
                require(Rule.ONLY_WRITTEN_VALUES, writeIds.contains(value.writeId()), value);
                byIndex.put(first.modifyIndex(), first);
            }
            return byIndex;
        }

        private boolean hasRival(Operation refused) {
            return unrefusedWrites()
                    .anyMatch(
                            rival -> rival.value().version() == refused.value().version()
                                    && rival.call().beganNs() < refused.call().endedNs());
        }

        /** No operation ranks below another that had ended before it began. */
        private void checkOrder(Rule rule, Set<Kind> kinds, ToLongFunction<Operation> rank) {
            List<Operation> byEnd = operations.stream()
                    .filter(operation -> kinds.contains(operation.kind()))
                    .sorted(Comparator.comparingLong(
                            operation -> operation.call().endedNs()))
                    .toList();
            NavigableMap<Long, Operation> highestAt = new TreeMap<>();
            long highest = Long.MIN_VALUE;
            for (Operation operation : byEnd) {
                long own = rank.applyAsLong(operation);
                var before = highestAt.lowerEntry(operation.call().beganNs());
                if (before != null) {
                    require(rule, rank.applyAsLong(before.getValue()) <= own, List.of(before.getValue(), operation));
                }
                if (own > highest) {
                    highest = own;
                    highestAt.put(operation.call().endedNs(), operation);
                }
            }
        }

        private void checkStream(int server, List<Event> events, NavigableMap<Long, Value> byIndex) {
            long lastIndex = 0;
            for (Event event : events) {
                Long dueIndex = byIndex.higherKey(lastIndex);
                String place = "server " + server + " sent " + event + " after index " + lastIndex;
                require(Rule.EVENTS_ORDERED, event.index() > lastIndex, place);
                require(
                        Rule.EVENTS_COMPLETE,
                        event.value() == null || dueIndex == null || event.index() <= dueIndex,
                        place);
                lastIndex = Math.max(lastIndex, event.index());
            }
            require(
                    Rule.EVENTS_COMPLETE,
                    byIndex.higherKey(lastIndex) == null,
                    "server " + server + " sent nothing after index " + lastIndex);
        }

        private void require(Rule rule, boolean holds, Object evidence) {
            if (!holds) {
                found.putIfAbsent(rule, evidence.toString());
            }
        }
    }
}
