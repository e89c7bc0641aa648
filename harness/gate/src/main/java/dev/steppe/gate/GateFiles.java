package dev.steppe.gate;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The files of a gate in its output directory. The results of each fork are written at once, so that they outlast an
 * interruption; the rest is written at the end. A file is replaced as a whole. Owned by one thread.
 */
public final class GateFiles implements GateRun.ForkListener {
    private final Path directory;
    private final JmhFile base = new JmhFile();
    private final JmhFile head = new JmhFile();

    /** Writes to {@code directory}, which exists. */
    public GateFiles(Path directory) {
        this.directory = directory;
    }

    @Override
    public void measured(boolean isHead, JsonNode results) throws IOException {
        JmhFile file = isHead ? head : base;
        file.add(results);
        write(isHead ? "head.jmh.json" : "base.jmh.json", file.document().toPrettyString());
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

    /** Keeps what JMH printed about a failure. */
    public void keepLog(Path log) throws IOException {
        Files.copy(log, directory.resolve("jmh.log"), StandardCopyOption.REPLACE_EXISTING);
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
