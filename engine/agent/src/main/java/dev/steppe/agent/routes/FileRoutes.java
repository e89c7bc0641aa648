package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Answer;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.client.AllocationFiles;
import dev.steppe.client.AllocationFiles.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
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
                Route.write("GET", "/v1/client/fs/ls/{id}", "lists files of an allocation", "FileEntry[]", this::list)
                        .with("path"),
                Route.write(
                                "GET",
                                "/v1/client/fs/stat/{id}",
                                "describes a file of an allocation",
                                "FileEntry",
                                this::stat)
                        .with("path"),
                new Route(
                        "GET",
                        "/v1/client/fs/cat/{id}",
                        "reads a file of an allocation",
                        List.of("path"),
                        "",
                        new Route.Streaming(this::cat)),
                new Route(
                        "GET",
                        "/v1/client/fs/readat/{id}",
                        "reads a part of a file of an allocation",
                        List.of("path", "offset", "limit"),
                        "",
                        new Route.Streaming(this::cat)),
                new Route(
                        "GET",
                        "/v1/client/fs/stream/{id}",
                        "follows a file of an allocation",
                        List.of("path", "offset", "origin", "follow"),
                        "LogFrame",
                        new Route.Streaming(this::follow)));
    }

    private interface FileRead {
        JsonNode of(AllocationFiles files) throws IOException;
    }

    private CompletionStage<Written> files(Call call, FileRead read) {
        TaskRoutes.Target target = TaskRoutes.target(call);
        return target.runtime()
                .files(target.id())
                .thenApplyAsync(
                        files -> {
                            try {
                                return new Written(0, read.of(files));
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
        return "cannot read " + path + ": " + (isMissing ? "no such file or directory" : TaskRoutes.sentence(fault));
    }

    private CompletionStage<Written> list(Call call) {
        return files(call, files -> {
            ArrayNode entries = JsonNodeFactory.instance.arrayNode();
            files.list(path(call)).forEach(entry -> entries.add(json(entry)));
            return entries;
        });
    }

    private CompletionStage<Written> stat(Call call) {
        return files(call, files -> json(files.stat(path(call))));
    }

    private static ObjectNode json(Entry entry) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("Name", entry.name())
                .put("IsDir", entry.isDirectory())
                .put("Size", entry.lengthBytes())
                .put("FileMode", (entry.isDirectory() ? "d" : "-") + entry.permissions())
                .put("ModTime", Instant.ofEpochMilli(entry.modifiedMs()).toString());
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
                                exchange.answer(Answer.text(NOT_FOUND, TaskRoutes.sentence(fault)));
                                return;
                            }
                            try {
                                FileStream.Source source = (from, maxCount) -> read(files, path, from, maxCount);
                                streams.of(source, files.stat(path).lengthBytes())
                                        .run();
                            } catch (IOException e) {
                                exchange.answer(Answer.text(NOT_FOUND, unreadable(path, e)));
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
