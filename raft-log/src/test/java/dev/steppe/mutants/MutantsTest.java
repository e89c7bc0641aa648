package dev.steppe.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each known mistake is found by the test that was named for it. */
final class MutantsTest {
    /** One of each kind: a rule, a law over random histories, an exploration, the log on disk, a group of members. */
    private static final Set<String> SAMPLE = Set.of("M05a", "M09a", "M14a", "M37a", "M40a");

    @TempDir
    private Path folder;

    /** Every build compiles them, with {@link MutantsJar}. */
    @Test
    void applyAndHaveDistinctIds() throws Exception {
        Set<String> ids = new HashSet<>();
        for (Mutant mutant : MutantSources.all(MutantSources.FOLDER)) {
            assertTrue(ids.add(mutant.id()), "two mutants are called " + mutant.id());
            assertFalse(MutantSources.with(mutant).isEmpty(), mutant.id());
        }
    }

    @Test
    @Tag("extended")
    void someOfEachKindAreKilled() throws Exception {
        List<Mutant> sample = new ArrayList<>(MutantSources.all(MutantSources.FOLDER));
        sample.removeIf(mutant -> !SAMPLE.contains(mutant.id()));
        assertEquals(SAMPLE.size(), sample.size());
        assertEquals(List.of(), Killers.complaints(MutantSources.FOLDER, sample));
    }

    @Test
    @Tag("extended")
    void noneSurvives() throws Exception {
        assertEquals(List.of(), Killers.complaints(MutantSources.FOLDER, MutantSources.all(MutantSources.FOLDER)));
    }

    @Test
    @Tag("extended")
    void oneWithoutEffectSurvives() throws Exception {
        List<String> lines = List.of(
                "what: nothing",
                "killed by: raft.quorum.QuorumTest.countsEachVoterOnce",
                "",
                "file: raft/quorum/Ballot.java",
                " public final class Ballot {",
                "+    // Without effect.");
        Files.write(folder.resolve("M00a-nothing.mutant"), lines);
        List<Mutant> mutants = MutantSources.all(folder);
        assertEquals(1, mutants.size());
        List<String> complaints = Killers.complaints(folder, mutants);
        assertEquals(1, complaints.size(), complaints.toString());
        assertTrue(complaints.get(0).startsWith("M00a survives (nothing): "), complaints.get(0));
    }

    @Test
    void oneThatDoesNotApplyIsRefused() {
        Mutant stale = Mutant.parse(
                "M00b",
                List.of(
                        "what: nothing",
                        "killed by: raft.quorum.QuorumTest.countsEachVoterOnce",
                        "",
                        "file: raft/quorum/Ballot.java",
                        "-        no such line",
                        "+        another one"));
        assertThrows(IllegalArgumentException.class, () -> MutantSources.with(stale));
    }
}
