package dev.steppe.client.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.JavaCommand;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Keys for the HTTPS servers of tests. */
public final class SelfSignedKeys {
    static final String PASSWORD = "only-for-tests";

    private SelfSignedKeys() {}

    /** Presents a new certificate for 127.0.0.1 and shop.test, which it stores in {@code file}. */
    public static SSLContext context(Path file) throws Exception {
        String keytool = JavaCommand.tool("keytool");
        List<String> command = new ArrayList<>(List.of(keytool, "-genkeypair", "-keyalg", "EC", "-dname", "CN=shop"));
        command.addAll(List.of(
                "-ext", "san=ip:127.0.0.1,dns:shop.test", "-keystore", file.toString(), "-storepass", PASSWORD));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
