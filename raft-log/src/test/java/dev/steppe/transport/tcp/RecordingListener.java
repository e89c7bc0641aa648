package dev.steppe.transport.tcp;

import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Records the events of a transport in order, for a test thread to take; fails if no event arrives at all. */
final class RecordingListener implements LinkListener {
    private static final long GIVE_UP_SECONDS = 30;

    sealed interface Event {
        record Up(Link link) implements Event {}

        record Frame(Link link, UnsafeBuffer bytes) implements Event {}

        record Unsupported(Link link, UnsafeBuffer bytes) implements Event {}

        record Down(Link link, LinkDown reason) implements Event {}

        record Refused(String address, String message) implements Event {}
    }

    /** Names of the threads that called the listener. */
    final Set<String> threads = ConcurrentHashMap.newKeySet();

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    private void add(Event event) {
        threads.add(Thread.currentThread().getName());
        events.add(event);
    }

    @Override
    public void onUp(Link link) {
        add(new Event.Up(link));
    }

    @Override
    public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        add(new Event.Frame(link, new UnsafeBuffer(bytes)));
        return true;
    }

    @Override
    public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        add(new Event.Unsupported(link, new UnsafeBuffer(bytes)));
    }

    @Override
    public void onDown(Link link, LinkDown reason) {
        add(new Event.Down(link, reason));
    }

    @Override
    public void onRefused(String address, String message) {
        add(new Event.Refused(address, message));
    }

    Link up() throws InterruptedException {
        return next(Event.Up.class).link();
    }

    byte[] frame() throws InterruptedException {
        return next(Event.Frame.class).bytes().byteArray();
    }

    byte[] unsupported() throws InterruptedException {
        return next(Event.Unsupported.class).bytes().byteArray();
    }

    LinkDown down() throws InterruptedException {
        return next(Event.Down.class).reason();
    }

    String refused() throws InterruptedException {
        return next(Event.Refused.class).message();
    }

    /** The next link that comes up, ignoring refusals before it. */
    Link upAtLast() throws InterruptedException {
        Event event = next();
        while (event instanceof Event.Refused) {
            event = next();
        }
        return cast(Event.Up.class, event).link();
    }

    /** The next frame, ignoring refusals before it. */
    byte[] frameAtLast() throws InterruptedException {
        Event event = next();
        while (event instanceof Event.Refused) {
            event = next();
        }
        return cast(Event.Frame.class, event).bytes().byteArray();
    }

    int waitingCount() {
        return events.size();
    }

    private <E extends Event> E next(Class<E> kind) throws InterruptedException {
        return cast(kind, next());
    }

    private Event next() throws InterruptedException {
        Event event = events.poll(GIVE_UP_SECONDS, TimeUnit.SECONDS);
        if (event == null) {
            throw new AssertionError("nothing happened");
        }
        return event;
    }

    private static <E extends Event> E cast(Class<E> kind, Event event) {
        if (!kind.isInstance(event)) {
            throw new AssertionError("expected " + kind.getSimpleName() + ", came " + event);
        }
        return kind.cast(event);
    }
}
