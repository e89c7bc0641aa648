package dev.steppe.client.vault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.DataQuery;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecretRequestTest {
    private static SecretRequest of(String function, String... arguments) throws OperatingFault {
        return SecretRequest.of(new DataQuery(function, List.of(arguments)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            secret  | team/kv/web                | 2 | team/kv/data/web
            secret  | /team/kv//data/web/        | 2 | team/kv/data/web
            secret  | team/kv/database?version=3 | 2 | team/kv/data/database?version=3
            secret  | team/kv/metadata/web       | 2 | team/kv/metadata/web
            secret  | ns/team/kv/web             | 2 | ns/team/kv/data/web
            secret  | team/kv/a b#c%             | 1 | team/kv/a%20b%23c%25
            secrets | team/kv                    | 2 | team/kv/metadata?list=true
            secrets | team/kv/metadata/apps/     | 2 | team/kv/metadata/apps?list=true
            secrets | team/kv/apps               | 1 | team/kv/apps?list=true
            """)
    void readsWhereTheEngineKeepsThePath(String function, String path, String version, String target)
            throws OperatingFault {
        ObjectNode mount =
                JsonNodeFactory.instance.objectNode().put("type", "kv").put("path", "team/kv/");
        mount.putObject("options").put("version", version);
        assertEquals("GET " + target, of(function, path).toVault(mount).toString());
    }

    @Test
    void writesFurtherArguments() throws OperatingFault {
        VaultRequest write = of("secret", "pki/issue/web", "name=a=b", "").toVault(MissingNode.getInstance());
        assertEquals(Map.of("name", "a=b"), write.fields());
        assertTrue(of("secret", "auth/approle/role/web/secret-id", "").isWrite());
    }

    @Test
    void refusesMalformedArgumentsWithoutQuotingThem() {
        assertEquals(
                "argument 2 must have the form name=value",
                assertThrows(OperatingFault.class, () -> of("secret", "transit/encrypt/a", "hunter2"))
                        .getMessage());
        assertThrows(OperatingFault.class, () -> of("secret", "/"));
        assertThrows(OperatingFault.class, () -> of("secret", "kv/../sys"));
    }

    @Test
    void recognisesLogins() throws OperatingFault {
        assertTrue(of("secret", "team/auth/cert/login", "").isLogin());
        assertFalse(of("secret", "secret/login/auth").isLogin());
    }

    @Test
    void errorsLackTheTokenAndTheValuesThatWereWritten() throws OperatingFault {
        VaultRequest write = of("secret", "transit/encrypt/a", "plaintext=hunter2")
                .toVault(MissingNode.getInstance())
                .by("hvs.token", "");
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putArray("errors").add("2 errors occurred:\n\t* cannot decode hunter2\n\t* for hvs.token\n\n");
        assertEquals(
                "Vault responds 400: cannot decode …; for …",
                VaultResponse.of(write, 400, body).problem());
    }
}
