package dev.steppe.docs;

import static java.util.Objects.requireNonNullElse;

import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.docs.Transcript.Output;
import dev.steppe.endtoend.LocalAgents;
import dev.steppe.model.node.Node;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays the {@link Transcript} of each page of the manual, with its agents and its commands in this process. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class TranscriptsTest implements Transcript.Terminal {
    private static final Path MANUAL = Path.of("../engine/docs");

    /** By {@link TutorialTest}, with processes; and by {@code GatedBuildsTest}, whose module can build benchmarks. */
    private static final Set<String> PLAYED_ELSEWHERE = Set.of("start/tutorial.md", "measure/gate.md");

    /** What else differs between runs or machines: indexes, the host, the build and its level, measured times. */
    private static final Map<String, List<String>> VARYING = Map.of(
            "operate/backup.md", List.of("(entry|index) \\d+"),
            "operate/troubleshooting.md", List.of("on node .*", "\\S+ +[\\d-]+ +\\d+$"),
            "measure/demo.md", List.of("[\\d.]+ s\\b", ": said by .*"),
            "measure/replay.md", List.of("[\\d.,]+ [µm]?s$"));

    private static final Pattern DEV_AGENT =
            Pattern.compile("steppe agent --dev(?: --no-client --nodes (\\d+))?(?: --regions (\\S+))?");

    /** A job file or a quota is saved under its name. */
    private static final Pattern NAME = Pattern.compile("(?m)^(?:job|name =) \"([\\w-]+)\"");

    @TempDir
    private Path directory;

    private final List<AutoCloseable> agents = new ArrayList<>();
    private String address = "";

    static List<String> pages() throws IOException {
        List<String> pages = new ArrayList<>();
        try (Stream<Path> files = Files.walk(MANUAL)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                String page = MANUAL.relativize(file).toString();
                if (!PLAYED_ELSEWHERE.contains(page) && Files.readString(file).contains("```console\n")) {
                    pages.add(page);
                }
            }
        }
        pages.removeIf(page -> !page.matches(".*(" + System.getProperty("steppe.pages", "") + ").*"));
        return pages;
    }

    /** {@code -Dsteppe.pages=queue|nodes} plays only these. */
    @ParameterizedTest
    @MethodSource("pages")
    void commandsPrintWhatThePageShows(String page) throws Exception {
        new Transcript(MANUAL.resolve(page), this, VARYING.getOrDefault(page, List.of())).play();
    }

    @AfterEach
    void stopAgents() throws Exception {
        while (!agents.isEmpty()) {
            agents.remove(0).close();
        }
    }

    @Override
    public void save(String block) throws IOException {
        Matcher name = NAME.matcher(block);
        if (name.find()) {
            Files.writeString(directory.resolve(name.group(1) + ".hcl"), block);
        }
    }

    @Override
    public Output run(String command) throws Exception {
        Matcher agent = DEV_AGENT.matcher(command);
        if (agent.matches()) {
            return startAgent(
                    Integer.parseInt(requireNonNullElse(agent.group(1), "0")),
                    List.of(requireNonNullElse(agent.group(2), "global").split(",")));
        }
        List<String> words = Stream.of(command.split(" "))
                .skip(1)
                .map(this::located)
                .collect(Collectors.toCollection(ArrayList::new));
        if (!words.get(0).matches("replay|place|rehearse")) {
            words.add("--address=" + address);
        }
        CommandRun run = CommandRun.merged(words, "--quiet");
        return new Output(run.out().replace(directory + "/", "").replace("../harness/", "harness/"), run.exitCode());
    }

    /** A reader works in a checkout, and saves the files of a page there. */
    private String located(String word) {
        if (word.startsWith("harness/")) {
            return "../" + word;
        }
        return word.matches(".*\\.(hcl|snap)") ? directory.resolve(word).toString() : word;
    }

    /**
     * Without simulated nodes, this machine is the node. Returns the lines that the command would print, which
     * {@link TutorialTest} compares with those of a process.
     */
    private Output startAgent(int nodeCount, List<String> regions) throws Exception {
        start(regions, nodeCount, UnaryOperator.identity());
        StringBuilder ready = new StringBuilder();
        for (int i = 0; i < regions.size(); i++) {
            ready.append(
                    "steppe agent ready region=%s http=http://127.0.0.1:%d\n".formatted(regions.get(i), 4_646 + i));
        }
        return new Output(ready.toString(), 0);
    }

    private void start(List<String> regions, int nodeCount, UnaryOperator<Node> variant) throws Exception {
        stopAgents();
        Path data = Files.createTempDirectory(directory, "agent");
        CheckedAgent agent = new CheckedAgent(new DevOptions(regions, nodeCount == 0, nodeCount, 0, data), variant);
        agents.add(agent);
        address = agent.address();
    }

    @Override
    public void setUp(String scene) throws Exception {
        switch (scene) {
            case "two nodes with 1000 mbit" -> start(List.of("global"), 2, node -> node.withAmount("mbit", 1_000));
            case "two of three servers have failed" -> loseMajority();
            default -> Transcript.Terminal.super.setUp(scene);
        }
    }

    private void loseMajority() throws Exception {
        stopAgents();
        LocalAgents region = new LocalAgents(directory);
        agents.add(region);
        int port = LocalAgents.firstOf(12);
        String members = "{ \"1\" = \"127.0.0.1:%d\", \"2\" = \"127.0.0.1:%d\", \"3\" = \"127.0.0.1:%d\" }"
                .formatted(port, port + 2, port + 4);
        List<AgentProcess> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            String settings = "server {\n enabled = true\n id = %d\n members = %s\n}\nconsul { address = \"off\" }\n";
            servers.add(region.start("server-" + id, port + 4 + 2 * id, settings.formatted(id, members)));
        }
        servers.forEach(LocalAgents::ready);
        address = servers.get(0).address();
        servers.subList(1, 3).forEach(region::end);
    }
}
