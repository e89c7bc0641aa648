package dev.steppe.doctor;

import dev.steppe.console.BuildVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Names the program that runs, since many builds share a version. */
public final class Build {
    private static final int DIGEST_BYTES = 4;

    private Build() {}

    /** The version, and the first digits of the jar's SHA-256 if there is a jar to read. */
    public static String describe() {
        String version = new BuildVersion().getVersion()[0];
        try {
            Path jar = Path.of(Build.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            try (InputStream bytes = new DigestInputStream(Files.newInputStream(jar), digest)) {
                bytes.transferTo(OutputStream.nullOutputStream());
            }
            return version + ", jar " + HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
        } catch (IOException | URISyntaxException | NoSuchAlgorithmException noJar) {
            return version;
        }
    }
}
