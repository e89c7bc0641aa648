package dev.steppe.agent.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.jobspec.Jackson;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An RSA key pair as its row has it. Times are of the wall clock.
 *
 * @param publishTimeMs from when a prepublished key signs; 0 = from its creation
 * @param retireTimeMs since when it has no private part; 0 = it has
 * @param publicKey X.509 in Base64
 * @param privateKey PKCS #8, encrypted like a variable, in Base64; empty once the key is retired
 */
public record SigningKey(
        String id, long createTimeMs, long publishTimeMs, long retireTimeMs, String publicKey, String privateKey) {
    private static final int VERSION = 1;
    private static final int SIZE_BITS = 2_048;

    /** Takes up to a second. */
    static SigningKey generate(long createTimeMs, long publishTimeMs, VariableCipher cipher) throws OperatingFault {
        String id = UUID.randomUUID().toString();
        VariableCipher.Times times = new VariableCipher.Times(createTimeMs, createTimeMs);
        cipher.encrypt(placeOf(id), times, new byte[0]); // Without the region's key file, fail before the work.
        KeyPair pair;
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(SIZE_BITS);
            pair = generator.generateKeyPair();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has RSA", missing);
        }
        byte[] encrypted = cipher.encrypt(placeOf(id), times, pair.getPrivate().getEncoded());
        Base64.Encoder base64 = Base64.getEncoder();
        return new SigningKey(
                id,
                createTimeMs,
                publishTimeMs,
                0,
                base64.encodeToString(pair.getPublic().getEncoded()),
                base64.encodeToString(encrypted));
    }

    private static String placeOf(String id) {
        return Tables.SIGNING_KEYS.storedKey(id);
    }

    /** Null if the row is damaged or of a later version: such a key neither signs nor verifies. */
    static @Nullable SigningKey decode(KeyValue row) {
        String id = Tables.SIGNING_KEYS.keyOf(row.key());
        JsonNode fields;
        try {
            fields = Jackson.MAPPER.readTree(row.value().bytes());
        } catch (IOException malformed) {
            return null;
        }
        return id == null || fields.path("Version").asInt() != VERSION
                ? null
                : new SigningKey(
                        id,
                        fields.path("CreateTimeMs").asLong(),
                        fields.path("PublishTimeMs").asLong(),
                        fields.path("RetireTimeMs").asLong(),
                        fields.path("PublicKey").asText(),
                        fields.path("PrivateKey").asText());
    }

    /** The write that stores it; {@code ifIndex} as in {@link Write}. */
    Write put(long ifIndex) {
        ObjectNode fields = Jackson.MAPPER
                .createObjectNode()
                .put("Version", VERSION)
                .put("CreateTimeMs", createTimeMs)
                .put("PublishTimeMs", publishTimeMs)
                .put("RetireTimeMs", retireTimeMs)
                .put("PublicKey", publicKey)
                .put("PrivateKey", privateKey);
        return Tables.SIGNING_KEYS.put(id, Opaque.of(fields.toString()), ifIndex);
    }

    /** From when it signs, until a key with a later time does. */
    long activationTimeMs() {
        return Math.max(createTimeMs, publishTimeMs);
    }

    boolean isRetired() {
        return retireTimeMs != 0;
    }

    SigningKey withTimes(long newCreateTimeMs, long newPublishTimeMs) {
        return new SigningKey(id, newCreateTimeMs, newPublishTimeMs, retireTimeMs, publicKey, privateKey);
    }

    SigningKey retiredAt(long nowMs) {
        return new SigningKey(id, createTimeMs, publishTimeMs, nowMs, publicKey, "");
    }

    /** The public part as a JSON web key. */
    RSAKey published() throws OperatingFault {
        try {
            X509EncodedKeySpec encoded =
                    new X509EncodedKeySpec(Base64.getDecoder().decode(publicKey));
            return new RSAKey.Builder(
                            (RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(encoded))
                    .keyID(id)
                    .keyUse(KeyUse.SIGNATURE)
                    .algorithm(JWSAlgorithm.RS256)
                    .build();
        } catch (GeneralSecurityException | IllegalArgumentException damaged) {
            throw new OperatingFault("the signing key " + id + " is damaged: rotate the keys, and remove it", damaged);
        }
    }

    /** The id of the key that has encrypted the private part; empty if there is none, or it is damaged. */
    public String cipherKeyId() {
        try {
            return VariableCipher.keyIdOf(Base64.getDecoder().decode(privateKey));
        } catch (IllegalArgumentException damaged) {
            return "";
        }
    }

    /** The write that stores it under the first key of {@code cipher}; only if it has a {@link #cipherKeyId}. */
    public Write reencryption(VariableCipher cipher, long ifIndex) throws OperatingFault {
        byte[] encrypted = cipher.reencrypt(placeOf(id), Base64.getDecoder().decode(privateKey));
        String text = Base64.getEncoder().encodeToString(encrypted);
        return new SigningKey(id, createTimeMs, publishTimeMs, retireTimeMs, publicKey, text).put(ifIndex);
    }

    /** Fails if it cannot sign. */
    public void check(VariableCipher cipher) throws OperatingFault {
        var _ = signer(cipher);
    }

    /** Reads the region's key file. Not to be kept: that would hide the loss of the key until a restart. */
    JWSSigner signer(VariableCipher cipher) throws OperatingFault {
        try {
            byte[] decrypted = cipher.decrypt(placeOf(id), Base64.getDecoder().decode(privateKey));
            return new RSASSASigner(KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(decrypted)));
        } catch (OperatingFault | GeneralSecurityException | IllegalArgumentException fault) {
            throw new OperatingFault(
                    "the signing key " + id + " cannot be used (" + fault.getMessage()
                            + "); steppe operator keyring rotate --now replaces it",
                    fault);
        }
    }

    @Override
    public String toString() {
        return "SigningKey[" + id + "]";
    }
}
