package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;

/** The ids that begin with a prefix by context, and whether a context has more of them. */
@Schema("SearchResult")
public record SearchResult(
        Map<String, List<String>> matches,
        Map<String, Boolean> truncations,
        @JsonUnwrapped ReadMeta meta) {
    /** The same for names that contain a text. */
    @Schema("FuzzyResult")
    public record Fuzzy(
            Map<String, List<Match>> matches,
            Map<String, Boolean> truncations,
            @JsonUnwrapped ReadMeta meta) {}

    /** {@code id} is the name that matches, and {@code scope} leads to the object that has it. */
    public record Match(String id, List<String> scope) {}
}
