package dev.steppe.gateway;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import java.util.ArrayList;
import java.util.List;

/** The binary form of the servers, members and addresses in responses. */
final class ServerCodecs {
    /** Two longs, an int, an empty string and two flags. */
    private static final int MEMBER_MIN_BYTES = 23;
    /** An int and an empty list. */
    private static final int PLACE_MIN_BYTES = 5;

    private ServerCodecs() {}

    /** Writes a message about the servers' HTTP addresses; false for any other. */
    static boolean put(GatewayMessage message, WireWriter writer) {
        if (message instanceof GatewayMessage.FindApiAddresses find) {
            writer.u8(GatewayCodec.FIND_API_ADDRESSES).i64(find.requestId());
        } else if (message instanceof GatewayMessage.ApiAddresses found) {
            writer.u8(GatewayCodec.API_ADDRESSES).i64(found.requestId()).texts(found.addresses());
        } else {
            return false;
        }
        return true;
    }

    static void putMembers(List<MemberState> members, WireWriter writer) {
        writer.var(members.size());
        for (MemberState member : members) {
            writer.i32(member.memberId())
                    .text(member.address())
                    .flag(member.isVoter())
                    .flag(member.isLeader())
                    .i64(member.missingCount())
                    .i64(member.silentMs());
        }
    }

    static List<MemberState> takeMembers(WireReader reader) throws MalformedBytes {
        int count = reader.count(MEMBER_MIN_BYTES);
        List<MemberState> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new MemberState(
                    reader.i32(), reader.text(), reader.flag(), reader.flag(), reader.i64(), reader.i64()));
        }
        return members;
    }

    static void putPlace(ServerPlace place, WireWriter writer) {
        writer.i32(place.memberId()).texts(place.addresses());
    }

    static ServerPlace takePlace(WireReader reader) throws MalformedBytes {
        return new ServerPlace(reader.i32(), reader.texts());
    }

    static void putPlaces(List<ServerPlace> places, WireWriter writer) {
        writer.var(places.size());
        places.forEach(place -> putPlace(place, writer));
    }

    static List<ServerPlace> takePlaces(WireReader reader) throws MalformedBytes {
        int count = reader.count(PLACE_MIN_BYTES);
        List<ServerPlace> places = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            places.add(takePlace(reader));
        }
        return places;
    }
}
