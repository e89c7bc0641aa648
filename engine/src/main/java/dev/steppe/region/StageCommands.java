package dev.steppe.region;

import dev.steppe.command.Command.StageJob;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.region.spi.RolloutIntent;
import java.util.List;

/**
 * Builds the command that stages a version in one region. A rollout may have fewer regions than its job, or another
 * strategy. Below level 5 a region reads both from the job, so it gets a copy of the job with the rollout's regions and
 * strategy.
 */
final class StageCommands {
    private StageCommands() {}

    /**
     * The command for a region at {@code level}.
     *
     * @param hasOwnStrategy whether the strategy of the membership counts, and not that of the job
     * @param source empty if there is none
     */
    static StageJob of(RolloutIntent.Stage stage, boolean hasOwnStrategy, Opaque source, int level) {
        RolloutMembership rollout = stage.membership();
        boolean mayDepart = level >= StageJob.OWN_STRATEGY.level();
        Job copy = mayDepart ? stage.spec() : stating(rollout, hasOwnStrategy, stage.spec());
        StageJob command = new StageJob(copy, stage.version(), stage.checkIndex(), rollout, stage.submitTimeMs());
        command = command.withOptions(command.options().with(StageJob.OWN_STRATEGY, mayDepart && hasOwnStrategy));
        return ApplyRule.COMMANDS_COMMIT_TOGETHER.holdsAt(level) ? command.withSource(source) : command;
    }

    private static Job stating(RolloutMembership rollout, boolean hasOwnStrategy, Job copy) {
        Multiregion ofJob = copy.multiregion();
        if (ofJob == null) {
            return copy;
        }
        List<RegionSpec> regions = rollout.regions().stream()
                .flatMap(name ->
                        ofJob.regions().stream().filter(spec -> spec.name().equals(name)))
                .toList();
        RolloutStrategy strategy = hasOwnStrategy ? rollout.strategy() : ofJob.strategy();
        return copy.withMultiregion(new Multiregion(strategy, regions, ofJob.replaced(), ofJob.unscaledCounts()));
    }
}
