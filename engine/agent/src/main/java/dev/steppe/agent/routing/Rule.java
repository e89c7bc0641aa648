package dev.steppe.agent.routing;

import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.state.StateView;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Which rights a request needs to reach its {@link Route}. A rule is not evaluated for a management token, or while
 * ACLs are off. It is evaluated again when a blocking query responds, and for as long as a stream is open.
 *
 * <p>The result may depend on the request, on the state and on what the rights grant, but not on which token has them:
 * tokens with equal grants share responses. Any thread.
 */
@FunctionalInterface
public interface Rule {
    /** Admits every request, even one with an unknown or expired token. */
    Rule ANYONE = described("none", (call, view) -> true);

    /** Admits every valid token, and requests without one. The route shows only what their rights allow. */
    Rule FILTERED = described(
            "none; the response follows the token's rights",
            (call, view) -> call.rights().status() == Rights.Status.VALID
                    || call.rights().status() == Rights.Status.ANONYMOUS);

    /** Admits management tokens only. */
    Rule MANAGEMENT =
            described("a management token", (call, view) -> call.rights().isManagement());

    /** Whether the rights of {@code call} suffice in {@code view}. May refuse a malformed request by throwing. */
    boolean allows(Call call, StateView view);

    /** The rights in words, for the OpenAPI document; empty for a bare condition, which no route may have. */
    default String description() {
        return "";
    }

    /** A rule with its description. */
    record Described(String description, Rule rule) implements Rule {
        @Override
        public boolean allows(Call call, StateView view) {
            return rule.allows(call, view);
        }
    }

    /** {@code rule} with a description, such as {@code a management token}. */
    static Rule described(String description, Rule rule) {
        return new Described(description, rule);
    }

    /** The capability as a policy grants it, such as {@code `read-job`} or {@code `node` read}. */
    static String words(Capability capability) {
        if (capability.scope() == Capability.Scope.NAMESPACE) {
            return "`" + capability.word() + "`";
        }
        String name = capability.name().toLowerCase(Locale.ROOT);
        String word = capability.word().isEmpty() ? name.substring(name.lastIndexOf('_') + 1) : capability.word();
        return "`" + capability.scope().word() + "` " + word;
    }

    /** Finds the object that a request names by its id. */
    @FunctionalInterface
    interface Lookup {
        /**
         * The namespace of the object. If the object is missing, the lookup of a {@link Route.Read} returns null, as a
         * read is checked against the very state that it reads. Any other lookup throws, as the object might appear
         * before the route runs.
         */
        @Nullable
        String namespace(Call call, StateView view);
    }

    /** Needs the capability: for the namespace of the query or the node pool of the path, if it is granted by name. */
    static Rule of(Capability capability) {
        Rule rule = switch (capability.scope()) {
            case NAMESPACE ->
                (call, view) -> call.rights().allows(capability, call.query().namespace());
            case NODE_POOL -> (call, view) -> call.rights().allows(capability, call.path("pool"));
            default -> (call, view) -> call.rights().allows(capability);
        };
        return described(words(capability), rule);
    }

    /** Needs the capability in the namespace of the object, whichever namespace the query names. */
    static Rule of(Capability capability, Lookup object) {
        return described(words(capability), anywhere(capability).and((call, view) -> {
            String namespace = object.namespace(call, view);
            return namespace == null || call.rights().allows(capability, namespace);
        }));
    }

    /** Needs the capability for at least one name. */
    static Rule anywhere(Capability capability) {
        return described(
                words(capability) + " in any " + capability.scope().word().replace('_', ' '),
                (call, view) -> call.rights().allowsAnywhere(capability));
    }

    /**
     * Needs the capability in the namespace of the query, or for {@code *} in any. The route selects its rows with
     * {@link Call#namespaces}.
     */
    static Rule listing(Capability capability) {
        Rule named = of(capability);
        return described(
                named.description(),
                (call, view) -> call.query().namespace().equals("*")
                        ? call.rights().allowsAnywhere(capability)
                        : named.allows(call, view));
    }

    /** Needs both rules. */
    default Rule and(Rule other) {
        return described(joined(" and ", other), (call, view) -> allows(call, view) && other.allows(call, view));
    }

    /** Needs either rule. */
    default Rule or(Rule other) {
        return described(joined(" or ", other), (call, view) -> allows(call, view) || other.allows(call, view));
    }

    /** Empty unless both rules are described, as a half would mislead. */
    private String joined(String conjunction, Rule other) {
        return description().isEmpty() || other.description().isEmpty()
                ? ""
                : description() + conjunction + other.description();
    }
}
