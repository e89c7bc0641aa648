package dev.steppe.multiregion;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutEvent.Submitted;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutWatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The multi-region watcher: a {@link Submission} for each job submitted here, and a {@link RolloutEvaluator} for each
 * rollout that includes this region. Owned by the watcher agent.
 */
final class MultiregionWatcher implements RolloutWatcher {
    private final WatcherSettings settings;
    private final IntentOutbox intentOutbox = new IntentOutbox();
    private final TreeMap<Long, Submission> submissions = new TreeMap<>();
    private final OpenRollouts rollouts = new OpenRollouts();
    private final List<OperatorCommand> commands = new ArrayList<>();
    private final SeenRollouts seen = new SeenRollouts();
    private List<String> federated = List.of();
    private String ownRegion = "";
    private long term;

    MultiregionWatcher(WatcherSettings settings) {
        this.settings = settings;
    }

    @Override
    public void onRegions(List<String> regions) {
        federated = List.copyOf(regions);
    }

    @Override
    public void onStart(String region, long newTerm, long nowMs, IntentSink intents) {
        onStop();
        ownRegion = region;
        term = newTerm;
    }

    @Override
    public void onStop() {
        intentOutbox.clear();
        submissions.clear();
        rollouts.clear();
        commands.clear();
        seen.clear();
    }

    @Override
    public void onEvent(RolloutEvent event, long nowMs, IntentSink intents) {
        if (event instanceof Submitted submitted) {
            submitted(submitted);
        } else if (event instanceof RolloutEvent.Commanded commanded) {
            OperatorCommand command = new OperatorCommand(settings, intentOutbox, commanded, federated, seen);
            commands.add(command);
            command.begin(nowMs);
        } else if (event instanceof RolloutEvent.Changed changed) {
            seen.changed(changed.view().job());
            changed(changed.view(), nowMs);
        } else if (event instanceof RolloutEvent.PeerChanged hint) {
            seen.changed(hint.job());
            rollouts.wake(hint.job(), nowMs);
        } else if (event instanceof RolloutEvent.Looked looked) {
            intentOutbox.looked(looked, nowMs);
        } else if (event instanceof RolloutEvent.Answered response) {
            intentOutbox.answered(response, nowMs);
        }
        settle(intents);
    }

    /** The strategy is completed once, here, and reaches the other regions in their copies: so all of them agree. */
    private void submitted(Submitted submitted) {
        Job whole;
        try {
            whole = settings.defaults().complete(submitted.job());
        } catch (IllegalArgumentException wrongMeta) {
            intentOutbox.send(
                    new RolloutIntent.Reply(submitted.ticket(), String.valueOf(wrongMeta.getMessage()), "", -1));
            return;
        }
        begin(new Submitted(
                submitted.ticket(),
                whole,
                submitted.sourceHash(),
                submitted.submitTimeMs(),
                submitted.checkIndexes(),
                submitted.isForced()));
    }

    private void begin(Submitted submitted) {
        Multiregion multiregion = submitted.job().multiregion();
        if (multiregion == null) {
            intentOutbox.send(new RolloutIntent.Reply(
                    submitted.ticket(), "the job names no regions: submit it as a job of one region", "", -1));
            return;
        }
        String rolloutId = ownRegion + "-" + term + "-" + submitted.ticket();
        Submission submission =
                new Submission(settings, intentOutbox, submitted, rolloutId, multiregion, ownRegion, federated);
        submissions.put(submitted.ticket(), submission);
        submission.begin();
    }

    private void changed(RegionView view, long nowMs) {
        Deployment deployment = view.deployment();
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        if (deployment == null || membership == null) {
            return;
        }
        RolloutEvaluator known = rollouts.get(membership.rolloutId());
        if (known != null) {
            known.changed(deployment, nowMs);
        } else if (mayHaveWork(deployment)) {
            RolloutEvaluator rollout = new RolloutEvaluator(
                    settings, intentOutbox, deployment, membership, seen, inheritsSubmissionOf(membership.rolloutId()));
            rollouts.add(rollout);
            rollout.wake(nowMs);
        }
    }

    /** Whether an earlier leader of this region coordinated the submission of this rollout. */
    private boolean inheritsSubmissionOf(String rolloutId) {
        return rolloutId.startsWith(ownRegion + "-") && !rolloutId.startsWith(ownRegion + "-" + term + "-");
    }

    private static boolean mayHaveWork(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        boolean mayDrop = deployment.status() == DeploymentStatus.SUCCESSFUL
                && membership != null
                && !membership.formerRegions().isEmpty();
        return mayDrop
                || !deployment.status().isTerminal()
                || deployment.status() == DeploymentStatus.FAILED
                || deployment.reason() == StatusReason.STOPPED;
    }

    @Override
    public void onTime(long nowMs, IntentSink intents) {
        rollouts.wakeDue(nowMs);
        for (Submission submission : submissions.values()) {
            submission.onTime(nowMs);
        }
        settle(intents);
    }

    private void settle(IntentSink intents) {
        rollouts.settle();
        submissions.values().removeIf(Submission::isOver);
        commands.removeIf(OperatorCommand::isOver);
        intentOutbox.flush(intents);
    }

    /** Now, if intents wait for the sink: they are offered again at the next call. */
    @Override
    public long nextDeadlineMs() {
        if (!intentOutbox.isEmpty()) {
            return 0;
        }
        long nextMs = rollouts.nextDeadlineMs();
        if (submissions.isEmpty()) {
            return nextMs; // Called in every duty cycle, where an iterator would be garbage.
        }
        for (Submission submission : submissions.values()) {
            nextMs = Math.min(nextMs, submission.nextDeadlineMs());
        }
        return nextMs;
    }

    @Override
    public void close() {
        onStop();
    }
}
