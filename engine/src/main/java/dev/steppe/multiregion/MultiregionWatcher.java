package dev.steppe.multiregion;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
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
 * Moves one version of a job through several regions ({@code engine/docs/jobs/rollouts.md}). The leader of every region
 * runs one. Owned by the watcher agent.
 *
 * <p><b>Goal.</b> Regions start in the order of the job's list, at most {@code max_parallel} at a time, and become
 * successful when all are healthy. The regions share no log, and any of them may lose its leader or be cut off, so no
 * region may be needed to drive the others.
 *
 * <p><b>Method.</b> The state of a rollout is nothing but the status of one deployment in each region. A
 * {@link Submission} in the region that took the job stages the version everywhere as {@code pending}, and starts the
 * first regions. From then on each region has a {@link RolloutEvaluator}, which repeats a <em>pass</em>: read all
 * regions, let {@link RolloutRules} derive one step, and request that step.
 *
 * <p>This needs no coordinator, for three reasons. A step is a conditional write in the log of its region, such as "run
 * if pending", so a repeated request changes nothing. A region is started only as the first pending one, so two regions
 * that decide at once start the same one; {@link RolloutRules} has the proof. And a step follows from what was read,
 * not from an event, so a new leader only has to read, and a lost message only delays.
 *
 * <p><b>Example.</b> Three regions, with {@code max_parallel} 1. A region is {@code blocked} when its allocations are
 * healthy and it waits for the others.
 *
 * <pre>
 * tokyo       bangalore   amsterdam    by
 * pending     pending     pending      the submission
 * running     pending     pending      the submission
 * blocked     pending     pending      tokyo's deployment
 * blocked     running     pending      tokyo, which reads that no region runs
 * blocked     blocked     pending      bangalore's deployment
 * blocked     blocked     running      tokyo or bangalore, whichever is first
 * blocked     blocked     blocked      amsterdam's deployment
 * blocked     blocked     unblocking   amsterdam, the last of the list
 * successful  successful  unblocking   amsterdam, which releases the others
 * successful  successful  successful   amsterdam
 * </pre>
 *
 * <p>If tokyo loses its leader in the third line, the next leader reads the same line, and the table stays as it is.
 *
 * <p><b>Constants.</b> Safety depends on none of the {@link WatcherSettings}, since regions compare no clocks.
 *
 * <ul>
 *   <li>A change starts a pass at once, so the tick of 5 s only bounds the delay after a lost message. A shorter one
 *       costs more reads: each region reads all others, for each open rollout.
 *   <li>For a grace of 2 s only the last region releases the others, so that normally one does. After that any region
 *       may, since the last may have lost its leader.
 *   <li>The stall time of 10 minutes applies only if no group has a progress deadline, and equals the default of that
 *       deadline. {@link StallDetector} also waits for two ticks without progress, in which every region has had a
 *       pass.
 * </ul>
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
            submitted(submitted, RolloutOptions.NONE);
        } else if (event instanceof RolloutEvent.Commanded commanded) {
            OperatorCommand command =
                    new OperatorCommand(settings, intentOutbox, commanded, federated, ownRegion, seen);
            commands.add(command);
            command.begin(
                    rollouts.underWay(commanded.job()), rollouts.open(commanded.job(), commanded.rolloutId()), nowMs);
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

    @Override
    public void onSubmitted(Submitted submitted, RolloutOptions options, long nowMs, IntentSink intents) {
        submitted(submitted, options);
        settle(intents);
    }

    /**
     * Begins a submission. Its strategy is completed once, here, and reaches the other regions in their copies, so all
     * regions agree on it.
     */
    private void submitted(Submitted submitted, RolloutOptions options) {
        Job whole;
        try {
            whole = settings.defaults().complete(submitted.job());
        } catch (IllegalArgumentException wrongMeta) {
            intentOutbox.send(
                    new RolloutIntent.Reply(submitted.ticket(), String.valueOf(wrongMeta.getMessage()), "", -1));
            return;
        }
        begin(
                new Submitted(
                        submitted.ticket(),
                        whole,
                        submitted.sourceHash(),
                        submitted.submitTimeMs(),
                        submitted.checkIndexes(),
                        submitted.isForced()),
                options);
    }

    private void begin(Submitted submitted, RolloutOptions options) {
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
        submission.begin(options);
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

    /** The time of the next work; 0 if intents wait for the sink, so that they are offered again at the next call. */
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
