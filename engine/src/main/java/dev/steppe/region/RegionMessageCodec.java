package dev.steppe.region;

import dev.steppe.base.Invariant;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.EnumCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.RolloutCodecs;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.region.RegionMessage.CommandResponse;
import dev.steppe.region.RegionMessage.Hint;
import dev.steppe.region.RegionMessage.NotLeader;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.ViewRequest;
import dev.steppe.region.RegionMessage.ViewResponse;
import dev.steppe.region.spi.RegionView;
import java.util.Optional;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of {@link RegionMessage}: a version, a kind, then the fields in the order of the record. Commands are
 * encoded as in the log. Equal messages have equal bytes. Owned by one thread.
 */
public final class RegionMessageCodec {
    private static final int VERSION = 0;
    private static final int LOOK = 1;
    private static final int ASK = 2;
    private static final int SEEN = 3;
    private static final int ANSWERED = 4;
    private static final int NOT_LEADER = 5;
    private static final int HINT = 6;
    private static final int SEEN_WITH_LEVEL = 7;
    private static final int ANSWERED_WITH_LEVEL = 8;
    // Kind 9 belongs to DirectoryMessageCodec.
    private static final int PULL = 12;
    private static final int PULLED = 13;
    private static final int PULL_WITH_PROGRESS = 23;
    private static final int LOOK_WITH_TOKEN = 20;
    private static final int COMMAND_WITH_TOKEN = 21;
    private static final int DENIED = 22;

    private final CommandCodec commands = new CommandCodec();
    private final WireWriter writer = new DeploymentWriter();
    private final WireReader reader = new DeploymentReader();

    /**
     * Writes {@code message} at {@code offset}; returns the number of bytes. {@code buffer} must be large enough or
     * expand.
     */
    public int encode(RegionMessage message, MutableDirectBuffer buffer, int offset) {
        return encode(message, ApplyRule.NEWEST_LEVEL, buffer, offset);
    }

    /**
     * Writes {@code message} at {@code offset}, with its command in a form that a server of {@code peerLevel} can read;
     * returns the number of bytes.
     */
    public int encode(RegionMessage message, int peerLevel, MutableDirectBuffer buffer, int offset) {
        writer.forLevel(peerLevel).begin(buffer, offset).u8(VERSION);
        switch (message) {
            case ViewRequest viewRequest -> {
                id(viewRequest.tokenHash().isEmpty() ? LOOK : LOOK_WITH_TOKEN, viewRequest.id());
                key(viewRequest.job());
                writer.text(viewRequest.rolloutId());
                token(viewRequest.tokenHash());
            }
            case CommandRequest commandRequest -> {
                id(commandRequest.tokenHash().isEmpty() ? ASK : COMMAND_WITH_TOKEN, commandRequest.id());
                int commandOffset = writer.offset() + Integer.BYTES;
                writer.nested(commands.encode(commandRequest.command(), peerLevel, buffer, commandOffset));
                token(commandRequest.tokenHash());
            }
            case RegionMessage.Denied denied -> {
                id(DENIED, denied.id());
                writer.text(denied.reason());
            }
            case ViewResponse viewResponse -> {
                boolean hasLevel = hasLevel(viewResponse.id(), viewResponse.view());
                id(hasLevel ? SEEN_WITH_LEVEL : SEEN, viewResponse.id());
                view(viewResponse.view(), hasLevel);
            }
            case CommandResponse response -> {
                boolean hasLevel = hasLevel(response.id(), response.view());
                id(hasLevel ? ANSWERED_WITH_LEVEL : ANSWERED, response.id());
                writer.word(response.outcome()).text(response.detail()).flag(response.view() != null);
                if (response.view() != null) {
                    view(response.view(), hasLevel);
                }
            }
            case NotLeader notLeader -> {
                id(NOT_LEADER, notLeader.id());
                writer.i32(notLeader.leaderId());
            }
            case RegionMessage.Pull pull -> {
                id(pull.progress() == null ? PULL : PULL_WITH_PROGRESS, pull.id());
                PullCodec.write(pull, writer);
            }
            case RegionMessage.Pulled pulled -> {
                id(PULLED, pulled.id());
                PullCodec.write(pulled, writer);
            }
            case Hint hint -> {
                writer.u8(HINT);
                key(hint.job());
            }
            case null, default -> throw Invariant.broken("a region message type has no codec", message.toString());
        }
        return writer.offset() - offset;
    }

    private void id(int kind, RequestId id) {
        writer.u8(kind).i64(id.term()).i64(id.sequence());
    }

    private void token(String tokenHash) {
        if (!tokenHash.isEmpty()) {
            writer.text(tokenHash);
        }
    }

    private String readToken() throws MalformedBytes {
        String tokenHash = reader.text();
        if (tokenHash.isEmpty()) {
            throw new MalformedBytes("a request announces a token and has none");
        }
        return tokenHash;
    }

    private void key(JobKey job) {
        writer.job(job);
    }

    /** Whether the response carries the region's level. At level 0, a region writes what release 0.1.0 wrote. */
    private static boolean hasLevel(RequestId id, @Nullable RegionView view) {
        return id.readsLevels() && view != null && view.level() > 0;
    }

    /** Without the level, a view contains only what release 0.1.0 can read. */
    private void view(RegionView view, boolean hasLevel) {
        writer.text(view.region()).i64(view.index()).i64(view.logTimeMs());
        key(view.job());
        writer.i64(view.version())
                .i64(view.stagedVersion())
                .i64(view.checkIndex())
                .i64(view.specHash())
                .i64(view.sourceHash())
                .flag(view.stopped())
                .texts(view.regions());
        Deployment deployment = view.deployment();
        if (hasLevel) {
            RolloutCodecs.DEPLOYMENT.putOptional(deployment, writer);
            writer.var(view.level());
        } else {
            RolloutCodecs.DEPLOYMENT.putOptional(deployment == null ? null : basic(deployment), writer);
        }
    }

    private static Deployment basic(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        return membership == null
                ? deployment
                : deployment.withMembership(membership.toBasic(), deployment.modifyIndex());
    }

    /**
     * The id of the {@link CommandRequest} that begins with these bytes, even if its end is missing; empty if they are
     * not a {@code CommandRequest} of this build's version.
     */
    public Optional<RequestId> commandRequestIdOf(DirectBuffer buffer, int offset, int lengthBytes) {
        reader.begin(buffer, offset, lengthBytes);
        try {
            int kind = reader.u8() == VERSION ? reader.u8() : 0;
            return kind == ASK || kind == COMMAND_WITH_TOKEN ? Optional.of(readId()) : Optional.empty();
        } catch (MalformedBytes cutOff) {
            return Optional.empty();
        }
    }

    /** Reads the message that fills exactly {@code lengthBytes} bytes; keeps no reference to {@code buffer}. */
    public RegionMessage decode(DirectBuffer buffer, int offset, int lengthBytes) throws MalformedBytes {
        reader.begin(buffer, offset, lengthBytes);
        int version = reader.u8();
        if (version != VERSION) {
            throw MalformedBytes.unsupported("a region message has version " + version + ", not " + VERSION);
        }
        try {
            RegionMessage message = message(reader.u8(), buffer);
            reader.end();
            return message;
        } catch (IllegalArgumentException e) {
            // Values validate themselves when built: a key without parts, a region outside its list.
            throw new MalformedBytes("a region message has an invalid value: " + e.getMessage());
        }
    }

    private RegionMessage message(int kind, DirectBuffer buffer) throws MalformedBytes {
        return switch (kind) {
            case LOOK -> new ViewRequest(readId(), readKey(), reader.text());
            case ASK -> new CommandRequest(readId(), readCommand(buffer));
            case LOOK_WITH_TOKEN -> new ViewRequest(readId(), readKey(), reader.text(), readToken());
            case COMMAND_WITH_TOKEN -> new CommandRequest(readId(), readCommand(buffer), readToken());
            case DENIED -> new RegionMessage.Denied(readId(), reader.text());
            case SEEN -> new ViewResponse(readId(), readView(false));
            case SEEN_WITH_LEVEL -> new ViewResponse(readMarkedId(), readView(true));
            case ANSWERED -> readAnswered(readId(), false);
            case ANSWERED_WITH_LEVEL -> readAnswered(readMarkedId(), true);
            case NOT_LEADER -> new NotLeader(readId(), reader.i32());
            case PULL -> PullCodec.readPull(readId(), reader, false);
            case PULL_WITH_PROGRESS -> PullCodec.readPull(readId(), reader, true);
            case PULLED -> PullCodec.readPulled(readId(), reader);
            case HINT -> new Hint(readKey());
            default -> throw MalformedBytes.unsupported("a region message has the unknown kind " + kind);
        };
    }

    private RequestId readId() throws MalformedBytes {
        return new RequestId(reader.i64(), reader.i64());
    }

    /** The id of a request that asked for the level. */
    private RequestId readMarkedId() throws MalformedBytes {
        RequestId id = readId();
        if (!id.readsLevels()) {
            throw new MalformedBytes("a response contains an apply level that was not requested");
        }
        return id;
    }

    private int readLevel() throws MalformedBytes {
        int level = reader.number();
        if (level <= 0) { // A view without a level is at level 0.
            throw new MalformedBytes(
                    "an encoded apply level must be positive, but is " + level + ", before byte " + reader.offset());
        }
        return level;
    }

    private JobKey readKey() throws MalformedBytes {
        return new JobKey(reader.text(), reader.text());
    }

    private Command readCommand(DirectBuffer buffer) throws MalformedBytes {
        int lengthBytes = reader.nestedBytes();
        Command command = commands.decode(buffer, reader.offset(), lengthBytes);
        reader.skip(lengthBytes);
        return command;
    }

    private CommandResponse readAnswered(RequestId id, boolean hasLevel) throws MalformedBytes {
        VerbOutcome outcome = reader.word(VerbOutcome.class);
        String detail = reader.text();
        RegionView view = reader.flag() ? readView(hasLevel) : null;
        if (hasLevel && view == null) {
            throw new MalformedBytes("a response announces a view and has none");
        }
        return new CommandResponse(id, outcome, view, detail);
    }

    private RegionView readView(boolean hasLevel) throws MalformedBytes {
        RegionView view = new RegionView(
                reader.text(),
                reader.i64(),
                reader.i64(),
                readKey(),
                reader.i64(),
                reader.i64(),
                reader.i64(),
                reader.i64(),
                reader.i64(),
                reader.flag(),
                reader.texts(),
                RolloutCodecs.DEPLOYMENT.takeOptional(reader),
                hasLevel ? readLevel() : 0);
        Deployment deployment = view.deployment();
        if (!hasLevel && deployment != null && !basic(deployment).equals(deployment)) {
            throw new MalformedBytes("a view without an apply level contains values that release 0.1.0 does not know");
        }
        return view;
    }

    /** Writes the members of a deployment in the form of region messages: 64-bit numbers, and constants by name. */
    private static final class DeploymentWriter extends WireWriter {
        private DeploymentWriter() {
            super(new ExpandableArrayBuffer(8));
        }

        @Override
        public DeploymentWriter index(long value) {
            i64(value);
            return this;
        }

        @Override
        public <E extends Enum<E>> DeploymentWriter constant(EnumCodec<E> codec, E constant) {
            word(constant);
            return this;
        }
    }

    /** Reads what {@link DeploymentWriter} wrote. */
    private static final class DeploymentReader extends WireReader {
        private DeploymentReader() {
            super(new ExpandableArrayBuffer(8));
        }

        @Override
        public long index() throws MalformedBytes {
            return i64();
        }

        @Override
        public <E extends Enum<E>> E constant(EnumCodec<E> codec) throws MalformedBytes {
            return word(codec.type());
        }
    }
}
