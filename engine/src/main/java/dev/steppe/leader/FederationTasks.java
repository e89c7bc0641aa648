package dev.steppe.leader;

import dev.steppe.access.Authorizer;
import dev.steppe.access.Principal;
import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.CommandRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.leader.retention.Growth;
import dev.steppe.leader.retention.GrowthTable;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.region.FederationOutput;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RolloutRecord;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.state.StateView;
import dev.steppe.transport.Link;
import dev.steppe.transport.PeerIdentity;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link FederationState} with its server: executes its output, and passes it messages, reads and outcomes.
 * Owned by the leader agent.
 */
public final class FederationTasks {
    /** The connections with servers of other regions. Called on the leader agent. */
    public interface RegionLinks {
        /** Sends {@code message} to member {@code memberId} of {@code region}; dropped if it cannot be sent. */
        void send(String region, int memberId, RegionMessage message);

        /** A connection is up. */
        void onUp(Link link);

        /** A connection has ended. */
        void onDown(Link link);

        /** Called in every duty cycle, also on a follower; {@code clockMs} is monotonic. Returns whether it worked. */
        default boolean onTime(long clockMs) {
            return false;
        }

        /** The member ids of each other region; null if they have not changed since the last call. */
        default @Nullable SortedMap<String, List<Integer>> changedRegions() {
            return null;
        }
    }

    private static final int REGISTRATIONS_KEPT = 256;
    /** Open linearizable reads; a read above this limit fails at once, as if the leadership had ended. */
    private static final int READS_MAX = 1_024;
    /** Queued intents of the rollout watcher; a watcher that exceeds this is faulty and is given up. */
    private static final int INTENTS_MAX = 65_536;
    /** The first delay before a failed rollout watcher is restarted. It doubles with each further failure. */
    private static final long RESTART_MIN_MS = 1_000;

    private static final long RESTART_MAX_MS = 300_000;
    /** After this long without a failure, the delay of a restart returns to its minimum. */
    private static final long SOUND_MS = 600_000;

    private final String region;
    private final RaftServer<CommandOutcome> raft;
    private final FederationState state;
    private final FederationOutput output = new FederationOutput();
    private final Proposals proposals;
    private final Authorizer authorizer = new Authorizer();
    private final Mailbox<LeaderMessage.Internal> leaderInbox;
    private final Published<StateView> published;
    private final Map<Long, Submission> submissions = new HashMap<>();
    private final ArrayDeque<RolloutIntent> waitingIntents = new ArrayDeque<>();
    private @Nullable WatcherAgent watcher;
    private @Nullable RegionLinks links;
    private @Nullable LeaderTasks leaderTasks;
    private long nextToken = 1;
    private int openReadCount;
    /** Copied on every write, as any thread may read it. */
    private volatile Map<String, SortedMap<String, Integer>> registrations = Map.of();

    private volatile String absence;
    private volatile Consumer<RolloutRecord> audit = record -> {};

    private long term;
    private boolean isLeading;
    private int failureCount;
    private long failedMs;
    private long backOffMs = RESTART_MIN_MS;
    private long restartMs = Long.MAX_VALUE;

    private record Submission(long requestId, Consumer<Answer> onResponse) {}

    /** Needs {@link #connect} before use; the leader agent owns every argument. */
    FederationTasks(
            String region,
            RaftServer<CommandOutcome> raft,
            FederationState state,
            Proposals proposals,
            Mailbox<LeaderMessage.Internal> leaderInbox,
            Published<StateView> published) {
        this.region = region;
        this.raft = raft;
        this.state = state;
        this.proposals = proposals;
        this.leaderInbox = leaderInbox;
        this.published = published;
        this.absence = state.watcherAbsence();
    }

    /** Sets the connections and the rollout watcher; null for none. Call before the first duty cycle. */
    void connect(@Nullable RegionLinks newLinks, @Nullable WatcherAgent newWatcher) {
        links = newLinks;
        watcher = newWatcher;
    }

    /** See {@link FederationState#use}. Call before the first duty cycle. */
    void use(FederationState.Acls acls) {
        state.use(acls);
    }

    void lead(long newTerm, StateView view) {
        term = newTerm;
        followRegions();
        if (watcher != null) {
            restartMs = Long.MAX_VALUE;
            state.watcherRestarted(view, output); // Not leading yet: only the failure is forgotten.
            requireAccepted(watcher.post(new WatcherMessage.Start(region, term)));
        }
        isLeading = true;
        state.start(term, view, output);
        execute();
    }

    void follow(int leaderId) {
        isLeading = false;
        state.stop(output);
        state.leaderIs(leaderId);
        waitingIntents.clear();
        restartMs = Long.MAX_VALUE;
        if (watcher != null) {
            requireAccepted(watcher.post(new WatcherMessage.Stop()));
        }
        while (output.pollEvent() != null) {
            // Pending events of the watcher are void, as it was stopped.
        }
        execute();
    }

    /** Keeps the links and the set of regions current; on every server. */
    void onTime(long clockMs) {
        if (links != null && links.onTime(clockMs)) {
            followRegions();
        }
    }

    private void followRegions() {
        SortedMap<String, List<Integer>> others = links == null ? null : links.changedRegions();
        if (others != null) {
            state.setOtherRegions(others);
            if (watcher != null) {
                requireAccepted(watcher.post(new WatcherMessage.Regions(state.regions())));
            }
        }
    }

    void onView(StateView view) {
        state.published(view, output);
        execute();
    }

    void submit(long requestId, FederationState.Submission submission, Consumer<Answer> onResponse) {
        long token = nextToken++;
        submissions.put(token, new Submission(requestId, onResponse));
        followRegions();
        state.submit(token, submission, output);
        execute();
    }

    void command(GatewayMessage.CommandRollout request, String tokenHash, Consumer<Answer> onResponse) {
        followRegions();
        if (watcher != null && !watcher.takesCommands()) {
            onResponse.accept(new Refused(request.requestId(), Refusal.of(RefusalCode.WATCHER_TAKES_NO_COMMANDS)));
            return;
        }
        long token = nextToken++;
        submissions.put(token, new Submission(request.requestId(), onResponse));
        state.command(
                token,
                new FederationState.OperatorRequest(request.job(), request.verb(), request.arguments(), tokenHash),
                output);
        execute();
    }

    /** See {@link FederationState#globalStop}. */
    Command globalStop(GatewayMessage.StopEverywhere request, String tokenHash, StateView view) {
        followRegions();
        return state.globalStop(request.stop(), request.timeMs(), tokenHash, view);
    }

    void onStopRecorded(JobKey job) {
        state.stopRecorded(job, published.get());
    }

    void onLinkUp(Link link) {
        if (links != null) {
            links.onUp(link);
        }
    }

    void onLinkDown(Link link) {
        if (links != null) {
            links.onDown(link);
        }
    }

    void onMessage(RegionMessage message, PeerIdentity peer) {
        followRegions();
        int memberId = (int) peer.memberId();
        if (message instanceof RegionMessage.CommandRequest request) {
            Refusal refusal = refusal(request.command());
            if (refusal != null) {
                RegionMessage response =
                        new RegionMessage.CommandResponse(request.id(), VerbOutcome.REFUSED, null, refusal.message());
                execute(new Effect.Send(peer.region(), memberId, response));
                return;
            }
        }
        state.received(peer.region(), memberId, message, raft.entryTimeMs(), output);
        execute();
    }

    /** Why another region may not have this command written; null if it may. Only the leader knows the level. */
    private @Nullable Refusal refusal(Command command) {
        StateView view = published.get();
        Refusal refusal = authorizer.authorize(Principal.OTHER_REGION, command, view);
        return refusal == null && isLeading ? CommandRules.levelOf(command, view, view.level()) : refusal;
    }

    void onIntent(RolloutIntent intent) {
        if (waitingIntents.size() >= INTENTS_MAX) {
            waitingIntents.clear();
            fail("the rollout watcher sends more intents than can be handled");
        } else {
            waitingIntents.add(intent);
        }
        acceptIntents();
        execute();
    }

    /** Passes on the intents that the state accepts now, in order; returns how many. */
    private int acceptIntents() {
        int acceptedCount = 0;
        while (!waitingIntents.isEmpty() && state.intent(waitingIntents.getFirst(), raft.entryTimeMs(), output)) {
            waitingIntents.removeFirst();
            acceptedCount++;
        }
        return acceptedCount;
    }

    /** Does the work that is due; returns its amount. */
    int doWork() {
        long nowMs = raft.entryTimeMs();
        if (watcher != null) {
            watch(watcher, nowMs);
        }
        absence = state.watcherAbsence();
        if (nowMs >= state.nextDeadlineMs()) {
            state.onTime(nowMs, output);
        }
        return acceptIntents() + execute();
    }

    /** Restarts a watcher that failed, and sends the open rollouts to a new watcher as fast as it accepts them. */
    private void watch(WatcherAgent agent, long nowMs) {
        WatcherAgent.Failure failure = agent.failure();
        if (failure.count() != failureCount) {
            failureCount = failure.count();
            fail(failure.message());
        }
        if (nowMs >= restartMs) {
            restartMs = Long.MAX_VALUE;
            if (agent.post(new WatcherMessage.Start(region, term))) {
                state.watcherRestarted(published.get(), output);
            } else {
                fail("the rollout watcher does not keep up: its mailbox is full");
            }
        }
        if (state.isTelling() && agent.hasRoom()) {
            state.tellMore(published.get(), output);
        }
    }

    /** Records a failure of the watcher, and schedules its restart after a back-off. */
    private void fail(String message) {
        long nowMs = raft.entryTimeMs();
        backOffMs = nowMs - failedMs > SOUND_MS ? RESTART_MIN_MS : Math.min(RESTART_MAX_MS, 2 * backOffMs);
        failedMs = nowMs;
        restartMs = nowMs + backOffMs;
        state.watcherFailed(message + "; it is started again within " + (backOffMs + 999) / 1_000 + " s", output);
    }

    /** Sets who receives the records of rollouts, on the leader agent. Any thread. */
    public void audit(Consumer<RolloutRecord> listener) {
        audit = listener;
    }

    /** Why no rollout watcher runs here; empty if one does. Any thread. */
    public String watcherAbsence() {
        return absence;
    }

    /**
     * Request and response pairs exchanged with a region before the rollout was run; 0 unless this server registered
     * it. Any thread.
     */
    public int registrationPairs(String rolloutId, String inRegion) {
        SortedMap<String, Integer> pairs = registrations.get(rolloutId);
        return pairs == null ? 0 : pairs.getOrDefault(inRegion, 0);
    }

    private int execute() {
        int count = 0;
        for (passRecords(); !output.isEmpty(); passRecords()) {
            output.drain(this::execute);
            for (RolloutEvent event = output.pollEvent(); event != null; event = output.pollEvent()) {
                if (watcher != null && state.watcherAbsence().isEmpty()) {
                    requireAccepted(watcher.post(messageOf(event)));
                }
            }
            count++;
        }
        return count;
    }

    private WatcherMessage messageOf(RolloutEvent event) {
        return event instanceof RolloutEvent.Submitted submitted
                        && !state.optionsOf(submitted).equals(RolloutOptions.NONE)
                ? new WatcherMessage.Submitted(submitted, state.optionsOf(submitted))
                : new WatcherMessage.Event(event);
    }

    private void passRecords() {
        for (RolloutRecord record = output.pollRecord(); record != null; record = output.pollRecord()) {
            audit.accept(record);
        }
    }

    private void requireAccepted(boolean isAccepted) {
        if (!isAccepted) {
            fail("the rollout watcher does not keep up: its mailbox is full");
        }
    }

    private void execute(Effect effect) {
        if (effect instanceof Effect.Send send) {
            if (links != null) {
                links.send(send.region(), send.memberId(), send.message());
            }
        } else if (effect instanceof Effect.ReadBarrier barrier) {
            read(barrier.token());
        } else if (effect instanceof Effect.Propose propose) {
            propose(propose.command(), propose.token());
        } else if (effect instanceof Effect.Registered registered) {
            storeRegistration(registered);
            respond(
                    registered.clientToken(),
                    submission -> new Accepted(submission.requestId(), 0, registered.version()));
        } else if (effect instanceof Effect.Reported reported) {
            respond(
                    reported.clientToken(),
                    submission -> reported.report() == null
                            ? new Refused(
                                    submission.requestId(), Refusal.of(RefusalCode.ROLLOUT_REFUSED, reported.refusal()))
                            : new GatewayMessage.Rollout(
                                    submission.requestId(), reported.refusal(), reported.report()));
        } else if (effect instanceof Effect.Refused refused) {
            respond(
                    refused.clientToken(),
                    submission -> new Refused(
                            submission.requestId(), Refusal.of(RefusalCode.ROLLOUT_REFUSED, refused.message())));
        } else if (effect instanceof Effect.Denied denied) {
            Refusal refusal = Refusal.of(RefusalCode.DENIED_BY_REGION, denied.region(), denied.reason());
            respond(denied.clientToken(), submission -> new Refused(submission.requestId(), refusal));
        } else if (effect instanceof Effect.Unknown unknown) {
            respond(unknown.clientToken(), submission -> new Unknown(submission.requestId(), unknown.message()));
        }
    }

    /** Subjects the commands of rollouts to the budget of the state. Call it before the agent runs. */
    void admitBy(LeaderTasks tasks) {
        leaderTasks = tasks;
    }

    private void propose(Command command, long token) {
        Runnable release = () -> {};
        if (leaderTasks != null) {
            StateView view = published.get();
            Growth growth = GrowthTable.of(command, view);
            Refusal refusal = leaderTasks.admission().refusal(growth, view);
            if (refusal != null) {
                proposals.refuse(
                        new CommandOutcome.Refused(view.index(), refusal), new OutcomeForwarder(token, release));
                return;
            }
            release = leaderTasks.admission().reserve(growth);
            leaderTasks.beforeCommand(command);
        }
        proposals.propose(command, new OutcomeForwarder(token, release));
    }

    private void respond(long clientToken, Function<Submission, Answer> response) {
        Submission submission = submissions.remove(clientToken);
        if (submission != null) {
            submission.onResponse().accept(response.apply(submission));
        }
    }

    private void storeRegistration(Effect.Registered registered) {
        Map<String, SortedMap<String, Integer>> next = new LinkedHashMap<>(registrations);
        next.put(registered.rolloutId(), registered.pairs());
        if (next.size() > REGISTRATIONS_KEPT) {
            next.remove(next.keySet().iterator().next());
        }
        registrations = Collections.unmodifiableMap(next);
    }

    private void read(long token) {
        if (openReadCount >= READS_MAX || raft.read(new ReadResultListener(token)) != ProposeVerdict.ACCEPTED) {
            state.lost(token);
        } else {
            openReadCount++;
        }
    }

    void onReadReady(long token) {
        openReadCount--;
        state.readable(token, published.get(), raft.entryTimeMs(), output);
        execute();
    }

    void onReadRefused(long token) {
        openReadCount--;
        state.lost(token);
    }

    /** Passes the result of a read from the apply agent to the leader agent. */
    private final class ReadResultListener implements ReadListener {
        private final long token;

        private ReadResultListener(long token) {
            this.token = token;
        }

        @Override
        public void onReadable(long appliedIndex) {
            // The same agent published the view of that index before this call.
            post(new LeaderMessage.ReadReady(token));
        }

        @Override
        public void onRefused(String reason) {
            post(new LeaderMessage.ReadRefused(token));
        }

        private void post(LeaderMessage.Internal result) {
            if (!leaderInbox.offer(result)) {
                throw Invariant.broken(
                        "the mailbox is full, a read is lost: messages, capacity",
                        leaderInbox.waitingCount(),
                        leaderInbox.capacityCount());
            }
        }
    }

    /** Passes the outcome of a proposal to the state. */
    private final class OutcomeForwarder implements Proposals.OutcomeHandler {
        private final long token;
        private final Runnable release;

        private OutcomeForwarder(long token, Runnable release) {
            this.token = token;
            this.release = release;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            release.run();
            state.decided(token, outcome, published.get(), raft.entryTimeMs(), output);
            execute();
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            release.run();
            state.lost(token);
        }
    }
}
