package dev.steppe.hcl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RsaDecryptTest {
    @TempDir
    private Path directory;

    private HclDocument decrypt(byte[] secret, String label, byte[] key) throws Exception {
        Base64.Encoder base64 = Base64.getEncoder();
        return HclDocument.read(Files.writeString(
                directory.resolve("a.hcl"),
                "a = rsadecrypt(\"%s\", \"-----BEGIN %s-----\\n%s\\n-----END %s-----\\n\")\n"
                        .formatted(base64.encodeToString(secret), label, base64.encodeToString(key), label)));
    }

    @Test
    void readsKeysOfPkcs1AndPkcs8AndRefusesACutOne() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1_024);
        KeyPair keys = generator.generateKeyPair();
        Cipher cipher = Cipher.getInstance("RSA/ECB/PKCS1Padding");
        cipher.init(Cipher.ENCRYPT_MODE, keys.getPublic());
        byte[] secret = cipher.doFinal("word".getBytes(StandardCharsets.UTF_8));
        byte[] pkcs8 = keys.getPrivate().getEncoded();
        byte[] pkcs1 = PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets();
        for (HclDocument read :
                List.of(decrypt(secret, "PRIVATE KEY", pkcs8), decrypt(secret, "RSA PRIVATE KEY", pkcs1))) {
            assertEquals("word", read.root().text("a", ""));
        }
        HclDocument cut = decrypt(secret, "RSA PRIVATE KEY", Arrays.copyOf(pkcs1, 100));
        assertEquals("", cut.root().text("a", ""));
        assertTrue(cut.problems().get(0).text().contains("cannot decrypt"));
    }
}
