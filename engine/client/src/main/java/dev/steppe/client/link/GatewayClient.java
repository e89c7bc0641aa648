package dev.steppe.client.link;

import dev.steppe.base.OperatingFault;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.gateway.ServerListener;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.agrona.concurrent.NanoClock;

/**
 * Sends requests to the servers of one region over the forward lane and finds their leader: one server that answers is
 * enough to learn where the others are, and relays the requests while the leader cannot be reached. A configured server
 * that is non-voting takes all requests while it can be reached. Owned by the thread that runs it as an agent; only
 * {@link #post} and {@link #hasReachedServer} are thread-safe.
 *
 * <p>Every request is answered exactly once. It is sent again until {@code timeoutMs} has passed if a server is busy or
 * not the leader. It is answered with {@code Unknown} if its link ended, or if there was no response within that time.
 */
public final class GatewayClient implements WakeableAgent, ServerRequests {
    private static final int DRAIN_MAX = 1_024;
    private static final int UNKNOWN_ID = 0;

    private final String name;
    private final List<ServerLane> servers;
    private final Transport transport;
    private final WakeupSignal signal = new WakeupSignal();
    private final Mailbox<Runnable> inbox = new Mailbox<>(65_536, signal);
    private final LeaderRequests requests;
    private final FoundServers found;
    private final NanoClock clock;
    private long nextRequestId = 1;
    private volatile boolean hasReachedServer;

    /** A client of {@code servers}; connects when its agent starts. */
    public GatewayClient(String name, List<ServerLane> servers, Transport transport, NanoClock clock, long timeoutMs) {
        this(name, servers, transport, clock, timeoutMs, found -> {});
    }

    private GatewayClient(
            String name,
            List<ServerLane> servers,
            Transport transport,
            NanoClock clock,
            long timeoutMs,
            Consumer<List<ServerPlace>> onFound) {
        this.name = name;
        this.servers = List.copyOf(servers);
        this.transport = transport;
        transport.announceLevel(ApplyRule.NEWEST_LEVEL);
        this.clock = clock;
        requests = new LeaderRequests(
                new ProxyRoute(), new LeaderRequests.Timeouts(timeoutMs, timeoutMs, true), this::nowMs);
        found = new FoundServers(
                transport, event -> inbox.offer(() -> deliver(event)), requests, () -> nextRequestId++, onFound);
    }

    /** Whether there has ever been a link to a server. Any thread. */
    public boolean hasReachedServer() {
        return hasReachedServer;
    }

    private void deliver(LinkEvent event) {
        if (event instanceof LinkEvent.Up) {
            hasReachedServer = true;
        }
        if (event instanceof LinkEvent.Answered answered
                && answered.answer().requestId() == LinkEvent.Answered.ANNOUNCEMENT_ID) {
            found.onAnnouncement(answered.answer());
        } else {
            event.deliver(requests);
        }
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /**
     * A client that knows only where servers of its region are, not which.
     *
     * @param addresses where they accept requests, {@code host:port}
     * @param timeoutMs as for every client
     */
    public static GatewayClient of(
            String name, List<String> addresses, Transport transport, NanoClock clock, long timeoutMs) {
        return of(name, addresses, transport, clock, timeoutMs, found -> {});
    }

    /** The same; {@code onFound} receives the servers of the region when they become known, and when they change. */
    public static GatewayClient of(
            String name,
            List<String> addresses,
            Transport transport,
            NanoClock clock,
            long timeoutMs,
            Consumer<List<ServerPlace>> onFound) {
        List<ServerLane> servers = addresses.stream()
                .map(address -> new ServerLane(UNKNOWN_ID, address))
                .toList();
        return new GatewayClient(name, servers, transport, clock, timeoutMs, onFound);
    }

    @Override
    public String roleName() {
        return name;
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    @Override
    public void onStart() {
        for (ServerLane server : servers) {
            Predicate<LinkEvent> owner = event -> inbox.offer(() -> {
                deliver(event);
                found.onConfigured(server.address(), event);
            });
            if (server.memberId() == UNKNOWN_ID) {
                found.dialConfigured(server.address(), owner);
                continue;
            }
            ServerListener listener = new ServerListener(server.memberId(), owner);
            try {
                transport.dial(server.address(), PeerPolicy.server(server.memberId()), listener);
            } catch (OperatingFault fault) {
                throw new IllegalStateException("cannot dial " + server.address(), fault);
            }
        }
    }

    @Override
    public boolean post(Runnable work) {
        return inbox.offer(work);
    }

    @Override
    public void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        requests.ask(request.apply(nextRequestId++), onResponse);
    }

    /** The number of requests without a response. Owner thread only. */
    int unansweredCount() {
        return requests.unansweredCount();
    }

    @Override
    public int doWork() {
        int workCount = inbox.drain(Runnable::run, DRAIN_MAX);
        return workCount + found.doWork(nowMs()) + requests.doWork();
    }

    @Override
    public void onClose() {
        transport.close();
    }

    /** A proxy stands for the leader. */
    private final class ProxyRoute implements LeaderRequests.Route {
        @Override
        public int leaderId(int learned) {
            return found.proxyId() > 0 ? found.proxyId() : learned;
        }
    }
}
