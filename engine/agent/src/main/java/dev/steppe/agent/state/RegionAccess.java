package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;

import dev.steppe.agent.event.EventRecorder;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.AgentSelf;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.api.DryRun;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.archive.Archive;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.gateway.CatalogReader;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.queue.QueueReport;
import dev.steppe.queue.WaitReport;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.node.MemberBuild;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.replication.Authority;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One region as the API uses it. Any thread; no method waits for the log. */
public interface RegionAccess {
    /** The name of the region. */
    String region();

    /** What the region copies from another one. */
    default Authority authority() {
        return new Authority(region(), "");
    }

    /** The newest state that is known here. */
    StateView view();

    /**
     * From now on passes each new view to {@code listener}, in order and without gaps, on a thread that must not wait.
     * Called once.
     */
    void onViews(Consumer<StateView> listener);

    /** The recorder of the region's events; null if none are recorded here. */
    default @Nullable EventRecorder events() {
        return null;
    }

    /**
     * Sends a request to the leader of the region. {@code onResponse} is called once, with {@code Busy} if the request
     * was not taken, on a thread that must not wait.
     */
    void request(LongFunction<Ask> request, Consumer<Answer> onResponse);

    /** See {@link dev.steppe.server.AgentWorkers#exchange}. */
    default CompletableFuture<SessionResponse> exchange(
            SessionRequest request, Supplier<Rights> rights, Executor executor) {
        throw new IllegalStateException("only a server serves workers");
    }

    /** Lets the waiting calls of workers respond; no call waits from then on. */
    default void releaseWorkers() {
        // Only a server has such calls.
    }

    /** Whether a service has only the instances whose checks pass. */
    default boolean listsOnlyPassing() {
        return false;
    }

    /** Sets who answers the requests of clients for services; does nothing where no server runs. */
    default void connectCatalog(CatalogReader reader) {
        // Only a leader receives such requests.
    }

    /** What the submission of the job would do here; plans on the calling thread. */
    DryRun explain(Job job);

    /** Plans moves with the scorers and checks of this server. */
    default Rebalancer rebalancer() {
        throw new IllegalStateException("only a server plans moves");
    }

    /** The jobs that wait for capacity; reads all of them on the calling thread. Only a server makes a forecast. */
    default QueueStatus queue() {
        return queueWithoutStarts();
    }

    /** {@link #queue()} without the work of expected starts. */
    default QueueStatus queueWithoutStarts() {
        return QueueReport.of(view(), null);
    }

    /** One job of {@link #queue()}, for less work; empty if it does not wait. */
    default Optional<QueueStatus.WaitingJob> waiting(JobKey job) {
        return QueueReport.ofJob(job, view(), null);
    }

    /** What the job waits for in {@code view}; null if it does not exist. */
    default @Nullable JobState stateOf(JobKey job, StateView view) {
        return WaitReport.stateOf(job, view, PluginChecks.installed(), null);
    }

    /** Encrypts and decrypts the variables of the region. */
    VariableCipher variables();

    /** Lets {@code issuer} answer the region's clients whenever this server leads. */
    default void issueIdentities(IdentityIssuer issuer) {
        // Where no server runs, no client connects.
    }

    /** The client of a node; null if it cannot be reached from this process, or the node is simulated. */
    default @Nullable NodeClient client(String nodeId) {
        return null;
    }

    /** The client that runs an allocation; null as for {@link #client}. */
    default @Nullable NodeClient clientOf(AllocationId id) {
        Allocation row = view().allocation(id);
        return row == null ? null : client(row.nodeId());
    }

    /** The namespace of an allocation; null if it is not known here. */
    default @Nullable String namespaceOf(AllocationId id) {
        Allocation row = view().allocation(id);
        return row == null ? null : row.slot().job().namespace();
    }

    /** The node of an allocation; null if it is not known here. */
    default @Nullable Node nodeOf(AllocationId id) {
        StateView view = view();
        Allocation row = view.allocation(id);
        NodeRow node = row == null ? null : view.node(row.nodeId());
        return node == null ? null : node.node();
    }

    /** The group that an allocation runs; null if it is not known here. */
    default @Nullable TaskGroup groupOf(AllocationId id) {
        StateView view = view();
        Allocation row = view.allocation(id);
        JobVersion job = row == null
                ? null
                : view.jobVersion(
                        row.slot().job(),
                        row.origin().jobCreateIndex(),
                        row.origin().jobVersion());
        return row == null || job == null
                ? null
                : job.spec().group(row.slot().group()).orElse(null);
    }

    /** What stands in for the tables of ACLs where no server runs; null at a server. */
    default @Nullable RemoteRights remoteRights() {
        return null;
    }

    /** The clients of this process. */
    default List<NodeClient> clients() {
        return List.of();
    }

    /** Whether a server runs here; otherwise only the requests to this machine's own client are answered. */
    default boolean isServer() {
        return true;
    }

    /** Where a client's agent forwards requests: the HTTP addresses of the region's servers. */
    default CompletionStage<List<String>> findServers() {
        return CompletableFuture.failedFuture(
                new RequestRefused(NOT_IMPLEMENTED, "this agent knows no server: send the request to one"));
    }

    /** Whether requests are taken: a server knows who leads, a client is known to the servers. */
    default boolean isReady() {
        return status().leaderId() >= 0;
    }

    /** The measurements of the server; null if this agent is no server. */
    default @Nullable ServerMeter meter() {
        return null;
    }

    /** The program of a server of the region; empty while this agent has no link of the log to it. */
    default Optional<MemberBuild> buildOf(int memberId) {
        return Optional.empty();
    }

    /** How many planners this server runs while it leads; 0 if this agent is no server. */
    default int planners() {
        return 0;
    }

    /** The collected allocations of this server; null if it keeps none. */
    default @Nullable Archive archive() {
        return null;
    }

    /** The server's settings of retention and heartbeats. */
    default AgentSelf.Expiry expiry() {
        return AgentSelf.Expiry.NONE;
    }

    /** Joins the region whose server accepts links at {@code address}. Completes on a thread that must not wait. */
    default CompletionStage<Answer> joinRegion(String address) {
        throw new IllegalStateException("only a server joins regions");
    }

    /** Removes a region from the federation. Completes on a thread that must not wait. */
    default CompletionStage<Answer> removeRegion(String name) {
        throw new IllegalStateException("only a server removes regions");
    }

    /** Where agents have this API now; other regions and their servers come and go. */
    default Places places() {
        return Places.NONE;
    }

    /**
     * Where agents have this API, each {@code HOST:PORT}.
     *
     * @param own this agent; empty if nobody else needs to know
     * @param regions by name; requests for them are passed on
     * @param name of this agent; empty if it has none but that of its server
     * @param datacenter of this agent
     */
    record Places(String own, SortedMap<String, OtherRegion> regions, String name, String datacenter) {
        /** Nobody else is known. */
        public static final Places NONE = new Places("", Collections.emptySortedMap());

        /** Creates the addresses for an agent without a name, in the default datacenter. */
        public Places(String own, SortedMap<String, OtherRegion> regions) {
            this(own, regions, "", "dc1");
        }
    }

    /**
     * A region of other processes.
     *
     * @param httpAddresses where its servers have this API, those that are reached first; may be empty
     * @param servers where they have their logs, {@code HOST:PORT} by id, as far as they are known
     */
    record OtherRegion(List<String> httpAddresses, SortedMap<Integer, String> servers) {
        /** The first of the addresses; empty if there is none. */
        public String http() {
            return httpAddresses.isEmpty() ? "" : httpAddresses.get(0);
        }
    }

    /** See {@link dev.steppe.server.RegionServer#leaseIndex}; -1 where no server runs. */
    default long leaseIndex() {
        return -1;
    }

    /** A reading of the server's monotonic clock. */
    default long nowNs() {
        return System.nanoTime();
    }

    /** The directory of the server's log; null where no server runs. */
    default @Nullable Path directory() {
        return null;
    }

    /** The status of the server behind this access. */
    RaftStatus status();
}
