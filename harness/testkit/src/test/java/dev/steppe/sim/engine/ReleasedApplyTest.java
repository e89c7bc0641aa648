package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Plan;
import dev.steppe.sim.Course;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower of a release has the state of this build after every entry that a simulated leader commits at its level.
 * That includes plans that lost a race, which the leaders of 45d43702 kept out of the log. The releases are taken from
 * {@code -Dsteppe.releases}, else from {@code shared/compat} beside the repository.
 */
final class ReleasedApplyTest {
    private static final Path RELEASES = Path.of(System.getProperty("steppe.releases", "../../../shared/compat"));
    private static final long FAULTS_MS = 40_000;
    /** Which seeds lose a race changes with the generators, so a comparison goes on until some have. */
    private static final int EXTRA_SEEDS_MAX = 30;

    private static final int OUTDATED_PLANS_MAX = 8;

    private final CommandCodec codec = new CommandCodec();
    private final PlanVerifier verifier = new PlanVerifier();
    private final Map<String, Integer> counts = new TreeMap<>();

    private record Logged(AppliedEntry entry, DirectBuffer bytes) {}

    @Test
    @Tag("campaign")
    void reachesTheStateOfTheLastReleaseForSomeSeeds() throws Exception {
        compare("3a3724e04", 4, 1, 3);
    }

    @ParameterizedTest
    @CsvSource({"45d43702, 1", "715f465b, 2", "8c8eb837, 3", "3a3724e04, 4"})
    @Tag("extended")
    void reachesTheSameStateForManySeeds(String name, int level) throws Exception {
        compare(name, level, 1_000, 80);
    }

    private void compare(String name, int level, long firstSeed, int seedCount) throws Exception {
        Path jar = RELEASES.resolve(name).resolve("steppe.jar");
        assumeTrue(Files.exists(jar), "no jar of the release at " + jar);
        try (ReleasedReplica release = new ReleasedReplica(jar)) {
            for (long seed = firstSeed; seed < firstSeed + seedCount || !hasMetRaces(); seed++) {
                assertTrue(seed < firstSeed + seedCount + EXTRA_SEEDS_MAX, counts::toString);
                release.reset();
                replay(seed, logOf(seed, level), release);
            }
        }
        System.out.println("ReleasedApplyTest: " + counts);
    }

    private boolean hasMetRaces() {
        return counts.keySet().containsAll(List.of("logged Partial", "logged Refused", "outdated Partial"));
    }

    private static List<Logged> logOf(long seed, int level) {
        Setup setup = Setup.draw(seed, false).atLevel(level);
        EngineRun run = new EngineRun(setup, Course.random(seed), null);
        List<Logged> log = new ArrayList<>();
        run.world().holdLevel();
        run.world().reference().listen((entry, bytes) -> log.add(new Logged(entry, copyOf(bytes))));
        assertNull(run.play(FAULTS_MS).failure(), "seed " + seed);
        assertEquals(level, run.world().view().level());
        return log;
    }

    private static DirectBuffer copyOf(DirectBuffer buffer) {
        byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);
        return new UnsafeBuffer(bytes);
    }

    private void replay(long seed, List<Logged> log, ReleasedReplica release) {
        Map<JobKey, ArrayDeque<Plan>> earlierPlans = new HashMap<>();
        for (Logged logged : log) {
            AppliedEntry entry = logged.entry();
            String where = "seed " + seed + ", entry " + entry.index();
            if (entry.command() instanceof Command.CommitPlans commit) {
                for (Numbered numbered : commit.plans()) {
                    Plan plan = numbered.plan();
                    ArrayDeque<Plan> earlier = earlierPlans.computeIfAbsent(plan.job(), job -> new ArrayDeque<>());
                    earlier.forEach(outdated -> compareVerdicts(rebased(outdated, plan), entry, release, where));
                    earlier.add(plan);
                    if (earlier.size() > OUTDATED_PLANS_MAX) {
                        earlier.remove();
                    }
                }
            }
            long hash = release.apply(
                    entry.index(),
                    entry.term(),
                    entry.after().logTimeMs(),
                    logged.bytes().byteArray());
            assertEquals(entry.after().stateHash(), hash, () -> where + ": " + entry.command() + entry.outcome());
            count(entry.outcome());
        }
    }

    /** The rows of an earlier plan on the basis of a new one: they lose races of more kinds than a run has. */
    private static Plan rebased(Plan outdated, Plan fresh) {
        return outdated.toBuilder()
                .evalId(fresh.evalId())
                .basis(fresh.basis())
                .deployment(fresh.deployment())
                .concludesAt(fresh.concludesAt())
                .build();
    }

    private void compareVerdicts(Plan plan, AppliedEntry entry, ReleasedReplica release, String where) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = codec.encode(new Command.CommitPlans(entry.term(), List.of(new Numbered(1, plan))), buffer, 0);
        long nowMs = entry.after().logTimeMs();
        PlanVerdict verdict = verifier.verify(plan, entry.before(), nowMs);
        Object released = release.verify(Arrays.copyOf(buffer.byteArray(), length), nowMs);
        assertEquals(
                ReleasedReplica.describe(released),
                ReleasedReplica.describe(verdict),
                () -> where + ": " + released + " or " + verdict + " for " + plan);
        counts.merge("outdated " + verdict.getClass().getSimpleName(), 1, Integer::sum);
    }

    private void count(CommandOutcome outcome) {
        counts.merge("entries", 1, Integer::sum);
        if (outcome instanceof CommandOutcome.PlansJudged judged) {
            for (CommandOutcome.PlanOutcome plan : judged.plans()) {
                String kind = plan.isFull() ? "Accepted" : plan.isPartial() ? "Partial" : "Refused";
                counts.merge("logged " + kind, 1, Integer::sum);
            }
        }
    }
}
