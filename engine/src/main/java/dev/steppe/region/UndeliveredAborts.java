package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.command.Command.MoveRollout;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.keyvalue.AbortIntent;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.PendingRequests.Pending;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.CommandResponse;
import dev.steppe.region.RegionMessage.Denied;
import dev.steppe.region.RegionMessage.JobRequest;
import dev.steppe.region.RegionMessage.Response;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an operator's abort of a rollout to each region that has not responded to it. That region cannot derive the
 * abort from the status of the others, since an operator may also fail them alone. An {@link AbortIntent} lets the next
 * leader go on. A repetition names its rollout, so it changes nothing once that has ended. Owned by
 * {@link FederationState}.
 */
final class UndeliveredAborts implements RegionSender {
    private static final long INTENT_ID = Long.MIN_VALUE + 2;

    /** The pause after a denial, in which the other region may get its copy of the token. */
    private static final long DENIED_RETRY_MS = 5_000;

    private final RegionDirectory directory;
    private final PendingRequests requests;
    private final LongSupplier proposalTokens;
    /** Each abort is either due, or has a request in flight. Look-up only. */
    private final Map<AbortIntent.Key, AbortIntent> aborts = new HashMap<>();

    private final DeadlineQueue<AbortIntent.Key> due = new DeadlineQueue<>();

    UndeliveredAborts(RegionDirectory directory, PendingRequests requests, LongSupplier proposalTokens) {
        this.directory = directory;
        this.requests = requests;
        this.proposalTokens = proposalTokens;
    }

    @Override
    public long intentId() {
        return INTENT_ID;
    }

    @Override
    public void start(StateView view) {
        clear();
        for (AbortIntent.Key key : AbortIntent.TABLE.keys(view)) {
            AbortIntent intent = readable(key, view);
            if (intent != null) {
                add(key, intent);
            }
        }
    }

    /** The abort in the row; null if the row is damaged, since a guess must not fail a rollout. */
    private static @Nullable AbortIntent readable(AbortIntent.Key key, StateView view) {
        try {
            return Objects.requireNonNull(AbortIntent.TABLE.get(view, key)).value();
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    @Override
    public void clear() {
        aborts.clear();
        due.clear();
    }

    /** A request of the watcher has no known outcome. Returns whether it is an abort, and will be repeated. */
    boolean takeOver(Pending request, StateView view, FederationOutput output) {
        if (!(request.request instanceof CommandRequest sent && sent.command() instanceof MoveRollout move)
                || move.verb() != RolloutVerb.FAIL
                || move.reason() != StatusReason.OPERATOR
                || directory.isOwn(request.region)
                || !view.follows(ApplyRule.BLOCKED_REGIONS_RECORD_FAILURES)) {
            return false;
        }
        AbortIntent.Key key = new AbortIntent.Key(move.job(), request.region, move.rolloutId());
        AbortIntent intent = new AbortIntent(move.version(), sent.tokenHash());
        write(AbortIntent.TABLE.put(key, intent, Command.ANY_INDEX), output);
        add(key, intent);
        return true;
    }

    private void add(AbortIntent.Key key, AbortIntent intent) {
        if (aborts.put(key, intent) == null) {
            due.set(key, 0);
        }
    }

    @Override
    public long nextDeadlineMs() {
        return due.nextMs();
    }

    @Override
    public void onTime(StateView view, long nowMs, FederationOutput output) {
        for (AbortIntent.Key key : due.takeDue(nowMs)) {
            if (directory.isKnown(key.region()) && !directory.isOwn(key.region())) {
                send(key, Objects.requireNonNull(aborts.get(key)).version(), view, nowMs, output);
            } else {
                finish(key, output); // The region has left the federation.
            }
        }
    }

    private void send(AbortIntent.Key key, long version, StateView view, long nowMs, FederationOutput output) {
        Command abort = new MoveRollout(
                RolloutVerb.FAIL, key.rolloutId(), key.job(), version, StatusReason.OPERATOR, directory.own());
        String token =
                RegionRights.vouched(Objects.requireNonNull(aborts.get(key)).tokenHash(), view);
        requests.open(key.region(), INTENT_ID, false, id -> new CommandRequest(id, abort, token), nowMs, output);
    }

    @Override
    public void answered(
            Pending request, @Nullable Response response, StateView view, long nowMs, FederationOutput output) {
        CommandRequest sent = (CommandRequest) request.request;
        MoveRollout move = (MoveRollout) sent.command();
        AbortIntent.Key key = new AbortIntent.Key(move.job(), request.region, move.rolloutId());
        Deployment part = response instanceof CommandResponse done && done.view() != null
                ? done.view().deployment()
                : null;
        if (response == null) {
            due.set(key, nowMs);
        } else if (response instanceof Denied && mayBeReplicatedLater(sent.tokenHash())) {
            due.set(key, nowMs + DENIED_RETRY_MS);
        } else if (part != null && !part.status().isTerminal() && part.version().jobVersion() < move.version()) {
            // Rollbacks have raised the number of the version in the regions that the command could read.
            send(key, part.version().jobVersion(), view, nowMs, output);
        } else {
            finish(key, output);
        }
    }

    /** Whether this region still had the token. The garbage collector deletes a token that has expired. */
    private static boolean mayBeReplicatedLater(String tokenHash) {
        return !tokenHash.isEmpty() && !tokenHash.equals(JobRequest.DELETED_TOKEN);
    }

    /** Deletes the row of an abort. If the deletion is lost, the next leader repeats the abort once more. */
    private void finish(AbortIntent.Key key, FederationOutput output) {
        aborts.remove(key);
        write(AbortIntent.TABLE.delete(key, Command.ANY_INDEX), output);
    }

    private void write(Write write, FederationOutput output) {
        output.addEffect(new Effect.Propose(proposalTokens.getAsLong(), new Command.WriteKeyValues(List.of(write))));
    }
}
