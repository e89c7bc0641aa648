package dev.steppe.agent.process;

import dev.steppe.agent.event.EventRecorder;
import dev.steppe.agent.object.AgentSelf;
import dev.steppe.agent.snapshot.RestoreRoom;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.RegionAccess.Places;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.api.DryRun;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.archive.Archive;
import dev.steppe.gateway.CatalogReader;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.node.MemberBuild;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.replication.Authority;
import dev.steppe.server.AgentWorkers;
import dev.steppe.server.RegionServer;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A region of which one server runs in this process. Any thread. */
public final class ServerAccess implements RegionAccess {
    private final String region;
    private final RegionServer server;
    private final ViewRelay views;
    private final List<? extends NodeClient> clients;
    private final Supplier<Places> places;
    private final VariableCipher variables;
    private final Authority authority;
    private final AgentWorkers workers;

    /**
     * Access through {@code server}.
     *
     * @param views registers who receives what the server applies
     * @param clients of this process; may still grow
     * @param places of this agent and of other regions
     * @param variableKeys the keys of the region's variables
     */
    public ServerAccess(
            String region,
            RegionServer server,
            Consumer<Consumer<StateView>> views,
            List<? extends NodeClient> clients,
            Places places,
            VariableKeys variableKeys) {
        this(region, server, ViewRelay.ofRunning(region, server, views), clients, () -> places, variableKeys);
    }

    /** The same with the relay that the server was opened with, and places that change. */
    public ServerAccess(
            String region,
            RegionServer server,
            ViewRelay views,
            List<? extends NodeClient> clients,
            Supplier<Places> places,
            VariableKeys variableKeys) {
        this.region = region;
        this.server = server;
        this.views = views;
        this.clients = clients;
        this.places = places;
        server.limitState(RestoreRoom.ownBudgetBytes());
        variables = new VariableCipher(variableKeys);
        authority = new Authority(region, server.authoritativeRegion());
        workers = new AgentWorkers(region, server);
    }

    @Override
    public Authority authority() {
        return authority;
    }

    @Override
    public VariableCipher variables() {
        return variables;
    }

    @Override
    public void issueIdentities(IdentityIssuer issuer) {
        server.issueIdentities(issuer);
    }

    @Override
    public List<NodeClient> clients() {
        return List.copyOf(clients);
    }

    @Override
    public Places places() {
        return places.get();
    }

    @Override
    public CompletionStage<Answer> joinRegion(String address) {
        return server.joinRegion(address);
    }

    @Override
    public CompletionStage<Answer> removeRegion(String name) {
        return server.removeRegion(name);
    }

    @Override
    public String region() {
        return region;
    }

    @Override
    public StateView view() {
        return server.view();
    }

    @Override
    public void onViews(Consumer<StateView> listener) {
        views.follow(listener.andThen(workers::onView));
    }

    @Override
    public CompletableFuture<SessionResponse> exchange(
            SessionRequest request, Supplier<Rights> rights, Executor executor) {
        return workers.exchange(request, rights, executor);
    }

    @Override
    public void releaseWorkers() {
        workers.close();
    }

    @Override
    public @Nullable EventRecorder events() {
        return views.events();
    }

    @Override
    public boolean listsOnlyPassing() {
        return views.listsOnlyPassing();
    }

    @Override
    public void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        var _ = server.request(request).thenAccept(onResponse);
    }

    @Override
    public void connectCatalog(CatalogReader reader) {
        server.connectCatalog(reader);
    }

    @Override
    public DryRun explain(Job job) {
        return server.explain(job);
    }

    @Override
    public Rebalancer rebalancer() {
        return server.rebalancer();
    }

    @Override
    public QueueStatus queue() {
        return server.queue();
    }

    @Override
    public QueueStatus queueWithoutStarts() {
        return server.queueWithoutStarts(server.view());
    }

    @Override
    public Optional<QueueStatus.WaitingJob> waiting(JobKey job) {
        return server.waiting(job);
    }

    @Override
    public @Nullable JobState stateOf(JobKey job, StateView view) {
        return server.stateOf(job, view);
    }

    @Override
    public @Nullable NodeClient client(String nodeId) {
        for (NodeClient client : clients) {
            if (client.runtime().node().id().equals(nodeId)) {
                return client;
            }
        }
        return null;
    }

    @Override
    public Optional<MemberBuild> buildOf(int memberId) {
        return server.buildOf(memberId);
    }

    @Override
    public ServerMeter meter() {
        return server.meter();
    }

    @Override
    public @Nullable Archive archive() {
        return server.archive();
    }

    @Override
    public AgentSelf.Expiry expiry() {
        return AgentSelf.Expiry.of(server.retention(), server.tuning());
    }

    @Override
    public int planners() {
        return server.plannerCount();
    }

    @Override
    public long leaseIndex() {
        return server.leaseIndex();
    }

    @Override
    public long nowNs() {
        return server.nowNs();
    }

    @Override
    public Path directory() {
        return server.directory();
    }

    @Override
    public RaftStatus status() {
        return server.status();
    }
}
