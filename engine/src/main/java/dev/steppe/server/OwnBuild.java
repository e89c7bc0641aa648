package dev.steppe.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.security.CodeSource;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Names the program that runs, since many builds share a version. */
public final class OwnBuild {
    private static final int DIGEST_BYTES = 4;
    private static final int VERSION_MAX_COUNT = 48;
    private static final String DIGEST = readDigest();

    private OwnBuild() {}

    /** The version and the {@link #digest}, such as {@code 1.0.0+9f86d081}, as far as either is known. */
    public static String name() {
        String version = OwnBuild.class.getPackage().getImplementationVersion();
        // The manifest may be that of an embedder's jar, with any text.
        boolean isUsable = version != null
                && version.length() <= VERSION_MAX_COUNT
                && version.chars().allMatch(c -> c > ' ' && c < 127);
        String jar = DIGEST.isEmpty() ? "unpackaged" : DIGEST;
        return isUsable ? version + "+" + jar : jar;
    }

    /** The first digits of the SHA-256 of the jar that contains the engine; empty if there is no jar to read. */
    public static String digest() {
        return DIGEST;
    }

    private static String readDigest() {
        CodeSource source = OwnBuild.class.getProtectionDomain().getCodeSource();
        URL jar = source == null ? null : source.getLocation();
        if (jar == null || (jar.getProtocol().equals("file") && jar.getPath().endsWith("/"))) {
            return "";
        }
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            try (InputStream bytes = new DigestInputStream(jar.openStream(), digest)) {
                bytes.transferTo(OutputStream.nullOutputStream());
            }
            return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
        } catch (IOException | NoSuchAlgorithmException unreadable) {
            return "";
        }
    }
}
