package dev.steppe.client.artifact;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a download must hash to.
 *
 * @param digits hexadecimal, in lower case; their number tells the algorithm
 */
record Checksum(String digits) {
    private static final Map<Integer, String> ALGORITHMS =
            Map.of(32, "MD5", 40, "SHA-1", 64, "SHA-256", 128, "SHA-512");

    /** Reads {@code sha256:DIGITS}, or the digits alone. */
    static Checksum of(String written) throws ArtifactFault {
        String text = written.toLowerCase(Locale.ROOT);
        int colon = text.indexOf(':');
        String digits = text.substring(colon + 1);
        String algorithm = ALGORITHMS.getOrDefault(digits.length(), "").replace("-", "");
        if (!isDigits(digits) || (colon >= 0 && !text.substring(0, colon).equalsIgnoreCase(algorithm))) {
            throw ArtifactFault.badValue(
                    text,
                    "the checksum \"" + ArtifactAddress.redacted(text)
                            + "\" is malformed; write one such as sha256:0f3a…, or file: and the address of a list");
        }
        return new Checksum(digits);
    }

    private static boolean isDigits(String text) {
        return ALGORITHMS.containsKey(text.length()) && text.chars().allMatch(c -> Character.digit(c, 16) >= 0);
    }

    /**
     * Finds a file in a list as {@code sha256sum} writes it, {@code DIGITS NAME} or {@code SHA256 (NAME) = DIGITS}.
     * Digits alone stand for any file.
     */
    static Checksum inList(String list, String fileName) throws ArtifactFault {
        for (String line : list.lines().map(String::strip).toList()) {
            int close = line.lastIndexOf(") = ");
            String[] words = line.replace('\t', ' ').split(" ", 2);
            String digits = close < 0 ? words[0] : line.substring(close + ") = ".length());
            String name = close >= 0 ? line.substring(0, close) : words.length > 1 ? " " + words[1] : "";
            boolean isOfFile = name.isEmpty()
                    || List.of(" ", "*", "/", "(").stream().anyMatch(before -> name.endsWith(before + fileName));
            if (isOfFile && isDigits(digits)) {
                return of(digits);
            }
        }
        throw ArtifactFault.transientFault("the list of checksums has none for " + fileName);
    }

    MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance(ALGORITHMS.get(digits.length()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has these algorithms", e);
        }
    }
}
