package farm;

import dev.steppe.api.*;
import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.model.job.*;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.*;
import dev.steppe.model.placement.*;
import java.io.IOException;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Renders 100 shots, encodes each, and cuts the film. It plays the workers, and audits them, too.
 *
 * <p>Arguments: a directory, and the number of frames in a shot (1,000 by default).
 */
public final class RenderFarm {
    private static final int SHOTS = 100;
    private static final int LICENCES = 900;
    private static final int WORKER_MBIT = 1_000;
    private static final JobKey FILM = JobKey.of("film");

    private final int frames;
    private final List<Worker> workers = new ArrayList<>();
    private final Set<AllocationId> started = ConcurrentHashMap.newKeySet();
    private final Set<String> spoiled = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Integer>> done = new ConcurrentHashMap<>(); // by job
    private final AtomicLong licencesInUse = new AtomicLong();
    private final AtomicLong mostLicences = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private volatile Engine engine;

    private RenderFarm(int frames) {
        this.frames = frames;
    }

    public static void main(String[] arguments) throws Exception {
        int frames = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1_000;
        new RenderFarm(frames).run(EngineConfig.builder().directory(Path.of(arguments[0])).build());
    }

    private void run(EngineConfig config) throws Exception {
        engine = Engine.open(config);
        try {
            for (int number = 0; number < 200; number++) {
                startWorker("w" + number);
            }
            submitFilm();
            awaitPercent(20);
            workers.get(0).close(); // Its frames run elsewhere, and its licences are free.
            engine.removeNode("w0").join().orElseThrow();
            awaitPercent(40);
            engine.drain("w1", Duration.ofHours(1)).join().orElseThrow(); // It ends its frames, and gets no others.
            awaitPercent(60);
            engine.close(); // The workers go on meanwhile.
            engine = Engine.open(config);
            Progress film = engine.finished(FILM).join();
            audit(engine.view().allocationsOn("w1").isEmpty(), "a drained worker has work");
            if (!violations.isEmpty()) {
                throw new IllegalStateException(violations.peek());
            }
            System.out.println("film " + film.outcome() + ": " + doneCount() + " tasks succeeded, with " + mostLicences
                    + " of " + LICENCES + " licences");
        } finally {
            workers.forEach(Worker::close);
            engine.close();
        }
    }

    private void startWorker(String id) {
        Node node = Node.of(id, "studio", Resources.cores(32).memoryGib(128).diskGib(500)).withAmount("mbit", WORKER_MBIT);
        AtomicLong mbitInUse = new AtomicLong();
        workers.add(Worker.start(node, start -> work(start, mbitInUse), request -> engine.sync(request)));
    }

    private void submitFilm() {
        engine.putLimit("renderer", LICENCES).join().orElseThrow();
        engine.declareAmount("mbit").join().orElseThrow(); // No worker may have registered yet.
        TaskGroup encode = TaskGroup.of("encode", 1, Task.of("ffmpeg", Resources.cores(2).memoryGib(4)));
        Reschedule soon = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);
        List<Job> jobs = new ArrayList<>();
        Job film = Job.batch(FILM.id(), encode);
        for (int shot = 0; shot < SHOTS; shot++) {
            Task frame = Task.of("render", Resources.cores(4).memoryGib(8 + shot % 9))
                    .withAmount("mbit", 100 + shot % 4 * 50)
                    .withLimit("renderer", 1);
            jobs.add(Job.batch("shot-" + shot, TaskGroup.of("frame", frames, frame).withReschedule(soon)));
            jobs.add(Job.batch("clip-" + shot, encode).afterSuccessOf("shot-" + shot));
            film = film.afterSuccessOf("clip-" + shot);
        }
        jobs.add(film);
        engine.submitAll(jobs).join().forEach(EngineAnswer::orElseThrow);
    }

    /** Frame 13 of each shot fails at first. */
    private void work(Start start, AtomicLong mbitInUse) throws IOException, InterruptedException {
        String job = start.slot().job().id();
        audit(started.add(start.id()), start.slot().name() + " starts twice");
        audit(!job.startsWith("clip") || doneOf(job.replace("clip", "shot")).size() == frames, job + " is early");
        audit(!job.equals(FILM.id()) || doneCount() == SHOTS * frames + SHOTS, "the film is early");
        long licences = start.group().limits().get("renderer");
        long mbit = start.group().amounts().get("mbit");
        try {
            audit(mostLicences.accumulateAndGet(licencesInUse.addAndGet(licences), Math::max) <= LICENCES, "licences");
            audit(mbitInUse.addAndGet(mbit) <= WORKER_MBIT, "bandwidth");
            Thread.sleep(ThreadLocalRandom.current().nextInt(100));
            if (start.slot().ordinal() == 13 && spoiled.add(job)) {
                throw new IOException("a texture is missing");
            }
            doneOf(job).add(start.slot().ordinal());
        } finally {
            licencesInUse.addAndGet(-licences);
            mbitInUse.addAndGet(-mbit);
        }
    }

    private Set<Integer> doneOf(String job) {
        return done.computeIfAbsent(job, unused -> ConcurrentHashMap.newKeySet());
    }

    private int doneCount() {
        return done.values().stream().mapToInt(Set::size).sum();
    }

    private void awaitPercent(int percent) throws InterruptedException {
        while (doneCount() < SHOTS * frames / 100 * percent) {
            Thread.sleep(20);
        }
    }

    private void audit(boolean isRight, String otherwise) {
        if (!isRight) {
            violations.add(otherwise);
        }
    }
}
