package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.SignIdentity;
import dev.steppe.gateway.GatewayMessage.SignedIdentity;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.model.job.Opaque;
import java.util.List;

/** The fields of the messages about tokens and workload identities, for {@link GatewayCodec}. Stateless. */
final class RightsCodecs {
    static final int READ_RIGHTS = 90;
    static final int SIGN_IDENTITY = 91;
    static final int TOKEN_RIGHTS = 220;
    static final int SIGNED_IDENTITY = 221;

    private static final ValueCodec<List<Opaque>> ROWS = BasicCodecs.OPAQUE.rows();

    private RightsCodecs() {}

    /** Writes the kind and the fields of a message about tokens or identities; returns false for any other message. */
    static boolean put(GatewayMessage message, WireWriter out) {
        switch (message) {
            case ReadRights read -> out.u8(READ_RIGHTS).i64(read.requestId()).text(read.secretHash());
            case TokenRights rights -> {
                out.u8(TOKEN_RIGHTS)
                        .i64(rights.requestId())
                        .flag(rights.hasAcls())
                        .flag(rights.copiesTokens());
                BasicCodecs.OPAQUE.put(rights.token(), out);
                ROWS.put(rights.policies(), out);
            }
            case SignIdentity sign -> {
                BasicCodecs.ALLOCATION_ID.put(
                        sign.allocation(), out.u8(SIGN_IDENTITY).i64(sign.requestId()));
                out.text(sign.task()).text(sign.name());
            }
            case SignedIdentity signed ->
                out.u8(SIGNED_IDENTITY)
                        .i64(signed.requestId())
                        .text(signed.jwt())
                        .i64(signed.expirationTimeMs());
            case null, default -> {
                return false;
            }
        }
        return true;
    }

    static Ask request(int kind, long requestId, WireReader in) throws MalformedBytes {
        return kind == READ_RIGHTS
                ? new ReadRights(requestId, in.text())
                : new SignIdentity(requestId, BasicCodecs.ALLOCATION_ID.take(in), in.text(), in.text());
    }

    static Answer response(int kind, long requestId, WireReader in) throws MalformedBytes {
        if (kind == SIGNED_IDENTITY) {
            return new SignedIdentity(requestId, in.text(), in.i64());
        }
        return new TokenRights(requestId, in.flag(), in.flag(), BasicCodecs.OPAQUE.take(in), ROWS.take(in));
    }
}
