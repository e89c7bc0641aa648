package dev.steppe.agent.http;

import dev.steppe.access.Principal;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tls.CallerVerdict;
import dev.steppe.transport.tls.CertificateVerdict;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.transport.tls.TlsMaterial;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS for the HTTP API, with the material of the agent's links: each new connection uses what they use at that moment.
 * Both ends show a certificate, unless tokens identify the callers. The certificate of a client speaks for its machine
 * only, so it gives no access to the API; those of servers do, and those without a URI, which are for operators. Any
 * thread.
 */
public final class HttpTls {
    private final TlsCredentials credentials;
    private final ClientCertificates callers;
    private final BiConsumer<String, String> failures;
    private volatile Contexts contexts;

    /** Each material has contexts of its own, so no session of an earlier material can be resumed. */
    private record Contexts(TlsMaterial material, SSLContext certified, SSLContext keyless) {}

    /** {@code failures} receives the address of each agent with which TLS fails, and the reason. */
    public HttpTls(TlsCredentials credentials, ClientCertificates callers, BiConsumer<String, String> failures) {
        this.credentials = credentials;
        this.callers = callers;
        this.failures = failures;
        contexts = contextsOf(credentials);
    }

    private static Contexts contextsOf(TlsCredentials credentials) {
        TlsMaterial material = credentials.current();
        TrustManager[] trust = {new Trust(credentials, holder -> true)};
        try {
            SSLContext certified = SSLContext.getInstance("TLS");
            certified.init(new KeyManager[] {material.ownKey().keyManager()}, trust, null);
            SSLContext keyless = SSLContext.getInstance("TLS");
            keyless.init(new KeyManager[0], trust, null);
            return new Contexts(material, certified, keyless);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the material has made a context for the links already", e);
        }
    }

    private SSLContext context(boolean isKeyless) {
        Contexts known = contexts;
        if (known.material() != credentials.current()) {
            known = contextsOf(credentials);
            contexts = known;
        }
        return isKeyless ? known.keyless() : known.certified();
    }

    /** Whether a caller that is neither an operator nor a server may try a token. */
    boolean acceptsTokens() {
        return callers != ClientCertificates.OF_OPERATORS;
    }

    void secure(HttpServerOptions options) {
        options.setSsl(true)
                .setSslEngineOptions(new CurrentSslContext(() -> context(false), false, this::askCaller).asOptions())
                .setKeyCertOptions(key()); // Vert.x insists on a key, although the context brings its own.
    }

    private void askCaller(SSLEngine engine) {
        if (acceptsTokens() && callers != ClientCertificates.OF_CLUSTER) {
            engine.setWantClientAuth(true);
        } else {
            engine.setNeedClientAuth(true);
        }
    }

    /** An address states where an agent is, and its certificate who it is: the user of a connection checks that. */
    void secure(HttpClientOptions options, boolean isKeyless) {
        options.setSsl(true)
                .setVerifyHost(false)
                .setSslEngineOptions(new CurrentSslContext(() -> context(isKeyless), true, engine -> {}).asOptions());
    }

    /** For one connection, whose handshake fails unless the peer has the identity. */
    ClientSSLOptions expecting(Destination.Identity identity, boolean isKeyless) {
        return new ClientSSLOptions()
                .setHostnameVerificationAlgorithm("")
                .setKeyCertOptions(isKeyless ? null : key())
                .setTrustOptions(TrustOptions.wrap(new Trust(credentials, identity::matches)));
    }

    private KeyCertOptions key() {
        return KeyCertOptions.wrap(credentials.current().ownKey().keyManager());
    }

    /** Lets the check of the links decide about agents and callers. */
    private record Trust(TlsCredentials credentials, Predicate<PeerName> isExpected) implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            CertificateVerdict verdict = credentials.current().check().judge(chain, credentials.nowMs());
            if (verdict instanceof CertificateVerdict.Refused refused) {
                throw new CertificateException(refused.sentence());
            } else if (!isExpected.test(((CertificateVerdict.Proved) verdict).name())) {
                throw new CertificateException(AgentConnections.WRONG_CERTIFICATE);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            CallerVerdict verdict = credentials.current().check().judgeCaller(chain, credentials.nowMs());
            if (!verdict.refusal().isEmpty()) {
                throw new CertificateException(verdict.refusal());
            }
        }

        /** A browser offers only certificates of these authorities. */
        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return credentials.current().authorities().toArray(new X509Certificate[0]);
        }
    }

    /** Null if the peer has shown no certificate. */
    @Nullable
    PeerCertificate peerOf(SSLSession session) {
        return PeerCertificate.in(session, credentials);
    }

    /** Whether this agent has shown a certificate on the connection that it has replaced since. */
    boolean showsFormerCertificate(HttpConnection connection) {
        Certificate[] shown = connection.sslSession().getLocalCertificates();
        return shown != null && !shown[0].equals(credentials.current().ownKey().certificate());
    }

    /** Reports {@code fault} if TLS has caused it. */
    void onFailure(String address, Throwable fault) {
        boolean isOfTls = false;
        Throwable cause = fault;
        for (; cause.getCause() != null; cause = cause.getCause()) {
            isOfTls |= cause instanceof SSLException;
        }
        if ((isOfTls || cause instanceof SSLException) && cause.getMessage() != null) {
            failures.accept(address, cause.getMessage());
        }
    }

    /**
     * Who a valid certificate speaks for. Null if it has URIs, but none of the cluster: a company's authority gives
     * such certificates to its workloads. Over HTTP, servers of every region pass on what operators request.
     */
    static @Nullable Principal principal(CallerVerdict verdict) {
        PeerName name = verdict.name();
        if (name == null) {
            return verdict.hasUri() ? null : Principal.OPERATOR;
        }
        return name.role() == PeerRole.CLIENT ? Principal.node(name.memberId()) : Principal.SERVER;
    }

    /** The region in the certificate of whoever has opened the connection; empty if it names none. */
    static String region(HttpConnection connection) {
        PeerCertificate peer = PeerCertificate.of(connection);
        PeerName name = peer == null ? null : peer.verdict().name();
        return name == null ? "" : name.region();
    }

    /** Whether a server has opened the connection. */
    static boolean isOfServer(HttpConnection connection) {
        PeerCertificate peer = PeerCertificate.of(connection);
        return peer != null && Objects.equals(Principal.SERVER, principal(peer.verdict()));
    }
}
