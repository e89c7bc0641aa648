package dev.steppe.hcl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A configuration file: sections with settings, read by name through {@link #root}. It may be in HCL, of either version
 * of the language, or in JSON. Problems are collected, so that one pass finds all; call {@link #problems} after the
 * last setting was read.
 */
public final class HclDocument {
    private static final int PROBLEMS_MAX = 100;

    private final String file;
    private final List<HclProblem> problems = new ArrayList<>();
    private final Evaluator evaluator = new Evaluator(Functions.withoutFiles());
    private final HclSection root;
    private final boolean isWellFormed;

    private HclDocument(String file, byte[] content) {
        this.file = file;
        HclBody body = new HclBody(Collections.emptyMap(), List.of(), Place.START);
        try {
            body = HclFile.parseRelaxed(content);
        } catch (HclFault fault) {
            add(fault);
        }
        isWellFormed = problems.isEmpty();
        root = new HclSection(this, body, "", List.of());
    }

    /** Reads a file. */
    public static HclDocument read(Path file) throws IOException {
        return parse(file.toString(), HclFile.load(file));
    }

    /** The document in {@code content}, called {@code file} in messages. */
    public static HclDocument parse(String file, byte[] content) {
        return new HclDocument(file, content);
    }

    /** Whether the syntax is right; otherwise the document has no settings, and one problem. */
    public boolean isWellFormed() {
        return isWellFormed;
    }

    /** The settings outside of any section. */
    public HclSection root() {
        return root;
    }

    /**
     * What is wrong with the file: its syntax, the settings read so far, and all names that were never requested. Each
     * of these gets the nearest name that was.
     */
    public List<HclProblem> problems() {
        List<HclProblem> all = new ArrayList<>(problems);
        root.addUnknown(all);
        all.sort(Comparator.comparingInt((HclProblem problem) -> problem.place().line())
                .thenComparingInt(problem -> problem.place().column()));
        return List.copyOf(all.subList(0, Math.min(all.size(), PROBLEMS_MAX)));
    }

    String file() {
        return file;
    }

    void add(HclFault fault) {
        problems.add(HclProblem.of(file, fault));
    }

    HclValue value(Expression expression) throws HclFault {
        return evaluator.evaluate(expression, Scope.CONSTANT);
    }

    /** The content of a section that is written as a map. */
    static HclBody bodyOf(Expression map) throws HclFault {
        return HclFile.ofFields(map);
    }

    static HclBody emptyAt(Place place) {
        return new HclBody(new LinkedHashMap<>(), List.of(), place);
    }
}
