package dev.steppe.model.acl;

import static dev.steppe.model.acl.Capability.LIST_JOBS;
import static dev.steppe.model.acl.Capability.VARIABLE_LIST;
import static dev.steppe.model.acl.Capability.VARIABLE_READ;
import static dev.steppe.model.acl.Capability.VARIABLE_WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.acl.Capability.Scope;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The expected results for globs and levels are those of Nomad 1.11.3. */
final class RightsTest {
    private static Rights of(AclRule... rules) {
        return Rights.anonymous(
                Arrays.stream(rules).map(rule -> AclPolicy.of("p", rule)).toList());
    }

    private static AclRule namespace(String label, String level, Capability... capabilities) {
        return AclRule.of(Scope.NAMESPACE, label, level, capabilities);
    }

    private static List<String> listed(AclRule... rules) {
        return Stream.of("default", "prod-api", "prod-web")
                .filter(name -> of(rules).allows(LIST_JOBS, name))
                .toList();
    }

    @Test
    void onlyTheClosestLabelCounts() {
        assertEquals(
                List.of("default", "prod-api"),
                listed(namespace("*", "read"), namespace("prod-*", "deny"), namespace("prod-api", "read")));
        assertEquals(List.of("default"), listed(namespace("*", "read"), namespace("prod-*", "", Capability.READ_LOGS)));
        assertEquals(List.of("prod-api", "prod-web"), listed(namespace("*-web", "deny"), namespace("prod-*", "read")));
        assertEquals(List.of("default"), listed(namespace("default*", "deny"), namespace("default", "read")));
    }

    @Test
    void denyWinsAtTheSameLabelAndBetweenEquallyCloseGlobs() {
        assertEquals(List.of(), listed(namespace("default", "read"), namespace("default", "deny")));
        assertEquals(List.of("prod-api"), listed(namespace("prod*", "read"), namespace("*-web", "deny")));
        assertFalse(of(AclRule.of(Scope.NODE, "write"), AclRule.of(Scope.NODE, "deny"))
                .allows(Capability.NODE_READ));
        assertTrue(of(AclRule.of(Scope.NODE, "write"), AclRule.of(Scope.NODE, "read"))
                .allows(Capability.NODE_WRITE));
    }

    @Test
    void levelsGrantNeitherTooMuchNorVariables() {
        assertFalse(of(namespace("a", "read")).allows(Capability.READ_LOGS, "a"));
        Rights writer = of(namespace("a", "write"));
        assertTrue(writer.allows(Capability.PURGE_JOB, "a"));
        assertFalse(writer.allows(Capability.ALLOC_NODE_EXEC, "a"));
        assertFalse(writer.allows(Capability.HOST_VOLUME_REGISTER, "a"));
        assertFalse(writer.allowsVariable(VARIABLE_READ, "a", "x"));
        assertFalse(of(namespace("*", "write")).allows(Capability.SUBMIT_JOB));
    }

    @Test
    void variablesFollowTheirClosestPath() {
        Rights rights = of(
                AclRule.variables("*", "app/*", VARIABLE_READ),
                AclRule.variables("*", "drop/*", VARIABLE_WRITE),
                new AclRule(Scope.VARIABLES, "*", "app/root", "", List.of("deny")),
                namespace("closed", "deny"));
        assertTrue(rights.allowsVariable(VARIABLE_LIST, "a", "app/one"));
        assertFalse(rights.allowsVariable(VARIABLE_LIST, "a", "app/root"));
        assertFalse(rights.allowsVariable(VARIABLE_LIST, "a", "drop/one"));
        assertFalse(rights.allowsVariable(VARIABLE_READ, "closed", "app/one"));
    }

    @Test
    void aBlockOfWorkersGrantsItsNodesAndNothingElse() {
        AclRule denial = AclRule.of(Capability.Scope.NODE, "gpu-7*", AclRule.DENY);
        Rights ofWorker = Rights.anonymous(List.of(AclPolicy.of("p", AclRule.worker("gpu-*"), denial)));
        Rights ofAll = Rights.anonymous(List.of(AclPolicy.of("p", AclRule.worker("*"))));
        Rights ofOperator = Rights.anonymous(List.of(AclPolicy.of("p", AclRule.of(Capability.Scope.NODE, "write"))));

        assertTrue(ofWorker.allowsWorker("gpu-1"));
        assertFalse(ofWorker.allowsWorker("gpu-71"));
        assertFalse(ofWorker.allowsWorker("cpu-1"));
        assertFalse(ofOperator.allowsSomeWorker());
        assertFalse(Stream.of(Capability.values()).anyMatch(ofAll::allowsAnywhere));
        assertNotEquals(ofAll.fingerprint(), ofWorker.fingerprint());
    }
}
