package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.CommandResponse;
import dev.steppe.region.RegionMessage.Request;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.Response;
import dev.steppe.region.RegionMessage.ViewRequest;
import dev.steppe.region.RegionMessage.ViewResponse;
import dev.steppe.region.spi.RegionView;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Requests that the leader handles, including those of its own region: a {@link ViewRequest} waits for a linearizable
 * read, a {@link CommandRequest} for its log entry. A repeated request that is still in flight is ignored, as it will
 * be answered. Owned by {@link FederationState}.
 */
final class InboundRequests {
    /** Requests in flight; further ones are ignored, and sent again by their senders. */
    private static final int OPEN_MAX_COUNT = 4_096;

    /** A response and its receiver. */
    record Reply(String region, int memberId, Response response) {}

    private record Open(
            String region,
            int memberId,
            Request request,
            @Nullable RolloutRecord record) {
        boolean isSame(String otherRegion, RequestId id) {
            return region.equals(otherRegion) && request.id().equals(id);
        }
    }

    private final String own;
    private final TreeMap<Long, Open> open = new TreeMap<>();
    private long lastToken;

    InboundRequests(String own) {
        this.own = own;
    }

    /** Forgets every request; tokens are never reused. */
    void clear() {
        open.clear();
    }

    /** A token for a proposal whose outcome is not needed. */
    long unansweredToken() {
        return ++lastToken;
    }

    /** Accepts a request; returns a response only if it is refused at once. */
    @Nullable
    Reply accept(String region, int memberId, Request request, StateView view, FederationOutput output) {
        if (open.size() >= OPEN_MAX_COUNT
                || open.values().stream().anyMatch(inbound -> inbound.isSame(region, request.id()))) {
            return null;
        }
        if (request instanceof CommandRequest commandRequest) {
            String refusal = IntentRules.refusal(commandRequest.command(), region, own);
            if (!refusal.isEmpty()) {
                return new Reply(
                        region, memberId, new CommandResponse(commandRequest.id(), VerbOutcome.REFUSED, null, refusal));
            }
        }
        RolloutRecord record = request instanceof CommandRequest change ? RolloutRecord.of(region, change, view) : null;
        if (record != null) {
            output.addRecord(record);
        }
        open.put(++lastToken, new Open(region, memberId, request, record));
        output.addEffect(
                request instanceof CommandRequest commandRequest
                        ? new Effect.Propose(lastToken, withGrant(commandRequest, region))
                        : new Effect.ReadBarrier(lastToken));
        return null;
    }

    /** A version that comes with a token is staged together with its grant. */
    private static Command withGrant(CommandRequest request, String coordinator) {
        Command.StageJob stage = IntentRules.stageOf(request.command());
        if (stage == null || request.tokenHash().isEmpty()) {
            return request.command();
        }
        Command.WriteKeyValues.Write grant = RolloutGrant.TABLE.put(
                new JobSource.Key(stage.spec().key(), stage.version()),
                new RolloutGrant(coordinator, request.tokenHash()),
                Command.ANY_INDEX);
        return new Command.WithKeyValues(stage, new Command.WriteKeyValues(List.of(grant)));
    }

    /** The own state contains everything that was committed when the request arrived. */
    @Nullable
    Reply readable(long token, StateView view, long nowMs) {
        Open request = open.remove(token);
        if (request == null || !(request.request instanceof ViewRequest viewRequest)) {
            return null;
        }
        RegionView seen = RegionViews.at(nowMs, own, view, viewRequest.job(), viewRequest.rolloutId());
        return new Reply(request.region, request.memberId, new ViewResponse(viewRequest.id(), seen));
    }

    /** The command of a request was applied, with {@code outcome}; {@code view} contains its entry. */
    @Nullable
    Reply decided(long token, CommandOutcome outcome, StateView view, FederationOutput output) {
        Open request = open.remove(token);
        if (request == null || !(request.request instanceof CommandRequest commandRequest)) {
            return null;
        }
        CommandResponse response = response(commandRequest, outcome, view);
        output.addRecord(Objects.requireNonNull(request.record).with(response.outcome()));
        return new Reply(request.region, request.memberId, response);
    }

    /** The read or proposal failed or is unknown: the sender repeats its request, or times out. */
    void lost(long token) {
        open.remove(token);
    }

    private CommandResponse response(CommandRequest commandRequest, CommandOutcome outcome, StateView view) {
        Command command = commandRequest.command();
        String rolloutId = command instanceof Command.MoveRollout move ? move.rolloutId() : "";
        RegionView seen = RegionViews.of(own, view, IntentRules.jobOf(command), rolloutId);
        if (outcome instanceof CommandOutcome.RolloutMoved moved) {
            boolean isWaiting = command instanceof Command.StopGlobally && moved.outcome() == VerbOutcome.REFUSED;
            String detail = isWaiting ? GlobalStops.LATER_IS_STAGED : refusal(moved);
            return new CommandResponse(commandRequest.id(), moved.outcome(), seen, detail);
        }
        if (outcome instanceof CommandOutcome.Refused refused) {
            Command.StageJob stage = IntentRules.stageOf(command);
            boolean isRepeated = stage != null && isStaged(stage, view);
            return isRepeated
                    ? new CommandResponse(commandRequest.id(), VerbOutcome.ALREADY, seen, "")
                    : new CommandResponse(commandRequest.id(), VerbOutcome.REFUSED, seen, refused.sentence());
        }
        return new CommandResponse(commandRequest.id(), VerbOutcome.APPLIED, seen, "");
    }

    /** Whether the refused stage had been written before: its response was lost, and the request was repeated. */
    private static boolean isStaged(Command.StageJob stage, StateView view) {
        Deployment deployment = RegionViews.rolloutDeployment(
                view, stage.spec().key(), stage.membership().rolloutId());
        return deployment != null
                && deployment.version().jobVersion() == stage.version()
                && !deployment.status().isAbsorbed();
    }

    private static String refusal(CommandOutcome.RolloutMoved moved) {
        Deployment deployment = moved.deployment();
        return switch (moved.outcome()) {
            case APPLIED, ALREADY -> "";
            case REFUSED, SUPERSEDED, UNKNOWN ->
                deployment == null
                        ? "the rollout is not known here"
                        : "its deployment here is " + deployment.status().text();
        };
    }
}
