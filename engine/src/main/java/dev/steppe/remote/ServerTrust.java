package dev.steppe.remote;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tls.CertificateCheck;
import dev.steppe.transport.tls.CertificateVerdict;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts only the certificate of a server of the cluster, so that no other holder of a certificate learns a token. As
 * between members, the host's name is not checked. Any thread.
 */
final class ServerTrust extends X509ExtendedTrustManager {
    private final Source source;

    /** Gives the check of one handshake, so that renewed authorities count from the next one on. */
    @FunctionalInterface
    interface Source {
        CertificateCheck check() throws OperatingFault;
    }

    private ServerTrust(Source source) {
        this.source = source;
    }

    /** A context that shows one of {@code keys} to a server that demands a certificate. */
    static SSLContext context(Source source, KeyManager... keys) throws OperatingFault {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys, new TrustManager[] {new ServerTrust(source)}, null);
            context.getClientSessionContext().setSessionTimeout(1); // A resumed session would skip the check.
            return context;
        } catch (GeneralSecurityException e) {
            throw new OperatingFault("this platform does not support TLS 1.3: " + e.getMessage(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        CertificateVerdict verdict;
        try {
            verdict = source.check().judge(chain, System.currentTimeMillis());
        } catch (OperatingFault fault) {
            throw new CertificateException(fault.getMessage(), fault);
        }
        if (verdict instanceof CertificateVerdict.Refused refused) {
            throw new CertificateException(refused.sentence());
        }
        PeerName name = ((CertificateVerdict.Proved) verdict).name();
        if (name.role() != PeerRole.SERVER) {
            throw new CertificateException("the peer's certificate names " + name.uri() + ", which is no server.");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("a worker accepts no connections");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
