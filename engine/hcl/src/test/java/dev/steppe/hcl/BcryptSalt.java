package dev.steppe.hcl;

import java.math.BigInteger;
import java.util.Arrays;

/** Reads the salt of a bcrypt hash. */
final class BcryptSalt {
    private static final String DIGITS = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private BcryptSalt() {}

    static byte[] of(String text) {
        BigInteger bits = BigInteger.ZERO;
        for (int i = 0; i < text.length(); i++) {
            bits = bits.shiftLeft(6).or(BigInteger.valueOf(DIGITS.indexOf(text.charAt(i))));
        }
        byte[] bytes = bits.shiftRight(text.length() * 6 - 128).toByteArray();
        byte[] salt = new byte[16];
        int length = Math.min(16, bytes.length);
        System.arraycopy(bytes, bytes.length - length, salt, 16 - length, length);
        return Arrays.copyOf(salt, 16);
    }
}
