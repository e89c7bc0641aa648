package dev.steppe.transport.tcp;

import dev.steppe.base.Invariant;
import dev.steppe.transport.BuildVersions;
import dev.steppe.transport.Endpoint;
import dev.steppe.transport.FrameLayout;
import dev.steppe.transport.FrameSink;
import dev.steppe.transport.Handshake;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.OfferVerdict;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.tls.LinkRenewal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection from its first byte to its end, and the link that it becomes: first TLS, whose certificate is
 * checked before any frame is decoded, then the {@link Handshake}, then frames in both directions.
 *
 * <p>Owned by the event loop, except {@link #offer} and {@link #close}, which any thread may call: they access only the
 * outbox and the volatile {@code open}, and leave the rest to the loop. The outbox is created when the link comes up,
 * before {@code open} is set.
 */
final class TcpConnection implements Link, FrameSink {
    private static final ByteBuffer HEARTBEAT = ByteBuffer.wrap(FrameLayout.frame(FrameLayout.HEARTBEAT, new byte[0]));

    private final TcpTransport transport;
    private final Channel channel;
    private final Role role;
    private final Runnable drainTask = this::drain;
    private final Predicate<byte[]> proofSender = this::sendProof;
    private final @Nullable TlsHandler handler;
    private State state = State.TLS_HANDSHAKE;
    private @Nullable Handshake handshake;
    private @Nullable PeerIdentity peer;
    private int peerVersion;
    private int peerLevel;
    private Endpoint peerEndpoint = Endpoint.SILENT;
    private @Nullable FrameOutbox outbox;
    private final long startedNs;
    private long handshakeStartNs;
    private long receivedNs;
    private long sentNs;
    private boolean isReached;
    private volatile boolean open;

    /**
     * The purpose of the connection and its listener. Exactly one of {@code dialer} and {@code acceptedFrom} is set.
     */
    record Role(
            String address,
            PeerPolicy policy,
            LinkListener listener,
            @Nullable TcpDialer dialer,
            @Nullable InetAddress acceptedFrom) {}

    private enum State {
        /** The TLS handshake, or the TCP handshake before plaintext; no frame was sent or received. */
        TLS_HANDSHAKE,
        HANDSHAKE,
        UP,
        CLOSED
    }

    TcpConnection(TcpTransport transport, Channel channel, Role role, @Nullable TlsHandler tlsHandler) {
        this.transport = transport;
        this.channel = channel;
        this.role = role;
        this.handler = tlsHandler;
        startedNs = transport.loops().nowNs();
        receivedNs = startedNs;
        sentNs = startedNs;
    }

    @Override
    public OfferVerdict offer(DirectBuffer buffer, int offset, int length) {
        if (length < 1 || length > frameMaxBytes()) {
            throw Invariant.broken("frame length out of range: length, max", length, frameMaxBytes());
        }
        if (!open) {
            return OfferVerdict.CLOSED;
        }
        FrameOutbox box = outbox();
        boolean mayWriteNow =
                transport.loops().isCarrying() && !transport.loops().isReading();
        if (mayWriteNow && box.isEmpty() && channel.isWritable()) {
            write(buffer, offset, length);
            return OfferVerdict.SENT;
        }
        return enqueue(FrameLayout.DATA, buffer, offset, length, mayWriteNow);
    }

    private OfferVerdict enqueue(byte kind, DirectBuffer buffer, int offset, int length, boolean mayWriteNow) {
        FrameOutbox box = outbox();
        if (!box.put(kind, buffer, offset, length)) {
            return OfferVerdict.BACK_PRESSURED;
        }
        if (box.claimWake()) {
            if (mayWriteNow) {
                drain();
            } else if (!transport.loops().execute(drainTask)) {
                return OfferVerdict.CLOSED;
            }
        }
        return OfferVerdict.SENT;
    }

    @Override
    public boolean answerUnsupported(DirectBuffer buffer, int offset, int length) {
        boolean isUnderstood = peerVersion >= BuildVersions.UNSUPPORTED_SINCE;
        if (isUnderstood && open) {
            // Lost if the outbox is full: a peer that does not read gets no replies either.
            enqueue(
                    FrameLayout.UNSUPPORTED,
                    buffer,
                    offset,
                    Math.min(length, FrameLayout.UNSUPPORTED_MAX_BYTES),
                    false);
        }
        return isUnderstood;
    }

    /**
     * Appends one frame to those of this duty cycle. Full batches are written now; the rest waits for more frames until
     * the end of the cycle, at the latest until the present task is done, since a small batch costs as much as a full
     * TLS record.
     */
    private void write(DirectBuffer buffer, int offset, int length) {
        try {
            FrameOutbox box = outbox();
            if (!box.hasGathered()) {
                transport.loops().execute(drainTask);
            }
            box.gather(buffer, offset, length, transport.loops().buffers());
            if (box.writeFull(channel)) {
                flushWritten();
            }
        } catch (Throwable e) {
            transport.loops().halt(e);
        }
    }

    /**
     * Writes the gathered frames now and not at the end of the task: a thread that also runs agents may be about to
     * wait for its disk.
     */
    @Override
    public void flush() {
        if (transport.loops().isCarrying()) {
            flushGathered();
        }
    }

    private void flushGathered() {
        FrameOutbox box = outbox;
        if (box == null || !box.hasGathered()) {
            return;
        }
        try {
            box.writeGathered(channel);
            flushWritten();
        } catch (Throwable e) {
            transport.loops().halt(e);
        }
    }

    private FrameOutbox outbox() {
        return Objects.requireNonNull(outbox, "the link has no outbox, because it is not open");
    }

    @Override
    public PeerIdentity peer() {
        return Objects.requireNonNull(peer, "the peer of a link was requested before the handshake");
    }

    @Override
    public int peerVersion() {
        return peerVersion;
    }

    @Override
    public int peerLevel() {
        return peerLevel;
    }

    @Override
    public String dialledAddress() {
        return isAccepted() ? "" : role.address();
    }

    @Override
    public String peerBuild() {
        return peerEndpoint.build();
    }

    @Override
    public String peerAddress() {
        return peerEndpoint.address();
    }

    @Override
    public int frameMaxBytes() {
        int ownMaxBytes = transport.config().bounds().frameMaxBytes();
        int peerMaxBytes = peerEndpoint.frameMaxBytes();
        return peerMaxBytes == 0 ? ownMaxBytes : Math.min(ownMaxBytes, peerMaxBytes);
    }

    @Override
    public void close() {
        open = false;
        TcpLoops loops = transport.loops();
        loops.execute(() -> loops.guard(this::endHere));
    }

    void endHere() {
        end(LinkDown.Cause.CLOSED_HERE, "the link was closed on this side.");
    }

    void setReading(boolean isReading) {
        transport.loops().setReading(isReading);
    }

    void guard(Runnable task) {
        transport.loops().guard(task);
    }

    /** Closes this connection, the oldest unfinished handshake, in favour of a new connection. */
    void evict() {
        transport.counters().countFlood();
        refuse(
                LinkAudit.Cause.FLOOD,
                LinkDown.Cause.CLOSED_HERE,
                "more than " + transport.config().bounds().handshakeMaxCount()
                        + " handshakes at a time: the oldest unfinished handshake was closed.");
    }

    boolean isUp() {
        return state == State.UP;
    }

    boolean isOver() {
        return state == State.CLOSED;
    }

    private boolean isAccepted() {
        return role.dialer() == null;
    }

    /** The address for which the connection was counted; null for one that this side dialled. */
    @Nullable
    InetAddress acceptedFrom() {
        return role.acceptedFrom();
    }

    @Override
    public int bodyMaxBytes() {
        return state == State.UP
                ? transport.config().bounds().frameMaxBytes()
                : FrameLayout.BEFORE_UP_MAX_BYTES - FrameLayout.HEADER_BYTES;
    }

    void onActive() {
        isReached = true;
        if (handler == null) {
            startHandshake(null);
        }
    }

    void onTlsDone(SslHandshakeCompletionEvent done) {
        TlsHandler passed =
                Objects.requireNonNull(handler, "a TLS handshake completed on a connection without a TLS handler");
        TlsHandler.Verdict verdict = passed.judge(done, transport.self(), role.policy());
        if (verdict instanceof TlsHandler.Verdict.Refused refused) {
            transport.counters().countUntrusted();
            refuse(refused.cause(), LinkDown.Cause.UNTRUSTED, refused.message());
        } else if (state == State.TLS_HANDSHAKE) {
            startHandshake(((TlsHandler.Verdict.Open) verdict).name());
        }
    }

    /** TLS threw an unexpected exception, most likely because of the peer's data: only this connection ends. */
    void onTlsFault(Throwable cause) {
        guard(() -> {
            if (state != State.CLOSED) {
                transport.counters().countUntrusted();
                String what = state == State.TLS_HANDSHAKE ? "the TLS handshake failed: " : "TLS failed: ";
                refuse(LinkAudit.Cause.TLS, LinkDown.Cause.FAULT, what + TlsHandler.printable(cause) + ".");
            }
        });
    }

    private void startHandshake(@Nullable PeerName certified) {
        state = State.HANDSHAKE;
        handshakeStartNs = transport.loops().nowNs();
        PeerPolicy policy = (self, other) -> {
            Optional<String> unwelcome = role.policy().refusal(self, other);
            return unwelcome.isPresent() ? unwelcome : transport.incarnationRefusal(other);
        };
        Handshake.Terms terms = new Handshake.Terms(
                transport.self(), transport.config().lane(), policy, transport.build(), transport.endpoint());
        long nonce = transport.loops().entropy().nextLong();
        Handshake begun = new Handshake(terms, !isAccepted(), nonce, certified);
        handshake = begun;
        if (!isAccepted()) {
            send(begun.firstFrame());
        }
    }

    /** Bytes were received: the link is alive, even if they are not a whole frame yet. */
    void onBytes() {
        if (state == State.UP) {
            receivedNs = transport.loops().nowNs();
        }
    }

    @Override
    public Verdict onFrame(byte kind, DirectBuffer buffer, int offset, int length) {
        if (state == State.UP) {
            return onLink(kind, buffer, offset, length);
        }
        if (state == State.HANDSHAKE) {
            Handshake begun = Objects.requireNonNull(handshake, "a connection in the handshake state has no handshake");
            take(begun.onFrame(kind, buffer, offset, length));
        } else if (state == State.TLS_HANDSHAKE) {
            onBadFrame("a frame came before the connection was secured.");
        }
        return state == State.CLOSED ? Verdict.CLOSED : Verdict.TAKEN;
    }

    private Verdict onLink(byte kind, DirectBuffer buffer, int offset, int length) {
        if (kind == FrameLayout.DATA && length > 0) {
            return role.listener().onFrame(this, buffer, offset, length) ? Verdict.TAKEN : Verdict.BACK_PRESSURED;
        }
        boolean isResponse = kind == FrameLayout.UNSUPPORTED && peerVersion >= BuildVersions.UNSUPPORTED_SINCE;
        if (isResponse && length > 0 && length <= FrameLayout.UNSUPPORTED_MAX_BYTES) {
            transport.counters().countUnsupported();
            role.listener().onUnsupported(this, buffer, offset, length);
            return Verdict.TAKEN;
        }
        if (kind == FrameLayout.RENEWAL && handler != null && handler.onProof(buffer, offset, length)) {
            return Verdict.TAKEN;
        }
        if (kind != FrameLayout.HEARTBEAT || length > 0) {
            onBadFrame("a frame of kind " + kind + " with " + length + " bytes is not allowed on an established link.");
            return Verdict.CLOSED;
        }
        return Verdict.TAKEN;
    }

    private void take(Handshake.Step step) {
        if (step instanceof Handshake.Step.Send next) {
            send(next.frame());
        } else if (step instanceof Handshake.Step.Up agreed) {
            if (isAccepted() && !transport.hasSpaceForLink()) {
                refuse(
                        LinkAudit.Cause.FLOOD,
                        LinkDown.Cause.CLOSED_HERE,
                        "too many links: " + transport.config().bounds().acceptedMaxCount() + " are open.");
                return;
            }
            if (agreed.frame().hasRemaining()) {
                send(agreed.frame());
            }
            up(agreed);
        } else if (step instanceof Handshake.Step.Refuse refusal) {
            send(refusal.frame());
            refuse(LinkAudit.Cause.IDENTITY, LinkDown.Cause.CLOSED_HERE, refusal.sentence());
        } else if (step instanceof Handshake.Step.Refused refused) {
            end(LinkDown.Cause.CLOSED_BY_PEER, refused.sentence());
        } else if (step instanceof Handshake.Step.Bad bad) {
            onBadFrame(bad.sentence());
        }
    }

    private void up(Handshake.Step.Up agreed) {
        peer = agreed.peer();
        peerVersion = agreed.version();
        peerLevel = agreed.level();
        peerEndpoint = agreed.endpoint();
        handshake = null;
        outbox = new FrameOutbox(transport.config().bounds());
        receivedNs = transport.loops().nowNs();
        state = State.UP;
        open = true;
        transport.onUp(this);
        TcpDialer dialer = role.dialer();
        if (dialer != null) {
            dialer.succeeded();
        }
        role.listener().onUp(this);
    }

    @Override
    public void onBadFrame(String message) {
        transport.counters().countBadFrame();
        refuse(LinkAudit.Cause.BAD_FRAME, LinkDown.Cause.BAD_FRAME, message);
    }

    void onPause() {
        transport.counters().countPause();
    }

    void onInactive() {
        boolean up = state == State.UP;
        end(LinkDown.Cause.CLOSED_BY_PEER, up ? "the peer closed the link." : "the peer closed during the handshake.");
    }

    void onException(Throwable wrapped) {
        Throwable inner = wrapped instanceof DecoderException ? wrapped.getCause() : null;
        Throwable cause = inner == null ? wrapped : inner;
        if (cause instanceof IOException) {
            end(LinkDown.Cause.FAULT, "the connection failed: " + cause.getMessage());
        } else {
            transport.loops().halt(cause);
        }
    }

    void onWritabilityChanged() {
        if (state == State.UP && channel.isWritable() && !outbox().isEmpty() && outbox().claimWake()) {
            transport.loops().execute(drainTask);
        }
    }

    /** Checks deadline, silence and heartbeat at {@code nowNs}. */
    void onTick(long nowNs) {
        TcpConfig.Times times = transport.config().times();
        boolean late = nowNs - startedNs > times.handshakeMaxNs();
        switch (state) {
            case State.TLS_HANDSHAKE -> endIf(late, "TLS was not done", nowNs - startedNs);
            case State.HANDSHAKE -> {
                boolean mute = handshake != null && !handshake.hasReceivedFrame();
                boolean isMuteForLong = mute && nowNs - handshakeStartNs > times.firstFrameMaxNs();
                endIf(isMuteForLong, "the first frame had not come", nowNs - handshakeStartNs);
                endIf(late, "the handshake was not done", nowNs - startedNs);
            }
            case State.UP -> tickLink(nowNs, times);
            case null, default -> {}
        }
    }

    private void endIf(boolean late, String what, long tookNs) {
        if (late && state != State.CLOSED) {
            transport.counters().countLateHandshake();
            refuse(
                    LinkAudit.Cause.LATE,
                    LinkDown.Cause.SILENT,
                    what + " after " + TimeUnit.NANOSECONDS.toMillis(tookNs) + " ms.");
        }
    }

    private void tickLink(long nowNs, TcpConfig.Times times) {
        if (!channel.config().isAutoRead()) {
            receivedNs = nowNs; // This side has paused reading; the peer is not silent.
        }
        if (nowNs - receivedNs > 2 * times.heartbeatNs()) {
            transport.counters().countSilent();
            end(
                    LinkDown.Cause.SILENT,
                    "nothing was received from member " + peer().memberId() + " for two heartbeats.");
        } else if (nowNs - sentNs >= times.heartbeatNs() && channel.isWritable() && outbox().isIdle()) {
            send(HEARTBEAT);
        }
    }

    /** Checks the peer's certificate again: because of new material, or because time has passed. */
    void onTrustTick(boolean renewed) {
        if (handler == null || (state != State.HANDSHAKE && state != State.UP)) {
            return;
        }
        Optional<String> refusal = handler.refusalNow(renewed);
        if (refusal.isPresent()) {
            transport.counters().countUntrusted();
            refuse(LinkAudit.Cause.CERTIFICATE, LinkDown.Cause.UNTRUSTED, refusal.get());
        }
    }

    /** Carries renewed certificates over the link; returns whether that cost a signature. */
    boolean renew() {
        return handler != null && state == State.UP && handler.renew(proofSender);
    }

    /** A proof that is too long for the link is left out: the link then ends with the former certificate. */
    private boolean sendProof(byte[] proof) {
        return proof.length > Math.min(frameMaxBytes(), LinkRenewal.PROOF_MAX_BYTES)
                || enqueue(FrameLayout.RENEWAL, new UnsafeBuffer(proof), 0, proof.length, false) == OfferVerdict.SENT;
    }

    /** This process did not run for a while: the silence during that time is not the peer's fault. */
    void forgiveSilence(long nowNs) {
        receivedNs = nowNs;
    }

    private void refuse(LinkAudit.Cause cause, LinkDown.Cause down, String message) {
        if (state != State.CLOSED) {
            transport.audit(cause, role.address(), message, handler == null ? "" : handler.fingerprint());
            end(down, message);
        }
    }

    /** The only way to end the connection. Notifies listener, dialler and audit once. */
    void end(LinkDown.Cause cause, String message) {
        if (state == State.CLOSED) {
            return;
        }
        boolean wasUp = state == State.UP;
        state = State.CLOSED;
        open = false;
        if (outbox != null) {
            outbox.dropGathered();
        }
        if (handler != null) {
            handler.abandon();
        }
        TcpLoops.leave(channel.close());
        transport.onOver(this, wasUp);
        TcpDialer dialer = role.dialer();
        if (dialer != null) {
            dialer.ended();
        }
        if (wasUp) {
            role.listener().onDown(this, new LinkDown(cause, message));
        } else if (!isReached) {
            role.listener().onUnreachable(role.address(), message);
        } else {
            role.listener().onRefused(role.address(), message);
        }
    }

    private void drain() {
        try {
            writeWaiting();
        } catch (Throwable e) {
            transport.loops().halt(e);
        }
    }

    /** Writes everything that waits in batches with one flush, as far as the socket's own buffer accepts it. */
    private void writeWaiting() {
        FrameOutbox box = outbox();
        box.wakeTaken();
        while (state == State.UP && channel.isWritable() && !box.isEmpty()) {
            box.gatherWaiting(transport.loops().buffers());
            box.writeFull(channel);
        }
        if (box.hasGathered()) {
            box.writeGathered(channel);
            flushWritten();
        }
    }

    private void flushWritten() {
        channel.flush();
        sentNs = transport.loops().nowNs();
    }

    private void send(ByteBuffer frame) {
        ByteBuf out = channel.alloc().directBuffer(frame.remaining());
        out.writeBytes(frame.duplicate());
        TcpLoops.leave(channel.writeAndFlush(out, channel.voidPromise()));
        sentNs = transport.loops().nowNs();
    }
}
