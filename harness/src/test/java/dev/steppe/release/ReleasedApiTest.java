package dev.steppe.release;

import static dev.steppe.release.ApiMarks.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.model.refusal.RefusalCode;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtMethod;
import javassist.Modifier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A program of an earlier release compiles and links against this build. A replaced name stays, and is deprecated. */
@Tag("system")
final class ReleasedApiTest {
    @BeforeEach
    void needsTheReleases() {
        for (Release release : Release.ALL) {
            assumeTrue(Files.exists(release.jar()), "no jar of the release at " + release.jar());
        }
    }

    @ParameterizedTest
    @FieldSource("dev.steppe.release.Release#ALL")
    void breaksNothingThatAReleasePromises(Release release) throws Exception {
        assertEquals("", String.join("\n", ApiComparison.breaks(release, new ClassPool(true))));
    }

    @Test
    void noticesChangesOfTheApiAndIgnoresThoseOfInternals() throws Exception {
        ClassPool changed = new ClassPool(true);
        remove(changed, "model.job.Job", "withPriority");
        changed.get(ROOT + "model.job.Resources")
                .getField("NONE")
                .setModifiers(Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
        changed.get(ROOT + "model.job.Lineage").setModifiers(Modifier.FINAL);
        changed.get(ROOT + "api.Engine")
                .getDeclaredMethod("close")
                .setExceptionTypes(new CtClass[] {changed.get("java.io.IOException")});
        changed.get(ROOT + "api.Placements")
                .getDeclaredMethod("running")
                .setGenericSignature("()Ljava/util/List<Ljava/lang/String;>;");
        changed.get(ROOT + "api.Engine").getDeclaredMethod("open").setExceptionTypes(new CtClass[0]);
        changed.get(ROOT + "model.job.Job")
                .getDeclaredMethod("withGroups")
                .setGenericSignature("(Ljava/util/List<Ljava/lang/String;>;)Ldev/steppe/model/job/Job;");
        CtClass scorer = changed.get(ROOT + "rank.Scorer");
        scorer.addMethod(new CtMethod(CtClass.intType, "added", new CtClass[0], scorer));
        remove(changed, "model.job.Dependency", "allOf"); // An internal method of the API.
        remove(changed, "model.job.OrderedCopy", "overlay"); // An internal type in a package of the API.
        remove(changed, "server.RegionGauges", "toList"); // A public type without a mark.

        assertEquals(
                List.of(
                        ROOT + "api.Engine#close(): METHOD_NOW_THROWS_CHECKED_EXCEPTION",
                        ROOT
                                + "api.Engine#open(dev.steppe.api.EngineConfig): METHOD_NO_LONGER_THROWS_CHECKED_EXCEPTION",
                        ROOT + "api.Placements#running(): METHOD_RETURN_TYPE_GENERICS_CHANGED",
                        ROOT + "model.job.Job#withGroups(java.util.List): METHOD_PARAMETER_GENERICS_CHANGED",
                        ROOT + "model.job.Job#withPriority(int): METHOD_REMOVED",
                        ROOT + "model.job.Lineage: CLASS_LESS_ACCESSIBLE",
                        ROOT + "model.job.Lineage: CLASS_NO_LONGER_PUBLIC",
                        ROOT + "model.job.Resources#NONE: FIELD_REMOVED",
                        ROOT + "rank.Scorer#added(): METHOD_ADDED_TO_INTERFACE"),
                List.copyOf(ApiComparison.breaks(Release.NEWEST, changed)));
    }

    /** The method must be one that the release has, or its removal would show nothing. */
    private static void remove(ClassPool classes, String type, String method) throws Exception {
        newestRelease().get(ROOT + type).getDeclaredMethod(method);
        CtClass owner = classes.get(ROOT + type);
        owner.removeMethod(owner.getDeclaredMethod(method));
    }

    private static ClassPool newestRelease() throws Exception {
        ClassPool classes = new ClassPool();
        classes.appendClassPath(Release.NEWEST.jar().toString());
        return classes;
    }

    @Test
    void coversEveryLibraryAndEveryListedLeak() throws Exception {
        Set<String> promised = Release.NEWEST.promisedTypes();
        Stream<String> ofEachLibrary = Stream.of(
                "base.Entropy",
                "raft.api.RaftServer",
                "api.Engine",
                "hcl.HclProblem",
                "jobfile.JobFileReading$Refused",
                "client.driver.TaskDriver",
                "check.scheduling.ScorerContract");
        assertEquals(
                List.of(),
                Stream.concat(ofEachLibrary, MarkedApiTest.RELEASED_LEAKS.stream())
                        .map(type -> ROOT + type)
                        .filter(type -> !promised.contains(type) && !Release.namesUnusableType(type))
                        .toList());
    }

    /** A peer of the release closes its link at a code that it does not know. */
    @Test
    void sendsTheNewestReleaseOnlyItsOwnRefusalCodes() throws Exception {
        List<String> released = Stream.of(
                        newestRelease().get(RefusalCode.class.getName()).getDeclaredFields())
                .map(CtField::getName)
                .toList();
        for (RefusalCode code : RefusalCode.values()) {
            assertEquals(released.contains(code.name()), code.isKnownAt(Release.ALL.size() - 1), code.name());
        }
    }
}
