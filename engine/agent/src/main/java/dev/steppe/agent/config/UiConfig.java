package dev.steppe.agent.config;

import java.util.List;

/**
 * The {@code ui} block of an agent.
 *
 * @param showsHints whether the {@code nomad} command prints the page's address after its output
 * @param label shown in the page's header, such as {@code production}; may be empty
 */
public record UiConfig(boolean isEnabled, boolean showsHints, String label) {
    /** Without a {@code ui} block. */
    public static final UiConfig DEFAULT = new UiConfig(true, false, "");

    static UiConfig read(ConfigSection section) {
        boolean isEnabled = section.flag("enabled", DEFAULT.isEnabled);
        boolean showsHints = section.flag("show_cli_hints", DEFAULT.showsHints);
        String label = section.section("label").text("text", DEFAULT.label);
        for (String name : List.of("background_color", "text_color")) {
            section.section("label").ignore(name, "the label has the colours of the page's theme");
        }
        section.ignore("content_security_policy", "the page has a fixed policy, and loads nothing from elsewhere");
        for (String name : List.of("consul", "vault")) {
            section.ignore(name, "the page links to no other program");
        }
        return new UiConfig(isEnabled, isEnabled && showsHints, label);
    }
}
