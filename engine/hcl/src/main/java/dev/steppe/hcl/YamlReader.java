package dev.steppe.hcl;

import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Sequence;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Makes a value of one YAML document, from the events of SnakeYAML Engine. An alias shares the value of its anchor and
 * is charged its whole weight, so a short document cannot stand for a huge value.
 */
final class YamlReader {
    /** The scanner makes several objects for each token, and for each line. */
    private static final int STEPS_PER_CHAR = 4;

    private final Iterator<Event> events;
    private final WorkBudget budget;
    private final Map<String, HclValue> anchors = new HashMap<>();

    private YamlReader(Iterator<Event> events, WorkBudget budget) {
        this.events = events;
        this.budget = budget;
    }

    /** The value of the document; the place of a fault is one of the YAML. */
    static HclValue value(String yaml, WorkBudget budget) throws HclFault {
        budget.spend((long) STEPS_PER_CHAR * yaml.length());
        LoadSettings settings = LoadSettings.builder()
                .setBufferSize(yaml.length() + 1) // A long scalar is copied for each buffer that it spans.
                .setCodePointLimit(Integer.MAX_VALUE)
                .build();
        try {
            return new YamlReader(new Parse(settings).parseString(yaml).iterator(), budget).document();
        } catch (MarkedYamlEngineException e) {
            throw new HclFault(place(e.getProblemMark()), Excerpt.of(e.getProblem()));
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw new HclFault(Place.START, Excerpt.of(String.valueOf(e.getMessage())));
        }
    }

    private static Place place(Optional<Mark> mark) {
        return mark.map(at -> new Place(at.getLine() + 1, at.getColumn() + 1)).orElse(Place.START);
    }

    private static HclFault fault(Event event, String message) {
        return new HclFault(place(event.getStartMark()), message);
    }

    private HclValue document() throws HclFault {
        events.next(); // The start of the stream.
        if (events.next().getEventId() != Event.ID.DocumentStart) {
            throw new HclFault(Place.START, "it is empty");
        }
        HclValue value = node(events.next(), 1);
        events.next(); // The end of the document.
        Event next = events.next();
        if (next.getEventId() != Event.ID.StreamEnd) {
            throw fault(next, "it has a second document; keep one");
        }
        return value;
    }

    private HclValue node(Event event, int depth) throws HclFault {
        budget.spend(WorkBudget.VALUE_STEPS);
        if (event instanceof AliasEvent alias) {
            return aliased(alias);
        }
        Optional<String> anchor = ((NodeEvent) event).getAnchor().map(Object::toString);
        anchor.ifPresent(anchors::remove); // Inside its own node, the name does not mean an earlier one.
        HclValue value = event instanceof ScalarEvent scalar
                ? YamlScalar.of(scalar, place(event.getStartMark()))
                : collection((CollectionStartEvent) event, depth);
        anchor.ifPresent(name -> anchors.put(name, value));
        return value;
    }

    private HclValue aliased(AliasEvent alias) throws HclFault {
        String name = alias.getAlias().getValue();
        HclValue value = anchors.get(name);
        if (value == null) {
            throw fault(alias, "no anchor &" + Excerpt.of(name) + " is complete before its alias");
        }
        if (value.depth() >= Cursor.DEPTH_MAX) {
            throw tooDeep(alias);
        }
        budget.spend(value.weight());
        return value;
    }

    private static HclFault tooDeep(Event event) {
        return fault(event, "it is nested deeper than " + Cursor.DEPTH_MAX + " levels");
    }

    private HclValue collection(CollectionStartEvent start, int depth) throws HclFault {
        if (depth > Cursor.DEPTH_MAX) {
            throw tooDeep(start);
        }
        boolean isMapping = start.getEventId() == Event.ID.MappingStart;
        String ownTag = (isMapping ? Tag.MAP : Tag.SEQ).getValue();
        String tag = start.getTag().orElse(ownTag);
        if (!tag.equals(ownTag) && !tag.equals("!")) {
            throw fault(start, YamlScalar.unfitTag(tag));
        }
        return isMapping ? mapping(depth) : sequence(depth);
    }

    private HclValue sequence(int depth) throws HclFault {
        List<HclValue> items = budget.newList();
        for (Event event = events.next(); event.getEventId() != Event.ID.SequenceEnd; event = events.next()) {
            items.add(node(event, depth + 1));
        }
        return Sequence.of(items);
    }

    /** The keys of a mapping win over merged ones, and those merged first over those merged later. */
    private HclValue mapping(int depth) throws HclFault {
        Map<String, HclValue> fields = new TreeMap<>(ValueOrder.OF_TEXTS);
        for (Event event = events.next(); event.getEventId() != Event.ID.MappingEnd; event = events.next()) {
            HclValue key = node(event, depth + 1);
            HclValue value = node(events.next(), depth + 1);
            if (event instanceof ScalarEvent scalar
                    && scalar.isPlain()
                    && scalar.getValue().equals("<<")) {
                merge(value, fields, event);
                continue;
            }
            String name = key instanceof Null ? "null" : Conversion.text(key);
            if (name == null) {
                throw fault(event, "a key is " + key.kind() + "; it must be a text");
            }
            fields.put(name, value);
        }
        return Mapping.of(fields);
    }

    private void merge(HclValue value, Map<String, HclValue> fields, Event key) throws HclFault {
        for (HclValue source : value instanceof Sequence list ? list.items() : List.of(value)) {
            if (!(source instanceof Mapping map)) {
                throw fault(key, "<< merges " + source.kind() + "; it must be a map or a list of maps");
            }
            budget.spend((long) WorkBudget.VALUE_STEPS * map.fields().size());
            map.fields().forEach(fields::putIfAbsent);
        }
    }
}
