package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.SettingRules;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the policy for jobs out of apply, where a change of it would need a level. */
@Tag("check")
final class PolicyBoundaryTest {
    private static final JavaClasses OF_APPLY = new ClassFileImporter()
            .importPaths(Stream.of("apply", "fsm", "move", "pipeline", "state", "verify", "worker")
                    .map(name -> Path.of("target", "classes", "dev", "steppe", name))
                    .toList());

    /** The classes of apply's packages that call or refer to a method of {@code policy} which passes the test. */
    private static Set<String> usersOf(Class<?> policy, Predicate<String> isChecking) {
        return OF_APPLY.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().isEquivalentTo(policy) && isChecking.test(access.getName()))
                .map(JavaAccess::getOriginOwner)
                .filter(user -> !user.isEquivalentTo(policy))
                .map(JavaClass::getSimpleName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void onlyThePolicyAndTheLeadersValidationUseTheRulesForJobs() {
        assertEquals(Set.of("JobPolicy"), usersOf(JobRules.class, name -> true));
        assertEquals(Set.of("CommandRules", "JobPolicy"), usersOf(SubmissionRules.class, name -> true));
        assertEquals(Set.of(), usersOf(SettingRules.class, name -> name.startsWith("check")));
    }

    /** Validation and dry runs are no part of apply. A resumption finds its jobs only when it is applied. */
    @Test
    void applyReachesThePolicyOnlyBelowLevelFive() {
        assertEquals(
                Set.of("CommandRules", "LegacyAdmission", "SubmissionPreview"),
                usersOf(JobPolicy.class, name -> !name.equals("checkRegion")));
        assertEquals(Set.of("PipelineCommands", "SubmissionPreview"), usersOf(JobPolicy.class, "checkRegion"::equals));
        assertEquals(
                Set.of("CommandTable", "ReportRules", "SubmissionPreview"), usersOf(CommandRules.class, name -> true));
    }
}
