package dev.steppe.agent.http;

import dev.steppe.access.Principal;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tls.TlsConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS for the HTTP API, with the files of the cluster. Both ends show a certificate, unless tokens identify the
 * callers. The certificate of a client speaks for its machine only, so it gives no access to the API; those of servers
 * do, and those that name no member of the cluster, which are for operators.
 */
public final class HttpTls {
    private static final int SAN_URI = 6;

    private final TlsConfig.Pem files;
    private final ClientAuth clientAuth;
    private final boolean acceptsTokens;

    public HttpTls(TlsConfig.Pem files, ClientCertificates callers) {
        this.files = files;
        acceptsTokens = callers != ClientCertificates.OF_OPERATORS;
        clientAuth =
                acceptsTokens && callers != ClientCertificates.OF_CLUSTER ? ClientAuth.REQUEST : ClientAuth.REQUIRED;
    }

    /** Whether a caller that is neither an operator nor a server may try a token. */
    boolean acceptsTokens() {
        return acceptsTokens;
    }

    void secure(HttpServerOptions options) {
        options.setSsl(true).setClientAuth(clientAuth).setKeyCertOptions(key()).setTrustOptions(trust());
    }

    /** The same for a server that listens already. */
    ServerSSLOptions ofServer() {
        return new ServerSSLOptions()
                .setClientAuth(clientAuth)
                .setKeyCertOptions(key())
                .setTrustOptions(trust());
    }

    /** An address states where an agent is, and its certificate who it is: {@link #shows} checks that. */
    void secure(HttpClientOptions options, boolean isKeyless) {
        options.setSsl(true)
                .setVerifyHost(false)
                .setKeyCertOptions(isKeyless ? null : key())
                .setTrustOptions(trust());
    }

    /** The same for a client that exists already. */
    ClientSSLOptions ofClient(boolean isKeyless) {
        return new ClientSSLOptions()
                .setHostnameVerificationAlgorithm("")
                .setKeyCertOptions(isKeyless ? null : key())
                .setTrustOptions(trust());
    }

    /** The same for one connection, whose handshake fails unless the peer has the identity. Reads a file. */
    ClientSSLOptions expecting(Destination.Identity identity, boolean isKeyless, Vertx loops) throws Exception {
        X509TrustManager authorities =
                (X509TrustManager) trust().getTrustManagerFactory(loops).getTrustManagers()[0];
        return ofClient(isKeyless).setTrustOptions(TrustOptions.wrap(new IdentityTrust(authorities, identity)));
    }

    /** Trusts the agents that have a certificate of the authorities, and the identity. */
    private record IdentityTrust(X509TrustManager authorities, Destination.Identity identity)
            implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            authorities.checkServerTrusted(chain, authType);
            if (!shows(List.<Certificate>of(chain), identity)) {
                throw new CertificateException(AgentConnections.WRONG_CERTIFICATE);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this end only connects");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.getAcceptedIssuers();
        }
    }

    /** Waits for a change of options, which reads the files. */
    static void await(Future<Boolean> change) throws OperatingFault {
        try {
            change.toCompletionStage().toCompletableFuture().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new OperatingFault("the certificates cannot be used: " + e.getCause(), e);
        }
    }

    private PemKeyCertOptions key() {
        return new PemKeyCertOptions()
                .setCertPath(files.chain().toString())
                .setKeyPath(files.key().toString());
    }

    private PemTrustOptions trust() {
        return new PemTrustOptions().addCertPath(files.authorities().toString());
    }

    /** Whether the connection uses TLS, and its peer has shown no certificate. */
    static boolean lacksCertificate(HttpConnection connection) {
        if (!connection.isSsl()) {
            return false;
        }
        try {
            connection.sslSession().getPeerPrincipal();
            return false;
        } catch (SSLPeerUnverifiedException e) {
            return true;
        }
    }

    /** Who has opened the connection; null if its certificate has a name that is not of this project. */
    static @Nullable Principal principal(HttpConnection connection) {
        try {
            return name(connection.peerCertificates()).map(HttpTls::principal).orElse(Principal.OPERATOR);
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return null;
        }
    }

    /** Over HTTP, servers of every region pass on what operators request. */
    private static Principal principal(PeerName name) {
        return name.role() == PeerRole.CLIENT ? Principal.node(name.memberId()) : Principal.SERVER;
    }

    /**
     * Whether the agent that has accepted the connection has the identity. Otherwise a client that took the address of
     * a server, or of another node, would receive their requests and tokens.
     */
    static boolean shows(HttpConnection connection, Destination.Identity identity) {
        try {
            return shows(connection.peerCertificates(), identity);
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    private static boolean shows(@Nullable List<Certificate> chain, Destination.Identity identity) {
        try {
            return name(chain).filter(identity::matches).isPresent();
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return false;
        }
    }

    private static Optional<PeerName> name(@Nullable List<Certificate> chain)
            throws SSLPeerUnverifiedException, CertificateParsingException {
        if (chain == null || chain.isEmpty() || !(chain.get(0) instanceof X509Certificate holder)) {
            throw new SSLPeerUnverifiedException("no certificate");
        }
        Collection<List<?>> names = holder.getSubjectAlternativeNames();
        for (List<?> name : names == null ? List.<List<?>>of() : names) {
            if (name.get(0) instanceof Integer kind && kind == SAN_URI && name.get(1) instanceof String uri) {
                return Optional.of(PeerName.parse(uri)
                        .orElseThrow(() -> new SSLPeerUnverifiedException("the certificate has a foreign name")));
            }
        }
        return Optional.empty();
    }
}
