package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.writes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules that apply keeps for tokens, roles and policies. */
final class AclRowsTest {
    private static final String FIRST = "00000000-0000-4000-8000-000000000001";
    private static final String SECOND = "00000000-0000-4000-8000-000000000002";
    private static final AclToken.Spec CLIENT = AclToken.Spec.client("t", "p");
    private static final String HASH = Secrets.hash("secret");
    private static final long ANY = Command.ANY_INDEX;

    private final FsmWorld world = new FsmWorld();

    @Test
    void onlyApplyWritesTheDerivedRows() {
        for (String key : List.of(AclTables.ACCESSORS.storedKey(HASH), AclTables.ENABLED.storedKey(""))) {
            refuses("key " + key + " is maintained by the servers", Write.delete(key, ANY));
            accepts(Write.check(key, 0));
        }
    }

    @Test
    void aValueIsReadableAndUnderItsOwnKey() {
        String key = AclTables.POLICIES.storedKey("p");
        refuses("the value of " + key + " cannot be read", Write.put(key, Opaque.of("?"), ANY));

        for (Write misplaced : List.of(
                AclTables.POLICIES.put("p", AclPolicy.of("q"), ANY),
                AclTables.ROLES.put(FIRST, new AclRole(SECOND, "r", "", List.of("p")), ANY),
                AclTables.TOKENS.put(FIRST, new AclToken(SECOND, HASH, CLIENT, 0, 0), ANY))) {
            refuses("the value of " + misplaced.key() + " belongs under another key", misplaced);
        }
    }

    @Test
    void aValueKeepsTheRulesOfItsType() {
        refuses(
                "at least one policy should be specified",
                AclTables.ROLES.put(FIRST, new AclRole(FIRST, "r", "", List.of()), ANY));
        refuses("client token missing policies or roles", token(FIRST, HASH, AclToken.Spec.client("t"), 0));
    }

    @Test
    void aPolicyNamesWorkersFromLevel5On() {
        Write policy = AclTables.POLICIES.put("p", AclPolicy.of("p", AclRule.worker("gpu-*")), ANY);
        accepts(policy);
        FsmWorld.atLevel(4).refuses(writes(policy), Refusal.of(RefusalCode.ACL_INVALID, "invalid node name 'gpu-*'"));
        refuses(
                "invalid block worker \"gpu-*\": give it only the policy \"run\" or \"deny\"",
                AclTables.POLICIES.put("p", AclPolicy.of("p", AclRule.of(Scope.NODE, "gpu-*", "write")), ANY));
    }

    @Test
    void rolesHaveDistinctNamesAfterTheEntry() {
        refuses("role with name a already exists", role(FIRST, "a"), role(SECOND, "a"));
        accepts(role(FIRST, "a"));
        refuses("role with name a already exists", role(SECOND, "a"));
        refuses("role with name a already exists", role(SECOND, "a"), AclTables.ROLES.check(FIRST, ANY));

        accepts(role(FIRST, "a"));
        accepts(role(SECOND, "a"), role(FIRST, "b"));
    }

    @Test
    void aTokenKeepsItsModeExpiryAndSecret() {
        accepts(token(FIRST, HASH, CLIENT, 0));

        refuses("cannot toggle global mode of " + FIRST, token(FIRST, HASH, CLIENT.global(), 0));
        refuses("cannot update expiration time of " + FIRST, token(FIRST, HASH, CLIENT, 5));
        refuses("cannot change the secret of " + FIRST, token(FIRST, Secrets.hash("other"), CLIENT, 0));
        accepts(token(FIRST, HASH, AclToken.Spec.management("renamed"), 0));
    }

    @Test
    void aSecretBelongsToOneTokenUntilThatIsDeleted() {
        Write first = token(FIRST, HASH, CLIENT, 0);
        Write second = token(SECOND, HASH, CLIENT, 0);
        refuses("another token has the same secret", first, second);
        accepts(first);
        refuses("another token has the same secret", second);

        accepts(AclTables.TOKENS.delete(FIRST, ANY), AclTables.TOMBSTONES.put(FIRST, 1L, ANY));

        refuses("token " + FIRST + " has been deleted", first);
        accepts(second);
        assertEquals(SECOND, AclTables.ACCESSORS.valueOr(world.state(), HASH, ""));
    }

    private void accepts(Write... rows) {
        world.apply(writes(rows), CommandOutcome.Done.class);
    }

    private void refuses(String violation, Write... rows) {
        world.refuses(writes(rows), Refusal.of(RefusalCode.ACL_INVALID, violation));
    }

    private static Write role(String id, String name) {
        return AclTables.ROLES.put(id, new AclRole(id, name, "", List.of("p")), ANY);
    }

    private static Write token(String id, String hash, AclToken.Spec spec, long expirationTimeMs) {
        return AclTables.TOKENS.put(id, new AclToken(id, hash, spec, 0, expirationTimeMs), ANY);
    }
}
