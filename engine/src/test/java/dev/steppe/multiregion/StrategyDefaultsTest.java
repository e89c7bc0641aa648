package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The strategy of a rollout comes from the job's block, its meta, and the defaults of the region that receives it. */
final class StrategyDefaultsTest {
    private static final List<String> REGIONS = List.of("a", "b");
    private static final StrategyFields DEFAULTS = StrategyFields.defaultsIn(Map.of(
            "strategy_max_parallel", "2",
            "strategy_on_failure", "fail_all",
            "strategy_on_stall", "fail",
            "strategy_approval", "each",
            "strategy_commit", "strict"));

    private static Job app(OnFailure onFailure, Map<String, String> meta) {
        Job job = WorldJobs.app("v0", REGIONS, 1, onFailure, false);
        return job.withPlace(job.datacenters(), new TreeMap<>(meta));
    }

    private static String refusalOf(Job job) {
        return assertThrows(IllegalArgumentException.class, () -> DEFAULTS.complete(job))
                .getMessage();
    }

    /** As in the talk, a blocked region fails at its deadline; the job says nothing that Nomad does not know. */
    @Test
    void aDefaultMakesABlockedRegionFailAtItsDeadline() {
        RolloutWorld world = new RolloutWorld(3, REGIONS, WatcherSettings.of(Map.of("strategy_on_stall", "fail")));
        world.region("b").worker.broken.add("v0");
        long token = world.submit("b", app(OnFailure.DEFAULT, Map.of()));
        world.settle();
        String rollout = world.rolloutOf(token);
        assertEquals(DeploymentStatus.FAILED, world.part("a", rollout).status());
        assertEquals(StatusReason.STALL, world.part("a", rollout).reason());
        assertEquals(
                world.part("a", rollout).membership().strategy(),
                world.part("b", rollout).membership().strategy());
    }

    @Test
    void theJobWinsOverTheDefaultsAndCanTurnThemOff() {
        Job whole = DEFAULTS.complete(
                app(OnFailure.DEFAULT, Map.of("steppe_strategy_approval", "none", "steppe_strategy_bake", "1h30s")));
        assertEquals(
                new RolloutStrategy(
                        1, OnFailure.FAIL_ALL, Waiting.FAIL, Waiting.DEFAULT, 3_630_000, Approval.NONE, Commit.STRICT),
                whole.multiregion().strategy());
        assertEquals(whole, DEFAULTS.complete(whole));
    }

    @Test
    void aStrictDefaultIsNotForAJobWithAnotherFailurePolicy() {
        Job whole = DEFAULTS.complete(app(OnFailure.FAIL_LOCAL, Map.of()));
        assertEquals(Commit.FAST, whole.multiregion().strategy().commit());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            on_stall     | wait       | is "wait"; write one of default, hold, fail
            bake         | 30         | is "30"; write a duration such as 0s, 30m or 1h30m
            bake         | 5ms        | is "5ms"; write a duration such as 0s, 30m or 1h30m
            bake         | 24001h     | is "24001h"; write at most 24000h
            max_parallel | 4000000000 | is "4000000000"; write a number of regions, or 0 for all
            stall        | fail       | is no field of the strategy; there are max_parallel, on_failure, on_stall, \
            on_unreachable, bake, approval, commit
            """)
    void refusesAWrongFieldInSettingsAndMeta(String name, String value, String message) {
        assertEquals(
                "strategy_" + name + " " + message,
                assertThrows(
                                IllegalArgumentException.class,
                                () -> WatcherSettings.of(Map.of("strategy_" + name, value)))
                        .getMessage());
        Job job = app(OnFailure.DEFAULT, Map.of("steppe_strategy_" + name, value));
        assertEquals(
                "Meta sets an invalid strategy: steppe_strategy_" + name + " " + message,
                SubmissionRules.refusal(job, null));
        RolloutWorld world = new RolloutWorld(3, REGIONS);
        long token = world.submit("a", job);
        assertEquals(new Effect.Refused(token, "steppe_strategy_" + name + " " + message), world.responses.get(token));
    }

    @Test
    void validatesAStrategyInMetaByTheRulesOfTheBlock() {
        Map<String, String> strict = Map.of("steppe_strategy_commit", "strict");
        assertEquals("", SubmissionRules.refusal(app(OnFailure.FAIL_ALL, strict), null));
        assertEquals(
                "Meta sets an invalid strategy: Multiregion.Strategy.Commit is strict, which means all regions or none;"
                        + " set OnFailure to fail_all",
                SubmissionRules.refusal(app(OnFailure.DEFAULT, strict), null));
    }

    @Test
    void refusesMetaThatContradictsTheBlockOrIsOfOneRegion() {
        assertEquals(
                "the meta of the job (steppe_strategy_*) and its strategy block give a field different values; set each"
                        + " field in one place",
                refusalOf(app(OnFailure.FAIL_ALL, Map.of("steppe_strategy_on_failure", "fail_local"))));
        Multiregion.RegionSpec region =
                new Multiregion.RegionSpec("a", 1, List.of(), new TreeMap<>(Map.of("steppe_strategy_bake", "1m")));
        assertEquals(
                "the meta of region a sets the strategy, which is the same in all regions; set it in the meta of the job",
                refusalOf(app(OnFailure.DEFAULT, Map.of())
                        .withMultiregion(new Multiregion(1, OnFailure.DEFAULT, List.of(region)))));
    }
}
