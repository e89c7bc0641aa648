package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Opaque;
import dev.steppe.region.RegionMessage;
import dev.steppe.replication.Authority;
import dev.steppe.replication.Publisher;
import dev.steppe.replication.Replicator;
import dev.steppe.sim.Course;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the random runs of replication are too small or too regular for. */
final class ReplicationLoadTest {
    private static final int TOKEN_COUNT = 1_500;
    private static final String CLASHING = new UUID(1, 0).toString();
    private static final String OTHER = new UUID(1, 1).toString();
    private static final String OWN = new UUID(1, 2).toString();

    private final RegionWorld world = new ReplicationRun(Course.of(List.of()), 0, null).world();
    private final SimRegion source = world.regions().get(0);
    private final SimRegion follower = world.regions().get(1);

    @BeforeEach
    void start() {
        world.observe((region, before, after) -> {});
        world.regions().forEach(SimRegion::start);
        world.run(500, () -> false);
    }

    @Test
    void copiesManyTokensInSeveralEntriesAndThenRests() {
        write(
                source,
                IntStream.range(0, TOKEN_COUNT)
                        .mapToObj(ReplicationLoadTest::token)
                        .toList());
        world.observe((region, before, after) -> {
            if (region == follower) {
                int addedCount = AclTables.TOKENS.keys(after).size()
                        - AclTables.TOKENS.keys(before).size();
                assertTrue(addedCount <= 256, addedCount + " tokens in one entry");
            }
        });
        federate();
        assertEquals(TOKEN_COUNT, AclTables.TOKENS.keys(follower.view()).size());

        long keyValuesIndex = follower.view().keyValuesIndex();
        source.loseLeader();
        follower.loseLeader();
        world.run(20_000, () -> false);
        assertEquals(keyValuesIndex, follower.view().keyValuesIndex());
    }

    @Test
    void copiesTheRestOfABatchOfWhichApplyRefusesOneObject() {
        write(follower, List.of(role(OWN, "admins"), ReplicationStatus.COPIES.put("role/" + OWN, Opaque.NONE, 0)));
        write(source, List.of(role(CLASHING, "admins"), role(OTHER, "readers")));
        // The deletion of the role with the same name falls into the next batch.
        write(
                source,
                IntStream.range(0, 255).mapToObj(number -> policy("p" + number)).toList());
        federate();
        assertEquals(List.of(CLASHING, OTHER), AclTables.ROLES.keys(follower.view()));
        assertEquals(255, AclTables.POLICIES.keys(follower.view()).size());
        assertTrue(ReplicationStatus.in(follower.view()).differences().isEmpty());
    }

    private static Write policy(String name) {
        return AclTables.POLICIES.put(name, AclPolicy.of(name), 0);
    }

    /** More tokens than one entry renames, and a region that an earlier release has left with the conflict. */
    @Test
    void ownTokensKeepAPolicyThatACopiedTokenNames() {
        Write wide = AclTables.POLICIES.put("any", AclPolicy.of("any", AclRule.of(Scope.NODE, "write")), 0);
        List<Write> own = IntStream.rangeClosed(1, 300)
                .mapToObj(number -> token(number, AclToken.Spec.client("", "any")))
                .toList();
        String copied = new UUID(0, 0).toString();
        write(follower, own);
        write(follower, List.of(wide, token(0), ReplicationStatus.COPIES.put("token/" + copied, Opaque.NONE, 0)));
        write(source, List.of(token(0)));
        world.observe((region, before, after) -> {
            for (int number = 1; number <= own.size() && region == follower; number++) {
                assertTrue(mayWriteNodes(after, new UUID(0, number).toString()), "token " + number);
            }
        });
        federate();
        assertFalse(mayWriteNodes(follower.view(), copied));
        assertEquals(List.of("policy/any"), ReplicationStatus.CONFLICTS.keys(follower.view()));
    }

    @Test
    void aDivergedRegionTakesANarrowerTokenAndReportsAChangeThatAlsoAddsRights() {
        String accessorId = new UUID(0, 0).toString();
        write(
                source,
                List.of(role(OWN, "team"), token(0, AclToken.Spec.management("").global())));
        federate();
        long backupIndex = source.log().lastIndex();
        write(source, List.of(policy("later")));
        world.run(2_000, () -> false);
        source.restore(backupIndex);
        world.run(10_000, () -> false);

        AclToken narrower = AclTables.TOKENS
                .get(source.view(), accessorId)
                .value()
                .with(AclToken.Spec.client("", "any").global());
        Authority authority = new Authority(source.name(), source.name());
        for (Write change : List.of(
                AclTables.TOKENS.put(accessorId, narrower, Command.ANY_INDEX),
                AclTables.ROLES.put(OWN, new AclRole(OWN, "team", "", List.of("other")), Command.ANY_INDEX))) {
            write(source, authority.aclChange(source.view(), change, world.nowMs()));
        }
        world.run(5_000, () -> false);
        assertEquals(narrower, AclTables.TOKENS.get(follower.view(), accessorId).value());
        assertEquals(
                List.of("any"),
                AclTables.ROLES.get(follower.view(), OWN).value().policies());
        assertEquals(List.of("later"), AclTables.POLICIES.keys(follower.view()));
        assertEquals(
                List.of("role/" + OWN),
                FollowerProgress.of(source.view(), follower.name()).missingIn(source.view()));
    }

    private static boolean mayWriteNodes(StateView view, String accessorId) {
        return AclTables.rightsOfAccessor(view, accessorId).allows(Capability.NODE_WRITE);
    }

    /** The simulated log cannot show this: a deposed leader there has the newest state. */
    @Test
    void respondsWithOnePageAndOnlyAfterALinearizableRead() {
        write(
                source,
                IntStream.range(0, TOKEN_COUNT)
                        .mapToObj(ReplicationLoadTest::token)
                        .toList());
        federate();
        RecordedEffects effects = new RecordedEffects(new ArrayList<>(), new ArrayList<>());
        Publisher publisher = new Publisher(source.name(), effects, () -> 1);
        RegionMessage pull = new RegionMessage.Pull(new RegionMessage.RequestId(1, 1), 0, "", 0, List.of());
        publisher.onMessage(follower.name(), 1, pull, 0);
        publisher.doWork(source.view(), 10_000);
        assertEquals(List.of(), effects.sent());

        effects.reads().forEach(Runnable::run);
        publisher.doWork(source.view(), 10_000);
        assertEquals(1, effects.sent().size());
        RegionMessage.Pulled page = (RegionMessage.Pulled) effects.sent().get(0);
        assertTrue(page.hasMore() && page.changes().size() < TOKEN_COUNT / 2);
    }

    private record RecordedEffects(List<RegionMessage> sent, List<Runnable> reads) implements Replicator.Effects {
        @Override
        public void send(String region, int memberId, RegionMessage message) {
            sent.add(message);
        }

        @Override
        public void propose(Command command, Consumer<Replicator.Outcome> onEnd) {
            throw new AssertionError("the version is in the history already");
        }

        @Override
        public void read(Runnable onReadable) {
            reads.add(onReadable);
        }

        @Override
        public void warn(String message) {
            throw new AssertionError(message);
        }
    }

    private void federate() {
        source.replicateFrom(source.name());
        follower.replicateFrom(source.name());
        world.run(5_000, () -> false);
    }

    private void write(SimRegion region, List<Write> writes) {
        region.request(new GatewayMessage.Propose(1, new Command.WriteKeyValues(writes)), false, response -> {});
        world.run(100, () -> false);
    }

    private static Write role(String id, String name) {
        return AclTables.ROLES.put(id, new AclRole(id, name, "", List.of("any")), 0);
    }

    private static Write token(int number) {
        return token(number, AclToken.Spec.client("", "any").global());
    }

    private static Write token(int number, AclToken.Spec spec) {
        String accessorId = new UUID(0, number).toString();
        return AclTables.TOKENS.put(accessorId, new AclToken(accessorId, Secrets.hash(accessorId), spec, 0, 0), 0);
    }
}
