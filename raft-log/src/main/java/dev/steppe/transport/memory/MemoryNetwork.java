package dev.steppe.transport.memory;

import dev.steppe.base.Invariant;
import dev.steppe.transport.BuildVersions;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.Transport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network of one lane that advances only on request. An event is one delivered frame, one end of a link, or
 * one attempt to dial; {@link #deliverOne} lets the caller choose which link's next event happens.
 *
 * <p>Owned by the thread that drives it, the only one that may use its transports and links; a call from another thread
 * is a broken invariant. Listeners are called inside {@link #deliverOne}, {@link #deliverAll} and
 * {@link Transport#close()} only.
 *
 * <p>The order of the ready sources depends only on the sequence of calls, never on hashes.
 */
public final class MemoryNetwork {
    final Frame.Pool pool = new Frame.Pool();
    final OwnerGuard guard = new OwnerGuard("the network in memory");
    final int frameMaxBytes;
    final int inFlightMaxBytes;

    private final List<EventSource> ready = new ArrayList<>();
    private final Map<String, MemoryListener> listenings = new LinkedHashMap<>();
    private final List<MemoryDialer> diallings = new ArrayList<>();
    private final List<MemoryLink> links = new ArrayList<>();
    private final List<Cut> cuts = new ArrayList<>();
    private final @Nullable PacketModel packets;
    private FaultPolicy policy = FaultPolicy.HONEST;
    private FrameTap tap = FrameTap.NONE;

    private record Cut(PeerIdentity from, PeerIdentity to) {
        boolean concerns(PeerIdentity sender, PeerIdentity receiver) {
            return from.isSameMember(sender) && to.isSameMember(receiver);
        }
    }

    /**
     * An empty network.
     *
     * @param frameMaxBytes longest frame
     * @param inFlightMaxBytes most bytes under way in one direction of a link; a single frame always fits
     */
    public MemoryNetwork(int frameMaxBytes, int inFlightMaxBytes) {
        this(frameMaxBytes, inFlightMaxBytes, null);
    }

    /**
     * An empty network with simulated time: {@code packets} decides when frames arrive, and the caller announces new
     * times by {@link #timePassed()}.
     */
    public MemoryNetwork(int frameMaxBytes, int inFlightMaxBytes, @Nullable PacketModel packets) {
        if (frameMaxBytes < 1 || inFlightMaxBytes < frameMaxBytes) {
            throw new IllegalArgumentException(
                    "bounds must satisfy 1 <= frame <= in flight: " + frameMaxBytes + ", " + inFlightMaxBytes);
        }
        this.frameMaxBytes = frameMaxBytes;
        this.inFlightMaxBytes = inFlightMaxBytes;
        this.packets = packets;
    }

    /** A transport for one party. Its addresses are plain names, used unchanged. */
    public Transport join(PeerIdentity self) {
        return join(self, BuildVersions.VERSION);
    }

    /** Creates a transport for a party whose build supports message versions up to {@code newestVersion}. */
    public Transport join(PeerIdentity self, int newestVersion) {
        guard.check();
        return new MemoryTransport(this, self, newestVersion);
    }

    /** Number of sources whose next event could happen now; 0 if nothing can happen. */
    public int readyCount() {
        return ready.size();
    }

    /** Executes one event. {@code choice} is taken modulo {@link #readyCount()}; false if nothing can happen. */
    public boolean deliverOne(int choice) {
        guard.check();
        if (ready.isEmpty()) {
            return false;
        }
        EventSource eventSource = ready.get(Integer.remainderUnsigned(choice, ready.size()));
        eventSource.deliverNext();
        review(eventSource);
        return true;
    }

    /**
     * Executes events, always of the first ready source, until nothing can happen or {@code limitCount} events
     * happened; returns how many did. The limit guards against endless exchanges.
     */
    public int deliverAll(int limitCount) {
        int deliveredCount = 0;
        while (deliveredCount < limitCount && deliverOne(0)) {
            deliveredCount++;
        }
        return deliveredCount;
    }

    /**
     * Holds back everything from one member to another, in any incarnation: frames, orderly ends, and dialling, which
     * needs both directions. Held frames arrive after {@link #heal}, unless {@link #sever} drops them.
     */
    public void cut(PeerIdentity from, PeerIdentity to) {
        guard.check();
        if (!isCut(from, to)) {
            cuts.add(new Cut(from, to));
        }
        links.forEach(this::review);
    }

    /** Ends a cut from one member to another and retries waiting diallers. */
    public void heal(PeerIdentity from, PeerIdentity to) {
        guard.check();
        cuts.removeIf(cut -> cut.concerns(from, to));
        links.forEach(this::review);
        retryDialling();
    }

    /** Breaks every link between two members at once: frames under way are lost, and both sides see their link end. */
    public void sever(PeerIdentity left, PeerIdentity right) {
        guard.check();
        for (MemoryLink link : links) {
            if (link.connects(left, right) || link.connects(right, left)) {
                link.breakNow(new LinkDown(LinkDown.Cause.FAULT, "the connection was severed."));
            }
        }
    }

    /** Lets {@code next} decide about every frame from now on. */
    public void judgeBy(FaultPolicy next) {
        guard.check();
        policy = next;
    }

    /** Shows every frame to {@code next} when it is sent, from now on. */
    public void tapBy(FrameTap next) {
        guard.check();
        tap = next;
    }

    /** The clock of the packet model has advanced: frames that are due become ready. */
    public void timePassed() {
        guard.check();
        for (int i = 0; i < links.size(); i++) {
            review(links.get(i));
        }
    }

    /** When the next frame may arrive that is not held back by a cut; {@code Long.MAX_VALUE} for never. */
    public long nextArrivalNs() {
        long earliestNs = Long.MAX_VALUE;
        for (int i = 0; i < links.size(); i++) {
            MemoryLink link = links.get(i);
            long arrivalNs = link.nextArrivalNs();
            if (arrivalNs < earliestNs && !isCut(link.peer(), link.self())) {
                earliestNs = arrivalNs;
            }
        }
        return earliestNs;
    }

    /** Lets every waiting dialler try once more; new listeners and heals do so by themselves. */
    public void retryDialling() {
        guard.check();
        for (MemoryDialer dialer : diallings) {
            dialer.arm();
        }
    }

    FaultPolicy judge() {
        return policy;
    }

    FrameTap tap() {
        return tap;
    }

    @Nullable
    PacketModel packets() {
        return packets;
    }

    /** The present time, for frames with a time of arrival; on a network without time everything is due. */
    long nowNs() {
        return packets == null ? Long.MAX_VALUE - 1 : packets.nowNs();
    }

    boolean isCut(PeerIdentity from, PeerIdentity to) {
        for (int i = 0; i < cuts.size(); i++) {
            if (cuts.get(i).concerns(from, to)) {
                return true;
            }
        }
        return false;
    }

    @Nullable
    MemoryListener listeningAt(String address) {
        return listenings.get(address);
    }

    boolean addListening(MemoryListener listener) {
        boolean added = listenings.putIfAbsent(listener.address(), listener) == null;
        if (added) {
            retryDialling();
        }
        return added;
    }

    void removeListening(MemoryListener listener) {
        listenings.remove(listener.address(), listener);
    }

    void addDialling(MemoryDialer dialer) {
        diallings.add(dialer);
        dialer.arm();
    }

    void removeDialling(MemoryDialer dialer) {
        diallings.remove(dialer);
        review(dialer);
    }

    void addLink(MemoryLink link) {
        links.add(link);
    }

    void removeLink(MemoryLink link) {
        links.remove(link);
        review(link);
    }

    List<MemoryLink> linksOf(MemoryTransport transport) {
        return links.stream().filter(link -> link.belongsTo(transport)).toList();
    }

    List<MemoryDialer> diallingsOf(MemoryTransport transport) {
        return diallings.stream().filter(dialer -> dialer.belongsTo(transport)).toList();
    }

    List<MemoryListener> listeningsOf(MemoryTransport transport) {
        return listenings.values().stream()
                .filter(listener -> listener.transport() == transport)
                .toList();
    }

    /** Adds {@code eventSource} to the ready sources or removes it, depending on its present state. */
    void review(EventSource eventSource) {
        boolean deliverable = eventSource.isDeliverable();
        int index = eventSource.readyIndex;
        if (deliverable && index == EventSource.NOT_READY) {
            eventSource.readyIndex = ready.size();
            ready.add(eventSource);
        } else if (!deliverable && index != EventSource.NOT_READY) {
            if (ready.get(index) != eventSource) {
                throw Invariant.broken("a ready source is not at its recorded position: index", index);
            }
            EventSource last = ready.remove(ready.size() - 1);
            eventSource.readyIndex = EventSource.NOT_READY;
            if (last != eventSource) {
                ready.set(index, last);
                last.readyIndex = index;
            }
        }
    }
}
