package dev.steppe.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobfile.JobVariables;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class JobSourceDocumentTest {
    @Test
    void hasTheTextOfAFileInUtf16AndOnlyTheEnvironmentThatItDeclares() throws Exception {
        String text = "variable \"a\" {}\nvariables { b = 1 }\njob \"secret\" {}\n";
        Map<String, String> environment = Map.of("NOMAD_VAR_a", "1", "NOMAD_VAR_b", "2", "NOMAD_VAR_secret", "3");
        JobVariables variables = new JobVariables(new TreeMap<>(environment), List.of(), Map.of("a", "4"));

        JsonNode source =
                Objects.requireNonNull(JobSourceDocument.of(text.getBytes(StandardCharsets.UTF_16), variables));

        assertEquals(text, source.path("Source").asText());
        assertEquals("{\"a\":\"4\",\"b\":\"2\"}", source.path("VariableFlags").toString());
    }
}
