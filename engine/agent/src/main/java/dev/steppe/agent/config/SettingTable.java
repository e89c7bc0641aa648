package dev.steppe.agent.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * What each setting of an agent means. {@code steppe config explain --describe} and the reference of settings are made
 * of this table. Texts mark code with backticks. Immutable.
 */
public final class SettingTable {
    private static final String LABEL = ".NAME.";

    /** Settings that belong together; {@code notes} apply to all of them, with one line for each paragraph. */
    public record Topic(String title, String notes, List<Entry> entries) {}

    /**
     * One setting.
     *
     * @param path as in {@link Setting}, with {@code NAME} for the label of a block
     * @param computedDefault describes a default that is no constant; otherwise empty, as the reader reports it
     */
    public record Entry(String path, String computedDefault, String meaning) {
        Entry(String path, String meaning) {
            this(path, "", meaning);
        }

        /** Whether this entry is about {@code setting}. */
        public boolean describes(Setting setting) {
            int label = path.indexOf(LABEL);
            return label < 0
                    ? setting.path().equals(path)
                    : setting.path().startsWith(path.substring(0, label + 1))
                            && setting.path().endsWith(path.substring(label + LABEL.length() - 1));
        }
    }

    private SettingTable() {}

    /** All settings, in the order in which a reader needs them. */
    public static List<Topic> topics() {
        return Stream.of(
                        GeneralSettingTopics.ALL,
                        ServerSettingTopics.ALL,
                        ClientSettingTopics.ALL,
                        ProviderSettingTopics.ALL)
                .flatMap(List::stream)
                .toList();
    }

    /** Settings or blocks of Nomad's agent that only cause a warning, with the reason that the warning gives. */
    public record Unused(List<String> paths, String reason) {}

    /** Nomad's settings for features that Steppe lacks. The readers of some blocks warn of a few more. */
    public static List<Unused> unused() {
        return NomadSettings.unused();
    }
}
