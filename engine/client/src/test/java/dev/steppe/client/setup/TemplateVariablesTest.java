package dev.steppe.client.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.client.ClientFixture;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.processes.StartsProcesses;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The variables that a server sends to the client of a group. */
@StartsProcesses
final class TemplateVariablesTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            EmbeddedTmpl; {{ nomadVar `/shared/db@default` }};             true
            EmbeddedTmpl; {{ if 1 }}{{ nomadVarExists `shared/db` }}{{ end }}; true
            EmbeddedTmpl; {{ nomadVar `shared/other` }} shared/db;         false
            EmbeddedTmpl; {{ env `A` | nomadVar }};                        true
            EmbeddedTmpl; {{ env (print `A`) }};                           false
            SourcePath;   local/source;                                    true
            """)
    void areThoseThatATemplateMayRead(String field, String value, boolean isReadable) {
        String template = ", 'Templates': [{'DestPath': 'local/a', '" + field + "': '" + value + "'}]";
        TaskGroup group = ClientFixture.job("batch", ClientFixture.script("main", "true", template))
                .groups()
                .get(0);
        assertEquals(isReadable, TemplateVariables.readsOf(group).get("main").mayInclude("shared/db"));
    }
}
