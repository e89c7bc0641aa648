package dev.steppe.agent.event;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.Registration;
import dev.steppe.client.TaskEvent;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.server.EntryViewListener;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Plays the lives of jobs and nodes in a region without threads, and keeps the view of each entry. */
final class MixedHistory implements EntryViewListener, AutoCloseable {
    static final String REGION = "east";
    private static final int NODE_COUNT = 4;
    private static final int JOB_COUNT = 8;

    final List<StateView> views = new ArrayList<>();
    private final SteppedRegion region;

    MixedHistory() throws OperatingFault {
        region = SteppedRegion.builder().views(this).open();
        write(new Command.RegisterNodes(
                IntStream.range(0, NODE_COUNT).mapToObj(MixedHistory::node).toList()));
    }

    @Override
    public boolean needsEveryEntry() {
        return true;
    }

    @Override
    public void onView(StateView view) {
        views.add(view);
    }

    private static Node node(int number) {
        return Node.of("node-" + number, "dc1", new Resources(4_000, 100_000, 100_000));
    }

    /** By their number: services with ports, with canaries and with a scaling policy, a system job, and batch jobs. */
    private static Job job(int number, int revision) {
        String type = number < 3 ? "service" : number == 3 ? "system" : "batch";
        String group = switch (number) {
            case 0 -> "\"Networks\": [{\"DynamicPorts\": [{\"Label\": \"http\"}, {\"Label\": \"db\", \"To\": 80}]}],";
            case 1 -> "\"Update\": {\"MaxParallel\": 1, \"Canary\": 1, \"AutoPromote\": true, \"AutoRevert\": true},";
            case 2 -> "\"Scaling\": {\"Min\": 1, \"Max\": 9},";
            default -> "";
        };
        String document = """
                {"ID": "job-%d", "Type": "%s", "Priority": %d, "TaskGroups": [{"Name": "g", "Count": %d, %s
                 "Tasks": [{"Name": "t", "Driver": "exec", "Env": {"R": "%d"}, "Resources": {"CPU": %d}}]}]}""".formatted(
                number, type, number == 3 ? 90 : 50, number == 3 ? 1 : 3, group, revision, number == 4 ? 3_900 : 200);
        return ((JobReading.Accepted) JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8))).job();
    }

    private void write(Command command) {
        region.write(command);
        region.settle();
    }

    /** Starts all jobs; one is updated with a canary, and one fails. */
    private void start() {
        for (int number = 0; number < JOB_COUNT; number++) {
            write(submit(number, -1));
            report(JobKey.of("job-" + number), ClientStatus.RUNNING);
        }
        write(submit(1, -2));
        write(new Command.TagVersion(JobKey.of("job-1"), 0, "first"));
        report(JobKey.of("job-5"), ClientStatus.FAILED);
        region.advance(40_000);
        write(new Command.SetNodeStatus(List.of(node(0).id()), NodeStatus.DOWN));
    }

    /** Random steps after the start; then all jobs are purged, and their rows collected. */
    void play(long seed, int stepCount) {
        start();
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < stepCount; step++) {
            int number = random.nextInt(JOB_COUNT);
            JobKey key = JobKey.of("job-" + number);
            List<String> nodeIds = List.of(node(number % NODE_COUNT).id());
            switch (random.nextInt(18)) {
                case 0, 1, 2 ->
                    write(new Command.Submit(List.of(
                            submit(number, -step).items().get(0),
                            submit(number, step).items().get(0))));
                case 3, 4, 5, 6, 7 -> report(key, ClientStatus.RUNNING);
                case 8 -> report(key, ClientStatus.COMPLETE);
                case 9 -> {
                    report(key, ClientStatus.FAILED);
                    write(new Command.EvaluateJob(key, true));
                }
                case 10 -> write(random.nextBoolean() ? new Command.StopJob(key) : new Command.PurgeJob(key, 0));
                case 11 -> write(new Command.TagVersion(key, 1, "tag-" + step));
                case 12 -> write(new Command.SetNodeStatus(nodeIds, NodeStatus.DOWN));
                case 13 -> write(new Command.DrainNodes(nodeIds, DrainSpec.withoutDeadline()));
                case 14, 15 -> {
                    write(new Command.RegisterNodes(List.of(node(number % NODE_COUNT))));
                    write(new Command.SetEligibility(nodeIds, NodeRow.Eligibility.ELIGIBLE));
                }
                case 16 -> region.advance(40_000);
                default -> collect();
            }
        }
        for (int number = 0; number < JOB_COUNT; number++) {
            write(new Command.PurgeJob(JobKey.of("job-" + number), 0));
            report(JobKey.of("job-" + number), ClientStatus.COMPLETE);
        }
        write(new Command.PurgeNode(node(0).id()));
        collect();
    }

    /** The whole lives of batch jobs of three allocations, eight at a time. */
    void playBatchJobs(int count) {
        Job template = job(JOB_COUNT, 0);
        for (int first = 0; first < count; first += 8) {
            List<Job> jobs = IntStream.range(first, first + 8)
                    .mapToObj(number ->
                            Job.batch("batch-" + number, template.groups().get(0)))
                    .toList();
            write(new Command.Submit(jobs.stream()
                    .map(job -> new Submission(job, Command.ANY_INDEX, 1))
                    .toList()));
            jobs.forEach(job -> report(job.key(), ClientStatus.RUNNING));
            jobs.forEach(job -> report(job.key(), ClientStatus.COMPLETE));
        }
        collect();
    }

    private static Command.Submit submit(int number, int revision) {
        return new Command.Submit(job(number, revision), Command.ANY_INDEX, 1);
    }

    private void collect() {
        var unused = region.request(GatewayMessage.Collect::new);
        region.settle();
    }

    /** Stores the states of the tasks, and then reports the status. Stopped allocations end. */
    private void report(JobKey job, ClientStatus wanted) {
        List<Write> states = new ArrayList<>();
        List<NodeReport> reports = new ArrayList<>();
        for (Allocation row : region.view().allocationsOfJob(job)) {
            if (!row.status().client().isTerminal()) {
                ClientStatus status = row.isServerTerminal() ? ClientStatus.COMPLETE : wanted;
                Health health = status == ClientStatus.FAILED ? Health.UNHEALTHY : Health.HEALTHY;
                var tasks = new History.Tasks(0, status == ClientStatus.COMPLETE, 1_800_000_000_000L);
                states.add(Write.put(TaskStateKeys.of(row.id()), Opaque.of(states(row, status)), Command.ANY_INDEX));
                reports.add(new NodeReport(row.nodeId(), List.of(new ReportItem(row.id(), status, health, tasks))));
            }
        }
        if (!reports.isEmpty()) {
            write(new Command.WriteKeyValues(states));
            write(Command.Report.batch(reports));
        }
    }

    private String states(Allocation row, ClientStatus status) {
        boolean isRunning = status == ClientStatus.RUNNING;
        TaskEvent event = new TaskEvent("Started", 1_000, "Task started by client", new TreeMap<>());
        TaskState state = new TaskState(
                isRunning ? TaskState.Phase.RUNNING : TaskState.Phase.DEAD,
                status == ClientStatus.FAILED,
                0,
                0,
                1_000,
                isRunning ? 0 : 2_000,
                List.of(event));
        String id = Registration.ID_PREFIX + new PublicIds(REGION).text(row.id());
        List<Registration> services = isRunning && !row.held().ports().isEmpty()
                ? List.of(new Registration(id, "shop", "127.0.0.1", 80, List.of(), new TreeMap<>(), "passing", false))
                : List.of();
        return TaskStates.text(Map.of("t", state), services, TaskStateKeys.VALUE_MAX_BYTES);
    }

    @Override
    public void close() {
        region.close();
    }
}
