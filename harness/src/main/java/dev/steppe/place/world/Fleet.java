package dev.steppe.place.world;

import dev.steppe.jobspec.ObjectReader;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** The nodes of a world; an entry with a count stands for as many nodes. */
final class Fleet {
    private static final int COPIES_MAX = 1_000_000;

    private final ObjectReader world;
    private final DocumentRows documentRows;

    Fleet(ObjectReader world, DocumentRows documentRows) {
        this.world = world;
        this.documentRows = documentRows;
    }

    /**
     * Reads all nodes and adds them to {@link DocumentRows}.
     *
     * @param drivers drivers that the jobs request; a node that lists no drivers gets all of them
     */
    List<NodeReading> read(SortedSet<String> drivers) {
        List<NodeReading> nodes = new ArrayList<>();
        for (ObjectReader document : world.objects("Nodes")) {
            NodeReading read = NodeDocumentReader.read(document);
            if (read.isDriverless()) {
                read = with(read, equipped(read.node(), drivers));
            }
            int copies = document.count("Copies", -1);
            if (copies > COPIES_MAX - nodes.size()) {
                document.problem("Copies", "is " + copies + "; a world may have at most " + COPIES_MAX + " nodes");
                return nodes;
            }
            if (copies < 0) {
                add(document, read, nodes);
            }
            for (int i = 0; i < copies; i++) {
                add(document, with(read, copy(read.node(), "-" + i)), nodes);
            }
        }
        return nodes;
    }

    private void add(ObjectReader document, NodeReading node, List<NodeReading> nodes) {
        if (!documentRows.add(node.node())) {
            document.problem("ID", "is " + node.node().id() + " for the second time; ids must differ");
        }
        nodes.add(node);
    }

    private static NodeReading with(NodeReading read, Node node) {
        return new NodeReading(node, read.status(), read.eligibility(), read.isDriverless());
    }

    private static Node equipped(Node node, SortedSet<String> drivers) {
        TreeMap<String, Boolean> all = new TreeMap<>();
        drivers.forEach(driver -> all.put(driver, true));
        Equipment has = node.equipment();
        return node.toBuilder().equipment(has.toBuilder().drivers(all).build()).build();
    }

    private static Node copy(Node node, String suffix) {
        return node.toBuilder()
                .id(node.id() + suffix)
                .name(node.name() + suffix)
                .attributes(ownUniques(node.attributes(), suffix))
                .meta(ownUniques(node.meta(), suffix))
                .build();
    }

    private static SortedMap<String, String> ownUniques(SortedMap<String, String> texts, String suffix) {
        TreeMap<String, String> own = new TreeMap<>(texts);
        own.replaceAll((key, value) -> key.startsWith("unique.") ? value + suffix : value);
        return own;
    }
}
