package dev.steppe.jobfile;

import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.Functions;
import dev.steppe.hcl.HclBody;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclBody.Block;
import dev.steppe.hcl.HclBody.Label;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclFile;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.HclValue;
import dev.steppe.hcl.NearestName;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import dev.steppe.jobspec.DocumentProblem;
import dev.steppe.jobspec.JobBlocks;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.Json;
import dev.steppe.jobspec.SettingFields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A job file in HCL: the variables, the local values and the job. */
final class HclJob {
    private static final List<String> BLOCKS = List.of("job", "locals", "variable", "variables");

    private final String file;
    private final Findings findings;
    private final Evaluator evaluator;
    private final WrittenNames names = new WrittenNames();
    private final Map<String, Variable> variables = new LinkedHashMap<>();
    private final Map<String, Attribute> locals = new LinkedHashMap<>();
    private @Nullable Block job;

    HclJob(String file, Functions functions) {
        this(file, new Evaluator(functions));
    }

    HclJob(String file, Evaluator evaluator) {
        this.file = file;
        findings = new Findings(file);
        this.evaluator = evaluator;
    }

    /** The job in {@code document}, or every problem found in it. */
    JobFileReading read(byte[] document, JobVariables given) {
        Json.Obj translated = translated(document, given);
        if (translated == null || !findings.isEmpty() || !isWritable(translated)) {
            return new JobFileReading.Refused(findings.inOrder());
        }
        JobReading reading = JobDocumentReader.read(translated);
        Json.Obj sent = reading instanceof JobReading.Accepted accepted
                ? SettingFields.spelledInMeta(translated, accepted.job())
                : translated;
        String text = "{\"Job\":" + sent.text() + "}";
        checkLength(text);
        if (reading instanceof JobReading.Refused refused) {
            for (DocumentProblem problem : refused.problems()) {
                findings.add(names.translated(file, translated, problem));
            }
        } else if (findings.isEmpty()) {
            return new JobFileReading.Accepted(((JobReading.Accepted) reading).job(), text);
        }
        return new JobFileReading.Refused(findings.inOrder());
    }

    /** A server reads the job as a JSON document, whose length and depth are bounded. */
    private void checkLength(String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > JobDocumentReader.MAX_BYTES) {
            findings.add(
                    Place.START,
                    "The job has " + bytes + " bytes as a JSON document; it may have at most "
                            + JobDocumentReader.MAX_BYTES);
        }
    }

    /** Checks before the document is written: tasks share the block vault, so its text can dwarf the tree. */
    private boolean isWritable(Json.Obj document) {
        if (charsLeft(document, JobDocumentReader.MAX_LEVELS, 2L * JobDocumentReader.MAX_BYTES) < 0) {
            findings.add(
                    Place.START,
                    "The job has more than " + JobDocumentReader.MAX_BYTES
                            + " bytes as a JSON document; make it smaller");
            return false;
        }
        Json deep = below(document, JobDocumentReader.MAX_LEVELS - 1);
        if (deep != null) {
            findings.add(
                    new Place(deep.place().line(), deep.place().column()),
                    "The value is nested too deeply for a JSON document of " + JobDocumentReader.MAX_LEVELS
                            + " levels; flatten it");
        }
        return deep == null;
    }

    /** What the names and strings in the first {@code levels} leave of {@code chars}; stops once that is negative. */
    private static long charsLeft(Json value, int levels, long chars) {
        long left = chars
                - 2
                - (value instanceof Json.Text text
                        ? text.value().length()
                        : value instanceof Json.Num number ? number.digits().length() : 0);
        if (levels > 0 && value instanceof Json.Obj object) {
            for (Map.Entry<String, Json> field : object.fields().entrySet()) {
                left = left < 0
                        ? left
                        : charsLeft(
                                field.getValue(),
                                levels - 1,
                                left - field.getKey().length());
            }
        } else if (levels > 0 && value instanceof Json.Arr list) {
            for (Json item : list.items()) {
                left = left < 0 ? left : charsLeft(item, levels - 1, left);
            }
        }
        return left;
    }

    /** The first list or object that is below {@code levels} others; null if there is none. */
    private static @Nullable Json below(Json value, int levels) {
        Collection<Json> parts = value instanceof Json.Obj object
                ? object.fields().values()
                : value instanceof Json.Arr list ? list.items() : null;
        if (parts == null || levels == 0) {
            return parts == null ? null : value;
        }
        for (Json part : parts) {
            Json deep = below(part, levels - 1);
            if (deep != null) {
                return deep;
            }
        }
        return null;
    }

    /** The job in Nomad's JSON format, not yet checked; null if there is none. */
    Json.@Nullable Obj translated(byte[] document, JobVariables given) {
        try {
            HclBody body = HclFile.parse(document);
            for (Attribute attribute : body.attributes().values()) {
                findings.add(
                        attribute.place(),
                        WrittenNames.printable(attribute.name())
                                + " stands outside of the job; move it into job \"NAME\" { … }");
            }
            for (Block block : body.blocks()) {
                declare(block);
            }
            if (job == null && findings.isEmpty()) {
                findings.add(Place.START, "The file has no job; write job \"NAME\" { … }");
            }
        } catch (HclFault fault) {
            findings.add(fault);
            return null;
        }
        VariableValues values = new VariableValues(variables, evaluator, findings);
        values.read(given);
        if (job == null || !findings.isEmpty()) {
            return null;
        }
        LocalValues localValues = new LocalValues(locals, evaluator);
        Scope scope = Scope.of(Map.of("var", values, "local", localValues));
        localValues.useIn(scope);
        BlockMapping mapping = new BlockMapping(evaluator, findings, names);
        Json.Obj translated = mapping.object(job.body(), scope, JobBlocks.JOB, "", null);
        complete(translated, job);
        return translated;
    }

    /** The problems found so far. */
    List<HclProblem> problems() {
        return findings.inOrder();
    }

    private void declare(Block block) {
        try {
            switch (block.type()) {
                case "variable" -> declare(Variable.of(block, evaluator));
                case "variables" -> {
                    for (Attribute attribute : block.body().attributes().values()) {
                        HclValue value = evaluator.evaluate(attribute.value(), Scope.CONSTANT);
                        declare(new Variable(
                                attribute.name(), Variable.typeOf(value), value, false, List.of(), attribute.place()));
                    }
                }
                case "locals" -> {
                    for (Attribute attribute : block.body().attributes().values()) {
                        if (locals.putIfAbsent(attribute.name(), attribute) != null) {
                            throw new HclFault(
                                    attribute.place(), "local." + attribute.name() + " is set twice; remove one");
                        }
                    }
                }
                case "job" -> {
                    if (job != null) {
                        throw new HclFault(block.place(), "The file has a second job; write one file for each job");
                    }
                    job = block;
                }
                default ->
                    throw new HclFault(
                            block.place(),
                            "A job file has no block " + WrittenNames.printable(block.type())
                                    + NearestName.advice(block.type(), BLOCKS, "move it into job \"NAME\" { … }"));
            }
        } catch (HclFault fault) {
            findings.add(fault);
        }
    }

    private void declare(Variable variable) throws HclFault {
        if (variables.putIfAbsent(variable.name(), variable) != null) {
            throw new HclFault(variable.place(), "The variable " + variable.name() + " is declared twice; remove one");
        }
    }

    /** Adds the id and name that the label gives, and a group for each task that stands directly in the job. */
    private void complete(Json.Obj document, Block block) {
        Map<String, Json> fields = document.fields();
        if (block.labels().size() == 1) {
            Label label = block.labels().get(0);
            Json name = new Json.Text(label.text(), AttributeMapping.place(label.place()));
            fields.putIfAbsent("ID", name);
            fields.putIfAbsent("Name", name);
        } else {
            findings.add(block.place(), "The job needs one label; write job \"NAME\" { … }");
        }
        if (fields.remove("Tasks") instanceof Json.Arr tasks) {
            List<Json> groups = new ArrayList<>();
            for (Json task : tasks.items()) {
                Map<String, Json> group = new LinkedHashMap<>();
                Json name = task instanceof Json.Obj object ? object.field("Name") : null;
                group.put("Name", name == null ? new Json.Null(task.place()) : name);
                group.put("Tasks", new Json.Arr(List.of(task), task.place()));
                groups.add(new Json.Obj(group, task.place()));
            }
            if (fields.get("TaskGroups") instanceof Json.Arr others) {
                groups.addAll(others.items());
            }
            fields.put("TaskGroups", new Json.Arr(groups, tasks.place()));
        }
    }
}
