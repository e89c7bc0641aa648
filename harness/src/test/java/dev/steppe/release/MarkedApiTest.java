package dev.steppe.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.Api;
import dev.steppe.model.config.ApplyRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The packages and types that carry {@link Api} are the ones in the manual, and they suffice to use each other. */
final class MarkedApiTest {
    private static final String ROOT = ApiMarks.ROOT;
    private static final String PACKAGE_INFO = "package-info.java";

    /** Internal types that released signatures name. The list must not grow. */
    static final Set<String> RELEASED_LEAKS = Set.of(
            "command.Command",
            "gateway.VariableReader",
            "raft.node.NodeInspection",
            "raft.node.flight.EntryWatch",
            "raft.storage.StorageDirectory",
            "runtime.AgentHost",
            "runtime.Carrier",
            "server.planning.ServerWatch",
            "state.StateView",
            "state.proposal.ProposedState");

    /** The top-level types of the API. */
    private static final List<Class<?>> MARKED = new ArrayList<>();

    @BeforeAll
    static void findMarkedTypes() throws IOException, ClassNotFoundException {
        MARKED.addAll(markedTypes());
    }

    /** All types of the API, with the nested ones. */
    static List<Class<?>> apiTypes() throws IOException, ClassNotFoundException {
        return markedTypes().stream().flatMap(MarkedApiTest::withNested).toList();
    }

    private static List<Class<?>> markedTypes() throws IOException, ClassNotFoundException {
        List<Class<?>> marked = new ArrayList<>();
        for (String module : matches("<module>(.*)</module>", Files.readString(Path.of("../pom.xml")))) {
            marked.addAll(markedTypesOf(module));
        }
        return marked;
    }

    /** The top-level types of the API in the module with this folder. */
    static List<Class<?>> markedTypesOf(String module) throws IOException, ClassNotFoundException {
        List<Class<?>> marked = new ArrayList<>();
        Path sources = Path.of("..", module, "src/main/java");
        for (Path file : sourceFiles(sources)) {
            if (hasMark(file) || hasMark(file.resolveSibling(PACKAGE_INFO))) {
                String name =
                        sources.relativize(file).toString().replace(".java", "").replace('/', '.');
                marked.add(Class.forName(name, false, MarkedApiTest.class.getClassLoader()));
            }
        }
        marked.removeIf(type -> !ApiMarks.isVisible(type));
        return marked;
    }

    private static List<Path> sourceFiles(Path sources) throws IOException {
        if (!Files.isDirectory(sources)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.toString().endsWith(".java") && !file.endsWith(PACKAGE_INFO))
                    .toList();
        }
    }

    private static boolean hasMark(Path file) throws IOException {
        return Files.exists(file) && Files.readString(file).contains("\n@Api\n");
    }

    static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** The packages and types of the API, without {@code dev.steppe}. */
    private static Set<String> listedInManual() throws IOException {
        Set<String> listed = new TreeSet<>();
        for (String line : Files.readAllLines(Path.of("../engine/docs/embed/api.md"))) {
            if (line.matches("[|] `[a-z-]+` [|].*")) {
                Pattern.compile("`([^`]+)`")
                        .matcher(line.substring(line.lastIndexOf("| ")))
                        .results()
                        .forEach(match -> listed.add(match.group(1)));
            }
        }
        return listed;
    }

    static Stream<Class<?>> withNested(Class<?> type) {
        return Stream.concat(
                Stream.of(type),
                Stream.of(type.getDeclaredClasses()).filter(ApiMarks::isVisible).flatMap(MarkedApiTest::withNested));
    }

    private static Set<String> relative(Stream<String> names) {
        return names.map(name -> name.substring(ROOT.length())).collect(Collectors.toCollection(TreeSet::new));
    }

    /** A release has its own level, so opening the next level without recording the release fails here. */
    @Test
    void everyLevelBelowTheNewestHasARelease() {
        assertEquals(ApplyRule.NEWEST_LEVEL, Release.ALL.size());
    }

    @Test
    void manualListsExactlyWhatIsMarked() throws IOException {
        assertEquals(
                relative(MARKED.stream()
                        .map(type -> type.isAnnotationPresent(Api.class) ? type.getName() : type.getPackageName())),
                listedInManual());
    }

    @Test
    void signaturesNameOnlyTheApiAndReleasedLeaks() {
        Set<Class<?>> api = MARKED.stream().flatMap(MarkedApiTest::withNested).collect(Collectors.toSet());
        Set<String> leaks = relative(api.stream()
                .flatMap(type -> ApiMarks.namedBy(type).stream()
                        .filter(named -> !api.contains(named) && !type.equals(named.getDeclaringClass())))
                .map(named -> named.getNestHost().getName()));
        assertEquals(new TreeSet<>(RELEASED_LEAKS), leaks);
    }
}
