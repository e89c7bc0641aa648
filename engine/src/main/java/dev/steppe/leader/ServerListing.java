package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.keyvalue.Tables;
import dev.steppe.state.StateView;
import java.util.List;

/** The servers that server {@code ownId} names to clients. Owned by the leader agent. */
record ServerListing(MemberLinks members, int ownId, boolean isProxy) {
    /**
     * Lists the servers for a client. Clients use a non-voting server only if their configuration names it: it may be
     * far from them.
     */
    Answer servers(long requestId, StateView view, int leaderId, ClientRelay relay) {
        List<GatewayMessage.ServerPlace> voters = members.places().stream()
                .filter(place -> Tables.NON_VOTERS.stored(view, place.memberId()) == null)
                .filter(place -> !isProxy || place.memberId() != ownId)
                .toList();
        return isProxy
                ? new GatewayMessage.Proxy(requestId, members.placeOf(ownId), voters, relay.reachesLeader())
                : new GatewayMessage.Servers(requestId, leaderId, voters);
    }

    /**
     * Lists the API addresses to which a client's agent forwards: a proxy names itself, and other servers name all but
     * the non-voting servers.
     */
    Answer apiAddresses(long requestId, StateView view) {
        List<String> addresses = Tables.SERVER_ADDRESSES.keys(view).stream()
                .filter(id -> isProxy ? id == ownId : Tables.NON_VOTERS.stored(view, id) == null)
                .map(id -> Tables.SERVER_ADDRESSES.valueOr(view, id, ""))
                .toList();
        return new GatewayMessage.ApiAddresses(requestId, addresses);
    }
}
