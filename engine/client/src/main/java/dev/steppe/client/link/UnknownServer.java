package dev.steppe.client.link;

import dev.steppe.gateway.LinkEvent;
import dev.steppe.gateway.ServerListener;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Listens to the links to one address; which server answers there is known only once a link is up. */
final class UnknownServer implements LinkListener {
    private final Predicate<LinkEvent> owner;
    /** For the server of the present link; null before the first one. */
    private @Nullable ServerListener server;

    private long memberId;
    private String refusal = "";

    UnknownServer(Predicate<LinkEvent> owner) {
        this.owner = owner;
    }

    @Override
    public void onUp(Link link) {
        listenerOf(link).onUp(link);
    }

    private ServerListener listenerOf(Link link) {
        ServerListener known = server;
        if (known == null || memberId != link.peer().memberId()) {
            memberId = link.peer().memberId();
            known = new ServerListener((int) memberId, owner);
            server = known;
        }
        return known;
    }

    @Override
    public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
        return listenerOf(link).onFrame(link, buffer, offset, length);
    }

    @Override
    public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
        listenerOf(link).onUnsupported(link, buffer, offset, length);
    }

    @Override
    public void onDown(Link link, LinkDown reason) {
        listenerOf(link).onDown(link, reason);
    }

    @Override
    public void onRefused(String address, String message) {
        if (!message.equals(refusal)) { // The transport dials again, and mostly fails for the same reason.
            refusal = message;
            System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, "no link to {0}: {1}", address, message);
        }
    }
}
