package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Range;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe alloc logs} */
@Command(name = "logs", description = "Prints what a task has written.")
final class AllocLogsCommand extends RemoteCommand {
    /** What is searched for the last lines. */
    private static final int TAIL_MAX_BYTES = 1 << 20;

    private static final int TAIL_LINES = 10;

    @Parameters(paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
    private String allocation = "";

    @Mixin
    private TaskChoice task = new TaskChoice();

    @Option(
            names = {"--stderr", "-stderr"},
            description = "The standard error instead of the standard output.")
    private boolean isError;

    @Option(names = "-f", description = "Go on with what the task writes.")
    private boolean isFollowed;

    @Option(
            names = {"--tail", "-tail"},
            description = "Only the last lines.")
    private boolean isTail;

    @Option(names = "-n", paramLabel = "N", description = "How many last lines. Default: 10.")
    @Range(from = 0, to = Integer.MAX_VALUE)
    private @Nullable Integer lineCount;

    @Option(
            names = {"--stale", "-stale"},
            description = "Find the allocation in the server's own state, as at a site that is cut off.")
    private boolean isStale;

    AllocLogsCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        if (isFollowed && output().isJson()) {
            throw misused("-f has no end, and --json prints one document: choose one of them");
        }
        ApiAllocation row = task.allocation(isStale ? agent.stale() : agent, allocation);
        String id = row.summary().id();
        String name = task.of(row);
        String path = "/v1/client/fs/logs/" + id + "?task=" + AgentClient.encoded(name) + "&type="
                + (isError ? "stderr" : "stdout");
        ByteArrayOutputStream collected = new ByteArrayOutputStream();
        OutputStream out = output().isJson() ? collected : output().bytes();
        if (isTail || lineCount != null) {
            ByteArrayOutputStream end = new ByteArrayOutputStream();
            long offset = copy(agent, path + "&origin=end&offset=" + TAIL_MAX_BYTES, end);
            byte[] bytes = end.toByteArray();
            int from = lastLines(bytes, lineCount == null ? TAIL_LINES : lineCount);
            out.write(bytes, from, bytes.length - from);
            out.flush();
            if (isFollowed) {
                copy(agent, path + "&origin=start&follow=true&offset=" + offset, out);
            }
        } else {
            copy(agent, path + "&origin=start&offset=0&follow=" + isFollowed, out);
        }
        if (output().isJson()) {
            String text = collected.toString(StandardCharsets.UTF_8);
            print(root -> root.put("allocationId", id).put("task", name).put("text", text), _ -> {});
        }
        return 0;
    }

    /** Copies the log to {@code out} as it arrives; returns the offset behind it. */
    private static long copy(AgentClient agent, String path, OutputStream out)
            throws OperatingFault, IOException, InterruptedException {
        long offset = 0;
        try (InputStream in = agent.open(path);
                MappingIterator<JsonNode> frames =
                        ApiJson.MAPPER.readerFor(JsonNode.class).readValues(in)) {
            while (frames.hasNextValue()) {
                JsonNode frame = frames.nextValue();
                if (frame.has("Data")) {
                    out.write(frame.path("Data").binaryValue());
                    out.flush();
                    offset = frame.path("Offset").asLong();
                }
            }
        }
        return offset;
    }

    /** Where the last {@code count} lines begin; a line without its end counts. */
    private static int lastLines(byte[] text, int count) {
        int left = count;
        for (int i = text.length - 1; i >= 0 && left > 0; i--) {
            if (text[i] == '\n' && i < text.length - 1) {
                left--;
            }
            if (left == 0) {
                return i + 1;
            }
        }
        return count == 0 ? text.length : 0;
    }
}
