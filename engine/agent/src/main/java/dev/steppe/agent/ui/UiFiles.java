package dev.steppe.agent.ui;

import dev.steppe.agent.http.Content;
import dev.steppe.model.acl.Secrets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The files of the page, each read from the class path when it is first requested. Thread-safe.
 *
 * <p>The page is ES modules, served without a build step. Its only library is the standalone module of htm's WebJar,
 * which contains Preact. {@code frame/} has routing, reads, sign-in and shared components, and each folder of
 * {@code views/} exports its routes. {@code UiHandlerTest} holds the page below 300 KB.
 *
 * <p>The tests in {@code dev.steppe.agent.page} drive Debian's {@code chromium}, and are skipped without it. With
 * {@code -Dsteppe.screenshots=DIR}, they save each view at 390 and 1280 px in both themes. The benchmark
 * {@code api.OpenPagesMain} measures what open pages cost placement.
 */
final class UiFiles {
    static final String INDEX = "index.html";
    static final String LIBRARY = "lib/htm-preact.js";

    private static final String LIBRARY_RESOURCE = "/META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js";
    private static final Map<String, String> TYPES = Map.of( // look-up only
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    private final Map<String, File> files = new ConcurrentHashMap<>(); // look-up only

    /** {@code entityTag} depends only on the content, so that all agents of a release agree. */
    record File(String contentType, String entityTag, Content content) {}

    /** The file at {@code path}, counted from the page's folder; null if there is none. May block. */
    @Nullable
    File find(String path) {
        return files.computeIfAbsent(path, UiFiles::read);
    }

    private static @Nullable File read(String path) {
        int dot = path.lastIndexOf('.');
        String type = dot <= 0 ? null : TYPES.get(path.substring(dot + 1));
        if (type == null || !isPlain(path.substring(0, dot))) {
            return null;
        }
        try (InputStream in = UiFiles.class.getResourceAsStream(path.equals(LIBRARY) ? LIBRARY_RESOURCE : path)) {
            if (in == null) {
                return null;
            }
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return new File(type, '"' + Secrets.hash(text) + '"', Content.of(text));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Admits one spelling of each name, and none that leaves the folder. */
    private static boolean isPlain(String name) {
        return !name.startsWith("/")
                && !name.contains("//")
                && name.chars().allMatch(c -> c == '/' || c == '-' || (c < 128 && Character.isLetterOrDigit(c)));
    }
}
