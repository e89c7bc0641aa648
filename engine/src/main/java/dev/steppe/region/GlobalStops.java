package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.command.Command.DeregisterJob;
import dev.steppe.command.Command.StopGlobally;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.fsm.GlobalStopCommands;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.FederationOutput.Effect;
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
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers each {@link StopIntent} of this region until the other region confirms it, and then deletes the row. An
 * attempt first reads the other region, whose level decides what it can be sent. Only the rows are durable: a new
 * leader begins every delivery anew. Owned by {@link FederationState}.
 */
final class GlobalStops implements RegionSender {
    private static final long INTENT_ID = Long.MIN_VALUE;

    /** Why a stop waits: the later version may be withdrawn. */
    static final String LATER_IS_STAGED = "a later version waits for its turn";

    /** Why a stop waits although the region has nothing left to stop. */
    private static final String EARLIER_MAY_ARRIVE = "an earlier submission may still arrive there";

    /** Requests in flight to one region; further stops wait, so that a region that is away costs little. */
    private static final int ATTEMPTS_MAX_COUNT = 256;

    private static final long RETRY_MS = 2_000;
    /** A placeholder: a drop needs the id of a rollout, but does not compare it. */
    private static final String DROP_ID = "global-stop";

    /** A row as it was read, and the token that the requests of this attempt carry. */
    private record Attempt(StopIntent.Key key, StopIntent intent, long rowIndex, String token) {}

    private final RegionDirectory directory;
    private final PendingRequests requests;
    private final LongSupplier proposalTokens;
    /** After its first region, a submission stages its version in all others within this time, or is withdrawn. */
    private final long stagingMaxMs;
    /** When each row is read next, by its stored key. */
    private final DeadlineQueue<String> due = new DeadlineQueue<>();
    /** The attempts whose requests are in flight, by region and sequence number. */
    private final TreeMap<String, TreeMap<Long, Attempt>> attempts = new TreeMap<>();

    GlobalStops(RegionDirectory directory, PendingRequests requests, LongSupplier proposalTokens, long requestMs) {
        this.directory = directory;
        this.requests = requests;
        this.proposalTokens = proposalTokens;
        stagingMaxMs = 3 * requestMs; // The first region's response, a request to another, and its repetition.
    }

    /**
     * The entry that stops the job here and records the stop for every other region: any of them may run a version that
     * this region does not know. A job of one region is only stopped here.
     */
    Command record(DeregisterJob stop, long timeMs, String tokenHash, StateView view) {
        JobVersion current = view.job(stop.job());
        StagedSpec staged = view.staged(stop.job());
        if (current != null && current.spec().multiregion() == null && staged == null) {
            return stop;
        }
        StopIntent intent = new StopIntent(commandFor(stop, timeMs, view), tokenHash, "", false);
        List<Write> writes = new ArrayList<>();
        for (String region : directory.regions()) {
            if (!directory.isOwn(region)) {
                StopIntent.Key key = new StopIntent.Key(region, stop.job(), stop.purge());
                writes.add(StopIntent.TABLE.put(key, intent, Command.ANY_INDEX));
            }
        }
        if (writes.isEmpty()) {
            return stop;
        }
        WriteKeyValues rows = new WriteKeyValues(writes);
        return current == null && staged == null ? rows : new Command.WithKeyValues(stop, rows);
    }

    /**
     * The stop for other regions. It covers every version that is known here, even if the clock of its submission was
     * ahead.
     */
    private StopGlobally commandFor(DeregisterJob stop, long timeMs, StateView view) {
        long version = GlobalStopCommands.highestVersion(view, stop.job());
        long latestMs = timeMs;
        for (JobVersion known : view.jobVersions(stop.job())) {
            latestMs = Math.max(latestMs, known.submitTimeMs());
        }
        for (StagedSpec staged = view.staged(stop.job()); staged != null; staged = staged.covered()) {
            latestMs = Math.max(latestMs, staged.submitTimeMs());
        }
        return new StopGlobally(stop, version < 0 ? StopGlobally.ANY_VERSION : version, latestMs, directory.own());
    }

    @Override
    public long intentId() {
        return INTENT_ID;
    }

    @Override
    public void start(StateView view) {
        clear();
        StopIntent.TABLE.keys(view).forEach(key -> schedule(key, 0));
    }

    @Override
    public void clear() {
        due.clear();
        attempts.clear();
    }

    /** The entry of {@link #record} was applied. */
    void recorded(JobKey job) {
        directory.regions().forEach(region -> StopIntent.Key.both(region, job).forEach(key -> schedule(key, 0)));
    }

    @Override
    public long nextDeadlineMs() {
        return due.nextMs();
    }

    @Override
    public void onTime(StateView view, long nowMs, FederationOutput output) {
        for (String storedKey : due.takeDue(nowMs)) {
            StopIntent.Key key = StopIntent.TABLE.keyOf(storedKey);
            Row<StopIntent.Key, StopIntent> row = key == null ? null : StopIntent.readable(view, key);
            if (row != null) {
                begin(row, view, nowMs, output);
            }
        }
    }

    private void begin(Row<StopIntent.Key, StopIntent> row, StateView view, long nowMs, FederationOutput output) {
        StopIntent.Key key = row.key();
        StopIntent intent = row.value();
        String token = intent.wasDenied() ? intent.tokenHash() : RegionRights.vouched(intent.tokenHash(), view);
        Attempt attempt = new Attempt(key, intent, row.modifyIndex(), token);
        if (!directory.isKnown(key.region()) || directory.isOwn(key.region())) {
            finish(attempt, nowMs, output); // The region has left the federation.
        } else if (attemptsAt(key.region()).size() >= ATTEMPTS_MAX_COUNT) {
            schedule(key, nowMs + RETRY_MS);
        } else {
            send(attempt, id -> new ViewRequest(id, key.job(), "", token), nowMs, output);
        }
    }

    @Override
    public void answered(
            Pending request, @Nullable Response response, StateView view, long nowMs, FederationOutput output) {
        Attempt attempt = attemptsAt(request.region).remove(request.request.id().sequence());
        if (attempt == null) {
            return;
        }
        switch (response) {
            case ViewResponse seen -> onView(attempt, seen.view(), view, nowMs, output);
            case Denied _
            when request.request instanceof ViewRequest ->
                // Only a region at our level denies, and it confirms a stop that leaves it nothing to do.
                request(attempt, attempt.intent.command(), nowMs, output);
            case Denied denied -> retryWith(attempt, attempt.intent.withRefusal(denied.message(), true), nowMs, output);
            case CommandResponse done
            when request.request instanceof CommandRequest sent -> {
                if (sent.command() instanceof StopGlobally && isFinal(done.outcome())) {
                    confirm(attempt, done.view(), view, nowMs, output);
                } else {
                    retryAfter(attempt, done, nowMs, output);
                }
            }
            case null, default -> schedule(attempt.key, nowMs);
        }
    }

    /**
     * The stop with a version number that covers the other region's version. A later version that lists this region is
     * staged here before it runs anywhere. So a number that this region has not reached was lost here, as in a restore,
     * and must not exempt its version from the stop. Nor must a higher number that the other region has given to a
     * rollout which the stop covers.
     */
    private static StopGlobally covering(StopGlobally command, RegionView other, StateView own) {
        long knownVersion = Math.max(command.version(), GlobalStopCommands.highestVersion(own, other.job()));
        long version = other.version() > knownVersion ? other.version() : command.version();
        Deployment theirs = other.deployment();
        RolloutMembership rollout = theirs == null ? null : theirs.membership();
        Deployment ours = rollout == null ? null : RegionViews.rolloutDeployment(own, other.job(), rollout.rolloutId());
        if (theirs != null && ours != null && ours.version().jobVersion() <= command.version()) {
            version = Math.max(version, theirs.version().jobVersion());
        }
        return new StopGlobally(command.stop(), version, command.timeMs(), command.fromRegion());
    }

    private void onView(Attempt attempt, RegionView view, StateView own, long nowMs, FederationOutput output) {
        StopGlobally command = covering(attempt.intent.command(), view, own);
        boolean isRunning = view.stagedVersion() >= 0 || (!view.regions().isEmpty() && !view.stopped());
        if (!isRunning && (view.regions().isEmpty() || !command.stop().purge())) {
            confirm(attempt, view, own, nowMs, output);
        } else if (ApplyRule.STOPS_GLOBALLY.holdsAt(view.level())) {
            request(attempt, command, nowMs, output);
        } else if (isRunning) {
            dropInOlderBuild(attempt, view, nowMs, output);
        } else {
            postpone(
                    attempt,
                    "the job is stopped, but an older build has to be told to purge it directly",
                    nowMs,
                    output);
        }
    }

    /**
     * Stops the job in a region of an older build. Level 1 can stop a job as if a new version had dropped the region,
     * but does not know the time of a version.
     */
    private void dropInOlderBuild(Attempt attempt, RegionView view, long nowMs, FederationOutput output) {
        Deployment newest = view.deployment();
        RolloutMembership rollout = newest == null ? null : newest.membership();
        boolean isNewer = newest != null
                && newest.status() != DeploymentStatus.CANCELLED
                && newest.version().jobVersion() > attempt.intent.command().version();
        if (isNewer && rollout != null && rollout.regions().contains(directory.own())) {
            if (view.stagedVersion() < 0) {
                finish(attempt, nowMs, output);
            } else {
                postpone(attempt, LATER_IS_STAGED, nowMs, output);
            }
        } else if (isNewer || !ApplyRule.ROLLOUTS_HAVE_STRATEGIES.holdsAt(view.level())) {
            postpone(attempt, "an older build has to be told to stop the job directly", nowMs, output);
        } else {
            Command drop = new Command.MoveRollout(
                    RolloutVerb.DROP,
                    DROP_ID,
                    view.job(),
                    view.highestVersion() + 1,
                    StatusReason.NONE,
                    directory.own());
            request(attempt, drop, nowMs, output);
        }
    }

    private static boolean isFinal(VerbOutcome outcome) {
        return outcome != VerbOutcome.REFUSED && outcome != VerbOutcome.UNKNOWN;
    }

    private void retryAfter(Attempt attempt, CommandResponse response, long nowMs, FederationOutput output) {
        if (response.outcome() == VerbOutcome.REFUSED) {
            postpone(attempt, response.detail(), nowMs, output);
        } else {
            schedule(attempt.key, response.outcome() == VerbOutcome.APPLIED ? nowMs : nowMs + RETRY_MS);
        }
    }

    /**
     * The region has nothing left to stop. That is final unless the stop has overtaken a submission: it has cancelled a
     * version here that lists the region, and may still be on its way there.
     */
    private void confirm(
            Attempt attempt, @Nullable RegionView other, StateView own, long nowMs, FederationOutput output) {
        long version = attempt.intent.command().version();
        Deployment newest = RegionViews.rolloutDeployment(own, attempt.key.job(), "");
        RolloutMembership rollout = newest == null ? null : newest.membership();
        boolean mayArrive = newest != null
                && rollout != null
                && newest.reason() == StatusReason.STOPPED
                && newest.version().jobVersion() == version
                && rollout.regions().contains(attempt.key.region())
                && nowMs < rollout.statusSinceMs() + stagingMaxMs
                && (other == null || other.highestVersion() < version);
        if (mayArrive) {
            postpone(attempt, EARLIER_MAY_ARRIVE, nowMs, output);
        } else {
            finish(attempt, nowMs, output);
        }
    }

    private void request(Attempt attempt, Command command, long nowMs, FederationOutput output) {
        send(attempt, id -> new CommandRequest(id, command, attempt.token), nowMs, output);
    }

    private void send(Attempt attempt, Function<RequestId, Request> message, long nowMs, FederationOutput output) {
        String region = attempt.key.region();
        Pending request = requests.open(region, INTENT_ID, false, message, nowMs, output);
        attemptsAt(region).put(request.request.id().sequence(), attempt);
    }

    /**
     * Deletes the row, and reads it again later in case the deletion is lost. The deletion is conditional, so it spares
     * a newer stop of the job.
     */
    private void finish(Attempt attempt, long nowMs, FederationOutput output) {
        write(StopIntent.TABLE.delete(attempt.key, attempt.rowIndex), output);
        schedule(attempt.key, nowMs + RETRY_MS);
    }

    private void postpone(Attempt attempt, String refusal, long nowMs, FederationOutput output) {
        retryWith(attempt, attempt.intent.withRefusal(refusal, false), nowMs, output);
    }

    private void retryWith(Attempt attempt, StopIntent refused, long nowMs, FederationOutput output) {
        if (!refused.equals(attempt.intent)) {
            write(StopIntent.TABLE.put(attempt.key, refused, attempt.rowIndex), output);
        }
        schedule(attempt.key, nowMs + RETRY_MS);
    }

    private void write(Write write, FederationOutput output) {
        output.addEffect(new Effect.Propose(proposalTokens.getAsLong(), new WriteKeyValues(List.of(write))));
    }

    private void schedule(StopIntent.Key key, long dueMs) {
        due.set(StopIntent.TABLE.storedKey(key), dueMs);
    }

    private Map<Long, Attempt> attemptsAt(String region) {
        return attempts.computeIfAbsent(region, _ -> new TreeMap<>());
    }
}
