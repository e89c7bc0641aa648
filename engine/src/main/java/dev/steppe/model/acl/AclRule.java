package dev.steppe.model.acl;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.acl.Capability.Scope;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One block of a policy.
 *
 * @param label the namespace, node pool, host volume or {@linkplain #worker node of a worker}, in which {@code *}
 *     matches any text; otherwise empty
 * @param path of variables, also with {@code *}; empty for other scopes
 * @param level the {@code policy} of the block, such as {@code read}; may be empty
 * @param capabilities as a policy lists them, such as {@code read-logs} or {@code deny}
 */
@Api
public record AclRule(Scope scope, String label, String path, String level, List<String> capabilities) {
    /** The level, and the capability, that withholds everything. */
    public static final String DENY = "deny";

    /** The level with which a worker may speak for a node. */
    private static final String RUN = "run";

    /** Refuses null, and takes a copy. */
    public AclRule {
        Required.value("AclRule.scope", scope);
        Required.value("AclRule.label", label);
        Required.value("AclRule.path", path);
        Required.value("AclRule.level", level);
        capabilities = Required.list("AclRule.capabilities", capabilities);
    }

    /** A block without a label, such as {@code node { policy = "read" }}. */
    public static AclRule of(Scope scope, String level) {
        return new AclRule(scope, "", "", level, List.of());
    }

    /** A block with a label; {@code level} may be empty. */
    public static AclRule of(Scope scope, String label, String level, Capability... capabilities) {
        return new AclRule(scope, label, "", level, words(capabilities));
    }

    /** A path of the variables in a namespace. */
    public static AclRule variables(String namespace, String path, Capability... capabilities) {
        return new AclRule(Scope.VARIABLES, namespace, path, "", words(capabilities));
    }

    /**
     * The block {@code worker "NODES" { policy = "run" }}, which lets a worker speak for nodes and grants nothing else.
     * It needs apply level 5.
     *
     * @param nodeIds the id of a node, in which {@code *} matches any text
     */
    public static AclRule worker(String nodeIds) {
        if (Required.value("nodeIds", nodeIds).isEmpty()) {
            throw new IllegalArgumentException("the nodes of a worker have no name: give an id, or a pattern with *");
        }
        return new AclRule(Scope.NODE, nodeIds, "", RUN, List.of());
    }

    /** Whether this is a {@code worker} block: a block of the scope {@code NODE} with a label. */
    @Internal
    public boolean namesWorkers() {
        return scope == Scope.NODE && !label.isEmpty();
    }

    private static List<String> words(Capability... capabilities) {
        return Arrays.stream(capabilities).map(Capability::word).toList();
    }

    /** Whether the block withholds everything, whatever other blocks with its label grant. */
    public boolean denies() {
        return level.equals(DENY) || capabilities.contains(DENY);
    }

    /** The listed capabilities, the capabilities that these include, and the capabilities of the level. */
    public Set<Capability> granted() {
        Set<Capability> granted = new LinkedHashSet<>();
        for (String word : capabilities) {
            Capability capability = Capability.of(scope, word);
            if (capability != null) {
                granted.add(capability);
                granted.addAll(capability.included());
            }
        }
        Set<Capability> ofLevel = Capability.ofLevel(scope, level);
        if (ofLevel != null) {
            granted.addAll(ofLevel);
        }
        return granted;
    }

    /** Which rule the block breaks; empty if none. */
    public String violation() {
        if (!namesWorkers()) {
            return violationWithoutWorkers();
        } else if (!AclNames.isName(label, "-_.~:@+/*")) {
            return "invalid worker name '" + label + "': write the id of a node, in which * matches any text";
        }
        return (level.equals(RUN) || level.equals(DENY)) && path.isEmpty() && capabilities.isEmpty()
                ? ""
                : "invalid block worker \"" + label + "\": give it only the policy \"run\" or \"deny\"";
    }

    /** Which rule the block breaks in a region that knows no {@code worker} blocks; empty if none. */
    String violationWithoutWorkers() {
        String block = scope.word() + (label.isEmpty() ? "" : " \"" + label + "\"");
        if (scope.hasLabel() ? !AclNames.isName(label, "-_*") : !label.isEmpty()) {
            return "invalid " + scope.word() + " name '" + label + "'";
        }
        if (scope == Scope.VARIABLES ? path.isEmpty() || path.startsWith("/") : !path.isEmpty()) {
            return "invalid variable path '" + path + "' in " + block + ": it must not be empty or start with '/'";
        }
        boolean hasOnlyLevels = !scope.hasLabel() && scope != Scope.OPERATOR && scope != Scope.SENTINEL;
        boolean isLevel =
                level.isEmpty() ? !hasOnlyLevels : level.equals(DENY) || Capability.ofLevel(scope, level) != null;
        if (!isLevel) {
            return "invalid policy '" + level + "' in " + block;
        }
        for (String word : capabilities) {
            if (!word.equals(DENY) && Capability.of(scope, word) == null) {
                return "invalid capability '" + word + "' in " + block;
            }
        }
        return "";
    }
}
