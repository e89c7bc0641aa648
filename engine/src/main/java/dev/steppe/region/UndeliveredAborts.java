package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.command.Command.MoveRollout;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AbortIntent;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.PendingRequests.Pending;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.Response;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an operator's abort of a rollout to each region that has not responded to it. That region cannot derive the
 * abort from the status of the others, since an operator may also fail them alone. An {@link AbortIntent} lets the next
 * leader go on. A repetition names its rollout, so it changes nothing once that has ended. Owned by
 * {@link FederationState}.
 */
final class UndeliveredAborts {
    /** In place of an intent of the watcher, marks the requests of this class. */
    static final long INTENT_ID = Long.MIN_VALUE + 2;

    private final RegionDirectory directory;
    private final PendingRequests requests;
    private final LongSupplier proposalTokens;
    /** Each abort is either due, or has a request in flight. Look-up only. */
    private final Map<AbortIntent.Key, AbortIntent> aborts = new HashMap<>();

    private final Queue<AbortIntent.Key> due = new ArrayDeque<>();

    UndeliveredAborts(RegionDirectory directory, PendingRequests requests, LongSupplier proposalTokens) {
        this.directory = directory;
        this.requests = requests;
        this.proposalTokens = proposalTokens;
    }

    /** Begins to deliver all rows of {@code view}; earlier requests have been forgotten. */
    void start(StateView view) {
        clear();
        for (AbortIntent.Key key : AbortIntent.TABLE.keys(view)) {
            AbortIntent intent = readable(key, view);
            if (intent != null) {
                add(key, intent);
            }
        }
    }

    /** Null if the row is damaged: a guess must not fail a rollout. */
    private static @Nullable AbortIntent readable(AbortIntent.Key key, StateView view) {
        try {
            return Objects.requireNonNull(AbortIntent.TABLE.get(view, key)).value();
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    void clear() {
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
            due.add(key);
        }
    }

    long nextDeadlineMs() {
        return due.isEmpty() ? Long.MAX_VALUE : 0;
    }

    void onTime(StateView view, long nowMs, FederationOutput output) {
        for (AbortIntent.Key key = due.poll(); key != null; key = due.poll()) {
            if (directory.isKnown(key.region()) && !directory.isOwn(key.region())) {
                send(key, view, nowMs, output);
            } else {
                finish(key, output); // The region has left the federation.
            }
        }
    }

    private void send(AbortIntent.Key key, StateView view, long nowMs, FederationOutput output) {
        AbortIntent intent = Objects.requireNonNull(aborts.get(key));
        Command abort = new MoveRollout(
                RolloutVerb.FAIL, key.rolloutId(), key.job(), intent.version(), StatusReason.OPERATOR, directory.own());
        String token = RegionRights.vouched(intent.tokenHash(), view);
        requests.open(key.region(), INTENT_ID, false, id -> new CommandRequest(id, abort, token), nowMs, output);
    }

    /** The response to a request of this class; null if it timed out. A refusal or a denial is final too. */
    void answered(Pending request, @Nullable Response response, FederationOutput output) {
        MoveRollout move = (MoveRollout) ((CommandRequest) request.request).command();
        AbortIntent.Key key = new AbortIntent.Key(move.job(), request.region, move.rolloutId());
        if (response == null) {
            due.add(key);
        } else {
            finish(key, output);
        }
    }

    /** If the deletion is lost, the next leader repeats the abort once more. */
    private void finish(AbortIntent.Key key, FederationOutput output) {
        aborts.remove(key);
        write(AbortIntent.TABLE.delete(key, Command.ANY_INDEX), output);
    }

    private void write(Write write, FederationOutput output) {
        output.addEffect(new Effect.Propose(proposalTokens.getAsLong(), new Command.WriteKeyValues(List.of(write))));
    }
}
