package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.DevAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code steppe acl} against a development agent with ACLs. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class AclCommandsTest {
    @TempDir
    private Path directory;

    private String address = "";

    /** Returns all that the command has printed. */
    private String steppe(int exitCode, String secret, String words) {
        String[] arguments = (words + " --address " + address + " --token=" + secret).split(" ", -1);
        return CommandRun.merged(List.of(arguments)).endedWith(exitCode).out();
    }

    private static String field(String printed, String name) {
        return printed.lines()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .findFirst()
                .orElse("");
    }

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("input"), content);
    }

    @Test
    @Tag("smoke")
    void managesPoliciesRolesAndTokens() throws Exception {
        DevOptions options = new DevOptions(List.of("global"), false, 0, 0, directory, true);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real().with(new HaltSwitch.Recorder()))) {
            address = agent.addresses().values().iterator().next();
            assertTrue(steppe(1, "", "job status").contains("Permission denied"));
            String root = field(Eventually.value(() -> steppe(0, "", "acl bootstrap"), printed -> true), "SecretID");
            assertTrue(steppe(1, "", "acl bootstrap").contains("already done"));

            steppe(0, root, "acl policy apply jobs " + file("namespace \"default\" { policy = \"read\" }"));
            steppe(0, root, "acl policy apply anonymous " + file("{\"node\": {\"policy\": \"read\"}}"));
            assertTrue(steppe(1, root, "acl policy apply bad " + file("namespace { policy = \"read\" }"))
                    .contains("namespace has no name"));
            assertEquals(
                    "{\"node\": {\"policy\": \"read\"}}",
                    steppe(0, root, "acl policy info anonymous").strip());
            steppe(0, "", "node status");

            steppe(0, root, "acl role apply readers --policy jobs");
            String created = steppe(0, root, "acl token create --name ci --role-name readers --global --ttl 1h");
            String secret = field(created, "SecretID");
            String accessor = field(created, "AccessorID");
            assertEquals("true", field(created, "Global"));
            steppe(0, secret, "job status");
            steppe(1, secret, "node status");
            assertTrue(steppe(0, secret, "acl policy self").contains("jobs"));
            String updated = steppe(0, root, "acl token update " + accessor + " --name cd");
            assertEquals(created.replace("SecretID: " + secret + "\n", "").replace("Name: ci", "Name: cd"), updated);
            assertFalse(steppe(0, root, "acl token list").contains(secret));

            Path oneTime = file(field(steppe(0, secret, "acl token onetime"), "OneTimeSecretID"));
            assertEquals(secret, field(steppe(0, "", "acl token exchange " + oneTime), "SecretID"));
            steppe(1, "", "acl token exchange " + oneTime);

            assertTrue(steppe(1, root, "acl policy delete absent").contains("there is no policy"));
            steppe(64, root, "acl token update " + accessor);
            steppe(0, root, "acl role delete readers");
            steppe(1, secret, "job status");
            steppe(0, root, "acl token delete " + accessor);
            steppe(1, secret, "acl token self");
            steppe(1, root, "acl token delete " + accessor);
        }
    }
}
