package dev.steppe.jobfile;

import dev.steppe.hcl.Conversion;
import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.Expression;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclValue;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import dev.steppe.jobspec.JobBlocks.Kind;
import dev.steppe.jobspec.Json;
import dev.steppe.text.DurationText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Translates values of attributes to JSON. */
final class AttributeMapping {
    private static final int WHOLE_MAX_DIGITS = 18;

    private final Evaluator evaluator;

    AttributeMapping(Evaluator evaluator) {
        this.evaluator = evaluator;
    }

    static Json.Place place(Place place) {
        return new Json.Place(place.line(), place.column());
    }

    /** The value as {@code kind}; null if the value is null, which counts as absent. */
    @Nullable
    Json json(Attribute attribute, Scope scope, Kind kind) throws HclFault {
        HclValue value = evaluator.evaluate(attribute.value(), scope);
        Place at = attribute.value().place();
        if (value instanceof Null) {
            return null;
        }
        evaluator.spend(value.weight(), at);
        Json json = json(value, attribute.value(), kind);
        if (json == null) {
            String advice = value instanceof Text text
                            && (kind == Kind.TEXTS || kind == Kind.WHOLES)
                            && text.value().length() < 50
                    ? ", such as [\"" + text.value() + "\"]"
                    : "";
            throw new HclFault(at, "is " + shown(value) + "; it must be " + kind.wanted() + advice);
        }
        return json;
    }

    private static String shown(HclValue value) {
        String text = Conversion.text(value);
        if (text == null || value instanceof HclValue.Bool) {
            return value.kind();
        }
        String part = text.length() > 200 ? text.substring(0, 200) + "…" : text;
        String clean = part.replace('\n', ' ').replace('\t', ' ');
        return value instanceof Text ? '"' + clean + '"' : clean;
    }

    private static @Nullable Json json(HclValue value, Expression written, Kind kind) throws HclFault {
        Json.Place place = place(written.place());
        return switch (kind) {
            case TEXT -> text(value, place);
            case WHOLE -> whole(value, place);
            case FLAG -> {
                Boolean flag = Conversion.flag(value);
                yield flag == null ? null : new Json.Bool(flag, place);
            }
            case DURATION -> duration(value, place);
            case TEXTS, WHOLES -> list(value, written, kind == Kind.TEXTS ? Kind.TEXT : Kind.WHOLE);
            case MAP, LISTS -> map(value, written, kind == Kind.MAP ? Kind.TEXT : Kind.TEXTS);
            default -> value instanceof Mapping ? free(value, place) : null;
        };
    }

    private static HclFault misfit(Place place, HclValue item, Kind kind) {
        return new HclFault(place, "contains " + shown(item) + "; each item must be " + kind.wanted());
    }

    private static @Nullable Json text(HclValue value, Json.Place place) {
        String text = Conversion.text(value);
        return text == null ? null : new Json.Text(text, place);
    }

    private static @Nullable Json whole(HclValue value, Json.Place place) {
        BigDecimal number = Conversion.number(value);
        return number == null || number.stripTrailingZeros().scale() > 0
                ? null
                : new Json.Num(number.toBigInteger().toString(), place);
    }

    /** In nanoseconds. */
    private static @Nullable Json duration(HclValue value, Json.Place place) {
        if (!(value instanceof Text text)) {
            return value instanceof Num ? whole(value, place) : null;
        }
        long nanos = DurationText.nanosOf(text.value());
        return nanos < 0 ? null : new Json.Num(String.valueOf(nanos), place);
    }

    private static @Nullable Json list(HclValue value, Expression written, Kind kind) throws HclFault {
        if (!(value instanceof Sequence list)) {
            return null;
        }
        List<Json> items = new ArrayList<>();
        for (int i = 0; i < list.items().size(); i++) {
            boolean isWritten = written instanceof Expression.Items own
                    && own.items().size() == list.items().size();
            Expression at = isWritten ? ((Expression.Items) written).items().get(i) : written;
            Json item = json(list.items().get(i), at, kind);
            if (item == null) {
                throw misfit(at.place(), list.items().get(i), kind);
            }
            items.add(item);
        }
        return new Json.Arr(items, place(written.place()));
    }

    private static @Nullable Json map(HclValue value, Expression written, Kind kind) throws HclFault {
        if (!(value instanceof Mapping map)) {
            return null;
        }
        Map<String, Json> fields = new LinkedHashMap<>();
        for (Map.Entry<String, HclValue> field : map.fields().entrySet()) {
            Json item = json(field.getValue(), written, kind);
            if (item == null) {
                throw misfit(written.place(), field.getValue(), kind);
            }
            fields.put(field.getKey(), item);
        }
        return new Json.Obj(fields, place(written.place()));
    }

    /** Any value as it is. */
    static Json free(HclValue value, Json.Place place) {
        if (value instanceof Num number) {
            return new Json.Num(digits(number.value()), place);
        }
        if (value instanceof Text text) {
            return new Json.Text(text.value(), place);
        }
        if (value instanceof HclValue.Bool flag) {
            return new Json.Bool(flag.value(), place);
        }
        if (value instanceof Sequence list) {
            return new Json.Arr(
                    list.items().stream().map(item -> free(item, place)).toList(), place);
        }
        if (value instanceof Mapping map) {
            Map<String, Json> fields = new LinkedHashMap<>();
            map.fields().forEach((name, field) -> fields.put(name, free(field, place)));
            return new Json.Obj(fields, place);
        }
        return new Json.Null(place);
    }

    /** Numbers that a double cannot hold are rounded to one, as readers of JSON do. */
    private static String digits(BigDecimal number) {
        double rounded = number.doubleValue();
        return number.precision() <= WHOLE_MAX_DIGITS || Double.isInfinite(rounded)
                ? number.toPlainString()
                : new BigDecimal(Double.toString(rounded)).toPlainString();
    }
}
