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
import java.util.Collections;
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
    private final String ownRegion;
    private final SeenRollouts seen;
    /** Regions that have not answered. */
    private final TreeSet<String> open = new TreeSet<>();

    private final List<String> problems = new ArrayList<>();
    /** The regions that did not respond to the latest look. */
    private List<String> silent = List.of();

    private @Nullable RolloutMembership underWay;
    private @Nullable RolloutMembership named;
    /**
     * The rollout that the command means, if another rollout hides it and it is read by its id; null if the newest
     * parts are read.
     */
    private @Nullable RolloutMembership uncovered;

    private boolean isMoved;
    private boolean isOver;

    /**
     * Creates a command that has not begun.
     *
     * @param federated all regions that this region knows
     */
    OperatorCommand(
            WatcherSettings settings,
            IntentOutbox intentOutbox,
            Commanded command,
            List<String> federated,
            String ownRegion,
            SeenRollouts seen) {
        this.settings = settings;
        this.intentOutbox = intentOutbox;
        this.command = command;
        this.federated = federated;
        this.ownRegion = ownRegion;
        this.seen = seen;
    }

    /** Whether it has answered. */
    boolean isOver() {
        return isOver;
    }

    /**
     * Answers at once if only the status is wanted, and it was read during the last tick. The argument {@code fresh}
     * has the regions read in any case.
     *
     * @param ownRollout the rollout of the job that is under way in this region; null if none is
     * @param namedRollout the rollout that the command names, if it is open in this region; else null
     */
    void begin(@Nullable RolloutMembership ownRollout, @Nullable RolloutMembership namedRollout, long nowMs) {
        underWay = ownRollout;
        named = namedRollout;
        if (!VERBS.contains(command.verb())) {
            refuse("a rollout takes no command " + command.verb() + "; there are " + String.join(", ", VERBS));
        } else if (command.verb().equals("status")
                && command.rolloutId().isEmpty()
                && !command.arguments().containsKey("fresh")
                && seen.isFresh(command.job(), nowMs - settings.tickMs())
                && !concernsOtherRegions()
                && coveredRollout() == null) {
            newest().ifPresent(newest -> report(newest, nowMs));
        } else {
            look();
        }
    }

    /** Whether the rollout defers or drops regions, which its own passes do not read. */
    private boolean concernsOtherRegions() {
        Map<String, Seen> regions = seen.regions(command.job());
        Deployment deployment = regions == null ? null : RolloutReports.newest(regions);
        RolloutMembership rollout = deployment == null ? null : deployment.membership();
        return regions != null
                && rollout != null
                && (!rollout.formerRegions().isEmpty()
                        || !RolloutReports.regionsOf(rollout, regions).equals(rollout.regions()));
    }

    private void look() {
        String rolloutId = uncovered == null ? "" : uncovered.rolloutId();
        intentOutbox.request(this, id -> new RolloutIntent.Look(id, command.job(), rolloutId, federated));
    }

    /** The rollout that the command means, if the regions' newest parts do not show all of it; else null. */
    private @Nullable RolloutMembership coveredRollout() {
        Map<String, Seen> regions = seen.regions(command.job());
        Deployment deployment = regions == null ? null : RolloutReports.newest(regions);
        RolloutMembership highest = deployment == null ? null : deployment.membership();
        // The later rollout may never reach a region that it has left out, so the open one can be steered by name.
        if (named != null
                && highest != null
                && !highest.rolloutId().equals(named.rolloutId())
                && !highest.regions().contains(named.region())) {
            return named;
        } else if (isOwnRolloutCovered()) {
            return underWay;
        }
        // A read by id needs no token, so only a region of the rollout may send it.
        if (regions == null || highest == null || !highest.regions().contains(ownRegion)) {
            return null;
        }
        // A rollback in one region raises the number of a staged version there, even above that of a later rollout.
        return highest.regions().stream().anyMatch(name -> showsOtherUnstarted(regions.get(name), highest))
                ? highest
                : null;
    }

    /** Whether the newest part of the region is of another rollout, which is staged there or was withdrawn. */
    private static boolean showsOtherUnstarted(@Nullable Seen region, RolloutMembership rollout) {
        Deployment newest = region == null ? null : region.view().deployment();
        RolloutMembership other = newest == null ? null : newest.membership();
        return region != null
                && newest != null
                && other != null
                && !other.rolloutId().equals(rollout.rolloutId())
                && newest.version().jobVersion() > region.view().version();
    }

    /**
     * Whether the highest version number belongs to a rollout that does not supersede the rollout under way here. That
     * other rollout has ended before it began, was submitted on the other side of a partition, or is an earlier rollout
     * with which a region has caught up. Operators must still be able to approve or abort.
     */
    private boolean isOwnRolloutCovered() {
        Map<String, Seen> regions = seen.regions(command.job());
        Deployment deployment = regions == null ? null : RolloutReports.newest(regions);
        RolloutMembership highest = deployment == null ? null : deployment.membership();
        if (underWay == null
                || regions == null
                || deployment == null
                || highest == null
                || highest.rolloutId().equals(underWay.rolloutId())) {
            return false;
        }
        List<RegionStatus> parts =
                RolloutReports.statusOf(deployment, highest, regions).regions();
        boolean isLeftOut = !highest.regions().contains(underWay.region());
        return Collections.disjoint(highest.regions(), underWay.regions())
                || (parts.stream().anyMatch(RegionStatus::hasRun)
                        ? !isLeftOut && isNewestIn(regions.get(ownRegion), underWay)
                        : parts.stream().anyMatch(RegionStatus::isTerminal));
    }

    private static boolean isNewestIn(@Nullable Seen region, RolloutMembership rollout) {
        return region != null && RolloutReports.isPart(region.view().deployment(), rollout);
    }

    @Override
    public void looked(Looked looked, long nowMs) {
        seen.add(command.job(), looked, nowMs);
        silent = looked.seen().stream()
                .filter(region -> region.view() == null)
                .map(Looked.Seen::region)
                .toList();
        RolloutMembership covered = uncovered == null && !isMoved ? coveredRollout() : null;
        if (covered != null) {
            uncovered = covered;
            look();
        } else if (isMoved || command.verb().equals("status")) {
            newest().ifPresent(newest -> report(newest, nowMs));
        } else {
            newest().ifPresent(newest -> move(newest, nowMs));
        }
    }

    /** The newest rollout of the job; refuses the command if there is none, or the command is meant for another. */
    private Optional<Newest> newest() {
        Map<String, Seen> regions = seen.regions(command.job());
        Deployment deployment = null;
        if (regions != null) {
            deployment = uncovered == null ? RolloutReports.newest(regions) : RolloutReports.partOf(uncovered, regions);
        }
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

    private void move(Newest newest, long nowMs) {
        RolloutMembership rollout = newest.rollout();
        List<String> regions = RolloutReports.regionsOf(rollout, newest.regions());
        String wanted = command.arguments().getOrDefault("region", "");
        if (!wanted.isEmpty() && !regions.contains(wanted)) {
            refuse("region " + wanted + " has no part in the rollout of job " + command.job() + "; its regions are "
                    + String.join(", ", regions));
            return;
        }
        ReleasedWait wait =
                ReleasedWait.of(command, RolloutReports.statusOf(newest.deployment(), rollout, newest.regions()));
        if (wait == null) {
            refuse("a release ends the wait \"approval\" or \"regions\", not \""
                    + command.arguments().get("wait") + "\"");
            return;
        }
        isMoved = true;
        for (String region : wanted.isEmpty() ? regions : List.of(wanted)) {
            Seen seen = newest.regions().get(region);
            Deployment part = seen == null ? null : seen.view().deployment();
            if (part != null && RolloutReports.isPart(part, rollout)) {
                send(region, part.status().isTerminal() ? null : verb(part.status(), wait), part, rollout);
            } else if (silent.contains(region) && rollout.regions().contains(region)) {
                RolloutVerb verb = verb(null, wait);
                send(region, verb, newest.deployment(), rollout);
                if (verb == null) {
                    problems.add(silenceOf(region));
                }
            }
        }
        if (open.isEmpty() && !problems.isEmpty()) {
            report(newest, nowMs);
        } else if (open.isEmpty()) {
            refuse("the rollout of job " + command.job() + (wanted.isEmpty() ? "" : " in region " + wanted)
                    + " has nothing to " + command.verb());
        }
    }

    private void send(String region, @Nullable RolloutVerb verb, Deployment part, RolloutMembership rollout) {
        if (verb == null) {
            return;
        }
        long version = part.version().jobVersion();
        open.add(region);
        intentOutbox.request(
                this,
                id -> new RolloutIntent.Move(
                        id, region, verb, rollout.rolloutId(), command.job(), version, StatusReason.OPERATOR));
    }

    /**
     * The verb that the command means for an open part, whose status is null if it is not known; null if there is
     * nothing to do.
     */
    private @Nullable RolloutVerb verb(@Nullable DeploymentStatus status, ReleasedWait wait) {
        return switch (command.verb()) {
            case "hold" -> RolloutVerb.HOLD;
            case "resume" -> RolloutVerb.RESUME;
            case "abort" -> RolloutVerb.FAIL;
            default -> status == null ? null : wait.verb(status);
        };
    }

    @Override
    public void answered(Answered response, long nowMs) {
        open.remove(response.region());
        if (response.outcome() == VerbOutcome.UNKNOWN) {
            problems.add(
                    silenceOf(response.region()) + (response.detail().isEmpty() ? "" : ", so " + response.detail()));
        } else if (response.outcome() != VerbOutcome.APPLIED && response.outcome() != VerbOutcome.ALREADY) {
            problems.add("region " + response.region() + " refused: " + response.detail());
        }
        if (open.isEmpty()) {
            look();
        }
    }

    private static String silenceOf(String region) {
        return "region " + region + " did not answer";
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
