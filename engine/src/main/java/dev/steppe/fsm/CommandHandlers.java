package dev.steppe.fsm;

import dev.steppe.model.job.Job;
import dev.steppe.state.StateStore;
import dev.steppe.verify.LegacyChecks;
import dev.steppe.verify.PlanVerifier;
import dev.steppe.verify.SinglePlacementCheck;
import java.util.function.ToLongFunction;

/** The command handlers of one state machine that have state or collaborators. Owned by the apply agent. */
final class CommandHandlers {
    final LegacyAdmission legacy = new LegacyAdmission();
    final SinglePlacementCheck heirs = new SinglePlacementCheck();
    final PlanCommands plans;
    final JobCommands jobs;
    final VersionCommands versions;
    final ChildCommands children;
    final RolloutCommands rollouts;
    final CollectionCommands collections;
    final EpochCommands epochs;
    final SnapshotCommands snapshots;

    CommandHandlers(
            ToLongFunction<Job> specHash,
            HistorySink history,
            StateStore store,
            LegacyChecks checks,
            boolean takesShortcuts) {
        plans = new PlanCommands(new PlanVerifier(checks), takesShortcuts ? new SinglePlacements(checks) : null);
        epochs = new EpochCommands(store);
        snapshots = new SnapshotCommands(store);
        jobs = new JobCommands(specHash, legacy, takesShortcuts);
        versions = new VersionCommands(jobs);
        children = new ChildCommands(jobs, legacy);
        rollouts = new RolloutCommands(specHash);
        collections = new CollectionCommands(history);
    }
}
