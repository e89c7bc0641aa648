package dev.steppe.state;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.codec.WireReader;
import dev.steppe.codec.WireWriter;
import dev.steppe.model.time.Epoch;
import dev.steppe.model.time.Timeline;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link Timeline} as records of a state image: one for each epoch, then its marks in runs. An instance reads the
 * records of one image.
 */
final class TimelineRecords {
    /** The most marks in one record. */
    private static final int RUN_MAX = 4_096;

    private final List<Epoch> epochs = new ArrayList<>();
    private Timeline timeline = Timeline.NONE;

    static int runCount(Timeline timeline) {
        return (timeline.markCount() + RUN_MAX - 1) / RUN_MAX;
    }

    static void putEpoch(Epoch epoch, WireWriter out) {
        out.var(epoch.firstIndex()).var(epoch.logTimeMs()).i64(epoch.originMs()).i64(epoch.salt());
    }

    /** Writes the number of marks, then each mark as its difference from the mark before it in the run. */
    static void putRun(Timeline timeline, int run, WireWriter out) {
        int end = Math.min(timeline.markCount(), (run + 1) * RUN_MAX);
        out.var(end - run * RUN_MAX);
        long index = 0;
        long timeMs = 0;
        for (int mark = run * RUN_MAX; mark < end; mark++) {
            out.var(timeline.markIndex(mark) - index).var(timeline.markTimeMs(mark) - timeMs);
            index = timeline.markIndex(mark);
            timeMs = timeline.markTimeMs(mark);
        }
    }

    void takeEpoch(WireReader in) throws MalformedBytes {
        Epoch epoch = new Epoch(in.var(), in.var(), in.i64(), in.i64());
        if (!epochs.isEmpty()
                && epoch.firstIndex() <= epochs.get(epochs.size() - 1).firstIndex()) {
            throw new MalformedBytes("an epoch at index " + epoch.firstIndex() + " after a later one");
        }
        epochs.add(epoch);
    }

    void takeRun(WireReader in) throws MalformedBytes {
        if (timeline.markCount() == 0) {
            timeline = Timeline.of(epochs);
        }
        long index = 0;
        long timeMs = 0;
        for (int left = in.count(2); left > 0; left--) {
            index += in.var();
            timeMs += in.var();
            if (timeline.markCount() > 0 && index <= timeline.markIndex(timeline.markCount() - 1)) {
                throw new MalformedBytes("a mark of index " + index + " after a later one");
            }
            timeline = timeline.withMark(index, timeMs);
        }
    }

    /** The timeline of the records that were read. */
    Timeline timeline() throws MalformedBytes {
        if (epochs.isEmpty() != (timeline.markCount() == 0)) {
            throw new MalformedBytes(epochs.size() + " epochs with " + timeline.markCount() + " marks");
        }
        return timeline;
    }
}
