package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without Chronicle Map on the class path the engine works, and collected allocations are not kept. */
@Tag("portable")
@Tag("system")
final class ArchiveOffTest {
    private static final String LIBRARY = "net.openhft.";

    @TempDir
    private Path directory;

    @Test
    void deletesOldRowsAndRefusesToKeepThemWithAMessage() throws Exception {
        try (PluginlessLoader loader = new PluginlessLoader(LIBRARY)) {
            assertThrows(
                    ClassNotFoundException.class, () -> loader.loadClass("net.openhft.chronicle.map.ChronicleMap"));
            String refusal = run(loader);
            assertTrue(refusal.contains("add net.openhft:chronicle-map, or keep no history"), refusal);
        }
        assertEquals("", run(Thread.currentThread().getContextClassLoader()), "with the library it is kept");
    }

    private String run(ClassLoader loader) throws Exception {
        var program = loader.loadClass(ArchivelessProgram.class.getName()).getDeclaredConstructor(Path.class);
        program.setAccessible(true);
        Object run = program.newInstance(directory.resolve(Integer.toHexString(System.identityHashCode(loader))));
        return (String) ((Callable<?>) run).call();
    }
}
