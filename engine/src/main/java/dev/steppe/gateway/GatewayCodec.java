package dev.steppe.gateway;

import dev.steppe.base.Invariant;
import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.JobCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.RolloutCodecs;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.AllocationStates;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.Beat;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.ChangedVariables;
import dev.steppe.gateway.GatewayMessage.Collect;
import dev.steppe.gateway.GatewayMessage.CommandRollout;
import dev.steppe.gateway.GatewayMessage.ConditionFailed;
import dev.steppe.gateway.GatewayMessage.DeleteEvaluations;
import dev.steppe.gateway.GatewayMessage.DescribeMembers;
import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.OfServer;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Read;
import dev.steppe.gateway.GatewayMessage.ReadAllocationStates;
import dev.steppe.gateway.GatewayMessage.ReadShutdown;
import dev.steppe.gateway.GatewayMessage.ReadSpec;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Renew;
import dev.steppe.gateway.GatewayMessage.Renewed;
import dev.steppe.gateway.GatewayMessage.Rollout;
import dev.steppe.gateway.GatewayMessage.Servers;
import dev.steppe.gateway.GatewayMessage.Shutdown;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.gateway.GatewayMessage.Steer;
import dev.steppe.gateway.GatewayMessage.Submit;
import dev.steppe.gateway.GatewayMessage.SubmitRollout;
import dev.steppe.gateway.GatewayMessage.Sync;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutVerb;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The binary form of {@link GatewayMessage}: a version, a kind, the request id, then the fields in the order of the
 * record. Commands and jobs are encoded as in the log. Owned by one thread.
 */
public final class GatewayCodec {
    private static final int VERSION = 1;
    private static final int REQUEST_ID_OFFSET = 2;
    private static final int PROPOSE = 1;
    private static final int SUBMIT = 2;
    private static final int STEER = 3;
    private static final int BEAT = 4;
    private static final int SYNC = 5;
    private static final int RENEW = 6;
    private static final int SUBMIT_ROLLOUT = 45;
    private static final int COMMAND_ROLLOUT = 46;
    private static final int SUBMIT_WITH_SOURCE = 55;
    private static final int SUBMIT_ROLLOUT_WITH_SOURCE = 56;
    private static final int SUBMIT_ROLLOUT_WITH_OPTIONS = 82;
    private static final int STOP_EVERYWHERE = 80;
    private static final int WITH_TOKEN = 81;
    private static final int ACCEPTED = 11;
    private static final int REFUSED = 12;
    private static final int BUSY = 13;
    private static final int NOT_LEADER = 14;
    private static final int UNKNOWN = 15;
    private static final int ASSIGNED = 16;
    private static final int RENEWED = 17;
    private static final int MEMBERS = 18;
    private static final int SPEC = 19;
    private static final int CONDITION_FAILED = 20;
    static final int VARIABLES = 21;
    private static final int SERVERS = 22;
    private static final int ASSIGNMENT_CHANGES = 23;
    static final int CHANGED_VARIABLES = 24;
    private static final int SHUTDOWN = 26;
    private static final int ROLLOUT = 27;
    private static final int ALLOCATION_STATES = 29;
    private static final int REFUSED_WITH_CODE = 28;
    static final int PREDECESSORS = 30;
    static final int DISKS = 31;
    /** The first kind in the second range of requests. The first range ends below {@link #ACCEPTED}. */
    private static final int READ = 32;

    private static final int COLLECT = 33;
    private static final int DESCRIBE_MEMBERS = 34;
    private static final int CHANGE_MEMBERS = 35;
    private static final int WATCH = 36;
    private static final int READ_SPEC = 37;
    static final int READ_VARIABLES = 38;
    private static final int DELETE_EVALUATIONS = 39;
    private static final int FIND_SERVERS = 40;
    static final int WATCH_VARIABLES = 41;
    private static final int READ_SHUTDOWN = 44;
    private static final int READ_ALLOCATION_STATES = 49;
    static final int READ_PREDECESSORS = 60;
    static final int READ_DISKS = 61;
    static final int READ_VARIABLES_WITH_PATHS = 70;
    static final int WATCH_VARIABLES_WITH_PATHS = 71;
    static final int FIND_API_ADDRESSES = 110;
    private static final int WATCH_WITH_SPECS = 150;
    private static final int WITH_EFFECT = 197;
    private static final int VIA_FOLLOWER = 198;
    private static final int RELAYED = 199;

    /** The first kind in the second range of responses. The first range ends below {@link #READ}. */
    private static final int RELAYED_RESPONSE = 200;

    private static final int PROXY = 201;
    private static final int APPLIED = 205;
    static final int API_ADDRESSES = 210;
    private static final int CANARY_SPEC = 240;
    private static final int CHANGES_WITH_SPECS = 245;

    private final CommandCodec commands = new CommandCodec();
    private final JobCodec jobs = new JobCodec();
    private final EncodedJobs sentJobs = new EncodedJobs(jobs);
    private final WireWriter writer = new WireWriter(new ExpandableArrayBuffer(8));
    private final WireReader reader = new WireReader(new ExpandableArrayBuffer(8));
    /** Whether the message being decoded is relayed. Nesting without a limit would overflow the stack. */
    private boolean isRelayed;

    /**
     * Writes {@code message} at {@code offset}; returns the number of bytes. {@code buffer} must be large enough or
     * expand.
     */
    public int encode(GatewayMessage message, MutableDirectBuffer buffer, int offset) {
        return encode(message, ApplyRule.NEWEST_LEVEL, buffer, offset);
    }

    /**
     * Writes {@code message} in the form for a peer that has announced {@code peerLevel}; returns the number of bytes.
     */
    public int encode(GatewayMessage message, int peerLevel, MutableDirectBuffer buffer, int offset) {
        writer.forLevel(peerLevel).begin(buffer, offset).u8(VERSION);
        if (message instanceof Ask request) {
            encodeRequest(request, buffer);
        } else if (message instanceof Answer response) {
            encodeResponse(OlderPeers.readable(response, peerLevel), buffer);
        }
        return writer.offset() - offset;
    }

    private void putCommand(Command command, MutableDirectBuffer buffer) {
        writer.nested(commands.encode(command, writer.level(), buffer, writer.offset() + Integer.BYTES));
    }

    private void putJob(Job job, MutableDirectBuffer buffer) {
        writer.nested(jobs.encode(job, writer.level(), buffer, writer.offset() + Integer.BYTES));
    }

    private void putRolloutWith(GatewayMessage.SubmitRolloutWith submit, MutableDirectBuffer buffer) {
        writer.u8(SUBMIT_ROLLOUT_WITH_OPTIONS).i64(submit.requestId());
        RolloutCodecs.OPTIONS.put(submit.options(), writer);
        writer.flag(submit.submission().source().lengthBytes() > 0);
        putRollout(submit.submission(), buffer);
    }

    private void putRollout(SubmitRollout submit, MutableDirectBuffer buffer) {
        writer.i64(submit.submitTimeMs()).flag(submit.isForced());
        RolloutCodecs.CHECK_INDEXES.put(submit.checkIndexes(), writer);
        putJob(submit.job(), buffer);
        putSource(submit.source());
    }

    private void encodeRefusal(long requestId, Refusal refusal) {
        if (refusal.code() == RefusalCode.UNSPECIFIED) {
            writer.u8(REFUSED).i64(requestId).text(refusal.message());
        } else {
            writer.u8(REFUSED_WITH_CODE).i64(requestId).word(refusal.code());
            BasicCodecs.TEXT_MAP.put(refusal.arguments(), writer);
        }
    }

    private Refusal decodeRefusal() throws MalformedBytes {
        RefusalCode code = reader.word(RefusalCode.class);
        if (code == RefusalCode.UNSPECIFIED) {
            throw new MalformedBytes("a refusal is encoded in the form with a code, but has none");
        }
        return new Refusal(code, BasicCodecs.TEXT_MAP.take(reader));
    }

    /** Writes a message whose subject has a codec of its own; false if it has none. */
    private boolean putBySubject(GatewayMessage message) {
        return DiskCodecs.put(message, writer)
                || RightsCodecs.put(message, writer)
                || ServerCodecs.put(message, writer)
                || ServiceCodecs.put(message, writer)
                || VariableCodecs.put(message, writer);
    }

    private void encodeRequest(Ask request, MutableDirectBuffer buffer) {
        if (request instanceof Propose propose) {
            writer.u8(PROPOSE).i64(propose.requestId());
            putCommand(propose.command(), buffer);
        } else if (request instanceof Submit submit) {
            writer.u8(submit.source().lengthBytes() == 0 ? SUBMIT : SUBMIT_WITH_SOURCE)
                    .i64(submit.requestId())
                    .i64(submit.checkIndex())
                    .i64(submit.submitTimeMs());
            putJob(submit.job(), buffer);
            putSource(submit.source());
        } else if (request instanceof SubmitRollout submit) {
            boolean hasSource = submit.source().lengthBytes() > 0;
            writer.u8(hasSource ? SUBMIT_ROLLOUT_WITH_SOURCE : SUBMIT_ROLLOUT).i64(submit.requestId());
            putRollout(submit, buffer);
        } else if (request instanceof GatewayMessage.SubmitRolloutWith submit) {
            putRolloutWith(submit, buffer);
        } else if (request instanceof CommandRollout command) {
            writer.u8(COMMAND_ROLLOUT).i64(command.requestId());
            writer.text(command.job().namespace()).text(command.job().id()).text(command.verb());
            RolloutCodecs.ARGUMENTS.put(command.arguments(), writer);
        } else if (request instanceof GatewayMessage.StopEverywhere stop) {
            writer.u8(STOP_EVERYWHERE).i64(stop.requestId()).i64(stop.timeMs());
            putCommand(stop.stop(), buffer);
        } else if (request instanceof GatewayMessage.WithToken withToken) {
            writer.u8(WITH_TOKEN).i64(withToken.requestId()).text(withToken.tokenHash());
            encodeRequest(withToken.request(), buffer);
        } else if (request instanceof Steer steer) {
            writer.u8(STEER).i64(steer.requestId());
            writer.text(steer.job().namespace()).text(steer.job().id()).word(steer.verb());
        } else if (request instanceof Beat beat) {
            writer.u8(BEAT).i64(beat.requestId()).texts(beat.nodeIds());
        } else if (request instanceof Sync sync) {
            writer.u8(SYNC).i64(sync.requestId()).texts(sync.nodeIds());
        } else if (request instanceof Renew renew) {
            writer.u8(RENEW).i64(renew.requestId()).texts(renew.nodeIds());
        } else if (request instanceof Watch watch) {
            encodeWatch(WATCH, watch);
        } else if (request instanceof GatewayMessage.WatchWithSpecs withSpecs) {
            encodeWatch(WATCH_WITH_SPECS, withSpecs.watch());
        } else if (request instanceof ReadSpec read) {
            AllocationId id = read.allocation();
            writer.u8(READ_SPEC).i64(read.requestId()).i64(id.term()).i64(id.sequence());
        } else if (request instanceof ReadShutdown read) {
            AllocationId id = read.allocation();
            writer.u8(READ_SHUTDOWN).i64(read.requestId()).i64(id.term()).i64(id.sequence());
        } else if (request instanceof ReadAllocationStates read) {
            writer.u8(READ_ALLOCATION_STATES).i64(read.requestId()).text(read.nodeId());
        } else if (request instanceof FindServers find) {
            writer.u8(FIND_SERVERS).i64(find.requestId());
        } else if (request instanceof GatewayMessage.Envelope envelope) {
            encodeEnvelope(envelope, buffer);
        } else if (request instanceof OfServer ofServer) {
            encodeRequestOfServer(ofServer);
        } else if (!putBySubject(request)) {
            throw Invariant.broken("a request type has no codec", request.toString());
        }
    }

    private void encodeWatch(int kind, Watch watch) {
        writer.u8(kind).i64(watch.requestId()).text(watch.nodeId()).i64(watch.sinceIndex());
    }

    private void encodeEnvelope(GatewayMessage.Envelope envelope, MutableDirectBuffer buffer) {
        if (envelope instanceof GatewayMessage.Relayed relayed) {
            writer.u8(RELAYED).i64(relayed.requestId()).i64(relayed.clientId()).flag(relayed.ownsJobs());
        } else {
            writer.u8(envelope instanceof GatewayMessage.WithEffect ? WITH_EFFECT : VIA_FOLLOWER)
                    .i64(envelope.requestId());
        }
        encodeRequest(envelope.request(), buffer);
    }

    private void encodeRequestOfServer(OfServer request) {
        switch (request) {
            case Read read -> writer.u8(READ).i64(read.requestId());
            case Collect collect -> writer.u8(COLLECT).i64(collect.requestId());
            case DeleteEvaluations delete -> {
                writer.u8(DELETE_EVALUATIONS).i64(delete.requestId());
                writer.var(delete.evaluations().size());
                delete.evaluations().forEach(writer::i64);
            }
            case DescribeMembers describe -> writer.u8(DESCRIBE_MEMBERS).i64(describe.requestId());
            case ChangeMembers change -> {
                writer.u8(CHANGE_MEMBERS).i64(change.requestId()).word(change.change());
                writer.i32(change.memberId()).text(change.host()).i32(change.port());
            }
            case null, default -> throw Invariant.broken("a request type has no codec", request.toString());
        }
    }

    private void encodeAccepted(int type, Accepted accepted) {
        writer.u8(type).i64(accepted.requestId()).i64(accepted.index()).i64(accepted.version());
    }

    private void encodeResponse(Answer response, MutableDirectBuffer buffer) {
        if (response instanceof Accepted accepted) {
            encodeAccepted(ACCEPTED, accepted);
        } else if (response instanceof GatewayMessage.Applied applied) {
            encodeAccepted(APPLIED, applied.accepted());
            EffectCodec.EFFECT.put(applied.effect(), writer);
        } else if (response instanceof Refused refused) {
            encodeRefusal(refused.requestId(), refused.refusal());
        } else if (response instanceof Busy busy) {
            writer.u8(BUSY).i64(busy.requestId());
        } else if (response instanceof NotLeader notLeader) {
            writer.u8(NOT_LEADER).i64(notLeader.requestId()).i32(notLeader.leaderId());
        } else if (response instanceof Unknown unknown) {
            writer.u8(UNKNOWN).i64(unknown.requestId()).text(unknown.sentence());
        } else if (response instanceof Assigned assigned) {
            writer.u8(ASSIGNED).i64(assigned.requestId()).i64(assigned.index());
            writer.var(assigned.assignments().size());
            assigned.assignments().forEach(assignment -> AssignmentCodecs.put(assignment, writer));
        } else if (response instanceof AssignmentChanges changes) {
            AssignmentCodecs.putChanges(changes, writer.u8(ASSIGNMENT_CHANGES).i64(changes.requestId()));
        } else if (response instanceof GatewayMessage.ChangesWithSpecs withSpecs) {
            writer.u8(CHANGES_WITH_SPECS).i64(withSpecs.requestId());
            AssignmentCodecs.putChanges(withSpecs.changes(), writer);
            putSpecs(withSpecs.specs(), buffer);
        } else if (response instanceof Renewed renewed) {
            writer.u8(RENEWED).i64(renewed.requestId()).i64(renewed.ttlMs()).texts(renewed.unregisteredIds());
        } else if (response instanceof Spec spec) {
            writer.u8(spec.isCanary() ? CANARY_SPEC : SPEC).i64(spec.requestId());
            writer.i64(spec.jobVersion()).i64(spec.deploymentId());
            putJob(spec.job(), buffer);
        } else if (response instanceof ConditionFailed failed) {
            writer.u8(CONDITION_FAILED).i64(failed.requestId());
            writer.i64(failed.index()).text(failed.key()).i64(failed.modifyIndex());
        } else if (response instanceof Shutdown shutdown) {
            writer.u8(SHUTDOWN).i64(shutdown.requestId()).flag(shutdown.skipsDelay());
        } else if (response instanceof AllocationStates states) {
            AssignmentCodecs.STATES.put(
                    states.states(), writer.u8(ALLOCATION_STATES).i64(states.requestId()));
            AssignmentCodecs.STOPPED_IDS.put(states.stoppedIds(), writer);
            writer.flag(states.isRegionNew());
        } else if (response instanceof Members members) {
            ServerCodecs.putMembers(members.members(), writer.u8(MEMBERS).i64(members.requestId()));
        } else if (response instanceof Rollout rollout) {
            writer.u8(ROLLOUT).i64(rollout.requestId()).text(rollout.problem());
            RolloutCodecs.REPORT.put(rollout.report(), writer);
        } else if (response instanceof Servers servers) {
            writer.u8(SERVERS).i64(servers.requestId()).i32(servers.leaderId());
            ServerCodecs.putPlaces(servers.servers(), writer);
        } else if (response instanceof GatewayMessage.Proxy proxy) {
            ServerCodecs.putPlace(proxy.proxy(), writer.u8(PROXY).i64(proxy.requestId()));
            ServerCodecs.putPlaces(proxy.voters(), writer);
            writer.flag(proxy.reachesLeader());
        } else if (response instanceof GatewayMessage.RelayedResponse relayed) {
            writer.u8(RELAYED_RESPONSE).i64(relayed.requestId());
            encodeResponse(relayed.response(), buffer);
        } else if (!putBySubject(response)) {
            throw Invariant.broken("a response type has no codec", response.toString());
        }
    }

    /**
     * The request id of an encoded message. It has the same position in every version and kind. Empty if the message is
     * too short to have one.
     */
    public static OptionalLong requestIdOf(DirectBuffer buffer, int offset, int lengthBytes) {
        return lengthBytes < REQUEST_ID_OFFSET + Long.BYTES
                ? OptionalLong.empty()
                : OptionalLong.of(buffer.getLong(offset + REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN));
    }

    /** Decodes one message; refuses bytes that are not exactly one message. */
    public GatewayMessage decode(DirectBuffer buffer, int offset, int lengthBytes) throws MalformedBytes {
        reader.begin(buffer, offset, lengthBytes);
        int version = reader.u8();
        if (version != VERSION) {
            throw MalformedBytes.unsupported("version " + version + " of the forward lane is not known here");
        }
        int kind = reader.u8();
        long requestId = reader.i64();
        isRelayed = false;
        GatewayMessage message;
        try {
            message = kind < ACCEPTED || (kind >= READ && kind < RELAYED_RESPONSE)
                    ? decodeRequest(kind, requestId, buffer)
                    : decodeResponse(kind, requestId, buffer);
        } catch (IllegalArgumentException refusal) {
            throw new MalformedBytes("a message has an invalid value: " + refusal.getMessage());
        }
        reader.end();
        return message;
    }

    private Ask decodeRequest(int kind, long requestId, DirectBuffer buffer) throws MalformedBytes {
        return switch (kind) {
            case PROPOSE -> new Propose(requestId, command(buffer));
            case SUBMIT, SUBMIT_WITH_SOURCE -> submit(requestId, buffer, kind == SUBMIT_WITH_SOURCE);
            case STEER ->
                new Steer(requestId, new JobKey(reader.text(), reader.text()), reader.word(RolloutVerb.class));
            case SUBMIT_ROLLOUT, SUBMIT_ROLLOUT_WITH_SOURCE ->
                submitRollout(requestId, buffer, kind == SUBMIT_ROLLOUT_WITH_SOURCE);
            case SUBMIT_ROLLOUT_WITH_OPTIONS -> {
                RolloutOptions options = RolloutCodecs.OPTIONS.take(reader);
                yield new GatewayMessage.SubmitRolloutWith(submitRollout(requestId, buffer, reader.flag()), options);
            }
            case COMMAND_ROLLOUT ->
                new CommandRollout(
                        requestId,
                        new JobKey(reader.text(), reader.text()),
                        reader.text(),
                        RolloutCodecs.ARGUMENTS.take(reader));
            case STOP_EVERYWHERE -> stopEverywhere(requestId, buffer);
            case WITH_TOKEN -> withToken(requestId, buffer);
            case BEAT -> new Beat(requestId, reader.texts());
            case SYNC -> new Sync(requestId, reader.texts());
            case RENEW -> new Renew(requestId, reader.texts());
            case WATCH -> new Watch(requestId, reader.text(), reader.i64());
            case WATCH_WITH_SPECS ->
                new GatewayMessage.WatchWithSpecs(new Watch(requestId, reader.text(), reader.i64()));
            case READ_SPEC -> new ReadSpec(requestId, new AllocationId(reader.i64(), reader.i64()));
            case READ_SHUTDOWN -> new ReadShutdown(requestId, new AllocationId(reader.i64(), reader.i64()));
            case READ_VARIABLES, READ_VARIABLES_WITH_PATHS ->
                VariableCodecs.read(requestId, kind == READ_VARIABLES_WITH_PATHS, reader);
            case VariableCodecs.READ_TASK_VARIABLE -> VariableCodecs.readOfTask(requestId, reader);
            case WATCH_VARIABLES, WATCH_VARIABLES_WITH_PATHS ->
                VariableCodecs.watch(requestId, kind == WATCH_VARIABLES_WITH_PATHS, reader);
            case READ_ALLOCATION_STATES -> new ReadAllocationStates(requestId, reader.text());
            case READ_PREDECESSORS ->
                new GatewayMessage.ReadPredecessors(requestId, BasicCodecs.ALLOCATION_ID.take(reader));
            case RightsCodecs.READ_RIGHTS, RightsCodecs.SIGN_IDENTITY -> RightsCodecs.request(kind, requestId, reader);
            case READ_DISKS -> DiskCodecs.request(requestId, reader);
            case RELAYED ->
                new GatewayMessage.Relayed(
                        requestId, reader.i64(), reader.flag(), decodeRequest(relayedKind(), reader.i64(), buffer));
            case WITH_EFFECT -> new GatewayMessage.WithEffect(enclosed(requestId, buffer));
            case VIA_FOLLOWER -> new GatewayMessage.ViaFollower(enclosed(requestId, buffer));
            case FIND_API_ADDRESSES -> new GatewayMessage.FindApiAddresses(requestId);
            case ServiceCodecs.WATCH_SERVICES -> ServiceCodecs.request(requestId, reader);
            case FIND_SERVERS -> new FindServers(requestId);
            case READ -> new Read(requestId);
            case COLLECT -> new Collect(requestId);
            case DELETE_EVALUATIONS -> new DeleteEvaluations(requestId, evaluations());
            case DESCRIBE_MEMBERS -> new DescribeMembers(requestId);
            case CHANGE_MEMBERS ->
                new ChangeMembers(
                        requestId, reader.word(MemberChange.class), reader.i32(), reader.text(), reader.i32());
            default -> throw MalformedBytes.unsupported("a request has the unknown kind " + kind);
        };
    }

    private Ask enclosed(long requestId, DirectBuffer buffer) throws MalformedBytes {
        int kind = relayedKind();
        if (reader.i64() != requestId) {
            throw new MalformedBytes("the id of a request differs from the id of its envelope");
        }
        return decodeRequest(kind, requestId, buffer);
    }

    private int relayedKind() throws MalformedBytes {
        if (isRelayed) {
            throw new MalformedBytes("a message may be relayed only once");
        }
        isRelayed = true;
        return reader.u8();
    }

    private Ask stopEverywhere(long requestId, DirectBuffer buffer) throws MalformedBytes {
        long timeMs = reader.i64();
        if (command(buffer) instanceof Command.DeregisterJob stop) {
            return new GatewayMessage.StopEverywhere(requestId, stop, timeMs);
        }
        throw new MalformedBytes("a request to stop a job in all regions contains a command other than DeregisterJob");
    }

    /** The kind is checked first, so that requests never nest deeper. */
    private Ask withToken(long requestId, DirectBuffer buffer) throws MalformedBytes {
        String tokenHash = reader.text();
        int kind = reader.u8();
        if (kind != WITH_TOKEN
                && reader.i64() == requestId
                && decodeRequest(kind, requestId, buffer) instanceof GatewayMessage.Federated request) {
            return new GatewayMessage.WithToken(tokenHash, request);
        }
        throw new MalformedBytes("a token comes with a request that takes none");
    }

    private Command command(DirectBuffer buffer) throws MalformedBytes {
        int lengthBytes = reader.nestedBytes();
        Command command = commands.decode(buffer, reader.offset(), lengthBytes);
        reader.skip(lengthBytes);
        return command;
    }

    private void putSource(Opaque source) {
        if (source.lengthBytes() > 0) {
            BasicCodecs.OPAQUE.put(source, writer);
        }
    }

    private Opaque takeSource(boolean hasSource) throws MalformedBytes {
        return hasSource ? BasicCodecs.OPAQUE.take(reader) : Opaque.NONE;
    }

    private Submit submit(long requestId, DirectBuffer buffer, boolean hasSource) throws MalformedBytes {
        long checkIndex = reader.i64();
        long submitTimeMs = reader.i64();
        return new Submit(requestId, job(buffer), checkIndex, submitTimeMs, takeSource(hasSource));
    }

    private SubmitRollout submitRollout(long requestId, DirectBuffer buffer, boolean hasSource) throws MalformedBytes {
        long submitTimeMs = reader.i64();
        boolean isForced = reader.flag();
        SortedMap<String, Long> checkIndexes = RolloutCodecs.CHECK_INDEXES.take(reader);
        return new SubmitRollout(requestId, job(buffer), checkIndexes, isForced, submitTimeMs, takeSource(hasSource));
    }

    private void putSpecs(List<AssignedSpec> specs, MutableDirectBuffer buffer) {
        writer.var(specs.size());
        for (AssignedSpec spec : specs) {
            Job job = spec.job();
            BasicCodecs.ALLOCATION_ID.put(spec.id(), writer);
            writer.var(spec.deploymentId()).flag(spec.isCanary());
            writer.i64(spec.specHash()).flag(job != null);
            if (job != null) {
                writer.nested(
                        sentJobs.put(job, spec.specHash(), writer.level(), buffer, writer.offset() + Integer.BYTES));
            }
        }
    }

    private List<AssignedSpec> takeSpecs(DirectBuffer buffer) throws MalformedBytes {
        int count = reader.count(Long.BYTES);
        List<AssignedSpec> specs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            specs.add(new AssignedSpec(
                    BasicCodecs.ALLOCATION_ID.take(reader),
                    reader.var(),
                    reader.flag(),
                    reader.i64(),
                    reader.flag() ? job(buffer) : null));
        }
        return specs;
    }

    private Job job(DirectBuffer buffer) throws MalformedBytes {
        int lengthBytes = reader.nestedBytes();
        Job job = jobs.decode(buffer, reader.offset(), lengthBytes);
        reader.skip(lengthBytes);
        return job;
    }

    private Answer decodeResponse(int kind, long requestId, DirectBuffer buffer) throws MalformedBytes {
        return switch (kind) {
            case ACCEPTED -> new Accepted(requestId, reader.i64(), reader.i64());
            case APPLIED ->
                new GatewayMessage.Applied(
                        new Accepted(requestId, reader.i64(), reader.i64()), EffectCodec.EFFECT.take(reader));
            case REFUSED -> new Refused(requestId, reader.text());
            case REFUSED_WITH_CODE -> new Refused(requestId, decodeRefusal());
            case BUSY -> new Busy(requestId);
            case NOT_LEADER -> new NotLeader(requestId, reader.i32());
            case UNKNOWN -> new Unknown(requestId, reader.text());
            case ASSIGNED -> new Assigned(requestId, reader.i64(), AssignmentCodecs.take(reader));
            case ASSIGNMENT_CHANGES -> AssignmentCodecs.takeChanges(requestId, reader);
            case CHANGES_WITH_SPECS ->
                new GatewayMessage.ChangesWithSpecs(AssignmentCodecs.takeChanges(requestId, reader), takeSpecs(buffer));
            case RENEWED -> new Renewed(requestId, reader.i64(), reader.texts());
            case MEMBERS -> new Members(requestId, ServerCodecs.takeMembers(reader));
            case VARIABLES -> new Variables(requestId, VariableCodecs.VARIABLES.take(reader));
            case SHUTDOWN -> new Shutdown(requestId, reader.flag());
            case CHANGED_VARIABLES -> new ChangedVariables(requestId, VariableCodecs.MARKS.take(reader));
            case ALLOCATION_STATES ->
                new AllocationStates(
                        requestId,
                        AssignmentCodecs.STATES.take(reader),
                        AssignmentCodecs.STOPPED_IDS.take(reader),
                        reader.flag());
            case PREDECESSORS -> new GatewayMessage.Predecessors(requestId, DiskCodecs.PREDECESSORS.take(reader));
            case RightsCodecs.TOKEN_RIGHTS, RightsCodecs.SIGNED_IDENTITY ->
                RightsCodecs.response(kind, requestId, reader);
            case DISKS -> DiskCodecs.response(requestId, reader);
            case CONDITION_FAILED -> new ConditionFailed(requestId, reader.i64(), reader.text(), reader.i64());
            case SPEC, CANARY_SPEC -> new Spec(requestId, reader.i64(), reader.i64(), job(buffer), kind == CANARY_SPEC);
            case ROLLOUT -> new Rollout(requestId, reader.text(), RolloutCodecs.REPORT.take(reader));
            case API_ADDRESSES -> new GatewayMessage.ApiAddresses(requestId, reader.texts());
            case ServiceCodecs.CHANGED_SERVICES -> ServiceCodecs.response(requestId, reader);
            case SERVERS -> new Servers(requestId, reader.i32(), ServerCodecs.takePlaces(reader));
            case PROXY ->
                new GatewayMessage.Proxy(
                        requestId, ServerCodecs.takePlace(reader), ServerCodecs.takePlaces(reader), reader.flag());
            case RELAYED_RESPONSE ->
                new GatewayMessage.RelayedResponse(requestId, decodeResponse(relayedKind(), reader.i64(), buffer));
            default -> throw MalformedBytes.unsupported("a response has the unknown kind " + kind);
        };
    }

    private List<Long> evaluations() throws MalformedBytes {
        int count = reader.count(Long.BYTES);
        List<Long> evaluations = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            evaluations.add(reader.i64());
        }
        return evaluations;
    }
}
