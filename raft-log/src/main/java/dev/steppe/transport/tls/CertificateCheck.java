package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The check of every certificate chain, at every handshake, resumed or not, and again after new material: does it lead
 * to an authority of this cluster, is every certificate valid now and not revoked, is its holder permitted as client
 * and server, and does it contain exactly one {@link dev.steppe.transport.PeerName}?
 *
 * <p>Host names are ignored: an address states where a member is, the certificate who it is.
 *
 * <p>Immutable; any thread.
 *
 * <p>Every open link is also checked again when a certificate of its chain expires.
 */
@SuppressWarnings("JavaUtilDate") // The platform's certificates use this type for times.
public final class CertificateCheck {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USE = "2.5.29.37.0";
    private static final int SAN_URI = 6;
    private static final String ANY_SPELLING_OF_SCHEME = "sched:";

    private final Set<X509Certificate> authorities;
    private final List<X509CRL> revocations;

    /** A check against these authorities and revocation lists, whose signatures were verified. */
    CertificateCheck(Collection<X509Certificate> authorities, List<X509CRL> revocations) {
        this.authorities = new LinkedHashSet<>(authorities);
        this.revocations = List.copyOf(revocations);
    }

    /** A check for a party that has only the authorities, in a PEM file, and no certificate of its own. */
    @Internal
    public static CertificateCheck trusting(Path authorityFile) throws OperatingFault {
        List<X509Certificate> authorities = PemFile.read(authorityFile).certificates();
        TlsFiles.checkAuthorities(authorities, authorityFile);
        return new CertificateCheck(authorities, List.of());
    }

    /**
     * Checks {@code chain}.
     *
     * @param chain the holder's certificate first, as the peer showed it
     * @param nowMs wall-clock milliseconds since 1970
     */
    public CertificateVerdict judge(X509Certificate[] chain, long nowMs) {
        if (chain.length == 0) {
            return new CertificateVerdict.Refused("the peer showed no certificate.", "");
        }
        String fingerprint = fingerprint(chain[0]);
        try {
            long notAfterMs = checkPath(chain, nowMs);
            List<String> uses = usesOf(chain[0]);
            if (!uses.contains(SERVER_AUTH) || !uses.contains(CLIENT_AUTH)) {
                throw new NotProved("is not for both ends of a link (extended key usage serverAuth and clientAuth)");
            }
            return new CertificateVerdict.Proved(nameIn(urisOf(chain[0])), notAfterMs, fingerprint);
        } catch (NotProved reason) {
            return new CertificateVerdict.Refused("the peer's certificate " + reason.getMessage() + ".", fingerprint);
        } catch (RuntimeException e) {
            // The platform throws all kinds of exceptions on unforeseen keys and extensions.
            return new CertificateVerdict.Refused(
                    "the peer's certificate cannot be checked by this platform: "
                            + e.getClass().getSimpleName() + ".",
                    fingerprint);
        }
    }

    /** Checks the chain of a caller, whose certificate needs no name and need not be fit for a server. */
    @Internal
    public CallerVerdict judgeCaller(X509Certificate[] chain, long nowMs) {
        try {
            long notAfterMs = checkPath(chain, nowMs);
            List<String> uses = usesOf(chain[0]);
            if (!uses.contains(CLIENT_AUTH) && !uses.contains(ANY_USE)) {
                throw new NotProved("is not for callers (extended key usage clientAuth)");
            }
            List<String> uris = urisOf(chain[0]);
            PeerName name = uris.stream().anyMatch(CertificateCheck::isOurs) ? nameIn(uris) : null;
            return new CallerVerdict("", name, !uris.isEmpty(), notAfterMs);
        } catch (NotProved reason) {
            return new CallerVerdict("the peer's certificate " + reason.getMessage() + ".", null, false, 0);
        } catch (RuntimeException e) {
            return new CallerVerdict("the peer's certificate cannot be checked by this platform.", null, false, 0);
        }
    }

    /** Whether a revocation list names a certificate of the chain, or the authority at which it ends. */
    @Internal
    public boolean isRevoked(X509Certificate[] chain) {
        if (revocations.isEmpty()) {
            return false;
        }
        List<X509Certificate> known = new ArrayList<>(List.of(chain));
        known.addAll(authorities);
        List<X509Certificate> path = new ArrayList<>();
        // From the first authority on, the peer's certificates do not count: one could stand in for a revoked one.
        for (X509Certificate certificate : CertifiedKey.chainOf(chain[0], List.of(chain))) {
            List<X509Certificate> trusted = CertifiedKey.chainOf(certificate, List.copyOf(authorities));
            path.addAll(trusted);
            if (trusted.size() > 1) {
                break;
            }
        }
        return isRevoked(path, known);
    }

    /**
     * Whether a certificate of {@code path} is revoked by a list that its issuer has signed. Other lists do not count,
     * because two authorities may have the same name and use the same serial numbers.
     */
    private boolean isRevoked(List<X509Certificate> path, List<X509Certificate> known) {
        for (X509Certificate certificate : path) {
            for (X509CRL list : revocations) {
                if (list.isRevoked(certificate)
                        && known.stream()
                                .anyMatch(issuer ->
                                        CertifiedKey.isIssuer(issuer, certificate) && isSignedBy(list, issuer))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether {@code authority} has signed {@code list}. */
    @Internal
    public static boolean isSignedBy(X509CRL list, X509Certificate authority) {
        if (!list.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException | RuntimeException e) {
            return false; // Another authority has the same name, or this platform does not support the key.
        }
    }

    /** Validates the shortest path to an authority; returns when its first certificate expires. */
    private long checkPath(X509Certificate[] chain, long nowMs) throws NotProved {
        if (authorities.contains(chain[0])) {
            throw new NotProved("belongs to an authority");
        }
        List<X509Certificate> path = new ArrayList<>();
        List<X509Certificate> issuers = List.of();
        for (X509Certificate certificate : CertifiedKey.chainOf(chain[0], List.of(chain))) {
            path.add(certificate);
            issuers = authorities.stream()
                    .filter(authority -> CertifiedKey.isIssuer(authority, certificate))
                    .toList();
            if (!issuers.isEmpty()) {
                break;
            }
        }
        if (issuers.isEmpty()) {
            throw new NotProved("is not signed by an authority of this cluster");
        }
        // A bundle may hold an authority's expired certificate beside its renewed one.
        X509Certificate authority = issuers.stream()
                .filter(issuer -> nowMs >= issuer.getNotBefore().getTime()
                        && nowMs <= issuer.getNotAfter().getTime())
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .orElseThrow(() -> new NotProved("is signed by an authority that is not valid now"));
        validate(path, authority, nowMs);
        if (isRevoked(chain)) {
            throw new NotProved("has been revoked");
        }
        long notAfterMs = authority.getNotAfter().getTime();
        for (X509Certificate certificate : path) {
            notAfterMs = Math.min(notAfterMs, certificate.getNotAfter().getTime());
        }
        return notAfterMs;
    }

    private static void validate(List<X509Certificate> path, X509Certificate authority, long nowMs) throws NotProved {
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
            parameters.setRevocationEnabled(false); // Our own lists are checked apart; nothing is fetched.
            parameters.setDate(new Date(nowMs));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
        } catch (CertPathValidatorException e) {
            throw new NotProved(message(e.getReason()), e);
        } catch (GeneralSecurityException e) {
            throw new NotProved("cannot be checked", e);
        }
    }

    private static String message(CertPathValidatorException.Reason reason) {
        if (reason == BasicReason.EXPIRED) {
            return "has expired, or a certificate in its chain has";
        }
        if (reason == BasicReason.NOT_YET_VALID) {
            return "is not valid yet";
        }
        if (reason == PKIXReason.NO_TRUST_ANCHOR || reason == BasicReason.INVALID_SIGNATURE) {
            return "is not signed by an authority of this cluster";
        }
        return "does not lead to an authority of this cluster: " + reason;
    }

    /** The extended key usages of a holder that may sign; a certificate without the extension is for any use. */
    private static List<String> usesOf(X509Certificate holder) throws NotProved {
        if (holder.getBasicConstraints() >= 0) {
            throw new NotProved("belongs to an authority");
        }
        boolean[] keyUsage = holder.getKeyUsage();
        if (keyUsage != null && !keyUsage[0]) {
            throw new NotProved("is not for signatures");
        }
        try {
            List<String> uses = holder.getExtendedKeyUsage();
            return uses == null ? List.of(ANY_USE) : uses;
        } catch (CertificateParsingException e) {
            throw new NotProved("has uses that cannot be read", e);
        }
    }

    private static List<String> urisOf(X509Certificate holder) throws NotProved {
        List<String> found = new ArrayList<>();
        try {
            Collection<List<?>> names = holder.getSubjectAlternativeNames();
            for (List<?> name : names == null ? List.<List<?>>of() : names) {
                if (name.get(0) instanceof Integer kind && kind == SAN_URI && name.get(1) instanceof String uri) {
                    found.add(uri);
                }
            }
        } catch (CertificateParsingException e) {
            throw new NotProved("has names that cannot be read", e);
        }
        return found;
    }

    /** The only {@code sched} URI; two of them are as invalid as none. */
    private static PeerName nameIn(List<String> uris) throws NotProved {
        List<String> found = uris.stream().filter(CertificateCheck::isOurs).toList();
        Optional<PeerName> name = found.size() == 1 ? PeerName.parse(found.get(0)) : Optional.empty();
        return name.orElseThrow(() -> new NotProved("does not name its holder by exactly one URI " + PeerName.SCHEME
                + "CLUSTER/REGION/ROLE[/NODE]; of this kind it has " + found.size()));
    }

    private static boolean isOurs(String uri) {
        return uri.toLowerCase(Locale.ROOT).startsWith(ANY_SPELLING_OF_SCHEME);
    }

    static String fingerprint(X509Certificate certificate) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return HexFormat.of().formatHex(digest);
        } catch (CertificateEncodingException e) {
            return "unreadable"; // It was decoded from bytes just before; the path check refuses a certificate without
            // an encoding.
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM lacks SHA-256", e);
        }
    }

    /** Part of a message: what is wrong with the certificate. Never leaves this class. */
    private static final class NotProved extends Exception {
        private static final long serialVersionUID = 1L;

        NotProved(String what) {
            super(what);
        }

        NotProved(String what, Throwable cause) {
            super(what, cause);
        }
    }
}
