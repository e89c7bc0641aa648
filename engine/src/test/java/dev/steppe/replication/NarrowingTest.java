package dev.steppe.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.Secrets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each rule is {@code NAMESPACE=LEVEL}, {@code NAMESPACE:PATH} for reading variables, or {@code @NODES} for workers.
 */
final class NarrowingTest {
    @ParameterizedTest
    @CsvSource({
        "shop=read, shop=write, true",
        "shop=write, shop=read, false",
        "shop=write, *=write, true",
        "*=read, shop=write, false",
        "*=write prod=read, *=write, true",
        "*=write, *=write prod=read, false",
        "*=write prod=deny, *=write, true",
        "shop=read, shop=read prod=deny, false",
        "a-*=write, a-*=write *-prod=read, false",
        "shop:db/main, shop:db/*, true",
        "shop:*, shop:db/*, false",
        "@gpu-1, @gpu-*, true",
        "@*, @gpu-1, false",
        "@gpu-1, *=write, false"
    })
    void aPolicyIsWithinAnotherOnlyIfItAddsNoRight(String rules, String bound, boolean isWithin) {
        assertEquals(isWithin, Narrowing.isWithin(ReplicatedKind.POLICY, policy(rules), policy(bound)));
    }

    @ParameterizedTest
    @CsvSource({"prod=deny, true", "prod=read, true", "prod=write, false"})
    void anAddedPolicyWithdrawsWhatItOverrides(String added, boolean withdraws) {
        Map<String, String> objects = Map.of("all", policy("*=write"), "added", policy(added), "team", role("added"));
        Function<ObjectKey, String> values = key -> objects.getOrDefault(key.name(), "");

        assertEquals(withdraws, Narrowing.mayWithdraw(ReplicatedKind.ROLE, role("all"), role("all", "added"), values));
        assertEquals(withdraws, Narrowing.mayWithdraw(ReplicatedKind.TOKEN, token(), token("team"), values));
    }

    private static String role(String... policies) {
        return AclTables.ROLES
                .values()
                .encode(new AclRole("team", "team", "", List.of(policies)))
                .text();
    }

    private static String token(String... roleIds) {
        AclToken.Spec spec = new AclToken.Spec("", false, true, List.of("all"), List.of(roleIds));
        return AclTables.TOKENS
                .values()
                .encode(new AclToken("a", Secrets.hash("s"), spec, 0, 0))
                .text();
    }

    private static String policy(String rules) {
        AclRule[] parsed =
                Arrays.stream(rules.split(" ", -1)).map(NarrowingTest::rule).toArray(AclRule[]::new);
        return AclTables.POLICIES.values().encode(AclPolicy.of("p", parsed)).text();
    }

    private static AclRule rule(String text) {
        if (text.startsWith("@")) {
            return AclRule.worker(text.substring(1));
        }
        String[] parts = text.split("[=:]", -1);
        return text.contains("=")
                ? AclRule.of(Scope.NAMESPACE, parts[0], parts[1])
                : AclRule.variables(parts[0], parts[1], Capability.VARIABLE_READ);
    }
}
