package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java SDK of Nomad against an agent with two regions. The SDK needs a version of Jackson that is older than ours,
 * so it has a class loader of its own.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class JavaSdkTest {
    private static final HaltSwitch.Recorder HALTS = new HaltSwitch.Recorder();
    /** Filled by the build. */
    private static final Path OLD_JACKSON = Path.of("target", "nomad-sdk");

    @TempDir
    private static Path directory;

    private static DevAgent agent;
    private static SdkLoader loader;
    private static AutoCloseable calls;

    /** Loads the SDK, its Jackson and its calls anew, and everything else from the parent. */
    private static final class SdkLoader extends URLClassLoader {
        private static final List<String> OWN =
                List.of("com.hashicorp.", "com.fasterxml.", "dev.steppe.agent.dev.JavaSdkCalls");

        private SdkLoader(URL[] path) {
            super(path, SdkLoader.class.getClassLoader());
        }

        private static SdkLoader open() throws Exception {
            List<URL> path = new ArrayList<>();
            try (Stream<Path> jars = Files.list(OLD_JACKSON)) {
                for (Path jar : jars.toList()) {
                    path.add(jar.toUri().toURL());
                }
            }
            for (String element : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                path.add(new File(element).toURI().toURL());
            }
            return new SdkLoader(path.toArray(URL[]::new));
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                boolean isOwn = OWN.stream().anyMatch(name::startsWith);
                return loaded != null ? loaded : isOwn ? findClass(name) : super.loadClass(name, resolve);
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.isDirectory(OLD_JACKSON), "only Maven copies the libraries of the SDK to " + OLD_JACKSON);
        DevOptions options = new DevOptions(List.of("east", "west"), false, 4, 0, directory);
        agent = DevAgent.start(options, ServerWorld.real().with(HALTS));
        loader = SdkLoader.open();
        calls = (AutoCloseable) loader.loadClass(JavaSdkCalls.class.getName())
                .getConstructor(String.class)
                .newInstance(agent.addresses().get("east"));
    }

    @AfterAll
    static void stop() throws Exception {
        if (agent != null) {
            calls.close();
            loader.close();
            agent.close();
        }
        assertEquals(List.of(), HALTS.halts());
    }

    @TestFactory
    Stream<DynamicTest> answersTheJavaSdk() {
        return Arrays.stream(calls.getClass().getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers())
                        && !method.getName().equals("close"))
                .map(method -> DynamicTest.dynamicTest(method.getName(), () -> call(method)));
    }

    private static void call(Method method) throws Throwable {
        try {
            method.invoke(calls);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }
}
