package dev.steppe.model.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.acl.Capability.Scope;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WorkloadRightsTest {
    private static WorkloadIdentity task(String job) {
        return new WorkloadIdentity("team", job, "g", "t", "a", 1_000);
    }

    private static boolean reads(Rights rights, String path) {
        return rights.allowsVariable(Capability.VARIABLE_READ, "team", path);
    }

    @Test
    void aTaskReadsItsOwnVariablesAndNothingBesideOrBelow() {
        Rights rights = Rights.ofWorkload(task("shop"), List.of());
        List<String> own = List.of("nomad/jobs", "nomad/jobs/shop", "nomad/jobs/shop/g", "nomad/jobs/shop/g/t");
        assertTrue(own.stream().allMatch(path -> reads(rights, path)));
        List<String> others = List.of("nomad/jobs/bank", "nomad/jobs/shop/g/u", "nomad/jobs/shop/g/t/x", "shared");
        assertTrue(others.stream().noneMatch(path -> reads(rights, path)));
        assertFalse(rights.allowsVariable(Capability.VARIABLE_READ, "other", "nomad/jobs"));
        assertFalse(rights.allowsVariable(Capability.VARIABLE_WRITE, "team", "nomad/jobs"));
        assertFalse(reads(Rights.ofWorkload(task("*"), List.of()), "nomad/jobs/bank"));
    }

    @Test
    void aTaskReadsTheServicesOfItsNamespaceButNotItsJobs() {
        Rights rights = Rights.ofWorkload(task("shop"), List.of());
        assertTrue(rights.allowsServices("team"));
        assertFalse(rights.allowsServices("other"));
        assertFalse(rights.allows(Capability.READ_JOB, "team"));
    }

    @Test
    void aDenialAndTheExpiryWithdrawWhatIsImplied() {
        AclRule path = new AclRule(Scope.VARIABLES, "team", "nomad/jobs/*", "", List.of(AclRule.DENY));
        assertFalse(reads(Rights.ofWorkload(task("shop"), List.of(AclPolicy.of("p", path))), "nomad/jobs/shop"));
        AclPolicy namespace = AclPolicy.of("p", AclRule.of(Scope.NAMESPACE, "team", AclRule.DENY));
        assertFalse(Rights.ofWorkload(task("shop"), List.of(namespace)).allowsServices("team"));
        Rights rights = Rights.ofWorkload(task("shop"), List.of());
        assertTrue(reads(rights.at(999), "nomad/jobs"));
        assertFalse(reads(rights.at(1_000), "nomad/jobs"));
    }

    /** Responses are shared by fingerprint. */
    @Test
    void tasksOfDifferentJobsHaveDifferentFingerprints() {
        assertNotEquals(
                Rights.ofWorkload(task("shop"), List.of()).fingerprint(),
                Rights.ofWorkload(task("bank"), List.of()).fingerprint());
    }

    @Test
    void aPolicyIsAttachedByExactNamesFromTheLeft() {
        assertTrue(new JobAcl("team", "", "", "").matches(task("shop")));
        assertTrue(new JobAcl("team", "shop", "g", "t").matches(task("shop")));
        assertFalse(new JobAcl("team", "shop", "g", "u").matches(task("shop")));
        assertFalse(new JobAcl("team", "sh*", "", "").matches(task("shop")));
        assertFalse(JobAcl.NONE.matches(task("shop")));
        assertEquals("group must be set to set task", new JobAcl("team", "shop", "", "t").violation());
    }
}
