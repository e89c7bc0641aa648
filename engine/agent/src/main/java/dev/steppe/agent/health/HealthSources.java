package dev.steppe.agent.health;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The parts of an agent that report problems. A source is called for every probe and scrape, on any thread, so it only
 * reads what it knows already: it waits for neither a disk nor another agent. Thread-safe.
 */
public final class HealthSources {
    /** The part that also has a field of its own in the response of the health route. */
    public static final String CERTIFICATES = "certificates";

    private static final long REMINDER_MS = TimeUnit.HOURS.toMillis(12);

    private final List<Source> sources = new CopyOnWriteArrayList<>();

    /** When each present problem was last due for the log. Look-up only; guarded by this. */
    private Map<Problem, Long> loggedMs = new HashMap<>();

    /** {@code region} is empty for a source of the whole agent. */
    private record Source(String region, String part, Supplier<List<Problem>> problems) {}

    /** Adds a source that concerns every role of the agent. {@code part} is a word in lower case. */
    public void add(String part, Supplier<List<Problem>> problems) {
        sources.add(new Source("", part, problems));
    }

    /** Adds a source that concerns only this agent's server of {@code region}. */
    public void addOfServer(String region, String part, Supplier<List<Problem>> problems) {
        sources.add(new Source(region, part, problems));
    }

    /** The problems of the agent by part; a sound part has an empty list. */
    public SortedMap<String, List<Problem>> ofAgent() {
        return withServer("");
    }

    /** The same together with those of its server of {@code region}. */
    public SortedMap<String, List<Problem>> withServer(String region) {
        SortedMap<String, List<Problem>> parts = new TreeMap<>();
        for (Source source : sources) {
            if (source.region().isEmpty() || source.region().equals(region)) {
                parts.computeIfAbsent(source.part(), _ -> new ArrayList<>())
                        .addAll(source.problems().get());
            }
        }
        return parts;
    }

    /** The problems that have appeared since the last call, and every twelve hours those that last. */
    public synchronized List<Problem> dueForLog(long monotonicMs) {
        List<Problem> due = new ArrayList<>();
        Map<Problem, Long> present = new HashMap<>();
        for (Source source : sources) {
            for (Problem problem : source.problems().get()) {
                Long lastMs = loggedMs.get(problem);
                boolean isDue = lastMs == null || monotonicMs - lastMs >= REMINDER_MS;
                if (present.put(problem, isDue ? Long.valueOf(monotonicMs) : lastMs) == null && isDue) {
                    due.add(problem);
                }
            }
        }
        loggedMs = present;
        return due;
    }
}
