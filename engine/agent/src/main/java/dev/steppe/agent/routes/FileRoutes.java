package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.FileEntry;
import dev.steppe.agent.object.LogFrame;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.client.AllocationFiles;
import dev.steppe.model.acl.Capability;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;

/** Requests for the files of an allocation, which its client answers. */
final class FileRoutes {
    private final ScheduledExecutorService executor;

    /** {@code executor} reads the files. */
    FileRoutes(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    List<Route> routes() {
        return List.of(
                Route.fetch("/v1/client/fs/ls/{id}", "lists files of an allocation", FileEntry[].class, this::list)
                        .needs(TaskRoutes.rule(Capability.READ_FS))
                        .with("path"),
                Route.fetch("/v1/client/fs/stat/{id}", "describes a file of an allocation", FileEntry.class, this::stat)
                        .needs(TaskRoutes.rule(Capability.READ_FS))
                        .with("path"),
                new Route(
                                "GET",
                                "/v1/client/fs/cat/{id}",
                                "reads a file of an allocation",
                                List.of("path"),
                                void.class,
                                new Route.Streaming(this::cat))
                        .needs(TaskRoutes.rule(Capability.READ_FS)),
                new Route(
                                "GET",
                                "/v1/client/fs/readat/{id}",
                                "reads a part of a file of an allocation",
                                List.of("path", "offset", "limit"),
                                void.class,
                                new Route.Streaming(this::cat))
                        .needs(TaskRoutes.rule(Capability.READ_FS)),
                new Route(
                                "GET",
                                "/v1/client/fs/stream/{id}",
                                "follows a file of an allocation",
                                List.of("path", "offset", "origin", "follow"),
                                LogFrame.class,
                                new Route.Streaming(this::follow))
                        .needs(TaskRoutes.rule(Capability.READ_FS)));
    }

    private interface FileRead {
        Object of(AllocationFiles files) throws IOException;
    }

    private CompletionStage<?> files(Call call, FileRead read) {
        TaskRoutes.Target target = TaskRoutes.target(call);
        return target.runtime()
                .files(target.id())
                .thenApplyAsync(
                        files -> {
                            try {
                                return read.of(files);
                            } catch (IOException e) {
                                throw new RequestRefused(NOT_FOUND, unreadable(path(call), e));
                            }
                        },
                        executor);
    }

    private static String path(Call call) {
        return call.query().text("path");
    }

    static String unreadable(String path, IOException fault) {
        boolean isMissing = fault instanceof NoSuchFileException missing && missing.getReason() == null;
        return "cannot read " + path + ": " + (isMissing ? "no such file or directory" : TaskRoutes.message(fault));
    }

    private CompletionStage<?> list(Call call) {
        return files(
                call,
                files -> files.list(path(call)).stream().map(FileEntry::of).toList());
    }

    private CompletionStage<?> stat(Call call) {
        return files(call, files -> FileEntry.of(files.stat(path(call))));
    }

    /** A file, or {@code limit} bytes from {@code offset} on; any limit below 0 means the rest. */
    private void cat(Call call, HttpServer.Exchange exchange) {
        long offset = call.query().number("offset", 0, "Invalid offset");
        String limit = call.query().text("limit");
        long maxCount =
                limit.startsWith("-") ? Long.MAX_VALUE : call.query().number("limit", Long.MAX_VALUE, "Invalid limit");
        send(
                call,
                exchange,
                (source, lengthBytes) -> new FileStream(path(call), source, offset, false, exchange, executor)
                        .plain(true)
                        .before(offset + Math.min(maxCount, lengthBytes - offset)));
    }

    private interface StreamFactory {
        FileStream of(FileStream.Source source, long lengthBytes);
    }

    private void send(Call call, HttpServer.Exchange exchange, StreamFactory streams) {
        String path = path(call);
        TaskRoutes.Target target = TaskRoutes.target(call);
        target.runtime()
                .files(target.id())
                .whenCompleteAsync(
                        (files, fault) -> {
                            if (fault != null) {
                                exchange.respond(Response.text(NOT_FOUND, TaskRoutes.message(fault)));
                                return;
                            }
                            try {
                                FileStream.Source source = (from, maxCount) -> read(files, path, from, maxCount);
                                streams.of(source, files.stat(path).lengthBytes())
                                        .run();
                            } catch (IOException e) {
                                exchange.respond(Response.text(NOT_FOUND, unreadable(path, e)));
                            }
                        },
                        executor);
    }

    private static byte[] read(AllocationFiles files, String path, long offset, int maxCount) throws IOException {
        try (SeekableByteChannel file = files.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(maxCount, file.size() - offset)));
            file.position(Math.min(offset, file.size()));
            while (bytes.hasRemaining() && file.read(bytes) >= 0) {
                // Until the buffer is full, or the file has become shorter.
            }
            return Arrays.copyOf(bytes.array(), bytes.position());
        }
    }

    private void follow(Call call, HttpServer.Exchange exchange) {
        String path = path(call);
        long offset = call.query().number("offset", 0, "Invalid offset");
        boolean isFromEnd = call.query().choice("origin", "start", "end").equals("end");
        boolean isFollowed = !call.query().has("follow") || call.query().flag("follow");
        send(call, exchange, (source, lengthBytes) -> {
            long start = isFromEnd ? Math.max(0, lengthBytes - offset) : offset;
            return new FileStream(path, source, start, isFollowed, exchange, executor);
        });
    }
}
