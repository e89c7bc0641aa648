package dev.steppe.agent.routing;

import dev.steppe.agent.http.RequestRefused;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route of a request. A parameter of a path is one segment, with any character as a {@code %} escape. The id
 * of a job and the path of a variable may also contain plain slashes, as some clients do not escape them; then the path
 * is matched from its end as well. Immutable.
 */
public final class RouteTable {
    private static final Set<String> WITH_SLASHES = Set.of("{job}", "{variable}");

    private final List<Pattern> patterns;

    /** By the segment after the version, which is never a parameter. Look-up only, never iterated. */
    private final Map<String, List<Pattern>> bySubject;

    /** {@code slashed}: the position of the parameter that may have plain slashes; -1 = none. */
    private record Pattern(Route route, List<String> segments, int slashed) {
        static Pattern of(Route route) {
            List<String> segments = List.of(route.path().substring(1).split("/"));
            int slashed = -1;
            for (int i = 0; i < segments.size(); i++) {
                slashed = WITH_SLASHES.contains(segments.get(i)) ? i : slashed;
            }
            return new Pattern(route, segments, slashed);
        }
    }

    /**
     * The result of a search.
     *
     * @param route null if the path has no such method, or is not known
     * @param isKnown whether the path exists
     */
    public record Match(@Nullable Route route, Map<String, String> parameters, boolean isKnown) {}

    public RouteTable(List<Route> routes) {
        patterns = routes.stream().map(Pattern::of).toList();
        bySubject = patterns.stream().collect(Collectors.groupingBy(pattern -> subjectOf(pattern.segments())));
    }

    private static String subjectOf(List<String> segments) {
        return segments.size() < 2 ? "" : segments.get(1);
    }

    public List<Route> routes() {
        return patterns.stream().map(Pattern::route).toList();
    }

    /** The route of {@code method} and {@code path}; the path is as sent. */
    public Match find(String method, String path) {
        List<String> segments = new ArrayList<>();
        for (String segment : path.substring(1).split("/", -1)) {
            segments.add(decoded(segment));
        }
        String verb = method.equals("POST") ? "PUT" : method.equals("HEAD") ? "GET" : method;
        Match exact = find(verb, segments, false);
        return exact.isKnown() ? exact : find(verb, segments, true);
    }

    private Match find(String method, List<String> segments, boolean hasPlainSlashes) {
        boolean isKnown = false;
        Match best = new Match(null, Map.of(), false);
        int bestLiterals = -1;
        for (Pattern pattern : bySubject.getOrDefault(subjectOf(segments), List.of())) {
            Map<String, String> parameters = match(pattern, segments, hasPlainSlashes);
            if (parameters != null) {
                isKnown = true;
                int literals = pattern.segments().size() - parameters.size();
                if (pattern.route().method().equals(method) && literals > bestLiterals) {
                    bestLiterals = literals;
                    best = new Match(pattern.route(), parameters, true);
                }
            }
        }
        return best.isKnown() ? best : new Match(null, Map.of(), isKnown);
    }

    private static @Nullable Map<String, String> match(Pattern wanted, List<String> segments, boolean hasPlainSlashes) {
        List<String> pattern = wanted.segments();
        int slashed = wanted.slashed();
        int extra = segments.size() - pattern.size();
        if (extra < 0 || (extra > 0 && (slashed < 0 || !hasPlainSlashes))) {
            return null;
        }
        Map<String, String> parameters = Map.of();
        for (int i = 0; i < pattern.size(); i++) {
            String part = pattern.get(i);
            int at = slashed >= 0 && i > slashed ? i + extra : i;
            String value = i == slashed ? String.join("/", segments.subList(i, i + extra + 1)) : segments.get(at);
            if (part.startsWith("{")) {
                if (value.isEmpty()) {
                    return null;
                }
                parameters = parameters.isEmpty() ? new LinkedHashMap<>() : parameters;
                parameters.put(part.substring(1, part.length() - 1), value);
            } else if (!part.equals(value)) {
                return null;
            }
        }
        return parameters;
    }

    /** Whether {@code sent} is {@code path}, perhaps with escapes. Quick enough for an event loop. */
    public static boolean spells(String sent, String path) {
        try {
            return decoded(sent).equals(path);
        } catch (RequestRefused malformed) {
            return false;
        }
    }

    /** Undoes the escapes of one segment; a plus sign stands for itself. */
    private static String decoded(String segment) {
        try {
            return segment.indexOf('%') < 0
                    ? segment
                    : URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new RequestRefused(400, "the path has a malformed percent escape");
        }
    }
}
