package dev.steppe.agent.tls;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.tls.CertificateCheck;
import dev.steppe.transport.tls.CertifiedKey;
import dev.steppe.transport.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * The directory in which the certificates of a cluster are issued. Owned by one thread.
 *
 * <ul>
 *   <li>{@code ca.pem} has the trusted authorities, and {@code ca-key.pem} the key of the one that issues. While that
 *       replaces another, {@code ca-old-key.pem} has the key of the other, which can still revoke.
 *   <li>{@code crl.pem} has a revocation list of each authority.
 *   <li>A holder has {@code NAME.pem} and {@code NAME-key.pem}. Its earlier certificates stay in
 *       {@code replaced/NAME.pem} until they expire, so that they can be revoked.
 * </ul>
 */
public final class CertificateAuthority {
    /** The validity of a new authority, unless another is given. */
    public static final Duration DEFAULT_VALIDITY = Duration.ofDays(3_650);

    private static final String PEM = ".pem";
    private static final String KEY = "-key.pem";

    private final Path directory;
    private AuthorityKey issuer;

    private CertificateAuthority(Path directory, AuthorityKey issuer) {
        this.directory = directory;
        this.issuer = issuer;
    }

    /**
     * Names of a holder.
     *
     * @param uri its name in the cluster; empty for an operator, whose certificate is not valid for a server
     * @param hosts names and addresses under which it is reached, and further URIs
     */
    public record Names(String uri, List<String> hosts) {
        /** Takes an ordered copy. */
        public Names {
            hosts = hosts.stream().distinct().toList();
        }
    }

    /** The authority in {@code directory}; the first call makes it. */
    public static CertificateAuthority in(Path directory) throws OperatingFault, IOException {
        if (Files.exists(directory.resolve("ca" + PEM)) || Files.exists(directory.resolve("ca" + KEY))) {
            return open(directory);
        }
        CertificateAuthority created = new CertificateAuthority(directory, AuthorityKey.create(DEFAULT_VALIDITY));
        PemOutput.write(created.keyFile("ca"), created.issuer.own().key());
        PemOutput.write(created.bundleFile(), created.issuer.own().chain());
        return created;
    }

    /** The authority in {@code directory}, which may be a company's own; fails if there is none. */
    public static CertificateAuthority open(Path directory) throws OperatingFault {
        try {
            return new CertificateAuthority(
                    directory, AuthorityKey.read(directory.resolve("ca" + PEM), directory.resolve("ca" + KEY)));
        } catch (OperatingFault fault) {
            throw new OperatingFault("the authority in " + directory + " cannot be used: " + fault.getMessage(), fault);
        }
    }

    /** The file of the trusted authorities. */
    public Path bundleFile() {
        return file("ca");
    }

    /** The file of the revocation lists. */
    public Path listFile() {
        return file("crl");
    }

    /** The file with the certificate of the holder {@code name}. */
    public Path file(String name) {
        return directory.resolve(name + PEM);
    }

    private Path keyFile(String name) {
        return directory.resolve(name + KEY);
    }

    private Path replacedFile(String name) {
        return directory.resolve("replaced").resolve(name + PEM);
    }

    /** Whether the holder {@code name} has a certificate already. */
    public boolean has(String name) {
        return Files.exists(file(name));
    }

    /** The holders that have a certificate here, sorted. Their keys may have been moved to their machines. */
    public List<String> holders() throws OperatingFault, IOException {
        List<String> holders = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                String name = String.valueOf(file.getFileName());
                if (name.endsWith(PEM) && !name.endsWith(KEY) && Files.isRegularFile(file)) {
                    PemFile content = PemFile.read(file);
                    if (content.hasCertificates()
                            && content.certificates().stream().anyMatch(CertificateAuthority::isOfHolder)) {
                        holders.add(name.substring(0, name.length() - PEM.length()));
                    }
                }
            }
        }
        return holders;
    }

    private static boolean isOfHolder(X509Certificate certificate) {
        return certificate.getBasicConstraints() < 0;
    }

    /** The certificate in {@code file} that is not an authority's. */
    public static X509Certificate certificateIn(Path file) throws OperatingFault {
        return PemFile.read(file).certificates().stream()
                .filter(CertificateAuthority::isOfHolder)
                .findFirst()
                .orElseThrow(() -> new OperatingFault(file + " has only authorities: name an agent or an operator"));
    }

    /** The names in the certificate of the holder {@code name}. */
    public Names names(String name) throws OperatingFault {
        String uri = "";
        List<String> hosts = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = certificateIn(file(name)).getSubjectAlternativeNames();
            for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
                String value = String.valueOf(alternative.get(1));
                if (PeerName.parse(value).isPresent()) {
                    uri = value;
                } else if (List.of(GeneralName.dNSName, GeneralName.iPAddress, GeneralName.uniformResourceIdentifier)
                        .contains((Integer) alternative.get(0))) {
                    hosts.add(value);
                }
            }
        } catch (CertificateParsingException e) {
            throw new OperatingFault("the names in " + file(name) + " cannot be read: " + e.getMessage(), e);
        }
        return new Names(uri, hosts);
    }

    /** Makes a key and a certificate for the holder {@code name}, which replace those that it has. */
    public void issue(String name, Names names, int days) throws OperatingFault, IOException {
        issue(name, names, Duration.ofDays(days));
    }

    /** The same for any validity. */
    public void issue(String name, Names names, Duration validity) throws OperatingFault, IOException {
        X509Certificate former = has(name) ? certificateIn(file(name)) : null;
        X500Name subject = former == null ? AuthorityKey.named(name) : AuthorityKey.subjectOf(former);
        CertifiedKey issued = issuer.issue(subject, names, validity);
        if (former != null) {
            List<X509Certificate> replaced = new ArrayList<>(replaced(name));
            replaced.add(former);
            PemOutput.write(replacedFile(name), replaced);
        }
        PemOutput.write(keyFile(name), issued.key());
        PemOutput.write(file(name), issued.chain());
    }

    /** The earlier certificates of the holder {@code name} that have not expired, and whose authority is trusted. */
    public List<X509Certificate> replaced(String name) throws OperatingFault {
        if (!Files.exists(replacedFile(name))) {
            return List.of();
        }
        List<X509Certificate> bundle = bundle();
        return PemFile.read(replacedFile(name)).certificates().stream()
                .filter(certificate -> !hasExpired(certificate))
                .filter(certificate -> isIssuedBy(bundle, certificate))
                .toList();
    }

    private static boolean isIssuedBy(List<X509Certificate> authorities, X509Certificate certificate) {
        return authorities.stream().anyMatch(authority -> CertifiedKey.isIssuer(authority, certificate));
    }

    /**
     * Whether a trusted authority vouches for the holder {@code name}. If none does, its files may belong to another
     * system, or it was revoked by an authority that has been retired with its list.
     */
    public boolean isTrusted(String name) throws OperatingFault {
        List<X509Certificate> bundle = bundle();
        return PemFile.read(file(name)).certificates().stream()
                .anyMatch(certificate -> isIssuedBy(bundle, certificate));
    }

    private static boolean hasExpired(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().isBefore(Instant.now());
    }

    /** Whether a revocation list names the present certificate of the holder {@code name}. */
    public boolean isRevoked(String name) throws OperatingFault {
        X509Certificate certificate = certificateIn(file(name));
        return lists().stream().anyMatch(list -> list.isRevoked(certificate));
    }

    /** Adds an empty list of the issuing authority if it has none and may sign one; whether it did. */
    public boolean prepareList() throws OperatingFault, IOException {
        List<X509CRL> lists = new ArrayList<>(lists());
        if (!issuer.signsLists() || !listsOf(issuer, lists).isEmpty()) {
            return false;
        }
        lists.add(issuer.list(List.of(), List.of()));
        PemOutput.write(listFile(), lists);
        return true;
    }

    /** Adds all {@code certificates} to the lists of their authorities, or fails and adds none. */
    public void revoke(List<X509Certificate> certificates) throws OperatingFault, IOException {
        List<AuthorityKey> authorities = new ArrayList<>(List.of(issuer));
        if (Files.exists(keyFile("ca-old"))) {
            authorities.add(AuthorityKey.read(bundleFile(), keyFile("ca-old")));
        }
        List<X509CRL> lists = new ArrayList<>(lists());
        List<X509Certificate> left = new ArrayList<>(certificates);
        for (AuthorityKey authority : authorities) {
            List<X509CRL> earlier = listsOf(authority, lists);
            List<X509Certificate> own = left.stream()
                    .filter(certificate -> CertifiedKey.isIssuer(authority.certificate(), certificate))
                    .toList();
            if (!own.isEmpty() && authority.signsLists()) {
                left.removeAll(own);
                lists.removeAll(earlier);
                lists.add(authority.list(
                        earlier,
                        own.stream()
                                .distinct()
                                .filter(certificate -> earlier.stream().noneMatch(list -> list.isRevoked(certificate)))
                                .toList()));
            }
        }
        if (!left.isEmpty()) {
            throw new OperatingFault("the certificate of " + left.get(0).getSubjectX500Principal() + " is from "
                    + left.get(0).getIssuerX500Principal() + ", for which no key in " + directory
                    + " may sign a revocation list (key usage cRLSign): revoke it at that authority");
        }
        PemOutput.write(listFile(), lists);
    }

    /** Makes a new authority, which issues from now on. The former authorities stay trusted. */
    public void addAuthority(Duration validity) throws OperatingFault, IOException {
        addAuthority(AuthorityKey.create(validity));
    }

    /** The same with an authority that exists. Its issuers are not trusted, since they vouch for others too. */
    public void addAuthority(Path certificateFile, Path keyFile) throws OperatingFault, IOException {
        AuthorityKey next = AuthorityKey.read(certificateFile, keyFile);
        if (hasExpired(next.certificate())) {
            throw new OperatingFault("the authority in " + certificateFile + " has expired: name a valid one");
        }
        addAuthority(next);
    }

    /** The key that issues is replaced last, so the directory is usable after every step. */
    private void addAuthority(AuthorityKey next) throws OperatingFault, IOException {
        if (Files.exists(keyFile("ca-old"))) {
            throw new OperatingFault("the authority in " + directory + " is being replaced already: finish with steppe"
                    + " tls renew, and steppe tls authority retire");
        }
        PemOutput.write(
                bundleFile(),
                Stream.concat(Stream.of(next.certificate()), bundle().stream())
                        .distinct()
                        .toList());
        PemOutput.write(keyFile("ca-old"), issuer.own().key());
        PemOutput.write(keyFile("ca"), next.own().key());
        issuer = next;
        var _ = prepareList();
    }

    /** Ends the trust in all authorities but the issuing one; fails while a holder needs another. */
    public void retireOthers() throws OperatingFault, IOException {
        if (issuer.own().chain().containsAll(bundle()) && !Files.exists(keyFile("ca-old"))) {
            throw new OperatingFault(bundleFile() + " has no former authority: begin with steppe tls authority add");
        }
        List<String> behind = new ArrayList<>();
        for (String name : holders()) {
            X509Certificate certificate = certificateIn(file(name));
            if (!CertifiedKey.isIssuer(issuer.certificate(), certificate)
                    && isTrusted(name)
                    && !hasExpired(certificate)
                    && !isRevoked(name)) {
                behind.add(name);
            }
        }
        if (!behind.isEmpty()) {
            throw new OperatingFault(String.join(", ", behind) + " would be locked out, as their certificates are from"
                    + " a former authority: run steppe tls renew and install the files, or revoke them");
        }
        if (Files.exists(listFile())) {
            PemOutput.write(listFile(), listsOf(issuer, lists()));
        }
        // A common root would go on vouching for the former authority.
        PemOutput.write(bundleFile(), List.of(issuer.certificate()));
        Files.deleteIfExists(keyFile("ca-old"));
    }

    private List<X509Certificate> bundle() throws OperatingFault {
        return PemFile.read(bundleFile()).certificates();
    }

    private List<X509CRL> lists() throws OperatingFault {
        return Files.exists(listFile()) ? PemFile.read(listFile()).revocationLists() : List.of();
    }

    private static List<X509CRL> listsOf(AuthorityKey authority, List<X509CRL> lists) {
        return lists.stream()
                .filter(list -> CertificateCheck.isSignedBy(list, authority.certificate()))
                .toList();
    }
}
