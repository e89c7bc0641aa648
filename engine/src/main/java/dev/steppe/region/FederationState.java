package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.InboundRequests.Reply;
import dev.steppe.region.PendingRequests.Pending;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.Hint;
import dev.steppe.region.RegionMessage.JobRequest;
import dev.steppe.region.RegionMessage.NotLeader;
import dev.steppe.region.RegionMessage.Request;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.Response;
import dev.steppe.region.RegionMessage.ViewRequest;
import dev.steppe.region.RegionMessage.ViewResponse;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Federation on one server. On a leader it sends the watcher's intents to the regions, answers their requests, and
 * reports changes of rollouts to the watcher and the other regions; on a follower it only answers who leads. Time is
 * the region's log time. Owned by the leader agent.
 */
public final class FederationState {
    /** Requests that may wait for answers at once; above this limit intents are refused. */
    private static final int PENDING_MAX_COUNT = 65_536;

    /**
     * Time-outs of requests.
     *
     * @param requestMs after this long the outcome of a request is unknown
     * @param resendMs after this long a request is sent again, to the next server
     */
    public record Timing(long requestMs, long resendMs) {
        /** 5 s, sent again every second. */
        public static final Timing DEFAULT = new Timing(5_000, 1_000);

        /** Refuses times that are not positive. */
        public Timing {
            if (requestMs < 1 || resendMs < 1) {
                throw new IllegalArgumentException(
                        "requestMs and resendMs must be positive: " + requestMs + ", " + resendMs);
            }
        }
    }

    /**
     * A multi-region job that an operator submits.
     *
     * @param submitTimeMs wall clock, for people only
     * @param checkIndexes the check indexes of regions in which the job must not have changed; may be empty
     * @param isForced roll out although nothing would change
     * @param tokenHash see {@link JobRequest#tokenHash}
     */
    public record Submission(
            Job job,
            long submitTimeMs,
            SortedMap<String, Long> checkIndexes,
            boolean isForced,
            Opaque source,
            String tokenHash,
            RolloutOptions options) {
        /** Takes an ordered copy. */
        public Submission {
            checkIndexes = OrderedCopy.of(checkIndexes);
        }

        /** A submission without a source. */
        public Submission(Job job, long submitTimeMs, SortedMap<String, Long> checkIndexes, boolean isForced) {
            this(job, submitTimeMs, checkIndexes, isForced, Opaque.NONE, "", RolloutOptions.NONE);
        }

        /** A copy with the source that each region stores with its version. */
        public Submission withSource(Opaque newSource) {
            return new Submission(job, submitTimeMs, checkIndexes, isForced, newSource, tokenHash, options);
        }

        /** A submission without conditions. */
        public Submission(Job job, long submitTimeMs) {
            this(job, submitTimeMs, Collections.emptySortedMap(), false);
        }
    }

    /**
     * An operator's query of the rollout of a job, or a command for it; see {@link RolloutEvent.Commanded}.
     *
     * @param tokenHash see {@link JobRequest#tokenHash}
     */
    public record OperatorRequest(JobKey job, String verb, SortedMap<String, String> arguments, String tokenHash) {}

    /**
     * How the requests of other regions are checked.
     *
     * @param areEnforced whether this server enforces ACLs in a state
     * @param wallClock Unix milliseconds, by which tokens expire
     */
    public record Acls(Predicate<StateView> areEnforced, LongSupplier wallClock) {
        /** Nothing is checked. */
        public static final Acls NONE = new Acls(view -> false, () -> 0);
    }

    /** A query in flight: the views received, and the regions that have not answered. */
    private static final class OpenQuery {
        private final RolloutIntent.Look look;
        private final TreeMap<String, RegionView> views = new TreeMap<>();
        private int missingCount;

        private OpenQuery(RolloutIntent.Look look) {
            this.look = look;
            missingCount = look.regions().size();
        }
    }

    private final RegionDirectory directory;
    private final PendingRequests requests;
    private final InboundRequests inbound;
    private final RolloutChanges changes;
    private final PendingSubmissions submissions;
    private final GlobalStops stops;
    private final UndeliveredAborts aborts;
    private final List<RegionSender> senders;
    private final ObstacleRecorder obstacles;
    private final RegionAuthorizer authorizer = new RegionAuthorizer();
    private final TreeMap<Long, OpenQuery> queries = new TreeMap<>();
    /** The newest view that was passed in while this server leads. */
    private @Nullable StateView newest;

    private String watcherAbsence;
    private boolean isLeading;
    private int leaderId = -1;

    /**
     * Starts as a follower that knows no leader.
     *
     * @param watcherAbsence why there is no watcher, as a message; empty if there is one
     */
    public FederationState(Timing timing, RegionDirectory directory, String watcherAbsence) {
        this.directory = directory;
        this.watcherAbsence = watcherAbsence;
        requests = new PendingRequests(timing, directory);
        inbound = new InboundRequests(directory.own());
        obstacles = new ObstacleRecorder(inbound::unansweredToken);
        CatchUps catchUps = new CatchUps(directory, requests, obstacles);
        changes = new RolloutChanges(directory, catchUps);
        submissions = new PendingSubmissions(directory);
        stops = new GlobalStops(directory, requests, inbound::unansweredToken, timing.requestMs());
        aborts = new UndeliveredAborts(directory, requests, inbound::unansweredToken);
        senders = List.of(stops, aborts, catchUps);
    }

    /** Sets how the requests of other regions are checked from now on. */
    public void use(Acls acls) {
        authorizer.use(acls);
    }

    /** This server leads its region in {@code term}; {@code view} contains that term's first entry. */
    public void start(long term, StateView view, FederationOutput output) {
        isLeading = true;
        leaderId = directory.ownMemberId();
        requests.start(term);
        inbound.clear();
        queries.clear();
        authorizer.clear();
        newest = view;
        senders.forEach(sender -> sender.start(view));
        changes.start(view, output);
    }

    /** This server no longer leads. Pending events of the watcher are void; submissions get no response. */
    public void stop(FederationOutput output) {
        isLeading = false;
        leaderId = -1;
        requests.start(0);
        inbound.clear();
        queries.clear();
        authorizer.clear();
        senders.forEach(RegionSender::clear);
        newest = null;
        submissions.close(
                "this server lost its leadership before the outcome was known: look at the job, then submit again",
                output);
    }

    /** The leader of the own region while this server follows; -1 = unknown. */
    public void leaderIs(int memberId) {
        leaderId = memberId;
    }

    /**
     * The watcher failed and is not called any more: submissions are refused with {@code message}, everything else
     * continues.
     */
    public void watcherFailed(String message, FederationOutput output) {
        watcherAbsence = message;
        submissions.close(message, output);
    }

    /**
     * Lets the tickets, from which watchers derive the ids of rollouts, begin above {@code ticket}. A region that is
     * restored or begins anew repeats terms, and must not repeat an id that other regions know.
     */
    public void numberTicketsAbove(long ticket) {
        submissions.numberTicketsAbove(ticket);
    }

    /** Why there is no watcher; empty if there is one. */
    public String watcherAbsence() {
        return watcherAbsence;
    }

    /**
     * An operator submits a multi-region job without conditions.
     *
     * @param submitTimeMs wall clock, for people only
     */
    public void submit(long clientToken, Job job, long submitTimeMs, FederationOutput output) {
        submit(clientToken, new Submission(job, submitTimeMs), output);
    }

    /** An operator submits a multi-region job; answered once by an effect with {@code clientToken}. */
    public void submit(long clientToken, Submission submission, FederationOutput output) {
        if (isWatched(clientToken, output)) {
            submissions.submit(clientToken, submission, newest(), output);
        }
    }

    /** The options of a submission that the watcher has not answered yet. */
    public RolloutOptions optionsOf(RolloutEvent.Submitted submitted) {
        return submissions.optionsOf(submitted.ticket());
    }

    /** An operator's request without a token. */
    public void command(
            long clientToken, JobKey job, String verb, SortedMap<String, String> arguments, FederationOutput output) {
        command(clientToken, new OperatorRequest(job, verb, arguments, ""), output);
    }

    /** An operator queries the rollout of a job or steers it; answered once by an effect with {@code clientToken}. */
    public void command(long clientToken, OperatorRequest request, FederationOutput output) {
        if (isWatched(clientToken, output)) {
            submissions.command(clientToken, request, output);
        }
    }

    /**
     * The command that stops a job in all regions. Call {@link #stopRecorded} when it has been applied. A submission of
     * the job that is under way here is withdrawn.
     */
    public Command globalStop(Command.DeregisterJob stop, long timeMs, String tokenHash, StateView view) {
        submissions.stop(stop.job());
        return stops.record(stop, timeMs, tokenHash, view);
    }

    /** {@code view} contains the entry of a {@link #globalStop}. */
    public void stopRecorded(JobKey job, StateView view) {
        if (isLeading) {
            see(view);
            stops.recorded(job);
        }
    }

    private void see(StateView view) {
        if (isLeading && view.index() > newest().index()) {
            newest = view;
        }
    }

    private StateView newest() {
        return Objects.requireNonNull(newest, "the federation has no view, because this server does not lead");
    }

    /** Whether the watcher of this region can answer a client; otherwise the client is refused here. */
    private boolean isWatched(long clientToken, FederationOutput output) {
        String refusal = watcherAbsence;
        if (!isLeading) {
            refusal = leaderId < 0
                    ? "this server does not lead its region, and knows no leader: try again"
                    : "this server does not lead its region: ask server " + leaderId;
        }
        if (!refusal.isEmpty()) {
            output.addEffect(new Effect.Refused(clientToken, refusal));
        }
        return refusal.isEmpty();
    }

    /** Notes that a new watcher has replaced a failed watcher, and begins to report every open rollout to it. */
    public void watcherRestarted(StateView view, FederationOutput output) {
        watcherAbsence = "";
        requests.forget(); // The new watcher uses the same request ids as the old one.
        queries.clear();
        if (isLeading) {
            senders.forEach(sender -> sender.start(view));
            changes.start(view, output);
        }
    }

    /** Whether some open rollouts are still to be reported to a new watcher. */
    public boolean isTelling() {
        return isLeading && changes.isTelling();
    }

    /** Reports some more open rollouts to the watcher. */
    public void tellMore(StateView view, FederationOutput output) {
        changes.tellMore(view, output);
    }

    /** From now on these are the other regions, with at least one member id each. */
    public void setOtherRegions(SortedMap<String, List<Integer>> others) {
        directory.setOthers(others);
    }

    /** All federated regions, in order of their names. */
    public List<String> regions() {
        return directory.regions();
    }

    /** Handles an intent of the watcher; false if it was refused because too many requests are in flight. */
    public boolean intent(RolloutIntent intent, long nowMs, FederationOutput output) {
        if (requests.pendingCount() >= PENDING_MAX_COUNT) {
            return false;
        }
        if (!isLeading) {
            return true;
        }
        if (intent instanceof RolloutIntent.Look look) {
            requestViews(look, nowMs, output);
        } else if (intent instanceof RolloutIntent.Stage stage) {
            requestCommand(stage.requestId(), stage.region(), submissions.commandFor(stage), nowMs, output);
        } else if (intent instanceof RolloutIntent.Move move) {
            Command command = new Command.MoveRollout(
                    move.verb(), move.rolloutId(), move.job(), move.version(), move.reason(), directory.own());
            requestCommand(move.requestId(), move.region(), command, nowMs, output);
        } else if (intent instanceof RolloutIntent.RefreshStall refresh) {
            output.addEffect(new Effect.Propose(
                    inbound.unansweredToken(), new Command.RefreshStall(refresh.rolloutId(), refresh.job())));
        } else if (intent instanceof RolloutIntent.Reply reply) {
            submissions.reply(reply, output);
        } else if (intent instanceof RolloutIntent.Report report) {
            submissions.report(report, output);
        }
        return true;
    }

    private void requestViews(RolloutIntent.Look look, long nowMs, FederationOutput output) {
        OpenQuery open = new OpenQuery(look);
        queries.put(look.requestId(), open);
        boolean isProbe = look.rolloutId().isEmpty();
        String tokenHash = isProbe ? submissions.readerOf(look.job()) : "";
        for (String region : look.regions()) {
            if (directory.isKnown(region)) {
                send(
                        region,
                        look.requestId(),
                        isProbe,
                        id -> new ViewRequest(id, look.job(), look.rolloutId(), tokenHash),
                        nowMs,
                        output);
            } else {
                onView(look.requestId(), region, null, output);
            }
        }
        if (look.regions().isEmpty()) {
            queries.remove(look.requestId());
            output.addEvent(new RolloutEvent.Looked(look.requestId(), List.of()));
        }
    }

    private void requestCommand(long intentId, String region, Command command, long nowMs, FederationOutput output) {
        String refusal = directory.isKnown(region)
                ? IntentRules.refusal(command, directory.own(), region)
                : "region " + region + " is not federated with this one";
        if (refusal.isEmpty()) {
            send(
                    region,
                    intentId,
                    IntentRules.stageOf(command) != null,
                    id -> new CommandRequest(id, command, tokenOf(command)),
                    nowMs,
                    output);
        } else {
            output.addEvent(new RolloutEvent.Answered(intentId, region, VerbOutcome.REFUSED, null, refusal));
        }
    }

    /** The token that has caused a command of the watcher; the other steps of a rollout rely on its grant. */
    private String tokenOf(Command command) {
        if (!(command instanceof Command.MoveRollout move)) {
            return submissions.submitterOf(IntentRules.jobOf(command));
        }
        if (move.verb() == RolloutVerb.DROP) {
            RolloutGrant grant = RolloutGrant.of(newest(), move.job(), move.rolloutId());
            return grant == null ? "" : RegionRights.vouched(grant.tokenHash(), newest());
        }
        return move.reason() == StatusReason.OPERATOR ? submissions.operatorOf(move.job()) : "";
    }

    /** Requests to the own region are handled like those to others, without a link. */
    private void send(
            String region,
            long intentId,
            boolean isRegistration,
            Function<RequestId, Request> message,
            long nowMs,
            FederationOutput output) {
        Pending request = requests.open(region, intentId, isRegistration, message, nowMs, output);
        if (directory.isOwn(region)) {
            deliver(inbound.accept(region, directory.ownMemberId(), request.request, newest(), output), nowMs, output);
        }
    }

    /** A message arrived from member {@code memberId} of {@code region}. */
    public void received(String region, int memberId, RegionMessage message, long nowMs, FederationOutput output) {
        if (!directory.isKnown(region) || directory.isOwn(region)) {
            return;
        }
        if (message instanceof Request request) {
            if (!isLeading) {
                output.addEffect(new Effect.Send(region, memberId, new NotLeader(request.id(), leaderId)));
            } else if (request instanceof JobRequest ofJob
                    && authorizer.admits(region, memberId, ofJob, newest(), nowMs, output)) {
                accept(region, memberId, ofJob, nowMs, output);
            }
        } else if (isLeading && message instanceof Response response) {
            answered(region, memberId, response, nowMs, output);
        } else if (isLeading && message instanceof Hint hint) {
            output.addEvent(new RolloutEvent.PeerChanged(region, hint.job()));
        }
    }

    /**
     * Accepts a request, without its token below level 2: such a region has no place for a grant, and no ACLs that
     * would require one.
     */
    private void accept(String region, int memberId, JobRequest request, long nowMs, FederationOutput output) {
        Request known = (Request) request.readableAt(newest().level());
        deliver(inbound.accept(region, memberId, known, newest(), output), nowMs, output);
    }

    private void releaseHeld(long nowMs, FederationOutput output) {
        for (RegionAuthorizer.Deferred deferred : authorizer.release(newest(), nowMs, output)) {
            accept(deferred.region(), deferred.memberId(), deferred.request(), nowMs, output);
        }
    }

    /** The own state contains everything that was committed when the read of {@code token} was requested. */
    public void readable(long token, StateView view, long nowMs, FederationOutput output) {
        see(view);
        deliver(inbound.readable(token, view, nowMs), nowMs, output);
    }

    /** The proposal of {@code token} was applied; {@code view} contains its entry. */
    public void decided(long token, CommandOutcome outcome, StateView view, long nowMs, FederationOutput output) {
        see(view);
        deliver(inbound.decided(token, outcome, view, output), nowMs, output);
    }

    /** The read or proposal of {@code token} failed, or its outcome is unknown. */
    public void lost(long token) {
        inbound.lost(token);
    }

    /** A view was published; each comes at most once, in order. Some may be missing. */
    public void published(StateView view, FederationOutput output) {
        if (isLeading) {
            see(view);
            changes.follow(view, output);
            if (authorizer.mayRelease(newest())) {
                releaseHeld(view.logTimeMs(), output);
            }
        }
    }

    private void deliver(@Nullable Reply reply, long nowMs, FederationOutput output) {
        if (reply == null) {
            return;
        }
        if (directory.isOwn(reply.region())) {
            answered(reply.region(), reply.memberId(), reply.response(), nowMs, output);
        } else {
            output.addEffect(new Effect.Send(reply.region(), reply.memberId(), reply.response()));
        }
    }

    private void answered(String region, int memberId, Response response, long nowMs, FederationOutput output) {
        Pending request = requests.complete(region, memberId, response, nowMs, output);
        if (request == null || passToSender(request, response, nowMs, output)) {
            return;
        }
        if (request.isRegistration) {
            submissions.countPair(jobOf(request.request), region);
        }
        if (request.request instanceof ViewRequest && response instanceof ViewResponse viewResponse) {
            submissions.noteLevel(region, viewResponse.view().level());
            onView(request.intentId, region, viewResponse.view(), output);
        } else if (request.request instanceof CommandRequest
                && response instanceof RegionMessage.CommandResponse done) {
            // The watcher withdraws a version everywhere if one region refuses to stage it.
            output.addEvent(
                    request.isRegistration && submissions.isStopped(jobOf(request.request))
                            ? new RolloutEvent.Answered(
                                    request.intentId,
                                    region,
                                    VerbOutcome.REFUSED,
                                    null,
                                    "it was stopped in all regions meanwhile")
                            : new RolloutEvent.Answered(
                                    request.intentId, region, done.outcome(), done.view(), done.detail()));
        } else if (response instanceof RegionMessage.Denied denied) {
            denied(request, denied, output);
        } else {
            unknown(request, output);
        }
    }

    /**
     * Passes a response to the sender of its request; returns false if the request is the watcher's. {@code response}
     * is null if the request has timed out.
     */
    private boolean passToSender(Pending request, @Nullable Response response, long nowMs, FederationOutput output) {
        for (RegionSender sender : senders) {
            if (request.intentId == sender.intentId()) {
                sender.answered(request, response, newest(), nowMs, output);
                return true;
            }
        }
        return false;
    }

    private void denied(Pending request, RegionMessage.Denied denied, FederationOutput output) {
        if (request.isRegistration) {
            submissions.denied(jobOf(request.request), request.region, denied.reason());
        }
        if (request.request instanceof ViewRequest) {
            onView(request.intentId, request.region, null, output);
        } else {
            output.addEvent(new RolloutEvent.Answered(
                    request.intentId, request.region, VerbOutcome.REFUSED, null, denied.message()));
        }
    }

    private static JobKey jobOf(Request request) {
        if (request instanceof ViewRequest viewRequest) {
            return viewRequest.job();
        }
        return IntentRules.jobOf(((CommandRequest) request).command());
    }

    private void onView(long intentId, String region, @Nullable RegionView view, FederationOutput output) {
        OpenQuery query = queries.get(intentId);
        if (query == null) {
            return;
        }
        if (view != null && view.region().equals(region)) {
            query.views.put(region, view);
        }
        if (--query.missingCount == 0) {
            queries.remove(intentId);
            List<RolloutEvent.Looked.Seen> seen = new ArrayList<>();
            for (String requested : query.look.regions()) {
                seen.add(new RolloutEvent.Looked.Seen(requested, query.views.get(requested)));
            }
            output.addEvent(new RolloutEvent.Looked(intentId, seen));
            List<String> silent = query.look.regions().stream()
                    .filter(name -> !query.views.containsKey(name) && !directory.isOwn(name))
                    .toList();
            obstacles.looked(query.look.job(), query.look.rolloutId(), silent, newest(), output);
        }
    }

    private void unknown(Pending request, FederationOutput output) {
        if (request.request instanceof ViewRequest) {
            onView(request.intentId, request.region, null, output);
        } else {
            String detail = aborts.takeOver(request, newest(), output) ? "the abort is repeated until it does" : "";
            output.addEvent(
                    new RolloutEvent.Answered(request.intentId, request.region, VerbOutcome.UNKNOWN, null, detail));
        }
    }

    /** The time of {@link #nextDeadlineMs()} has come. */
    public void onTime(long nowMs, FederationOutput output) {
        for (Pending request : requests.expire(nowMs, output)) {
            if (!passToSender(request, null, nowMs, output)) {
                unknown(request, output);
            }
        }
        if (nowMs >= authorizer.nextDeadlineMs()) {
            releaseHeld(nowMs, output);
        }
        for (RegionSender sender : senders) {
            if (nowMs >= sender.nextDeadlineMs()) {
                sender.onTime(newest(), nowMs, output);
            }
        }
    }

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        long nextMs = Math.min(requests.nextDeadlineMs(), authorizer.nextDeadlineMs());
        for (int i = 0; i < senders.size(); i++) { // Each duty cycle calls this, so it creates no iterator.
            nextMs = Math.min(nextMs, senders.get(i).nextDeadlineMs());
        }
        return nextMs;
    }
}
