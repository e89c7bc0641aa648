package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.metrics.Stage;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.job.JobKey;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One job passes all stages, each of which takes another time. */
final class StageEventTest {
    private static final JobKey JOB = new JobKey("default", "one");
    private static final long SUBMISSION_NS = 7;

    @TempDir
    private Path directory;

    private final AtomicLong nowNs = new AtomicLong(1_000);
    private final StageRecorder recorder = new StageRecorder();

    private void placeJob(long index) {
        recorder.submits(JOB, 10, nowNs.get());
        StageTimer timer = new StageTimer(nowNs::get);
        timer.start(nowNs.addAndGet(SUBMISSION_NS));
        long stepNs = 100;
        for (Stage stage : EnumSet.complementOf(EnumSet.of(Stage.FORCE, Stage.TOTAL))) {
            nowNs.addAndGet(stepNs);
            timer.end(stage);
            stepNs *= 2;
        }
        recorder.forced(1, 50);
        recorder.answered(JOB, new PlanAnswer.Committed(index, 10), timer);
    }

    @Test
    void recordsEachStageWhileARecordingRuns() throws Exception {
        Path file = directory.resolve("stages.jfr");
        placeJob(5);
        try (Recording recording = new Recording()) {
            recording.enable(StageEvent.class);
            recording.start();
            placeJob(6);
            recording.stop();
            recording.dump(file);
        }
        Map<String, Long> spentNs = new HashMap<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
            assertEquals("dev.steppe.load.Stage", event.getEventType().getName());
            String stage = event.getString("stage");
            assertEquals(stage.equals("force") ? "" : "one", event.getString("job"));
            spentNs.merge(stage, event.getDuration("spent").toNanos(), Long::sum);
        }
        assertEquals(Stage.values().length, spentNs.size(), spentNs::toString);
        assertEquals(SUBMISSION_NS + 100, spentNs.get("queue"));
        assertEquals(3_200, spentNs.get("append"));
        long totalNs = spentNs.remove("total");
        spentNs.remove("force");
        assertEquals(
                totalNs, spentNs.values().stream().mapToLong(Long::longValue).sum());
    }
}
