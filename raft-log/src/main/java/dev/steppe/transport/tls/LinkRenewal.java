package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;

/**
 * Shows a renewed certificate on an open link, which would otherwise end with the certificate of its handshake and lose
 * the requests in flight. The new key signs both certificates of the handshake, so only the receiver ever sees a proof
 * that it would accept, and no other holder of the former key can present one. Immutable.
 *
 * @param own this side's certificate in the handshake
 * @param peer the other side's
 * @param dials whether this side has dialled
 */
@Internal
public record LinkRenewal(X509Certificate own, X509Certificate peer, boolean dials) {
    /** The name under which both sides agree on renewals in the TLS handshake (ALPN). */
    public static final String PROTOCOL = "steppe-renewal/1";
    /** Longest proof. */
    public static final int PROOF_MAX_BYTES = 16 << 10;
    /**
     * The most certificates in a chain, as in the platform's handshakes. Ordering a chain costs the square of its
     * length in signature checks.
     */
    private static final int CHAIN_MAX_COUNT = 10;

    /** The proof that this side now holds {@code renewed}. Costs a signature. */
    public byte[] prove(CertifiedKey renewed) {
        try {
            ByteArrayOutputStream chain = new ByteArrayOutputStream();
            for (X509Certificate certificate : renewed.chain()) {
                chain.writeBytes(certificate.getEncoded());
            }
            Signature signer = Signature.getInstance(CertifiedKey.signatureAlgorithm(renewed.key()));
            signer.initSign(renewed.key());
            signer.update(subject(own, peer, dials));
            signer.update(chain.toByteArray());
            byte[] signature = signer.sign();
            return ByteBuffer.allocate(Short.BYTES + signature.length + chain.size())
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putShort((short) signature.length)
                    .put(signature)
                    .put(chain.toByteArray())
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the renewed key cannot sign, although it could when it was read", e);
        }
    }

    /** The chain whose key the peer holds, yet to be checked; empty if {@code proof} is not valid on this link. */
    public X509Certificate[] verify(byte[] proof) {
        try {
            int length = Short.toUnsignedInt(
                    ByteBuffer.wrap(proof).order(ByteOrder.LITTLE_ENDIAN).getShort());
            byte[] encoded = Arrays.copyOfRange(proof, Short.BYTES + length, proof.length);
            X509Certificate[] chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(encoded))
                    .toArray(new X509Certificate[0]);
            Signature verifier = Signature.getInstance(CertifiedKey.signatureAlgorithm(chain[0].getPublicKey()));
            verifier.initVerify(chain[0].getPublicKey());
            verifier.update(subject(peer, own, !dials));
            verifier.update(encoded);
            boolean isValid = chain.length <= CHAIN_MAX_COUNT && verifier.verify(proof, Short.BYTES, length);
            return isValid ? chain : new X509Certificate[0];
        } catch (GeneralSecurityException | RuntimeException e) {
            return new X509Certificate[0]; // The platform throws all kinds of exceptions on the peer's bytes.
        }
    }

    private static byte[] subject(X509Certificate sender, X509Certificate receiver, boolean senderDials) {
        return String.join(
                        " ",
                        PROTOCOL,
                        senderDials ? "dialler" : "acceptor",
                        CertificateCheck.fingerprint(sender),
                        CertificateCheck.fingerprint(receiver))
                .getBytes(StandardCharsets.US_ASCII);
    }
}
