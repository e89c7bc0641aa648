package dev.steppe.gateway;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.gateway.GatewayMessage.ChangedServices;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import java.util.List;

/** The fields of the messages about services, for {@link GatewayCodec}. Stateless. */
final class ServiceCodecs {
    static final int WATCH_SERVICES = 140;
    static final int CHANGED_SERVICES = 241;

    private static final ValueCodec<List<ServiceListing>> LISTINGS = ValueCodec.<ServiceListing>of(
                    (listing, out) -> BasicCodecs.OPAQUE.put(
                            listing.content(),
                            out.text(listing.namespace()).text(listing.name()).i64(listing.mark())),
                    in -> new ServiceListing(in.text(), in.text(), in.i64(), BasicCodecs.OPAQUE.take(in)))
            .rows();

    private ServiceCodecs() {}

    /** Writes the kind and the fields of a message about services; returns false for any other message. */
    static boolean put(GatewayMessage message, WireWriter out) {
        if (message instanceof WatchServices watch) {
            LISTINGS.put(
                    watch.known(), out.u8(WATCH_SERVICES).i64(watch.requestId()).text(watch.nodeId()));
        } else if (message instanceof ChangedServices changed) {
            LISTINGS.put(changed.changed(), out.u8(CHANGED_SERVICES).i64(changed.requestId()));
        } else {
            return false;
        }
        return true;
    }

    static WatchServices request(long requestId, WireReader in) throws MalformedBytes {
        return new WatchServices(requestId, in.text(), LISTINGS.take(in));
    }

    static ChangedServices response(long requestId, WireReader in) throws MalformedBytes {
        return new ChangedServices(requestId, LISTINGS.take(in));
    }
}
