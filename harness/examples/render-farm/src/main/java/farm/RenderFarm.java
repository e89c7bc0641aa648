package farm;

import dev.steppe.api.*;
import dev.steppe.model.job.*;
import dev.steppe.model.node.*;
import dev.steppe.model.placement.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Renders 100 shots of 1,000 frames, encodes each, and cuts the film. It plays the workers, and audits them, too. */
public final class RenderFarm {
    private static final int SHOTS = 100;
    private static final int FRAMES = Integer.getInteger("frames", 1_000);
    private static final int LICENCES = 900;
    private static final int WORKER_MBIT = 1_000;
    private static final JobKey FILM = JobKey.of("film");

    private final Map<String, Map<Allocation, TaskGroup>> workers = new TreeMap<>(); // what each one runs
    private final Map<String, BitSet> done = new HashMap<>(); // by job
    private final Random random = new Random(1);
    private Engine engine;
    private long licencesInUse;
    private long mostLicences;

    public static void main(String[] arguments) throws Exception {
        new RenderFarm().run(EngineConfig.in(Path.of(arguments[0])));
    }

    private void run(EngineConfig config) throws Exception {
        engine = Engine.open(config);
        try {
            setUp();
            workUntil(20 * FRAMES);
            String dead = busiestWorker();
            workers.remove(dead).values().forEach(group -> licencesInUse -= group.limits().get("renderer"));
            must(engine.removeNode(dead)); // Its frames run elsewhere, and its licences are free.
            workUntil(40 * FRAMES);
            String drained = busiestWorker();
            must(engine.drain(drained, Duration.ofHours(1))); // It ends its frames, and gets no others.
            workUntil(60 * FRAMES);
            audit(workers.get(drained).isEmpty(), "a drained worker has work");
            engine.close(); // The workers go on meanwhile.
            engine = Engine.open(config);
            CompletableFuture<Progress> film = engine.finished(FILM);
            workUntil(SHOTS * FRAMES + SHOTS + 1);
            System.out.println("film " + film.join().outcome() + ": " + doneCount() + " tasks succeeded once, with "
                    + mostLicences + " of " + LICENCES + " licences");
        } finally {
            engine.close();
        }
    }

    private void setUp() {
        IntStream.range(0, 200).forEach(number -> workers.put("w" + number, new HashMap<>()));
        Resources machine = Resources.cores(32).memoryGib(128).diskGib(500);
        must(engine.register(workers.keySet().stream()
                .map(id -> Node.of(id, "studio", machine).withAmount("mbit", WORKER_MBIT))
                .toList()));
        must(engine.putLimit("renderer", LICENCES));
        TaskGroup encode = TaskGroup.of("encode", 1, Task.of("ffmpeg", "exec", Resources.cores(2).memoryGib(4)));
        Job film = Job.batch(FILM.id(), encode);
        for (int shot = 0; shot < SHOTS; shot++) {
            Task frame = Task.of("render", "exec", Resources.cores(4).memoryGib(8 + shot % 9))
                    .withAmount("mbit", 100 + shot % 4 * 50)
                    .withLimit("renderer", 1);
            TaskGroup frames = TaskGroup.of("frame", FRAMES, frame);
            must(engine.submit(Job.batch("shot-" + shot, frames)));
            must(engine.submit(Job.batch("clip-" + shot, encode).afterSuccessOf("shot-" + shot)));
            film = film.afterSuccessOf("clip-" + shot);
        }
        must(engine.submit(film));
    }

    /** In each round, every worker starts what is new, and ends about half of what it ran before. */
    private void workUntil(int count) throws InterruptedException {
        while (doneCount() < count) {
            EngineView view = engine.view();
            List<CompletableFuture<EngineAnswer>> answers = new ArrayList<>();
            List<AllocationId> failed = new ArrayList<>();
            workers.forEach((id, running) -> {
                List<AllocationReport> reports = new ArrayList<>();
                List<Allocation> ending = running.keySet().stream().filter(each -> random.nextBoolean()).toList();
                for (Allocation allocation : view.allocationsOn(id)) {
                    boolean isNew = allocation.status().client() == Allocation.ClientStatus.PENDING;
                    if (isNew && view.startsAfter(allocation.id()).isEmpty()) {
                        start(allocation, view.spec(allocation).orElseThrow(), running);
                        reports.add(AllocationReport.running(allocation.id()));
                    }
                }
                ending.forEach(allocation -> reports.add(end(allocation, running, failed)));
                if (!reports.isEmpty()) {
                    answers.add(Engine.retrying(() -> engine.report(id, reports)));
                }
            });
            answers.forEach(RenderFarm::must);
            failed.forEach(engine::retry);
            Thread.sleep(5);
        }
    }

    private void start(Allocation allocation, Job job, Map<Allocation, TaskGroup> running) {
        TaskGroup group = job.group(allocation.slot().group()).orElseThrow();
        running.put(allocation, group);
        licencesInUse += group.limits().get("renderer");
        mostLicences = Math.max(mostLicences, licencesInUse);
        audit(licencesInUse <= LICENCES, "too many licences");
        audit(running.values().stream().mapToLong(each -> each.amounts().get("mbit")).sum() <= WORKER_MBIT, "bandwidth");
        String id = job.key().id();
        audit(!id.startsWith("clip") || done.get(id.replace("clip", "shot")).cardinality() == FRAMES, id + " is early");
        audit(!job.key().equals(FILM) || doneCount() == SHOTS * FRAMES + SHOTS, "the film is early");
    }

    /** Frame 13 of each shot fails at first. It is retried at once, not after the delay of its policy. */
    private AllocationReport end(Allocation allocation, Map<Allocation, TaskGroup> running, List<AllocationId> failed) {
        licencesInUse -= running.remove(allocation).limits().get("renderer");
        Allocation.Slot slot = allocation.slot();
        if (slot.ordinal() == 13 && allocation.previous() == null) {
            failed.add(allocation.id());
            return AllocationReport.failed(allocation.id(), "a texture is missing");
        }
        BitSet ofJob = done.computeIfAbsent(slot.job().id(), id -> new BitSet());
        audit(!ofJob.get(slot.ordinal()), slot.name() + " has succeeded twice");
        ofJob.set(slot.ordinal());
        return AllocationReport.complete(allocation.id());
    }

    private String busiestWorker() {
        return Collections.max(workers.keySet(), Comparator.comparingInt(id -> workers.get(id).size()));
    }

    private int doneCount() {
        return done.values().stream().mapToInt(BitSet::cardinality).sum();
    }

    private static void must(CompletableFuture<EngineAnswer> answer) {
        audit(answer.join() instanceof EngineAnswer.Accepted, answer.join());
    }

    private static void audit(boolean isRight, Object otherwise) {
        if (!isRight) {
            throw new IllegalStateException(otherwise.toString());
        }
    }
}
