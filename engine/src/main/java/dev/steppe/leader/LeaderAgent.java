package dev.steppe.leader;

import dev.steppe.access.Authorizer;
import dev.steppe.access.Principal;
import dev.steppe.access.RightsTransfer;
import dev.steppe.access.TemplateRightsCache;
import dev.steppe.base.Entropy;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.CatalogReader;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.gateway.VariableReader;
import dev.steppe.leader.retention.DiskReclaimer;
import dev.steppe.leader.retention.ReplayLimiter;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.queue.QueueView;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.region.FederationState;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.state.StateView;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Runs all tasks of a leader except planning: leases evaluations, watches deployments and heartbeats, answers clients
 * and other regions. It reacts to views and messages and proposes commands. A follower only answers who leads, or
 * relays the requests of clients.
 */
public final class LeaderAgent implements WakeableAgent {
    private static final int DRAIN_MAX = 512;
    private static final int REQUESTS_MAX = 16_384;

    private final RaftServer<CommandOutcome> raft;
    private final Mailbox<LeaderMessage.Internal> inbox;
    private final Mailbox<LeaderMessage.External> requests;
    private final WakeupSignal signal;
    private final Consumer<LeaderMessage> delivery = this::deliver;
    private final Consumer<StateView> viewHandler = this::onView;

    private final ViewSink<StateView> views;
    private final Published<StateView> published;
    private final Proposals proposals;
    private final FederationTasks federation;
    private final ReplicationTasks replication;
    private final LevelUpgrade levelUpgrade;
    private final NewRegionSettings newRegion;
    private final LeaderTasks leaderTasks;
    private final RequestHandler handler;
    private final SubmissionChecks submissionChecks;
    private final SettledJobs settled = new SettledJobs();
    private final DeferredResponses deferredResponses;
    private final NodeWatches nodeWatches = new NodeWatches();
    private final ReportCadence cadence = new ReportCadence(() -> queueView() != null, nodeWatches);
    private final GroupRequests group;
    private final LogStall stall;
    private final StalledWaits stalledWaits;
    private final LeadershipCheck leadership;
    private final Autopilot autopilot;
    private final StateBudget budget;
    private final DiskReclaimer disk;
    private final ReplayLimiter replayLimiter;
    private final BiConsumer<Ask, Consumer<Answer>> ownRequests = this::sendToLeader;
    private Authorizer authorizer = new Authorizer();
    private final TemplateRightsCache templateRights = new TemplateRightsCache();
    private final ProxyRights proxyRights;
    private final ServiceRequests services;
    private VariableRequests variables;
    private final IdentityRequests identities;
    private @Nullable EpochStarter epochs;
    private @Nullable NamespaceDeclaration namespaces;
    private MemberLinks members = MemberLinks.NONE;
    private LeaderRequests toLeader = toLeader();
    private ClientRelay relay;
    private boolean isNonVoting;

    private NonVoterRegistration registration;
    private volatile boolean leading;
    private volatile boolean hasLed;
    private boolean ended;
    private int leaderId = -1;
    private long term;
    /** The log's own term when this leadership began; a restore does not shift it. */
    private long raftTerm;

    private StateView seen;
    /** All requests posted until this log time have been handled. */
    private long handledUntilMs;
    /** How many of the requests that were queued at {@link #markMs} are still queued. */
    private int aheadCount;

    private long markMs;

    /** The parts of the agent, which owns all of them from now on; {@code inbox} and {@code views} raise the signal. */
    record Parts(
            RaftServer<CommandOutcome> raft,
            WakeupSignal signal,
            Mailbox<LeaderMessage.Internal> inbox,
            ViewSink<StateView> views,
            Published<StateView> published,
            Proposals proposals,
            FederationTasks federation,
            LeaderTasks leaderTasks,
            RequestHandler handler) {}

    /** An agent that follows until it receives {@link LeaderMessage.Lead}. */
    LeaderAgent(Parts parts) {
        raft = parts.raft();
        inbox = parts.inbox();
        signal = parts.signal();
        requests = new Mailbox<>(REQUESTS_MAX, signal);
        views = parts.views();
        published = parts.published();
        proposals = parts.proposals();
        federation = parts.federation();
        replication = new ReplicationTasks(raft, proposals, inbox);
        levelUpgrade = new LevelUpgrade(raft, proposals);
        newRegion = new NewRegionSettings(proposals);
        leaderTasks = parts.leaderTasks();
        budget = leaderTasks.admission().budget();
        disk = new DiskReclaimer(raft::snapshotNow, leaderTasks::proposeEmptyEntry);
        replayLimiter = new ReplayLimiter(raft::snapshotNow);
        handler = parts.handler();
        submissionChecks = new SubmissionChecks(validator().maxEntryBytes());
        group = new GroupRequests(raft, inbox, published);
        stall = new LogStall(raft);
        stalledWaits = new StalledWaits(stall, settled, leaderTasks.pipelines(), proposals, group);
        deferredResponses = new DeferredResponses(stall::message);
        leadership = new LeadershipCheck(this::holdsLease, group::read, this::serveIfLeading);
        // The other requests of this server have ids from 1.
        registration = new NonVoterRegistration(
                raft, null, (request, onResponse) -> toLeader.ask(request.apply(0), onResponse));
        autopilot = new Autopilot(group, proposals);
        services = new ServiceRequests(inbox, templateRights, published::get);
        proxyRights = new ProxyRights(this::serve);
        variables = new VariableRequests(VariableReader.NONE, inbox, templateRights);
        identities = new IdentityRequests(inbox);
        relay = new ClientRelay(raft, members, new MemberRoute());
        seen = published.get();
    }

    /** Sets how requests reach other servers of the region. Call it before the agent runs. */
    public void connect(MemberLinks links) {
        members = links;
        relay = new ClientRelay(raft, members, new MemberRoute());
        toLeader = toLeader();
    }

    /** Makes this server, {@code self}, a non-voting one. Call it once it has its links, before the agent runs. */
    public void neverVote(Member self) {
        isNonVoting = true;
        registration = new NonVoterRegistration(raft, self, relay::send);
    }

    /** Sets when other regions need tokens, and certificates of clients own no jobs. Call it before the agent runs. */
    public void enforce(FederationState.Acls acls) {
        authorizer = new Authorizer(acls.areEnforced());
        templateRights.enforce(acls.areEnforced());
        federation.use(acls);
    }

    /** Sets who reads variables for tasks. Call it before the agent runs. */
    public void connect(VariableReader reader) {
        variables = new VariableRequests(reader, inbox, templateRights);
        if (reader != VariableReader.NONE) {
            newRegion.presetStrictTemplates();
        }
    }

    /** Sets who signs and verifies workload identities. Any thread, at any time. */
    public void issueIdentities(IdentityIssuer issuer) {
        identities.connect(issuer);
    }

    /** Sets who reads services for clients. Any thread. */
    public void connectCatalog(CatalogReader reader) {
        services.connect(reader);
    }

    /** Lets this server begin epochs, which give the state wall-clock times. Call it before the agent runs. */
    public void beginEpochs(EpochClock wallClock, Entropy entropy) {
        epochs = new EpochStarter(proposals, wallClock, entropy);
    }

    /** Sets how the region reserves nodes if it has no such setting yet. Call it before the agent runs. */
    public void presetReservation(ReservationConfig config) {
        newRegion.preset(config);
    }

    /** Sets how the region orders its queue if it has no policy yet. Call it before the agent runs. */
    public void presetQueuePolicy(QueuePolicy policy) {
        newRegion.preset(policy);
    }

    /** Sets the time limits of the region if it has stored none yet. Call it before the agent runs. */
    public void presetTimeLimits(TimeLimitPolicy policy) {
        newRegion.preset(policy);
    }

    /** Lets this server declare the region's namespaces when it leads. Call it before the agent runs. */
    public void declareNamespaces() {
        namespaces = new NamespaceDeclaration(proposals);
    }

    /** Sets the retention of tokens after their expiry. Call it before the agent runs. */
    public void keepExpiredTokens(long retentionMs) {
        leaderTasks.keepExpiredTokens(retentionMs);
    }

    /** Sets how many bytes of heap this server gives to the state. Any thread, at any time. */
    public void limitState(long budgetBytes) {
        budget.limit(budgetBytes);
    }

    private LeaderRequests toLeader() {
        return new LeaderRequests(new MemberRoute(), members.timeout(), members::clockMs);
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    @Override
    public boolean isDormant() {
        return !leading
                && toLeader.unansweredCount() == 0
                && deferredResponses.isEmpty()
                && !proposals.isWaiting()
                && !proxyRights.isWaiting();
    }

    @Override
    public long untilDueNs() {
        if (!leading) {
            return Long.MAX_VALUE;
        }
        return TimeUnit.MILLISECONDS.toNanos(cadence.isHolding() ? 1 : leaderTasks.sleepMaxMs());
    }

    @Override
    public String roleName() {
        return "leader";
    }

    /** Queues a message from outside the server; false is back-pressure. Any thread, which may check its bytes here. */
    public boolean post(LeaderMessage.External message) {
        boolean isServedHere = leading && requests.waitingCount() < REQUESTS_MAX;
        return requests.offer(isServedHere ? submissionChecks.validated(message, levelUpgrade.level()) : message);
    }

    /** Queues a message of an agent of this server; false if the mailbox is full. Any thread. */
    public boolean postInternal(LeaderMessage.Internal message) {
        return inbox.offer(message);
    }

    /** The messages from outside that wait for this agent. Any thread. */
    int requestCount() {
        return requests.waitingCount();
    }

    RequestValidator validator() {
        return handler.validator();
    }

    FederationTasks federation() {
        return federation;
    }

    ReplicationTasks replication() {
        return replication;
    }

    EvaluationDispatcher dispatcher() {
        return leaderTasks.dispatcher();
    }

    LeaderTasks tasks() {
        return leaderTasks;
    }

    void lead(long newTerm) {
        if (ended) {
            return;
        }
        onAllViews();
        leading = true;
        term = newTerm;
        raftTerm = raft.status().term();
        markMs = raft.entryTimeMs(); // An earlier leadership may have counted further.
        handledUntilMs = markMs;
        leaderId = raft.status().memberId();
        levelUpgrade.lead(seen.level(), raft.entryTimeMs());
        if (epochs != null) {
            epochs.lead(levelUpgrade.level(), raft.entryTimeMs());
        }
        if (namespaces != null) {
            namespaces.lead(seen, levelUpgrade.level(), raft.entryTimeMs());
        }
        newRegion.lead(seen, levelUpgrade.level());
        autopilot.lead(raft.entryTimeMs());
        cadence.restart();
        leaderTasks.lead(term, seen, raft.entryTimeMs());
        federation.lead(term, seen);
        replication.lead(term);
        nodeWatches.onAcls(replication.hasAclsIn(seen));
        hasLed = true;
        toLeader.onNewLeader();
    }

    /** Whether this server has led since it was opened: its state is then fully recovered. Any thread. */
    public boolean hasLed() {
        return hasLed;
    }

    /**
     * Whether this server leads and has proposed a level that no view shows yet. A read then waits for that entry, or
     * the first request to a new region would be refused for a level that it is about to have. Any thread.
     */
    public boolean isRaisingLevel() {
        return leading && published.get().level() < levelUpgrade.level();
    }

    void follow(int newLeaderId) {
        leaderId = newLeaderId;
        if (leading) {
            leading = false;
            leaderTasks.follow();
            group.follow();
            nodeWatches.end(this::onRequest);
            variables.watches().end(this::onRequest);
            services.end();
        }
        federation.follow(newLeaderId);
        replication.follow(newLeaderId);
        toLeader.onNewLeader();
    }

    void onRequest(LeaderMessage.Request received) {
        boolean isDetour = received.message() instanceof GatewayMessage.ViaFollower;
        LeaderMessage.Request request = received.message() instanceof GatewayMessage.ViaFollower envelope
                ? new LeaderMessage.Request(envelope.request(), received.principal(), received.onResponse())
                : received;
        if (needsNoLeader(request.message())) {
            serve(request);
        } else if (leading) {
            leadership.serve(request);
        } else if (isProxy() && request.message() instanceof GatewayMessage.ReadRights && proxyRights.isUsable(seen)) {
            proxyRights.handle(request, relay, members.clockMs());
        } else if (!(isDetour || isProxy()) || !relay.relay(request, isDetour)) {
            request.onResponse()
                    .accept(new GatewayMessage.NotLeader(request.message().requestId(), leaderId));
        }
    }

    private boolean holdsLease() {
        return raft.leaseIndex() >= 0 && isStillElected();
    }

    /** Serves a request whose leadership check has passed, unless the leadership has ended since. */
    private void serveIfLeading(LeaderMessage.Request request) {
        if (leading) {
            serve(request);
        } else {
            onRequest(request);
        }
    }

    private void serve(LeaderMessage.Request request) {
        Consumer<Answer> onResponse = request.onResponse();
        long requestId = request.message().requestId();
        Refusal refusal = authorizer.authorize(request.principal(), request.message(), published.get());
        if (refusal == null) {
            refusal = replication.check(request.message(), published.get());
        }
        Answer declined = refusal == null
                ? stall.decline(request.message(), request.principal())
                : new GatewayMessage.Refused(requestId, refusal);
        if (declined != null) {
            onResponse.accept(declined);
        } else if (request.message() instanceof GatewayMessage.FindServers) {
            onResponse.accept(listing().servers(requestId, seen, leaderId, relay));
        } else if (request.message() instanceof GatewayMessage.FindApiAddresses) {
            onResponse.accept(listing().apiAddresses(requestId, published.get()));
        } else if (request.message() instanceof GatewayMessage.Watch watch) {
            nodeWatches.add(watch, onResponse, seen, raft.entryTimeMs());
        } else if (request.message() instanceof GatewayMessage.WatchWithSpecs watch) {
            nodeWatches.add(watch, onResponse, seen, raft.entryTimeMs());
        } else if (request.message() instanceof GatewayMessage.WatchVariables watch) {
            variables.watches().add(watch, onResponse, seen, raft.entryTimeMs());
        } else if (request.message() instanceof GatewayMessage.SignIdentity sign) {
            identities.sign(sign, onResponse);
        } else if (request.message() instanceof GatewayMessage.ReadRights read && Secrets.isJwt(read.secretHash())) {
            identities.verify(read, onResponse, published.get(), replication);
        } else if (request.message() instanceof GatewayMessage.WatchServices watch) {
            services.handle(watch, onResponse);
        } else if (request.message() instanceof GatewayMessage.ReadRights read) {
            StateView view = published.get();
            onResponse.accept(
                    RightsTransfer.respond(read, view, replication.hasAclsIn(view), replication.isFollowing()));
        } else if (request.message() instanceof GatewayMessage.ReadVariables read) {
            variables.handle(read, "", onResponse, published.get());
        } else if (request.message() instanceof GatewayMessage.ReadTaskVariable read) {
            variables.handle(read.ofGroup(), read.task(), onResponse, published.get());
        } else if (request.message() instanceof GatewayMessage.OfServer message) {
            serveServer(message, request);
        } else {
            handle(request);
        }
    }

    private void serveServer(GatewayMessage.OfServer message, LeaderMessage.Request request) {
        Consumer<Answer> onResponse = request.onResponse();
        long requestId = message.requestId();
        switch (message) {
            case GatewayMessage.Read _
            when isRaisingLevel() && stall.reason() == null -> handler.awaitEarlierCommands(requestId, onResponse);
            case GatewayMessage.Read _ -> group.readUnderLease(requestId, onResponse);
            case GatewayMessage.Relayed relayed -> onRequest(ClientRelay.unwrap(relayed, onResponse));
            case GatewayMessage.WithEffect write ->
                serve(new LeaderMessage.Request(
                        write.request(), request.principal(), new Responses.EffectReceiver(onResponse)));
            case GatewayMessage.ChangeMembers change
            when change.change() == GatewayMessage.MemberChange.ADD_NON_VOTING ->
                autopilot.addNonVoter(change, published.get(), levelUpgrade.level(), onResponse);
            case GatewayMessage.ChangeMembers change -> group.change(change, onResponse);
            case GatewayMessage.DeleteEvaluations delete -> handler.delete(delete, term, published::get, onResponse);
            case GatewayMessage.DescribeMembers _ -> onResponse.accept(group.members(requestId));
            case GatewayMessage.Collect _ -> {
                leaderTasks.collect();
                onResponse.accept(new GatewayMessage.Accepted(requestId, 0, -1));
            }
        }
    }

    private void handle(LeaderMessage.Request request) {
        int waitingCount = handler.waitingReportCount();
        handler.handle(request, published.get(), levelUpgrade.level());
        if (handler.waitingReportCount() > waitingCount) {
            cadence.onQueued(request);
        }
    }

    private boolean needsNoLeader(Ask request) {
        return request instanceof GatewayMessage.FindServers
                || (request instanceof GatewayMessage.FindApiAddresses && isProxy());
    }

    /** Whether this is a non-voting member. A removed server hears of no leader, so it turns its clients away. */
    private boolean isProxy() {
        return isNonVoting && !raft.status().group().isRemoved();
    }

    private ServerListing listing() {
        return new ServerListing(members, raft.status().memberId(), isProxy());
    }

    private void sendToLeader(Ask request, Consumer<Answer> onResponse) {
        onToLeader(new LeaderMessage.ToLeader(request, onResponse));
    }

    void onToLeader(LeaderMessage.ToLeader request) {
        if (toLeader.unansweredCount() >= REQUESTS_MAX) {
            request.onResponse()
                    .accept(new GatewayMessage.Busy(request.message().requestId()));
        } else {
            toLeader.ask(
                    request.message(),
                    response -> deferredResponses.add(
                            leading ? response : stall.explained(request.message(), response),
                            request.onResponse(),
                            published.get().index(),
                            members.clockMs()));
        }
    }

    void onServerEvent(LinkEvent event) {
        event.deliver(toLeader);
        relay.onServerEvent(event);
    }

    /** See {@link EvaluationDispatcher#queueView()}. Any thread. */
    public @Nullable QueueView queueView() {
        return dispatcher().queueView();
    }

    /** See {@link LeaderTasks#skippedJobs()}. Any thread. */
    public SortedMap<JobKey, String> skippedJobs() {
        return leaderTasks.skippedJobs();
    }

    void onAwaitSettled(LeaderMessage.AwaitSettled request) {
        settled.add(request, published.get(), leading ? raft.entryTimeMs() : 0);
    }

    /**
     * Answers open requests after every agent of the server has ended and its log is closed. The calling thread owns
     * this agent from then on; may be called again for requests that arrived later.
     */
    public void end() {
        ended = true;
        follow(-1);
        int workCount;
        do {
            workCount = inbox.drain(delivery, DRAIN_MAX) + requests.drain(delivery, DRAIN_MAX);
            workCount += handler.doWork(published.get(), levelUpgrade.level()) + proposals.doWork();
        } while (workCount > 0);
    }

    private void deliver(LeaderMessage message) {
        message.deliver(this);
    }

    @Override
    public int doWork() {
        long entryCount = proposals.acceptedCount();
        int workCount = inbox.drain(delivery, DRAIN_MAX) + dispatcher().drainPlanners(delivery, DRAIN_MAX);
        workCount += onViews() + onRequests();
        long clockMs = members.clockMs();
        federation.onTime(clockMs);
        stalledWaits.doWork(clockMs, !leading && !seen.config().pausesPlanning());
        workCount += registration.doWork(seen, clockMs) + relay.doWork();
        workCount += isNonVoting ? proxyRights.doWork(relay, clockMs) : 0;
        workCount += budget.doWork(seen, clockMs, ownRequests);
        disk.onCycle(seen.sizeBytes(), seen.index(), clockMs);
        if (leading) {
            long nowMs = raft.entryTimeMs();
            workCount += levelUpgrade.doWork(nowMs);
            workCount += epochs == null ? 0 : epochs.doWork(levelUpgrade.level(), nowMs);
            workCount += namespaces == null ? 0 : namespaces.doWork(seen, levelUpgrade.level(), nowMs);
            workCount += newRegion.doWork(seen, levelUpgrade.level());
            workCount += autopilot.doWork(seen, nowMs);
            if (isStillElected()) {
                workCount += leaderTasks.doWork(nowMs);
                leaderTasks.expireNodes(handledUntilMs);
            }
            workCount += federation.doWork() + replication.doWork(published.get()) + group.doWork();
            nodeWatches.onForcedCollection(leaderTasks.forcedCollectionIndex());
            workCount += nodeWatches.doWork(seen, nowMs);
            workCount += variables.watches().doWork(seen, nowMs);
        }
        return workCount
                + handler.proposeJobs()
                + proposeReports(proposals.acceptedCount() > entryCount)
                + proposals.doWork()
                + deferredResponses.doWork(published.get().index(), clockMs);
    }

    /** Proposes the held reports if they are due. A leader that holds reports checks this every millisecond. */
    private int proposeReports(boolean sharesForce) {
        if (!cadence.isHolding()) {
            return 0;
        }
        long nowMs = raft.entryTimeMs();
        boolean isDue = !leading || cadence.isDue(seen, nowMs, sharesForce);
        int proposedCount = isDue ? handler.doWork(published.get(), levelUpgrade.level()) : 0;
        if (handler.waitingReportCount() == 0) {
            cadence.onDrained(nowMs);
        }
        return proposedCount;
    }

    /**
     * Whether Raft still has this server as leader in the same term. Changes of role arrive through the apply agent,
     * which may be far behind. Meanwhile the view is stale, heartbeats may have gone to another leader, and the log
     * accepts proposals again once this server is elected anew.
     */
    private boolean isStillElected() {
        RaftStatus status = raft.status();
        return status.role() == RaftStatus.Role.LEADER && status.term() == raftTerm;
    }

    /** Whether this server leads, and its view has all entries of earlier terms. */
    boolean isCurrentLeader() {
        return leading && isStillElected();
    }

    /** Handles queued requests. Requests that are posted meanwhile wait for the next duty cycle. */
    private int onRequests() {
        int waitingCount = requests.waitingCount();
        if (aheadCount == 0) {
            aheadCount = waitingCount;
            markMs = raft.entryTimeMs();
        }
        int drainedCount = requests.drain(delivery, Math.min(DRAIN_MAX, waitingCount));
        aheadCount = Math.max(0, aheadCount - drainedCount);
        if (aheadCount == 0) {
            handledUntilMs = markMs;
        }
        int workCount = drainedCount + toLeader.doWork();
        validator().forgetValidated();
        return workCount;
    }

    private int onViews() {
        return views.drain(viewHandler, DRAIN_MAX);
    }

    private void onAllViews() {
        int viewCount;
        do {
            viewCount = onViews();
        } while (viewCount == DRAIN_MAX);
    }

    private void onView(StateView view) {
        if (view.index() <= seen.index()) {
            return;
        }
        boolean continues = view.journal().sinceIndex() == seen.index();
        StateView before = seen;
        seen = view;
        settled.onView(view);
        replayLimiter.onView(view.journal().rowCount(), view.sizeBytes());
        if (leading) {
            if (continues) {
                leaderTasks.onView(view);
                nodeWatches.onView(before, view);
                variables.watches().onView(view);
            } else {
                // The mailbox was full: some journals are missing, but the view has every row.
                leaderTasks.rebuild(view);
                nodeWatches.onViewAfterGap();
                variables.watches().onViewAfterGap();
            }
            nodeWatches.onAcls(replication.hasAclsIn(view));
            TemplateRights rights = templateRights.in(view);
            variables.onRights(rights);
            services.onRights(rights);
            federation.onView(view);
        }
    }

    /** Routes a request to this server while it leads, and otherwise to the leader that Raft names. */
    private final class MemberRoute implements LeaderRequests.Route {
        @Override
        public boolean handle(Ask request, Consumer<Answer> onResponse) {
            if (leading) {
                onRequest(new LeaderMessage.Request(request, Principal.SERVER, onResponse));
                return true;
            }
            boolean isHopeless = stall.cannotBeElected();
            if (isHopeless) {
                onResponse.accept(new GatewayMessage.Busy(request.requestId()));
            }
            return isHopeless;
        }

        @Override
        public int leaderId(int learned) {
            return leaderId;
        }

        /** Requests wait for the leader: no other server could do more than name it. */
        @Override
        public boolean connect(int newLeaderId) {
            if (newLeaderId > 0 && newLeaderId != raft.status().memberId()) {
                members.connect(newLeaderId);
            }
            return true;
        }

        @Override
        public boolean isServer() {
            return true;
        }

        @Override
        public Answer unreachable(long requestId) {
            return members.unreachable(requestId);
        }
    }
}
