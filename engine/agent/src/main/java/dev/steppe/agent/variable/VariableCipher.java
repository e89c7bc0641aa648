package dev.steppe.agent.variable;

import dev.steppe.base.OperatingFault;
import dev.steppe.keyvalue.VariableHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts variables with AES-256-GCM. The result begins with a version, the id of the key, two times and the nonce,
 * which everybody can read and nobody can change; the same is true of the place where it is stored. Apply may override
 * the creation time ({@link VariableHeader}). Thread-safe.
 */
public final class VariableCipher {
    private static final byte VERSION = VariableHeader.VERSION;
    private static final int TIMES_OFFSET = VariableHeader.TIMES_OFFSET;
    private static final int NONCE_OFFSET = TIMES_OFFSET + 2 * Long.BYTES;
    private static final int NONCE_BYTES = 12;
    private static final int HEADER_BYTES = NONCE_OFFSET + NONCE_BYTES;
    private static final int TAG_BITS = 128;
    /** No row has this place. */
    private static final String SEALED_PLACE = "the new key";

    private final VariableKeys keys;
    private final SecureRandom random = new SecureRandom();

    /** Encrypts and decrypts with the keys of a file. */
    public VariableCipher(VariableKeys keys) {
        this.keys = keys;
    }

    /** When a variable was created and last written, in Unix milliseconds. */
    public record Times(long createdMs, long modifiedMs) {}

    /** To be called before the first variable of a region is encrypted: a single server makes its key then. */
    public void prepare() throws OperatingFault {
        keys.prepare();
    }

    /** Encrypts {@code content} for the place {@code place}, with a fresh nonce. */
    public byte[] encrypt(String place, Times times, byte[] content) throws OperatingFault {
        VariableKeys.Key key = keys.newest();
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] header = ByteBuffer.allocate(HEADER_BYTES)
                .put(VERSION)
                .put(HexFormat.of().parseHex(key.id()))
                .putLong(times.createdMs())
                .putLong(times.modifiedMs())
                .put(nonce)
                .array();
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, key, place, header).doFinal(content);
            return ByteBuffer.allocate(HEADER_BYTES + encrypted.length)
                    .put(header)
                    .put(encrypted)
                    .array();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has AES-GCM", missing);
        }
    }

    /** The content that was encrypted for {@code place}. */
    public byte[] decrypt(String place, byte[] value) throws OperatingFault {
        byte[] stored = VariableHeader.encrypted(value);
        checkVersion(place, stored);
        VariableKeys.Key key = keys.find(HexFormat.of().formatHex(stored, 1, TIMES_OFFSET));
        byte[] header = Arrays.copyOf(stored, HEADER_BYTES);
        try {
            return cipher(Cipher.DECRYPT_MODE, key, place, header)
                    .doFinal(stored, HEADER_BYTES, stored.length - HEADER_BYTES);
        } catch (AEADBadTagException changed) {
            throw new OperatingFault(
                    place + " is damaged, or was moved there from another place: write the variable again", changed);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has AES-GCM", missing);
        }
    }

    /** The same content and times under the first key. */
    public byte[] reencrypt(String place, byte[] value) throws OperatingFault {
        return encrypt(place, times(place, value), decrypt(place, value));
    }

    /** The id of the key that has encrypted {@code value}; empty if the value is not of this version. */
    public static String keyIdOf(byte[] value) {
        byte[] stored = VariableHeader.encrypted(value);
        return isKnown(stored) ? HexFormat.of().formatHex(stored, 1, TIMES_OFFSET) : "";
    }

    /** The file with its keys. */
    public VariableKeys keys() {
        return keys;
    }

    /** A new key in Base64, encrypted with the first key: only a holder of that key can read it, or have made it. */
    public String newSealedKey() throws OperatingFault {
        return Base64.getEncoder().encodeToString(encrypt(SEALED_PLACE, new Times(0, 0), VariableKeys.newKey()));
    }

    /** Adds a result of {@link #newSealedKey} to the file; if {@code isFirst}, as the key that encrypts. Repeatable. */
    public void install(String sealedKey, boolean isFirst) throws OperatingFault {
        byte[] sealed;
        try {
            sealed = Base64.getDecoder().decode(sealedKey);
        } catch (IllegalArgumentException malformed) {
            sealed = new byte[0];
        }
        if (keyIdOf(sealed).isEmpty()) {
            throw new OperatingFault("no server has sealed this key: run steppe operator variables-key rotate");
        }
        keys.add(decrypt(SEALED_PLACE, sealed), isFirst);
    }

    /** The times of an encrypted variable; needs no key. */
    public static Times times(String place, byte[] stored) throws OperatingFault {
        checkVersion(place, VariableHeader.encrypted(stored));
        return new Times(VariableHeader.createdMs(stored), VariableHeader.modifiedMs(stored));
    }

    private static boolean isKnown(byte[] stored) {
        return stored.length >= HEADER_BYTES + TAG_BITS / Byte.SIZE && stored[0] == VERSION;
    }

    private static void checkVersion(String place, byte[] stored) throws OperatingFault {
        if (!isKnown(stored)) {
            throw new OperatingFault(place + " was written by a later version of steppe: update this server");
        }
    }

    private static Cipher cipher(int mode, VariableKeys.Key key, String place, byte[] header)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key.secret(), new GCMParameterSpec(TAG_BITS, header, NONCE_OFFSET, NONCE_BYTES));
        cipher.updateAAD(place.getBytes(StandardCharsets.UTF_8));
        cipher.updateAAD(header);
        return cipher;
    }
}
