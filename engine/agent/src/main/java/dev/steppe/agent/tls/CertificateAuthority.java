package dev.steppe.agent.tls;

import dev.steppe.base.OperatingFault;
import dev.steppe.der.Der;
import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Signs the certificates of a cluster. Its own files are {@code ca.pem} and {@code ca-key.pem}; a holder {@code NAME}
 * gets {@code NAME.pem} and {@code NAME-key.pem}. Only the owner can read the keys. Owned by one thread.
 */
public final class CertificateAuthority {
    private static final String NAME = "ca";
    private static final String SUBJECT = "CN=steppe authority";
    private static final int AUTHORITY_DAYS = 3_650;
    private static final Duration CLOCK_DIFFERENCE = Duration.ofMinutes(5);
    private static final int SERIAL_BITS = 127;
    private static final int KEY_ID_BYTES = 20;

    private final Path directory;
    private final PublicKey publicKey;
    private final PrivateKey privateKey;

    private CertificateAuthority(Path directory, PublicKey publicKey, PrivateKey privateKey) {
        this.directory = directory;
        this.publicKey = publicKey;
        this.privateKey = privateKey;
    }

    /**
     * Names of a holder.
     *
     * @param uri its name in the cluster; empty for one that is no member
     * @param hosts names and addresses under which it is reached
     */
    public record Names(String uri, List<String> hosts) {
        /** Takes an ordered copy. */
        public Names {
            hosts = List.copyOf(hosts);
        }
    }

    /** The authority in {@code directory}; the first call makes it. */
    public static CertificateAuthority in(Path directory) throws OperatingFault, IOException {
        Path file = directory.resolve(NAME + ".pem");
        try {
            if (!Files.exists(file)) {
                KeyPair keys = newKeys();
                CertificateAuthority created = new CertificateAuthority(
                        Files.createDirectories(directory), keys.getPublic(), keys.getPrivate());
                created.write(NAME, keys, created.signed(SUBJECT, keys.getPublic(), AUTHORITY_DAYS, List.of()));
                return created;
            }
            try (InputStream in = Files.newInputStream(file)) {
                PublicKey known = CertificateFactory.getInstance("X.509")
                        .generateCertificate(in)
                        .getPublicKey();
                return new CertificateAuthority(directory, known, readKey(directory.resolve(NAME + "-key.pem")));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new OperatingFault("the authority in " + directory + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Whether the holder {@code name} has a certificate already. */
    public boolean has(String name) {
        return Files.exists(directory.resolve(name + ".pem"));
    }

    /** Makes a key and a certificate for the holder {@code name}. */
    public void issue(String name, Names names, int days) throws OperatingFault, IOException {
        try {
            KeyPair keys = newKeys();
            List<byte[]> alternatives = new ArrayList<>();
            if (!names.uri().isEmpty()) {
                alternatives.add(Der.value(0x86, names.uri().getBytes(StandardCharsets.US_ASCII)));
            }
            for (String host : names.hosts()) {
                byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
                alternatives.add(
                        address == null
                                ? Der.value(0x82, host.getBytes(StandardCharsets.US_ASCII))
                                : Der.value(0x87, address));
            }
            write(name, keys, signed("CN=" + name, keys.getPublic(), days, alternatives));
        } catch (GeneralSecurityException e) {
            throw new OperatingFault("the certificate of " + name + " cannot be made: " + e.getMessage(), e);
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static PrivateKey readKey(Path file) throws IOException, GeneralSecurityException {
        StringBuilder body = new StringBuilder();
        Files.readAllLines(file).stream()
                .filter(line -> !line.startsWith("-----"))
                .forEach(body::append);
        byte[] encoded = Base64.getDecoder().decode(body.toString().strip());
        return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
    }

    /** A certificate of this authority; its own one if {@code alternatives} is empty. */
    private byte[] signed(String subject, PublicKey holder, int days, List<byte[]> alternatives)
            throws GeneralSecurityException {
        boolean isOwn = alternatives.isEmpty();
        List<byte[]> extensions = new ArrayList<>();
        extensions.add(extension(
                "2.5.29.19", true, isOwn ? Der.sequence(Der.value(Der.BOOLEAN, new byte[] {-1})) : Der.sequence()));
        byte[] keyUsage = isOwn ? new byte[] {1, 6} : new byte[] {7, (byte) 0x80};
        extensions.add(extension("2.5.29.15", true, Der.value(Der.BITS, keyUsage)));
        // Strict verifiers insist on the identifiers of both keys.
        extensions.add(extension("2.5.29.14", false, Der.value(Der.BYTES, keyId(holder))));
        extensions.add(extension("2.5.29.35", false, Der.sequence(Der.value(0x80, keyId(publicKey)))));
        if (!isOwn) {
            byte[] bothEnds = Der.sequence(Der.objectId("1.3.6.1.5.5.7.3.1"), Der.objectId("1.3.6.1.5.5.7.3.2"));
            extensions.add(extension("2.5.29.37", false, bothEnds));
            extensions.add(extension("2.5.29.17", false, Der.sequence(alternatives.toArray(byte[][]::new))));
        }
        byte[] algorithm = Der.sequence(Der.objectId("1.2.840.10045.4.3.2"));
        Instant now = Instant.now();
        byte[] body = Der.sequence(
                Der.value(0xA0, Der.value(Der.INTEGER, new byte[] {2})),
                Der.value(Der.INTEGER, new BigInteger(SERIAL_BITS, new SecureRandom()).toByteArray()),
                algorithm,
                new X500Principal(SUBJECT).getEncoded(),
                Der.sequence(Der.time(now.minus(CLOCK_DIFFERENCE)), Der.time(now.plus(Duration.ofDays(days)))),
                new X500Principal(subject).getEncoded(),
                holder.getEncoded(),
                Der.value(0xA3, Der.sequence(extensions.toArray(byte[][]::new))));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(privateKey);
        signature.update(body);
        return Der.sequence(body, algorithm, Der.value(Der.BITS, Der.joined(new byte[1], signature.sign())));
    }

    private static byte[] extension(String id, boolean isCritical, byte[] content) {
        byte[] critical = isCritical ? Der.value(Der.BOOLEAN, new byte[] {-1}) : new byte[0];
        return Der.sequence(Der.objectId(id), critical, Der.value(Der.BYTES, content));
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_ID_BYTES);
    }

    /** Writes the certificate last: where it is, the key is, too. */
    private void write(String name, KeyPair keys, byte[] encoded) throws IOException, GeneralSecurityException {
        X509Certificate certificate = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
        certificate.verify(publicKey);
        Path key = directory.resolve(name + "-key.pem");
        Files.deleteIfExists(key);
        Files.createFile(key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(key, pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
        Files.writeString(directory.resolve(name + ".pem"), pem("CERTIFICATE", encoded), StandardOpenOption.CREATE_NEW);
    }

    private static String pem(String kind, byte[] encoded) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
    }
}
