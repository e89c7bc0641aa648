package dev.steppe.hcl;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The names that an expression may use. An inner scope hides names of the outer one. */
public final class Scope {
    /** Without names, and without those that clients fill in: any name is a mistake. */
    public static final Scope CONSTANT = new Scope(null, Map.of(), Map.of());

    private final @Nullable Scope outer;
    private final Map<String, HclValue> values;
    private final Map<String, Namespace> namespaces;

    private Scope(@Nullable Scope outer, Map<String, HclValue> values, Map<String, Namespace> namespaces) {
        this.outer = outer;
        this.values = values;
        this.namespaces = namespaces;
    }

    /** Values under one name that are computed when they are used, such as {@code local}. */
    public interface Namespace {
        /** The value of {@code name}; the fault says that there is none. */
        HclValue field(String name, Place place) throws HclFault;

        /** All values. */
        HclValue all(Place place) throws HclFault;
    }

    /** The scope of a file. */
    public static Scope of(Map<String, Namespace> namespaces) {
        return new Scope(null, Map.of(), Map.copyOf(namespaces));
    }

    /** An inner scope with {@code values}. */
    public Scope with(Map<String, HclValue> values) {
        return new Scope(this, Map.copyOf(values), Map.of());
    }

    /** The value of {@code name}; null if it is not defined here. */
    @Nullable
    HclValue value(String name) {
        for (Scope scope = this; scope != null; scope = scope.outer) {
            HclValue value = scope.values.get(name);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** The namespace {@code name}; null if there is none. */
    @Nullable
    Namespace namespace(String name) {
        for (Scope scope = this; scope != null; scope = scope.outer) {
            Namespace namespace = scope.namespaces.get(name);
            if (namespace != null) {
                return namespace;
            }
        }
        return null;
    }

    /** Whether only constants may be written here. */
    boolean isConstant() {
        Scope scope = this;
        while (scope.outer != null) {
            scope = scope.outer;
        }
        return scope == CONSTANT;
    }

    /** Whether {@code name} has a value here. */
    boolean defines(String name) {
        return value(name) != null || namespace(name) != null;
    }
}
