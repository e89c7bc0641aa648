package dev.steppe.realgroup;

import dev.steppe.child.ChildServer;
import dev.steppe.processes.JavaCommand;
import dev.steppe.realgroup.member.MemberMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/** The requests to a member's process, and its responses. Thread-safe. */
final class MemberProcess {
    private static final String READY = "ready ";
    private static final String GONE = "gone";

    private final Map<Long, BlockingQueue<Response>> waiting = new ConcurrentHashMap<>();
    private final ChildServer server;
    private volatile boolean isOver;

    /** The response to a request; {@code gone} if the process ended first. */
    record Response(long request, List<String> words) {
        String word() {
            return words.get(0);
        }

        long number(int at) {
            return Long.parseLong(words.get(at));
        }
    }

    /** Starts {@link MemberMain} with these arguments. */
    MemberProcess(int memberId, List<String> arguments, Path log) throws IOException {
        ProcessBuilder program = JavaCommand.of(MemberMain.class)
                .options("-Xmx128m", "-XX:+PerfDisableSharedMem")
                .arguments(arguments)
                .builder();
        server = ChildServer.start("member " + memberId, program, log, this::hear);
        server.atEndOfOutput(() -> {
            isOver = true;
            List.copyOf(waiting.keySet()).forEach(this::tellGone);
        });
    }

    private boolean hear(String line) {
        if (line.startsWith(READY) || !line.endsWith(MemberMain.END_OF_LINE.stripTrailing())) {
            return false; // Also output of the JVM, or a response truncated by a kill.
        }
        List<String> words = List.of(line.split(" ", -1));
        long request = Long.parseLong(words.get(0));
        BlockingQueue<Response> mailbox = waiting.remove(request);
        if (mailbox != null) {
            mailbox.add(new Response(request, words.subList(1, words.size() - 1)));
        }
        return true;
    }

    private void tellGone(long request) {
        BlockingQueue<Response> mailbox = waiting.remove(request);
        if (mailbox != null) {
            mailbox.add(new Response(request, List.of(GONE)));
        }
    }

    /** Sends a request; exactly one response goes to {@code mailbox}, unless the process is paused for good. */
    void request(long request, String words, BlockingQueue<Response> mailbox) {
        waiting.put(request, mailbox);
        try {
            server.send(request + " " + words);
        } catch (IOException broken) {
            tellGone(request);
        }
        if (isOver) {
            tellGone(request);
        }
    }

    int awaitPort() throws IOException {
        return Integer.parseInt(server.awaitReady(READY).split(" ", -1)[1]);
    }

    ChildServer server() {
        return server;
    }
}
