package dev.steppe.jobfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.hcl.Functions;
import dev.steppe.model.job.Job;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Job files as editors save them, and large ones. */
final class SavedJobFilesTest {
    private static final String TEMPLATE = """
                  template {
                    data = <<-EOF
                      town = "Zürich"
                        port = {{ env "NOMAD_PORT_http" }}
                    EOF
                  }
            """;

    private String example = "";

    @BeforeEach
    void readExample() throws IOException {
        example = Files.readString(Path.of("../../harness/examples", "multiregion.nomad.hcl"))
                .replace("      env {\n", TEMPLATE + "      env {\n");
        assertTrue(example.contains("Zürich"));
    }

    private static JobFileReading read(byte[] file) {
        return JobFileReader.read("job.hcl", file, JobVariables.NONE, Functions.withoutFiles());
    }

    private static Job job(byte[] file) {
        return assertInstanceOf(JobFileReading.Accepted.class, read(file)).job();
    }

    private Job plain() {
        return job(example.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsMarkedEncodings(String encoding) {
        assertEquals(plain(), job(("\uFEFF" + example).getBytes(Charset.forName(encoding))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\r"})
    void readsAnyLineBreak(String lineBreak) {
        assertEquals(plain(), job(example.replace("\n", lineBreak).getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void readsOtherBlanks() {
        example = example.replace(TEMPLATE, "");
        String blanks = example.replace("  count", "\tcount")
                .replace(" = ", "\u00A0=\t")
                .replace("= \"", "=\"")
                .replace("}\n", "}  \n\n");
        assertEquals(plain(), job(blanks.getBytes(StandardCharsets.UTF_8)));
        assertEquals(plain(), job(example.strip().getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void namesThePlaceOfOtherEncodings() {
        byte[] latin = "job \"a\" {\n  region = \"Zürich\"\n}\n".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(
                "[job.hcl: The file is not UTF-8; save it as UTF-8 (line 2, column 14)]",
                assertInstanceOf(JobFileReading.Refused.class, read(latin))
                        .messages()
                        .toString());
    }

    @Test
    void readsLargeJobs() {
        StringBuilder file = new StringBuilder("job \"large\" {\n");
        for (int i = 0; i < 900; i++) {
            file.append("  group \"g").append(i).append("\" {\n    count = ").append(i % 7);
            file.append("\n    task \"t\" {\n      driver = \"exec\"\n").append(TEMPLATE);
            file.append("      resources {\n        cpu = 100 + ").append(i).append("\n      }\n    }\n  }\n");
        }
        Job job = job(file.append("}\n").toString().getBytes(StandardCharsets.UTF_8));
        assertEquals(900, job.groups().size());
        assertEquals(999, job.groups().get(899).tasks().get(0).cpuMhz());
    }

    @Test
    void refusesJobsThatAreTooLargeForAServer() {
        String file = """
                locals { line = join("", [for i in range(1000) : "0123456789"]) }
                job "a" {
                  group "g" {
                    task "t" {
                      driver = "exec"
                      dynamic "template" {
                        for_each = range(110)
                        content { data = local.line }
                      }
                    }
                  }
                }
                """;
        String messages = assertInstanceOf(JobFileReading.Refused.class, read(file.getBytes(StandardCharsets.UTF_8)))
                .messages()
                .toString();
        assertTrue(messages.contains(" bytes as a JSON document; it may have at most 1048576"), messages);
    }
}
