package dev.steppe.agent.event;

import static dev.steppe.agent.http.HttpStatus.GONE;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/**
 * Sends the buffered events of one region to its subscribers, a piece to each in turn. Its methods may be called from
 * any thread; the work is done on an executor that runs one task at a time, and only while there are subscribers.
 *
 * <p>Each subscriber is a position in the buffer, and events are encoded as subscribers reach them. A round first
 * records the views that wait, so that an event passes one thread less.
 *
 * <p>A slow subscriber delays neither writes nor other subscribers. With several subscribers, events may wait a
 * millisecond for each, 20 at most, and so share a write.
 */
public final class EventPublisher {
    private static final int STREAMS_MAX = 1_000;
    private static final int PAUSE_MAX_MS = 20;

    private final EventRecorder recorder;
    private final Executor executor;
    private final EventEncoder encoder;
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ByteArrayOutputStream piece = new ByteArrayOutputStream();
    private final ObjIntConsumer<Runnable> timer;
    private int topicBits; // of all subscribers
    private boolean isPaused;
    private boolean isDue; // whether a round was put off by the pause

    /**
     * @param timer runs a task on the executor after so many milliseconds
     * @param json encodes an object of the API on one line
     */
    public EventPublisher(
            EventRecorder recorder, Executor executor, ObjIntConsumer<Runnable> timer, Function<Object, byte[]> json) {
        this.timer = timer;
        this.recorder = recorder;
        this.executor = executor;
        encoder = new EventEncoder(recorder, json);
    }

    /** Streams the events from entry {@code firstIndex} on, or refuses if some of them are lost. */
    public void subscribe(EventFilter filter, long firstIndex, Exchange exchange) {
        executor.execute(() -> {
            recorder.catchUp();
            String loss = recorder.buffer().loss(firstIndex, filter.topicBits());
            if (loss != null) {
                exchange.respond(Response.text(GONE, loss));
            } else if (subscribers.size() == STREAMS_MAX) {
                exchange.respond(Response.text(UNAVAILABLE, STREAMS_MAX + " event streams are open already"));
            } else {
                add(new Subscriber(exchange.stream("application/json"), filter, firstIndex, this::schedule), exchange);
            }
        });
    }

    private void add(Subscriber subscriber, Exchange exchange) {
        subscribers.add(subscriber);
        subscriber.sendHeartbeat();
        exchange.onClosed(() -> {
            subscriber.onClosed();
            schedule();
        });
        listenTo(topicBits | subscriber.topicBits());
        schedule();
    }

    private void listenTo(int newTopicBits) {
        if (topicBits != newTopicBits) {
            topicBits = newTopicBits;
            recorder.listen(topicBits == 0 ? null : new EventRecorder.Listener(topicBits, this::schedule));
        }
    }

    /** Sends an empty object on each stream that is between two lines. */
    public void sendHeartbeats() {
        executor.execute(() -> {
            subscribers.forEach(Subscriber::sendHeartbeat);
            schedule(); // Forgets the streams that have failed.
        });
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            executor.execute(this::publish);
        }
    }

    /** Each round costs a write for each stream, so several streams get the events of some milliseconds together. */
    private void publish() {
        if (isPaused) {
            isDue = true;
            return;
        }
        isScheduled.set(false);
        recorder.catchUp();
        boolean hasMore = false;
        for (Subscriber subscriber : subscribers) {
            hasMore |= !subscriber.hasEnded() && subscriber.advance(recorder.buffer(), encoder, piece);
        }
        subscribers.removeIf(Subscriber::hasEnded);
        long neededIndex = Long.MAX_VALUE;
        int neededTopicBits = 0;
        for (Subscriber subscriber : subscribers) {
            neededIndex = Math.min(neededIndex, subscriber.nextIndex());
            neededTopicBits |= subscriber.topicBits();
        }
        encoder.dropBefore(neededIndex);
        listenTo(neededTopicBits);
        if (hasMore) {
            schedule();
        } else if (subscribers.size() > 1) {
            isPaused = true;
            timer.accept(this::resume, Math.min(PAUSE_MAX_MS, subscribers.size()));
        }
    }

    private void resume() {
        isPaused = false;
        if (isDue) {
            isDue = false;
            publish();
        }
    }
}
