package dev.steppe.agent.http;

import dev.steppe.transport.tls.CallerVerdict;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.transport.tls.TlsMaterial;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.security.cert.Certificate;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The chain that the peer of an open connection has shown, checked again after each reload and at its expiry. A
 * connection whose chain is no longer valid takes no new request. Its open request ends at once if the chain is
 * revoked, ends after a grace period if the authority has been removed, and goes on if the chain has only expired.
 * Lists do not name expired certificates, so any later revocation may concern their holder, and begins the grace
 * period.
 *
 * <p>Any thread. Two threads may repeat a check, with the same result.
 */
final class PeerCertificate {
    private static final AttributeKey<PeerCertificate> KEY = AttributeKey.valueOf(PeerCertificate.class, "peer");
    private static final long CHECK_PERIOD_MS = 1_000;
    /** Longer than the longest blocking query. */
    private static final long UNTRUSTED_GRACE_MS = TimeUnit.MINUTES.toMillis(11);

    private final TlsCredentials credentials;
    private final X509Certificate[] chain;
    private final long shownMs;
    private volatile Check check;
    private volatile boolean isUpgraded;

    /** {@code closeMs}: the wall-clock time at which the connection must end. */
    private record Check(TlsMaterial material, CallerVerdict verdict, long closeMs) {}

    PeerCertificate(TlsCredentials credentials, X509Certificate[] chain) {
        this.credentials = credentials;
        this.chain = chain;
        shownMs = credentials.nowMs();
        check = check(Long.MAX_VALUE);
    }

    /** Null if the peer has shown no certificate. */
    static @Nullable PeerCertificate in(SSLSession session, TlsCredentials credentials) {
        try {
            Certificate[] shown = session.getPeerCertificates();
            return new PeerCertificate(credentials, Arrays.copyOf(shown, shown.length, X509Certificate[].class));
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    /** What {@link #watch(Vertx, HttpConnection, Runnable)} has attached to the connection; null if nothing. */
    static @Nullable PeerCertificate of(HttpConnection connection) {
        return channel(connection).attr(KEY).get();
    }

    private static Channel channel(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    /** The verdict as of now. */
    CallerVerdict verdict() {
        return current().verdict();
    }

    private Check current() {
        Check known = check;
        boolean hasExpired = known.verdict().refusal().isEmpty()
                && credentials.nowMs() > known.verdict().notAfterMs();
        if (hasExpired || known.material() != credentials.current()) {
            known = check(known.closeMs());
            check = known;
        }
        return known;
    }

    private Check check(long formerCloseMs) {
        TlsMaterial material = credentials.current();
        long nowMs = credentials.nowMs();
        CallerVerdict verdict = material.check().judgeCaller(chain, nowMs);
        if (verdict.refusal().isEmpty() || hasOnlyExpired(material)) {
            return new Check(material, verdict, Long.MAX_VALUE);
        }
        long closeMs = material.check().isRevoked(chain) ? nowMs : nowMs + UNTRUSTED_GRACE_MS;
        return new Check(material, verdict, Math.min(formerCloseMs, closeMs));
    }

    private boolean hasOnlyExpired(TlsMaterial material) {
        CallerVerdict atFirst = material.check().judgeCaller(chain, shownMs);
        return atFirst.refusal().isEmpty()
                && material.revocations().stream()
                        .map(X509CRL::getRevokedCertificates)
                        .filter(Objects::nonNull)
                        .flatMap(Set::stream)
                        .allMatch(entry -> entry.getRevocationDate().toInstant().toEpochMilli() < atFirst.notAfterMs());
    }

    /** Whether even an open request must end now. */
    boolean mustClose() {
        return current().closeMs() <= credentials.nowMs();
    }

    /** The connection carries a WebSocket from now on, which is one open request. */
    void onUpgrade() {
        isUpgraded = true;
    }

    /** Attaches to the connection, and closes it when it must end; until then repeats {@code drain} while invalid. */
    void watch(Vertx loops, HttpConnection connection, Runnable drain) {
        Channel channel = channel(connection);
        channel.attr(KEY).set(this);
        watch(loops, channel::isOpen, drain, () -> {
            var _ = channel.close();
        });
    }

    /** The same for a connection of another kind. */
    void watch(Vertx loops, BooleanSupplier isOpen, Runnable drain, Runnable close) {
        loops.setPeriodic(CHECK_PERIOD_MS, timer -> {
            if (!isOpen.getAsBoolean()) {
                loops.cancelTimer(timer);
            } else if (mustClose()) {
                close.run();
            } else if (!isUpgraded && !verdict().refusal().isEmpty()) {
                drain.run();
            }
        });
    }
}
