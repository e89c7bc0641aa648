package dev.steppe.model.acl;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.List;

/**
 * A named set of rules.
 *
 * @param source the HCL or JSON that the rules were parsed from, for people only; may be empty
 * @param jobAcl the tasks whose identities have the policy
 */
@Api
public record AclPolicy(String name, String description, String source, List<AclRule> rules, JobAcl jobAcl) {
    /** The name of the policy that requests without a token have. */
    public static final String ANONYMOUS = "anonymous";

    /** Refuses null, and takes a copy. */
    public AclPolicy {
        Required.value("AclPolicy.name", name);
        Required.value("AclPolicy.description", description);
        Required.value("AclPolicy.source", source);
        rules = Required.list("AclPolicy.rules", rules);
        Required.value("AclPolicy.jobAcl", jobAcl);
    }

    /** A policy that is attached to no task. */
    public AclPolicy(String name, String description, String source, List<AclRule> rules) {
        this(name, description, source, rules, JobAcl.NONE);
    }

    /** A policy without description and source. */
    public static AclPolicy of(String name, AclRule... rules) {
        return new AclPolicy(name, "", "", List.of(rules));
    }

    /** The first rule that the policy breaks; empty if none. */
    public String violation() {
        return violation(true);
    }

    /**
     * The first rule that the policy breaks; empty if none. Unless {@code knowsWorkers}, a {@code worker} block is
     * invalid, as in a region whose apply level is too low for it.
     */
    @Internal
    public String violation(boolean knowsWorkers) {
        String violation = AclNames.violation(name, description);
        for (int i = 0; i < rules.size() && violation.isEmpty(); i++) {
            violation = knowsWorkers ? rules.get(i).violation() : rules.get(i).violationWithoutWorkers();
        }
        return violation.isEmpty() ? jobAcl.violation() : violation;
    }
}
