package dev.steppe.transport.tls;

import dev.steppe.base.OperatingFault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The files of one {@link TlsConfig}, read once and checked against each other: authorities are authorities, the key
 * matches the certificate, and revocation lists are signed by an authority. A list that is past its next update remains
 * in force: what it revokes stays revoked, and an outdated list refuses no other certificate.
 */
record TlsFiles(List<X509Certificate> authorities, CertifiedKey own, List<X509CRL> revocations) {
    static TlsFiles read(TlsConfig config) throws OperatingFault {
        try {
            TlsFiles files =
                    config instanceof TlsConfig.Pem pem ? fromPem(pem) : fromKeyStores((TlsConfig.KeyStores) config);
            files.check(config);
            return files;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new OperatingFault("the TLS material of " + config + " cannot be read: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            // The platform throws all kinds of exceptions on unforeseen keys and certificates.
            throw new OperatingFault(
                    "the TLS material of " + config + " holds a key or certificate that this platform cannot read: "
                            + e.getClass().getSimpleName(),
                    e);
        }
    }

    X509Certificate[] chainArray() {
        return own.chain().toArray(new X509Certificate[0]);
    }

    private static TlsFiles fromPem(TlsConfig.Pem pem) throws OperatingFault, IOException {
        CertifiedKey own = CertifiedKey.read(pem.chain(), pem.key());
        checkPrivate(pem.key());
        return new TlsFiles(PemFile.read(pem.authorities()).certificates(), own, lists(pem));
    }

    private static TlsFiles fromKeyStores(TlsConfig.KeyStores stores)
            throws OperatingFault, IOException, GeneralSecurityException {
        char[] password = password(stores.password());
        try {
            KeyStore trust = keyStore(stores.trustStore(), password);
            List<X509Certificate> authorities = new ArrayList<>();
            for (String alias : sortedAliases(trust)) {
                if (trust.isCertificateEntry(alias)
                        && trust.getCertificate(alias) instanceof X509Certificate certificate) {
                    authorities.add(certificate);
                }
            }
            KeyStore own = keyStore(stores.keyStore(), password);
            List<String> keyed = new ArrayList<>();
            for (String alias : sortedAliases(own)) {
                if (own.isKeyEntry(alias)) {
                    keyed.add(alias);
                }
            }
            if (keyed.size() != 1) {
                throw new OperatingFault(
                        "key store " + stores.keyStore() + " must hold one key, and holds " + keyed.size() + ".");
            }
            PrivateKey key = (PrivateKey) own.getKey(keyed.get(0), password);
            CertifiedKey certified = CertifiedKey.of(key, x509(List.of(own.getCertificateChain(keyed.get(0)))))
                    .orElseThrow(() -> new OperatingFault(
                            "the private key in " + stores.keyStore() + " is not that of its certificate."));
            return new TlsFiles(authorities, certified, lists(stores));
        } finally {
            Arrays.fill(password, '\0');
        }
    }

    private void check(TlsConfig config) throws OperatingFault {
        Path file =
                config instanceof TlsConfig.Pem pem ? pem.authorities() : ((TlsConfig.KeyStores) config).trustStore();
        checkAuthorities(authorities, file);
        List<X509Certificate> signers = new ArrayList<>(authorities);
        signers.addAll(own.chain().subList(1, own.chain().size()));
        for (X509CRL list : revocations) {
            if (signers.stream().noneMatch(signer -> CertificateCheck.isSignedBy(list, signer))) {
                throw new OperatingFault("the revocation list of " + list.getIssuerX500Principal() + " in "
                        + config.revocations().orElseThrow() + " is not signed by an authority of this cluster: remove"
                        + " the list, or add its authority to " + file);
            }
        }
    }

    static void checkAuthorities(List<X509Certificate> authorities, Path file) throws OperatingFault {
        if (authorities.isEmpty()) {
            throw new OperatingFault(file + " holds no authority.");
        }
        for (X509Certificate authority : authorities) {
            if (authority.getBasicConstraints() < 0) {
                throw new OperatingFault("the certificate of " + authority.getSubjectX500Principal() + " in " + file
                        + " is listed as an authority, but is not a CA certificate: remove it");
            }
        }
    }

    private static List<X509Certificate> x509(Collection<? extends Certificate> certificates) throws OperatingFault {
        List<X509Certificate> found = new ArrayList<>();
        for (Certificate certificate : certificates) {
            if (!(certificate instanceof X509Certificate x509)) {
                throw new OperatingFault("a certificate is of another kind than X.509: " + certificate.getType());
            }
            found.add(x509);
        }
        return List.copyOf(found);
    }

    private static List<X509CRL> lists(TlsConfig config) throws OperatingFault {
        return config.revocations().isEmpty()
                ? List.of()
                : PemFile.read(config.revocations().get()).revocationLists();
    }

    private static char[] password(Path file) throws OperatingFault, IOException {
        checkPrivate(file);
        String text = new String(PemFile.bytes(file), StandardCharsets.UTF_8);
        int end = text.indexOf('\n');
        return (end < 0 ? text : text.substring(0, end)).strip().toCharArray();
    }

    private static KeyStore keyStore(Path file, char[] password)
            throws OperatingFault, IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(new ByteArrayInputStream(PemFile.bytes(file)), password);
        return store;
    }

    private static List<String> sortedAliases(KeyStore store) throws GeneralSecurityException {
        List<String> aliases = Collections.list(store.aliases());
        Collections.sort(aliases);
        return aliases;
    }

    private static boolean knowsOwners(Path file) {
        try {
            return Files.getFileStore(file).supportsFileAttributeView("posix");
        } catch (IOException noMount) {
            // In a chroot, and in some containers, Java finds no file store for an existing file.
            return file.getFileSystem().supportedFileAttributeViews().contains("posix");
        }
    }

    /** Where the file system knows owners, only the owner, and at most the group, may read a secret. */
    private static void checkPrivate(Path file) throws OperatingFault, IOException {
        if (!knowsOwners(file)) {
            return;
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        if (permissions.contains(PosixFilePermission.OTHERS_READ)
                || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new OperatingFault(
                    "file " + file + " is a secret, and everybody may read or write it: close it with chmod 600");
        }
    }
}
