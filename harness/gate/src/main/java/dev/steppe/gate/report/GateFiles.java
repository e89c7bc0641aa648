package dev.steppe.gate.report;

import dev.steppe.gate.compare.Fork;
import dev.steppe.gate.compare.ForkSide;
import dev.steppe.gate.compare.GateReport;
import dev.steppe.gate.compare.GateRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The files of a gate in its output directory. The results of each fork are written at once, so that they outlast an
 * interruption; the rest is written at the end. A file is replaced as a whole. Owned by one thread.
 */
public final class GateFiles implements GateRun.ForkListener {
    private final Path directory;
    private final Path log;
    private final JmhFile base = new JmhFile();
    private final JmhFile head = new JmhFile();

    /** Writes to {@code directory}, which exists; the output of forks that fail goes to the file {@code logName}. */
    public GateFiles(Path directory, String logName) throws IOException {
        this.directory = directory;
        log = directory.resolve(logName);
        for (String name : List.of(logName, "base.jmh.json", "head.jmh.json")) {
            Files.deleteIfExists(directory.resolve(name)); // Perhaps of an earlier gate.
        }
    }

    @Override
    public void timed(ForkSide side, Fork.Measured fork) throws IOException {
        JmhFile file = side == ForkSide.HEAD ? head : base;
        file.add(fork.results());
        if (!file.document().isEmpty()) {
            write(side.text() + ".jmh.json", file.document().toPrettyString());
        }
    }

    @Override
    public void failed(ForkSide side, String benchmark, Fork.Failed fork) throws IOException {
        String text = "=== " + benchmark + " of the " + side.text() + " build\n" + fork.output() + "\n";
        Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Writes the report in all formats; {@code document} is the JSON document of the command. */
    public void write(GateReport report, String document) throws IOException {
        write("gate.json", document);
        write("summary.md", MarkdownFile.text(report));
        write("junit.xml", JUnitFile.text(report));
        write("smaller-is-better.json", TrackerFiles.gitHubAction(report, false));
        write("bigger-is-better.json", TrackerFiles.gitHubAction(report, true));
        write("bencher.json", TrackerFiles.bencher(report));
        writeHistograms("base.hlog", base);
        writeHistograms("head.hlog", head);
    }

    private void writeHistograms(String name, JmhFile file) throws IOException {
        String text = HistogramFile.text(file.document());
        if (text.isEmpty()) {
            Files.deleteIfExists(directory.resolve(name)); // Perhaps of an earlier gate.
        } else {
            write(name, text);
        }
    }

    private void write(String name, String text) throws IOException {
        Path unfinished = directory.resolve(name + ".tmp");
        Files.writeString(unfinished, text);
        Files.move(unfinished, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
}
