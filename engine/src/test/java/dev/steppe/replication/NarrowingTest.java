package dev.steppe.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicatedKind;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule is {@code NAMESPACE=LEVEL}, or {@code NAMESPACE:PATH} for reading variables. */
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
        "shop:*, shop:db/*, false"
    })
    void aPolicyIsWithinAnotherOnlyIfItAddsNoRight(String rules, String bound, boolean isWithin) {
        assertEquals(isWithin, Narrowing.isWithin(ReplicatedKind.POLICY, policy(rules), policy(bound)));
    }

    private static String policy(String rules) {
        AclRule[] parsed =
                Arrays.stream(rules.split(" ", -1)).map(NarrowingTest::rule).toArray(AclRule[]::new);
        return AclTables.POLICIES.values().encode(AclPolicy.of("p", parsed)).text();
    }

    private static AclRule rule(String text) {
        String[] parts = text.split("[=:]", -1);
        return text.contains("=")
                ? AclRule.of(Scope.NAMESPACE, parts[0], parts[1])
                : AclRule.variables(parts[0], parts[1], Capability.VARIABLE_READ);
    }
}
