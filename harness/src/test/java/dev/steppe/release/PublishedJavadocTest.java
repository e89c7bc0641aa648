package dev.steppe.release;

import static dev.steppe.release.MarkedApiTest.matches;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The Javadoc of each library has its whole API and nothing else. */
final class PublishedJavadocTest {
    static List<String> libraries() throws Exception {
        List<String> libraries = new ArrayList<>();
        for (String module : matches("<module>(.*)</module>", Files.readString(Path.of("../pom.xml")))) {
            if (!MarkedApiTest.markedTypesOf(module).isEmpty()) {
                libraries.add(module);
            }
        }
        return libraries;
    }

    @Test
    void theOverviewOfTheEngineOpensWithTenTypesOfTheApi() throws Exception {
        List<String> opening = matches("<li>\\{@link (\\S+)}", Files.readString(overviewOf("engine")));
        assertEquals(10, Set.copyOf(opening).size());
        assertTrue(
                MarkedApiTest.markedTypesOf("engine").stream()
                        .map(Class::getName)
                        .toList()
                        .containsAll(opening),
                opening.toString());
    }

    /** The build makes Javadoc only for a module with an overview. */
    @ParameterizedTest
    @MethodSource("libraries")
    void everyLibraryHasAnOverview(String module) {
        assertTrue(Files.exists(overviewOf(module)));
    }

    private static Path overviewOf(String module) {
        return Path.of("..", module, "src/main/javadoc/overview.html");
    }

    /** Needs the jars, which {@code -Dsteppe.javadoc.phase=verify} makes. */
    @ParameterizedTest
    @MethodSource("libraries")
    @Tag("extended")
    void theJarHasTheOverviewAndExactlyTheTypesAndMethodsOfTheApi(String module) throws Exception {
        List<Class<?>> api = MarkedApiTest.markedTypesOf(module).stream()
                .flatMap(MarkedApiTest::withNested)
                .toList();
        String version = matches("\n  <version>(.*)</version>", Files.readString(Path.of("../pom.xml")))
                .get(0);
        Path folder = Path.of("..", module);
        try (ZipFile jar = new ZipFile(folder.resolve("target/" + folder.getFileName() + "-" + version + "-javadoc.jar")
                .toFile())) {
            assertEquals(
                    api.stream().map(PublishedJavadocTest::pageOf).sorted().toList(),
                    jar.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches("dev/.*/[A-Z][^/]*[.]html"))
                            .sorted()
                            .toList());
            String opening =
                    matches("<p>(.*)", Files.readString(overviewOf(module))).get(0);
            assertTrue(read(jar, "index.html").contains(opening), opening);
            List<String> names = api.stream().map(Class::getCanonicalName).toList();
            for (String list : List.of("constant-values.html", "serialized-form.html")) {
                List<String> listed = new ArrayList<>(matches(
                        "id=.(dev[.a-z]+(?:[.][A-Z][a-z]\\w*)+)", jar.getEntry(list) == null ? "" : read(jar, list)));
                listed.removeAll(names);
                assertEquals(List.of(), listed, list);
            }
            for (Class<?> type : api) {
                checkMethods(type, read(jar, pageOf(type)));
            }
        }
    }

    private static void checkMethods(Class<?> type, String page) {
        List<Method> declared = Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .toList();
        List<String> published = matches("<section class=.detail. id=.(\\w+)[(]", page);
        for (Method method : declared) {
            long offeredCount = declared.stream()
                    .filter(other -> other.getName().equals(method.getName()) && !ApiMarks.isInternal(other))
                    .count();
            assertEquals(offeredCount, Collections.frequency(published, method.getName()), method.toString());
        }
    }

    private static String pageOf(Class<?> type) {
        return type.getName().replace('.', '/').replace('$', '.') + ".html";
    }

    private static String read(ZipFile jar, String name) throws IOException {
        try (InputStream in = jar.getInputStream(jar.getEntry(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
