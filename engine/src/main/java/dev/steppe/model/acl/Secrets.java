package dev.steppe.model.acl;

import dev.steppe.base.Invariant;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Turns secrets into what may be stored. A secret is a random UUID, so its hash needs neither salt nor stretching. */
public final class Secrets {
    private static final int UUID_LENGTH = 36;
    private static final int HASH_LENGTH = 64;

    private Secrets() {}

    /** SHA-256 of the text in UTF-8, as 64 hexadecimal digits. */
    public static String hash(String secret) {
        return HexFormat.of().formatHex(digest("SHA-256", secret));
    }

    /** Whether the secret has the form of a workload identity: its header is a JSON object in Base64. */
    public static boolean isJwt(String secret) {
        return secret.startsWith("eyJ") && secret.indexOf('.') > 0;
    }

    /** Whether the text has the form of a UUID. */
    public static boolean isUuid(String text) {
        boolean isUuid = text.length() == UUID_LENGTH;
        for (int i = 0; i < UUID_LENGTH && isUuid; i++) {
            isUuid = (i == 8 || i == 13 || i == 18 || i == 23)
                    ? text.charAt(i) == '-'
                    : HexFormat.isHexDigit(text.charAt(i));
        }
        return isUuid;
    }

    static boolean isHash(String text) {
        return text.length() == HASH_LENGTH && text.chars().allMatch(HexFormat::isHexDigit);
    }

    /** Encrypts a UUID with a pad that is derived from {@code oneTimeSecret}, which must seal nothing else. */
    public static String seal(String secret, String oneTimeSecret) {
        return HexFormat.of().formatHex(padded(secret.getBytes(StandardCharsets.UTF_8), oneTimeSecret));
    }

    /** The inverse of {@link #seal}. */
    public static String unseal(String sealed, String oneTimeSecret) {
        return new String(padded(HexFormat.of().parseHex(sealed), oneTimeSecret), StandardCharsets.UTF_8);
    }

    private static byte[] padded(byte[] bytes, String oneTimeSecret) {
        if (bytes.length != UUID_LENGTH) {
            throw new IllegalArgumentException("a secret must be a UUID");
        }
        byte[] pad = digest("SHA-512", "seal " + oneTimeSecret);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] ^= pad[i];
        }
        return bytes;
    }

    private static byte[] digest(String algorithm, String text) {
        try {
            return MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException missing) {
            throw Invariant.broken("the JVM lacks a hash function", algorithm);
        }
    }
}
