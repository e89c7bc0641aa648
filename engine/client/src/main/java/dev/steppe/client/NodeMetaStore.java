package dev.steppe.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.machine.CheckedFile;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRules;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link NodeMeta} of a client across restarts. Any thread. */
final class NodeMetaStore {
    private static final System.Logger LOG = System.getLogger(NodeMetaStore.class.getName());
    private static final TypeReference<TreeMap<String, @Nullable String>> DYNAMIC = new TypeReference<>() {};

    private final ClientMachine machine;
    private final Path file;
    private final boolean isLost;
    private volatile NodeMeta meta;

    /** Finds the changes that an earlier client in {@code directory} has kept. */
    NodeMetaStore(ClientMachine machine, Path directory, SortedMap<String, String> configured) {
        this.machine = machine;
        file = directory.resolve("meta");
        Optional<SortedMap<String, @Nullable String>> dynamic =
                machine.onHost(() -> read(file), Optional.of(new TreeMap<>()));
        isLost = dynamic.isEmpty();
        meta = new NodeMeta(configured, dynamic.orElseGet(TreeMap::new));
    }

    /** A damaged file does not keep the client from its running tasks. */
    private static Optional<SortedMap<String, @Nullable String>> read(Path file) {
        try {
            return Optional.of(
                    Files.exists(file) ? Jackson.MAPPER.readValue(CheckedFile.read(file), DYNAMIC) : new TreeMap<>());
        } catch (IOException fault) {
            LOG.log(Level.ERROR, "the dynamic metadata of the node is lost; set it again with node meta apply", fault);
            return Optional.empty();
        }
    }

    /** Whether the changes of an earlier client could not be read, so that the node may lack named amounts. */
    boolean isLost() {
        return isLost;
    }

    NodeMeta current() {
        return meta;
    }

    /** {@code node} with the current metadata. */
    Node publishedBy(Node node) {
        return with(node, meta);
    }

    /** The metadata spells all amounts, so that an operator can unset one. */
    private static Node with(Node node, NodeMeta metadata) {
        return node.toBuilder()
                .amounts(NamedAmounts.NONE)
                .meta(metadata.merged())
                .build();
    }

    /**
     * Applies all {@code changes} to {@code node}, durably, or none. Blocks.
     *
     * @throws OperatingFault if the changes are invalid
     * @throws IOException if they cannot be kept
     */
    synchronized NodeMeta apply(Node node, Map<String, @Nullable String> changes) throws OperatingFault, IOException {
        NodeMeta changed = meta.with(changes);
        String refusal = NodeRules.refusalOfNew(List.of(with(node, changed)));
        if (!refusal.isEmpty()) {
            throw new OperatingFault("servers would refuse the node: " + refusal);
        }
        meta = machine.onHost(
                () -> {
                    CheckedFile.write(file, Jackson.MAPPER.writeValueAsBytes(changed.dynamic()), true);
                    return changed;
                },
                changed);
        return changed;
    }
}
