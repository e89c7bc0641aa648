package dev.steppe.agent.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509Extension;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemObject;

/** Replaces files in one step, so that an agent which reloads meanwhile never reads half of one. */
final class PemOutput {
    private PemOutput() {}

    /** As PKCS #8, which only the owner can read. */
    static void write(Path file, PrivateKey key) throws IOException {
        write(file, List.of(new PemObject("PRIVATE KEY", key.getEncoded())), "rw-------");
    }

    /** Certificates or revocation lists. */
    static void write(Path file, List<? extends X509Extension> signed) throws IOException {
        write(file, signed, "rw-r--r--");
    }

    private static void write(Path file, List<?> objects, String mode) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object object : objects) {
                writer.writeObject(object);
            }
        }
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Path whole = Files.createTempFile(Files.createDirectories(directory), ".", ".new");
        try {
            Files.writeString(whole, text.toString(), StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
            Files.setPosixFilePermissions(whole, PosixFilePermissions.fromString(mode));
            Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(whole);
        }
    }
}
