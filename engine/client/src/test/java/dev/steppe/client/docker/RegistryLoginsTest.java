package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Credentials from Docker's {@code config.json} and from helpers, which are scripts here. */
final class RegistryLoginsTest {
    private static final long TIMEOUT_MS = 60_000;

    @TempDir
    private Path directory;

    private String helper(String name, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script);
        Files.setAttribute(file, "unix:mode", 0755);
        return file.toString();
    }

    /** Responds with {@code user}, and the server that it was asked for as the secret. */
    private String echoingHelper(String user) throws IOException {
        return helper(user, "printf '{\"Username\": \"" + user + "\", \"Secret\": \"%s\"}' \"$(cat)\"");
    }

    private RegistryLogins logins(String json, String helper, long timeoutMs) throws IOException {
        Path file = Files.writeString(directory.resolve("config.json"), json.replace('\'', '"'));
        return new RegistryLogins(file, true, helper, timeoutMs);
    }

    @Test
    void findsTheEntryOfTheRegistryAndNoOther() throws IOException {
        RegistryLogins logins = logins(
                "{'auths': {'https://index.docker.io/v1/': {'auth': 'aDpwOnE='},"
                        + " 'https://a.example:5000/v2': {'identitytoken': 't'}}}",
                "",
                TIMEOUT_MS);
        RegistryLogin hub = new RegistryLogin("h", "p:q", "", "https://index.docker.io/v1/");
        assertEquals(hub, logins.find("shop:1"));
        assertEquals(hub, logins.find("team/shop:1"));
        assertEquals(hub, logins.find("docker.io/team/shop:1"));
        assertEquals("t", logins.find("a.example:5000/shop:1").token());
        assertEquals(true, logins.find("a.example/shop:1").isEmpty());
        assertEquals(true, logins.find("localhost/shop:1").isEmpty());
    }

    @Test
    void theHelperOfARegistryPrecedesTheStore() throws IOException {
        RegistryLogins logins = logins(
                "{'credsStore': '" + echoingHelper("store") + "', 'credHelpers': {'a.example': '"
                        + echoingHelper("<token>") + "'}, 'auths': {'b.example': {}}}",
                "",
                TIMEOUT_MS);
        assertEquals(new RegistryLogin("", "", "a.example", "a.example"), logins.find("a.example/shop"));
        assertEquals(new RegistryLogin("store", "b.example", "", "b.example"), logins.find("b.example/shop"));
    }

    @Test
    void theOperatorsHelperComesLast() throws IOException {
        String empty = helper("empty", "echo credentials not found in native keychain; exit 1");
        RegistryLogins logins = logins(
                "{'credsStore': '" + empty + "', 'auths': {'a.example': {'auth': 'bjpw'}}}",
                echoingHelper("last"),
                TIMEOUT_MS);
        assertEquals("n", logins.find("a.example/shop").user());
        assertEquals("last", logins.find("b.example/shop").user());
    }

    @Test
    void aFailureNamesTheHelperAndNotItsOutput() throws IOException {
        String failing = helper("failing", "echo hunter2; exit 3");
        assertEquals(failing + " has failed with exit code 3", failureOf(failing, TIMEOUT_MS));
        String garbled = helper("garbled", "echo hunter2");
        assertEquals("the output of " + garbled + " is not JSON", failureOf(garbled, TIMEOUT_MS));
        String hanging = helper("hanging", "exec sleep 600");
        assertEquals(hanging + " has not ended within 50 ms", failureOf(hanging, 50));
    }

    private String failureOf(String helper, long timeoutMs) throws IOException {
        RegistryLogins logins = logins("{}", helper, timeoutMs);
        return String.valueOf(assertThrows(IOException.class, () -> logins.find("a.example/shop"))
                .getMessage());
    }
}
