package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.replication.Authority;
import dev.steppe.sim.Course;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Until it has copied the authoritative region, a region cannot know whether the federation uses ACLs. */
final class FirstCopyTest {
    private final RegionWorld world =
            new RegionRun(Setting.calm(2), Course.of(List.of()), 0, null, SimPlugin.OWN).world();
    private final SimRegion source = world.regions().get(0);
    private final SimRegion follower = world.regions().get(1);
    private final Job rollout =
            SimJobs.app("r1", world.setting(), world.setting().regions());
    private final List<Answer> responses = new ArrayList<>();

    @BeforeEach
    void start() {
        world.regions().forEach(SimRegion::start);
        world.run(2_000, () -> false);
    }

    private void submitAsClient(SimRegion region, Job job) {
        region.request(new GatewayMessage.Submit(0, job, Command.ANY_INDEX, 0), true, responses::add);
    }

    private Answer response() {
        assertTrue(world.run(30_000, () -> !responses.isEmpty()));
        return responses.remove(0);
    }

    /** Until now the source has not known that it is authoritative, and has published nothing. */
    private void copy() {
        source.replicateFrom(source.name());
        assertTrue(world.run(30_000, () -> ReplicationStatus.COMPLETED.stored(follower.view(), "") != null));
    }

    @Test
    void acceptsNoJobOfAnotherRegionBeforeIt() {
        follower.replicateFrom(source.name());
        submitAsClient(source, rollout);
        assertEquals(
                "Permission denied in region " + follower.name() + ": the region awaits its first copy of the"
                        + " authoritative region, or the bootstrap of its ACLs",
                assertInstanceOf(Refused.class, response()).sentence());
        assertNull(follower.view().staged(SimJobs.APP));

        copy();
        submitAsClient(source, rollout);
        assertInstanceOf(Accepted.class, response());
    }

    @Test
    void aJobOfAnotherRegionWaitsBrieflyForIt() {
        follower.replicateFrom(source.name());
        world.run(2_000, () -> false); // The next pull is due in a second.
        submitAsClient(source, rollout);
        assertFalse(world.run(700, () -> !responses.isEmpty()));
        copy();
        assertInstanceOf(Accepted.class, response());
    }

    private static String accessorOf(int number) {
        return new UUID(0, number).toString();
    }

    private static Write token(int number, AclToken.Spec spec) {
        AclToken token = new AclToken(accessorOf(number), Secrets.hash("secret " + number), spec, 0, 0);
        return AclTables.TOKENS.put(token.accessorId(), token, Command.ANY_INDEX);
    }

    /** More tokens than one entry marks as copies. */
    @Test
    void aFormerAuthoritativeRegionDivergesAndThenDropsWhatItsSuccessorHasDeleted() {
        AclToken.Spec spec = AclToken.Spec.management("ci");
        write(source, List.of(token(0, spec)));
        write(
                source,
                IntStream.rangeClosed(1, 300)
                        .mapToObj(number -> token(number, spec.global()))
                        .toList());
        follower.replicateFrom(source.name());
        copy();

        source.goDown();
        follower.goDown();
        world.regions().forEach(region -> region.replicateFrom(follower.name()));
        follower.comeBack();
        world.run(2_000, () -> false);
        write(
                follower,
                IntStream.rangeClosed(2, 300)
                        .mapToObj(number -> AclTables.TOKENS.delete(accessorOf(number), Command.ANY_INDEX))
                        .toList());

        source.comeBack();
        Authority authority = new Authority(source.name(), follower.name());
        world.run(10_000, () -> false);
        assertEquals(Authority.State.DIVERGED, authority.stateIn(source.view()));
        assertEquals(301, AclTables.TOKENS.keys(source.view()).size());

        write(source, List.of(authority.resumption(source.view())));
        world.run(10_000, () -> false);
        assertEquals(Authority.State.FOLLOWING, authority.stateIn(source.view()));
        assertEquals(List.of(accessorOf(0), accessorOf(1)), AclTables.TOKENS.keys(source.view()));
    }

    @Test
    void theCheckOfARowThatIsNotReplicatedAllocatesNothing() {
        Authority authority = new Authority(follower.name(), source.name());
        StateView view = follower.view();
        Command command = new Command.WriteKeyValues(List.of(Write.put("other", Opaque.NONE, Command.ANY_INDEX)));
        assertTrue(authority.isFollowedIn(view));
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long leastBytes = Long.MAX_VALUE; // the least of several rounds, as the first ones load classes
        for (int round = 0; round < 5; round++) {
            long beforeBytes = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 100; i++) {
                assertNull(authority.check(command, view));
            }
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - beforeBytes);
        }
        assertTrue(leastBytes < 1_000, leastBytes + " bytes in 100 checks");
    }

    @Test
    void aGlobalTokenThatIsDeletedBeforeItDoesNotComeBack() {
        String accessorId = accessorOf(1);
        for (SimRegion region : world.regions()) {
            write(region, List.of(token(1, AclToken.Spec.management("ci").global())));
        }
        follower.replicateFrom(source.name());
        write(follower, new Authority(follower.name(), source.name()).tokenDeletion(follower.view(), accessorId, ""));

        copy();
        assertNull(AclTables.TOKENS.stored(follower.view(), accessorId));
        assertTrue(world.run(30_000, () -> AclTables.TOKENS.stored(source.view(), accessorId) == null));
    }

    private void write(SimRegion region, List<Write> writes) {
        region.request(new GatewayMessage.Propose(0, new Command.WriteKeyValues(writes)), false, responses::add);
        assertInstanceOf(Accepted.class, response());
    }

    @Test
    void acceptsNoJobFromTheCertificateOfAClientBeforeIt() {
        follower.replicateFrom(source.name());
        submitAsClient(follower, LocalJobs.job(0, 1));
        assertEquals(
                RefusalCode.REQUEST_FORBIDDEN,
                assertInstanceOf(Refused.class, response()).refusal().code());

        copy();
        submitAsClient(follower, LocalJobs.job(0, 1));
        assertInstanceOf(Accepted.class, response());
    }
}
