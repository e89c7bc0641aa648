package dev.steppe.replication;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicatedKind;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Opaque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares what two values of a policy, role or token grant. Stateless, any thread. */
final class Narrowing {
    private Narrowing() {}

    /** Whether {@code value} grants nothing that {@code bound} does not; false in doubt. Neither is empty. */
    static boolean isWithin(ReplicatedKind kind, String value, String bound) {
        try {
            return switch (kind) {
                case POLICY ->
                    isWithin(
                            AclTables.POLICIES.values().decode(Opaque.of(value)),
                            AclTables.POLICIES.values().decode(Opaque.of(bound)));
                case ROLE -> policiesOfRole(bound).containsAll(policiesOfRole(value));
                case TOKEN ->
                    isWithin(
                            AclTables.TOKENS.values().decode(Opaque.of(value)).spec(),
                            AclTables.TOKENS.values().decode(Opaque.of(bound)).spec());
                case QUOTA, NAMESPACE, NODE_POOL -> false;
            };
        } catch (IllegalArgumentException unreadable) {
            return false;
        }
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

    /** Each label and path of either policy stands for the names that it matches. */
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
        return true;
    }

    /** A denial also holds against the other policies of a token. */
    private static SortedSet<String> denials(AclPolicy policy) {
        return sorted(policy.rules().stream().filter(AclRule::denies).map(Narrowing::block));
    }

    /** No label stands for a name that two globs match, and another glob may now decide about it. */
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
