package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A private key with its chain. Immutable.
 *
 * @param chain the key's certificate first, then each issuer in turn
 */
@Internal
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
    /** Takes a copy. */
    public CertifiedKey {
        chain = List.copyOf(chain);
    }

    /** Reads a key, and finds its chain among the certificates of a file, which may be the same one. */
    public static CertifiedKey read(Path certificateFile, Path keyFile) throws OperatingFault {
        List<X509Certificate> certificates = PemFile.read(certificateFile).certificates();
        return of(PemFile.read(keyFile).key(), certificates)
                .orElseThrow(
                        () -> new OperatingFault("the private key in " + keyFile + " is not that of a certificate in "
                                + certificateFile + ": name two files that belong together"));
    }

    /**
     * Pairs {@code key} with its certificate and chain; empty if no certificate belongs to the key. If several do, the
     * certificate that expires last is used.
     */
    static Optional<CertifiedKey> of(PrivateKey key, List<X509Certificate> certificates) {
        return certificates.stream()
                .filter(certificate -> fits(key, certificate))
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .map(holder -> new CertifiedKey(key, chainOf(holder, certificates)));
    }

    /** {@code holder}, then its issuers among {@code candidates}. */
    static List<X509Certificate> chainOf(X509Certificate holder, List<X509Certificate> candidates) {
        List<X509Certificate> chain = new ArrayList<>();
        for (Optional<X509Certificate> next = Optional.of(holder); next.isPresent(); ) {
            X509Certificate last = next.get();
            chain.add(last);
            next = candidates.stream()
                    .filter(candidate -> !chain.contains(candidate) && isIssuer(candidate, last))
                    .max(Comparator.comparing(X509Certificate::getNotAfter));
        }
        return chain;
    }

    /** Whether {@code authority} has signed {@code certificate}. */
    public static boolean isIssuer(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException | RuntimeException e) {
            return false; // Another authority has the same name, or this platform does not support the key.
        }
    }

    private static boolean fits(PrivateKey key, X509Certificate certificate) {
        byte[] words = "is this one pair?".getBytes(StandardCharsets.US_ASCII);
        try {
            Signature signer = Signature.getInstance(signatureAlgorithm(key));
            signer.initSign(key);
            signer.update(words);
            Signature verifier = Signature.getInstance(signatureAlgorithm(key));
            verifier.initVerify(certificate.getPublicKey());
            verifier.update(words);
            return verifier.verify(signer.sign());
        } catch (GeneralSecurityException | RuntimeException e) {
            return false; // The certificate has a key of another algorithm or size.
        }
    }

    static String signatureAlgorithm(Key key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    /** The key's own certificate. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Shows the chain to every peer. */
    public X509ExtendedKeyManager keyManager() {
        return new OwnKey(() -> this);
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "CertifiedKey[" + certificate().getSubjectX500Principal() + "]";
    }
}
