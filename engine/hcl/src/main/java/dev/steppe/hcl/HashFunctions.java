package dev.steppe.hcl;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import dev.steppe.hcl.HclValue.Text;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import javax.crypto.Cipher;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;

/** Functions of cryptography, and those that make unique ids. */
final class HashFunctions {
    /** Namespaces of {@code uuidv5} that have a name. */
    private static final Map<String, String> NAMESPACES = Map.of(
            "dns", "6ba7b810-9dad-11d1-80b4-00c04fd430c8",
            "url", "6ba7b811-9dad-11d1-80b4-00c04fd430c8",
            "oid", "6ba7b812-9dad-11d1-80b4-00c04fd430c8",
            "x500", "6ba7b814-9dad-11d1-80b4-00c04fd430c8");

    private static final int BCRYPT_COST_DEFAULT = 10;
    private static final int BCRYPT_COST_MAX = 14;

    private HashFunctions() {}

    static void addTo(Functions functions) {
        functions.add("md5", 1, 1, args -> digest(args, "MD5"));
        functions.add("sha1", 1, 1, args -> digest(args, "SHA-1"));
        functions.add("sha256", 1, 1, args -> digest(args, "SHA-256"));
        functions.add("sha512", 1, 1, args -> digest(args, "SHA-512"));
        functions.add("uuidv4", 0, 0, args -> new Text(UUID.randomUUID().toString()));
        functions.add("uuidv5", 2, 2, HashFunctions::named);
        functions.add("bcrypt", 1, 2, HashFunctions::bcrypt);
        functions.add("rsadecrypt", 2, 2, HashFunctions::decrypted);
    }

    private static byte[] digest(String algorithm, byte[]... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            for (byte[] part : parts) {
                digest.update(part);
            }
            return digest.digest();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }

    private static HclValue digest(Arguments arguments, String algorithm) throws HclFault {
        byte[] text = arguments.text(0).getBytes(StandardCharsets.UTF_8);
        return new Text(HexFormat.of().formatHex(digest(algorithm, text)));
    }

    private static HclValue named(Arguments arguments) throws HclFault {
        String name = arguments.text(0);
        try {
            UUID namespace = UUID.fromString(NAMESPACES.getOrDefault(name, name));
            byte[] prefix = ByteBuffer.allocate(16)
                    .putLong(namespace.getMostSignificantBits())
                    .putLong(namespace.getLeastSignificantBits())
                    .array();
            ByteBuffer hash =
                    ByteBuffer.wrap(digest("SHA-1", prefix, arguments.text(1).getBytes(StandardCharsets.UTF_8)));
            long most = (hash.getLong() & ~0xF000L) | 0x5000L;
            long least = (hash.getLong() & ~(3L << 62)) | (1L << 63);
            return new Text(new UUID(most, least).toString());
        } catch (IllegalArgumentException e) {
            throw arguments.fault(0, "is " + Excerpt.of(arguments.value(0)) + "; write dns, url, oid, x500 or a UUID");
        }
    }

    private static HclValue decrypted(Arguments arguments) throws HclFault {
        long keyLength = arguments.text(1).length();
        arguments.budget().spend(keyLength * keyLength / 16); // The time grows faster than the key.
        try {
            Cipher cipher = Cipher.getInstance("RSA/ECB/PKCS1Padding");
            cipher.init(Cipher.DECRYPT_MODE, key(arguments.text(1)));
            byte[] secret = Base64.getMimeDecoder().decode(arguments.text(0));
            return new Text(new String(cipher.doFinal(secret), StandardCharsets.UTF_8));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw arguments.fault("cannot decrypt; give it a text in Base64 and the matching RSA key in PEM");
        }
    }

    /** Only the first 72 bytes of a password count; by default the library would reject a longer password. */
    private static HclValue bcrypt(Arguments arguments) throws HclFault {
        int cost = arguments.count() == 1 ? BCRYPT_COST_DEFAULT : arguments.whole(1, BCrypt.MIN_COST, BCRYPT_COST_MAX);
        arguments.budget().spend(1L << (cost + 9));
        byte[] hash = BCrypt.with(LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .hash(cost, arguments.text(0).getBytes(StandardCharsets.UTF_8));
        return new Text(new String(hash, StandardCharsets.US_ASCII));
    }

    private static PrivateKey key(String pem) throws GeneralSecurityException {
        boolean isWrapped = pem.contains("BEGIN PRIVATE KEY");
        StringBuilder digits = new StringBuilder();
        pem.lines().filter(line -> !line.contains("-----")).forEach(digits::append);
        byte[] key = Base64.getMimeDecoder().decode(digits.toString());
        return KeyFactory.getInstance("RSA").generatePrivate(isWrapped ? new PKCS8EncodedKeySpec(key) : pkcs1(key));
    }

    private static KeySpec pkcs1(byte[] encoded) throws InvalidKeySpecException {
        try {
            RSAPrivateKey key = RSAPrivateKey.getInstance(encoded);
            return new RSAPrivateCrtKeySpec(
                    key.getModulus(),
                    key.getPublicExponent(),
                    key.getPrivateExponent(),
                    key.getPrime1(),
                    key.getPrime2(),
                    key.getExponent1(),
                    key.getExponent2(),
                    key.getCoefficient());
        } catch (RuntimeException e) { // The library has several exceptions for bytes that are no key.
            throw new InvalidKeySpecException(e);
        }
    }
}
