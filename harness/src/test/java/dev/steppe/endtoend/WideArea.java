package dev.steppe.endtoend;

import dev.steppe.fault.FaultProxy;
import dev.steppe.fault.FaultProxy.End;
import dev.steppe.fault.FaultProxy.Impairment;
import dev.steppe.fault.FaultProxy.Impairments;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The network between a site and the centre. Each server has a public address, at which it is far away. */
final class WideArea implements AutoCloseable {
    private static final String PUBLIC_HOST = "127.0.0.2";

    private final List<FaultProxy> ports = new ArrayList<>();
    private final Impairment delay;

    /**
     * The public address of a server.
     *
     * @param log carries the connections to the port of its log
     * @param requests carries the connections to its port for requests
     */
    record Entrance(String address, FaultProxy log, FaultProxy requests) {}

    WideArea(Duration roundTrip) {
        delay = Impairment.delay(roundTrip.toNanos() / 2);
    }

    /** Publishes the server that listens on {@code port} and the next one. */
    Entrance publish(String host, int port) throws IOException {
        FaultProxy log = open(host, port);
        return new Entrance(log.address(), log, open(host, port + 1));
    }

    private FaultProxy open(String host, int port) throws IOException {
        FaultProxy proxy = new FaultProxy(PUBLIC_HOST + ":" + port, host + ":" + port);
        ports.add(proxy);
        proxy.impose(new Impairments(delay, delay));
        return proxy;
    }

    /** Drops all data from now on; no connection is closed. */
    void cut() {
        ports.forEach(WideArea::cut);
    }

    /** The same for one port. */
    static void cut(FaultProxy port) {
        Impairment loss = Impairment.endAfter(0, End.BLACK_HOLE);
        port.impose(new Impairments(loss, loss));
    }

    /** Carries data again, over new connections. */
    void restore() {
        for (FaultProxy port : ports) {
            port.impose(new Impairments(delay, delay));
            port.cutAll(End.RESET);
        }
    }

    @Override
    public void close() {
        ports.forEach(FaultProxy::close);
    }
}
