package farm;

import static dev.steppe.api.PayloadCodec.TEXT;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.RetryPolicy;
import dev.steppe.api.TaskContext;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.TaskType;
import dev.steppe.api.Worker;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Renders 100 shots, encodes each, and cuts the film. It plays the workers, and audits them, too.
 *
 * <p>Arguments: a directory, and the number of frames in a shot (200 by default).
 */
public final class RenderFarm {
    private static final int SHOTS = 100;
    private static final int LICENCES = 900;
    private static final int WORKER_MBIT = 1_000;

    private record Frame(int shot, int number) {
        static final PayloadCodec<Frame> CODEC =
                PayloadCodec.of(frame -> TEXT.encode(frame.shot + " " + frame.number), bytes -> {
                    String[] words = TEXT.decode(bytes).split(" ");
                    return new Frame(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
                });

        long mbit() {
            return 100 + shot % 4 * 50;
        }

        String file() {
            return "shot-" + shot + "/" + number + ".exr";
        }
    }

    private static final TaskType<Frame, String> RENDER = TaskType.of("render", Frame.CODEC, TEXT)
            .withLimit("renderer", 1)
            .withRetries(RetryPolicy.fixed(3, Duration.ofSeconds(1)));
    private static final TaskType<String, String> ENCODE =
            TaskType.of("encode", TEXT, TEXT).withResources(Resources.cores(2).memoryGib(4));
    private static final TaskType<String, String> CUT = TaskType.of("cut", TEXT, TEXT);

    private final int frames;
    private final List<Worker> workers = new ArrayList<>();
    private final Set<String> started = ConcurrentHashMap.newKeySet();
    private final Set<TaskId<?>> done = ConcurrentHashMap.newKeySet();
    private final AtomicLong licencesInUse = new AtomicLong();
    private final AtomicLong mostLicences = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private volatile Engine engine;

    private RenderFarm(int frames) {
        this.frames = frames;
    }

    public static void main(String[] arguments) throws Exception {
        int frames = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 200;
        new RenderFarm(frames)
                .run(EngineConfig.builder().directory(Path.of(arguments[0])).build());
    }

    private void run(EngineConfig config) throws Exception {
        engine = Engine.open(config);
        try {
            submitFilm();
            for (int number = 0; number < 200; number++) {
                startWorker("w" + number);
            }
            awaitPercent(20);
            workers.get(0).close(); // Its frames run elsewhere, and its licences are free.
            engine.removeNode("w0").join().orElseThrow();
            awaitPercent(40);
            workers.get(1).leave(Duration.ofHours(1)).join(); // It ends its frames, and gets no others.
            awaitPercent(60);
            engine.close(); // The workers go on meanwhile.
            engine = Engine.open(config);
            String film = engine.tasks().await(CUT.idOfKey("film")).join();
            if (!violations.isEmpty()) {
                throw new IllegalStateException(violations.peek());
            }
            System.out.println(film + ": " + done.size() + " tasks succeeded, with " + mostLicences + " of " + LICENCES
                    + " licences");
        } finally {
            workers.forEach(Worker::close);
            engine.close();
        }
    }

    private void startWorker(String id) {
        Node node = Node.of(id, "studio", Resources.cores(32).memoryGib(128)).withAmount("mbit", WORKER_MBIT);
        AtomicLong mbitInUse = new AtomicLong();
        workers.add(Worker.builder(node, request -> engine.exchange(request))
                .handle(RENDER, (frame, task) -> render(frame, task, mbitInUse))
                .handle(ENCODE, this::encode)
                .handle(CUT, this::cut)
                .start());
    }

    private void submitFilm() {
        engine.putLimit("renderer", LICENCES).join().orElseThrow();
        engine.declareAmount("mbit").join().orElseThrow(); // No worker has registered yet.
        TaskQueue tasks = engine.tasks();
        List<TaskId<String>> clips = new ArrayList<>();
        for (int shot = 0; shot < SHOTS; shot++) {
            List<Frame> all = framesOf(shot);
            var render = RENDER.withResources(Resources.cores(4).memoryGib(8 + shot % 9))
                    .withAmount("mbit", all.get(0).mbit());
            List<TaskId<String>> rendered =
                    tasks.submitAll(all.stream().map(render::request).toList()).join();
            clips.add(tasks.submit(ENCODE.request("" + shot).after(rendered)).join());
        }
        tasks.submit(CUT.request("film").withKey("film").after(clips)).join();
    }

    private List<Frame> framesOf(int shot) {
        return IntStream.range(0, frames)
                .mapToObj(number -> new Frame(shot, number))
                .toList();
    }

    /** Frame 13 of each shot fails at first. */
    private String render(Frame frame, TaskContext task, AtomicLong mbitInUse)
            throws IOException, InterruptedException {
        audit(started.add(task.id() + " " + task.fence()), frame + " starts twice");
        try {
            audit(mostLicences.accumulateAndGet(licencesInUse.incrementAndGet(), Math::max) <= LICENCES, "licences");
            audit(mbitInUse.addAndGet(frame.mbit()) <= WORKER_MBIT, "bandwidth");
            Thread.sleep(ThreadLocalRandom.current().nextInt(100));
            if (frame.number() == 13 && task.attempt() == 1) {
                throw new IOException("a texture is missing");
            }
            done.add(task.id());
            return frame.file();
        } finally {
            licencesInUse.decrementAndGet();
            mbitInUse.addAndGet(-frame.mbit());
        }
    }

    private String encode(String shot, TaskContext task) {
        List<String> files =
                framesOf(Integer.parseInt(shot)).stream().map(Frame::file).toList();
        audit(task.resultsOf(RENDER).equals(files), "shot " + shot + " lacks frames");
        done.add(task.id());
        return "shot-" + shot + ".mov";
    }

    private String cut(String title, TaskContext task) {
        done.add(task.id());
        return title + " of " + task.resultsOf(ENCODE).size() + " clips";
    }

    private void awaitPercent(int percent) throws InterruptedException {
        while (done.size() < SHOTS * frames / 100 * percent) {
            Thread.sleep(20);
        }
    }

    private void audit(boolean isRight, String otherwise) {
        if (!isRight) {
            violations.add(otherwise);
        }
    }
}
