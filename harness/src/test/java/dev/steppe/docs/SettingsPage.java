package dev.steppe.docs;

import static dev.steppe.docs.MarkdownPage.code;
import static dev.steppe.docs.MarkdownPage.link;
import static dev.steppe.docs.MarkdownPage.plain;
import static java.util.stream.Collectors.joining;

import dev.steppe.agent.config.Setting;
import dev.steppe.agent.config.SettingTable;
import java.util.List;
import java.util.Set;

/** The reference of an agent's settings: the {@link SettingTable}, with the defaults that the reader reports. */
final class SettingsPage {
    private static final String OF_NOMAD = "Files written for Nomad";

    private SettingsPage() {}

    static String of(List<Setting> read) {
        MarkdownPage page = new MarkdownPage();
        page.heading(1, "Agent settings");
        page.paragraph("Configure an [agent](../operate/agent.md) with these settings. To see the value that each has"
                + " on your machine, and its source:");
        page.paragraph("```sh\nsteppe config explain --describe --config /etc/steppe\n```");
        page.paragraph(SettingTable.topics().stream()
                        .map(topic -> link(topic.title(), topic.title()))
                        .collect(joining(" · "))
                + " · " + link(OF_NOMAD, OF_NOMAD));
        for (SettingTable.Topic topic : SettingTable.topics()) {
            page.heading(2, topic.title());
            topic.notes().lines().map(MarkdownPage::plain).forEach(page::paragraph);
            page.table(
                    List.of("Setting", "Default", "Meaning"),
                    topic.entries().stream()
                            .map(entry -> List.of(code(entry.path()), defaultOf(entry, read), plain(entry.meaning())))
                            .toList());
        }
        page.heading(2, OF_NOMAD);
        page.paragraph("Settings of Nomad without an effect, such as these, cause a warning. A few are"
                + " [refused](../start/differences-from-nomad.md).");
        page.table(
                List.of("Settings", "Why they are ignored"),
                SettingTable.unused().stream()
                        .map(unused -> List.of(
                                unused.paths().stream().map(MarkdownPage::code).collect(joining(", ")),
                                plain(unused.reason())))
                        .toList());
        return page.toString();
    }

    private static String defaultOf(SettingTable.Entry entry, List<Setting> read) {
        if (!entry.computedDefault().isEmpty()) {
            return plain(entry.computedDefault());
        }
        String value = read.stream()
                .filter(setting -> entry.describes(setting) && setting.source().equals("default"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no sample leaves " + entry.path() + " at its default"))
                .value();
        // 1h0m0s and 80.0 are 1h and 80.
        return Set.of("", "[]", "{}").contains(value)
                ? "none"
                : code(value.replaceFirst("(?<=\\d[hm])(0m)?0s$", "").replaceFirst("^(\\d+)\\.0$", "$1"));
    }
}
