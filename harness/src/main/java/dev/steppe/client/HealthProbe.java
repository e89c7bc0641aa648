package dev.steppe.client;

import dev.steppe.agent.json.GroupSettings.Check;
import dev.steppe.agent.json.GroupSettings.Request;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Asks once whether a service works. Called by workers, which it blocks for the check's time-out at most. */
final class HealthProbe {
    private static final int OUTPUT_MAX_BYTES = 1_024;
    private static final int TOO_MANY_REQUESTS = 429;

    private HealthProbe() {}

    /**
     * What a check answered.
     *
     * @param isWarning whether the service says that it works, but not well: a script by the exit code 1, an HTTP
     *     server by the status 429
     * @param output a few words, or what a script wrote
     */
    record Answer(boolean passes, boolean isWarning, String output) {
        private static Answer failed(String output) {
            return new Answer(false, false, output);
        }
    }

    /**
     * Asks.
     *
     * @param scope the task whose variables stand for the targets in the check
     * @param address of the port; null if the check has none
     * @param task in which a script runs; null if it does not run
     */
    static Answer ask(
            Check written, TaskRunner scope, @Nullable InetSocketAddress address, @Nullable RunningTask task) {
        try {
            Check check = scope.setup().replaced(written);
            if (check.kind().equals("script")) {
                return task == null
                        ? Answer.failed("the task does not run")
                        : script(check.command(), check.timeoutMs(), task);
            } else if (address == null) {
                return Answer.failed("the check has no port; name one by PortLabel");
            }
            return check.kind().equals("http") ? http(check, address) : tcp(check, address);
        } catch (IOException | DriverFault | IllegalArgumentException e) {
            return Answer.failed(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.failed("the client ends");
        }
    }

    private static Answer tcp(Check check, InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.getHostString(), address.getPort()), timeoutMs(check));
            return new Answer(true, false, "connected to " + address);
        }
    }

    private static Answer http(Check check, InetSocketAddress address) throws IOException {
        Request request = check.request();
        String host =
                address.getHostString().contains(":") ? "[" + address.getHostString() + "]" : address.getHostString();
        String path = request.path().startsWith("/") ? request.path() : "/" + request.path();
        URI uri = URI.create(request.protocol() + "://" + host + ":" + address.getPort() + path);
        int status = new HttpCheck(request, timeoutMs(check)).status(uri);
        return new Answer(
                status >= 200 && status < 300,
                status == TOO_MANY_REQUESTS,
                "HTTP " + request.method() + " " + uri + ": " + status);
    }

    /** Runs a command beside a task. Passes if its exit code is 0. */
    static Answer script(List<String> command, long timeoutMs, RunningTask task)
            throws DriverFault, InterruptedException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ExecSession session = task.exec(new ExecCommand(command, false), (isError, bytes) -> {
            synchronized (output) {
                output.write(bytes, 0, Math.min(bytes.length, OUTPUT_MAX_BYTES - output.size()));
            }
        });
        try {
            session.input().close();
            Integer code = session.exit().toCompletableFuture().get(timeoutMs, TimeUnit.MILLISECONDS);
            synchronized (output) {
                return new Answer(
                        code == 0,
                        code == 1,
                        output.toString(StandardCharsets.UTF_8).strip());
            }
        } catch (TimeoutException e) {
            session.kill();
            return Answer.failed("the script did not end within " + timeoutMs + " ms");
        } catch (ExecutionException | IOException e) {
            session.kill();
            return Answer.failed(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    private static int timeoutMs(Check check) {
        return (int) Math.min(Integer.MAX_VALUE, check.timeoutMs());
    }
}
