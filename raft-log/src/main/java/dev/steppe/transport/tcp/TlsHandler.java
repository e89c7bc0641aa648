package dev.steppe.transport.tcp;

import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.tls.CertificateCheck;
import dev.steppe.transport.tls.CertificateVerdict;
import dev.steppe.transport.tls.ChainRefused;
import dev.steppe.transport.tls.LinkRenewal;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.transport.tls.TlsMaterial;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The TLS layer of one connection, and the verdict on its peer's certificate. The chain is checked within the
 * handshake, again after every handshake, and again when the material was renewed or the certificate expired. A chain
 * that the peer has {@linkplain LinkRenewal renewed} replaces that of the handshake, unless the latter is revoked.
 *
 * <p>The check after the handshake is necessary: a resumed session transmits no certificates, and the platform then
 * calls no trust manager. Our diallers never resume. An acceptor cannot prevent the platform from issuing tickets, so a
 * peer that resumes is checked by the chain stored in the session, as of now. Tickets of earlier material are useless,
 * since each material has a context of its own.
 *
 * <p>Owned by the event loop; only the flag that the connection has ended is also read by the handshake thread.
 */
final class TlsHandler {
    private static final int MESSAGE_MAX_COUNT = 200;
    private static final long FAREWELL_MAX_MS = 500;

    private final TlsCredentials credentials;
    private final Records records;
    private final SslHandler handler;
    private volatile boolean abandoned;
    private X509Certificate[] chain = {};
    private X509Certificate[] handshakeChain = {};
    private @Nullable PeerName name;
    /** The renewal of certificates on this link; null unless both sides support renewals. */
    private @Nullable LinkRenewal renewal;
    /** The material whose certificate the peer has seen last. */
    private TlsMaterial shown;
    /** The peer's newest proof until its chain is adopted, and whether it has been tried. */
    private byte @Nullable [] proof;

    private boolean isProofTried;
    private long notAfterMs;
    private String fingerprint = "";

    /** The result of a TLS handshake. */
    sealed interface Verdict {
        /** The holder of {@code name} may continue with the handshake of the link. */
        record Open(PeerName name) implements Verdict {}

        /** The connection ends here. */
        record Refused(LinkAudit.Cause cause, String message) implements Verdict {}
    }

    /**
     * The TLS layer of a new connection.
     *
     * @param slow runs key agreement and signatures, so that a handshake delays no frame
     * @param buffers of the connection's event loop
     */
    TlsHandler(TlsCredentials credentials, boolean dials, Executor slow, LoopBuffers buffers) {
        this.credentials = credentials;
        records = new Records(buffers);
        Executor unlessOver = task -> slow.execute(() -> {
            if (!abandoned) {
                task.run();
            }
        });
        shown = credentials.current();
        handler = new SslHandler(shown.engine(dials), false, unlessOver);
        handler.setHandshakeTimeout(0, TimeUnit.MILLISECONDS); // The connection has a deadline of its own.
        handler.setWrapDataSize(LoopBuffers.BATCH_BYTES);
        handler.setCloseNotifyFlushTimeout(FAREWELL_MAX_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Adds TLS before all other handlers of the channel.
     *
     * @param failed called on the event loop when TLS threw an unexpected exception; the connection is unusable then
     */
    void install(ChannelPipeline pipeline, Consumer<Throwable> failed) {
        pipeline.addLast(records, handler, new Faults(failed));
    }

    /** The connection has ended: the remaining computations of its handshake are skipped. */
    void abandon() {
        abandoned = true;
    }

    /** SHA-256 of the peer's certificate in hexadecimal digits; empty if it has shown none yet. */
    String fingerprint() {
        return fingerprint;
    }

    /** Evaluates a completed handshake, successful or not, and then the name that it proved. */
    Verdict judge(SslHandshakeCompletionEvent done, PeerIdentity self, PeerPolicy policy) {
        if (!done.isSuccess()) {
            return failed(done.cause());
        }
        TlsMaterial material = credentials.current();
        chain = peerChain();
        CertificateVerdict verdict = material.check().judge(chain, credentials.nowMs());
        fingerprint = verdict.fingerprint();
        if (verdict instanceof CertificateVerdict.Refused refused) {
            return new Verdict.Refused(LinkAudit.Cause.CERTIFICATE, refused.sentence());
        }
        CertificateVerdict.Proved proved = (CertificateVerdict.Proved) verdict;
        notAfterMs = proved.notAfterMs();
        handshakeChain = chain;
        name = proved.name();
        if (LinkRenewal.PROTOCOL.equals(handler.engine().getApplicationProtocol())) {
            renewal = new LinkRenewal(
                    shown.ownKey().certificate(), chain[0], handler.engine().getUseClientMode());
        }
        Optional<String> refusal = nameRefusal(material.ownName(), proved.name(), self, policy);
        return refusal.isPresent()
                ? new Verdict.Refused(LinkAudit.Cause.NAME, refusal.get())
                : new Verdict.Open(proved.name());
    }

    /**
     * Why the peer is no longer trusted; repeats the full check only when the material is new or the certificate has
     * expired.
     */
    Optional<String> refusalNow(boolean renewed) {
        long nowMs = credentials.nowMs();
        if (!renewed && nowMs <= notAfterMs) {
            return Optional.empty();
        }
        CertificateCheck check = credentials.current().check();
        // The revoked key may have leaked, and may have been used to open this link.
        if (check.isRevoked(handshakeChain)) {
            return Optional.of("the peer's certificate has been revoked.");
        }
        CertificateVerdict verdict = check.judge(chain, nowMs);
        if (verdict instanceof CertificateVerdict.Refused && adoptProof()) {
            return Optional.empty();
        }
        if (verdict instanceof CertificateVerdict.Proved proved) {
            notAfterMs = proved.notAfterMs();
            return Optional.empty();
        }
        return Optional.of(((CertificateVerdict.Refused) verdict).sentence());
    }

    /** Keeps a proof of the peer for later, so that a flood of them costs no signatures; false if none may come. */
    boolean onProof(DirectBuffer buffer, int offset, int length) {
        if (renewal == null || length > LinkRenewal.PROOF_MAX_BYTES) {
            return false;
        }
        proof = new byte[length];
        buffer.getBytes(offset, proof);
        isProofTried = false;
        return true;
    }

    /**
     * Proves a renewed certificate of this side, or tries a new proof of the peer; returns whether it did either.
     *
     * @param send returns false if the proof must be sent again later
     */
    boolean renew(Predicate<byte[]> send) {
        TlsMaterial material = credentials.current();
        if (renewal != null && material != shown) {
            boolean isNew = !material.ownKey().chain().equals(shown.ownKey().chain());
            if (!isNew || send.test(renewal.prove(material.ownKey()))) {
                shown = material;
            }
            return isNew;
        } else if (proof != null && !isProofTried) {
            var _ = adoptProof();
            return true;
        }
        return false;
    }

    /**
     * Adopts the peer's renewed chain if its proof is valid. A proof that fails is kept: this side may get the new
     * authority later.
     */
    private boolean adoptProof() {
        isProofTried = true;
        if (renewal == null || proof == null) {
            return false;
        }
        X509Certificate[] renewed = renewal.verify(proof);
        if (credentials.current().check().judge(renewed, credentials.nowMs())
                        instanceof CertificateVerdict.Proved proved
                && proved.name().equals(name)) {
            chain = renewed;
            notAfterMs = proved.notAfterMs();
            fingerprint = proved.fingerprint();
            proof = null;
            return true;
        }
        return false;
    }

    private static Optional<String> nameRefusal(PeerName own, PeerName peer, PeerIdentity self, PeerPolicy policy) {
        if (!peer.cluster().equals(own.cluster())) {
            return Optional.of("this is cluster " + own.cluster() + ", and the peer's certificate is for cluster "
                    + peer.cluster() + ".");
        }
        return policy.nameRefusal(self, peer);
    }

    private Verdict failed(Throwable cause) {
        for (Throwable next = cause; next != null; next = next.getCause()) {
            if (next instanceof ChainRefused refused) {
                fingerprint = refused.verdict().fingerprint();
                return new Verdict.Refused(
                        LinkAudit.Cause.CERTIFICATE, refused.verdict().sentence());
            }
        }
        if (cause instanceof ClosedChannelException && !handler.engine().getUseClientMode()) {
            // The probe of a load balancer, for example, closes early; that is no fault of TLS.
            return new Verdict.Refused(LinkAudit.Cause.LATE, "the peer closed the connection before TLS was done.");
        }
        return new Verdict.Refused(LinkAudit.Cause.TLS, "the TLS handshake failed: " + printable(cause) + ".");
    }

    private X509Certificate[] peerChain() {
        try {
            Certificate[] shown = handler.engine().getSession().getPeerCertificates();
            X509Certificate[] found = new X509Certificate[shown.length];
            for (int i = 0; i < shown.length; i++) {
                found[i] = (X509Certificate) shown[i];
            }
            return found;
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0]; // The peer showed no certificate; the check reports that.
        }
    }

    /** The message of {@code cause}, shortened and without characters that could disturb a log. */
    static String printable(@Nullable Throwable cause) {
        String text = cause == null ? "" : cause.getMessage();
        String message = cause != null && text == null ? cause.getClass().getSimpleName() : String.valueOf(text);
        String plain = message.replaceAll("[^ -~]", "?");
        return plain.length() <= MESSAGE_MAX_COUNT ? plain : plain.substring(0, MESSAGE_MAX_COUNT);
    }

    /**
     * Follows TLS in the pipeline and keeps its runtime exceptions from the later handlers, where an exception counts
     * as a bug in Steppe. The platform throws them on data of the peer: a certificate with an empty key is enough. I/O
     * exceptions are passed on, and so is an exhausted heap, which concerns more than this connection.
     */
    private static final class Faults extends ChannelInboundHandlerAdapter {
        private final Consumer<Throwable> failed;

        Faults(Consumer<Throwable> failed) {
            this.failed = failed;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable wrapped) {
            Throwable inner = wrapped instanceof DecoderException ? wrapped.getCause() : null;
            Throwable cause = inner == null ? wrapped : inner;
            if (cause instanceof IOException || cause instanceof OutOfMemoryError) {
                context.fireExceptionCaught(cause);
            } else {
                failed.accept(cause);
            }
        }
    }

    /**
     * Copies bytes from the socket to the heap, where the platform's AES-GCM decrypts in place (from direct memory it
     * allocates 2 KB more for each record), and passes whole records only to TLS, so that the later handlers need not
     * assemble them in buffers of their own. Bytes that are no TLS record are passed on unchanged: TLS reports what is
     * wrong with them.
     *
     * <p>Holds back less than one record. Owned by the event loop; one for each connection.
     */
    static final class Records extends ChannelInboundHandlerAdapter {
        /** Type u8, version u16, length u16 (RFC 8446 §5.1). */
        static final int HEADER_BYTES = 5;

        private static final int LENGTH_OFFSET = 3;
        private static final int TYPE_FIRST = 20;
        private static final int TYPE_LAST = 24;
        private static final int VERSION_MAJOR = 3;
        /** The longest encrypted record, without its header (RFC 8446 §5.2). */
        private static final int CIPHERTEXT_MAX_BYTES = (16 << 10) + 256;

        private final LoopBuffers buffers;
        private ByteBuf held = Unpooled.EMPTY_BUFFER;

        Records(LoopBuffers buffers) {
            this.buffers = buffers;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (!(message instanceof ByteBuf read)) {
                context.fireChannelRead(message);
                return;
            }
            ByteBuf space = buffers.takeSpace(held.readableBytes() + read.readableBytes());
            space.writeBytes(held).writeBytes(read);
            read.release();
            int wholeBytes = wholeBytes(space);
            hold(space, wholeBytes);
            if (wholeBytes > 0) {
                // The whole buffer and not a slice: TLS would create views of a slice for each record.
                context.fireChannelRead(space.writerIndex(wholeBytes));
            } else {
                space.release();
            }
        }

        /** Keeps the bytes of {@code space} from {@code index} on until the rest arrives. */
        private void hold(ByteBuf space, int index) {
            int restBytes = space.writerIndex() - index;
            if (held.capacity() < restBytes) {
                held = Unpooled.buffer(HEADER_BYTES + CIPHERTEXT_MAX_BYTES);
            }
            held.clear().writeBytes(space, index, restBytes);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            held.release();
            held = Unpooled.EMPTY_BUFFER;
        }

        /** How many bytes from the reader index on are whole records, or not records at all. */
        private static int wholeBytes(ByteBuf in) {
            int start = in.readerIndex();
            int next = start;
            int end = in.writerIndex();
            while (end - next >= HEADER_BYTES) {
                int type = in.getUnsignedByte(next);
                int lengthBytes = in.getUnsignedShort(next + LENGTH_OFFSET);
                boolean isRecord = type >= TYPE_FIRST
                        && type <= TYPE_LAST
                        && in.getByte(next + 1) == VERSION_MAJOR
                        && lengthBytes <= CIPHERTEXT_MAX_BYTES;
                if (!isRecord) {
                    return end - start;
                }
                if (end - next < HEADER_BYTES + lengthBytes) {
                    break;
                }
                next += HEADER_BYTES + lengthBytes;
            }
            return next - start;
        }
    }
}
