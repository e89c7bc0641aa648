package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Without Netty on the class path an engine that is alone works, and one of a cluster says what is missing. */
final class NettyOffTest {
    @TempDir
    private Path directory;

    /** Loads all classes of Steppe again, without Netty. */
    private static final class NettylessLoader extends ClassLoader {
        private NettylessLoader() {
            super(NettyOffTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("io.netty.")) {
                throw new ClassNotFoundException(name);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                if (known != null || !name.startsWith("dev.steppe.")) {
                    return known != null ? known : super.loadClass(name, resolve);
                }
                try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] bytes = in.readAllBytes();
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        }
    }

    /** Opens both engines, and returns the refusal of the second; loaded by {@link NettylessLoader}. */
    static final class Opening implements Callable<String> {
        private final Path directory;

        Opening(Path directory) {
            this.directory = directory;
        }

        @Override
        public String call() throws Exception {
            Engine.open(EngineConfig.builder().directory(directory).build()).close();
            Cluster cluster = Cluster.member(1, List.of(new Member(1, "127.0.0.1", 4646)));
            try (Engine engine = Engine.open(
                    EngineConfig.builder().directory(directory).cluster(cluster).build())) {
                return "opened: " + engine;
            } catch (OperatingFault fault) {
                return fault.getMessage();
            }
        }
    }

    @Test
    void saysThatAClusterNeedsIt() throws Exception {
        var opening = new NettylessLoader().loadClass(Opening.class.getName()).getDeclaredConstructor(Path.class);
        opening.setAccessible(true);
        String refusal = (String) ((Callable<?>) opening.newInstance(directory)).call();
        assertTrue(refusal.startsWith("connections between servers need Netty 4.2, and the class path has "), refusal);
        assertEquals(-1, refusal.indexOf('\n'));
    }
}
