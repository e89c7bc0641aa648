package dev.steppe.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.codec.AnyRecords;
import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.JobCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command.CommitPlans;
import dev.steppe.command.Command.ConcludeEvaluations;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Command.CreateEvaluations;
import dev.steppe.command.Command.CreateEvaluations.Asked;
import dev.steppe.command.Command.FailDeployment;
import dev.steppe.command.Command.MoveRollout;
import dev.steppe.command.Command.RefreshStall;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.command.Command.SetNodeStatus;
import dev.steppe.command.Command.StageJob;
import dev.steppe.command.Command.StopJob;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.volume.Volume;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The bytes of one command of each kind, in {@code command/<kind>.hex}, 32 bytes a line. */
final class CommandGoldenTest {
    private static final JobKey SHOP = new JobKey("default", "shop");

    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void hasOneOfEveryKind() {
        assertEquals(
                CommandTypes.all(),
                Stream.concat(
                                Stream.concat(commands().stream(), JobFormsTest.commands())
                                        .map(Object::getClass),
                                ReportFormsTest.TYPES.stream())
                        .collect(Collectors.toSet()));
    }

    @Test
    void writesTheGoldenBytes() throws IOException {
        for (Command command : commands()) {
            byte[] bytes = new byte[codec.encode(command, 4, buffer, 0)];
            buffer.getBytes(0, bytes);
            assertEquals(golden(command), lines(bytes), command.getClass().getSimpleName());
        }
    }

    @Test
    void readsTheGoldenBytes() throws IOException, MalformedBytes {
        for (Command command : commands()) {
            byte[] bytes = HexFormat.of().parseHex(golden(command).replace("\n", ""));
            assertEquals(command, codec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    @Test
    void keepsTheBytesOfAnUpdateThatNamesItsNodeSpec() throws MalformedBytes {
        List<Plan.InPlace> updates = List.of(new Plan.InPlace(AllocationId.of(3, 2, 3), true, 21));
        Plan.Basis basis = new Plan.Basis(1, 2, 3, 0, 0);
        Plan plan = new Plan(7, SHOP, basis, false, List.of(), List.of(), updates, Plan.DeploymentChange.NONE);
        Command command = new Command.CommitPlans(3, List.of(new Command.CommitPlans.Numbered(4, plan)));
        int length = codec.encode(command, buffer, 0);
        // One plan, no other details, one node spec, 21.
        assertEquals("0200022a", HexFormat.of().formatHex(buffer.byteArray(), length - 4, length));
        assertEquals(command, codec.decode(buffer, 0, length));
    }

    @Test
    void keepsTheHashOfASpec() {
        assertEquals(5_435_941_023_500_119_192L, new JobCodec().specHash(job()));
    }

    /** A spec that differs in any component becomes a new version. */
    @Test
    void countsEveryMemberInTheHashOfASpec() {
        AnyRecords any = new AnyRecords(new Random(3));
        JobCodec jobs = new JobCodec();
        for (int round = 0; round < 40; round++) {
            Job job = any.next(Job.class);
            long hash = jobs.specHash(job);
            any.changes(job).forEach(change -> assertNotEquals(hash, jobs.specHash(change.value()), change.member()));
        }
    }

    /** The size of a placement on a node that the entry has not named yet. */
    @Test
    void writesAPlainPlacementInSixtyBytes() {
        int single = codec.encode(plain(1), buffer, 0);
        int hundred = codec.encode(plain(100), buffer, 0);
        assertEquals(59, (hundred - single) / 99);
    }

    private static CommitPlans plain(int placeCount) {
        List<Plan.Place> places = Stream.iterate(0, i -> i + 1)
                .limit(placeCount)
                .map(i -> new Plan.Place(
                        "web", i, "a3f0c1de-7d9b-4c2f-9d83-2f1b8e6a1" + (100 + i), 900, 3, true, null, 731_402))
                .toList();
        Plan plan = new Plan(
                77,
                SHOP,
                new Plan.Basis(5, 3, 6, 7, 8),
                false,
                places,
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
        return new CommitPlans(2, List.of(new CommitPlans.Numbered(1, plan)));
    }

    static String lines(byte[] bytes) {
        StringBuilder lines = new StringBuilder();
        for (int at = 0; at < bytes.length; at += 32) {
            lines.append(HexFormat.of().formatHex(bytes, at, Math.min(at + 32, bytes.length)))
                    .append('\n');
        }
        return lines.toString();
    }

    private static String golden(Command command) throws IOException {
        return golden(command.getClass().getSimpleName());
    }

    static String golden(String form) throws IOException {
        String name = "/command/" + form + ".hex";
        try (InputStream file = CommandGoldenTest.class.getResourceAsStream(name)) {
            assertNotNull(file, name);
            return new String(file.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private static List<Command> commands() {
        return Stream.of(frequentCommands(), rareCommands(), workCommands())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Command> workCommands() {
        AllocationId id = AllocationId.of(4, 12, 1);
        Held amounts = new Held(
                held().ports(), List.of(), List.of(), 0, NamedAmounts.of("mbit", 150), NamedAmounts.of("licences", 2));
        return List.of(
                new Command.OpenSession("node-1", "first", 7, List.of(id)),
                new Command.HoldJob(SHOP, true),
                new Command.ResumePipeline(SHOP, 7),
                new Command.ForgetOutcomes(List.of(SHOP), 12),
                new Command.StopJobs(List.of(SHOP)),
                new Command.TimeOutAllocations(List.of(id)),
                new Command.SettleDependencies(List.of(SHOP)),
                new Command.AdoptJobs(
                        List.of(new Command.AdoptJobs.Adopted(
                                job(), List.of(new Command.AdoptJobs.Running("web", 2, "node-1", amounts)))),
                        61_000),
                new Command.AdoptWork(
                        List.of(new Command.AdoptWork.Work(
                                job(),
                                List.of(new Command.AdoptJobs.Running("web", 2, "node-1", amounts)),
                                List.of(new Command.AdoptWork.Succeeded("web", 1, "node-0")))),
                        61_000),
                new Command.ChangeMoves(
                        Command.ChangeMoves.Step.BEGIN, List.of(new Command.ChangeMoves.Change(id, "node-2"))),
                new Command.QueueMoves(List.of(new Command.ChangeMoves.Change(id, "node-2")), List.of(id), SHOP));
    }

    private static List<Command> frequentCommands() {
        return List.of(
                new RegisterNodes(List.of(node())),
                new SetNodeStatus(List.of("node-1", "node-2"), NodeStatus.DOWN),
                new StopJob(SHOP),
                new CreateEvaluations(List.of(new Asked(SHOP, Evaluation.Trigger.FAILED_FOLLOW_UP, 61_000, 9))),
                new CommitPlans(4, List.of(new CommitPlans.Numbered(12, plan()))),
                new ConcludeEvaluations(
                        4,
                        List.of(
                                new Conclusion(
                                        77,
                                        Evaluation.Status.COMPLETE,
                                        1_000,
                                        List.of(failure()),
                                        new Waiting(blockage(), "node-1", Evaluation.Trigger.QUEUED_ALLOCS)),
                                new Conclusion(78, Evaluation.Status.COMPLETE, 1_000, List.of()))),
                new FailDeployment(9, StatusReason.UNHEALTHY, "allocation 1 of web"),
                new RefreshStall("rollout-1", SHOP),
                new StageJob(job(), 3, 41, membership(), 1_764_000_000_000L),
                new MoveRollout(RolloutVerb.CANCEL, "rollout-1", SHOP, 3, StatusReason.SUPERSEDED, "tokyo"));
    }

    private static List<Command> rareCommands() {
        return List.of(
                new Command.SetEligibility(List.of("node-1"), NodeRow.Eligibility.DRAINING),
                new Command.DrainNodes(
                        List.of("node-1"),
                        new DrainSpec(3_600_000, true, new TreeMap<>(Map.of("who", "søren", "why", "new disks")))),
                new Command.FinishDrain(List.of("node-1", "node-2")),
                new Command.PurgeJob(SHOP, 80),
                new Command.ScaleGroup(SHOP, "web", 12, 41, 1_764_000_000_000L),
                new Command.RevertJob(SHOP, 2, Command.ANY_INDEX, 1_764_000_000_000L),
                new Command.TagVersion(SHOP, 2, "golden"),
                new Command.MarkVersion(SHOP, 2, true),
                new Command.EvaluateJob(SHOP, true),
                new Command.LaunchPeriodic(SHOP, 61_000),
                new Command.RecordScalingEvent(SHOP, "web", Opaque.of("{}")),
                new Command.ChangeVariable(
                        "variable/default/a",
                        Command.ChangeVariable.Operation.ACQUIRE_AND_PUT,
                        Opaque.of("value"),
                        41,
                        "holder",
                        Opaque.of("{}")),
                new Command.WithKeyValues(
                        new Command.DropNodePool("gpu"),
                        new Command.WriteKeyValues(List.of(Write.delete("node-pool/gpu", 41)))),
                new Command.DeclareNamespaces(),
                new Command.MarkAllocations(
                        List.of(AllocationId.of(4, 12, 1)),
                        new History.Transition(true, false, false, true),
                        Evaluation.Trigger.NODE_DRAIN),
                new Command.PromoteDeployment(9, List.of("web")),
                new Command.PauseDeployment(9, true),
                new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT),
                new Command.RaiseLevel(1),
                new Command.StageSnapshot(-7, 2, Opaque.of("rows")),
                new Command.RestoreSnapshot(-7, 3, 5_000_000_000L),
                new Command.BeginEpoch(1_798_000_000_000L, -7),
                new Command.DeregisterJob(SHOP, true, 70, true),
                new Command.StopGlobally(new Command.DeregisterJob(SHOP, true, 70, true), 3, 9, "tokyo"),
                new Command.CancelDrain(
                        new Command.SetEligibility(List.of("node-1"), NodeRow.Eligibility.ELIGIBLE),
                        new TreeMap<>(Map.of("message", "done"))),
                new Command.PutNodePool(new NodePool("gpu", "", SchedulerConfig.Algorithm.SPREAD, true)),
                new Command.PutVolume(new Volume(
                        "default",
                        "data",
                        Volume.Kind.HOST,
                        "data",
                        "node-1",
                        true,
                        true,
                        false,
                        List.of(new Volume.Mode("single-node-writer", "file-system")),
                        List.of(new TreeMap<>(Map.of("zone", "a"))),
                        List.of(new Volume.Claim(AllocationId.of(4, 12, 1), SHOP, "web", true)))),
                new Command.DropVolume("default", "data"),
                new Command.PurgeNode("gpu"),
                new Command.DropNodePool("gpu"),
                new Command.WriteKeyValues(List.of(
                        Write.put("namespace/søren", Opaque.of("{}"), 0),
                        Write.delete("namespace/web", 41),
                        Write.check("namespace/api", Command.ANY_INDEX))),
                new Command.Collect(
                        new Cutoffs(900, 800, 850, 901, 700),
                        List.of(SHOP),
                        List.of(AllocationId.of(4, 12, 1), AllocationId.of(4, 13, 0)),
                        List.of(Evaluation.idAt(90, 1)),
                        List.of(Evaluation.idAt(91, 0)),
                        List.of("node-1")));
    }

    private static RolloutMembership membership() {
        return new RolloutMembership(
                "rollout-1", "amsterdam", List.of("tokyo", "amsterdam"), 1, OnFailure.FAIL_LOCAL, -7, 600_000, 0);
    }

    private static Node node() {
        return new Node(
                "node-1",
                "rack-1",
                "tokyo-1",
                "big",
                new TreeMap<>(Map.of("kernel.name", "linux", "arch", "arm64")),
                new TreeMap<>(Map.of("owner", "søren")),
                new Resources(4_000, 8_192, 100_000),
                "gpu",
                equipment());
    }

    private static Equipment equipment() {
        Equipment plain = Equipment.PLAIN;
        return new Equipment(
                new TreeMap<>(Map.of("docker", true)),
                new Equipment.Cores(List.of(0, 1), 2_000),
                List.of(new DeviceGroup(
                        "nvidia",
                        "gpu",
                        "1080ti",
                        List.of(new DeviceGroup.Instance("g-1", true)),
                        new TreeMap<>(Map.of("memory", "11 GiB")))),
                plain.networks(),
                new Equipment.Ports(20_000, 21_000, List.of(new Equipment.PortRange(22, 22))),
                new TreeMap<>(Map.of("data", new Equipment.HostVolume(true, ""))),
                new TreeMap<>(Map.of("ebs", new Equipment.Plugin(true, 16, new TreeMap<>(Map.of("zone", "a"))))),
                110);
    }

    private static GroupFailure failure() {
        return new GroupFailure(
                "web",
                3,
                20,
                12,
                8,
                new TreeMap<>(Map.of("${node.class} = big", 12)),
                new TreeMap<>(Map.of("cpu", 8)),
                new GroupFailure.Detail(
                        20, new TreeMap<>(Map.of("tokyo-1", 20)), new TreeMap<>(), new TreeMap<>(Map.of("big", 8))));
    }

    private static Blockage blockage() {
        return new Blockage(
                new TreeMap<>(Map.of("v1:0011223344556677", true)), false, List.of("csi-volume:default:data"));
    }

    private static Plan plan() {
        return new Plan(
                77,
                SHOP,
                new Plan.Basis(5, 3, 6, 7, 8),
                true,
                List.of(
                        new Plan.Place("web", 0, "node-1", 900, 3, true, null, 731_402),
                        new Plan.Place("web", 1, "node-2", 901, 3, true, AllocationId.of(3, 2, 1), 500_000),
                        new Plan.Place("lb", 0, "node-1", 900, 2, false, AllocationId.of(3, 2, 2), 1_000_000),
                        new Plan.Place("web", 2, "node-1", 900, 3, true, null, -250_000, held(), true, false)),
                List.of(new Plan.Stop(AllocationId.of(3, 2, 1), true, Plan.StopReason.LOST, 1)),
                List.of(new Plan.InPlace(AllocationId.of(3, 2, 3), true)),
                new Plan.DeploymentChange(List.of(new Plan.GroupGoal("web", 10, 1)), 6, true),
                List.of(new Plan.Mark(AllocationId.of(3, 2, 4), Plan.MarkKind.DISCONNECTED, 1)),
                List.of(new Plan.Eviction(AllocationId.of(3, 1, 0), 3)),
                List.of(new Plan.FollowUp(Evaluation.Trigger.MAX_DISCONNECT_TIMEOUT, 61_000)));
    }

    private static Held held() {
        return new Held(
                List.of(new Held.Port("http", 20_000, 80, "10.0.0.1", false)),
                List.of(1),
                List.of(new Held.Device("server", "nvidia/gpu/1080ti", List.of("g-1"), 500)),
                512);
    }

    private static Preferences preferences() {
        Constraint ssd = new Constraint("${meta.disk}", Constraint.Operator.EQUAL, "ssd");
        return new Preferences(
                List.of(new Affinity(ssd, 50)),
                List.of(new Spread("${node.datacenter}", 100, List.of(new Spread.Share("tokyo-1", 60)))));
    }

    private static GroupNeeds needs() {
        return new GroupNeeds(
                new NetworkAsk("bridge", List.of(new NetworkAsk.Port("http", 0, 80, "", false))),
                List.of(new VolumeAsk("data", VolumeAsk.Kind.CSI, "data", false, "", "", true, false)),
                true,
                false);
    }

    static Job job() {
        Task task = Task.of("server", "docker", 500, 256)
                .withConstraints(List.of(new Constraint("${attr.arch}", Constraint.Operator.NOT_EQUAL, "arm64")))
                .withEnv(new TreeMap<>(Map.of("PORT", "80", "MODE", "façade")))
                .withMeta(new TreeMap<>(Map.of("tier", "1")))
                .withOpaque(Opaque.of("{\"Config\":{\"image\":\"shop:7\"}}"));
        TaskGroup web = TaskGroup.of("web", 0, task)
                .withUpdate(new Update(2, 10_000, 60_000, 0, true))
                .withMeta(new TreeMap<>(Map.of("team", "front")))
                .withOpaque(Opaque.of("{\"RestartPolicy\":{}}"))
                .with(preferences(), GroupPolicies.OF_SERVICE.withReschedule(Reschedule.OF_BATCH), needs());
        return Job.of("Shop", web)
                .withKey(SHOP)
                .withPriority(70)
                .withAllAtOnce(true)
                .withDatacenters(List.of("eu-*", "tokyo-1"))
                .withConstraints(List.of(new Constraint("${node.class}", Constraint.Operator.EQUAL, "big")))
                .withMeta(new TreeMap<>(Map.of("owner", "sales")))
                .withMultiregion(new Multiregion(
                        1,
                        OnFailure.FAIL_ALL,
                        List.of(
                                new RegionSpec("tokyo", 10, List.of("tokyo-1"), new TreeMap<>(Map.of("zone", "a"))),
                                new RegionSpec("amsterdam", 5, List.of(), new TreeMap<>()))))
                .withOpaque(Opaque.of("{\"UI\":null}"));
    }
}
