package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.SignalName;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskStats;
import java.io.Closeable;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** A task in a container. Any thread. */
final class ContainerTask implements RunningTask {
    private static final long RESPONSE_MAX_MS = 60_000;
    private static final long STATS_MAX_MS = 10_000;
    private static final String IPV4 = "IPAddress";
    private static final String IPV6 = "GlobalIPv6Address";

    private final EngineClient engine;
    private final String id;
    private final CompletableFuture<TaskExit> exit;
    private final Closeable removal;

    /**
     * A container that was started.
     *
     * @param exit completed by the driver
     * @param removal removes the container, and what the driver keeps of it
     */
    ContainerTask(EngineClient engine, String id, CompletableFuture<TaskExit> exit, Closeable removal) {
        this.engine = engine;
        this.id = id;
        this.exit = exit;
        this.removal = removal;
    }

    @Override
    public String handle() {
        return id;
    }

    @Override
    public CompletionStage<TaskExit> exit() {
        return exit.minimalCompletionStage();
    }

    /** An engine delivers signals to the main process, which is the first of its container. */
    @Override
    public void signal(String signal) throws DriverFault {
        if (exit.isDone()) {
            return;
        }
        String name = "SIG" + SignalName.bare(signal);
        try {
            engine.call(Request.post(path("/kill?signal=" + name), null), RESPONSE_MAX_MS);
        } catch (IOException e) {
            if (isRunning()) {
                throw DriverFault.passing("the container " + id + " got no " + signal + ": " + e.getMessage());
            }
        }
    }

    private boolean isRunning() throws DriverFault {
        try {
            return engine.call(Request.get(path("/json")), RESPONSE_MAX_MS)
                    .at("/State/Running")
                    .asBoolean();
        } catch (Refused e) {
            return e.status() != HttpURLConnection.HTTP_NOT_FOUND;
        } catch (IOException e) {
            throw DriverFault.passing("the container engine does not answer: " + e.getMessage());
        }
    }

    @Override
    public void stop(String signal) throws DriverFault {
        signal(signal);
    }

    @Override
    public void kill() throws DriverFault {
        signal("SIGKILL");
    }

    @Override
    public Optional<String> address() throws DriverFault {
        try {
            JsonNode container = engine.call(Request.get(path("/json")), STATS_MAX_MS);
            JsonNode networks = container.at("/NetworkSettings/Networks");
            boolean prefersIpv6 = container.at("/Config/Labels").has(ContainerSpec.IPV6_LABEL);
            return (prefersIpv6 ? Stream.of(IPV6, IPV4) : Stream.of(IPV4, IPV6))
                    .flatMap(field -> networks.findValuesAsText(field).stream())
                    .filter(address -> !address.isEmpty())
                    .findFirst();
        } catch (IOException e) {
            throw DriverFault.passing("the address of the container " + id + " is not known: " + e.getMessage());
        }
    }

    @Override
    public TaskStats stats() throws DriverFault {
        if (exit.isDone()) {
            return TaskStats.NONE;
        }
        try {
            JsonNode use = engine.call(Request.get(path("/stats?stream=false&one-shot=true")), STATS_MAX_MS);
            JsonNode memory = use.at("/memory_stats/usage");
            JsonNode cpuTime = use.at("/cpu_stats/cpu_usage/total_usage");
            if (!memory.isNumber() || !cpuTime.isNumber()) {
                throw new IOException("the container engine does not measure it");
            }
            return new TaskStats(memory.asLong(), cpuTime.asLong(), residentBytes(use.at("/memory_stats/stats")));
        } catch (IOException e) {
            throw DriverFault.passing("what the container " + id + " uses is not known: " + e.getMessage());
        }
    }

    /** Docker passes on the counters of the control group, of version 1 or 2; Podman only lists the processes. */
    private long residentBytes(JsonNode counters) {
        if (counters.has("total_rss")) {
            return counters.path("total_rss").asLong()
                    + counters.path("total_mapped_file").asLong();
        } else if (counters.has("anon")) {
            return counters.path("anon").asLong() + counters.path("file_mapped").asLong();
        }
        try {
            JsonNode top = engine.call(Request.get(path("/top?ps_args=pid,rss")), STATS_MAX_MS);
            long kibibytes = 0;
            for (JsonNode process : top.path("Processes")) {
                kibibytes += process.path(1).asLong();
            }
            return kibibytes > 0 && top.at("/Titles/1").asText().equals("RSS") ? kibibytes << 10 : TaskStats.UNKNOWN;
        } catch (IOException unlisted) {
            return TaskStats.UNKNOWN;
        }
    }

    @Override
    public boolean isIsolated() {
        return true;
    }

    @Override
    public ExecSession exec(ExecCommand command, ExecOutput output) throws DriverFault {
        CommandProcesses processes = CommandProcesses.in(engine, id);
        Map<String, Object> body = Map.of(
                "Env",
                List.of(processes.mark()),
                "AttachStdin",
                true,
                "AttachStdout",
                true,
                "AttachStderr",
                true,
                "Tty",
                command.hasTerminal(),
                "Cmd",
                command.words());
        try {
            String execId = engine.call(Request.post(path("/exec"), body), RESPONSE_MAX_MS)
                    .path("Id")
                    .asText();
            Map<String, String> upgrade = Map.of("Connection", "Upgrade", "Upgrade", "tcp");
            Map<String, Object> start = Map.of("Detach", false, "Tty", command.hasTerminal());
            var channel = engine.open(new Request("POST", "/exec/" + execId + "/start", start, upgrade));
            return new ContainerExecSession(processes, execId, channel, command.hasTerminal(), output);
        } catch (IOException e) {
            throw DriverFault.passing(
                    "the command could not be started in the container " + id + ": " + e.getMessage());
        }
    }

    @Override
    public void remove() throws DriverFault {
        try {
            removal.close();
        } catch (IOException e) {
            throw DriverFault.passing("the container " + id + " cannot be removed: " + e.getMessage());
        }
    }

    private String path(String rest) {
        return "/containers/" + EngineClient.encoded(id) + rest;
    }
}
