package dev.steppe.api;

import dev.steppe.base.OperatingFault;
import dev.steppe.base.Required;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.quota.QuotaStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tls.TlsCredentials;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler, durable in its directory; alone, or one of several that keep the same state
 * ({@link EngineConfig.Builder#cluster}), where each member accepts every request. Methods may be called from any
 * thread and do not block, except reads after the opening ({@link #view()}) and, rarely, {@link #heartbeat}. With
 * {@link EngineThreads#INVOKED} the engine works only inside {@link #doWork()}, which one thread calls. Futures are
 * completed on a thread of the engine, or on the thread that drives it: run dependents that block, including
 * {@link #close()}, on an executor of your own, such as that of {@link EngineConfig.Builder#callbacks}. Where a
 * dependent cannot wait for another future of this engine, {@code join} and {@code get} throw
 * {@code IllegalStateException}. A null argument is refused with a {@code NullPointerException} that names it.
 *
 * <p>A fault ends this engine and nothing else in the process: a disk that fails, a directory that was deleted, an
 * error in the engine. From then on it writes and acknowledges nothing. Open requests are answered with the reason, as
 * {@link EngineAnswer.Unknown} or, for {@link #settled}, as a cancellation; every later request is answered in the same
 * way at once. The threads end, the directory is released and may be opened again, and {@link EngineConfig#onFault()}
 * is called. Whatever was answered {@link EngineAnswer.Accepted} before is on the disk.
 *
 * <p><b>Do not implement this interface.</b> Only {@link #open} makes engines, and releases add methods. The defaults
 * that refuse with {@link #NOT_SUPPORTED} only keep older implementations compiling. A test uses a real engine
 * {@linkplain EngineConfig.Builder#inMemory in memory}.
 */
public interface Engine extends WorkControl, AutoCloseable {
    /** The refusal of an implementation that was built before a method existed. */
    String NOT_SUPPORTED = "this engine does not support the method: use a newer build of it";

    /**
     * Opens or recovers an engine in {@code config.directory()}; refuses a directory that another engine holds. An
     * engine that is alone replays its log before this returns, or with {@link EngineThreads#INVOKED} in the first
     * {@link #doWork()}.
     */
    static Engine open(EngineConfig config) throws OperatingFault {
        Required.value("config", config);
        EngineProvider provider = ServiceLoader.load(EngineProvider.class, Engine.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new OperatingFault(
                        "no engine implementation is on the class path: add the jar of the module engine"));
        return provider.open(config);
    }

    /**
     * Sends a request, and sends it again while the answer is {@link EngineAnswer.Busy}: at most 12 times within five
     * seconds, after growing delays, and the time that the answers take: a cluster without a leader is {@code Busy}
     * only after 10 s. No thread waits. The last answer may still be {@code Busy}.
     *
     * <pre>{@code Engine.retrying(() -> engine.submit(job))}</pre>
     */
    static CompletableFuture<EngineAnswer> retrying(Supplier<CompletableFuture<EngineAnswer>> request) {
        return BusyRetries.of(request);
    }

    private static CompletableFuture<EngineAnswer> notSupported() {
        return CompletableFuture.completedFuture(EngineAnswer.Refused.of(Refusal.of(RefusalCode.NOT_SUPPORTED)));
    }

    /** The policies, roles and tokens of the region. */
    default Acls acls() {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * This engine with the rights of a token, for code that is trusted less; the engine that {@link #open} returns has
     * all rights. The token is checked at each call, and needs the capabilities of the same request over HTTP
     * ({@code engine/docs/operate/access.md}). A forbidden change is {@code Refused}; a forbidden read throws
     * {@link SecurityException}, or completes its future with one. A change waits two seconds for a token that may
     * still come from the authoritative region.
     *
     * <p>Speaking for nodes, {@link #view}, {@link #queue}, {@link #metrics}, {@link #collect} and the methods for
     * members need a management token; for {@link #exchange}, a {@linkplain Acls#createWorkerToken worker's token} does
     * too. {@link #watch}, {@link #serveWorkers} and {@link #doWork} are always forbidden, and {@link #close} does
     * nothing.
     *
     * @param secret empty for the rights of the policy {@code anonymous}
     */
    default Engine withToken(String secret) {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * Serves workers in other processes over HTTP ({@code engine/docs/embed/protocol.md}), until the result or this
     * engine is closed. A member of a cluster uses the cluster's TLS. Workers need a {@linkplain Acls#createWorkerToken
     * token}, except without TLS in a region without ACLs.
     *
     * @param address {@code HOST:PORT}, where port 0 is any free one
     * @throws OperatingFault if the address is taken, or is beyond loopback although there is no TLS
     */
    default WorkerServer serveWorkers(String address) throws OperatingFault {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /** Like {@link #serveWorkers(String)}, over TLS with these credentials, whose certificate must name a server. */
    default WorkerServer serveWorkers(String address, TlsCredentials credentials) throws OperatingFault {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * Registers a node, or changes its attributes and capacity. Allocations that no longer fit are evicted, the least
     * important first. A node that a client has described keeps its allocations on parts that the client merely misses.
     */
    CompletableFuture<EngineAnswer> register(Node node);

    /**
     * Registers any number of nodes. If one breaks a rule, none is registered. They are committed in groups: after any
     * other answer than {@link EngineAnswer.Accepted} some may be registered; send the same list again.
     */
    default CompletableFuture<EngineAnswer> register(List<Node> nodes) {
        return notSupported();
    }

    /**
     * Records a heartbeat of the node. Refused if the node is not registered: a node that was down for long is removed
     * and must register again. Without effect if {@link EngineConfig#heartbeatMs()} is 0.
     *
     * <p>A member of a cluster forwards the heartbeat, and answers before it arrives. The member is {@code Busy} while
     * it knows no leader, or its earlier heartbeats have had no response for two seconds: try another member. If its
     * view lacks the node, it waits up to two seconds for the leader's answer.
     */
    EngineAnswer heartbeat(String nodeId);

    /**
     * The longest time between two heartbeats of a node at present: {@link EngineConfig#heartbeatMs()}, or more for
     * many nodes until every member is upgraded. 0 if nodes never time out.
     */
    default long heartbeatTtlMs() {
        return 0;
    }

    /**
     * Marks the node as down: its allocations are lost and replaced on other nodes. The node takes new allocations
     * after it registers again, or after its next heartbeat if {@link EngineConfig#heartbeatMs()} is not 0; lost
     * allocations stay lost.
     */
    CompletableFuture<EngineAnswer> down(String nodeId);

    /**
     * Submits a job. A multi-region job goes to the rollout watcher, and is refused with a message if the class path
     * has none.
     */
    CompletableFuture<EngineAnswer> submit(Job job);

    /**
     * Submits many jobs, each with the checks, the rights and the answer that it would have alone; the answers are in
     * the order of the jobs. Only a few hundred are under way at a time, so the list may have any length.
     *
     * <p>A job that awaits other jobs of the list is submitted after them, whatever its position, and only if they were
     * accepted. It runs again if one of them begins a new run. After {@code Busy} or {@code Unknown}, submit the same
     * list again ({@code engine/docs/jobs/dependencies.md#submitting-jobs-together}).
     */
    default CompletableFuture<List<EngineAnswer>> submitAll(List<Job> jobs) {
        return new Submissions(this, Required.list("jobs", jobs)).answers();
    }

    /**
     * Submits a job of one region if nobody else has changed it since it was read; otherwise refused.
     *
     * @param ifIndex {@code indexes().jobModifyIndex()} of the version that was read; 0 = the job must not exist
     */
    default CompletableFuture<EngineAnswer> submit(Job job, long ifIndex) {
        return notSupported();
    }

    /**
     * Plans what {@link #submit(Job)} would do now, without any effect: changes and placements of each group, and for
     * allocations that find no node the reasons and the smallest change that would help. Runs on the calling thread,
     * once the state is recovered; costs a visit to every node for each group. Only the leader knows what waiting jobs
     * have reserved: on another member, the plan may place a job that would have to wait.
     */
    default CompletableFuture<DryRun> explain(Job job) {
        return CompletableFuture.completedFuture(DryRun.refused(Refusal.of(RefusalCode.NOT_SUPPORTED)));
    }

    /** Stops the job and all of its allocations. Refused if the job is a task that has succeeded or failed. */
    CompletableFuture<EngineAnswer> stop(JobKey job);

    /** Stops the job and, if {@code purge}, removes its record: a later submission starts again at version 0. */
    CompletableFuture<EngineAnswer> stop(JobKey job, boolean purge);

    /**
     * Stops the job here, and in every other region that runs it for several regions. Accepted once this region has
     * recorded the stop; a region that is away gets it when it returns. A version that is submitted later is not
     * stopped.
     */
    default CompletableFuture<EngineAnswer> stopEverywhere(JobKey job, boolean purge) {
        return notSupported();
    }

    /** The stops of {@link #stopEverywhere} in this region that other regions have not confirmed yet. */
    default List<PendingStop> pendingStops() {
        return List.of();
    }

    /** Changes the count of one group, within the bounds of its scaling block; refused while a deployment is active. */
    CompletableFuture<EngineAnswer> scale(JobKey job, String group, int count);

    /** Submits the spec of an earlier version as a new version. */
    CompletableFuture<EngineAnswer> revert(JobKey job, long version);

    /**
     * Starts a child of a parameterized job; {@code meta} and {@code payload} must be what that job allows and
     * requires. The child is a job of its own with the groups of its parent, whose {@code meta} is overlaid by this
     * one. It is called {@code PARENT/dispatch-SECONDS-DIGITS}; the answer has the index of the log entry, not this
     * name, which the child's allocations have. Stopping the parent does not stop the child.
     *
     * @param payload at most 16 KiB; empty for none
     */
    CompletableFuture<EngineAnswer> dispatch(JobKey job, SortedMap<String, String> meta, byte[] payload);

    /** Like {@link #dispatch}, but the answer names the child. */
    default CompletableFuture<Launch> launch(JobKey parent, SortedMap<String, String> meta, byte[] payload) {
        return notSupported().thenApply(response -> new Launch(response, null));
    }

    /**
     * Promotes the canaries of the job's open deployment, which must be healthy; the old version is then replaced.
     * Refused, like {@link #pause}, {@link #resume} and {@link #fail}, if the job has no open deployment.
     *
     * @param groups only these groups; none = all
     */
    default CompletableFuture<EngineAnswer> promote(JobKey job, String... groups) {
        return notSupported();
    }

    /**
     * Pauses the job's open deployment: nothing is replaced but what is lost or failed, and its progress deadline does
     * not expire.
     */
    default CompletableFuture<EngineAnswer> pause(JobKey job) {
        return notSupported();
    }

    /** Resumes the job's open deployment after {@link #pause}; its progress deadline begins again. */
    default CompletableFuture<EngineAnswer> resume(JobKey job) {
        return notSupported();
    }

    /** Fails the job's open deployment; the job is reverted if its update policy says so. */
    default CompletableFuture<EngineAnswer> fail(JobKey job) {
        return notSupported();
    }

    /**
     * Sets the health of a running allocation by hand, for groups whose health is {@code MANUAL}. For other groups,
     * this health counts until the client reports again.
     */
    default CompletableFuture<EngineAnswer> setHealth(AllocationId allocation, Allocation.Health health) {
        return notSupported();
    }

    /**
     * Evaluates the job now; {@code forceReschedule} replaces every allocation that has failed, or that a drain has
     * stopped, and that has no replacement yet.
     */
    CompletableFuture<EngineAnswer> evaluate(JobKey job, boolean forceReschedule);

    /**
     * Sets whether the node takes new allocations. {@code DRAINING} begins a drain without a deadline, as
     * {@link #drain} does; the others end a drain.
     */
    CompletableFuture<EngineAnswer> setEligibility(String nodeId, NodeRow.Eligibility eligibility);

    /** Sets how this region schedules from now on. */
    CompletableFuture<EngineAnswer> configure(SchedulerConfig config);

    /** Sets when waiting jobs of this region hold the nodes that they need ({@code engine/docs/jobs/queue.md}). */
    default CompletableFuture<EngineAnswer> setReservation(ReservationConfig config) {
        return notSupported();
    }

    /**
     * Sets when the waiting jobs of one node pool hold nodes. Stores the pool if it is not stored yet. Refused for
     * {@code default} and {@code all}, which follow the region.
     *
     * @param config null = the pool follows the region again
     */
    default CompletableFuture<EngineAnswer> setReservation(String nodePool, @Nullable ReservationConfig config) {
        return notSupported();
    }

    /**
     * Sets how this region orders waiting jobs of equal priority ({@code engine/docs/jobs/queue.md#order}). Refused
     * below apply level 4.
     */
    default CompletableFuture<EngineAnswer> setQueuePolicy(QueuePolicy policy) {
        return notSupported();
    }

    /** The policy in the newest state; {@link QueuePolicy#NONE} if the region has none. */
    default QueuePolicy queuePolicy() {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * Sets the default and the highest time limit of batch work in the built-in node pools, and in pools without a
     * policy of their own ({@code engine/docs/jobs/jobs.md#default-and-highest-time-limits}). Stored jobs keep their
     * limits. Refused below apply level 5.
     */
    default CompletableFuture<EngineAnswer> setTimeLimits(TimeLimitPolicy policy) {
        return notSupported();
    }

    /**
     * Sets the default and the highest time limit for the jobs of one node pool. Stores the pool if it is not stored
     * yet. Refused for {@code default} and {@code all}, which follow the region.
     *
     * @param policy replaces both times of the region; null = the pool follows the region again
     */
    default CompletableFuture<EngineAnswer> setTimeLimits(String nodePool, @Nullable TimeLimitPolicy policy) {
        return notSupported();
    }

    /** The policy for the jobs of this pool in the newest state: its own policy, or else that of the region. */
    default TimeLimitPolicy timeLimits(String nodePool) {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * Sets the weight by which a namespace shares a full fleet with the others.
     *
     * @param weight 1 to 10,000; 0 = none, which counts as 1 while another namespace has a weight
     */
    default CompletableFuture<EngineAnswer> setWeight(String namespace, int weight) {
        return notSupported();
    }

    /**
     * Creates or changes a quota of this region ({@code engine/docs/operate/quotas.md}). A lower limit stops nothing
     * that runs.
     *
     * @param name 1 to 128 letters, digits, dashes or underscores
     */
    default CompletableFuture<EngineAnswer> putQuota(String name, QuotaLimit limit) {
        return notSupported();
    }

    /** Deletes a quota. Refused while a namespace has it. */
    default CompletableFuture<EngineAnswer> deleteQuota(String name) {
        return notSupported();
    }

    /**
     * Gives a namespace a quota, which it shares with all others that have it. Refused if the quota does not exist.
     *
     * @param quota null = none
     */
    default CompletableFuture<EngineAnswer> assignQuota(String namespace, @Nullable String quota) {
        return notSupported();
    }

    /** The quotas in the newest state with their use, ordered by name. */
    default List<QuotaStatus> quotas() {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * The jobs that wait for capacity in the newest state, in order, with their expected starts, and what they need
     * together. Reads all of them on the calling thread. Reserved nodes are known only on the server that leads.
     */
    default QueueStatus queue() {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /** Creates or changes a node pool; refused for {@code default} and {@code all}. */
    default CompletableFuture<EngineAnswer> putNodePool(NodePool pool) {
        return notSupported();
    }

    /** Removes a node pool; refused while a node is in it, or a job that names it is under way. */
    default CompletableFuture<EngineAnswer> deleteNodePool(String name) {
        return notSupported();
    }

    /**
     * Registers or changes a volume, and wakes the jobs that wait for it. The node of a host volume must also list it
     * in its equipment. The engine creates no storage, and an existing volume keeps its claims.
     */
    default CompletableFuture<EngineAnswer> putVolume(Volume volume) {
        return notSupported();
    }

    /** Removes a volume; refused while an allocation uses it. */
    default CompletableFuture<EngineAnswer> deleteVolume(String namespace, String id) {
        return notSupported();
    }

    /**
     * The numbers of this server's log, of the rows by status, and of the queue, ordered by name. Reads the whole state
     * on the calling thread.
     */
    default List<Gauge> metrics() {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * Reports the state of allocations on a node; allocations that are not named keep theirs. A deployment waits for
     * the health of each allocation that it placed, or updated in place to other checks, whose health is
     * {@code UNKNOWN} again. Without these reports, the deployment fails at its progress deadline. Refused as a whole
     * if an allocation is on another node.
     */
    CompletableFuture<EngineAnswer> report(String nodeId, List<AllocationReport> reports);

    /**
     * Where the job runs and what it waits for, as soon as every evaluation of the job that existed at the call is
     * finished, except those scheduled for later; after opening, as soon as the state is recovered. Completes
     * exceptionally with {@code CancellationException} if the engine closes first, if its queue is full, or if its log
     * makes no progress, as on a full disk.
     */
    CompletableFuture<Placements> settled(JobKey job);

    /**
     * Whether the job is converged in the newest state, is being planned, or what it waits for; empty if it does not
     * exist. Reads the rows of the job on the calling thread. A member that does not lead cannot tell whether a job
     * ahead has reserved a quota or a limit, and names what the job lacked when it was last planned.
     */
    default Optional<JobState> state(JobKey job) {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * The newest published state. It has everything that was committed before this engine was opened, and everything
     * that this engine has accepted; a later view is never older. A member that is or was cut off lags behind the
     * others, and passes through the states that it has missed.
     *
     * <p>After its opening, a member blocks here until it has caught up, as in all reads that return no future, except
     * {@link #metrics}. It gives up after 10 s without progress, and at once if it is new and knows no leader. The view
     * is then empty and not {@linkplain EngineView#isKnown() known}, like that of an invoked engine before its first
     * {@link #doWork()}. Before you act on the absence of something, use {@link #currentView()}.
     */
    EngineView view();

    /**
     * A view with everything that any member committed before this call; never an outdated or unknown one. Writes no
     * entry. Fails with {@code CancellationException} if no leader confirms the view within 10 s.
     */
    default CompletableFuture<EngineView> currentView() {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /** Calls {@link #watch(long, Consumer, Executor)} from index 0: the first change has the whole state. */
    default Subscription watch(Consumer<? super StateChange> listener, Executor executor) {
        return watch(0, listener, executor);
    }

    /**
     * Like {@link #watch(long, Consumer, Executor)}, on the executor of {@link EngineConfig.Builder#callbacks}; refused
     * with a message if no executor is set.
     */
    default Subscription watch(long sinceIndex, Consumer<? super StateChange> listener) {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * Calls {@code listener} with everything that changed after log entry {@code sinceIndex}, and from then on with
     * each further change. One call at a time; changes that happen during a call come together in the next. A program
     * that stores the index of {@link StateChange#view()} when it has handled a change can resume there after a
     * restart, of itself or of the engine.
     *
     * <p>A slow listener never delays the engine. What the listener throws is logged, and the next change comes all the
     * same.
     *
     * @param sinceIndex an index beyond the engine's own belongs to another state: then everything is reported
     * @param executor runs the listener; called on a thread that the engine starts for this purpose, and with
     *     {@link EngineThreads#INVOKED} on the thread that calls {@link #doWork()}. If it rejects a task, the task is
     *     offered again later
     */
    default Subscription watch(long sinceIndex, Consumer<? super StateChange> listener, Executor executor) {
        throw new UnsupportedOperationException(NOT_SUPPORTED);
    }

    /**
     * An allocation that ended and was removed from the state, as it was at its removal; empty if there was none, or if
     * it is no longer kept ({@link EngineConfig#history()}). Unlike all other methods this one may read the disk.
     */
    Optional<Allocation> findCollected(AllocationId id);

    /**
     * Starts a garbage collection that removes every ended row that nothing depends on, regardless of its age. False
     * means back-pressure, or that the engine has ended. The engine also collects by itself, as
     * {@link EngineConfig#retention()} sets.
     */
    boolean collect();

    /**
     * Runs one duty cycle, or as many as replay the log after a restart; returns the amount of work done, 0 after the
     * end. Only for {@link EngineThreads#INVOKED}, always from the same thread, otherwise refused with
     * {@code IllegalStateException}. An interrupt of that thread does no harm and is still set afterwards. The call
     * that meets a fault also ends the engine and calls {@link EngineConfig#onFault()}.
     */
    int doWork();

    /**
     * Calls {@link #doWork} until the engine has done all that it can without more time passing: requests are answered,
     * and their jobs are placed or wait.
     */
    default void runUntilIdle() {
        // An agent that reacts to the clock may pass work on without counting it.
        int idleCount = 0;
        while (idleCount < 2) {
            idleCount = doWork() == 0 ? idleCount + 1 : 0;
        }
    }

    /**
     * Ends every thread of the engine, completes every future and releases the directory. Idempotent; may be called
     * from any thread, even an interrupted one. Refused with {@code IllegalStateException} on a thread of the engine,
     * which cannot wait for its own end.
     */
    @Override
    void close();

    /**
     * Drains the node: it takes no new allocations, and its services are moved to other nodes, as many at a time as
     * their groups can spare. Batch work runs to its end. Whatever is left after {@code deadline} is stopped; batch
     * work then runs again only after {@link #retry} or {@link #resumePipeline}. The response comes when the drain has
     * begun; {@link NodeRow#drains()} shows when it has ended, and the node is ineligible from then on.
     *
     * @throws IllegalArgumentException if {@code deadline} is below 1 ms; see {@link DrainSpec#atOnce()} and
     *     {@link DrainSpec#withoutDeadline()}
     */
    default CompletableFuture<EngineAnswer> drain(String nodeId, Duration deadline) {
        return drain(nodeId, DrainSpec.within(deadline));
    }

    /** Drains the node as {@code spec} says; a drain that is under way goes on with the new options. */
    default CompletableFuture<EngineAnswer> drain(String nodeId, DrainSpec spec) {
        return CompletableFuture.completedFuture(
                new EngineAnswer.Refused("this engine cannot drain nodes", RefusalCode.NOT_SUPPORTED));
    }

    /**
     * Ends the drain of the node. Allocations that have left do not come back, and those that were told to leave still
     * do.
     *
     * @param eligible whether the node takes new allocations from now on
     */
    default CompletableFuture<EngineAnswer> cancelDrain(String nodeId, boolean eligible) {
        return setEligibility(nodeId, eligible ? NodeRow.Eligibility.ELIGIBLE : NodeRow.Eligibility.INELIGIBLE);
    }

    /**
     * The servers of the cluster: which of them leads, and how far each lags. Completes exceptionally with
     * {@code CancellationException} if no server leads for 10 s, or if this one closes first.
     */
    default CompletableFuture<List<ClusterMember>> members() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException(NOT_SUPPORTED));
    }

    /**
     * Adds a server to the cluster as a learner: it receives the state and does not vote. Open it before or afterwards,
     * with an empty directory, an id that was never used, and {@link Cluster#joining()}.
     */
    default CompletableFuture<EngineAnswer> addMember(Member member) {
        return notSupported();
    }

    /**
     * Makes a learner a voter. Waits up to 10 s until the learner has the whole log, and is then refused: try again.
     * Keep an odd number of voters, as four voters, for example, survive no more losses than three.
     */
    default CompletableFuture<EngineAnswer> promoteMember(int memberId) {
        return notSupported();
    }

    /** The other regions of the {@link Federation} by name, each with its voters, as this engine knows them. */
    default SortedMap<String, List<RegionMember>> otherRegions() {
        return Collections.emptySortedMap();
    }

    /**
     * Joins the federation of the region to which {@code server} belongs; either region is admitted again if it had
     * left. Both need a {@link Federation}. Only the address of the server counts, as its {@link Cluster} lists it.
     */
    default CompletableFuture<EngineAnswer> joinRegion(Member server) {
        return notSupported();
    }

    /** Removes another region from the whole federation, until {@link #joinRegion} admits it again. */
    default CompletableFuture<EngineAnswer> removeRegion(String name) {
        return notSupported();
    }

    /** Removes a server from the cluster, even one that is lost. Close it afterwards; its id is not used again. */
    default CompletableFuture<EngineAnswer> removeMember(int memberId) {
        return notSupported();
    }

    /** Transfers the leadership to a voter; 0 = the one with the most complete log. {@link #close()} does so, too. */
    default CompletableFuture<EngineAnswer> transferLeadership(int memberId) {
        return notSupported();
    }
}
