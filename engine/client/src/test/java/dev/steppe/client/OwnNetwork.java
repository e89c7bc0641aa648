package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.network.NetworkConfig;
import dev.steppe.client.network.NetworkOffer;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs a test in a JVM with a network namespace of its own, so that the machine's interfaces and firewall stay as they
 * are. The test's only parameter is its temporary directory.
 */
final class OwnNetwork implements InvocationInterceptor {
    /** The only address of the namespace beside its loopback. */
    static final String ADDRESS = "198.51.100.1";

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Exception {
        invocation.skip();
        assumeTrue(
                NetworkOffer.of(NetworkConfig.DEFAULT).has(NetworkOffer.BRIDGE)
                        && Files.exists(Path.of("/bin/busybox")),
                "skipped: it needs root, iptables, busybox-static and containernetworking-plugins");
        run(
                "unshare",
                "--net",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-Dcontainer.engine=" + System.getProperty("container.engine", ""),
                "-cp",
                System.getProperty("java.class.path"),
                OwnNetwork.class.getName(),
                call.getTargetClass().getName(),
                call.getExecutable().getName(),
                call.getArguments().get(0).toString());
    }

    /** Runs the method {@code args[1]} of the class {@code args[0]} with the directory {@code args[2]}. */
    public static void main(String[] args) throws Exception {
        shell("/bin/busybox ip link set lo up && /bin/busybox ip address add " + ADDRESS + "/32 dev lo");
        Constructor<?> constructor = Class.forName(args[0]).getDeclaredConstructor();
        Method test = constructor.getDeclaringClass().getDeclaredMethod(args[1], Path.class);
        test.invoke(constructor.newInstance(), Path.of(args[2]));
    }

    /** What a script writes; it must succeed. */
    static String shell(String script) throws IOException, InterruptedException {
        return run("/bin/sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + script);
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Path file = Files.createTempFile("steppe-output", ""); // Tasks would hold a pipe open.
        try {
            int code = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(file.toFile())
                    .start()
                    .waitFor();
            String output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
            assertEquals(0, code, output);
            return output;
        } finally {
            Files.delete(file);
        }
    }
}
