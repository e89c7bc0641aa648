package dev.steppe.load;

import dev.steppe.metrics.Stage;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** What a job spent in one stage, recorded when its plan is committed. The recorder reads the fields by name. */
@Name("dev.steppe.load.Stage")
@Label("Stage of a placement")
@Category({"Steppe", "Load"})
@StackTrace(false)
final class StageEvent extends Event {
    String stage = "";
    /** Empty for a force, which may be for several jobs. */
    String job = "";

    @Timespan
    long spent;

    /** Costs a check while nothing is recorded. */
    static void record(Stage stage, String job, long spentNs) {
        StageEvent event = new StageEvent();
        if (event.shouldCommit()) {
            event.stage = stage.text();
            event.job = job;
            event.spent = spentNs;
            event.commit();
        }
    }
}
