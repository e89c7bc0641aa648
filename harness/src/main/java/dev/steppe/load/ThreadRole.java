package dev.steppe.load;

import dev.steppe.meter.ProcessorMeter;
import dev.steppe.meter.Usage;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Whom a thread of a load test works for. */
enum ThreadRole {
    LEADER,
    FOLLOWERS,
    /** The event loop for requests, which all servers of this process share. */
    NETWORK,
    /** The HTTP API, if jobs are submitted there. */
    API,
    /** The simulated clients, their event loop, and whoever submits the jobs. */
    CLIENTS,
    COMPILER,
    COLLECTOR,
    OTHER;

    /** Servers are called {@code load-1} and so on, after their region. */
    private static final String SERVER = "steppe-" + LoadRegion.NAME + "-";

    /** The name in results. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Server {@code leaderId} leads. */
    static ThreadRole of(String thread, int leaderId) {
        if (thread.startsWith("steppe-client") || thread.startsWith("HttpClient-")) {
            return CLIENTS;
        }
        if (thread.startsWith("steppe-api") || thread.startsWith("vert.x-")) {
            return API;
        }
        if (thread.startsWith(SERVER)) {
            String server = SERVER + leaderId;
            return thread.equals(server) || thread.startsWith(server + "-") ? LEADER : FOLLOWERS;
        }
        return switch (thread) {
            case ProcessorMeter.COMPILER -> COMPILER;
            case ProcessorMeter.COLLECTOR -> COLLECTOR;
            default -> thread.startsWith("steppe-forward") ? NETWORK : OTHER;
        };
    }

    /** The share of this role in {@code used}. */
    Usage usage(ProcessorMeter.Sample used, int leaderId) {
        return used.of(thread -> of(thread, leaderId) == this);
    }

    /** Divides the time of the process; OTHER has what no live thread of another role accounts for. */
    static Map<ThreadRole, Long> cpuNs(ProcessorMeter.Sample used, int leaderId) {
        Map<ThreadRole, Long> cpuNs = new EnumMap<>(ThreadRole.class);
        used.byName().forEach((thread, usage) -> cpuNs.merge(of(thread, leaderId), usage.cpuNs(), Long::sum));
        cpuNs.remove(OTHER);
        long knownNs = cpuNs.values().stream().mapToLong(Long::longValue).sum();
        cpuNs.put(OTHER, Math.max(0, used.processNs() - knownNs));
        return cpuNs;
    }
}
