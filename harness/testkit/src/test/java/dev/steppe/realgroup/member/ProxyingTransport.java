package dev.steppe.realgroup.member;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The production transport behind proxies. Members are configured with names instead of addresses; this transport dials
 * the proxy for a name, and listens on any free port.
 */
final class ProxyingTransport implements Transport {
    private final Transport transport;
    private final Map<String, String> proxies;
    private final AtomicReference<String> listening;

    /**
     * Wraps {@code transport}.
     *
     * @param proxies address to dial, by name
     * @param listening receives this member's address
     */
    ProxyingTransport(Transport transport, Map<String, String> proxies, AtomicReference<String> listening) {
        this.transport = transport;
        this.proxies = proxies;
        this.listening = listening;
    }

    /** The name of a member in every membership. */
    static String nameOf(int memberId) {
        return "member-" + memberId;
    }

    @Override
    public PeerIdentity self() {
        return transport.self();
    }

    @Override
    public void announceLevel(int level) {
        transport.announceLevel(level);
    }

    @Override
    public Listening listen(String address, PeerPolicy policy, LinkListener listener) throws OperatingFault {
        Listening bound = transport.listen("127.0.0.1:0", policy, listener);
        listening.set(bound.address());
        return bound;
    }

    @Override
    public Dialling dial(String address, PeerPolicy expected, LinkListener listener) throws OperatingFault {
        String proxy = proxies.get(address);
        if (proxy == null) {
            throw new OperatingFault("no proxy stands before " + address);
        }
        return transport.dial(proxy, expected, listener);
    }

    @Override
    public Dialling dialPatiently(String address, PeerPolicy expected, LinkListener listener) {
        return transport.dialPatiently(proxies.getOrDefault(address, address), expected, listener);
    }

    @Override
    public void close() {
        transport.close();
    }
}
