package dev.steppe.gateway;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * Listens to the links to one server, decodes its responses and passes them to the owner of the {@link LeaderRequests}.
 * Called on the transport's thread.
 */
public final class ServerListener implements LinkListener {
    private final int memberId;
    private final Predicate<LinkEvent> owner;
    private final GatewayCodec codec = new GatewayCodec();

    /** {@code owner} queues an event for the owner; false if its mailbox is full, and the link is then closed. */
    public ServerListener(int memberId, Predicate<LinkEvent> owner) {
        this.memberId = memberId;
        this.owner = owner;
    }

    @Override
    public void onUp(Link link) {
        send(link, new LinkEvent.Up(memberId, link));
    }

    @Override
    public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
        try {
            if (codec.decode(buffer, offset, length) instanceof Answer response) {
                send(link, new LinkEvent.Answered(response));
            } else {
                link.close();
            }
        } catch (MalformedBytes malformed) {
            OptionalLong requestId = GatewayCodec.requestIdOf(buffer, offset, length);
            if (malformed.isUnsupported() && requestId.isPresent()) {
                String message = "server " + memberId + " answered in a way that this older build does not know:"
                        + " upgrade this client, and look before you ask again";
                send(link, new LinkEvent.Answered(new GatewayMessage.Unknown(requestId.getAsLong(), message)));
            } else {
                link.close(); // Not a message of this protocol.
            }
        }
        return true;
    }

    @Override
    public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
        GatewayCodec.requestIdOf(buffer, offset, length).ifPresent(requestId -> {
            Refusal refusal = Refusal.of(RefusalCode.PEER_TOO_OLD, memberId, "does not know this request: upgrade it");
            send(link, new LinkEvent.Answered(new GatewayMessage.Refused(requestId, refusal)));
        });
    }

    @Override
    public void onDown(Link link, LinkDown reason) {
        send(link, new LinkEvent.Down(memberId, link));
    }

    @Override
    public void onRefused(String address, String message) {
        // The transport dials again; requests without a link wait.
    }

    private void send(Link link, LinkEvent event) {
        if (!owner.test(event)) {
            link.close(); // The owner lags by a whole mailbox; a new link starts without a backlog.
        }
    }
}
