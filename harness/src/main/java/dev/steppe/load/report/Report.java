package dev.steppe.load.report;

import dev.steppe.base.OperatingFault;
import java.util.List;

/** The report of a run of {@code load} or {@code bench}, or of two runs side by side. */
public final class Report {
    private final Content content;

    /** What is reported about one kind of document. */
    interface Content {
        Page page();

        /** The figures for a terminal. */
        String text();

        /** The comparison of the two runs as JSON. */
        String comparisonDocument();
    }

    /** Creates the report of one run, or of two named runs of one command. */
    public Report(List<Run> runs) {
        content = runs.get(0).isSuite() ? new SuiteContent(runs) : new LoadContent(runs);
    }

    /** Compares two named runs; rejects runs of different commands. */
    public static Report comparing(Run before, Run after) throws OperatingFault {
        if (before.isSuite() != after.isSuite()) {
            throw new OperatingFault((before.isSuite() ? before : after).name() + " is a result of bench, and "
                    + (before.isSuite() ? after : before).name() + " of load: name two results of one command");
        }
        return new Report(List.of(before, after));
    }

    /** One page that needs no other file and no network. */
    public String html() {
        return content.page().html();
    }

    /** The page without its charts, for a review or a repository. */
    public String markdown() {
        return content.page().markdown();
    }

    /** The figures as plain text, for a terminal; of two runs, after the verdict. */
    public String text() {
        return content.text();
    }

    /** The comparison of two runs as JSON: the verdict, and each figure with both values and their ratio. */
    public String document() {
        return content.comparisonDocument();
    }
}
