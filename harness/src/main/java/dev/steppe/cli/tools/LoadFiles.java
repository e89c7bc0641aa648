package dev.steppe.cli.tools;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.load.LoadReport;
import dev.steppe.load.Objective;
import dev.steppe.load.StageHistogramLog;
import dev.steppe.load.report.Report;
import dev.steppe.load.report.Run;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The files that a load run writes, and those of earlier runs. */
final class LoadFiles {
    private static final String HLOG = "load.hlog";
    private static final String DOCUMENT = "load.json";
    private static final String PAGE = "report.html";
    private static final String MARKDOWN = "report.md";
    private static final String FULL_DOCUMENT = "report.json";

    private static final long DOCUMENT_MAX_BYTES = 256L << 20;
    /** As for other files that people may have edited. */
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .enable(JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--hlog",
            paramLabel = "FILE",
            description = "A file for each second's histograms of the stages, in the log format of HdrHistogram."
                    + " Flight Recorder gets a dev.steppe.load.Stage event for each plan and stage.")
    private @Nullable Path hlog;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "A directory for a self-contained page with charts, report.html, and for report.md,"
                    + " report.json, load.json and load.hlog.")
    private @Nullable Path directory;

    LoadFiles() {}

    /**
     * Opens the output files before the run, which is long, so that an unwritable one is reported at once. Their old
     * content is kept until the run ends.
     */
    void open() throws IOException {
        List<Path> targets = new ArrayList<>();
        if (hlog != null) {
            targets.add(hlog);
        }
        if (directory != null) {
            Files.createDirectories(directory);
            for (String name : List.of(HLOG, DOCUMENT, PAGE, MARKDOWN, FULL_DOCUMENT)) {
                targets.add(directory.resolve(name));
            }
        }
        for (Path target : targets) {
            Files.newOutputStream(target, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
        }
    }

    void write(LoadReport report, Objective.@Nullable Verdict verdict) throws IOException {
        if (hlog != null) {
            write(hlog, StageHistogramLog.text(report));
        }
        if (directory != null) {
            LoadDocument document = new LoadDocument(report, verdict);
            write(directory.resolve(HLOG), StageHistogramLog.text(report));
            write(document.text(), document.withCurves());
        }
    }

    /** Writes the report of a run in a running region, which has no histograms by the second. */
    void write(LoadRemoteDocument document) throws IOException {
        if (directory != null) {
            Files.deleteIfExists(directory.resolve(HLOG));
            write(document.text(), document.withCurves());
        }
    }

    private void write(String document, ObjectNode full) throws IOException {
        if (directory != null) {
            write(directory.resolve(DOCUMENT), document);
            write(directory.resolve(FULL_DOCUMENT), full.toPrettyString());
            write(new Report(List.of(new Run("", full))));
        }
    }

    /** Writes the comparison of two runs, if a directory was named. */
    void writeComparison(Report comparison) throws IOException {
        if (directory != null) {
            Files.createDirectories(directory);
            write(comparison);
        }
    }

    private void write(Report report) throws IOException {
        if (directory != null) {
            write(directory.resolve(PAGE), report.html());
            write(directory.resolve(MARKDOWN), report.markdown());
        }
    }

    private void write(Path file, String text) throws IOException {
        try (PrintWriter out = new PrintWriter(
                new OutputStreamWriter(Console.outputs(command).toFile(file), StandardCharsets.UTF_8))) {
            out.print(text);
        }
    }

    /** An earlier run: the directory of its report, or a JSON document of load or bench. */
    static Run read(Path place) throws OperatingFault, IOException {
        Path file = place;
        if (Files.isDirectory(place)) {
            Path full = place.resolve(FULL_DOCUMENT);
            file = Files.exists(full) ? full : place.resolve(DOCUMENT);
        }
        if (Files.size(file) > DOCUMENT_MAX_BYTES) {
            throw new OperatingFault(file + " is larger than any result of the load command: name another file");
        }
        JsonNode document;
        try {
            document = MAPPER.readTree(Files.readAllBytes(file));
        } catch (JsonProcessingException damaged) {
            throw new OperatingFault(file + " is no JSON document: name the directory of a --report", damaged);
        }
        if (!Run.isResult(document)) {
            throw new OperatingFault(file + " is no result of the load command or of bench: name the directory of a"
                    + " --report, or what --json printed");
        }
        return new Run(place.toString(), document);
    }
}
