package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A file with certificates, revocation lists or a private key, in any order and with any text between them.
 * Certificates and lists may also be in DER. Every fault names the file, and none quotes it. Immutable.
 */
@Internal
public final class PemFile {
    private static final int FILE_MAX_BYTES = 1 << 20;
    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";
    private static final String PKCS8 = "PRIVATE KEY";
    private static final List<String> TRADITIONAL_KEYS = List.of("RSA PRIVATE KEY", "EC PRIVATE KEY");
    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA");

    private final Path file;
    private final byte[] bytes;
    private final List<Block> blocks = new ArrayList<>();

    private record Block(String label, String body) {
        byte[] decoded() {
            return Base64.getMimeDecoder().decode(body);
        }
    }

    private PemFile(Path file, byte[] bytes) throws OperatingFault {
        this.file = file;
        this.bytes = bytes;
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        for (int begin = text.indexOf(BEGIN); begin >= 0; ) {
            int labelEnd = text.indexOf(DASHES, begin + BEGIN.length());
            String label = labelEnd < 0 ? "" : text.substring(begin + BEGIN.length(), labelEnd);
            int end = labelEnd < 0 ? -1 : text.indexOf("-----END " + label + DASHES, labelEnd + DASHES.length());
            if (end < 0) {
                throw new OperatingFault(file + " has a BEGIN line without its END line: copy the whole file");
            }
            blocks.add(new Block(label, text.substring(labelEnd + DASHES.length(), end)));
            begin = text.indexOf(BEGIN, end);
        }
    }

    /** Reads {@code file}, which may have 1 MiB. */
    public static PemFile read(Path file) throws OperatingFault {
        return new PemFile(file, bytes(file));
    }

    static byte[] bytes(Path file) throws OperatingFault {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_MAX_BYTES + 1);
            if (bytes.length > FILE_MAX_BYTES) {
                throw new OperatingFault(file + " has more than " + FILE_MAX_BYTES + " bytes: name a file for TLS");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new OperatingFault(file + " does not exist: check its name", e);
        } catch (AccessDeniedException e) {
            throw new OperatingFault(file + " may not be read by this user: check its owner and mode", e);
        } catch (IOException e) {
            throw new OperatingFault(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Whether the file has a certificate in PEM. */
    public boolean hasCertificates() {
        return blocks.stream().anyMatch(PemFile::isCertificate);
    }

    private static boolean isCertificate(Block block) {
        return block.label().endsWith("CERTIFICATE") || block.label().equals("PKCS7");
    }

    /** The certificates in the order of the file; fails if there is none. */
    public List<X509Certificate> certificates() throws OperatingFault {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            List<byte[]> parts = blocks.isEmpty()
                    ? List.of(bytes)
                    : blocks.stream()
                            .filter(PemFile::isCertificate)
                            .map(Block::decoded)
                            .toList();
            for (byte[] part : parts) {
                factory.generateCertificates(new ByteArrayInputStream(part))
                        .forEach(certificate -> found.add((X509Certificate) certificate));
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            // The platform throws all kinds of exceptions on unforeseen certificates.
            throw new OperatingFault(file + " holds no readable certificate, or a damaged one: name a file in PEM", e);
        }
        if (found.isEmpty()) {
            throw new OperatingFault(file + " holds no certificate: name a file with BEGIN CERTIFICATE");
        }
        return List.copyOf(found);
    }

    /** The revocation lists; none only if the file is empty. */
    public List<X509CRL> revocationLists() throws OperatingFault {
        List<X509CRL> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            List<byte[]> parts = blocks.isEmpty()
                    ? List.of(bytes)
                    : blocks.stream()
                            .filter(block -> block.label().equals("X509 CRL"))
                            .map(Block::decoded)
                            .toList();
            for (byte[] part : parts) {
                factory.generateCRLs(new ByteArrayInputStream(part)).forEach(list -> found.add((X509CRL) list));
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new OperatingFault(file + " holds no readable revocation list: name a file in PEM or DER", e);
        }
        if (found.isEmpty() && bytes.length > 0) {
            throw new OperatingFault(file + " holds no revocation list: name a file with BEGIN X509 CRL");
        }
        return List.copyOf(found);
    }

    /** The first private key: RSA, EC or EdDSA, as PKCS #8, PKCS #1 or SEC 1, and not encrypted. */
    public PrivateKey key() throws OperatingFault {
        Block block = blocks.stream()
                .filter(candidate -> candidate.label().endsWith(PKCS8))
                .findFirst()
                .orElseThrow(() -> new OperatingFault(file + " holds no private key: name a file in PEM that has one"));
        if (block.label().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
            throw new OperatingFault(
                    "the key in " + file + " is encrypted: decrypt it with openssl pkey -in " + file + " -out FILE");
        }
        try {
            return decode(new PKCS8EncodedKeySpec(pkcs8(block)));
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw unusableKey(); // The cause is left out, because its message could contain bytes of the key.
        }
    }

    /**
     * Tries the key factory of each algorithm. The platform has no public way to read a key's algorithm, but each
     * factory refuses the keys of the other algorithms.
     */
    private static PrivateKey decode(PKCS8EncodedKeySpec encoded) throws GeneralSecurityException {
        InvalidKeySpecException refusals = new InvalidKeySpecException();
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException refusal) {
                refusals.addSuppressed(refusal);
            }
        }
        throw refusals;
    }

    private OperatingFault unusableKey() {
        return new OperatingFault("the key in " + file
                + " is damaged, or of an unusable kind: use RSA, Ed25519, or EC with the named curve P-256, P-384 or"
                + " P-521");
    }

    private byte[] pkcs8(Block block) throws OperatingFault, IOException {
        if (!TRADITIONAL_KEYS.contains(block.label())) {
            return block.decoded();
        }
        try {
            return TraditionalKeys.toPkcs8(block.label(), block.decoded());
        } catch (NoClassDefFoundError e) {
            throw new OperatingFault(
                    "the key in " + file + " is not PKCS #8: convert it with openssl pkey, or add"
                            + " org.bouncycastle:bcprov-jdk18on to the class path",
                    e);
        }
    }
}
