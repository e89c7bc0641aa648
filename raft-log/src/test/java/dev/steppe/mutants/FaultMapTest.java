package dev.steppe.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every fault of {@code FAULTS.md} has a test in {@code fault-map.txt}, and every mistake has a mutant with a test. */
final class FaultMapTest {
    private static final Path PAGE = Path.of("FAULTS.md");
    private static final Path MAP = Path.of("src/test/resources/fault-map.txt");
    private static final Path MARKS = Path.of("../harness/testkit/src/main/java/dev/steppe/fault/CoverageMark.java");
    private static final List<Path> MODULE_TREES = List.of(Path.of("."), Path.of("../engine"), Path.of("../harness"));
    private static final String TESTS = "src/test/java";
    private static final int MISTAKE_COUNT = 40;
    private static final Pattern FAULT_ROW = Pattern.compile("\\| (F[SNPU]\\d+) \\| ([^|]+) \\|[^|]+\\|");
    private static final Pattern TEST = Pattern.compile("(?:\\w+\\.)*(\\w+(?:Test|Contract))(?:\\$\\w+)?\\.(\\w+)");
    private static final Pattern MARK = Pattern.compile("[A-Z_]+");

    @Test
    void pageListsEveryFault() throws IOException {
        List<String> expected = Stream.of(ids("FS", 19), ids("FN", 10), ids("FP", 8), ids("FU", 10))
                .flatMap(List::stream)
                .toList();
        assertEquals(expected, List.copyOf(faultsOfPage().keySet()));
    }

    @Test
    void everyFaultOfThePageHasATest() throws IOException {
        List<String> expected = faultsOfPage().entrySet().stream()
                .map(fault -> fault.getKey() + " " + fault.getValue())
                .toList();
        List<String> tested = readMap().entrySet().stream()
                .filter(entry -> entry.getValue().stream().anyMatch(TEST.asMatchPredicate()))
                .map(Map.Entry::getKey)
                .filter(heading -> heading.startsWith("F"))
                .toList();
        assertEquals(expected, tested);
    }

    @Test
    void namesTestsThatExist() throws IOException {
        assertEquals(
                List.of(),
                missingTests(namesInMap().filter(MARK.asMatchPredicate().negate())));
    }

    @Test
    void namesMarksThatTheSimulationHas() throws IOException {
        String marks = Files.readString(MARKS);
        List<String> missing = namesInMap()
                .filter(MARK.asMatchPredicate())
                .filter(mark -> !contains(marks, "\\b" + mark + "[,;]"))
                .toList();
        assertEquals(List.of(), missing);
    }

    @Test
    void everyMutantNamesATestThatExists() throws IOException {
        assertEquals(
                List.of(),
                missingTests(MutantSources.all(MutantSources.FOLDER).stream().map(Mutant::killer)));
    }

    @Test
    void hasAMutantOfEachMistake() throws IOException {
        Set<Integer> mistakes = MutantSources.all(MutantSources.FOLDER).stream()
                .map(Mutant::mistakeNumber)
                .filter(number -> number > 0)
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(
                IntStream.rangeClosed(1, MISTAKE_COUNT).boxed().collect(Collectors.toCollection(TreeSet::new)),
                mistakes);
    }

    private static List<String> ids(String prefix, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    /** The name of each fault by its ID, in the order of the page. */
    private static Map<String, String> faultsOfPage() throws IOException {
        Map<String, String> faults = new LinkedHashMap<>();
        for (String line : Files.readAllLines(PAGE)) {
            Matcher row = FAULT_ROW.matcher(line);
            if (row.matches()) {
                faults.put(row.group(1), row.group(2));
            }
        }
        return faults;
    }

    /** Each heading of the map with the tests and marks that are indented below it. */
    private static Map<String, List<String>> readMap() throws IOException {
        Map<String, List<String>> map = new LinkedHashMap<>();
        List<String> names = List.of();
        for (String line : Files.readAllLines(MAP)) {
            if (line.startsWith(" ")) {
                names.add(line.strip());
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                names = map.computeIfAbsent(line, heading -> new ArrayList<>());
            }
        }
        return map;
    }

    private static Stream<String> namesInMap() throws IOException {
        return readMap().values().stream().flatMap(List::stream);
    }

    private static List<String> missingTests(Stream<String> names) throws IOException {
        Map<String, String> sources = testSources();
        return names.filter(name -> !exists(name, sources)).toList();
    }

    private static boolean exists(String name, Map<String, String> sources) {
        Matcher test = TEST.matcher(name);
        return test.matches()
                && contains(sources.getOrDefault(test.group(1), ""), "(void|Stream<\\w+>)\\s+" + test.group(2) + "\\(");
    }

    private static boolean contains(String text, String pattern) {
        return Pattern.compile(pattern).matcher(text).find();
    }

    /** The source of every test class by its simple name; classes that share a name are concatenated. */
    private static Map<String, String> testSources() throws IOException {
        Map<String, String> sources = new HashMap<>();
        addTests(Path.of("src/architecture/java"), sources);
        for (Path tree : MODULE_TREES) {
            addTests(tree.resolve(TESTS), sources);
            try (Stream<Path> children = Files.list(tree)) {
                for (Path child : children.toList()) {
                    addTests(child.resolve(TESTS), sources);
                }
            }
        }
        return sources;
    }

    private static void addTests(Path folder, Map<String, String> sources) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(path -> path.toString().matches(".*(Test|Contract)\\.java"))
                    .toList()) {
                String name = file.getFileName().toString().replace(".java", "");
                sources.merge(name, Files.readString(file), String::concat);
            }
        }
    }
}
