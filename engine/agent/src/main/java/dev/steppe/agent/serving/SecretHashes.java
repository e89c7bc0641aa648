package dev.steppe.agent.serving;

import dev.steppe.base.Invariant;
import dev.steppe.model.acl.Secrets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Computes {@link Secrets#hash} without allocating, since every request needs it: each thread keeps its digest, and the
 * texts of recent hashes are reused. Keeps no secret. Any thread.
 */
final class SecretHashes {
    private static final int HASH_BYTES = 32;
    private static final int ASCII_MAX = 127;
    private static final ThreadLocal<Digester> DIGESTERS = ThreadLocal.withInitial(Digester::new);

    /** By the first byte of the hash. */
    private final AtomicReferenceArray<Spelling> recent = new AtomicReferenceArray<>(1 << Byte.SIZE);

    /** A hash with its hexadecimal text. */
    private static final class Spelling {
        final byte[] bytes;
        final String text;

        Spelling(byte[] hash) {
            bytes = hash.clone();
            text = HexFormat.of().formatHex(hash);
        }
    }

    /** The buffers of one thread. */
    private static final class Digester {
        final byte[] input = new byte[64];
        final byte[] output = new byte[HASH_BYTES];
        final MessageDigest digest;

        Digester() {
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException missing) {
                throw Invariant.broken("the JVM lacks a hash function", "SHA-256");
            }
        }

        /** Leaves the hash in {@code output}; false if the secret is too long for the buffer, or not ASCII. */
        boolean hash(String secret) {
            int count = 0;
            while (count < Math.min(secret.length(), input.length) && secret.charAt(count) <= ASCII_MAX) {
                input[count] = (byte) secret.charAt(count);
                count++;
            }
            digest.update(input, 0, count);
            Arrays.fill(input, (byte) 0);
            try {
                return digest.digest(output, 0, HASH_BYTES) == HASH_BYTES && count == secret.length();
            } catch (DigestException impossible) {
                throw Invariant.broken("a hash does not fit its buffer", "SHA-256");
            }
        }
    }

    String of(String secret) {
        Digester digester = DIGESTERS.get();
        if (!digester.hash(secret)) {
            return Secrets.hash(secret);
        }
        int slot = Byte.toUnsignedInt(digester.output[0]);
        Spelling known = recent.get(slot);
        if (known == null || !Arrays.equals(known.bytes, digester.output)) {
            known = new Spelling(digester.output);
            recent.set(slot, known);
        }
        return known.text;
    }
}
