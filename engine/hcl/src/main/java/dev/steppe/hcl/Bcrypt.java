package dev.steppe.hcl;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The password hash bcrypt: Blowfish whose key schedule is repeated 2^cost times. */
final class Bcrypt {
    static final int SALT_BYTES = 16;
    static final int COST_MIN = 4;

    private static final String DIGITS = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int KEY_MAX_BYTES = 72;
    private static final int SUBKEYS = 18;
    private static final int WORDS = SUBKEYS + 4 * 256;

    /** The subkeys, then the four tables of Blowfish. */
    private final int[] state;

    private Bcrypt(int[] state) {
        this.state = state;
    }

    /** Computed once, on first use. */
    private static final class Start {
        static final int[] STATE = digitsOfPi();
    }

    /** The first binary digits of pi behind the point, from pi = 16 atan(1/5) - 4 atan(1/239). */
    private static int[] digitsOfPi() {
        int bits = WORDS * Integer.SIZE;
        int guard = 64;
        BigInteger one = BigInteger.ONE.shiftLeft(bits + guard);
        BigInteger pi = inverseTangent(5, one)
                .shiftLeft(4)
                .subtract(inverseTangent(239, one).shiftLeft(2));
        BigInteger fraction = pi.shiftRight(guard).mod(BigInteger.ONE.shiftLeft(bits));
        int[] words = new int[WORDS];
        for (int i = WORDS - 1; i >= 0; i--) {
            words[i] = fraction.intValue();
            fraction = fraction.shiftRight(Integer.SIZE);
        }
        return words;
    }

    private static BigInteger inverseTangent(int divisor, BigInteger one) {
        BigInteger square = BigInteger.valueOf((long) divisor * divisor);
        BigInteger power = one.divide(BigInteger.valueOf(divisor));
        BigInteger sum = power;
        for (int i = 3; power.signum() != 0; i += 2) {
            power = power.divide(square);
            BigInteger term = power.divide(BigInteger.valueOf(i));
            sum = i % 4 == 3 ? sum.subtract(term) : sum.add(term);
        }
        return sum;
    }

    /** The hash of {@code password} with its parameters, as {@code $2a$10$…}. Only the first 72 bytes count. */
    static String hash(String password, int cost, byte[] salt) {
        byte[] key = Arrays.copyOf(
                (password + "\0").getBytes(StandardCharsets.UTF_8),
                Math.min(KEY_MAX_BYTES, password.getBytes(StandardCharsets.UTF_8).length + 1));
        Bcrypt cipher = new Bcrypt(Start.STATE.clone());
        cipher.expand(key, salt);
        for (long i = 0; i < 1L << cost; i++) {
            cipher.expand(key, new byte[SALT_BYTES]);
            cipher.expand(salt, new byte[SALT_BYTES]);
        }
        ByteBuffer text = ByteBuffer.wrap("OrpheanBeholderScryDoubt".getBytes(StandardCharsets.US_ASCII));
        for (int at = 0; at < text.capacity(); at += Long.BYTES) {
            long block = text.getLong(at);
            for (int i = 0; i < 64; i++) {
                block = cipher.encrypt(block);
            }
            text.putLong(at, block);
        }
        return "$2a$" + (cost < 10 ? "0" : "") + cost + "$" + encoded(salt, 22)
                + encoded(Arrays.copyOf(text.array(), text.capacity() - 1), 31);
    }

    private void expand(byte[] key, byte[] salt) {
        int at = 0;
        for (int i = 0; i < SUBKEYS; i++) {
            int word = 0;
            for (int j = 0; j < Integer.BYTES; j++) {
                word = (word << Byte.SIZE) | (key[at] & 0xFF);
                at = (at + 1) % key.length;
            }
            state[i] ^= word;
        }
        ByteBuffer halves = ByteBuffer.wrap(salt);
        long block = 0;
        for (int i = 0; i < WORDS; i += 2) {
            block = encrypt(block ^ halves.getLong(i % 4 == 0 ? 0 : Long.BYTES));
            state[i] = (int) (block >>> Integer.SIZE);
            state[i + 1] = (int) block;
        }
    }

    private long encrypt(long block) {
        int left = (int) (block >>> Integer.SIZE);
        int right = (int) block;
        for (int round = 0; round < SUBKEYS - 2; round++) {
            left ^= state[round];
            right ^= (state[SUBKEYS + (left >>> 24)] + state[SUBKEYS + 256 + (left >>> 16 & 0xFF)]
                            ^ state[SUBKEYS + 512 + (left >>> 8 & 0xFF)])
                    + state[SUBKEYS + 768 + (left & 0xFF)];
            int swapped = left;
            left = right;
            right = swapped;
        }
        return ((long) (right ^ state[SUBKEYS - 1]) << Integer.SIZE) | ((left ^ state[SUBKEYS - 2]) & 0xFFFFFFFFL);
    }

    private static String encoded(byte[] bytes, int length) {
        StringBuilder text = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            int bit = i * 6;
            int first = bytes[bit / 8] & 0xFF;
            int second = bit / 8 + 1 < bytes.length ? bytes[bit / 8 + 1] & 0xFF : 0;
            text.append(DIGITS.charAt((((first << 8) | second) >> (10 - bit % 8)) & 63));
        }
        return text.toString();
    }
}
