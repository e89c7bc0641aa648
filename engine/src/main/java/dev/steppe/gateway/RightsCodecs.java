package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.model.job.Opaque;
import java.util.List;

/** The fields of the messages about the rights of a token, for {@link GatewayCodec}. Stateless. */
final class RightsCodecs {
    static final int READ_RIGHTS = 90;
    static final int TOKEN_RIGHTS = 220;

    private static final ValueCodec<List<Opaque>> ROWS = BasicCodecs.OPAQUE.rows();

    private RightsCodecs() {}

    /** Writes a message from its kind on; false if it is about something else. */
    static boolean put(GatewayMessage message, WireWriter out) {
        if (message instanceof ReadRights read) {
            out.u8(READ_RIGHTS).i64(read.requestId()).text(read.secretHash());
        } else if (message instanceof TokenRights rights) {
            out.u8(TOKEN_RIGHTS).i64(rights.requestId()).flag(rights.hasAcls()).flag(rights.copiesTokens());
            BasicCodecs.OPAQUE.put(rights.token(), out);
            ROWS.put(rights.policies(), out);
        } else {
            return false;
        }
        return true;
    }

    static TokenRights response(long requestId, WireReader in) throws MalformedBytes {
        return new TokenRights(requestId, in.flag(), in.flag(), BasicCodecs.OPAQUE.take(in), ROWS.take(in));
    }
}
