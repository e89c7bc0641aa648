package dev.steppe.client.health;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.provider.ResolvedCheck;
import dev.steppe.connect.HostAddresses;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.Request;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Probes once whether a service works. Called by workers, which it blocks for the check's time-out at most. */
public final class HealthProbe {
    private static final int OUTPUT_MAX_BYTES = 1_024;
    private static final Pattern HTTP_OUTPUT = Pattern.compile("HTTP \\S+ https?://.*: (\\d{3})");
    private static final int TOO_MANY_REQUESTS = 429;

    private HealthProbe() {}

    /**
     * What a check answered.
     *
     * @param isWarning whether the service says that it works, but not well: a script by the exit code 1, an HTTP
     *     server by the status 429
     * @param output a few words, or what a script wrote
     * @param hasRun false if the client could not ask the service, and so has found nothing out about it
     */
    public record Result(boolean passes, boolean isWarning, String output, boolean hasRun) {
        Result(boolean passes, boolean isWarning, String output) {
            this(passes, isWarning, output, true);
        }

        /** The fault is the client's, its driver's or the job's. */
        public static Result notRun(String reason) {
            return new Result(false, false, reason, false);
        }

        static Result failed(String output) {
            return new Result(false, false, output);
        }
    }

    /**
     * Runs a check once.
     *
     * @param task in which a script runs; null if it does not run
     */
    public static Result probe(ResolvedCheck target, @Nullable RunningTask task) {
        Check check = target.check();
        try {
            if (target.isScript()) {
                return task == null
                        ? Result.failed("the task does not run")
                        : script(check.command(), check.timeoutMs(), task);
            }
            if (target.port() <= 0) {
                return Result.notRun("it has no port; name one by PortLabel");
            }
            return switch (check.kind()) {
                case "http" -> http(target);
                case "grpc" -> grpc(target);
                default -> tcp(target);
            };
        } catch (UnknownHostException | DriverFault e) {
            return Result.notRun(String.valueOf(e.getMessage()));
        } catch (IOException | IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            return canOpenSocket() ? Result.failed(reason) : Result.notRun(reason);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Result.notRun("the client ends");
        }
    }

    /** A lack of descriptors or buffers has no exception of its own, and its message is in the machine's language. */
    private static boolean canOpenSocket() {
        try {
            SocketChannel.open().close();
            return true;
        } catch (IOException exhausted) {
            return false;
        }
    }

    /** The port that a label gives as a number; -1 if it does not. */
    static int portNumber(String label) {
        boolean isNumber =
                !label.isEmpty() && label.length() <= 5 && label.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber && Integer.parseInt(label) < 1 << 16 ? Integer.parseInt(label) : -1;
    }

    private static Result grpc(ResolvedCheck target) throws IOException, InterruptedException {
        String status = GrpcCheck.status(
                target.check().request(),
                InetSocketAddress.createUnresolved(target.address(), target.port()),
                target.check().timeoutMs());
        return new Result(status.equals(GrpcCheck.SERVING), false, "gRPC " + target.endpoint() + ": " + status);
    }

    private static Result tcp(ResolvedCheck target) throws IOException {
        HostAddresses.of(target.address(), target.port())
                .connect(target.check().timeoutMs())
                .close();
        return new Result(true, false, "connected to " + target.endpoint());
    }

    private static Result http(ResolvedCheck target) throws IOException, InterruptedException {
        Request request = target.check().request();
        int status = new HttpCheck(request, timeoutMs(target.check())).status(target.url());
        return new Result(
                status >= 200 && status < 300,
                status == TOO_MANY_REQUESTS,
                "HTTP " + request.method() + " " + target.url() + ": " + status);
    }

    /** The status that the output of an HTTP check names; 0 for any other output. */
    public static int httpStatusIn(String output) {
        Matcher http = HTTP_OUTPUT.matcher(output);
        return http.matches() ? Integer.parseInt(http.group(1)) : 0;
    }

    /** Runs a command beside a task. Passes if its exit code is 0. */
    public static Result script(List<String> command, long timeoutMs, RunningTask task)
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
                return new Result(
                        code == 0,
                        code == 1,
                        output.toString(StandardCharsets.UTF_8).strip());
            }
        } catch (TimeoutException e) {
            session.kill();
            return Result.failed("the script did not end within " + timeoutMs + " ms");
        } catch (InterruptedException e) {
            session.kill();
            throw e;
        } catch (ExecutionException | IOException e) {
            session.kill();
            return Result.notRun(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    private static int timeoutMs(Check check) {
        return (int) Math.min(Integer.MAX_VALUE, check.timeoutMs());
    }
}
