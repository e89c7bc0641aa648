package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import dev.steppe.jobspec.Times;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The parameters of a request. Some clients send a parameter twice: the first one counts. Immutable. */
public final class Query {
    /** The longest time for which a read waits for a change, and how long it waits by default. */
    static final long WAIT_MAX_MS = 300_000;

    private static final Set<String> ZERO_VALUES = Set.of("", "0", "false", "False", "FALSE");

    /** A name without an equals sign has no values. */
    private final Map<String, List<String>> parameters;

    private Query(Map<String, List<String>> parameters) {
        this.parameters = parameters;
    }

    /** Parses the part of an address after the question mark. */
    public static Query of(String text) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        for (String part : text.split("&", -1)) {
            if (!part.isEmpty()) {
                int equals = part.indexOf('=');
                String name = equals < 0 ? part : part.substring(0, equals);
                List<String> values = parameters.computeIfAbsent(decoded(name), _ -> new ArrayList<>());
                if (equals >= 0) {
                    values.add(decoded(part.substring(equals + 1)));
                }
            }
        }
        return new Query(parameters);
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new RequestRefused(BAD_REQUEST, "a parameter has a malformed percent escape");
        }
    }

    /** The first value; empty if absent. */
    public String text(String name) {
        List<String> values = parameters.get(name);
        return values == null || values.isEmpty() ? "" : values.get(0);
    }

    /** All values. */
    public List<String> texts(String name) {
        return List.copyOf(parameters.getOrDefault(name, List.of()));
    }

    /** The parameters that request something: all but those that are empty, 0 or false. A name alone is a set flag. */
    public List<String> namesWithValues() {
        List<String> names = new ArrayList<>();
        parameters.forEach((name, values) -> {
            if (values.isEmpty() || !ZERO_VALUES.containsAll(values)) {
                names.add(name);
            }
        });
        return names;
    }

    /** The same with {@code value} for the parameter {@code name}. */
    public Query with(String name, String value) {
        Map<String, List<String>> changed = new LinkedHashMap<>(parameters);
        changed.put(name, List.of(value));
        return new Query(changed);
    }

    /** One of {@code choices}; empty if absent. */
    public String choice(String name, String... choices) {
        String text = text(name);
        if (!text.isEmpty() && !List.of(choices).contains(text)) {
            throw new RequestRefused(BAD_REQUEST, name + " must be " + String.join(" or ", choices));
        }
        return text;
    }

    public boolean has(String name) {
        return parameters.containsKey(name);
    }

    /** A flag: {@code true}, {@code True} or {@code 1}; the name alone counts as well. */
    public boolean flag(String name) {
        return has(name) && isFlag(text(name), name);
    }

    private static boolean isFlag(String value, String name) {
        return switch (value) {
            case "", "true", "True", "TRUE", "1", "t", "T" -> true;
            case "false", "False", "FALSE", "0", "f", "F" -> false;
            default ->
                throw new RequestRefused(
                        BAD_REQUEST, "Expect `true` or `false` for `" + name + "` query string parameter");
        };
    }

    /** A number from 0; {@code whenAbsent} if absent or empty. */
    public long number(String name, long whenAbsent, String refusal) {
        String text = text(name);
        if (text.isEmpty()) {
            return whenAbsent;
        }
        try {
            return Long.parseUnsignedLong(text) < 0 ? Long.MAX_VALUE : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new RequestRefused(BAD_REQUEST, refusal);
        }
    }

    /** The index after which a change is awaited; 0 = answer at once. */
    public long index() {
        return number("index", 0, "Invalid index");
    }

    /** How long a read waits for a change. */
    public long waitMs() {
        String text = text("wait");
        if (text.isEmpty()) {
            return WAIT_MAX_MS;
        }
        long waitMs = Times.durationMs(text);
        if (waitMs < 0) {
            throw new RequestRefused(BAD_REQUEST, "Invalid wait time");
        }
        return waitMs == 0 ? WAIT_MAX_MS : Math.min(waitMs, WAIT_MAX_MS);
    }

    /** The namespace; {@code default} if the request names none, {@code *} for all. */
    public String namespace() {
        String namespace = text("namespace");
        return namespace.isEmpty() ? "default" : namespace;
    }
}
