package dev.steppe.jobfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.hcl.Functions;
import dev.steppe.hcl.HclProblem;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where the variables of a job file get their values, and what is said about wrong ones. */
final class JobVariablesTest {
    private static final String JOB = """
            variable "v" { default = "default" }
            job "a" { region = var.v }
            """;

    @TempDir
    private Path directory;

    private Path first;
    private Path second;

    @BeforeEach
    void writeFiles() throws Exception {
        first = Files.writeString(directory.resolve("first.hcl"), "# for tests\nv = \"first\"\n");
        second = Files.writeString(directory.resolve("second.json"), "{\"v\": \"second\"}");
    }

    private static JobVariables given(Map<String, String> environment, List<Path> files, Map<String, String> typed) {
        return new JobVariables(new TreeMap<>(environment), files, typed);
    }

    /** The field {@code Region} of the job, or the problems. */
    private static String region(String file, JobVariables variables) throws Exception {
        HclJob job = new HclJob("job.hcl", Functions.withoutFiles());
        var document = job.translated(file.getBytes(StandardCharsets.UTF_8), variables);
        return document == null || !job.problems().isEmpty()
                ? String.join(
                        " | ", job.problems().stream().map(HclProblem::text).toList())
                : new ObjectMapper().readTree(document.text()).get("Region").asText();
    }

    @Test
    void nearerSourceWins() throws Exception {
        Map<String, String> environment = Map.of("NOMAD_VAR_v", "environment", "NOMAD_VAR_other", "x", "v", "y");
        Map<String, String> typed = Map.of("v", "typed");
        assertEquals("default", region(JOB, JobVariables.NONE));
        assertEquals("environment", region(JOB, given(environment, List.of(), Map.of())));
        assertEquals("first", region(JOB, given(environment, List.of(first), Map.of())));
        assertEquals("second", region(JOB, given(environment, List.of(first, second), Map.of())));
        assertEquals("first", region(JOB, given(environment, List.of(second, first), Map.of())));
        assertEquals("typed", region(JOB, given(environment, List.of(first, second), typed)));
    }

    @Test
    void textMayJoinFilesOfBothFormatsAndTheLastValueWins() throws Exception {
        String joined = "v = \"a\"\r\nv = \"b\"\n\n\uFEFF{\"v\":\n \"c\"} // json\n{\"v\": \"d\"}\n";
        assertEquals("d", region(JOB, JobVariables.ofText(joined)));
        assertEquals("e", region(JOB, JobVariables.ofText(joined + "v = \"e\"")));
        assertEquals(
                "Variables: The job file has no variable w; did you mean v? (line 8, column 2)",
                region(JOB, JobVariables.ofText(joined + "{\n \"w\": 1}"))
                        .lines()
                        .findFirst()
                        .orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            type = string           | 007          | "007"
            type = number           | 7.50         | 7.5
            type = bool             | true         | true
            type = list(string)     | ["a", 1]     | ["a","1"]
            type = map(number)      | {a = 1}      | {"a":1}
            type = any              | [1, "b"]     | [1,"b"]
            default = 3             | 4            | 4
            default = "x"           | [1]          | "[1]"
            default = ["x"]         | ["y"]        | ["y"]
            description = "no type" | {a = 1}      | "{a = 1}"
            """)
    void typedTextFollowsTheType(String declaration, String text, String value) throws Exception {
        String job = "variable \"v\" { " + declaration + " }\njob \"a\" { region = jsonencode(var.v) }\n";
        assertEquals(value, region(job, given(Map.of(), List.of(), Map.of("v", text))));
        assertEquals(value, region(job, given(Map.of("NOMAD_VAR_v", text), List.of(), Map.of())));
    }

    @Test
    void namesTheSourceOfAWrongValue() throws Exception {
        String job = """
                variable "v" {
                  type = number
                  validation {
                    condition     = var.v > 3
                    error_message = "It must be above 3."
                  }
                }
                job "a" { region = var.v }
                """;
        assertEquals(
                "--var v: The value is \"many\"; it must be of type number (line 1, column 1)",
                region(job, given(Map.of(), List.of(), Map.of("v", "many"))));
        assertEquals(
                "NOMAD_VAR_v: The value of v breaks the rule on line 3: It must be above 3. (line 1, column 1)",
                region(job, given(Map.of("NOMAD_VAR_v", "2"), List.of(), Map.of())));
        assertEquals(
                first + ": The value is \"first\"; it must be of type number (line 2, column 5)",
                region(job, given(Map.of(), List.of(first), Map.of())));
        assertEquals(
                "job.hcl: The variable v has no value; give it with --var v=VALUE or NOMAD_VAR_v, or add a default"
                        + " (line 1, column 1)",
                region(job, JobVariables.NONE));
    }

    @Test
    void refusesValuesForUnknownVariables() throws Exception {
        Path other = Files.writeString(directory.resolve("other.hcl"), "vv = 1\nw = x\nx {}\n");
        assertEquals(
                "--var vvv: The job file has no variable vvv; declare it with variable \"NAME\" { } (line 1, column 1)",
                region(JOB, given(Map.of(), List.of(), Map.of("vvv", "1"))));
        assertEquals(
                other + ": A file of variables has no blocks; write x = VALUE (line 3, column 1)",
                region(JOB, given(Map.of(), List.of(other), Map.of())));
        Files.writeString(other, "vv = 1\nv = x\n");
        assertEquals(
                other + ": The job file has no variable vv; did you mean v? (line 1, column 1) | " + other
                        + ": x is a name, and only constants may stand here; write a text in quotes,"
                        + " and $${ for the characters ${ (line 2, column 5)",
                region(JOB, given(Map.of(), List.of(other), Map.of())));
    }

    @Test
    void showsNoSensitiveValue() throws Exception {
        String job = """
                variable "v" {
                  type      = map(string)
                  sensitive = true
                }
                variable "w" {
                  type      = number
                  sensitive = true
                }
                job "a" {
                  priority = var.v["key"]
                  type     = upper("${var.v.key}!")
                }
                """;
        JobVariables variables = given(Map.of(), List.of(), Map.of("v", "{ key = \"hunter22\" }", "w", "12"));
        assertEquals(
                "job.hcl: priority is \"(sensitive)\"; it must be a whole number (line 10, column 14)",
                region(job, variables));
        variables = given(Map.of("NOMAD_VAR_w", "hunter22"), List.of(), Map.of("v", "{}"));
        assertTrue(region(job, variables).startsWith("NOMAD_VAR_w: The value is \"(sensitive)\"; it must be"));
    }

    @Test
    void jsonHasNoVariables() {
        JobFileReading reading = JobFileReader.read(
                "job.json",
                "{\"ID\": \"a\"}".getBytes(StandardCharsets.UTF_8),
                given(Map.of(), List.of(), Map.of("v", "1")),
                Functions.withoutFiles());
        assertEquals(
                List.of("job.json: The file is in JSON, which has no variables; write the job in HCL to use them"
                        + " (line 1, column 1)"),
                ((JobFileReading.Refused) reading).messages());
    }
}
