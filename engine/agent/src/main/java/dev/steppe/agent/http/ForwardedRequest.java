package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.BAD_GATEWAY;
import static dev.steppe.agent.http.HttpStatus.GATEWAY_TIMEOUT;

import dev.steppe.agent.http.AgentConnections.Peer;
import dev.steppe.agent.http.Forwarder.Effect;
import dev.steppe.agent.http.Forwarder.Terms;
import dev.steppe.agent.http.HttpServer.Response;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way to a destination: chooses an agent, moves on to another when that one fails, falls silent or
 * has lost its leader, and gives up at the deadline. A write that may have arrived is sent again only between servers
 * that keep receipts, which carry it out once. Owned by the forwarder's event loop.
 */
final class ForwardedRequest {
    /** An agent that is silent for so long is left for another that responds. */
    static final int SUSPICION_TICKS = 4;
    /** A request fails when its destination has been silent for so long. */
    static final int SILENCE_MAX_TICKS = 10;
    /** The deadline of a response from an agent that is alive, beyond the time that the request wants to wait. */
    static final int RESPONSE_MAX_TICKS = 120;
    /** How long a server without a leader is passed over in the hope of a better one. */
    private static final int CHOICE_TICKS = 2;

    private final String destination;
    private final List<Peer> peers;
    private final PeerMonitor monitor;
    private final Attempt.Transfer transfer;
    private final Consumer<ForwardedRequest> onEnd;

    private Terms terms;
    private @Nullable Attempt attempt;
    private int attemptCount;
    /** When the current attempt, or the search for an agent, began. */
    private long startTick;

    private long progressTick;
    private int openProbeCount;
    /** An agent that has responded in this search, but has no leader. */
    private @Nullable Choice fallback;

    private String writeId = "";
    private boolean mayHaveArrived;
    private String lastFault = "no address is known";
    private boolean isOver;

    /** The agents of a destination, and who knows whether they are alive. */
    record Candidates(String destination, List<Peer> peers, PeerMonitor monitor) {}

    private record Choice(Peer peer, Readiness readiness) {}

    ForwardedRequest(Candidates candidates, Attempt.Transfer transfer, Terms terms, Consumer<ForwardedRequest> onEnd) {
        destination = candidates.destination();
        peers = candidates.peers();
        monitor = candidates.monitor();
        this.transfer = transfer;
        this.terms = terms;
        this.onEnd = onEnd;
    }

    void start() {
        transfer.exchange().onClosed(() -> transfer.loop().runOnContext(now -> onUserGone()));
        if (peers.size() == 1 && terms.effect() == Effect.NONE) {
            begin(peers.get(0));
            return;
        }
        for (Peer peer : peers) {
            Readiness recent = monitor.recent(peer);
            // A request that cannot be repeated is sent only to an agent that has just shown that it is alive.
            if (recent != null && !recent.lacksLeader() && (terms.effect() == Effect.NONE || isReceipted(recent))) {
                begin(new Choice(peer, recent));
                return;
            }
        }
        search();
    }

    private void onUserGone() {
        Attempt current = attempt;
        // An open WebSocket ends through its own relay, which delivers the last texts.
        if (current == null || !current.isRelaying() || !transfer.exchange().isUpgrade()) {
            end();
        }
    }

    private boolean isReceipted(Readiness readiness) {
        return terms.effect() == Effect.RECEIPTED && peers.size() > 1 && readiness.keepsReceipts();
    }

    /** Probes all agents at once, so that the nearest of the live ones gets the request. */
    private void search() {
        startTick = monitor.tick();
        fallback = null;
        openProbeCount = peers.size();
        int search = attemptCount;
        for (Peer peer : peers) {
            monitor.probe(peer).onComplete(result -> {
                if (!isOver && search == attemptCount) {
                    onProbed(peer, result.result(), result.cause());
                }
            });
        }
        if (peers.isEmpty()) {
            failAsUnreachable();
        }
    }

    private void onProbed(Peer peer, @Nullable Readiness readiness, @Nullable Throwable fault) {
        openProbeCount--;
        if (readiness == null) {
            note(peer, Objects.requireNonNull(fault));
        } else if (maySend(readiness) && !readiness.lacksLeader()) {
            begin(new Choice(peer, readiness));
            return;
        } else if (maySend(readiness) && fallback == null) {
            fallback = new Choice(peer, readiness);
        }
        if (openProbeCount == 0 && fallback != null) {
            begin(fallback);
        } else if (openProbeCount == 0) {
            failAsUnreachable();
        }
    }

    private boolean isRepeatable() {
        return !mayHaveArrived || terms.effect() == Effect.NONE || !writeId.isEmpty();
    }

    private boolean maySend(Readiness readiness) {
        return isRepeatable() && (writeId.isEmpty() || readiness.keepsReceipts());
    }

    private void begin(Choice choice) {
        if (writeId.isEmpty() && isReceipted(choice.readiness())) {
            // The time is that of the other region, whose clocks decide when the receipt expires.
            writeId = choice.readiness().receiptTimeMs() + "/" + UUID.randomUUID();
        }
        begin(choice.peer());
    }

    private void begin(Peer peer) {
        attemptCount++;
        startTick = monitor.tick();
        progressTick = startTick;
        Attempt next = new Attempt(transfer, peer, this::end, this::onFailure);
        attempt = next;
        next.start(writeId, mayHaveArrived && !writeId.isEmpty());
    }

    private void onFailure(Throwable fault) {
        Peer peer = Objects.requireNonNull(attempt).peer();
        if (attempt.isDeclined()) {
            sendWithoutReceipt(peer);
            return;
        }
        note(peer, fault);
        monitor.suspect(peer);
        abandonAttempt();
        if (isRepeatable() && attemptCount <= peers.size()) {
            search();
        } else {
            failAsUnreachable();
        }
    }

    private void sendWithoutReceipt(Peer peer) {
        terms = new Terms(terms.waitMs(), Effect.UNREPEATABLE);
        writeId = "";
        mayHaveArrived = false;
        begin(peer);
    }

    private void abandonAttempt() {
        if (attempt != null) {
            mayHaveArrived |= attempt.isSent();
            attempt.abandon();
            attempt = null;
        }
    }

    void onTick() {
        long elapsedTicks = monitor.tick() - startTick;
        if (isOver) {
            return;
        } else if (attempt != null) {
            watch(attempt, elapsedTicks);
        } else if (fallback != null && elapsedTicks >= CHOICE_TICKS) {
            begin(fallback);
        } else if (elapsedTicks >= SILENCE_MAX_TICKS) {
            failAsSilent(SILENCE_MAX_TICKS);
        }
    }

    private void watch(Attempt current, long elapsedTicks) {
        mayHaveArrived |= current.isSent();
        if (current.takeProgress()) {
            progressTick = monitor.tick();
        }
        long silentTicks = monitor.tick() - Math.max(progressTick, monitor.heardTick(current.peer()));
        long waitTicks = terms.waitMs() / Forwarder.TICK_MS;
        if (silentTicks >= SILENCE_MAX_TICKS) {
            failAsSilent(silentTicks);
            return;
        } else if (!current.isRelaying() && elapsedTicks - waitTicks >= RESPONSE_MAX_TICKS) {
            failAsSilent(elapsedTicks);
            return;
        }
        Readiness recent = monitor.recent(current.peer());
        if (silentTicks > 0) {
            monitor.probe(current.peer());
        }
        boolean isSilent = silentTicks >= SUSPICION_TICKS;
        if (isSilent || (recent != null && recent.lacksLeader())) {
            seekReplacement(current, isSilent);
        }
    }

    /** The attempt goes on until a better agent has responded: its own may only be slow. */
    private void seekReplacement(Attempt current, boolean isSilent) {
        for (Peer peer : peers) {
            if (!peer.equals(current.peer()) && isReplaceable(current)) {
                monitor.probe(peer).onSuccess(readiness -> {
                    if (isReplaceable(current) && maySend(readiness) && (isSilent || !readiness.lacksLeader())) {
                        abandonAttempt();
                        begin(new Choice(peer, readiness));
                    }
                });
            }
        }
    }

    private boolean isReplaceable(Attempt current) {
        mayHaveArrived |= current.isSent();
        return current.equals(attempt) && !current.isRelaying() && isRepeatable() && attemptCount <= peers.size();
    }

    private void note(Peer peer, Throwable fault) {
        Throwable cause = fault;
        while (cause.getCause() != null) {
            cause = cause.getCause(); // Only the innermost one says what is wrong with a certificate.
        }
        lastFault = "the agent at " + peer.address() + ": "
                + Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    private void failAsUnreachable() {
        boolean lacksKey = !peers.isEmpty() && peers.get(0).isKeyless();
        String hint = lacksKey ? " without a certificate, which only agents with ACLs accept" : "";
        fail(BAD_GATEWAY, destination + " cannot be reached" + hint + "; " + lastFault);
    }

    private void failAsSilent(long ticks) {
        fail(GATEWAY_TIMEOUT, destination + " has not responded for " + ticks * Forwarder.TICK_MS / 1_000 + " s");
    }

    private void fail(int status, String message) {
        boolean isRelaying = attempt != null && attempt.isRelaying();
        end();
        if (!isRelaying) {
            boolean isInDoubt = mayHaveArrived && terms.effect() != Effect.NONE;
            transfer.exchange()
                    .respond(Response.text(status, isInDoubt ? "the outcome is not known: " + message : message));
        }
    }

    private void end() {
        isOver = true;
        abandonAttempt();
        onEnd.accept(this);
    }
}
