package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.agrona.concurrent.EpochClock;

/**
 * The contents of the files at one time: this party's key and name, and the check for the peers' chains. Engines
 * created by it resume only sessions of the same material, since each material has its own context, and so its own keys
 * for session tickets.
 *
 * <p>Immutable; any thread.
 */
public final class TlsMaterial {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final String[] CIPHER_SUITES = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"};

    private final TlsFiles files;
    private final SSLContext context;
    private final CertificateCheck check;
    private final CertificateVerdict.Proved own;

    private TlsMaterial(TlsFiles files, SSLContext context, CertificateCheck check, CertificateVerdict.Proved own) {
        this.files = files;
        this.context = context;
        this.check = check;
        this.own = own;
    }

    /** Checks this party's own chain as a peer would; fails if a peer would refuse it. */
    static TlsMaterial read(TlsConfig config, EpochClock wallClock) throws OperatingFault {
        TlsFiles files = TlsFiles.read(config);
        CertificateCheck check = new CertificateCheck(files.authorities(), files.revocations());
        CertificateVerdict verdict = check.judge(files.chainArray(), wallClock.time());
        if (verdict instanceof CertificateVerdict.Refused refused) {
            Path file = config instanceof TlsConfig.Pem pem ? pem.chain() : ((TlsConfig.KeyStores) config).keyStore();
            throw new OperatingFault("own certificate " + refused.fingerprint() + " in " + file
                    + " would be refused by every peer: " + refused.sentence());
        }
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            KeyManager[] keys = {files.own().keyManager()};
            TrustManager[] trust = {new ChainTrust(check, wallClock)};
            context.init(keys, trust, new SecureRandom());
            TlsMaterial material = new TlsMaterial(files, context, check, (CertificateVerdict.Proved) verdict);
            material.engine(true); // Fails now, not at the first connection, if the platform lacks a feature.
            material.engine(false);
            return material;
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new OperatingFault("this platform does not support TLS 1.3: " + e.getMessage(), e);
        }
    }

    /** A new engine for one connection: TLS 1.3 only, and both sides must show a certificate. */
    public SSLEngine engine(boolean dials) {
        // Without host and port the platform has no key under which it could resume a session.
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(dials);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setCipherSuites(CIPHER_SUITES);
        parameters.setNeedClientAuth(!dials);
        parameters.setApplicationProtocols(new String[] {LinkRenewal.PROTOCOL});
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** A new engine for a server whose clients show a token instead of a certificate. TLS 1.3 only. */
    @Internal
    public SSLEngine serverEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setEnabledCipherSuites(CIPHER_SUITES);
        return engine;
    }

    /** The check for the peers' chains. */
    public CertificateCheck check() {
        return check;
    }

    /** This party's key and chain. */
    @Internal
    public CertifiedKey ownKey() {
        return files.own();
    }

    /** The cluster's authorities. */
    public List<X509Certificate> authorities() {
        return List.copyOf(files.authorities());
    }

    /** The revocation lists that are in force. */
    public List<X509CRL> revocations() {
        return files.revocations();
    }

    /** The name in this party's certificate. */
    public PeerName ownName() {
        return own.name();
    }

    /** SHA-256 of this party's certificate, 64 hexadecimal digits. */
    public String ownFingerprint() {
        return own.fingerprint();
    }

    /** Wall-clock milliseconds since 1970 at which this party's certificate, or one above it, expires. */
    public long ownNotAfterMs() {
        return own.notAfterMs();
    }
}
