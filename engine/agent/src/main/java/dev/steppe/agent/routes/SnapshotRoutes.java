package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.TOO_MANY_REQUESTS;

import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.BlockingStreams;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.rekey.EncryptedRows;
import dev.steppe.agent.routes.acl.ReplicationRoutes;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.snapshot.RestoreRoom;
import dev.steppe.agent.snapshot.SnapshotUpload;
import dev.steppe.agent.snapshot.SnapshotWriter;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.base.OperatingFault;
import dev.steppe.metrics.StateUsage;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Saves and restores the state of a region. Each request takes a thread of its own, so few run at a time. */
public final class SnapshotRoutes {
    private static final int SAVES_MAX = 4;
    /** Bounds the temporary file. An image repeats texts that its rows share on the heap. */
    private static final long STATE_MAX_BYTES = 4 * Runtime.getRuntime().maxMemory();
    /** What gzip and tar add to a state that cannot be compressed is far less. */
    private static final long ARCHIVE_MAX_BYTES = STATE_MAX_BYTES + STATE_MAX_BYTES / 8;
    /** A region that is lost went on after the save, unknown how far; it cannot have kept up a higher rate. */
    private static final long LOST_ENTRIES_PER_MS = 10;
    /** Keeps a wrong clock from using up the indexes. */
    private static final long AGE_MAX_MS = TimeUnit.DAYS.toMillis(365);

    private static final long APPLY_WAIT_MS = 10_000;

    private final LongSupplier wallClock;
    private final StatePoller poller;
    private final ThreadFactory threads = new NamedThreads("api-snapshot", HaltSwitch.log());
    private final Semaphore saves = new Semaphore(SAVES_MAX);
    private final Semaphore restores = new Semaphore(1);

    /** {@code wallClock} in Unix milliseconds. */
    SnapshotRoutes(LongSupplier wallClock, StatePoller poller) {
        this.poller = poller;
        this.wallClock = wallClock;
    }

    /** Blocks, and returns what ends the response. */
    @FunctionalInterface
    private interface Transfer {
        Runnable run() throws IOException;
    }

    List<Route> routes() {
        return List.of(
                new Route(
                                "GET",
                                ApiPaths.REGION_SNAPSHOT,
                                "saves the state of the region, as a tar archive in gzip",
                                List.of(),
                                void.class,
                                new Route.Streaming(
                                        (call, exchange) -> start(saves, exchange, () -> save(call, exchange))))
                        .needs(Capability.SNAPSHOT_SAVE),
                new Route(
                                "PUT",
                                ApiPaths.REGION_SNAPSHOT,
                                "replaces the state of the region by the saved one in the body",
                                List.of(),
                                void.class,
                                new Route.Streaming(
                                        (call, exchange) -> start(restores, exchange, () -> restore(call, exchange))))
                        .needs(Rule.MANAGEMENT));
    }

    private void start(Semaphore permits, Exchange exchange, Transfer transfer) {
        if (!permits.tryAcquire()) {
            throw new RequestRefused(
                    TOO_MANY_REQUESTS, "this server is busy with other snapshots: try again when they are done");
        }
        threads.newThread(() -> run(permits, exchange, transfer).run()).start();
    }

    /** Frees the permit before the response ends, so that the client's next request finds it. */
    private static Runnable run(Semaphore permits, Exchange exchange, Transfer transfer) {
        try {
            return transfer.run();
        } catch (IOException fault) {
            return () -> exchange.respond(Response.text(ERROR, "the server cannot keep the snapshot: " + fault));
        } catch (RuntimeException fault) {
            return () -> exchange.respond(Responses.refusal(fault));
        } finally {
            permits.release();
        }
    }

    private Runnable save(Call call, Exchange exchange) throws IOException {
        Region region = call.region();
        StateView view = call.query().flag("stale")
                ? committedView(call)
                : region.feed().state().view();
        long term = region.access().status().term() + view.shift().term();
        SnapshotWriter writer = new SnapshotWriter(region.name(), view, term, wallClock.getAsLong());
        Map<String, String> headers =
                new TreeMap<>(Map.of("Digest", writer.digest(), "X-Nomad-Index", Long.toString(view.index())));
        if (view.sizeBytes() > usageOf(region).budgetBytes()) {
            String warning = "the saved state exceeds the budget of this region: restoring it may need servers with"
                    + " -Xmx" + ((view.sizeBytes() >> 20) + 1) * RestoreRoom.HEAP_IN_BUDGETS + "m";
            log(System.Logger.Level.WARNING, warning);
            headers.put("X-Nomad-Warnings", warning);
        }
        HttpServer.Stream stream = exchange.stream("application/x-gzip", headers);
        try {
            writer.writeTo(BlockingStreams.of(stream));
            return stream::end;
        } catch (IOException clientGone) {
            return stream::fail;
        }
    }

    /** A view with every entry that this server knows to be committed; apply may lag behind. */
    private StateView committedView(Call call) {
        Region region = call.region();
        long commitIndex = region.access().status().indexes().commitIndex();
        BooleanSupplier isApplied = () -> region.feed().state().raftIndex() >= commitIndex;
        SnapshotSubmission.await(poller.await(isApplied, APPLY_WAIT_MS));
        if (!isApplied.getAsBoolean()) {
            throw new RequestRefused(
                    ERROR, "this server has not applied all committed entries of its log; " + backupAdvice(call));
        }
        return region.feed().state().view();
    }

    /** The backup that needs neither a leader nor a state. Only a caller who may save snapshots learns the path. */
    public static String backupAdvice(Call call) {
        Path directory = call.region().access().directory();
        String path = directory != null && call.rights().allows(Capability.SNAPSHOT_SAVE)
                ? directory.toAbsolutePath().toString()
                : "DATA_DIR/server";
        return "to back up the log, run on the server's machine: steppe log backup " + path + " --to BACKUP";
    }

    /** Nothing reaches the log before the whole file was verified. */
    private Runnable restore(Call call, Exchange exchange) throws IOException {
        Region region = call.region();
        HttpServer.Upload body = exchange.upload();
        InputStream archive =
                body == null ? InputStream.nullInputStream() : BlockingStreams.of(body, ARCHIVE_MAX_BYTES);
        try (SnapshotUpload upload = SnapshotUpload.receive(archive, STATE_MAX_BYTES)) {
            if (!upload.region().equals(region.name())) {
                throw new OperatingFault("the snapshot is of region " + upload.region() + ", and this is region "
                        + region.name() + ": send it to a server of its own region");
            }
            boolean isCompressed = region.access().view().follows(ApplyRule.IMAGES_ARE_COMPACT);
            long imageBytes = upload.image(isCompressed).transferTo(OutputStream.nullOutputStream());
            Preview preview = preview(region, upload, imageBytes);
            long ageMs = Math.max(0, Math.min(AGE_MAX_MS, wallClock.getAsLong() - upload.savedAtMs()));
            long index = new SnapshotSubmission(region)
                    .restore(upload.image(isCompressed), preview.index() + ageMs * LOST_ENTRIES_PER_MS);
            log(System.Logger.Level.INFO, "region " + region.name() + " was restored to entry " + preview.index());
            List<String> warnings = new ArrayList<>(preview.warnings());
            warnings.addAll(ReplicationRoutes.restoreWarnings(region.access()));
            warnings.forEach(warning -> log(System.Logger.Level.WARNING, warning));
            return () -> exchange.respond(Responses.written(new Route.Written(index, null), call.query(), warnings));
        } catch (OperatingFault fault) {
            throw new RequestRefused(BAD_REQUEST, "failed to restore from snapshot: " + fault.getMessage());
        }
    }

    /** What is needed of a loaded state, which is not kept while the servers load their own. */
    private record Preview(long index, List<String> warnings) {}

    private Preview preview(Region region, SnapshotUpload upload, long imageBytes) throws OperatingFault, IOException {
        RestoreRoom room = RestoreRoom.beside(region.access().view(), usageOf(region), imageBytes);
        StateView state = upload.load(room.restoredMaxBytes());
        if (state == null) {
            throw room.tooSmall();
        }
        EncryptedRows encrypted = EncryptedRows.of(state, wallClock.getAsLong());
        List<String> warnings = new ArrayList<>();
        for (String keyId : encrypted.neededKeyIds()) {
            try {
                region.access().variables().keys().require(keyId);
            } catch (OperatingFault fault) {
                String rows = encrypted.variableCount(keyId) > 0 ? "variables" : "signing keys";
                warnings.add("the restored " + rows + " cannot be read yet: " + fault.getMessage());
            }
        }
        return new Preview(state.index(), warnings.stream().distinct().toList());
    }

    private static StateUsage usageOf(Region region) {
        return Objects.requireNonNull(region.access().meter()).stateUsage();
    }

    private static void log(System.Logger.Level level, String message) {
        System.getLogger("dev.steppe").log(level, "{0}", message);
    }
}
