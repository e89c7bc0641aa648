package dev.steppe.jobfile;

import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.Expression;
import dev.steppe.hcl.HclBody;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclValue;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import dev.steppe.hcl.ScopedBlock;
import dev.steppe.jobspec.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Translates blocks that drivers and autoscalers read, such as {@code config}, to JSON as Nomad's command does, so that
 * the same file is the same job for both: a block is a list of one object, also if it is written as <code>name = { … }
 * </code>, and a label is an object around it.
 */
final class ContentMapping {
    private final Evaluator evaluator;

    ContentMapping(Evaluator evaluator) {
        this.evaluator = evaluator;
    }

    Json.Obj object(HclBody body, Scope scope) throws HclFault {
        Map<String, Json> fields = new TreeMap<>();
        for (Attribute attribute : body.attributes().values()) {
            HclValue value = evaluator.evaluate(attribute.value(), scope);
            Place at = attribute.value().place();
            evaluator.spend(value.weight(), at);
            Json.Place place = AttributeMapping.place(at);
            Json json = AttributeMapping.free(value, place);
            if (!(json instanceof Json.Null)) {
                boolean isLikeBlock = attribute.value() instanceof Expression.Fields;
                fields.put(attribute.name(), isLikeBlock ? new Json.Arr(List.of(json), place) : json);
            }
        }
        Map<String, List<Json>> blocks = new TreeMap<>();
        for (ScopedBlock block : ScopedBlock.in(body, scope, evaluator)) {
            Json.Place place = AttributeMapping.place(block.block().place());
            Json json = object(block.block().body(), block.scope());
            List<HclBody.Label> labels = block.block().labels();
            for (int i = labels.size() - 1; i >= 0; i--) {
                json = new Json.Obj(Map.of(labels.get(i).text(), new Json.Arr(List.of(json), place)), place);
            }
            String type = block.block().type();
            if (fields.containsKey(type)) {
                throw new HclFault(block.block().place(), type + " is set as an attribute too; remove one of them");
            }
            blocks.computeIfAbsent(type, _ -> new ArrayList<>()).add(json);
        }
        blocks.forEach(
                (type, list) -> fields.put(type, new Json.Arr(list, list.get(0).place())));
        return new Json.Obj(fields, AttributeMapping.place(body.place()));
    }
}
