package dev.steppe.multiregion;

import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.multiregion.SeenRollouts.Seen;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Commanded;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one command of an operator for the newest rollout of a job: in all of its regions, or in the one that is
 * named. Answers with the rollout as it is afterwards. Owned by the watcher.
 */
final class OperatorCommand implements IntentOutbox.ResponseHandler {
    private static final List<String> VERBS = List.of("status", "hold", "resume", "release", "abort");

    /**
     * The rollout that a command concerns.
     *
     * @param deployment its part in one of the regions
     * @param regions what was read of all regions
     */
    private record Newest(Deployment deployment, RolloutMembership rollout, Map<String, Seen> regions) {}

    private final WatcherSettings settings;
    private final IntentOutbox intentOutbox;
    private final Commanded command;
    private final List<String> federated;
    private final SeenRollouts seen;
    /** Regions that have not answered. */
    private final TreeSet<String> open = new TreeSet<>();

    private final List<String> problems = new ArrayList<>();
    private boolean isMoved;
    private boolean isOver;

    /** @param federated all regions that this one knows */
    OperatorCommand(
            WatcherSettings settings,
            IntentOutbox intentOutbox,
            Commanded command,
            List<String> federated,
            SeenRollouts seen) {
        this.settings = settings;
        this.intentOutbox = intentOutbox;
        this.command = command;
        this.federated = federated;
        this.seen = seen;
    }

    /** Whether it has answered. */
    boolean isOver() {
        return isOver;
    }

    /** Answers at once if only the status is wanted, and it was read during the last tick. */
    void begin(long nowMs) {
        if (!VERBS.contains(command.verb())) {
            refuse("a rollout takes no command " + command.verb() + "; there are " + String.join(", ", VERBS));
        } else if (command.verb().equals("status")
                && command.rolloutId().isEmpty()
                && seen.isFresh(command.job(), nowMs - settings.tickMs())) {
            newest().ifPresent(newest -> report(newest, nowMs));
        } else {
            look();
        }
    }

    private void look() {
        intentOutbox.request(this, id -> new RolloutIntent.Look(id, command.job(), "", federated));
    }

    @Override
    public void looked(Looked looked, long nowMs) {
        seen.add(command.job(), looked, nowMs);
        if (isMoved || command.verb().equals("status")) {
            newest().ifPresent(newest -> report(newest, nowMs));
        } else {
            newest().ifPresent(this::move);
        }
    }

    /** The newest rollout of the job; refuses the command if there is none, or the command is meant for another. */
    private Optional<Newest> newest() {
        Map<String, Seen> regions = seen.regions(command.job());
        Deployment deployment = regions == null ? null : RolloutReports.newest(regions);
        RolloutMembership rollout = deployment == null ? null : deployment.membership();
        if (regions == null || deployment == null || rollout == null) {
            refuse("job " + command.job() + " has no rollout");
            return Optional.empty();
        }
        if (!isMoved && !command.rolloutId().isEmpty() && !command.rolloutId().equals(rollout.rolloutId())) {
            refuse("job " + command.job() + " now has rollout " + rollout.rolloutId() + " (version "
                    + deployment.version().jobVersion() + "), not " + command.rolloutId()
                    + "; nothing was changed: look at the newest rollout first");
            return Optional.empty();
        }
        return Optional.of(new Newest(deployment, rollout, regions));
    }

    private void move(Newest newest) {
        RolloutMembership rollout = newest.rollout();
        String wanted = command.arguments().getOrDefault("region", "");
        if (!wanted.isEmpty() && !rollout.regions().contains(wanted)) {
            refuse("region " + wanted + " has no part in the rollout of job " + command.job() + "; its regions are "
                    + String.join(", ", rollout.regions()));
            return;
        }
        isMoved = true;
        for (String region : wanted.isEmpty() ? rollout.regions() : List.of(wanted)) {
            Seen seen = newest.regions().get(region);
            Deployment part = seen == null ? null : seen.view().deployment();
            RolloutVerb verb = verb(part, rollout);
            if (part != null && verb != null) {
                open.add(region);
                intentOutbox.request(
                        this,
                        id -> new RolloutIntent.Move(
                                id,
                                region,
                                verb,
                                rollout.rolloutId(),
                                command.job(),
                                part.version().jobVersion(),
                                StatusReason.OPERATOR));
            }
        }
        if (open.isEmpty()) {
            refuse("the rollout of job " + command.job() + (wanted.isEmpty() ? "" : " in region " + wanted)
                    + " has nothing to " + command.verb());
        }
    }

    /** What the command means for this part of the rollout; null for nothing. */
    private @Nullable RolloutVerb verb(@Nullable Deployment deployment, RolloutMembership rollout) {
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        if (deployment == null
                || membership == null
                || !membership.rolloutId().equals(rollout.rolloutId())
                || deployment.status().isTerminal()) {
            return null;
        }
        return switch (command.verb()) {
            case "hold" -> RolloutVerb.HOLD;
            case "resume" -> RolloutVerb.RESUME;
            case "abort" -> RolloutVerb.FAIL;
            default -> released(deployment.status());
        };
    }

    private static @Nullable RolloutVerb released(DeploymentStatus status) {
        if (status.isAwaitingOthers()) {
            return RolloutVerb.UNBLOCK;
        }
        return status == DeploymentStatus.RUNNING ? RolloutVerb.COMPLETE : null;
    }

    @Override
    public void answered(Answered response, long nowMs) {
        open.remove(response.region());
        if (response.outcome() == VerbOutcome.UNKNOWN) {
            problems.add("region " + response.region() + " did not answer");
        } else if (response.outcome() != VerbOutcome.APPLIED && response.outcome() != VerbOutcome.ALREADY) {
            problems.add("region " + response.region() + " refused: " + response.detail());
        }
        if (open.isEmpty()) {
            look();
        }
    }

    private void refuse(String message) {
        isOver = true;
        intentOutbox.send(new RolloutIntent.Report(command.ticket(), message, null));
    }

    private void report(Newest newest, long nowMs) {
        RolloutReport report = RolloutReports.of(
                command.job(), newest.deployment(), newest.rollout(), newest.regions(), settings, nowMs);
        isOver = true;
        intentOutbox.send(new RolloutIntent.Report(command.ticket(), String.join("; ", problems), report));
    }
}
