package dev.steppe.agent.serving;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.base.Invariant;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Opaque;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The key and the values of one write's receipt. A value is a byte for its kind, and 12 random bytes; that of a
 * response goes on with the response under AES-GCM. A response may hold a secret or a variable, so its key derives from
 * the write's id and token, which are never stored. Immutable.
 */
final class ReceiptCodec {
    private static final byte CLAIM = 1;
    private static final byte RESPONSE = 2;
    private static final int NONCE_BYTES = 12;
    private static final int HEAD_BYTES = 1 + NONCE_BYTES;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String rowKey;
    private final SecretKeySpec cipherKey;

    ReceiptCodec(Request request) {
        String writeId = request.provenance().writeId();
        String write = String.join("\n", writeId, request.secret(), request.method(), request.path());
        rowKey = Receipts.timeMsOf(writeId) + "/" + Secrets.hash("row\n" + write);
        cipherKey = new SecretKeySpec(HexFormat.of().parseHex(Secrets.hash("cipher\n" + write)), "AES");
    }

    String rowKey() {
        return rowKey;
    }

    /** A value that no other attempt writes. */
    static Opaque newClaim() {
        return Opaque.of(head(CLAIM));
    }

    private static byte[] head(byte kind) {
        byte[] head = new byte[HEAD_BYTES];
        RANDOM.nextBytes(head);
        head[0] = kind;
        return head;
    }

    Opaque encode(Response response) {
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(plain)) {
            out.writeShort(response.status());
            out.writeUTF(response.contentType());
            out.writeShort(response.headers().size());
            for (Map.Entry<String, String> header : response.headers().entrySet()) {
                out.writeUTF(header.getKey());
                out.writeUTF(header.getValue());
            }
            out.write(response.body().bytes());
            byte[] head = head(RESPONSE);
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, head).doFinal(plain.toByteArray());
            return Opaque.of(ByteBuffer.allocate(HEAD_BYTES + sealed.length)
                    .put(head)
                    .put(sealed)
                    .array());
        } catch (IOException | GeneralSecurityException e) {
            throw Invariant.broken("a receipt cannot be encrypted", e.toString());
        }
    }

    /** Null for a claim, and for a value that this write's key does not open. */
    @Nullable
    Response decode(Opaque value) {
        byte[] bytes = value.bytes();
        if (bytes.length < HEAD_BYTES + TAG_BITS / Byte.SIZE || bytes[0] != RESPONSE) {
            return null;
        }
        try {
            byte[] plain = cipher(Cipher.DECRYPT_MODE, bytes).doFinal(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES);
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(plain));
            int status = in.readShort();
            String contentType = in.readUTF();
            Map<String, String> headers = new LinkedHashMap<>();
            for (int count = in.readShort(); count > 0; count--) {
                headers.put(in.readUTF(), in.readUTF());
            }
            return new Response(status, contentType, headers, Content.of(in.readAllBytes()));
        } catch (IOException | GeneralSecurityException damaged) {
            return null;
        }
    }

    private Cipher cipher(int mode, byte[] head) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, cipherKey, new GCMParameterSpec(TAG_BITS, head, 1, NONCE_BYTES));
        return cipher;
    }
}
