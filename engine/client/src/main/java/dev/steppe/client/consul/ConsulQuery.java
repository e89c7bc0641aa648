package dev.steppe.client.consul;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.DataQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a template asks of Consul, read from an argument such as {@code tag.web@dc2~_agent|passing,warning}.
 *
 * @param name of the service or node, or the path of a key
 * @param parameters of the request, encoded
 * @param statuses that the instances of a service may have
 */
public record ConsulQuery(Kind kind, String name, List<String> parameters, Set<String> statuses) {
    private static final List<String> STATUSES = List.of("passing", "warning", "critical", "maintenance");
    private static final List<String> SCOPES = List.of("ns", "partition", "peer", "sameness-group");

    /** The template functions that make a query. */
    public enum Kind {
        SERVICE,
        SERVICES,
        NODE,
        NODES,
        DATACENTERS,
        KEY,
        LS,
        TREE;

        boolean isOfKeys() {
            return this == KEY || this == LS || this == TREE;
        }
    }

    /** An argument that is no query. */
    public static final class MalformedException extends OperatingFault {
        private static final long serialVersionUID = 1L;

        MalformedException(String message) {
            super(message);
        }
    }

    /** A text from whose end parts are taken. */
    private static final class Remainder {
        private String text;

        Remainder(String text) {
            this.text = text;
        }

        /** What follows the last {@code sign}; empty if there is none. */
        String takeAfter(char sign) {
            int start = text.lastIndexOf(sign);
            String part = start < 0 ? "" : text.substring(start + 1);
            text = start < 0 ? text : text.substring(0, start);
            return part;
        }
    }

    /** Reads a call of one of the functions in {@link Kind}. */
    public static ConsulQuery parse(DataQuery query) throws MalformedException {
        Kind kind = Kind.valueOf(query.function().toUpperCase(Locale.ROOT));
        Remainder rest = new Remainder(String.join("|", query.arguments()));
        List<String> parameters = new ArrayList<>();
        Set<String> statuses = kind == Kind.SERVICE ? statuses(rest.takeAfter('|')) : Set.of();
        if (kind == Kind.SERVICE || kind == Kind.NODES) {
            add(parameters, "near", rest.takeAfter('~'));
        }
        add(parameters, "dc", rest.takeAfter('@'));
        for (String scope : rest.takeAfter('?').split("&", -1)) {
            int equals = scope.indexOf('=');
            if (equals > 0 && SCOPES.contains(scope.substring(0, equals))) {
                add(parameters, scope.substring(0, equals), scope.substring(equals + 1));
            } else if (!scope.isEmpty()) {
                throw new MalformedException("after ? only " + String.join(", ", SCOPES) + " may be set");
            }
        }
        String name = rest.text;
        if (kind == Kind.SERVICE) {
            int dot = name.lastIndexOf('.');
            add(parameters, "tag", name.substring(0, Math.max(0, dot)));
            name = name.substring(dot + 1);
        }
        check(kind, name);
        return new ConsulQuery(kind, name, List.copyOf(parameters), statuses);
    }

    private static void add(List<String> parameters, String name, String value) {
        if (!value.isEmpty()) {
            parameters.add(name + "=" + ConsulApi.encoded(value));
        }
    }

    private static Set<String> statuses(String filter) throws MalformedException {
        Set<String> statuses = new TreeSet<>();
        for (String word : filter.split(",", -1)) {
            if (word.strip().equals("any")) {
                statuses.addAll(STATUSES);
            } else if (STATUSES.contains(word.strip())) {
                statuses.add(word.strip());
            } else if (!word.isBlank()) {
                throw new MalformedException("a filter is any, or some of " + String.join(", ", STATUSES));
            }
        }
        return statuses.isEmpty() ? Set.of("passing") : Set.copyOf(statuses);
    }

    /** Refuses a name that would lead to another route, which the node's token might be allowed to read. */
    private static void check(Kind kind, String name) throws MalformedException {
        if (steps(name).anyMatch(step -> step.equals(".") || step.equals(".."))) {
            throw new MalformedException("a name or path must not have the parts . and ..");
        } else if ((kind == Kind.SERVICES || kind == Kind.NODES) && !name.isEmpty()) {
            throw new MalformedException("the argument names only a datacenter, as in @dc2");
        }
    }

    private static Stream<String> steps(String path) {
        return Stream.of(path.split("/", -1)).filter(step -> !step.isEmpty());
    }

    /** Whether it names nothing, as happens when a template computes the name. */
    boolean isOfNothing() {
        return (kind == Kind.KEY && prefix().isEmpty())
                || (name.isEmpty() && (kind == Kind.SERVICE || kind.isOfKeys()));
    }

    /** The path of a key as Consul has it: without a leading or repeated slash. */
    String prefix() {
        String path = steps(name).collect(Collectors.joining("/"));
        return name.endsWith("/") && !path.isEmpty() ? path + "/" : path;
    }

    /**
     * The path and query of its request; null if that needs the agent's name.
     *
     * @param ownNode that name; empty if it is unknown
     */
    @Nullable
    String target(String ownNode) {
        String node = name.isEmpty() ? ownNode : name;
        if (kind == Kind.NODE && node.isEmpty()) {
            return null;
        }
        List<String> all = new ArrayList<>(parameters);
        if (kind == Kind.LS || kind == Kind.TREE) {
            all.add("recurse");
        } else if (statuses.equals(Set.of("passing"))) {
            all.add("passing");
        }
        String path = switch (kind) {
            case SERVICE -> "health/service/" + ConsulApi.encoded(name);
            case SERVICES -> "catalog/services";
            case NODE -> "catalog/node/" + ConsulApi.encoded(node);
            case NODES -> "catalog/nodes";
            case DATACENTERS -> "catalog/datacenters";
            case KEY, LS, TREE -> "kv/" + ConsulApi.encoded(prefix()).replace("%2F", "/");
        };
        return all.isEmpty() ? path : path + "?" + String.join("&", all);
    }
}
