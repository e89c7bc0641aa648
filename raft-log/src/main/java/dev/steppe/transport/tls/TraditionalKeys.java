package dev.steppe.transport.tls;

import java.io.IOException;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** Converts the forms of keys that the platform cannot read. The only user of Bouncy Castle, which may be absent. */
final class TraditionalKeys {
    private TraditionalKeys() {}

    /** Converts PKCS #1 if the PEM {@code label} names RSA, and otherwise SEC 1. */
    static byte[] toPkcs8(String label, byte[] encoded) throws IOException {
        if (label.startsWith("RSA")) {
            AlgorithmIdentifier rsa = new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
            return new PrivateKeyInfo(rsa, RSAPrivateKey.getInstance(encoded)).getEncoded();
        }
        ECPrivateKey key = ECPrivateKey.getInstance(encoded);
        AlgorithmIdentifier curve =
                new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject());
        return new PrivateKeyInfo(curve, key).getEncoded();
    }
}
