package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.keyvalue.CatchUpStatus.Phase;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.PendingRequests.Pending;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.CommandResponse;
import dev.steppe.region.RegionMessage.Denied;
import dev.steppe.region.RegionMessage.Request;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.Response;
import dev.steppe.region.RegionMessage.ViewRequest;
import dev.steppe.region.RegionMessage.ViewResponse;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutIntent.Look;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Brings a version to the regions that its rollout has deferred. No stored row decides that: a region lags if the job
 * lists it, and the rollout of the version that serves here does not. The leader reads such a region until it responds,
 * and stages the version there under the id of that rollout, so any number of regions may do so. The region joins as
 * the last of the list, and its watcher starts it unless the rollout has failed elsewhere. A region that has a version
 * of its own is left alone. What the leader has read is recorded, but only to be shown. Owned by
 * {@link FederationState}.
 */
final class CatchUps implements RegionSender {
    private static final long INTENT_ID = Long.MIN_VALUE + 1;

    /** Requests in flight to one region; further jobs wait, so that a region that is away costs little. */
    private static final int REQUESTS_MAX_COUNT = 256;

    private static final long RETRY_MS = 2_000;
    private static final long STOPPED_RETRY_MS = 60_000;

    /** A job in a region that may lag. */
    private record Lag(JobKey job, String region) implements Comparable<Lag> {
        private static final Comparator<Lag> ORDER =
                Comparator.comparing(Lag::job).thenComparing(Lag::region);

        @Override
        public int compareTo(Lag other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * A request in flight for a job.
     *
     * @param withdrawn the view whose newest rollout was withdrawn, if the request reads the rollout that this hides
     */
    private record InFlight(JobKey job, @Nullable RegionView withdrawn) {}

    /** The version that serves here, and the successful rollout that brought its specification. */
    private record Served(JobVersion current, Deployment deployment, RolloutMembership rollout) {
        /**
         * The version of the job that serves here; null if no rollout brought it, or the job is stopped or about to
         * change.
         */
        static @Nullable Served of(StateView view, JobKey job) {
            JobVersion current = view.job(job);
            if (current == null || current.stopped() || view.staged(job) != null) {
                return null;
            }
            Deployment.Version first = new Deployment.Version(current.indexes().createIndex(), current.specVersion());
            for (Deployment deployment : view.deploymentsOfJob(job)) {
                RolloutMembership rollout = deployment.membership();
                if (rollout != null
                        && deployment.status() == DeploymentStatus.SUCCESSFUL
                        && deployment.version().equals(first)) {
                    return new Served(current, deployment, rollout);
                }
            }
            return null;
        }

        List<RegionSpec> deferred() {
            Multiregion multiregion = current.spec().multiregion();
            return multiregion == null
                    ? List.of()
                    : multiregion.regions().stream()
                            .filter(region -> !rollout.regions().contains(region.name()))
                            .toList();
        }

        /** The job's entry for a deferred region; null if the region was not deferred. */
        @Nullable
        RegionSpec deferred(String region) {
            return deferred().stream()
                    .filter(spec -> spec.name().equals(region))
                    .findFirst()
                    .orElse(null);
        }

        /**
         * The token hash to send. A deleted token is never sent, since a region that was cut off may have missed the
         * deletion.
         */
        String tokenHash(StateView view) {
            RolloutGrant grant = RolloutGrant.of(view, current.key(), rollout.rolloutId());
            return grant == null ? "" : RegionRights.vouched(grant.tokenHash(), view);
        }
    }

    private final RegionDirectory directory;
    private final PendingRequests requests;
    private final ObstacleRecorder obstacles;
    private final DeadlineQueue<Lag> due = new DeadlineQueue<>();
    /** The requests in flight, by region and sequence number. */
    private final TreeMap<String, TreeMap<Long, InFlight>> inFlight = new TreeMap<>();

    CatchUps(RegionDirectory directory, PendingRequests requests, ObstacleRecorder obstacles) {
        this.obstacles = obstacles;
        this.directory = directory;
        this.requests = requests;
    }

    /** The deployment of the successful rollout whose version serves here; null if there is none. */
    static @Nullable Deployment servedBy(StateView view, JobKey job) {
        Served served = Served.of(view, job);
        return served == null ? null : served.deployment;
    }

    @Override
    public long intentId() {
        return INTENT_ID;
    }

    @Override
    public void start(StateView view) {
        clear();
        view.forEachJob(spec -> spec.multiregion() != null, job -> changed(job.key(), view));
    }

    @Override
    public void clear() {
        due.clear();
        inFlight.clear();
    }

    /** A rollout of the job has changed in this region. */
    void changed(JobKey job, StateView view) {
        Served served = Served.of(view, job);
        if (served != null) {
            served.deferred().forEach(region -> due.set(new Lag(job, region.name()), 0));
        }
    }

    @Override
    public long nextDeadlineMs() {
        return due.nextMs();
    }

    @Override
    public void onTime(StateView view, long nowMs, FederationOutput output) {
        for (Lag lag : due.takeDue(nowMs)) {
            Served served = Served.of(view, lag.job);
            if (served == null || served.deferred(lag.region) == null) {
                continue;
            }
            if (!directory.isKnown(lag.region)) {
                obstacles.reached(served.deployment, lag.region, false, view, output);
                due.set(lag, nowMs + RETRY_MS);
            } else if (inFlightTo(lag.region).size() >= REQUESTS_MAX_COUNT) {
                due.set(lag, nowMs + RETRY_MS);
            } else {
                String token = served.tokenHash(view);
                send(lag, id -> new ViewRequest(id, lag.job, "", token), null, nowMs, output);
            }
        }
    }

    @Override
    public void answered(
            Pending request, @Nullable Response response, StateView view, long nowMs, FederationOutput output) {
        InFlight sent = inFlightTo(request.region).remove(request.request.id().sequence());
        Served served = sent == null ? null : Served.of(view, sent.job);
        if (sent == null || served == null || served.deferred(request.region) == null) {
            return;
        }
        Lag lag = new Lag(sent.job, request.region);
        obstacles.reached(served.deployment, lag.region, response != null, view, output);
        if (!(response instanceof ViewResponse seen)) {
            if (refusesStage(request, response)) {
                obstacles.compared(served.deployment, lag.region, Phase.DIVERGED, view, output);
            }
            due.set(lag, nowMs + RETRY_MS); // Also after a stage: only the next view shows that the region has it.
        } else if (!(request.request instanceof ViewRequest look)
                || look.rolloutId().isEmpty()) {
            compare(lag, served, seen.view(), view, nowMs, output);
        } else if (sent.withdrawn != null && look.rolloutId().equals(Look.NEWEST_STARTED)) {
            compareStarted(lag, served, sent.withdrawn, seen.view(), view, nowMs, output);
        } else if (sent.withdrawn != null && seen.view().deployment() == null) {
            String token = served.tokenHash(view);
            send(lag, id -> new ViewRequest(id, lag.job, Look.NEWEST_STARTED, token), sent.withdrawn, nowMs, output);
        } else {
            Phase phase = phaseOf(seen.view());
            obstacles.compared(served.deployment, lag.region, phase, view, output);
            if (phase != Phase.CAUGHT_UP) {
                due.set(lag, nowMs + RETRY_MS);
            }
        }
    }

    /**
     * The phase of a region's catch-up. {@code other} is settled, and has its deployment of the rollout that serves
     * here, if it ever had one.
     */
    private static Phase phaseOf(RegionView other) {
        Deployment theirs = other.deployment();
        if (theirs == null) {
            return Phase.DIVERGED;
        } else if (theirs.status() == DeploymentStatus.SUCCESSFUL) {
            return Phase.CAUGHT_UP;
        }
        return theirs.status().isTerminal() && !other.stopped() ? Phase.FAILED : Phase.LAGGING;
    }

    /**
     * Whether the other region has refused to stage the version. A stage that only lost a race is sent again, and the
     * next view ends the obstacle.
     */
    private static boolean refusesStage(Pending request, @Nullable Response response) {
        return request.request instanceof CommandRequest
                && (response instanceof Denied
                        || (response instanceof CommandResponse done && done.outcome() == VerbOutcome.REFUSED));
    }

    /**
     * Compares a region that may lag with the version that serves here; {@code other} has that region's newest rollout.
     */
    private void compare(
            Lag lag, Served served, RegionView other, StateView view, long nowMs, FederationOutput output) {
        if (other.stopped() || !hasWithdrawnNewest(other)) {
            act(lag, served, other, isBehind(other, served, view), view, nowMs, output);
        } else {
            String token = served.tokenHash(view);
            send(lag, id -> new ViewRequest(id, lag.job, served.rollout.rolloutId(), token), other, nowMs, output);
        }
    }

    /**
     * Judges a region whose newest rollout was withdrawn, and which never had the rollout that serves here.
     * {@code started} has the newest rollout that has started there.
     */
    private void compareStarted(
            Lag lag,
            Served served,
            RegionView withdrawn,
            RegionView started,
            StateView view,
            long nowMs,
            FederationOutput output) {
        if (started.checkIndex() != withdrawn.checkIndex()) {
            due.set(lag, nowMs + RETRY_MS);
            return;
        }
        boolean isBehind = started.version() < 0 || (started.deployment() != null && isBehind(started, served, view));
        act(lag, served, withdrawn, isBehind, view, nowMs, output);
    }

    /**
     * Whether the other region's newest rollout was withdrawn. Such a rollout does not show which version serves there.
     */
    private static boolean hasWithdrawnNewest(RegionView other) {
        Deployment theirs = other.deployment();
        return isSettled(other) && theirs != null && theirs.version().jobVersion() > other.version();
    }

    private void act(
            Lag lag,
            Served served,
            RegionView other,
            boolean isBehind,
            StateView view,
            long nowMs,
            FederationOutput output) {
        String token = served.tokenHash(view);
        if (!isBehind && !other.stopped() && isSettled(other)) {
            // The region has either caught up at some time, or diverged.
            send(lag, id -> new ViewRequest(id, lag.job, served.rollout.rolloutId(), token), null, nowMs, output);
            return;
        }
        Command stage = isBehind ? stage(served, other, view) : null;
        if (stage != null) {
            send(lag, id -> new CommandRequest(id, stage, token), null, nowMs, output);
            return;
        }
        obstacles.compared(served.deployment, lag.region, isBehind ? Phase.DIVERGED : Phase.LAGGING, view, output);
        if (isBehind || !isSettled(other)) {
            due.set(lag, nowMs + RETRY_MS); // The other version may be withdrawn.
        } else if (other.stopped()) {
            due.set(lag, nowMs + STOPPED_RETRY_MS); // An operator may start a version of its own there.
        }
    }

    /** Whether no rollout is under way in the other region, which could still bring its version here. */
    private static boolean isSettled(RegionView other) {
        Deployment theirs = other.deployment();
        return other.stagedVersion() < 0 && (theirs == null || theirs.status().isTerminal());
    }

    /**
     * Whether the other region still has what this rollout would have replaced. An operator on its side of the
     * partition may have stopped the job or submitted another version, and neither is undone.
     */
    private static boolean isBehind(RegionView other, Served served, StateView view) {
        Deployment theirs = other.deployment();
        RolloutMembership rollout = theirs == null ? null : theirs.membership();
        if (other.stopped() || (other.version() >= 0 && other.regions().isEmpty())) {
            return false;
        } else if (theirs == null || rollout == null) {
            return true;
        }
        Deployment ours = RegionViews.rolloutDeployment(view, other.job(), rollout.rolloutId());
        if (ours != null) {
            return ours.id() < served.deployment.id();
        }
        // Otherwise this region never had that rollout, or has collected it. If that rollout shares no region with the
        // rollout that serves here, nothing shows which of the two is newer.
        return !Collections.disjoint(rollout.regions(), served.rollout.regions())
                && theirs.version().jobVersion() < served.current.specVersion();
    }

    /** The command that stages the version in the other region; null while that is too old for the job. */
    private static @Nullable Command stage(Served served, RegionView other, StateView view) {
        Job submission = Interpolation.submissionOf(served.current.spec());
        RegionSpec region = served.deferred(other.region());
        if (submission == null || region == null || !ApplyRule.ROLLOUTS_HAVE_STRATEGIES.holdsAt(other.level())) {
            return null;
        }
        Job copy = Interpolation.restorableCopyFor(submission, region, List.of());
        if (SpecSettings.firstUsedBy(copy, setting -> setting.field().level() > other.level()) != null) {
            return null;
        }
        List<String> regions = new ArrayList<>(served.rollout.regions());
        regions.add(other.region());
        RolloutMembership rollout = served.rollout;
        RolloutMembership joined = new RolloutMembership(
                rollout.rolloutId(),
                other.region(),
                regions,
                1,
                OnFailure.DEFAULT,
                rollout.sourceHash(),
                rollout.stallAfterMs(),
                0);
        long version = Math.max(served.current.specVersion(), other.highestVersion() + 1);
        KeyValue source = JobSource.storedFor(view, other.job(), served.current.version());
        return StageCommands.of(
                new RolloutIntent.Stage(
                        INTENT_ID,
                        other.region(),
                        copy,
                        version,
                        other.checkIndex(),
                        joined,
                        served.current.submitTimeMs()),
                true,
                source == null ? Opaque.NONE : source.value(),
                other.level());
    }

    private void send(
            Lag lag,
            Function<RequestId, Request> message,
            @Nullable RegionView withdrawn,
            long nowMs,
            FederationOutput output) {
        Pending request = requests.open(lag.region, INTENT_ID, false, message, nowMs, output);
        inFlightTo(lag.region).put(request.request.id().sequence(), new InFlight(lag.job, withdrawn));
    }

    private Map<Long, InFlight> inFlightTo(String region) {
        return inFlight.computeIfAbsent(region, _ -> new TreeMap<>());
    }
}
