package dev.steppe.realgroup;

import dev.steppe.processes.JavaCommand;
import dev.steppe.realgroup.member.MemberMain;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Controls a member process. Thread-safe; a thread of its own reads the responses. */
final class MemberProcess {
    private static final int TAIL_LINES = 60;
    private static final String GONE = "gone";

    private final int memberId;
    private final Process process;
    private final Writer in;
    private final Map<Long, BlockingQueue<Response>> waiting = new ConcurrentHashMap<>();
    private final Deque<String> tail = new ArrayDeque<>();
    private final CountDownLatch ready = new CountDownLatch(1);
    private volatile int port;
    private volatile boolean isOver;
    private volatile boolean isStruck;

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
    MemberProcess(int memberId, List<String> arguments) throws IOException {
        this.memberId = memberId;
        process = JavaCommand.of(MemberMain.class)
                .options("-Xmx128m", "-XX:+PerfDisableSharedMem")
                .arguments(arguments)
                .builder()
                .redirectErrorStream(true)
                .start();
        in = process.outputWriter(StandardCharsets.UTF_8);
        Thread reader = new Thread(this::read, "member-" + memberId);
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                hear(line);
            }
        } catch (IOException e) {
            keep("the pipe broke: " + e);
        }
        isOver = true;
        List.copyOf(waiting.keySet()).forEach(this::tellGone);
        ready.countDown();
    }

    private void hear(String line) {
        List<String> words = List.of(line.split(" ", -1));
        if (!words.get(words.size() - 1).equals(MemberMain.END_OF_LINE.strip())) {
            keep(line); // Output of the JVM, or a response truncated by a kill.
        } else if (words.get(0).equals("ready")) {
            port = Integer.parseInt(words.get(1));
            ready.countDown();
        } else {
            long request = Long.parseLong(words.get(0));
            BlockingQueue<Response> mailbox = waiting.remove(request);
            if (mailbox != null) {
                mailbox.add(new Response(request, words.subList(1, words.size() - 1)));
            }
        }
    }

    private void keep(String line) {
        synchronized (tail) {
            tail.add(line);
            if (tail.size() > TAIL_LINES) {
                tail.remove();
            }
        }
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
            synchronized (in) {
                in.write(request + " " + words + "\n");
                in.flush();
            }
        } catch (IOException broken) {
            tellGone(request);
        }
        if (isOver) {
            tellGone(request);
        }
    }

    /** The member's port; 0 if it ended or took too long. */
    int awaitPort(long timeoutS) throws InterruptedException {
        return ready.await(timeoutS, TimeUnit.SECONDS) ? port : 0;
    }

    long pid() {
        return process.pid();
    }

    int memberId() {
        return memberId;
    }

    /** Sends SIGKILL. Earlier output is still read. */
    void kill() throws InterruptedException {
        isStruck = true;
        process.destroyForcibly().waitFor();
    }

    /** Whether it ended without being killed. */
    boolean endedByItself() {
        return !isStruck && !process.isAlive();
    }

    /** Its last output apart from responses. */
    String tail() {
        synchronized (tail) {
            return String.join("\n", tail);
        }
    }
}
