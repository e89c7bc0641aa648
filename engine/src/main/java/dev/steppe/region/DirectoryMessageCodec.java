package dev.steppe.region;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.model.job.Opaque;
import dev.steppe.region.DirectoryMessage.Gossip;
import dev.steppe.region.DirectoryMessage.GossipRefused;
import dev.steppe.region.DirectoryMessage.Hello;
import dev.steppe.region.DirectoryMessage.JoinRequest;
import dev.steppe.region.DirectoryMessage.JoinResponse;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The binary form of {@link DirectoryMessage}: the version of {@link RegionMessageCodec} and a kind that it leaves
 * free, a type, then the fields in the order of the record. Rows are encoded as in their table. Stateless.
 */
public final class DirectoryMessageCodec {
    private static final int VERSION = 0;
    private static final int KIND = 9;

    private static final int HELLO = 1;
    private static final int GOSSIP = 2;
    private static final int GOSSIP_REFUSED = 3;
    private static final int JOIN_REQUEST = 4;
    private static final int JOIN_RESPONSE = 5;

    private DirectoryMessageCodec() {}

    /** Whether a frame of another region is for this codec. */
    public static boolean accepts(DirectBuffer buffer, int offset, int lengthBytes) {
        return lengthBytes >= 2 && buffer.getByte(offset) == VERSION && buffer.getByte(offset + 1) == KIND;
    }

    /** Writes {@code message} at the start of {@code buffer}, which must expand; returns the number of bytes. */
    public static int encode(DirectoryMessage message, MutableDirectBuffer buffer) {
        WireWriter writer = new WireWriter(buffer).begin(buffer, 0).u8(VERSION).u8(KIND);
        switch (message) {
            case Hello hello -> writer.u8(HELLO).i64(hello.clusterId());
            case Gossip gossip -> writer.u8(GOSSIP).texts(texts(gossip.rows()));
            case GossipRefused refused ->
                writer.u8(GOSSIP_REFUSED).text(refused.refusal()).texts(texts(refused.rows()));
            case JoinRequest request -> {
                writer.u8(JOIN_REQUEST).flag(request.isByOperator()).flag(request.isTrial());
                writer.texts(texts(request.rows()));
            }
            case JoinResponse response ->
                writer.u8(JOIN_RESPONSE).text(response.refusal()).texts(texts(response.rows()));
        }
        return writer.offset();
    }

    private static List<String> texts(List<FederatedRegion> rows) {
        return rows.stream()
                .map(row -> FederatedRegion.TABLE.values().encode(row).text())
                .toList();
    }

    /** Reads a frame that this codec {@link #accepts}; keeps no reference to {@code buffer}. */
    public static DirectoryMessage decode(DirectBuffer buffer, int offset, int lengthBytes) throws MalformedBytes {
        WireReader reader = new WireReader(buffer).begin(buffer, offset + 2, lengthBytes - 2);
        int type = reader.u8();
        DirectoryMessage message = switch (type) {
            case HELLO -> new Hello(reader.i64());
            case GOSSIP -> new Gossip(readRows(reader));
            case GOSSIP_REFUSED -> new GossipRefused(reader.text(), readRows(reader));
            case JOIN_REQUEST -> new JoinRequest(reader.flag(), reader.flag(), readRows(reader));
            case JOIN_RESPONSE -> new JoinResponse(reader.text(), readRows(reader));
            default -> throw MalformedBytes.unsupported("a directory message has the unknown type " + type);
        };
        reader.end();
        return message;
    }

    private static List<FederatedRegion> readRows(WireReader reader) throws MalformedBytes {
        List<FederatedRegion> rows = new ArrayList<>();
        for (String text : reader.texts()) {
            try {
                rows.add(FederatedRegion.TABLE.values().decode(Opaque.of(text)));
            } catch (IllegalArgumentException invalid) {
                throw new MalformedBytes("a directory message has an invalid row: " + invalid.getMessage());
            }
        }
        return List.copyOf(rows);
    }
}
