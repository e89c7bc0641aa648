package dev.steppe.fault;

import dev.steppe.base.OperatingFault;
import dev.steppe.fault.FaultProxy.End;
import dev.steppe.fault.FaultProxy.Impairment;
import dev.steppe.fault.FaultProxy.Impairments;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import dev.steppe.transport.tcp.PortReservations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;

/**
 * Real sockets on loopback between members 1 to n, with a proxy between each pair. Members are configured with each
 * other's real addresses; the transport of {@link #through} dials the proxies instead.
 */
final class ProxiedNetwork implements AutoCloseable {
    private static final Impairment CLOGGED = Impairment.endAfter(0, End.CLOG);

    private final int memberMaxCount;
    private final int firstPort;
    private final Map<Pair, FaultProxy> proxies = new ConcurrentSkipListMap<>();
    private final Map<Pair, Impairments> impairments = new TreeMap<>();

    /** Two members; {@code low} dials first. */
    private record Pair(int low, int high) implements Comparable<Pair> {
        static Pair of(int one, int other) {
            return new Pair(Math.min(one, other), Math.max(one, other));
        }

        @Override
        public int compareTo(Pair other) {
            return low == other.low ? Integer.compare(high, other.high) : Integer.compare(low, other.low);
        }
    }

    ProxiedNetwork(int memberMaxCount) throws OperatingFault {
        this.memberMaxCount = memberMaxCount;
        firstPort = PortReservations.reserve(memberMaxCount);
        for (int low = 1; low <= memberMaxCount; low++) {
            for (int high = low + 1; high <= memberMaxCount; high++) {
                proxies.put(new Pair(low, high), open(addressOf(high)));
            }
        }
    }

    private static FaultProxy open(String target) {
        try {
            return new FaultProxy(target);
        } catch (IOException e) {
            throw new UncheckedIOException("no proxy before " + target, e);
        }
    }

    int portOf(int member) {
        return firstPort + member - 1;
    }

    private String addressOf(int member) {
        return PortReservations.HOST + ":" + portOf(member);
    }

    /** The proxy between two members. */
    FaultProxy between(int one, int other) {
        FaultProxy proxy = proxies.get(Pair.of(one, other));
        if (proxy == null) {
            throw new IllegalArgumentException("no route between " + one + " and " + other);
        }
        return proxy;
    }

    /** Blocks the direction from {@code from} to {@code to} until {@link #heal}, without losing data. */
    void cut(int from, int to) {
        Pair pair = Pair.of(from, to);
        Impairments now = impairments.getOrDefault(pair, Impairments.NONE);
        impose(pair, from < to ? new Impairments(CLOGGED, now.downstream()) : new Impairments(now.upstream(), CLOGGED));
    }

    /** Blocks both directions. */
    void cutBoth(int one, int other) {
        impose(Pair.of(one, other), new Impairments(CLOGGED, CLOGGED));
    }

    void heal(int one, int other) {
        impose(Pair.of(one, other), Impairments.NONE);
    }

    /** Sets the impairment of every direction. */
    void imposeAll(Impairment impairment) {
        List.copyOf(proxies.keySet()).forEach(pair -> impose(pair, new Impairments(impairment, impairment)));
    }

    /** Sets the impairments between two members. */
    void impose(int one, int other, Impairments both) {
        impose(Pair.of(one, other), both);
    }

    private void impose(Pair pair, Impairments both) {
        impairments.put(pair, both);
        between(pair.low(), pair.high()).impose(both);
    }

    /** Sets the impairments of future connections between two members by their number. */
    void plan(int one, int other, IntFunction<Impairments> plan) {
        between(one, other).plan(plan);
    }

    void healAll() {
        impairments.clear();
        proxies.values().forEach(FaultProxy::heal);
    }

    /** The transport of a member, which dials the proxies. */
    Transport through(Transport raw) {
        return new Routed(raw);
    }

    @Override
    public void close() {
        proxies.values().forEach(FaultProxy::close);
    }

    private final class Routed implements Transport {
        private final Transport raw;

        Routed(Transport raw) {
            this.raw = raw;
        }

        @Override
        public PeerIdentity self() {
            return raw.self();
        }

        @Override
        public void announceLevel(int level) {
            raw.announceLevel(level);
        }

        @Override
        public Listening listen(String address, PeerPolicy policy, LinkListener listener) throws OperatingFault {
            return raw.listen(address, policy, listener);
        }

        @Override
        public Dialling dial(String address, PeerPolicy expected, LinkListener listener) throws OperatingFault {
            List<Integer> targets = new ArrayList<>();
            for (int member = 1; member <= memberMaxCount; member++) {
                if (addressOf(member).equals(address)) {
                    targets.add(member);
                }
            }
            try {
                FaultProxy route = between((int) self().memberId(), targets.get(0));
                return raw.dial(route.address(), expected, listener);
            } catch (IOException e) {
                throw new OperatingFault("the route to " + address + " is closed", e);
            }
        }

        @Override
        public Dialling dialPatiently(String address, PeerPolicy expected, LinkListener listener) {
            try {
                return dial(address, expected, listener);
            } catch (OperatingFault fault) {
                return raw.dialPatiently(address, expected, listener); // No proxy: the address leads nowhere.
            }
        }

        @Override
        public void close() {
            raw.close();
        }
    }
}
