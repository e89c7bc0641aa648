package dev.steppe.transport;

import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Turns a connection into a link: the dialler sends HELLO, the acceptor WELCOME, the dialler READY. Whatever a peer
 * claims must agree with its certificate, if it has one, and with its earlier frames on this connection.
 *
 * <p>HELLO contains the message versions that the dialler supports, in a layout that every build can decode. WELCOME
 * and READY use the highest version that both sides support, and so does the link.
 *
 * <p>Owned by the connection's thread. Ends with {@link Step.Up}, {@link Step.Refuse}, {@link Step.Refused} or
 * {@link Step.Bad}; after that no frame may be passed in.
 */
@Internal
public final class Handshake {
    private static final int MESSAGE_MAX_BYTES = 512;

    private final Terms terms;
    private final boolean dials;
    private final long nonce;
    private final @Nullable PeerName certified;
    private byte expectedKind;
    private @Nullable Greeting received;
    private BuildVersions peerBuildVersions = BuildVersions.OLDEST;
    private int version;

    /**
     * The parameters of one side of a lane.
     *
     * @param self the identity of this side
     * @param lane the lane, which must be the same on both sides
     * @param policy which peers are accepted
     * @param buildVersions what this side supports
     * @param endpoint the address and frame limit of this side
     */
    public record Terms(
            PeerIdentity self, String lane, PeerPolicy policy, BuildVersions buildVersions, Endpoint endpoint) {
        /** Terms without an endpoint. */
        public Terms(PeerIdentity self, String lane, PeerPolicy policy, BuildVersions buildVersions) {
            this(self, lane, policy, buildVersions, Endpoint.SILENT);
        }

        /** Terms of this build for a user without replicated state, or with state of level 0. */
        public Terms(PeerIdentity self, String lane, PeerPolicy policy) {
            this(self, lane, policy, BuildVersions.ofLevel(0));
        }
    }

    /** The next action of the connection. */
    public sealed interface Step {
        /** Sends this frame and waits for the next. */
        record Send(ByteBuffer frame) implements Step {}

        /**
         * The link is up, after sending {@code frame}, which may be empty.
         *
         * @param version highest message version that both sides support
         * @param level highest level of replicated state that the peer's build supports
         * @param endpoint what the peer announces about its end
         */
        record Up(ByteBuffer frame, PeerIdentity peer, int version, int level, Endpoint endpoint) implements Step {}

        /** Sends the peer the reason for its refusal, and ends. */
        record Refuse(ByteBuffer frame, String sentence) implements Step {}

        /** Ends, refused by the peer. */
        record Refused(String sentence) implements Step {}

        /** Ends: the received frame violates the protocol. */
        record Bad(String sentence) implements Step {}
    }

    /**
     * A handshake that has not begun.
     *
     * @param dials whether this side sends the first frame
     * @param nonce drawn for this connection
     * @param certified the name in the peer's certificate; null without TLS
     */
    public Handshake(Terms terms, boolean dials, long nonce, @Nullable PeerName certified) {
        this.terms = terms;
        this.dials = dials;
        this.nonce = nonce;
        this.certified = certified;
        expectedKind = dials ? FrameLayout.WELCOME : FrameLayout.HELLO;
    }

    /** The dialler's first frame. */
    public ByteBuffer firstFrame() {
        if (!dials) {
            throw Invariant.broken("the acceptor sends no first frame: expected kind", expectedKind);
        }
        return frameOf(FrameLayout.HELLO, Greeting.first(terms.self, terms.lane, nonce, terms.buildVersions));
    }

    /** Whether the peer has sent an acceptable frame. */
    public boolean hasReceivedFrame() {
        return received != null;
    }

    /** Handles one frame of the peer and returns the next action. */
    public Step onFrame(byte kind, DirectBuffer buffer, int offset, int length) {
        if (kind == FrameLayout.REFUSED) {
            return new Step.Refused("refused by the peer: " + message(buffer, offset, length));
        }
        if (kind != expectedKind) {
            return new Step.Bad("a frame of kind " + kind + " came in the handshake.");
        }
        OptionalLong spoken = Greeting.versionOf(buffer, offset, length);
        if (spoken.isPresent() && !isExpected(spoken.getAsLong())) {
            return refuse("the peer uses version " + spoken.getAsLong() + " and this side "
                    + terms.buildVersions.versions() + ".");
        }
        Optional<String> broken = Greeting.refusal(buffer, offset, length);
        if (broken.isPresent()) {
            return new Step.Bad(broken.get());
        }
        Greeting greeting = Greeting.decode(buffer, offset, length);
        Optional<BuildVersions> build =
                expectedKind == FrameLayout.HELLO ? greeting.firstBuild() : Optional.of(greeting.buildVersions());
        if (build.isEmpty()) {
            return new Step.Bad("the peer's greeting names no versions.");
        }
        Optional<String> refusal = refusal(greeting, build.get());
        if (refusal.isPresent()) {
            return refuse(refusal.get());
        }
        received = greeting;
        return advance(greeting, build.get());
    }

    /** A first greeting always has version 0; a reply has a version that this side supports. */
    private boolean isExpected(long spoken) {
        return switch (expectedKind) {
            case FrameLayout.HELLO -> spoken == 0;
            case FrameLayout.WELCOME ->
                spoken >= terms.buildVersions.oldestVersion() && spoken <= terms.buildVersions.newestVersion();
            default -> spoken == version;
        };
    }

    /** The step with which this side ends the handshake. */
    static Step.Refuse refuse(String message) {
        byte[] text = message.getBytes(StandardCharsets.UTF_8);
        byte[] body = text.length <= MESSAGE_MAX_BYTES ? text : Arrays.copyOf(text, MESSAGE_MAX_BYTES);
        return new Step.Refuse(ByteBuffer.wrap(FrameLayout.frame(FrameLayout.REFUSED, body)), message);
    }

    private Step advance(Greeting greeting, BuildVersions buildVersions) {
        return switch (expectedKind) {
            case FrameLayout.HELLO -> {
                expectedKind = FrameLayout.READY;
                peerBuildVersions = buildVersions;
                version = terms.buildVersions.commonVersion(buildVersions);
                yield new Step.Send(response(FrameLayout.WELCOME, greeting));
            }
            case FrameLayout.WELCOME -> {
                version = greeting.version();
                yield new Step.Up(
                        response(FrameLayout.READY, greeting),
                        greeting.identity(),
                        version,
                        buildVersions.level(),
                        greeting.endpoint());
            }
            default ->
                new Step.Up(
                        ByteBuffer.allocate(0),
                        greeting.identity(),
                        version,
                        peerBuildVersions.level(),
                        greeting.endpoint());
        };
    }

    private Optional<String> refusal(Greeting greeting, BuildVersions buildVersions) {
        Greeting earlier = received;
        if (expectedKind == FrameLayout.HELLO && terms.buildVersions.commonVersion(buildVersions) < 0) {
            return Optional.of("the peer understands message " + buildVersions.versions() + " and this side "
                    + terms.buildVersions.versions() + ": upgrade the older of the two first.");
        }
        if (expectedKind != FrameLayout.HELLO && greeting.echo() != nonce) {
            return Optional.of("the peer answers another connection's greeting.");
        }
        boolean isSameBuild = earlier == null || version == 0 || buildVersions.equals(peerBuildVersions);
        if (earlier != null && !(isSameBuild && earlier.identity().equals(greeting.identity()))) {
            return Optional.of("the peer changed its identity during the handshake.");
        }
        if (!greeting.lane().equals(terms.lane)) {
            return Optional.of("this is lane " + terms.lane + ", and the peer asked for lane " + greeting.lane() + ".");
        }
        if (certified != null) {
            Optional<String> disagreement = certified.disagreement(greeting.identity());
            if (disagreement.isPresent()) {
                return disagreement;
            }
        }
        return terms.policy.admission(terms.self, greeting.identity());
    }

    private ByteBuffer response(byte kind, Greeting greeting) {
        return frameOf(
                kind,
                new Greeting(
                        terms.self, terms.lane, nonce, greeting.nonce(), version, terms.buildVersions, terms.endpoint));
    }

    private static ByteBuffer frameOf(byte kind, Greeting greeting) {
        return ByteBuffer.wrap(FrameLayout.frame(kind, greeting.encode()));
    }

    /** A message of the peer, shortened and without characters that could disturb a log. */
    private static String message(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[Math.min(length, MESSAGE_MAX_BYTES)];
        buffer.getBytes(offset, bytes);
        return new String(bytes, StandardCharsets.UTF_8).replaceAll("[^ -~]", "?");
    }
}
