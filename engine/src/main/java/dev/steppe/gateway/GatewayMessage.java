package dev.steppe.gateway;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.command.Command;
import dev.steppe.command.EntryEffect;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutVerb;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A message between a client and a server.
 *
 * <p>This type grows: a later release may add messages, also to the nested sealed types, and constants to the nested
 * enums. A switch over any of these needs a {@code default}. A released message keeps its components.
 */
@Api
public sealed interface GatewayMessage {
    /** Chosen by the client, unique on its link; returned in the response. */
    long requestId();

    /** A client's request; each is answered once on the same link, or the link closes. */
    sealed interface Ask extends GatewayMessage {}

    /** A request that only a server of the same region may send; a client is refused. */
    sealed interface OfServer extends Ask {}

    /** A request that may have to be passed on to other regions, with the token of its sender. */
    sealed interface Federated extends Ask {}

    /** A request that carries another request, which is no envelope. */
    @Internal
    sealed interface Envelope extends Ask {
        /** The request that is carried. */
        Ask request();
    }

    private static void requireNoEnvelope(Ask request) {
        if (Required.value("Envelope.request", request) instanceof Envelope) {
            throw new IllegalArgumentException("a request may be relayed only once");
        }
    }

    /** A server's response. */
    sealed interface Answer extends GatewayMessage {}

    /**
     * Proposes a command. Answered {@link Accepted} when applied.
     *
     * <p>Refused unless the sender has the {@link dev.steppe.command.Role} of the command. Jobs are submitted with
     * {@link Submit}.
     */
    record Propose(long requestId, Command command) implements Ask {
        /** Refuses null. An earlier form of a command is replaced by the command that does the same today. */
        public Propose {
            Required.value("Propose.command", command);
            command = command instanceof Command.ReleasedForm released ? released.current() : command;
        }
    }

    /**
     * Submits a job; a job with a region block goes to the rollout watcher of this region.
     *
     * @param checkIndex see {@code Submission}; ignored for a job with a region block
     * @param source the encoded file of the job, stored in the job's entry if that has room for it; empty = none. Only
     *     for a region whose commands commit together: older servers cannot decode it
     */
    record Submit(long requestId, Job job, long checkIndex, long submitTimeMs, Opaque source) implements Federated {
        /** Refuses null. */
        public Submit {
            Required.value("Submit.job", job);
            Required.value("Submit.source", source);
        }

        /** A submission without a source. */
        public Submit(long requestId, Job job, long checkIndex, long submitTimeMs) {
            this(requestId, job, checkIndex, submitTimeMs, Opaque.NONE);
        }
    }

    /** An operator's action on the open rollout of a job in this region: UNBLOCK or FAIL; others are refused. */
    record Steer(long requestId, JobKey job, RolloutVerb verb) implements Ask {
        /** Refuses null. */
        public Steer {
            Required.value("Steer.job", job);
            Required.value("Steer.verb", verb);
        }
    }

    /**
     * Submits a job of several regions under conditions. To a server whose build announces no message version
     * ({@code Link.peerVersion()} is 0) send a {@link Submit} instead.
     *
     * @param checkIndexes the job must not have changed in these regions since the response that contained the index;
     *     other regions are not compared
     * @param isForced roll out although nothing would change
     * @param source as for {@link Submit}; stored by each region of the job
     */
    record SubmitRollout(
            long requestId,
            Job job,
            SortedMap<String, Long> checkIndexes,
            boolean isForced,
            long submitTimeMs,
            Opaque source)
            implements Federated {
        /** Takes an ordered copy. */
        public SubmitRollout {
            Required.value("SubmitRollout.job", job);
            checkIndexes = Required.map("SubmitRollout.checkIndexes", checkIndexes);
            Required.value("SubmitRollout.source", source);
        }

        /** A submission without a source. */
        public SubmitRollout(
                long requestId, Job job, SortedMap<String, Long> checkIndexes, boolean isForced, long submitTimeMs) {
            this(requestId, job, checkIndexes, isForced, submitTimeMs, Opaque.NONE);
        }
    }

    /** Submits a job of several regions with options. Only for a region at apply level 5 or above. */
    record SubmitRolloutWith(SubmitRollout submission, RolloutOptions options) implements Federated {
        /** Refuses null. */
        public SubmitRolloutWith {
            Required.value("SubmitRolloutWith.submission", submission);
            Required.value("SubmitRolloutWith.options", options);
        }

        @Override
        public long requestId() {
            return submission.requestId();
        }
    }

    /**
     * Queries the newest rollout of a job, or steers it in all of its regions; any of them answers {@link Rollout}.
     * What the verbs do is up to the rollout watcher.
     *
     * @param verb {@code status}, {@code hold}, {@code resume}, {@code release} or {@code abort}, or what else the
     *     watcher knows
     * @param arguments {@code region} names a single region; with {@code rollout}, the command is refused unless the
     *     newest rollout has this ID; {@code wait} names what a release ends, {@code approval} or {@code regions}
     */
    record CommandRollout(long requestId, JobKey job, String verb, SortedMap<String, String> arguments)
            implements Federated {
        /** Takes an ordered copy. */
        public CommandRollout {
            Required.value("CommandRollout.job", job);
            Required.value("CommandRollout.verb", verb);
            arguments = Required.map("CommandRollout.arguments", arguments);
        }
    }

    /**
     * Stops a job here, and records that every other region is to stop it. Answered {@link Accepted} when that is
     * committed. Only for a region at level 2.
     *
     * @param timeMs wall clock; a version that is submitted later is not stopped
     */
    record StopEverywhere(long requestId, Command.DeregisterJob stop, long timeMs) implements Federated {
        /** Refuses null. */
        public StopEverywhere {
            Required.value("StopEverywhere.stop", stop);
        }
    }

    /**
     * A request that a server sends for the holder of a token. The leader checks the token, and so does every other
     * region that the request reaches. Only for a region at level 2.
     *
     * @param tokenHash of the token's secret; empty for the anonymous token
     */
    record WithToken(String tokenHash, Federated request) implements Ask {
        /** Refuses null. */
        public WithToken {
            Required.value("WithToken.tokenHash", tokenHash);
            Required.value("WithToken.request", request);
        }

        /**
         * The request of a sender with {@code rights}; returns {@code request} unchanged if ACLs are off, or if it
         * stays in this region.
         */
        public static Ask of(Rights rights, Ask request) {
            AclToken token = rights.token();
            boolean isOfOneRegion =
                    request instanceof Submit submit && submit.job().multiregion() == null;
            return rights.status() != Rights.Status.DISABLED && !isOfOneRegion && request instanceof Federated federated
                    ? new WithToken(token == null ? "" : token.secretHash(), federated)
                    : request;
        }

        @Override
        public long requestId() {
            return request.requestId();
        }
    }

    /**
     * A heartbeat of these nodes. Answered {@link Refused} if some are not registered; the heartbeat of the others
     * counts all the same.
     */
    record Beat(long requestId, List<String> nodeIds) implements Ask {
        /** Takes an ordered copy. */
        public Beat {
            nodeIds = Required.list("Beat.nodeIds", nodeIds);
        }
    }

    /**
     * A heartbeat of these nodes, answered with the time within which the next one must follow. To a server whose build
     * announces no message version ({@code Link.peerVersion()} is 0) send a {@link Beat} instead.
     */
    record Renew(long requestId, List<String> nodeIds) implements Ask {
        /** Takes an ordered copy. */
        public Renew {
            nodeIds = Required.list("Renew.nodeIds", nodeIds);
        }
    }

    /**
     * Requests what should run on these nodes. Answered {@link Assigned} from the newest applied state of the leader.
     * Before the next request, a client reports what it has started and what has ended since the last one.
     */
    record Sync(long requestId, List<String> nodeIds) implements Ask {
        /** Takes an ordered copy. */
        public Sync {
            nodeIds = Required.list("Sync.nodeIds", nodeIds);
        }
    }

    /**
     * Requests what should run on one node, as soon as that differs from the client's last response. Answered
     * {@link Assigned}, or {@link AssignmentChanges} if the leader remembers that response; after 30 s also without a
     * change. A newer request for the same node ends an older one.
     *
     * @param sinceIndex index of the client's last response; 0 = answer at once, with everything
     */
    record Watch(long requestId, String nodeId, long sinceIndex) implements Ask {
        /** Refuses null. */
        public Watch {
            Required.value("Watch.nodeId", nodeId);
        }
    }

    /**
     * A watch that is answered {@link ChangesWithSpecs} if changes contain assignments. A server of an earlier release
     * receives only the watch.
     */
    @Internal
    record WatchWithSpecs(Watch watch) implements Ask {
        @Override
        public long requestId() {
            return watch.requestId();
        }
    }

    /** The response to {@link WatchWithSpecs}, for a {@link JobCache}. An assignment may lack its specification. */
    @Internal
    record ChangesWithSpecs(AssignmentChanges changes, List<AssignedSpec> specs) implements Answer {
        /** Takes an ordered copy. */
        public ChangesWithSpecs {
            specs = List.copyOf(specs);
        }

        @Override
        public long requestId() {
            return changes.requestId();
        }
    }

    /**
     * Requests the job that an allocation runs, in the version of its {@link Assignment}. Answered {@link Spec};
     * refused if the allocation was stopped or removed.
     */
    record ReadSpec(long requestId, AllocationId allocation) implements Ask {
        /** Refuses null. */
        public ReadSpec {
            Required.value("ReadSpec.allocation", allocation);
        }
    }

    /** Requests how a client is to stop an allocation. Answered {@link Shutdown}; servers of older builds refuse it. */
    record ReadShutdown(long requestId, AllocationId allocation) implements Ask {
        /** Refuses null. */
        public ReadShutdown {
            Required.value("ReadShutdown.allocation", allocation);
        }
    }

    /** Requests whose data an allocation takes over. Answered {@link Predecessors}; older servers refuse it. */
    record ReadPredecessors(long requestId, AllocationId allocation) implements Ask {
        /** Refuses null. */
        public ReadPredecessors {
            Required.value("ReadPredecessors.allocation", allocation);
        }
    }

    /** Requests which ended allocations a node must keep. Answered {@link Disks}; older servers refuse it. */
    record ReadDisks(long requestId, String nodeId, List<AllocationId> allocations) implements Ask {
        /** Takes an ordered copy. */
        public ReadDisks {
            Required.value("ReadDisks.nodeId", nodeId);
            allocations = Required.list("ReadDisks.allocations", allocations);
        }
    }

    /**
     * Requests the rights of a token, for the API of a client's agent. Answered {@link TokenRights}; older servers
     * refuse it.
     *
     * @param secretHash empty for a request without a token; a workload identity has no row, and is sent whole
     */
    @Internal
    record ReadRights(long requestId, String secretHash) implements Ask {
        @Override
        public String toString() {
            return "ReadRights[requestId=" + requestId + "]";
        }
    }

    /**
     * Requests a new token for the identity {@code name} of a task. Answered {@link SignedIdentity}; refused unless the
     * allocation is live and on the machine of the client, and by older servers.
     */
    @Internal
    record SignIdentity(long requestId, AllocationId allocation, String task, String name) implements Ask {}

    /** {@code expirationTimeMs} is by the wall clock of the server; 0 = never. */
    @Internal
    record SignedIdentity(long requestId, String jwt, long expirationTimeMs) implements Answer {
        @Override
        public String toString() {
            return "SignedIdentity[requestId=" + requestId + "]";
        }
    }

    /**
     * The encoded token or workload identity, empty if there is none, and the rows of the policies that apply.
     *
     * @param copiesTokens whether a missing token may be on its way from the authoritative region
     */
    @Internal
    record TokenRights(long requestId, boolean hasAcls, boolean copiesTokens, Opaque token, List<Opaque> policies)
            implements Answer {
        /** Takes an ordered copy. */
        public TokenRights {
            policies = List.copyOf(policies);
        }
    }

    /**
     * Requests the variables that the tasks of an allocation may read. Answered {@link Variables}; refused unless the
     * allocation is on the machine of the client.
     *
     * @param paths of further variables in the job's namespace; servers of older builds refuse a request with any
     */
    record ReadVariables(long requestId, AllocationId allocation, List<String> paths) implements Ask {
        /** Refuses null. */
        public ReadVariables {
            Required.value("ReadVariables.allocation", allocation);
            paths = Required.list("ReadVariables.paths", paths);
        }

        /** A request for the variables of the job, the group and its tasks. */
        public ReadVariables(long requestId, AllocationId allocation) {
            this(requestId, allocation, List.of());
        }
    }

    /**
     * Requests the variable at {@code path} for a template of one task. Answered {@link Variables}, or refused with
     * {@code PERMISSION_DENIED}. A server of an earlier release receives a {@link ReadVariables} instead.
     */
    @Internal
    record ReadTaskVariable(long requestId, AllocationId allocation, String task, String path) implements Ask {
        /** The request without its task. */
        public ReadVariables ofGroup() {
            return new ReadVariables(requestId, allocation, List.of(path));
        }
    }

    /**
     * Requests the allocations whose readable variables have changed since their client's last response, as soon as
     * there are any. Answered {@link ChangedVariables}; after 30 s also without a change. A newer request for the same
     * node ends an older one.
     *
     * @param known the allocations on the node that the client wants to know about
     */
    record WatchVariables(long requestId, String nodeId, List<VariablesMark> known) implements Ask {
        /** Takes an ordered copy. */
        public WatchVariables {
            Required.value("WatchVariables.nodeId", nodeId);
            known = Required.list("WatchVariables.known", known);
        }
    }

    /**
     * Requests where the servers of the region accept requests. Every server answers {@link Servers}, also one that
     * does not lead. A build that announces no message version does not know this request.
     */
    record FindServers(long requestId) implements Ask {}

    /**
     * Requests the listings that differ from those that the client knows, as soon as there are any. Answered
     * {@link ChangedServices}; after 20 s also without a change. A newer request for the same node ends an older one.
     */
    @Internal
    record WatchServices(long requestId, String nodeId, List<ServiceListing> known) implements Ask {
        /** Takes an ordered copy. */
        public WatchServices {
            known = List.copyOf(known);
        }
    }

    /** The response to {@link WatchServices}; a long one leaves listings to the next request. */
    @Internal
    record ChangedServices(long requestId, List<ServiceListing> changed) implements Answer {
        /** Takes an ordered copy. */
        public ChangedServices {
            changed = List.copyOf(changed);
        }
    }

    /** Requests where the servers of the region have the HTTP API. Older servers refuse it. */
    @Internal
    record FindApiAddresses(long requestId) implements Ask {}

    /** The response to {@link FindApiAddresses}, each {@code host:port}. */
    @Internal
    record ApiAddresses(long requestId, List<String> addresses) implements Answer {
        /** Takes an ordered copy. */
        public ApiAddresses {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * A linearizable read. Answered {@link Accepted} with an index: a view that contains it has everything that was
     * committed before this request.
     */
    record Read(long requestId) implements OfServer {}

    /** Starts a garbage collection of every ended row that nothing depends on, regardless of its age. */
    record Collect(long requestId) implements OfServer {}

    /**
     * Deletes these evaluations, or none of them; open ones are cancelled first. Refused while evaluations are planned
     * ({@code SchedulerConfig.pausesPlanning()}), and for an evaluation that placed allocations which still exist.
     */
    record DeleteEvaluations(long requestId, List<Long> evaluations) implements OfServer {
        /** Takes an ordered copy. */
        public DeleteEvaluations {
            evaluations = Required.list("DeleteEvaluations.evaluations", evaluations);
        }
    }

    /** Requests the members of the region's Raft group. Answered {@link Members}. */
    record DescribeMembers(long requestId) implements OfServer {}

    /**
     * Changes the region's Raft group, one server at a time. The leader tries again for some seconds while another
     * change is in progress or a learner has not caught up.
     *
     * @param memberId the server that is added, promoted, demoted, removed or that is to lead
     * @param host where the other members reach a server that is added; empty for other changes
     * @param port its Raft port; 0 for other changes
     */
    record ChangeMembers(long requestId, MemberChange change, int memberId, String host, int port) implements OfServer {
        /** Refuses null. */
        public ChangeMembers {
            Required.value("ChangeMembers.change", change);
            Required.value("ChangeMembers.host", host);
        }

        /** A change that needs no address: any that adds no server. */
        public ChangeMembers(long requestId, MemberChange change, int memberId) {
            this(requestId, change, memberId, "", 0);
        }
    }

    /**
     * The request of a client, which a follower passes on. The leader authorizes it as if the client had sent it.
     * Answered {@link RelayedResponse}, or directly if the leader has not taken it.
     *
     * @param clientId the number in the certificate of the client; 0 where there are no certificates
     * @param ownsJobs whether the client may also submit, change and stop jobs
     */
    @Internal
    record Relayed(long requestId, long clientId, boolean ownsJobs, Ask request) implements OfServer, Envelope {
        /** Refuses null, and an envelope. */
        public Relayed {
            requireNoEnvelope(request);
        }
    }

    /**
     * The request of a client that cannot reach the leader: a voting follower relays it instead of naming the leader.
     */
    @Internal
    record ViaFollower(Ask request) implements Envelope {
        /** Refuses null, and an envelope. */
        public ViaFollower {
            requireNoEnvelope(request);
        }

        @Override
        public long requestId() {
            return request.requestId();
        }
    }

    /**
     * A write that is answered {@link Applied} instead of {@link Accepted} if its command has an outcome of its own. A
     * leader of an older build receives only the write.
     */
    @Internal
    record WithEffect(Ask request) implements OfServer, Envelope {
        /** Refuses null, and an envelope. */
        public WithEffect {
            requireNoEnvelope(request);
        }

        @Override
        public long requestId() {
            return request.requestId();
        }
    }

    /** The response to {@link WithEffect}. */
    @Internal
    record Applied(Accepted accepted, EntryEffect effect) implements Answer {
        @Override
        public long requestId() {
            return accepted.requestId();
        }
    }

    /** The response for the client whose request was {@link Relayed}. */
    @Internal
    record RelayedResponse(long requestId, Answer response) implements Answer {
        /** Refuses null, and a response that was relayed before. */
        public RelayedResponse {
            if (Required.value("RelayedResponse.response", response) instanceof RelayedResponse) {
                throw new IllegalArgumentException("a response may be relayed only once");
            }
        }
    }

    /**
     * The response of a non-voting server to {@link FindServers}. Its client sends all requests there, and dials the
     * {@code voters} only while it cannot, or while the proxy reaches no leader.
     */
    @Internal
    record Proxy(long requestId, ServerPlace proxy, List<ServerPlace> voters, boolean reachesLeader) implements Answer {
        /** Takes an ordered copy. */
        public Proxy {
            Required.value("Proxy.proxy", proxy);
            voters = List.copyOf(voters);
        }
    }

    /** Kinds of changes of a Raft group. The names are part of the format. */
    enum MemberChange {
        /** Adds a learner: it receives the log and does not vote. */
        ADD,
        /** Makes a learner a voter. */
        PROMOTE,
        /** Makes a voter a learner. */
        DEMOTE,
        /** Removes a server. */
        REMOVE,
        /** Transfers the leadership to a voter; member 0 = the one with the most complete log. */
        LEAD,
        /** Adds a learner that is never promoted, nor removed for its silence; a voter with that id is demoted. */
        ADD_NON_VOTING
    }

    /**
     * The request was carried out.
     *
     * @param index index of the log entry; 0 if none was written
     * @param version the job's version; -1 if the request concerns no job
     */
    record Accepted(long requestId, long index, long version) implements Answer {}

    /**
     * The heartbeats count.
     *
     * @param ttlMs the next heartbeat must follow within this time; 0 = none is needed
     * @param unregisteredIds the requested nodes that are not registered, and whose heartbeats do not count
     */
    record Renewed(long requestId, long ttlMs, List<String> unregisteredIds) implements Answer {
        /** Takes an ordered copy. */
        public Renewed {
            unregisteredIds = List.copyOf(unregisteredIds);
        }
    }

    /** Nothing changed. */
    record Refused(long requestId, Refusal refusal) implements Answer {
        /** A refusal of which only the message is known. */
        public Refused(long requestId, String message) {
            this(requestId, Refusal.ofMessage(message));
        }

        /** The message of the refusal. */
        public String sentence() {
            return refusal.message();
        }

        /** Compares messages, so that it does not matter which constructor was used. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Refused that
                    && requestId == that.requestId
                    && sentence().equals(that.sentence());
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(requestId) + sentence().hashCode();
        }

        @Override
        public String toString() {
            return "Refused[requestId=" + requestId + ", sentence=" + sentence() + "]";
        }
    }

    /**
     * Nothing changed, because the condition of a write of key-values did not hold.
     *
     * @param index index of the log entry
     * @param key the first key whose condition did not hold
     * @param modifyIndex of its current value; 0 if it does not exist
     */
    record ConditionFailed(long requestId, long index, String key, long modifyIndex) implements Answer {
        /** A message for people. */
        public String sentence() {
            return modifyIndex == 0
                    ? "key " + key + " does not exist; nothing was changed"
                    : "key " + key + " was changed by entry " + modifyIndex
                            + "; nothing was changed now, read it again";
        }
    }

    /**
     * A rollout, after a command.
     *
     * @param problem what the command could not do; empty if it did everything
     */
    record Rollout(long requestId, String problem, RolloutReport report) implements Answer {}

    /** Back-pressure: the request was not taken; try again later. */
    record Busy(long requestId) implements Answer {}

    /** This server does not lead; {@code leaderId} is -1 if no leader is known. The request was not taken. */
    record NotLeader(long requestId, int leaderId) implements Answer {}

    /** The outcome is not known: the request may or may not have been carried out. */
    record Unknown(long requestId, String sentence) implements Answer {}

    /**
     * The live allocations on the requested nodes; a client stops what it runs and does not find here. An allocation
     * that takes over a port, core, device or volume is missing until the client has reported the end of their previous
     * holder.
     *
     * @param index index of the last log entry that the response contains
     */
    record Assigned(long requestId, long index, List<Assignment> assignments) implements Answer {
        /** Takes an ordered copy. */
        public Assigned {
            assignments = List.copyOf(assignments);
        }
    }

    /**
     * What has changed on a node since an earlier response to its client. The client stops the allocations that have
     * ended, if it still runs them.
     *
     * @param index index of the last log entry that the response contains
     * @param sinceIndex index of that earlier response; a client whose last response had another index requests
     *     everything again
     * @param assignments new assignments, and assignments whose version has changed
     */
    record AssignmentChanges(
            long requestId, long index, long sinceIndex, List<Assignment> assignments, List<AllocationId> endedIds)
            implements Answer {
        /** Takes ordered copies. */
        public AssignmentChanges {
            assignments = List.copyOf(assignments);
            endedIds = List.copyOf(endedIds);
        }
    }

    /**
     * What an allocation runs.
     *
     * @param deploymentId the deployment that waits for the allocation's health; 0 = none
     * @param job as it was submitted, with defaults filled in
     * @param isCanary whether the allocation awaits promotion; always false between builds of which one is older
     */
    record Spec(long requestId, long jobVersion, long deploymentId, Job job, boolean isCanary) implements Answer {
        /** Refuses null. */
        public Spec {
            Required.value("Spec.job", job);
        }

        /** The specification of an allocation that is no canary. */
        public Spec(long requestId, long jobVersion, long deploymentId, Job job) {
            this(requestId, jobVersion, deploymentId, job, false);
        }
    }

    /** How an allocation is stopped: without the shutdown delays of its job if an operator requested that. */
    record Shutdown(long requestId, boolean skipsDelay) implements Answer {}

    /** The allocations that may have the data of a new one, the nearest first. */
    @Internal
    record Predecessors(long requestId, List<Predecessor> predecessors) implements Answer {
        /** Takes an ordered copy. */
        public Predecessors {
            predecessors = List.copyOf(predecessors);
        }
    }

    /** {@code forcedIndex}: where the latest {@link Collect} of this leader has ended; 0 = there was none. */
    @Internal
    record Disks(long requestId, List<AllocationId> collectedIds, List<AwaitedDisk> awaited, long forcedIndex)
            implements Answer {
        /** Takes ordered copies. */
        public Disks {
            collectedIds = List.copyOf(collectedIds);
            awaited = List.copyOf(awaited);
        }
    }

    /** The requested variables that exist. */
    record Variables(long requestId, List<Variable> variables) implements Answer {
        /** Takes an ordered copy. */
        public Variables {
            variables = List.copyOf(variables);
        }
    }

    /** The allocations with other variables than the client knows. */
    record ChangedVariables(long requestId, List<VariablesMark> changed) implements Answer {
        /** Takes an ordered copy without paths. */
        public ChangedVariables {
            changed = changed.stream()
                    .map(known -> new VariablesMark(known.allocation(), known.mark()))
                    .toList();
        }
    }

    /**
     * Stands for the variables that an allocation may read, as they are at some moment.
     *
     * @param mark changes whenever the variables change; 0 = the client knows none
     * @param paths as in {@link ReadVariables}; empty in a response
     */
    record VariablesMark(AllocationId allocation, long mark, List<String> paths) {
        /** Refuses null. */
        public VariablesMark {
            Required.value("VariablesMark.allocation", allocation);
            paths = Required.list("VariablesMark.paths", paths);
        }

        /** A mark for the variables of the job, the group and its tasks. */
        public VariablesMark(AllocationId allocation, long mark) {
            this(allocation, mark, List.of());
        }
    }

    /**
     * The servers of the region.
     *
     * @param leaderId the one that leads; -1 if that is not known
     */
    record Servers(long requestId, int leaderId, List<ServerPlace> servers) implements Answer {
        /** Takes an ordered copy. */
        public Servers {
            servers = List.copyOf(servers);
        }
    }

    /**
     * A decrypted variable.
     *
     * @param items a JSON object of texts
     */
    record Variable(String path, Opaque items) {
        /** Refuses null. */
        public Variable {
            Required.value("Variable.path", path);
            Required.value("Variable.items", items);
        }
    }

    /**
     * Where a server accepts requests.
     *
     * @param addresses {@code host:port} each; more than one if the server may have moved
     */
    record ServerPlace(int memberId, List<String> addresses) {
        /** Takes an ordered copy. */
        public ServerPlace {
            addresses = List.copyOf(addresses);
        }
    }

    /** The members of the region's Raft group, ascending by id. */
    record Members(long requestId, List<MemberState> members) implements Answer {
        /** Takes an ordered copy. */
        public Members {
            members = List.copyOf(members);
        }
    }

    /**
     * One server of the region, as the leader sees it.
     *
     * @param address where the others reach it for Raft, {@code host:port}
     * @param isVoter false for a learner
     * @param missingCount entries of the log that the leader does not know to be on the server's disk
     * @param silentMs time since its last message; 0 for the leader, -1 if the leader has heard nothing from it
     */
    record MemberState(
            int memberId, String address, boolean isVoter, boolean isLeader, long missingCount, long silentMs) {
        /** Refuses null. */
        public MemberState {
            Required.value("MemberState.address", address);
        }
    }

    /**
     * Requests what the servers know of the allocations of a node; answered {@link AllocationStates}. A client compares
     * this with what it runs and has reported: servers that were restored from a backup have lost some of both.
     */
    record ReadAllocationStates(long requestId, String nodeId) implements Ask {
        /** Refuses null. */
        public ReadAllocationStates {
            Required.value("ReadAllocationStates.nodeId", nodeId);
        }
    }

    /**
     * The response to {@link ReadAllocationStates}.
     *
     * @param stoppedIds allocations that were stopped, and whose end the node has yet to report
     * @param isRegionNew whether the region has never had a job, so that a snapshot may still be restored into it
     */
    record AllocationStates(
            long requestId, List<AllocationState> states, List<AllocationId> stoppedIds, boolean isRegionNew)
            implements Answer {
        /** Takes ordered copies. */
        public AllocationStates {
            states = List.copyOf(states);
            stoppedIds = List.copyOf(stoppedIds);
        }
    }

    /**
     * One live allocation, as the servers know it.
     *
     * @param specHash of the job version that it should run; 0 if that does not exist any more
     * @param taskStatesHash {@code hashCode()} of its stored task states; 0 if there are none
     */
    record AllocationState(
            AllocationId id,
            Allocation.ClientStatus client,
            Allocation.Health health,
            long deploymentId,
            long specHash,
            int taskStatesHash) {}

    /**
     * One allocation to run.
     *
     * @param specVersion the version whose spec it runs (a revert runs an earlier one)
     * @param minHealthyTimeMs how long it must run to count as healthy
     * @param healthyDeadlineMs after this long without health it counts as unhealthy
     * @param held ports, cores and devices reserved for it on the node
     */
    record Assignment(
            AllocationId id,
            String nodeId,
            Allocation.Slot slot,
            long jobVersion,
            long specVersion,
            long minHealthyTimeMs,
            long healthyDeadlineMs,
            Held held) {}
}
