package dev.steppe.jobfile;

import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.HclBody;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclBody.Block;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.NearestName;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import dev.steppe.hcl.ScopedBlock;
import dev.steppe.jobspec.JobBlocks;
import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.jobspec.JobBlocks.Kind;
import dev.steppe.jobspec.JobBlocks.Part;
import dev.steppe.jobspec.Json;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.job.SpecSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Translates blocks of a job file to objects of Nomad's JSON format, as the table in {@link JobBlocks} says. A problem
 * is recorded and its attribute or block left out, so that one pass finds all.
 */
final class BlockMapping {
    /** Where the settings belong that are easily misplaced, and whose removal would let work start early or run on. */
    private static final Map<String, String> ADVICE = advice();

    private final Evaluator evaluator;
    private final Findings findings;
    private final WrittenNames names;
    private final AttributeMapping attributes;
    private final ContentMapping contents;

    BlockMapping(Evaluator evaluator, Findings findings, WrittenNames names) {
        this.evaluator = evaluator;
        this.findings = findings;
        this.names = names;
        attributes = new AttributeMapping(evaluator);
        contents = new ContentMapping(evaluator);
    }

    /** A block that is being translated. */
    private record Open(HclBody body, Scope scope, BlockType type, String path, Map<String, Json> fields) {
        String pathOf(String name) {
            return path.isEmpty() ? name : path + "." + name;
        }
    }

    /**
     * The object for a block of {@code type}.
     *
     * @param path of the block in the file, such as {@code group.web}; empty for the job
     * @param vault of the outer block, for tasks that have none; null if there is none
     */
    Json.Obj object(HclBody body, Scope scope, BlockType type, String path, @Nullable Json vault) {
        Open open = new Open(body, scope, type, path, new LinkedHashMap<>());
        for (Attribute attribute : body.attributes().values()) {
            if (findings.isFull()) {
                break;
            }
            attribute(open, attribute);
        }
        Map<Part, List<ScopedBlock>> blocks = blocks(open);
        Json inherited = vault;
        for (Map.Entry<Part, List<ScopedBlock>> entry : blocks.entrySet()) {
            if (entry.getKey().kind() == Kind.INHERITED) {
                inherited = block(open, entry.getKey(), entry.getValue().get(0), null);
            }
        }
        for (Map.Entry<Part, List<ScopedBlock>> entry : blocks.entrySet()) {
            add(open, entry.getKey(), entry.getValue(), inherited);
        }
        for (Part part : type.parts().values()) {
            if (!part.whenAbsent().isEmpty()) {
                open.fields().putIfAbsent(part.jsonField(), constant(part.whenAbsent(), body.place()));
            }
        }
        if (type.name().equals("task") && vault != null) {
            open.fields().putIfAbsent("Vault", vault);
        }
        Json.Obj object = new Json.Obj(open.fields(), AttributeMapping.place(body.place()));
        names.put(object, path);
        return object;
    }

    private static Json constant(String json, Place at) {
        Json.Place place = AttributeMapping.place(at);
        if (json.startsWith("\"")) {
            return new Json.Text(json.substring(1, json.length() - 1), place);
        }
        return Character.isDigit(json.charAt(0))
                ? new Json.Num(json, place)
                : new Json.Bool(json.equals("true"), place);
    }

    private void attribute(Open open, Attribute attribute) {
        String name = attribute.name();
        Part part = open.type().parts().get(name);
        if (part == null) {
            unknown(open, name, attribute.place(), false);
        } else if (part.kind().isBlock()) {
            findings.add(attribute.place(), open.pathOf(name) + " is a block; write " + name + " { … } without =");
        } else {
            try {
                Json json = attributes.json(attribute, open.scope(), part.kind());
                if (json != null) {
                    open.fields().put(part.jsonField(), json);
                    names.put(json, open.pathOf(name));
                }
            } catch (HclFault fault) {
                findings.add(fault.place(), message(open.pathOf(name), fault));
            }
        }
    }

    /** Messages about the value go on after its name, those about a part of the expression are whole. */
    private static String message(String path, HclFault fault) {
        boolean isAboutValue =
                fault.message().startsWith("is ") || fault.message().startsWith("contains ");
        return path + (isAboutValue ? " " : ": ") + fault.message();
    }

    private void unknown(Open open, String name, Place place, boolean isBlock) {
        if (findings.has(place)) {
            return;
        }
        List<String> known = new ArrayList<>(open.type().parts().keySet());
        if (List.of("constraint", "affinity").contains(open.type().name())) {
            known.addAll(Conditions.ONE_WORD);
        }
        String where = open.path().isEmpty() ? "A job" : open.path();
        findings.add(
                place,
                where + " has no " + (isBlock ? "block " : "attribute ") + WrittenNames.printable(name)
                        + NearestName.advice(name, known, ADVICE.getOrDefault(name, "remove it")));
    }

    /** The blocks by what they are, in the order of their first one; unfit ones are left out. */
    private Map<Part, List<ScopedBlock>> blocks(Open open) {
        Map<Part, List<ScopedBlock>> blocks = new LinkedHashMap<>();
        try {
            for (ScopedBlock block : ScopedBlock.in(open.body(), open.scope(), evaluator)) {
                Part part = open.type().parts().get(block.block().type());
                if (part == null) {
                    unknown(open, block.block().type(), block.block().place(), true);
                } else if (isFit(open, part, block.block(), blocks.get(part))) {
                    blocks.computeIfAbsent(part, _ -> new ArrayList<>()).add(block);
                }
            }
        } catch (HclFault fault) {
            findings.add(fault);
        }
        return blocks;
    }

    private boolean isFit(Open open, Part part, Block block, @Nullable List<ScopedBlock> earlier) {
        String path = open.pathOf(part.name());
        int wanted = part.kind().hasLabel() ? 1 : 0;
        String problem = null;
        if (!part.kind().isBlock() && !part.kind().isSingle()) {
            problem = path + " is an attribute; write " + part.name() + " = VALUE";
        } else if (block.labels().size() != wanted) {
            problem = wanted == 0
                    ? path + " takes no label; remove it"
                    : path + " needs one label; write " + part.name() + " \"NAME\" { … }";
        } else if (part.kind().isSingle() && earlier != null) {
            problem = path + " stands here twice; put all into the one on line "
                    + earlier.get(0).block().place().line();
        } else if (part.kind().isSingle() && open.fields().containsKey(part.jsonField())) {
            problem = path + " is set as an attribute too; keep one of them";
        }
        if (problem != null) {
            findings.add(block.place(), problem);
        }
        return problem == null;
    }

    private void add(Open open, Part part, List<ScopedBlock> blocks, @Nullable Json vault) {
        if (part.kind() == Kind.INHERITED) {
            return;
        }
        List<Json> objects = new ArrayList<>();
        Map<String, Json> byLabel = new LinkedHashMap<>();
        for (ScopedBlock block : blocks) {
            Json json = block(open, part, block, vault);
            if (json != null) {
                objects.add(json);
                block.block().labels().forEach(label -> byLabel.put(label.text(), json));
            }
        }
        Json.Place place = AttributeMapping.place(blocks.get(0).block().place());
        if (objects.isEmpty()) {
            return;
        }
        if (part.kind().isSingle()) {
            open.fields().put(part.jsonField(), objects.get(0));
        } else if (part.kind() == Kind.KEYED) {
            open.fields().put(part.jsonField(), new Json.Obj(byLabel, place));
        } else if (part.kind() == Kind.IDENTITIES) {
            Identities.add(objects, open.fields());
        } else {
            open.fields().put(part.jsonField(), new Json.Arr(objects, place));
        }
        if (!part.kind().isSingle() && open.fields().containsKey(part.jsonField())) {
            names.put(open.fields().get(part.jsonField()), open.pathOf(part.name()));
        }
    }

    /** The JSON of one block; null if it could not be read. */
    private @Nullable Json block(Open open, Part part, ScopedBlock scoped, @Nullable Json vault) {
        Block block = scoped.block();
        String label = block.labels().isEmpty() ? "" : block.labels().get(0).text();
        String path = open.pathOf(part.name()) + (label.isEmpty() ? "" : "." + WrittenNames.printable(label));
        if (part.kind() == Kind.CONTENT) {
            try {
                Json json = contents.object(block.body(), scoped.scope());
                names.put(json, path);
                return json;
            } catch (HclFault fault) {
                findings.add(fault.place(), path + ": " + fault.message());
                return null;
            }
        }
        if (part.kind() == Kind.MAP || part.kind() == Kind.LISTS) {
            return texts(scoped, part.kind(), path);
        }
        HclBody body = block.body();
        if (part.kind() == Kind.CONDITIONS) {
            try {
                body = Conditions.plain(body);
            } catch (HclFault fault) {
                findings.add(fault.place(), path + "." + fault.message());
                return null;
            }
        }
        Json.Obj object = object(body, scoped.scope(), part.innerType(), path, vault);
        if (part.kind().hasLabel()) {
            Json.Place labelAt = AttributeMapping.place(block.labels().get(0).place());
            Json name = new Json.Text(label, labelAt);
            switch (part.kind()) {
                case VALUED -> object.fields().put("Value", name);
                case LABELLED -> object.fields().put("Label", name);
                case VERTICAL -> object.fields().put("Type", new Json.Text("vertical_" + label, labelAt));
                default -> object.fields().put("Name", name);
            }
            names.put(name, path);
        }
        if (part.kind() == Kind.VERTICAL && !label.equals("cpu") && !label.equals("mem")) {
            findings.add(block.place(), path + " scales nothing; write scaling \"cpu\" or scaling \"mem\"");
        }
        if (part.kind() == Kind.CONDITIONS) {
            Conditions.complete(object.fields(), AttributeMapping.place(block.place()));
        } else if (part.kind() == Kind.NETWORKS) {
            Ports.divide(object.fields()).forEach(ports -> names.put(ports, path + ".port"));
        }
        return object;
    }

    /** The attributes of a block such as {@code env}. */
    private Json texts(ScopedBlock scoped, Kind kind, String path) {
        Map<String, Json> texts = new LinkedHashMap<>();
        for (Attribute attribute : scoped.block().body().attributes().values()) {
            try {
                Json json = attributes.json(attribute, scoped.scope(), kind == Kind.MAP ? Kind.TEXT : Kind.TEXTS);
                if (json == null) {
                    throw new HclFault(attribute.value().place(), "is null; give it a value, or remove it");
                }
                texts.put(attribute.name(), json);
                names.put(json, path + "." + attribute.name());
            } catch (HclFault fault) {
                findings.add(fault.place(), message(path + "." + attribute.name(), fault));
            }
        }
        for (Block block : scoped.block().body().blocks()) {
            findings.add(block.place(), path + " has only attributes; write " + block.type() + " = VALUE");
        }
        Json json = new Json.Obj(texts, AttributeMapping.place(scoped.block().place()));
        names.put(json, path);
        return json;
    }

    private static Map<String, String> advice() {
        Map<String, String> advice = new TreeMap<>(Map.of("max_run_duration", "move it to a group"));
        for (SettingSet settings : SpecSettings.OF_JOBS) {
            String owner = settings.equals(SpecSettings.JOB) ? "the job" : "a " + settings.record();
            JobBlocks.BlockType type = JobBlocks.type(settings.record());
            for (Setting<?> setting : settings.all()) {
                List<String> path = setting.path();
                if (!path.isEmpty() && type.part(path.get(0)).isSetting()) {
                    advice.put(path.get(0), "move it to " + owner);
                } else if (!path.isEmpty()) {
                    advice.put(path.get(1), "move it to the " + path.get(0) + " of " + owner);
                }
            }
        }
        return advice;
    }
}
