package dev.steppe.client;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_OK;

import dev.steppe.client.archive.UnfitContentException;
import dev.steppe.client.disk.DiskSnapshot;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.machine.Transfer;
import dev.steppe.download.ResponseStream;
import dev.steppe.gateway.Predecessor;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a new allocation the data of its predecessor, before any task is set up: on the same node, and with
 * {@code migrate} from another one. If the data cannot be had, the allocation begins without them, and its tasks'
 * events say why. Owned by the client's thread.
 */
final class DiskHandover {
    /** The type of its events. */
    static final String EVENT = "Ephemeral Disk";

    private static final long AGAIN_MS = 500;
    /** A transfer that breaks off shows that the node is there, but one that always does must not go on for ever. */
    private static final int BROKEN_MAX = 5;

    private final ClientParts parts;
    private final AllocationRunner runner;
    private final AllocationDirectories directories;
    private final Function<AllocationId, @Nullable AllocationRunner> runners;
    private final List<TaskRunner> tasks;
    private final DiskSnapshot snapshot;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    /** Predecessors that turned out to have no data. */
    private final Set<AllocationId> empty = new TreeSet<>();

    private @Nullable Transfer transfer;
    /** A predecessor on this node that has yet to end. */
    private @Nullable AllocationRunner awaited;

    private String lastMessage = "";
    private long reachedMs;
    private int brokenCount;

    /** How one request to another node has ended. */
    private enum Result {
        RECEIVED,
        NO_DATA,
        STILL_RUNNING,
        BROKEN,
        UNREACHABLE,
        HOPELESS
    }

    private record Attempt(Result result, String reason) {}

    DiskHandover(
            ClientParts parts,
            AllocationRunner runner,
            AllocationDirectories directories,
            Function<AllocationId, @Nullable AllocationRunner> runners) {
        this.parts = parts;
        this.runner = runner;
        this.directories = directories;
        this.runners = runners;
        tasks = runner.allocation().group().tasks().stream()
                .flatMap(task -> runner.task(task.name()).stream())
                .toList();
        snapshot = new DiskSnapshot(
                directories.of(runner.allocation().id()), runner.allocation().group());
    }

    /** Completes when the allocation may begin. */
    CompletableFuture<Void> start() {
        if (done.isDone()) {
            return done;
        }
        reachedMs = parts.loop().nowMs();
        parts.offloadToHost(() -> snapshot.takeReceived(this::createDirectories), false, (isReceived, fault) -> {
            if (isReceived == null) {
                giveUp(TaskRunner.message(fault));
            } else if (isReceived) {
                done.complete(null);
            } else {
                queryServers();
            }
        });
        return done;
    }

    /** The allocation was stopped. */
    void cancel() {
        done.complete(null);
        if (transfer != null) {
            transfer.cancel();
        }
    }

    /** An allocation of this node has ended. */
    void onEnded(AllocationRunner ended) {
        if (ended == awaited) {
            awaited = null;
            takeFrom(ended.allocation().id());
        }
    }

    /** Before each attempt: the node may have got another address, or been given up. */
    private void queryServers() {
        if (done.isDone()) {
            return;
        }
        parts.servers()
                .disks()
                .predecessors(runner.allocation().id())
                .whenComplete((found, fault) -> parts.loop().execute(() -> {
                    if (found == null) {
                        parts.loop().after(AGAIN_MS, this::queryServers);
                    } else if (!done.isDone()) {
                        choose(found);
                    }
                }));
    }

    private void choose(List<Predecessor> predecessors) {
        Predecessor source = predecessors.stream()
                .filter(predecessor -> !empty.contains(predecessor.id()))
                .findFirst()
                .orElse(null);
        if (predecessors.isEmpty()) {
            done.complete(null);
        } else if (source == null) {
            giveUp("its node has no files of it");
        } else if (source.nodeId().equals(parts.node().id())) {
            AllocationRunner local = runners.apply(source.id());
            if (local == null || local.isDead()) {
                takeFrom(source.id());
            } else {
                awaited = local;
                record("Waiting for the previous allocation " + name(source.id()) + " to end");
            }
        } else if (!runner.allocation().group().needs().migrateDisk()) {
            giveUp("it ran on another node, and ephemeral_disk does not set migrate");
        } else if (source.address().isEmpty()) {
            giveUp("its node is gone");
        } else {
            record("Migrating the data of allocation " + name(source.id()) + " from " + source.address());
            transfer = parts.transfer(
                    () -> fetch(source),
                    new Attempt(Result.RECEIVED, ""),
                    (attempt, fault) -> onAttempt(
                            source,
                            attempt == null ? new Attempt(Result.HOPELESS, TaskRunner.message(fault)) : attempt));
        }
    }

    private void takeFrom(AllocationId id) {
        transfer = parts.transfer(
                () -> snapshot.takeFrom(directories.of(id), this::createDirectories), true, (hasData, fault) -> {
                    if (hasData == null) {
                        giveUp(TaskRunner.message(fault));
                    } else if (hasData) {
                        succeed(id);
                    } else {
                        empty.add(id);
                        queryServers();
                    }
                });
    }

    private void createDirectories() throws IOException {
        try {
            for (TaskRunner task : tasks) {
                task.setup().createDirectories();
            }
        } catch (DriverFault e) {
            throw new UnfitContentException(String.valueOf(e.getMessage()));
        }
    }

    /** On a thread of its own. */
    private Attempt fetch(Predecessor source) {
        boolean hasBegun = false;
        try (ResponseStream response = parts.servers().disks().snapshot(source)) {
            hasBegun = response.status() == HTTP_OK;
            if (hasBegun) {
                snapshot.receive(response);
                snapshot.takeReceived(this::createDirectories);
            }
            return switch (response.status()) {
                case HTTP_OK -> new Attempt(Result.RECEIVED, "");
                case HTTP_NOT_FOUND -> new Attempt(Result.NO_DATA, "");
                case HTTP_CONFLICT -> new Attempt(Result.STILL_RUNNING, "it still runs");
                case HTTP_NOT_IMPLEMENTED ->
                    new Attempt(Result.HOPELESS, "the client of its node is too old to send them");
                default -> new Attempt(Result.UNREACHABLE, response.excerpt());
            };
        } catch (UnfitContentException e) {
            return new Attempt(Result.HOPELESS, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return new Attempt(hasBegun ? Result.BROKEN : Result.UNREACHABLE, String.valueOf(e.getMessage()));
        }
    }

    private void onAttempt(Predecessor source, Attempt attempt) {
        long nowMs = parts.loop().nowMs();
        long timeoutMs = parts.config().settings().disk().migrationTimeoutMs();
        brokenCount += attempt.result == Result.BROKEN ? 1 : 0;
        reachedMs = attempt.result == Result.UNREACHABLE ? reachedMs : nowMs;
        if (attempt.result == Result.RECEIVED) {
            succeed(source.id());
        } else if (attempt.result == Result.NO_DATA) {
            empty.add(source.id());
            queryServers();
        } else if (attempt.result == Result.HOPELESS || brokenCount == BROKEN_MAX) {
            giveUp(attempt.reason);
        } else if (source.isLost()) {
            giveUp("it was lost with its node (" + attempt.reason + ")");
        } else if (nowMs - reachedMs >= timeoutMs) {
            giveUp("its node was out of reach for " + timeoutMs / 1_000 + " s (" + attempt.reason + ")");
        } else {
            parts.loop().after(AGAIN_MS, this::queryServers);
        }
    }

    private String name(AllocationId id) {
        return parts.publicId(id).substring(0, "xxxxxxxx".length());
    }

    private void succeed(AllocationId source) {
        record("Took over the data of allocation " + name(source));
        done.complete(null);
    }

    private void giveUp(String reason) {
        record("Starting without the data of the previous allocation: " + reason);
        done.complete(null);
    }

    private void record(String message) {
        if (!done.isDone() && !message.equals(lastMessage)) {
            lastMessage = message;
            tasks.forEach(task -> task.record(EVENT, message));
        }
    }
}
