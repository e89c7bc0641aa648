package dev.steppe.model.acl;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.pattern.Glob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the sender of a request may do. Immutable, any thread.
 *
 * <p>Blocks with the same label are added up, and a {@code deny} among them wins. Of different labels only one counts:
 * the exact name, else the matching glob with the most characters other than {@code *}.
 */
@Api
public final class Rights {
    /** How the sender was identified. */
    public enum Status {
        /** ACLs are off, and everything is allowed. */
        DISABLED,
        /** No secret was sent; the policy {@value AclPolicy#ANONYMOUS} applies. */
        ANONYMOUS,
        /** The secret is that of a valid token, or a valid workload identity. */
        VALID,
        /** The token has expired, and nothing is allowed. */
        EXPIRED,
        /** No token has the secret, and nothing is allowed. */
        UNKNOWN
    }

    /** The blocks that have one label. */
    private record Grant(String label, String path, boolean denies, Set<Capability> capabilities) {
        static Grant of(AclRule rule) {
            Set<Capability> capabilities = EnumSet.noneOf(Capability.class);
            for (Capability capability : rule.granted()) {
                capabilities.add(capability);
                capabilities.addAll(capability.parts());
            }
            return new Grant(rule.label(), rule.path(), rule.denies(), capabilities);
        }

        Grant plus(Grant other) {
            Set<Capability> both = EnumSet.copyOf(capabilities);
            both.addAll(other.capabilities);
            return new Grant(label, path, denies || other.denies, both);
        }

        boolean allows(Capability capability) {
            return !denies && capabilities.contains(capability);
        }

        /** Appends the grant with the lengths of its texts, so that no label can imitate other grants. */
        void appendTo(StringBuilder text) {
            text.append(label.length())
                    .append(':')
                    .append(label)
                    .append(path.length())
                    .append(':')
                    .append(path)
                    .append(denies)
                    .append(capabilities);
        }

        boolean isGlob() {
            return (label + path).contains("*");
        }

        int literalLength() {
            return (label + path).replace("*", "").length();
        }
    }

    /** Orders grants by how closely they match. Among equally close globs, a denying glob comes first. */
    private static final Comparator<Grant> CLOSEST_FIRST = Comparator.comparing(Grant::isGlob)
            .thenComparingInt(grant -> -grant.literalLength())
            .thenComparing(grant -> !grant.denies());

    /** The rights of everybody while ACLs are off. */
    public static final Rights DISABLED = new Rights(Status.DISABLED, null, List.of());

    /** The rights of a secret that no token has. */
    public static final Rights UNKNOWN = new Rights(Status.UNKNOWN, null, List.of());

    private final Status status;
    private final @Nullable AclToken token;
    private final @Nullable WorkloadIdentity workload;
    private final boolean isManagement;
    private final List<String> policies;
    private final Map<Scope, List<Grant>> grants = new EnumMap<>(Scope.class);
    private final List<Grant> workerGrants;

    /** Computed when it is first needed; a race computes it twice. */
    private @Nullable String fingerprint;

    private Rights(Status status, @Nullable AclToken token, List<AclPolicy> policies) {
        this(status, token, null, policies);
    }

    private Rights(
            Status status, @Nullable AclToken token, @Nullable WorkloadIdentity workload, List<AclPolicy> policies) {
        this.status = status;
        this.workload = workload;
        this.token = token;
        this.policies =
                policies.stream().map(AclPolicy::name).distinct().sorted().toList();
        isManagement = status == Status.DISABLED
                || (status == Status.VALID && token != null && token.spec().isManagement());
        Map<Scope, Map<String, Grant>> byLabel = new EnumMap<>(Scope.class);
        Map<String, Grant> ofWorkers = new TreeMap<>();
        for (AclPolicy policy : policies) {
            for (AclRule rule : policy.rules()) {
                Map<String, Grant> ofKind = rule.namesWorkers()
                        ? ofWorkers
                        : byLabel.computeIfAbsent(rule.scope(), scope -> new TreeMap<>());
                ofKind.merge(rule.label() + " " + rule.path(), Grant.of(rule), Grant::plus);
            }
        }
        byLabel.forEach((scope, merged) -> {
            List<Grant> ordered = new ArrayList<>(merged.values());
            ordered.sort(CLOSEST_FIRST);
            grants.put(scope, ordered);
        });
        workerGrants = ofWorkers.values().stream().sorted(CLOSEST_FIRST).toList();
    }

    /** The rights of a token that has {@code policies}, itself or through its roles. */
    public static Rights of(AclToken token, List<AclPolicy> policies) {
        return new Rights(Status.VALID, token, policies);
    }

    /** The rights of a task: {@code policies}, its own variables, and the services of its namespace. */
    public static Rights ofWorkload(WorkloadIdentity workload, List<AclPolicy> policies) {
        return new Rights(Status.VALID, null, workload, policies);
    }

    /** The rights of a request without a secret. */
    public static Rights anonymous(List<AclPolicy> policies) {
        return new Rights(Status.ANONYMOUS, null, policies);
    }

    /** These rights, or none if the token has expired at {@code wallTimeMs}. */
    public Rights at(long wallTimeMs) {
        if (workload != null && workload.isExpiredAt(wallTimeMs)) {
            return new Rights(Status.EXPIRED, null, List.of());
        }
        return token != null && token.isExpiredAt(wallTimeMs) ? new Rights(Status.EXPIRED, token, List.of()) : this;
    }

    /** How the sender was identified. */
    public Status status() {
        return status;
    }

    /**
     * The sender's token; null unless the status is {@code VALID} or {@code EXPIRED}, and null for a workload identity.
     */
    public @Nullable AclToken token() {
        return token;
    }

    /** The sender's workload identity; null unless the secret is a valid workload identity. */
    public @Nullable WorkloadIdentity workload() {
        return workload;
    }

    /** The names of the existing policies that apply, in order. */
    public List<String> policies() {
        return policies;
    }

    /** Whether everything is allowed: by a valid management token, or because ACLs are off. */
    public boolean isManagement() {
        return isManagement;
    }

    /** A text that is equal only for rights that allow the same, whichever tokens and policies they come from. */
    public String fingerprint() {
        if (isManagement) {
            return "management";
        }
        if (status == Status.EXPIRED || status == Status.UNKNOWN) {
            return "invalid";
        }
        String known = fingerprint;
        if (known == null) {
            StringBuilder text = new StringBuilder(status.name());
            grants.forEach((scope, ordered) -> ordered.forEach(grant -> grant.appendTo(text.append(scope))));
            workerGrants.forEach(grant -> grant.appendTo(text.append("WORKER")));
            if (workload != null) {
                for (String name : List.of(workload.namespace(), workload.jobId(), workload.group(), workload.task())) {
                    text.append(' ').append(name.length()).append(':').append(name);
                }
            }
            known = Secrets.hash(text.toString());
            fingerprint = known;
        }
        return known;
    }

    /** Whether a capability of a block without a label, such as {@link Capability#NODE_READ}, is granted. */
    public boolean allows(Capability capability) {
        return isManagement || (!capability.scope().hasLabel() && allows(capability, ""));
    }

    /** Whether the capability is granted for the namespace, node pool or host volume {@code name}. */
    public boolean allows(Capability capability, String name) {
        if (isManagement) {
            return true;
        }
        Grant grant = capability.scope() == Scope.VARIABLES ? null : closest(capability.scope(), name, "");
        return grant != null && grant.allows(capability);
    }

    /** Whether a worker may speak for the node, by a block {@link AclRule#worker worker}. */
    public boolean allowsWorker(String nodeId) {
        if (isManagement) {
            return true;
        }
        for (Grant grant : workerGrants) {
            if (Glob.matches(grant.label(), nodeId)) {
                return !grant.denies();
            }
        }
        return false;
    }

    /** Whether a worker may speak for some node. */
    @Internal
    public boolean allowsSomeWorker() {
        return isManagement || workerGrants.stream().anyMatch(grant -> !grant.denies());
    }

    /** Whether the capability is granted for a variable. A namespace that is denied hides its variables, too. */
    public boolean allowsVariable(Capability capability, String namespace, String path) {
        if (isManagement) {
            return true;
        }
        Grant grant = closest(Scope.VARIABLES, namespace, path);
        if (grant != null && grant.denies()) {
            return false;
        }
        boolean isGranted = grant != null && grant.allows(capability);
        return (isGranted || isImplied(capability, namespace, path)) && !isDenied(namespace);
    }

    /** Whether a {@code deny} covers the variable or its namespace, even if a closer block overrides it. */
    boolean hasDenyFor(String namespace, String path) {
        return isDenied(namespace)
                || grantsOf(Scope.VARIABLES).stream()
                        .anyMatch(grant -> grant.denies()
                                && Glob.matches(grant.label(), namespace)
                                && Glob.matches(grant.path(), path));
    }

    private boolean isImplied(Capability capability, String namespace, String path) {
        return workload != null
                && (capability == Capability.VARIABLE_READ || capability == Capability.VARIABLE_LIST)
                && workload.namespace().equals(namespace)
                && workload.variablePaths().contains(path);
    }

    /** Whether the services of the namespace may be read: with {@code read-job}, or by one of its tasks. */
    public boolean allowsServices(String namespace) {
        return allows(Capability.READ_JOB, namespace)
                || (workload != null && workload.namespace().equals(namespace) && !isDenied(namespace));
    }

    /** Whether some label has the capability. */
    public boolean allowsAnywhere(Capability capability) {
        for (Grant grant : grantsOf(capability.scope())) {
            if (grant.allows(capability)) {
                return true;
            }
        }
        return isManagement;
    }

    /** Whether any capability is granted for {@code name}; for a namespace, those for its variables count. */
    public boolean allowsAnything(Scope scope, String name) {
        if (isManagement) {
            return true;
        }
        Grant grant = closest(scope, name, "");
        if (grant != null && (grant.denies() || !grant.capabilities().isEmpty())) {
            return !grant.denies();
        }
        return scope == Scope.NAMESPACE
                && grantsOf(Scope.VARIABLES).stream()
                        .anyMatch(path -> !path.denies() && Glob.matches(path.label(), name));
    }

    private boolean isDenied(String namespace) {
        Grant grant = closest(Scope.NAMESPACE, namespace, "");
        return grant != null && grant.denies();
    }

    private @Nullable Grant closest(Scope scope, String name, String path) {
        for (Grant grant : grantsOf(scope)) {
            if (Glob.matches(grant.label(), name) && Glob.matches(grant.path(), path)) {
                return grant;
            }
        }
        return null;
    }

    private List<Grant> grantsOf(Scope scope) {
        return grants.getOrDefault(scope, List.of());
    }

    @Override
    public String toString() {
        return token == null ? status.name() : status + " " + token.accessorId();
    }
}
