package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.command.Command.DeregisterJob;
import dev.steppe.command.Command.StopGlobally;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.deadline.DeadlineQueue;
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
final class GlobalStops {
    /** In place of an intent of the watcher, marks the requests of this class. */
    static final long INTENT_ID = Long.MIN_VALUE;

    /** Why a stop waits: the later version may be withdrawn. */
    static final String LATER_IS_STAGED = "a later version waits for its turn";

    /** Requests in flight to one region; further stops wait, so that a region that is away costs little. */
    private static final int ATTEMPTS_MAX_COUNT = 256;

    private static final long RETRY_MS = 2_000;
    /** A drop needs the id of a rollout, but does not compare it. */
    private static final String DROP_ID = "global-stop";

    private final RegionDirectory directory;
    private final PendingRequests requests;
    private final LongSupplier proposalTokens;
    /** When each row is read next, by its stored key. */
    private final DeadlineQueue<String> due = new DeadlineQueue<>();
    /** The rows whose requests are in flight, by region and sequence number. */
    private final TreeMap<String, TreeMap<Long, Row<StopIntent.Key, StopIntent>>> attempts = new TreeMap<>();

    GlobalStops(RegionDirectory directory, PendingRequests requests, LongSupplier proposalTokens) {
        this.directory = directory;
        this.requests = requests;
        this.proposalTokens = proposalTokens;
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
        StopIntent intent = new StopIntent(commandFor(stop, timeMs, view), tokenHash, "");
        List<Write> writes = new ArrayList<>();
        for (String region : directory.regions()) {
            if (!directory.isOwn(region)) {
                writes.add(StopIntent.TABLE.put(new StopIntent.Key(region, stop.job()), intent, Command.ANY_INDEX));
            }
        }
        if (writes.isEmpty()) {
            return stop;
        }
        WriteKeyValues rows = new WriteKeyValues(writes);
        return current == null && staged == null ? rows : new Command.WithKeyValues(stop, rows);
    }

    /** The stop covers every version that is known here, also if the clock of its submission was ahead. */
    private StopGlobally commandFor(DeregisterJob stop, long timeMs, StateView view) {
        long version = -1;
        long latestMs = timeMs;
        for (JobVersion known : view.jobVersions(stop.job())) {
            version = Math.max(version, known.version());
            latestMs = Math.max(latestMs, known.submitTimeMs());
        }
        for (StagedSpec staged = view.staged(stop.job()); staged != null; staged = staged.covered()) {
            version = Math.max(version, staged.version());
            latestMs = Math.max(latestMs, staged.submitTimeMs());
        }
        return new StopGlobally(stop, version < 0 ? StopGlobally.ANY_VERSION : version, latestMs, directory.own());
    }

    /** Begins to deliver all rows of {@code view}; earlier requests have been forgotten. */
    void start(StateView view) {
        clear();
        StopIntent.TABLE.keys(view).forEach(key -> schedule(key, 0));
    }

    void clear() {
        due.clear();
        attempts.clear();
    }

    /** The entry of {@link #record} was applied. */
    void recorded(JobKey job) {
        directory.regions().forEach(region -> schedule(new StopIntent.Key(region, job), 0));
    }

    long nextDeadlineMs() {
        return due.nextMs();
    }

    void onTime(StateView view, long nowMs, FederationOutput output) {
        for (String storedKey : due.takeDue(nowMs)) {
            StopIntent.Key key = StopIntent.TABLE.keyOf(storedKey);
            Row<StopIntent.Key, StopIntent> row = key == null ? null : StopIntent.readable(view, key);
            if (row != null) {
                begin(row, nowMs, output);
            }
        }
    }

    private void begin(Row<StopIntent.Key, StopIntent> row, long nowMs, FederationOutput output) {
        StopIntent.Key key = row.key();
        if (!directory.isKnown(key.region()) || directory.isOwn(key.region())) {
            finish(row, nowMs, output); // The region has left the federation.
        } else if (attemptsAt(key.region()).size() >= ATTEMPTS_MAX_COUNT) {
            schedule(key, nowMs + RETRY_MS);
        } else {
            send(row, id -> new ViewRequest(id, key.job(), "", row.value().tokenHash()), nowMs, output);
        }
    }

    /** The response to a request of this class; null if it timed out. */
    void answered(Pending request, @Nullable Response response, long nowMs, FederationOutput output) {
        Row<StopIntent.Key, StopIntent> row =
                attemptsAt(request.region).remove(request.request.id().sequence());
        if (row == null) {
            return;
        }
        if (response instanceof ViewResponse seen) {
            onView(row, seen.view(), nowMs, output);
        } else if (response instanceof Denied && request.request instanceof ViewRequest) {
            // Only a region at our level denies, and it confirms a stop that leaves it nothing to do.
            request(row, row.value().command(), nowMs, output);
        } else if (response instanceof Denied denied) {
            postpone(row, denied.message(), nowMs, output);
        } else if (response instanceof CommandResponse done && request.request instanceof CommandRequest sent) {
            onOutcome(row, sent.command(), done, nowMs, output);
        } else {
            schedule(row.key(), nowMs);
        }
    }

    private void onView(Row<StopIntent.Key, StopIntent> row, RegionView view, long nowMs, FederationOutput output) {
        StopGlobally command = row.value().command();
        boolean isRunning = view.stagedVersion() >= 0 || (!view.regions().isEmpty() && !view.stopped());
        if (!isRunning && (view.regions().isEmpty() || !command.stop().purge())) {
            finish(row, nowMs, output);
        } else if (ApplyRule.STOPS_GLOBALLY.holdsAt(view.level())) {
            request(row, command, nowMs, output);
        } else if (isRunning) {
            dropInOlderBuild(row, view, nowMs, output);
        } else {
            postpone(row, "the job is stopped, but an older build has to be told to purge it directly", nowMs, output);
        }
    }

    /** Level 1 can stop a job as if a new version had dropped the region. It does not know the time of a version. */
    private void dropInOlderBuild(
            Row<StopIntent.Key, StopIntent> row, RegionView view, long nowMs, FederationOutput output) {
        Deployment newest = view.deployment();
        RolloutMembership rollout = newest == null ? null : newest.membership();
        boolean isNewer = newest != null
                && newest.status() != DeploymentStatus.CANCELLED
                && newest.version().jobVersion() > row.value().command().version();
        if (isNewer && rollout != null && rollout.regions().contains(directory.own())) {
            if (view.stagedVersion() < 0) {
                finish(row, nowMs, output);
            } else {
                postpone(row, LATER_IS_STAGED, nowMs, output);
            }
        } else if (isNewer || !ApplyRule.ROLLOUTS_HAVE_STRATEGIES.holdsAt(view.level())) {
            postpone(row, "an older build has to be told to stop the job directly", nowMs, output);
        } else {
            Command drop = new Command.MoveRollout(
                    RolloutVerb.DROP,
                    DROP_ID,
                    view.job(),
                    view.highestVersion() + 1,
                    StatusReason.NONE,
                    directory.own());
            request(row, drop, nowMs, output);
        }
    }

    private void onOutcome(
            Row<StopIntent.Key, StopIntent> row,
            Command sent,
            CommandResponse response,
            long nowMs,
            FederationOutput output) {
        if (response.outcome() == VerbOutcome.REFUSED) {
            postpone(row, response.detail(), nowMs, output);
        } else if (sent instanceof StopGlobally && response.outcome() != VerbOutcome.UNKNOWN) {
            finish(row, nowMs, output);
        } else {
            schedule(row.key(), response.outcome() == VerbOutcome.APPLIED ? nowMs : nowMs + RETRY_MS);
        }
    }

    private void request(Row<StopIntent.Key, StopIntent> row, Command command, long nowMs, FederationOutput output) {
        send(row, id -> new CommandRequest(id, command, row.value().tokenHash()), nowMs, output);
    }

    private void send(
            Row<StopIntent.Key, StopIntent> row,
            Function<RequestId, Request> message,
            long nowMs,
            FederationOutput output) {
        String region = row.key().region();
        Pending request = requests.open(region, INTENT_ID, false, message, nowMs, output);
        attemptsAt(region).put(request.request.id().sequence(), row);
    }

    /** The row is read again later, in case the deletion is lost. A newer stop of the job fails its condition. */
    private void finish(Row<StopIntent.Key, StopIntent> row, long nowMs, FederationOutput output) {
        write(StopIntent.TABLE.delete(row.key(), row.modifyIndex()), output);
        schedule(row.key(), nowMs + RETRY_MS);
    }

    private void postpone(Row<StopIntent.Key, StopIntent> row, String refusal, long nowMs, FederationOutput output) {
        if (!refusal.equals(row.value().refusal())) {
            write(StopIntent.TABLE.put(row.key(), row.value().withRefusal(refusal), row.modifyIndex()), output);
        }
        schedule(row.key(), nowMs + RETRY_MS);
    }

    private void write(Write write, FederationOutput output) {
        output.addEffect(new Effect.Propose(proposalTokens.getAsLong(), new WriteKeyValues(List.of(write))));
    }

    private void schedule(StopIntent.Key key, long dueMs) {
        due.set(StopIntent.TABLE.storedKey(key), dueMs);
    }

    private Map<Long, Row<StopIntent.Key, StopIntent>> attemptsAt(String region) {
        return attempts.computeIfAbsent(region, unused -> new TreeMap<>());
    }
}
