package dev.steppe.cli;

import dev.steppe.endtoend.TaskProcesses;
import dev.steppe.transport.tcp.PortReservations;
import java.io.BufferedReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;

/**
 * Does what the child JVMs of these tests do, while the JVM lists the classes for their archive: an agent becomes ready
 * and runs a job, and commands call it. The only argument is an empty directory.
 */
final class ChildTraining {
    private static final String AGENT = """
            data_dir  = "%s"
            bind_addr = "127.0.0.1"
            ports {
              http = %d
              rpc  = %d
              serf = %d
            }
            server { enabled = true }
            client {
              enabled = true
              options = { "driver.raw_exec.enable" = "1", "driver.allowlist" = "raw_exec" }
            }
            """;

    private static final String JOB = """
            job "training" {
              group "web" {
                update { min_healthy_time = "0s" }
                network {
                  port "http" {}
                }
                task "server" {
                  driver = "raw_exec"
                  config {
                    command = "sleep"
                    args    = ["60"]
                  }
                }
              }
            }
            """;

    private ChildTraining() {}

    public static void main(String[] arguments) {
        try {
            train(Path.of(arguments[0]));
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static void train(Path directory) throws Exception {
        int port = PortReservations.reserve(3);
        Path config = Files.writeString(
                directory.resolve("agent.hcl"), AGENT.formatted(directory.resolve("data"), port, port + 1, port + 2));
        PipedWriter printed = new PipedWriter();
        BufferedReader lines = new BufferedReader(new PipedReader(printed));
        FutureTask<Integer> agent = new FutureTask<>(() -> {
            try (printed) {
                return CommandRun.execute(printed, printed, "agent", "-config", config);
            }
        });
        new Thread(agent, "agent").start();
        System.out.println(Objects.requireNonNull(lines.readLine(), "the agent has ended"));

        List<String> address = List.of("-address", "http://127.0.0.1:" + port);
        Path job = Files.writeString(directory.resolve("training.nomad.hcl"), JOB);
        CommandRun.of("job", "run", address, job).endedWith(0);
        CommandRun.of("job", "status", address, "training").endedWith(0);
        CommandRun.of("node", "status", address, "--json").endedWith(0);
        CommandRun.of("server", "members", address).endedWith(0);
        CommandRun.of("job", "stop", address, "training").endedWith(0);
        CommandRun.of("--help").endedWith(0);
        TaskProcesses.kill(directory);
    }
}
