package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.sim.engine.EngineSimulation;
import dev.steppe.sim.engine.PipelineSimulation;
import dev.steppe.sim.region.RegionSimulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Scenes replay from their text alone. */
final class SceneTest {
    private static final Path RESOURCES = Path.of("src/test/resources");
    private static final Map<String, Class<?>> SIMULATIONS = Map.of(
            "raft", Simulation.class,
            "engine", EngineSimulation.class,
            "pipeline", PipelineSimulation.class,
            "region", RegionSimulation.class,
            "replication", RegionSimulation.class);

    private final List<String> told = new ArrayList<>();

    static List<Path> scenes() throws IOException {
        return filesIn("scenes");
    }

    static List<Path> mutantScenes() throws IOException {
        return filesIn("mutant-scenes");
    }

    private static List<Path> filesIn(String folder) throws IOException {
        try (Stream<Path> files = Files.list(RESOURCES.resolve(folder))) {
            return files.sorted().toList();
        }
    }

    private static String worldOf(String scene) throws ParseException {
        return SceneFormat.worldOf(scene, List.of("raft", "engine", "region", "replication", "pipeline"));
    }

    private Map<String, Object> replay(String scene) throws ParseException {
        return switch (worldOf(scene)) {
            case "raft" -> Simulation.replay(scene, null, told::add);
            case "engine" -> EngineSimulation.replay(scene, null, told::add);
            case "pipeline" -> PipelineSimulation.replay(scene, null, told::add);
            default -> RegionSimulation.replay(scene, null, told::add);
        };
    }

    private static Object countOf(String mark, Map<String, Object> result) {
        return ((Map<?, ?>) result.get("coverage")).get(mark);
    }

    private static List<?> partOfFailures(String part, Map<?, ?> result) {
        return ((List<?>) result.get("failedSeeds"))
                .stream().map(failure -> ((Map<?, ?>) failure).get(part)).toList();
    }

    /** A scene whose reactions no longer happen has gone stale, and fails too. */
    @ParameterizedTest
    @MethodSource("scenes")
    void keepsTheRules(Path file) throws Exception {
        replay(Files.readString(file));
        assertEquals(List.of(), told);
    }

    /** The file is named after its mutant, and its first line names the rule. */
    @ParameterizedTest
    @MethodSource("mutantScenes")
    @Tag("campaign")
    void violatesARuleOnlyWithItsMutant(Path file) throws Exception {
        assertViolatedOnlyWith(file.getFileName().toString().split("[-.]")[0], Files.readString(file));
    }

    @Test
    @Tag("campaign")
    void shrinksAFailingSeedToAFewStepsThatReplay() throws Exception {
        Map<?, ?> result;
        try (MutantLoader loader = Mutants.open("AM1")) {
            result = loader.run(RegionSimulation.class, 1, -1_000, TimeUnit.SECONDS.toNanos(10), null, told::add);
        }
        String scene = (String) partOfFailures("scene", result).get(0);
        assertTrue(scene.lines().count() <= 12, scene);
        assertViolatedOnlyWith("AM1", scene);
    }

    private void assertViolatedOnlyWith(String mutant, String scene) throws Exception {
        String rule = scene.lines().findFirst().orElseThrow().replace("# violates ", "");
        try (MutantLoader loader = Mutants.open(mutant)) {
            Map<?, ?> result = loader.replay(SIMULATIONS.get(worldOf(scene)), scene, null, told::add);
            assertEquals(List.of(rule), partOfFailures("invariant", result), told::toString);
        }
        assertEquals(List.of(), partOfFailures("detail", replay(scene)));
    }

    @Test
    void executesStepsAndSkipsThoseWithoutASubject() throws ParseException {
        Map<String, Object> result = replay("""
            world engine
            setup {"hasServerFaults":true}
            given join {"node":{"id":"a"}}
            at 0 submit {"job":{"key":"web","groups":[{"count":3}]}}
            at 0 crash {"job":"other","group":"web"}
            at 0 promote {"job":"other"}
            at 0 make-room {"job":"other"}
            at 0 silence {"nodes":["b"],"isDeclaredDown":true}
            at 0 kill {"member":4,"restart":{}}
            at 500 kill {"restart":{"afterMs":100}}
            end 500
            """);
        assertEquals(List.of(), told);
        assertEquals(3L, countOf("allocation-placed", result));
        assertEquals(1L, countOf("process-killed", result));
    }

    @Test
    void reportsReactionsThatDidNotHappen() throws ParseException {
        replay("""
            world region
            at 0 in-region {"region":"tokyo","event":"submit"}
            when entry in tokyo 1: slow
            when entry in tokyo 2: quick
            when entry in oslo 1: slow
            end 2000
            """);
        assertEquals(
                List.of(
                        "\"when entry in tokyo 2: quick\" did not happen:"
                                + " the choices are [committed, slow, leader-lost-before, leader-lost-after]",
                        "\"when entry in oslo 1: slow\" did not happen: the run has no such point"),
                told);
    }

    /** The lines of each scene are separated by semicolons. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
        1 | a scene begins with "world" | ''
        3 | a scene begins with "world" | '# Mine;;world moon'
        2 | a scene ends with "end" | world raft;at 0 flip-frames
        3 | nothing may follow | world raft;end 0;end 1
        2 | a line begins with | world raft;later 5
        2 | expected "at MILLISECONDS ACTION" | world raft;at -5 flip-frames
        2 | expected "when POINT NUMBER: CHOICE" | world region;when entry: slow
        3 | the time 4 is before | world raft;at 5 flip-frames;end 4
        3 | "setup" must follow | world raft;at 5 flip-frames;setup {}
        3 | "given" must come first | world engine;at 0 collect;given join {"node":{}}
        2 | there is no action "collect" | world raft;at 0 collect
        2 | not one JSON object | world raft;at 0 pause {"member":1} {}
        2 | the value must be an object | world raft;at 0 pause [1]
        2 | there is no field "cuont" | world engine;at 0 submit {"job":{"groups":[{"cuont":1}]}}
        2 | member must be a whole number | world raft;at 0 pause {"member":"first"}
        2 | durationMs must be 0 or more | world raft;at 0 pause {"durationMs":-1}
        2 | restart must be given | world raft;at 0 kill
        2 | restart must be a value | world raft;at 0 kill {"restart":null}
        2 | event must be one of submit, | world region;at 0 in-region {"region":"tokyo","event":"flood"}
        2 | counts must have a number for each region | world region;setup {"regions":["a","b"]}
        2 | scheduling needs a planner | world engine;setup {"scheduling":{"plannerCount":0}}
        2 | a group needs a voter | world raft;setup {"swarm":{"voterCount":0}}
        2 | each time of its pace | world engine;setup {"pace":{"turnNs":0}}
        2 | needs hasServerFaults | world engine;when leader after planned 1: kill
        2 | this action needs a time | world engine;given collect
        2 | this action needs a time | world pipeline;given collect
        2 | a batch job with one group | world pipeline;at 0 submit-all {"jobs":[{"type":"service"}]}
        2 | workers need a heartbeatMs of 1000 | world pipeline;setup {"scheduling":{"heartbeatMs":10}}
        2 | no region "oslo" among [tokyo] | world region;at 0 in-region {"region":"oslo","event":"submit"}
        2 | no node "tokyo-3" among [tokyo-1, tokyo-2] | world region;at 0 on-node {"node":"tokyo-3","event":"cut"}
        2 | among [tokyo, bangalore, amsterdam] | world replication;at 0 disturb {"region":"oslo","outage":"cut-off"}
        2 | there is no region "oslo" | world replication;at 0 operate {"region":"oslo","verb":"resume"}
        2 | a time must be from 0 to 3600000 ms | world raft;end 3600001
        2 | a time must be from 0 to 3600000 ms | world raft;at 99999999999999999999 flip-frames
        3 | is before that of the last step, 3600000 | world raft;at 3600000 flip-frames;end 0
        2 | count must be from 0 to 10000, not 2000000000 | world engine;at 0 scale-group {"count":2000000000}
        2 | count must be from 0 to 10000 | world engine;at 0 submit {"job":{"groups":[{"count":10001}]}}
        2 | counts must be from 0 to 10, not -1 | world region;setup {"counts":[-1]}
        2 | voterCount must be from 0 to 9 | world raft;setup {"swarm":{"voterCount":10}}
        2 | afterMs must be from 0 to 3600000 | world raft;at 0 kill {"restart":{"afterMs":3600001}}
        """)
    void namesTheLineOfAMistake(int line, String message, String scene) {
        ParseException mistake = assertThrows(ParseException.class, () -> replay(scene.replace(';', '\n')));
        assertTrue(mistake.getMessage().contains(message), mistake.getMessage());
        assertEquals(line, mistake.getErrorOffset());
    }

    @Test
    @Tag("campaign")
    void replaysTheLargestCountOfARegion() throws ParseException {
        replay("""
            world region
            setup {"counts":[10],"canaryCount":10}
            at 0 in-region {"region":"tokyo","event":"submit"}
            end 0
            """);
        assertEquals(List.of(), told);
    }

    @Test
    void readsAFileWithAByteOrderMarkAndTabs() throws Exception {
        assertEquals("raft", SceneFormat.worldOf("\uFEFFworld\traft\r\nend\t10", List.of("engine", "raft")));
    }
}
