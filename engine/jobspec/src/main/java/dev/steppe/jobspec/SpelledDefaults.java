package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.jobspec.JobBlocks.Part;
import dev.steppe.model.job.Opaque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the defaults that a submission spells out and its stored version does not. A job that was read from the API has
 * all of them. Blocks of a list are paired by position.
 *
 * @param stored the fields of a block of the stored version
 * @param implied the same with its {@link ImpliedFields}
 */
record SpelledDefaults(BlockType type, Map<String, Json> stored, Map<String, Json> implied) {
    /** The {@code kept} fields of the submission's block without these defaults. */
    Opaque removedFrom(Opaque kept) throws OperatingFault {
        return UnknownFields.of(removedFrom(KeptFields.together(kept, Opaque.NONE, Set.of())));
    }

    private SortedMap<String, Json> removedFrom(Map<String, Json> submitted) {
        SortedMap<String, Json> rest = new TreeMap<>();
        submitted.forEach((name, value) -> {
            Part part = type.ofField(name);
            if (stored.containsKey(name) || !meaning(name, value).equals(meaning(name, implied.get(name)))) {
                boolean hasFields = part != null && part.kind().isBlock() && part.kind() != JobBlocks.Kind.KEYED;
                rest.put(
                        name,
                        part != null && hasFields
                                ? inner(part.innerType(), value, stored.get(name), implied.get(name))
                                : value);
            }
        });
        return rest;
    }

    private String meaning(String name, @Nullable Json value) {
        return JsonText.compact(CanonicalFields.MEANING.of(type, value == null ? Map.of() : Map.of(name, value)));
    }

    /** A block that the stored version does not have stays as it was submitted. */
    private static Json inner(BlockType type, Json submitted, @Nullable Json stored, @Nullable Json implied) {
        if (submitted instanceof Json.Obj block && implied instanceof Json.Obj filled) {
            Map<String, Json> written = stored instanceof Json.Obj old ? old.fields() : Map.of();
            return new Json.Obj(
                    new SpelledDefaults(type, written, filled.fields()).removedFrom(block.fields()), block.place());
        } else if (submitted instanceof Json.Arr list
                && stored instanceof Json.Arr old
                && implied instanceof Json.Arr filled) {
            List<Json> items = new ArrayList<>(list.items());
            int pairCount = Math.min(
                    items.size(), Math.min(old.items().size(), filled.items().size()));
            for (int i = 0; i < pairCount; i++) {
                items.set(
                        i,
                        inner(
                                type,
                                items.get(i),
                                old.items().get(i),
                                filled.items().get(i)));
            }
            return new Json.Arr(items, list.place());
        }
        return submitted;
    }
}
