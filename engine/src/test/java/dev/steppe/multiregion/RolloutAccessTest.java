package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AbortIntent;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.AwaitedDecision;
import dev.steppe.region.FederationOutput;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each region checks a global token against its own tables, and the rollout then goes on without it. Regions {@code a}
 * to {@code c} have ACLs, and {@code open} has none.
 */
final class RolloutAccessTest {
    private static final List<String> GUARDED = List.of("a", "b", "c");
    private static final List<String> TWO = List.of("a", "b");
    private static final String ACCESSOR = "6b1f0c52-3d0e-4b7a-9f4e-2a5c8d7e1b90";
    private static final String HASH = Secrets.hash("secret");
    private static final AclToken.Spec GLOBAL =
            AclToken.Spec.client("ci", "jobs").global();
    private static final String UNKNOWN = "the token was deleted or has not been replicated yet";

    private final RolloutWorld world = new RolloutWorld(11, List.of("a", "b", "c", "open"));

    @BeforeEach
    void turnAclsOn() {
        for (String region : GUARDED) {
            world.enforceAcls(region);
            setPolicy(region, "write");
        }
        world.tokenHash = HASH;
    }

    private void write(String region, Write write) {
        world.apply(region, new Command.WriteKeyValues(List.of(write)));
    }

    private void setPolicy(String region, String level) {
        AclPolicy policy = AclPolicy.of("jobs", AclRule.of(Scope.NAMESPACE, "default", level));
        write(region, AclTables.POLICIES.put("jobs", policy, Command.ANY_INDEX));
    }

    private void putToken(List<String> regions, AclToken.Spec spec, long expirationTimeMs) {
        AclToken token = new AclToken(ACCESSOR, HASH, spec, 0, expirationTimeMs);
        regions.forEach(region -> write(region, AclTables.TOKENS.put(ACCESSOR, token, Command.ANY_INDEX)));
    }

    private void deleteToken(List<String> regions) {
        regions.forEach(region -> write(region, AclTables.TOKENS.delete(ACCESSOR, Command.ANY_INDEX)));
    }

    private long submit(String region, String release, List<String> regions) {
        return world.submit(region, WorldJobs.app(release, regions, 1, OnFailure.DEFAULT, true));
    }

    private Effect responseTo(long token) {
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return world.responses.get(token);
    }

    private String started(long token) {
        responseTo(token);
        return world.rolloutOf(token);
    }

    private void awaitSuccess(String rollout, List<String> regions) {
        world.runUntil(
                "successful",
                () -> world.statuses(rollout, regions).stream().allMatch(DeploymentStatus.SUCCESSFUL::equals));
    }

    private void assertDenied(String region, String reason, long token) {
        assertEquals(new Effect.Denied(token, region, reason), responseTo(token));
        world.settle();
        for (WorldRegion each : world.regions()) {
            assertNull(each.view().staged(WorldJobs.APP));
            assertEquals("", each.release());
        }
    }

    private boolean isStopped(String region) {
        return world.region(region).view().job(WorldJobs.APP).stopped();
    }

    private List<String> refusalsIn(String region) {
        return StopIntent.all(world.region(region).view()).stream()
                .map(row -> row.value().refusal())
                .toList();
    }

    /** A multi-region deployment needs a global token with rights in each of its regions. */
    @Test
    void oneRegionThatDeniesTheTokenKeepsTheJobFromAll() {
        putToken(TWO, GLOBAL, 0);
        assertDenied("c", UNKNOWN, submit("a", "v0", GUARDED));

        putToken(List.of("c"), AclToken.Spec.management("local"), 0);
        assertDenied("c", UNKNOWN, submit("a", "v0", GUARDED));

        setPolicy("b", "read");
        assertDenied("b", "the policies of the token do not allow it", submit("a", "v0", TWO));
    }

    @Test
    void deniesATokenThatHasExpired() {
        putToken(GUARDED, GLOBAL, world.nowMs());
        assertDenied("b", "the token has expired", submit("a", "v0", TWO));
    }

    @Test
    void theRightToRevertStagesOnlyAVersionThatTheRegionKeeps() {
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", TWO)), TWO);
        awaitSuccess(started(submit("a", "v1", TWO)), TWO);
        AclPolicy policy = AclPolicy.of("jobs", AclRule.of(Scope.NAMESPACE, "default", "read", Capability.REVERT_JOB));
        write("b", AclTables.POLICIES.put("jobs", policy, Command.ANY_INDEX));
        assertInstanceOf(Effect.Denied.class, responseTo(submit("a", "v2", TWO)));
        world.settle();
        awaitSuccess(started(submit("a", "v0", TWO)), TWO);
    }

    @Test
    void anOlderBuildIsSentNeitherTokensNorDenials() {
        RegionMessage.RequestId id = new RegionMessage.RequestId(1, 1);
        Command stop = new Command.StopJob(WorldJobs.APP);
        assertEquals(
                new RegionMessage.ViewRequest(id, WorldJobs.APP, ""),
                new RegionMessage.ViewRequest(id, WorldJobs.APP, "", HASH).readableAt(1));
        assertEquals(
                new RegionMessage.CommandRequest(id, stop),
                new RegionMessage.CommandRequest(id, stop, HASH).readableAt(1));
        assertInstanceOf(RegionMessage.CommandResponse.class, new RegionMessage.Denied(id, "no").readableAt(1));
    }

    @Test
    void waitsForATokenThatIsOnItsWay() {
        putToken(List.of("a"), GLOBAL, 0);
        long token = submit("a", "v0", TWO);
        world.runUntil("staged", () -> world.region("a").view().staged(WorldJobs.APP) != null);
        world.runFor(500);
        assertFalse(world.responses.containsKey(token));
        putToken(List.of("b"), GLOBAL, 0);
        awaitSuccess(started(token), TWO);
    }

    @Test
    void goesOnAndDropsARegionAfterItsTokenWasDeleted() {
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", GUARDED)), GUARDED);
        world.region("a").worker.isOnHold = true;
        String rollout = started(submit("c", "v1", TWO));
        deleteToken(GUARDED);
        world.loseLeader(world.region("b"));
        world.region("a").worker.isOnHold = false;
        awaitSuccess(rollout, TWO);
        world.runUntil("dropped", () -> isStopped("c"));
    }

    @Test
    void anOperatorSteersOnlyTheRegionsThatAcceptTheToken() {
        putToken(GUARDED, GLOBAL, 0);
        world.region("a").worker.isOnHold = true;
        String rollout = started(submit("a", "v0", GUARDED));
        deleteToken(List.of("c"));
        Effect response = responseTo(world.command("a", "hold", Collections.emptySortedMap()));
        assertEquals(
                "region c refused: Permission denied: " + UNKNOWN,
                assertInstanceOf(Effect.Reported.class, response).refusal());
        assertTrue(world.part("b", rollout).isHeld());
        assertFalse(world.part("c", rollout).isHeld());
    }

    @Test
    void aRegionWithoutAclsTakesPartButGivesNoOrders() {
        List<String> mixed = List.of("open", "a");
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", mixed)), mixed);

        world.tokenHash = "";
        assertInstanceOf(Effect.Denied.class, responseTo(submit("open", "v1", mixed)));
        awaitSuccess(started(submit("open", "v2", List.of("open"))), List.of("open"));
        world.stopEverywhere("open", true, 0);
        world.runFor(60_000);
        assertEquals("v0", world.region("a").release());
        assertFalse(isStopped("a"));
        assertEquals(
                List.of(
                        "Permission denied: the request has no global token; send it with one to a region that has ACLs"),
                refusalsIn("open"));
    }

    @Test
    void theGrantIsForTheRegionsAndTheCoordinatorOfOneRollout() {
        putToken(GUARDED, GLOBAL, 0);
        world.region("a").worker.isOnHold = true;
        String rollout = started(submit("c", "v0", TWO));
        assertFalse(isDenied("a", move(RolloutVerb.RUN, rollout, StatusReason.NONE, "a")));
        assertFalse(isDenied("c", move(RolloutVerb.RUN, rollout, StatusReason.NONE, "c")));
        assertTrue(isDenied("open", move(RolloutVerb.RUN, rollout, StatusReason.NONE, "open")));
        assertTrue(isDenied("a", move(RolloutVerb.RUN, "another", StatusReason.NONE, "a")));
        assertTrue(isDenied("a", move(RolloutVerb.FAIL, rollout, StatusReason.OPERATOR, "a")));
        assertTrue(isDenied("a", move(RolloutVerb.DROP, rollout, StatusReason.NONE, "a")));
        RegionMessage.RequestId id = new RegionMessage.RequestId(99, 1);
        assertTrue(isDenied("open", new RegionMessage.ViewRequest(id, WorldJobs.APP, "")));
        assertTrue(isDenied("open", new RegionMessage.ViewRequest(id, WorldJobs.APP, "newest-started")));
    }

    private static RegionMessage move(RolloutVerb verb, String rollout, StatusReason reason, String from) {
        return new RegionMessage.CommandRequest(
                new RegionMessage.RequestId(99, 1),
                new Command.MoveRollout(verb, rollout, WorldJobs.APP, 0, reason, from));
    }

    private boolean isDenied(String from, RegionMessage request) {
        FederationOutput output = new FederationOutput();
        world.region("b").leader.federation.received(from, 1, request, 0, output);
        List<Effect> effects = new ArrayList<>();
        output.drain(effects::add);
        return effects.get(0) instanceof Effect.Send send && send.message() instanceof RegionMessage.Denied;
    }

    @Test
    void aStopOutlivesItsToken() {
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", TWO)), TWO);
        world.cutOff.add("b");
        world.stopEverywhere("a", false, 0);
        deleteToken(GUARDED);
        world.runFor(10_000);
        world.cutOff.clear();
        world.runUntil("confirmed", () -> refusalsIn("a").isEmpty());
        assertTrue(isStopped("b"));
    }

    @Test
    void aDroppedRegionReadsTheRolloutThatDropsItAndSoKeepsItsVersion() {
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", TWO)), TWO);
        String superseded = awaitingApproval("v1", TWO);

        awaitingApproval("v2", List.of("b"));
        world.runFor(60_000);

        assertEquals(DeploymentStatus.RUNNING, world.part("a", superseded).status());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeniedAbortIsRepeatedWhileTheSenderHasItsToken(boolean isDeleted) {
        putToken(GUARDED, GLOBAL, 0);
        String rollout = awaitingApproval("v0", TWO);
        world.cutOff.add("a");
        responseTo(world.command("b", "abort", Collections.emptySortedMap()));
        deleteToken(isDeleted ? TWO : List.of("a"));
        world.cutOff.clear();
        world.runFor(60_000);

        putToken(TWO, GLOBAL, 0);
        world.runFor(60_000);

        assertEquals(
                isDeleted ? DeploymentStatus.RUNNING : DeploymentStatus.FAILED,
                world.part("a", rollout).status());
        assertEquals(List.of(), AbortIntent.TABLE.keys(world.region("b").view()));
    }

    private String awaitingApproval(String release, List<String> regions) {
        RolloutStrategy approved = new RolloutStrategy(
                1, OnFailure.DEFAULT, Waiting.DEFAULT, Waiting.DEFAULT, 0, Approval.FIRST, Commit.FAST);
        Job job = WorldJobs.with(approved, WorldJobs.app(release, regions, 1, OnFailure.DEFAULT, true));
        String rollout = started(world.submit("b", job));
        world.runUntil("complete", () -> world.part(regions.getFirst(), rollout).isBaking());
        return rollout;
    }

    @Test
    void aDeferredRegionCatchesUpOnceItHasTheToken() {
        String rollout = succeededWithoutB();
        deleteToken(List.of("b"));
        world.cutOff.clear();
        world.runFor(60_000);
        assertEquals("v0", world.region("b").release());
        String decision = AwaitedDecision.of(world.region("a").view(), WorldJobs.APP);
        assertTrue(decision.contains("another version serves in b"), decision);

        putToken(List.of("b"), GLOBAL, 0);
        world.runFor(60_000);
        assertEquals("", AwaitedDecision.of(world.region("a").view(), WorldJobs.APP));
        assertEquals(DeploymentStatus.SUCCESSFUL, world.part("b", rollout).status());
    }

    @Test
    void aDeferredRegionDoesNotCatchUpByATokenWhoseDeletionItHasMissed() {
        succeededWithoutB();
        deleteToken(List.of("a"));
        world.cutOff.clear();
        world.runFor(60_000);
        assertEquals("v0", world.region("b").release());
    }

    private String succeededWithoutB() {
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", TWO)), TWO);
        world.cutOff.add("b");
        RolloutOptions options =
                RolloutOptions.builder().deferredRegions(List.of("b")).build();
        String rollout = started(world.submit("a", WorldJobs.app("v1", TWO, 1, OnFailure.DEFAULT, true), options));
        awaitSuccess(rollout, List.of("a"));
        return rollout;
    }

    @Test
    void aTokenThatWasRevokedInARegionStopsNothingThere() {
        putToken(GUARDED, GLOBAL, 0);
        awaitSuccess(started(submit("a", "v0", TWO)), TWO);
        deleteToken(List.of("b"));
        world.stopEverywhere("a", false, 0);
        world.runUntil("denied", () -> refusalsIn("a").equals(List.of("Permission denied: " + UNKNOWN)));
        deleteToken(List.of("a", "c"));
        world.runFor(60_000);
        assertFalse(isStopped("b"));
    }
}
