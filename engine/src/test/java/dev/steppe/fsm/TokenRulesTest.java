package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.volume;
import static dev.steppe.fsm.FsmSamples.writes;
import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which capabilities a token needs for a command. */
final class TokenRulesTest {
    private static final Job WEB = job("web", 1, 100);
    private static final AclRule REGISTER = inDefault(Capability.REGISTER_JOB);
    private static final AclRule REVERT = inDefault(Capability.REVERT_JOB);
    private static final AclRule OPERATOR = AclRule.of(Scope.OPERATOR, "write");
    private static final AclRule QUOTA = AclRule.of(Scope.QUOTA, "write");
    private static final AclRule READ_DATA = AclRule.of(Scope.HOST_VOLUME, "data", "read");
    private static final AclRule WRITE_DATA = AclRule.of(Scope.HOST_VOLUME, "data", "write");

    private final FsmWorld world = new FsmWorld();

    @Test
    void aHostVolumeNeedsTheRightToMountItInItsMode() {
        Job reader = mounting(VolumeAsk.Kind.HOST, true);
        Job writer = mounting(VolumeAsk.Kind.HOST, false);

        assertFalse(TokenRules.maySubmit(local(REGISTER), reader));
        assertTrue(TokenRules.maySubmit(local(REGISTER, READ_DATA), reader));
        assertFalse(TokenRules.maySubmit(local(REGISTER, READ_DATA), writer));
        assertTrue(TokenRules.maySubmit(local(REGISTER, WRITE_DATA), writer));
        assertFalse(TokenRules.maySubmit(local(WRITE_DATA), writer));
    }

    @Test
    void aCsiVolumeNeedsTheRightsToMountAndToReadPlugins() {
        Job job = mounting(VolumeAsk.Kind.CSI, true);
        AclRule mount = inDefault(Capability.CSI_MOUNT_VOLUME);
        AclRule plugins = AclRule.of(Scope.PLUGIN, "read");

        assertTrue(TokenRules.maySubmit(local(REGISTER, mount, plugins), job));
        assertFalse(TokenRules.maySubmit(local(REGISTER, mount), job));
        assertFalse(TokenRules.maySubmit(local(REGISTER, plugins, WRITE_DATA), job));
    }

    @Test
    void aJobOfSeveralRegionsNeedsAGlobalToken() {
        Job job = FsmWorld.overRegions(WEB);

        assertTrue(TokenRules.mayRollOut(global(REGISTER), job, world.view()));
        assertTrue(TokenRules.mayRollOut(Rights.DISABLED, job, world.view()));
        assertFalse(TokenRules.mayRollOut(local(REGISTER), job, world.view()));
    }

    @Test
    void theRightToRevertRollsOutOnlyKeptVersions() {
        Job kept = FsmWorld.overRegions(WEB);
        Multiregion regions = kept.multiregion();
        Job copy = Interpolation.restorableCopyFor(kept, regions.regions().get(0), List.of());
        world.state().putJob(StateSamples.version(WEB, 0, 1));
        assertFalse(TokenRules.mayRollOut(global(REVERT), kept, world.view()));
        world.state().putJob(StateSamples.version(copy, 1, 2));
        world.apply(new Command.DeclareNamespaces());
        StateView view = world.view();
        Job faster = kept.withMultiregion(new Multiregion(2, OnFailure.FAIL_ALL, regions.regions()));

        assertTrue(TokenRules.mayRollOut(global(REVERT), kept, view));
        assertTrue(TokenRules.mayRollOut(global(REVERT), faster, view));
        assertFalse(TokenRules.mayRollOut(global(REVERT), kept.withPriority(60), view));
        assertFalse(TokenRules.mayRollOut(global(REVERT), WEB, view));
        assertFalse(TokenRules.mayRollOut(local(REVERT), kept, view));
        assertFalse(TokenRules.mayRollOut(global(), kept, view));
    }

    @Test
    void aRevertNeedsTheVolumesOfItsVersion() {
        world.submit(mounting(VolumeAsk.Kind.HOST, true));
        world.submit(WEB);

        needs(new Command.RevertJob(WEB.key(), 0, Command.ANY_INDEX, 0), REVERT, READ_DATA);
        needs(new Command.RevertJob(WEB.key(), 1, Command.ANY_INDEX, 0), REVERT);
        needs(new Command.RevertJob(WEB.key(), 9, Command.ANY_INDEX, 0), REVERT);
    }

    @Test
    void eachCommandOfAJobNeedsItsCapability() {
        JobKey key = WEB.key();
        Command scale = new Command.ScaleGroup(key, "g", 2, Command.ANY_INDEX, 0);

        needs(scale, inDefault(Capability.SCALE_JOB));
        needs(scale, inDefault(Capability.SUBMIT_JOB));
        needs(new Command.StopJob(key), inDefault(Capability.DEREGISTER_JOB));
        needs(new Command.PurgeJob(key, 0), inDefault(Capability.PURGE_JOB));
        needs(new Command.EvaluateJob(key, false), inDefault(Capability.EVALUATE_JOB));
        needs(new Command.ResumePipeline(key, 0), inDefault(Capability.REGISTER_JOB));
        needs(new Command.HoldJob(key, true), inDefault(Capability.SUBMIT_JOB));
        needs(new Command.Dispatch(key, new TreeMap<>(), Opaque.NONE, 0), inDefault(Capability.DISPATCH_JOB));
        assertEquals(Capability.PURGE_JOB, TokenRules.capabilityOf(new Command.DeregisterJob(key, true, 0, false)));
        assertEquals(
                Capability.DEREGISTER_JOB, TokenRules.capabilityOf(new Command.DeregisterJob(key, false, 0, false)));
    }

    @Test
    void aDeploymentIsChangedWithTheRightsOfItsNamespace() {
        world.nodes(StateSamples.node("n1", 1_000));
        long id = world.runAll(WEB, "n1");

        needs(new Command.PromoteDeployment(id, List.of()), inDefault(Capability.PROMOTE_DEPLOYMENT));
        needs(new Command.PauseDeployment(id, true), inDefault(Capability.PAUSE_DEPLOYMENT));
        assertFalse(isGranted(new Command.PauseDeployment(id + 1, true), inDefault(Capability.PAUSE_DEPLOYMENT)));
    }

    @Test
    void aVolumeIsChangedWithTheRightsOfItsOldAndItsNewKind() {
        AclRule csi = inDefault(Capability.CSI_WRITE_VOLUME);
        AclRule host = inDefault(Capability.HOST_VOLUME_REGISTER);
        AclRule delete = inDefault(Capability.HOST_VOLUME_DELETE);
        Command putCsi = new Command.PutVolume(volume("default", Volume.Kind.CSI));
        Command putHost = new Command.PutVolume(volume("default", Volume.Kind.HOST));
        Command drop = new Command.DropVolume("default", "data");
        needs(putCsi, csi);
        needs(putHost, host);
        assertFalse(isGranted(drop, csi, delete));

        world.apply(putHost);

        needs(putCsi, csi, host);
        needs(drop, delete);
    }

    @Test
    void eachKeyNeedsTheCapabilityOfItsTable() {
        AclRule writePool = AclRule.of(Scope.NODE_POOL, "gpu", "", Capability.NODE_POOL_WRITE);
        AclRule deletePool = AclRule.of(Scope.NODE_POOL, "gpu", "", Capability.NODE_POOL_DELETE);
        String pool = QueueSettings.OF_POOLS.storedKey("gpu");
        Write limit = put(RegionLimits.TABLE.storedKey("solver"));
        Write quota = put(Quota.TABLE.storedKey("team"));

        needs(writes(put(pool)), writePool);
        needs(writes(Write.delete(pool, 0)), deletePool);
        assertFalse(isGranted(writes(put(pool)), deletePool));
        needs(writes(put(QueueSettings.OF_REGION.storedKey(""))), OPERATOR);
        needs(writes(put(QueueSettings.POLICY.storedKey(""))), OPERATOR);
        needs(writes(limit, quota), OPERATOR, QUOTA);
        needs(KnownAmounts.declare("vram"), OPERATOR);
        needs(new Command.WithKeyValues(new Command.DropNodePool("gpu"), writes(quota)), deletePool, QUOTA);
        assertFalse(isGranted(writes(put("other")), OPERATOR, QUOTA, writePool));
        assertFalse(isGranted(writes(), OPERATOR));
    }

    @Test
    void aCommandWithoutAGrantIsForNoClientToken() {
        needs(new Command.PurgeNode("n1"), AclRule.of(Scope.NODE, "write"));
        assertFalse(isGranted(new Command.RaiseLevel(1), OPERATOR));
    }

    /** The rules together grant the command, and each of them is necessary. */
    private void needs(Command command, AclRule... rules) {
        assertTrue(isGranted(command, rules), command::toString);
        for (AclRule missing : rules) {
            AclRule[] rest =
                    Stream.of(rules).filter(rule -> !rule.equals(missing)).toArray(AclRule[]::new);
            assertFalse(isGranted(command, rest), () -> command + " without " + missing);
        }
    }

    private boolean isGranted(Command command, AclRule... rules) {
        return CommandTable.of(command).isGranted(command, local(rules), world.view());
    }

    private static Write put(String key) {
        return Write.put(key, Opaque.NONE, 0);
    }

    private static Job mounting(VolumeAsk.Kind kind, boolean isReadOnly) {
        return FsmSamples.mounting(WEB, new VolumeAsk("v", kind, "data", isReadOnly, "", "", false, false));
    }

    private static AclRule inDefault(Capability capability) {
        return AclRule.of(Scope.NAMESPACE, "default", "", capability);
    }

    private static Rights local(AclRule... rules) {
        return rights(AclToken.Spec.client("t", "p"), rules);
    }

    private static Rights global(AclRule... rules) {
        return rights(AclToken.Spec.client("t", "p").global(), rules);
    }

    private static Rights rights(AclToken.Spec spec, AclRule... rules) {
        return Rights.of(new AclToken("accessor", "hash", spec, 0, 0), List.of(AclPolicy.of("p", rules)));
    }
}
