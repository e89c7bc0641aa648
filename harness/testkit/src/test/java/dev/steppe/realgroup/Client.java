package dev.steppe.realgroup;

import dev.steppe.check.AppendListModel;
import dev.steppe.check.AppendListModel.Prefix;
import dev.steppe.check.RegisterModel;
import dev.steppe.check.SequentialModel.Call;
import dev.steppe.fault.SeededRandom;
import dev.steppe.realgroup.MemberProcess.Response;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request after another to the member that it believes to be leader. With a session it repeats a command
 * until the outcome is known; without one, a command without a response stays open. Reads are repeated. Owned by its
 * thread.
 */
final class Client implements Runnable {
    private static final long TIMEOUT_MS = 500;
    private static final long LONG_TIMEOUT_MS = 4_000;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(15);
    private static final int CALLS_PER_KEY = 150;
    private static final int KEYS_AT_ONCE = 3;

    private final int clientId;
    private final Group group;
    private final History history;
    private final SeededRandom random;
    private final boolean keepsSessions;
    private final BooleanSupplier isOver;
    private final BlockingQueue<Response> mailbox = new LinkedBlockingQueue<>();
    private int favourite;
    private long sessionId;
    private long sequence;

    Client(int clientId, Group group, History history, SeededRandom random, BooleanSupplier isOver) {
        this.clientId = clientId;
        this.group = group;
        this.history = history;
        this.random = random;
        this.isOver = isOver;
        keepsSessions = clientId % 2 == 0;
        favourite = 1 + random.below(group.memberCount());
    }

    @Override
    public void run() {
        try {
            while (!isOver.getAsBoolean()) {
                turn();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // The run was aborted.
        }
    }

    private void turn() throws InterruptedException {
        int dice = random.below(100);
        long number = group.nextNumber();
        long key = (long) history.callCount() / CALLS_PER_KEY * KEYS_AT_ONCE + random.below(KEYS_AT_ONCE);
        if (dice < 35) {
            append(number);
        } else if (dice < 60) {
            write(key, number);
        } else if (dice < 85) {
            read(key);
        } else {
            list();
        }
    }

    private void append(long id) throws InterruptedException {
        long invokedAt = history.now();
        Response response = command("append " + History.LIST + " " + id);
        if (response == null) {
            history.list(Call.open(clientId, invokedAt, new AppendListModel.Operation.Append(History.LIST, id)));
        } else if (isLost(response)) {
            history.lost(id);
        } else {
            AppendListModel.Operation done = response.words().size() < 3
                    ? new AppendListModel.Operation.Append(History.LIST, id)
                    : new AppendListModel.Operation.Appended(History.LIST, id, prefix(response));
            history.list(new Call<>(clientId, invokedAt, history.now(), done));
        }
    }

    private void write(long key, long value) throws InterruptedException {
        long invokedAt = history.now();
        Response response = command("write " + key + " " + value);
        RegisterModel.Operation write = new RegisterModel.Operation.Write(key, value);
        if (response == null) {
            history.register(Call.open(clientId, invokedAt, write));
        } else if (!isLost(response)) {
            history.register(new Call<>(clientId, invokedAt, history.now(), write));
        }
    }

    private void read(long key) throws InterruptedException {
        long invokedAt = history.now();
        Response response = question("read " + key);
        if (response != null) {
            RegisterModel.Operation read = new RegisterModel.Operation.Read(key, response.number(1));
            history.register(new Call<>(clientId, invokedAt, history.now(), read));
        }
    }

    private void list() throws InterruptedException {
        long invokedAt = history.now();
        Response response = question("list " + History.LIST);
        if (response != null) {
            AppendListModel.Operation read = new AppendListModel.Operation.Read(History.LIST, prefix(response));
            history.list(new Call<>(clientId, invokedAt, history.now(), read));
        }
    }

    private static Prefix prefix(Response response) {
        return new Prefix(response.number(1), response.number(2));
    }

    private static boolean isLost(Response response) {
        return response.word().equals("lost");
    }

    /** The outcome of a command, which is applied unless it is lost; null if unknown. */
    private @Nullable Response command(String words) throws InterruptedException {
        if (!keepsSessions) {
            return attempts(words, List.of("applied", "lost", "unknown", "gone"), false);
        }
        if (sessionId == 0 || random.hits(3)) {
            Response opened = attempts("open", List.of("opened"), true);
            if (opened == null) {
                return new Response(0, List.of("lost")); // Never sent.
            }
            group.tally().met("session opened");
            sessionId = opened.number(1);
            sequence = 0;
        }
        sequence++;
        Response response =
                attempts(words + " " + sessionId + " " + sequence, List.of("applied", "duplicate", "expired"), true);
        if (response == null || response.word().equals("expired")) {
            sessionId = 0;
            return null;
        }
        return response;
    }

    /** The response to a read; null if the run ends first. */
    private @Nullable Response question(String words) throws InterruptedException {
        Response response = attempts(words, List.of("list", "value"), true);
        return response == null || isLost(response) ? null : response;
    }

    /**
     * Sends a request to one member after another until a response is in {@code decisive}. Null if the outcome is
     * unknown: a member that may have accepted the request did not answer in time or answered otherwise, and it must
     * not be repeated, or the run is over.
     */
    private @Nullable Response attempts(String words, List<String> decisive, boolean isRepeated)
            throws InterruptedException {
        long firstRequest = 0;
        boolean isTaken = false;
        long timeoutMs = random.hits(250) ? LONG_TIMEOUT_MS : TIMEOUT_MS;
        while (!isOver.getAsBoolean()) {
            long request = group.nextNumber();
            firstRequest = firstRequest == 0 ? request : firstRequest;
            group.member(asked(words)).request(request, words, mailbox);
            Response response = await(firstRequest, request, timeoutMs, decisive);
            if (response != null && decisive.contains(response.word())) {
                group.tally().met(response.word());
                group.tally().met("repeated", isTaken ? 1 : 0);
                return isKnown(response) ? response : null;
            }
            if (response == null) {
                group.tally().met("late");
            }
            isTaken |= response == null || !response.word().equals("refused");
            if (isTaken && !isRepeated) {
                return null;
            }
            moveOn(response);
        }
        return isTaken ? null : new Response(0, List.of("lost"));
    }

    private static boolean isKnown(Response response) {
        return !response.word().equals("unknown") && !response.word().equals("gone");
    }

    /** Usually the presumed leader; for reads also other members, which must refuse. */
    private int asked(String words) {
        boolean strays = (words.startsWith("read") || words.startsWith("list")) && random.hits(100);
        return strays ? 1 + random.below(group.memberCount()) : favourite;
    }

    /**
     * The next response to one of these requests that is decisive or belongs to the last; null if there is none in
     * time.
     */
    private @Nullable Response await(long firstRequest, long lastRequest, long timeoutMs, List<String> decisive)
            throws InterruptedException {
        long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            Response response = mailbox.poll(Math.max(0, untilNs - System.nanoTime()), TimeUnit.NANOSECONDS);
            boolean isMeant = response != null
                    && response.request() >= firstRequest
                    && (response.request() == lastRequest || decisive.contains(response.word()));
            if (response == null || isMeant) {
                return response;
            }
        }
    }

    private void moveOn(@Nullable Response response) {
        boolean isTold = response != null && response.word().equals("refused") && response.number(1) > 0;
        if (isTold && response.number(1) != favourite) {
            favourite = (int) response.number(1);
        } else {
            favourite = 1 + favourite % group.memberCount();
            LockSupport.parkNanos(PAUSE_NS); // Limits the rate of requests while there is no leader.
        }
    }
}
