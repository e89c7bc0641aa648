package dev.steppe.hcl;

import dev.steppe.hcl.HclBody.Block;
import dev.steppe.hcl.HclBody.Label;
import dev.steppe.hcl.LoopRun.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A block and the names that its expressions may use. */
public record ScopedBlock(Block block, Scope scope) {
    private static final Set<String> KNOWN = Set.of("for_each", "iterator", "labels");
    private static final long WORK_OF_BLOCK = 1_000;
    private static final int WORK_OF_PART = 100;

    /** The blocks of {@code body}; a {@code dynamic} block stands for one block for each item of its list. */
    public static List<ScopedBlock> in(HclBody body, Scope scope, Evaluator evaluator) throws HclFault {
        List<ScopedBlock> blocks = new ArrayList<>();
        for (Block block : body.blocks()) {
            if (block.type().equals("dynamic") && block.labels().size() == 1) {
                blocks.addAll(expanded(block, scope, evaluator));
            } else {
                blocks.add(charged(block, scope, evaluator));
            }
        }
        return blocks;
    }

    /** A block inside a dynamic block is read many times, so its parts are charged even if they compute nothing. */
    private static ScopedBlock charged(Block block, Scope scope, Evaluator evaluator) throws HclFault {
        long steps = (long) WORK_OF_PART * (1 + block.body().blocks().size())
                + block.type().length();
        for (Label label : block.labels()) {
            steps += WORK_OF_PART + label.text().length();
        }
        for (String name : block.body().attributes().keySet()) {
            steps += WORK_OF_PART + name.length();
        }
        evaluator.spend(steps, block.place());
        return new ScopedBlock(block, scope);
    }

    private static List<ScopedBlock> expanded(Block dynamic, Scope scope, Evaluator evaluator) throws HclFault {
        String type = dynamic.labels().get(0).text();
        Map<String, HclBody.Attribute> attributes = dynamic.body().attributes();
        HclBody.Attribute list = attributes.get("for_each");
        List<Block> contents = dynamic.body().blocks();
        if (list == null
                || contents.size() != 1
                || !contents.get(0).type().equals("content")
                || !KNOWN.containsAll(attributes.keySet())) {
            throw new HclFault(
                    dynamic.place(),
                    "A dynamic block has for_each = LIST, one block content { … }, and maybe iterator and labels");
        }
        HclBody.Attribute iterator = attributes.get("iterator");
        String name = type;
        if (iterator != null) {
            if (!(iterator.value() instanceof Expression.Name written)) {
                throw new HclFault(iterator.value().place(), "The iterator must be a name without quotes");
            }
            name = written.name();
        }
        List<ScopedBlock> blocks = new ArrayList<>();
        for (Entry entry : LoopRun.entries(
                evaluator.evaluate(list.value(), scope), list.value().place(), evaluator)) {
            evaluator.spend(WORK_OF_BLOCK, dynamic.place());
            Map<String, HclValue> item = new TreeMap<>(Map.of("key", entry.key(), "value", entry.value()));
            Scope inner = scope.with(Map.of(name, HclValue.Mapping.of(item)));
            List<Label> labels = labels(attributes.get("labels"), inner, evaluator);
            blocks.add(charged(new Block(type, labels, contents.get(0).body(), dynamic.place()), inner, evaluator));
        }
        return blocks;
    }

    private static List<Label> labels(HclBody.@Nullable Attribute labels, Scope scope, Evaluator evaluator)
            throws HclFault {
        List<Label> texts = new ArrayList<>();
        if (labels == null) {
            return texts;
        }
        Place place = labels.value().place();
        HclValue value = evaluator.evaluate(labels.value(), scope);
        if (!(value instanceof HclValue.Sequence list)) {
            throw new HclFault(place, "The labels are " + value.kind() + "; they must be a list of texts");
        }
        for (HclValue item : list.items()) {
            texts.add(new Label(evaluator.key(item, place), place));
        }
        return texts;
    }
}
