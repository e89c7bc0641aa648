package dev.steppe.replication;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Opaque;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares what two values of a policy, role or token grant. Stateless, any thread. */
final class Narrowing {
    private Narrowing() {}

    /**
     * Whether the change from {@code before} to {@code after} may take a right away; true in doubt. Adding can do that
     * too: a deny or a closer label holds against the other policies of a token or task.
     *
     * @param before empty for a new object
     * @param values of the policies and roles that either names; empty for a missing one
     */
    static boolean mayWithdraw(ReplicatedKind kind, String before, String after, Function<ObjectKey, String> values) {
        try {
            if (kind == ReplicatedKind.POLICY) {
                AclPolicy policy = policyOf(after);
                boolean isNewlyAttached = !policy.jobAcl().equals(JobAcl.NONE)
                        && (before.isEmpty()
                                || !policy.jobAcl().equals(policyOf(before).jobAcl()));
                return (isNewlyAttached && !denials(policy).isEmpty())
                        || !(before.isEmpty() || isWithin(kind, before, after));
            } else if (before.isEmpty() || !isWithin(kind, before, after)) {
                return !before.isEmpty();
            } else if (kind == ReplicatedKind.TOKEN && specOf(after).isManagement()) {
                return false;
            }
            SortedSet<String> former = policiesOf(kind, before, values);
            SortedSet<String> present = policiesOf(kind, after, values);
            return !former.equals(present) && !isWithin(merged(former, values), merged(present, values));
        } catch (IllegalArgumentException unreadable) {
            return true;
        }
    }

    /** The names of the policies of a role, or of a token and its roles. */
    private static SortedSet<String> policiesOf(ReplicatedKind kind, String value, Function<ObjectKey, String> values) {
        if (kind == ReplicatedKind.ROLE) {
            return new TreeSet<>(policiesOfRole(value));
        }
        AclToken.Spec token = specOf(value);
        return sorted(Stream.concat(
                token.policies().stream(),
                existing(ReplicatedKind.ROLE, token.roleIds(), values).flatMap(role -> policiesOfRole(role).stream())));
    }

    private static AclPolicy merged(SortedSet<String> names, Function<ObjectKey, String> values) {
        return AclPolicy.of(
                "",
                existing(ReplicatedKind.POLICY, names, values)
                        .flatMap(policy -> policyOf(policy).rules().stream())
                        .toArray(AclRule[]::new));
    }

    private static Stream<String> existing(
            ReplicatedKind kind, Collection<String> names, Function<ObjectKey, String> values) {
        return names.stream()
                .map(name -> values.apply(new ObjectKey(kind, name)))
                .filter(value -> !value.isEmpty());
    }

    /** Whether a region that lacks the policy gains no right by it. */
    static boolean onlyDenies(String policy) {
        return policyOf(policy).rules().stream()
                .allMatch(rule -> rule.denies() || (rule.granted().isEmpty() && !rule.namesWorkers()));
    }

    /** Whether {@code value} grants nothing that {@code bound} does not; false in doubt. Neither is empty. */
    static boolean isWithin(ReplicatedKind kind, String value, String bound) {
        try {
            return switch (kind) {
                case POLICY -> isWithin(policyOf(value), policyOf(bound));
                case ROLE -> policiesOfRole(bound).containsAll(policiesOfRole(value));
                case TOKEN -> isWithin(specOf(value), specOf(bound));
                case QUOTA, NAMESPACE, NODE_POOL -> false;
            };
        } catch (IllegalArgumentException unreadable) {
            return false;
        }
    }

    private static AclPolicy policyOf(String value) {
        return AclTables.POLICIES.values().decode(Opaque.of(value));
    }

    private static AclToken.Spec specOf(String value) {
        return AclTables.TOKENS.values().decode(Opaque.of(value)).spec();
    }

    private static List<String> policiesOfRole(String value) {
        return AclTables.ROLES.values().decode(Opaque.of(value)).policies();
    }

    private static boolean isWithin(AclToken.Spec token, AclToken.Spec bound) {
        return bound.isManagement()
                || (!token.isManagement()
                        && bound.policies().containsAll(token.policies())
                        && bound.roleIds().containsAll(token.roleIds()));
    }

    /**
     * Whether {@code policy} grants nothing that {@code bound} does not. Each label and path of either policy
     * represents the names that it matches.
     */
    private static boolean isWithin(AclPolicy policy, AclPolicy bound) {
        if (!(policy.jobAcl().equals(JobAcl.NONE) || policy.jobAcl().equals(bound.jobAcl()))
                || !denials(policy).containsAll(denials(bound))
                || mayOverlapDifferently(policy, bound)) {
            return false;
        }
        Rights rights = Rights.anonymous(List.of(policy));
        Rights boundRights = Rights.anonymous(List.of(bound));
        List<AclRule> rules =
                Stream.concat(policy.rules().stream(), bound.rules().stream()).toList();
        SortedSet<String> labels = sorted(rules.stream().map(AclRule::label));
        SortedSet<String> paths = sorted(rules.stream().map(AclRule::path));
        for (Capability capability : Capability.values()) {
            for (String label : labels) {
                boolean isWider = capability.scope() == Scope.VARIABLES
                        ? paths.stream()
                                .anyMatch(path -> rights.allowsVariable(capability, label, path)
                                        && !boundRights.allowsVariable(capability, label, path))
                        : rights.allows(capability, label) && !boundRights.allows(capability, label);
                if (isWider) {
                    return false;
                }
            }
        }
        return labels.stream().allMatch(label -> !rights.allowsWorker(label) || boundRights.allowsWorker(label));
    }

    /** The blocks in which the policy denies. A denial also holds against the other policies of a token. */
    private static SortedSet<String> denials(AclPolicy policy) {
        return sorted(policy.rules().stream().filter(AclRule::denies).map(Narrowing::block));
    }

    /**
     * Whether the policies' globs may overlap differently. No label represents a name that two globs match, and another
     * glob may now decide about that name.
     */
    private static boolean mayOverlapDifferently(AclPolicy policy, AclPolicy bound) {
        SortedSet<String> globs = globs(policy);
        SortedSet<String> boundGlobs = globs(bound);
        return !globs.isEmpty()
                && !globs.equals(boundGlobs)
                && sorted(Stream.concat(globs.stream(), boundGlobs.stream())).size() > 1;
    }

    private static SortedSet<String> globs(AclPolicy policy) {
        return sorted(policy.rules().stream()
                .filter(rule -> isPartialGlob(rule.label()) || isPartialGlob(rule.path()))
                .map(Narrowing::block));
    }

    private static boolean isPartialGlob(String text) {
        return text.contains("*") && !text.equals("*");
    }

    private static String block(AclRule rule) {
        return rule.scope().word() + " " + rule.label() + " " + rule.path();
    }

    private static SortedSet<String> sorted(Stream<String> texts) {
        return texts.collect(Collectors.toCollection(TreeSet::new));
    }
}
