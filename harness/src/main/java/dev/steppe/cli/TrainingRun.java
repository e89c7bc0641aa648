package dev.steppe.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Does in a short time what servers do all day, while the JVM records which classes they load and which methods they
 * call most. {@code steppe-archive} runs it; it is no command. Everything listens on loopback addresses.
 */
final class TrainingRun {
    private static final String READY = " http=";
    private static final String AGENT = "agent --dev --no-client --nodes 50 --http 0 --dir";
    private static final long POLL_MS = 20;

    private static final String JOB = """
            job "training" {
              group "web" {
                count = 20
                task "server" {
                  driver = "raw_exec"
                  config { command = "true" }
                }
              }
            }
            """;

    private TrainingRun() {}

    /**
     * Ends the process, with 1 if anything failed.
     *
     * @param arguments an empty directory, and a file with names of classes to load besides, in the form of
     *     {@code -XX:SharedClassListFile}; with a launcher as the third, only operators' commands are recorded
     */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        if (arguments.length > 2) {
            operate(arguments[2], directory);
            System.exit(0);
        }
        load(Files.readAllLines(Path.of(arguments[1])));
        // Three servers with real logs and links.
        String load = "load --replicas 3 --warm-up 0 ";
        run(load + "--nodes 500 --jobs 60 --count 1000 --dir", directory.resolve("many"));
        // Jobs that differ, through HTTP, beside nodes that report: alike jobs would skip most readers and checks.
        run(load + "--profile mixed --via http --nodes 1000 --jobs 1500 --dir", directory.resolve("mixed"));
        operate(directory);
        System.exit(0);
    }

    /** Loads what is listed, since this run does not need all of it: it runs no tasks, for instance. */
    private static void load(List<String> lines) {
        for (String line : lines) {
            String name = line.replaceFirst(" .*", "").replace('/', '.');
            try {
                if (!name.startsWith("@")) {
                    Class.forName(name, false, TrainingRun.class.getClassLoader());
                }
            } catch (ClassNotFoundException | LinkageError absent) {
                System.err.println("not archived: " + absent);
            }
        }
    }

    /** An agent with simulated nodes answers commands. */
    private static void operate(Path directory) throws Exception {
        StringWriter printed = new StringWriter();
        String[] words = words(AGENT, directory.resolve("agent"));
        CommandLine command = SteppeMain.commandLineFor(words).setOut(new PrintWriter(printed, true));
        FutureTask<Integer> agent = new FutureTask<>(() -> command.execute(words));
        Thread thread = new Thread(agent, "agent");
        thread.start();
        while (!printed.toString().endsWith("\n")) {
            if (agent.isDone()) {
                throw new IOException("the agent ended with " + agent.get());
            }
            Thread.sleep(POLL_MS);
        }
        runCommands(printed.toString().strip(), directory);
        thread.interrupt();
        thread.join();
    }

    /** The same with an agent in another process. */
    private static void operate(String launcher, Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(List.of(words(AGENT, directory.resolve("agent"))));
        Process agent = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String line = agent.inputReader(StandardCharsets.UTF_8).readLine();
            if (line == null) {
                throw new IOException("the agent ended with " + agent.waitFor());
            }
            runCommands(line, directory);
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    /** {@code line} is what the agent prints when it is ready. */
    private static void runCommands(String line, Path directory) throws IOException {
        String address = line.substring(line.indexOf(READY) + READY.length());
        run("job run --address " + address, Files.writeString(directory.resolve("training.nomad.hcl"), JOB));
        run("job status training --address", address);
        run("node status --address", address);
        run("job stop training --address", address);
    }

    /** The words of {@code line}, and {@code last}, which may have spaces. */
    private static String[] words(String line, Object last) {
        return Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(last.toString()))
                .toArray(String[]::new);
    }

    private static void run(String line, Object last) {
        String[] words = words(line, last);
        int exitCode = SteppeMain.commandLineFor(words).execute(words);
        if (exitCode != 0) {
            throw new IllegalStateException(String.join(" ", words) + " ended with " + exitCode);
        }
    }
}
