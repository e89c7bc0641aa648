package dev.steppe.gate.fork;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate marks its copies of these classes as Java 11, whatever compiled them. */
@Tag("check")
final class Java11Test {
    @Test
    void theCodeForForksCompilesForJava11(@TempDir Path classes) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--release", "11", "-proc:none", "-d", classes.toString()));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
        try (Stream<Path> sources = Files.list(Path.of("src/main/java/dev/steppe/gate/fork"))) {
            sources.map(Path::toString).forEach(arguments::add);
        }
        ByteArrayOutputStream problems = new ByteArrayOutputStream();
        int exitCode =
                ToolProvider.getSystemJavaCompiler().run(null, problems, problems, arguments.toArray(new String[0]));
        assertEquals(0, exitCode, problems.toString(StandardCharsets.UTF_8));
    }
}
