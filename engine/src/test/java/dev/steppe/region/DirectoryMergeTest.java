package dev.steppe.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Identity;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.keyvalue.FederatedRegion.Standing;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.region.DirectoryMerge.Cause;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The directories of several regions, which exchange their rows in an order that the test chooses. */
final class DirectoryMergeTest {
    private long nextId = 1;

    private final Cluster east = new Cluster("east", "e1");
    private final Cluster west = new Cluster("west", "w1", "w2", "w3");
    private final Cluster north = new Cluster("north", "n1");

    private final class Cluster {
        private final String name;
        private DirectoryMerge directory;
        private Set<String> configuredNames = Set.of();
        private boolean findsOthersSilent;
        /** False for a copy that merely has the addresses in its configuration. */
        private boolean isAtItsAddresses = true;

        private Cluster(String name, String... addresses) {
            this.name = name;
            long id = nextId++;
            directory = new DirectoryMerge(
                    new FederatedRegion(name, new Identity(id, id, 7), Standing.FIRST, 1, servers(addresses), false),
                    new TreeMap<>(),
                    configuredNames);
        }

        private void configure(String... otherRegions) {
            configuredNames = Set.of(otherRegions);
            directory = new DirectoryMerge(row(name), directory.rows(), configuredNames);
        }

        private FederatedRegion row(String region) {
            return Objects.requireNonNull(directory.rows().get(region), region);
        }

        private List<FederatedRegion> rows() {
            return List.copyOf(directory.rows().values());
        }

        private List<String> members() {
            return rows().stream()
                    .filter(row -> !row.hasLeft())
                    .map(FederatedRegion::name)
                    .toList();
        }

        private void moveTo(String... addresses) {
            directory =
                    new DirectoryMerge(row(name).withServers(servers(addresses)), directory.rows(), configuredNames);
        }

        private Cluster restoredAt(String... addresses) {
            Cluster restored = new Cluster(name, addresses);
            Identity identity = new Identity(nextId++, row(name).identity().lineage(), 8);
            restored.directory = new DirectoryMerge(
                    new FederatedRegion(name, identity, row(name).standing(), 1, servers(addresses), true),
                    directory.rows(),
                    configuredNames);
            return restored;
        }

        private @Nullable RefusalCode hears(Cluster sender) {
            return hears(sender, sender.rows(), Cause.GOSSIP);
        }

        private @Nullable RefusalCode hears(Cluster sender, List<FederatedRegion> rows, Cause cause) {
            FederatedRegion known = directory.rows().get(sender.name);
            List<String> reached = sender.row(sender.name).servers().stream()
                    .filter(server -> sender.isAtItsAddresses
                            && known != null
                            && known.servers().contains(server))
                    .map(Server::address)
                    .toList();
            DirectoryMerge merge = directory.copy();
            Refusal refusal =
                    merge.merge(new DirectoryMerge.Sender(sender.name, findsOthersSilent, reached), rows, cause);
            directory = refusal == null ? merge : directory;
            return refusal == null ? null : refusal.code();
        }

        private @Nullable RefusalCode joins(Cluster other, Cause cause) {
            DirectoryMerge beforeTrial = other.directory;
            RefusalCode refusal = other.hears(this, rows(), cause);
            other.directory = beforeTrial;
            refusal = refusal == null ? hears(other, other.rows(), cause) : refusal;
            return refusal == null ? other.hears(this, rows(), cause) : refusal;
        }
    }

    private static List<Server> servers(String... addresses) {
        return Arrays.stream(addresses)
                .map(address -> new Server(address.charAt(1) - '0', address, ""))
                .toList();
    }

    private void federate() {
        assertNull(west.joins(east, Cause.OPERATOR_JOIN));
        assertNull(north.joins(west, Cause.CONFIGURED_JOIN));
        assertNull(east.hears(west));
        assertNull(east.hears(north));
    }

    private static void gossipBothWays(Cluster first, Cluster second) {
        assertNull(first.hears(second));
        assertNull(second.hears(first));
    }

    @Test
    void refusesARegionThatOnlyNamesThisOne() {
        west.configure("east");
        assertEquals(RefusalCode.REGION_NOT_JOINED, east.hears(west));
        assertNull(north.joins(east, Cause.OPERATOR_JOIN));
        assertEquals(RefusalCode.REGION_NOT_JOINED, east.hears(west));
        assertEquals(List.of("east", "north"), east.members());
    }

    @Test
    void configuredRegionsAreIntroducedToEachOtherOnlyByAJoin() {
        east.configure("west", "north");
        for (Cluster spoke : List.of(west, north, west)) {
            spoke.configure("east");
            gossipBothWays(east, spoke);
        }
        assertEquals(List.of("east", "west"), west.members());
        assertEquals(RefusalCode.REGION_NOT_JOINED, north.hears(west));

        Cluster south = new Cluster("south", "s1");
        assertNull(south.joins(east, Cause.OPERATOR_JOIN));
        gossipBothWays(east, south);
        gossipBothWays(east, west);
        gossipBothWays(south, west);
        assertEquals(List.of("east", "north", "south", "west"), south.members());
        assertEquals(List.of("east", "south", "west"), west.members());
    }

    @Test
    void joiningOneRegionMakesAllKnown() {
        federate();
        for (Cluster cluster : List.of(east, west, north)) {
            assertEquals(List.of("east", "north", "west"), cluster.members());
        }
    }

    @Test
    void regionsAgreeOnTheNewestServersHoweverGossipIsDelayed() {
        federate();
        Random random = new Random(31);
        List<Cluster> all = List.of(east, west, north);
        List<Runnable> sent = new ArrayList<>();
        for (int step = 0; step < 500; step++) {
            Cluster sender = all.get(random.nextInt(3));
            sender.moveTo(sender.name.charAt(0) + "" + (1 + random.nextInt(9)));
            List<FederatedRegion> rows = sender.rows();
            all.stream()
                    .filter(receiver -> !receiver.name.equals(sender.name))
                    .forEach(receiver -> sent.add(() -> assertNull(receiver.hears(sender, rows, Cause.GOSSIP))));
            sent.get(random.nextInt(sent.size())).run();
        }
        while (!sent.isEmpty()) {
            sent.remove(random.nextInt(sent.size())).run();
        }
        for (Cluster cluster : all) {
            assertEquals(List.of(east.row("east"), north.row("north"), west.row("west")), cluster.rows());
        }
    }

    /**
     * Servers move, and regions are removed, joined again and restored from old backups, while gossip is delayed,
     * repeated and lost. Once gossip flows, and the operator has joined the restored regions that are refused, all
     * members have the same rows, which describe the clusters that run. Only a join undoes a departure.
     */
    @Test
    void regionsAgreeAfterAnyHistoryOfDeparturesJoinsAndRestores() {
        for (long seed = 0; seed < 500; seed++) {
            try {
                new History(seed).run();
            } catch (AssertionError failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
    }

    /** The first region is the witness: it is never removed or restored. */
    private final class History {
        private static final List<String> NAMES = List.of("a", "b", "c", "d");

        private final Random random;
        private final TreeMap<String, Cluster> running = new TreeMap<>();
        private final TreeMap<String, DirectoryMerge> backups = new TreeMap<>();
        private final List<Runnable> inFlight = new ArrayList<>();
        private final Set<String> removedByWitness = new TreeSet<>();
        private final Set<String> joinedAgain = new TreeSet<>();
        private final Set<String> restored = new TreeSet<>();
        private final Cluster witness;

        private History(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            NAMES.forEach(name -> start(new Cluster(name, name + "1")));
            witness = running("a");
            NAMES.stream().skip(1).forEach(name -> assertNull(running(name).joins(witness, Cause.CONFIGURED_JOIN)));
            settle();
            running.forEach((name, cluster) -> backups.put(name, cluster.directory.copy()));
        }

        private Cluster running(String name) {
            return Objects.requireNonNull(running.get(name));
        }

        private void start(Cluster cluster) {
            cluster.findsOthersSilent = true;
            running.put(cluster.name, cluster);
        }

        private void run() {
            for (int step = 0; step < 80; step++) {
                step(running(NAMES.get(random.nextInt(4))), running(NAMES.get(1 + random.nextInt(3))));
            }
            Collections.shuffle(inFlight, random);
            List.copyOf(inFlight).forEach(Runnable::run);
            settle();
            joinRefusedRestores();

            for (String name : witness.members()) {
                assertEquals(running(name).row(name), witness.row(name));
                assertEquals(memberRows(witness), memberRows(running(name)), name);
                assertTrue(joinedAgain.contains(name) || !removedByWitness.contains(name), name);
            }
        }

        private void step(Cluster any, Cluster other) {
            int draw = random.nextInt(100);
            boolean isPair = !any.name.equals(other.name) && any.members().contains(any.name);
            if (draw < 35) {
                inFlight.addAll(gossipOf(any));
            } else if (draw < 80 && !inFlight.isEmpty()) {
                int index = random.nextInt(inFlight.size());
                Runnable delivery = draw < 50 ? inFlight.get(index) : inFlight.remove(index);
                if (draw < 75) {
                    delivery.run();
                }
            } else if (draw < 85) {
                any.moveTo(any.name + (1 + random.nextInt(3)));
            } else if (draw < 90) {
                backups.put(other.name, other.directory.copy());
            } else if (draw < 94) {
                restore(other);
            } else if (draw < 97 && isPair && any.members().contains(other.name)) {
                any.directory.remove(other.name);
                if (any.equals(witness)) {
                    removedByWitness.add(other.name);
                }
            } else if (draw >= 97 && isPair) {
                join(other, any);
            }
        }

        private void restore(Cluster lost) {
            String address = lost.row(lost.name).servers().get(0).address();
            lost.isAtItsAddresses = false;
            lost.directory = Objects.requireNonNull(backups.get(lost.name)).copy();
            start(lost.restoredAt(address));
            restored.add(lost.name);
        }

        private void join(Cluster joining, Cluster other) {
            joinedAgain.addAll(List.of(joining.name, other.name));
            assertNull(joining.joins(other, Cause.OPERATOR_JOIN), joining.name + " joins " + other.name);
        }

        /** A delivery to each region that the sender knows. A sender that has left gets the rows that show it. */
        private List<Runnable> gossipOf(Cluster sender) {
            List<FederatedRegion> rows = sender.rows();
            return sender.members().stream()
                    .filter(name -> !name.equals(sender.name)
                            && !sender.row(sender.name).hasLeft())
                    .<Runnable>map(name -> () -> {
                        if (running(name).hears(sender, rows, Cause.GOSSIP) == RefusalCode.REGION_LEFT) {
                            RefusalCode unused = sender.hears(running(name));
                        }
                    })
                    .toList();
        }

        private void settle() {
            for (int round = 0; round < 2 * NAMES.size(); round++) {
                running.values().forEach(cluster -> gossipOf(cluster).forEach(Runnable::run));
            }
        }

        /** A restored region may be at addresses that are not known yet, or believe a departure that a join ended. */
        private void joinRefusedRestores() {
            for (String name : restored) {
                for (Cluster other : running.values()) {
                    boolean areMembers = witness.members().containsAll(List.of(name, other.name));
                    if (areMembers
                            && !other.name.equals(name)
                            && (other.hears(running(name)) != null
                                    || running(name).hears(other) != null)) {
                        join(running(name), other);
                        settle();
                    }
                }
            }
        }

        private static List<FederatedRegion> memberRows(Cluster cluster) {
            return cluster.members().stream().map(cluster::row).toList();
        }
    }

    @Test
    void aRegionThatLeftStaysOutUntilAnOperatorJoinsIt() {
        federate();
        east.directory.remove("west");
        west.moveTo("w4");
        assertNull(north.hears(west));
        assertNull(east.hears(north));
        assertNull(north.hears(east));
        assertEquals(List.of("east", "north"), north.members());
        assertEquals(RefusalCode.REGION_LEFT, north.hears(west));
        assertEquals(RefusalCode.REGION_LEFT, west.joins(north, Cause.CONFIGURED_JOIN));
        assertEquals(RefusalCode.REGION_LEFT, north.joins(west, Cause.CONFIGURED_JOIN));
        assertEquals(RefusalCode.REGION_LEFT, west.restoredAt("w4").joins(north, Cause.CONFIGURED_JOIN));

        assertNull(west.hears(north));
        assertEquals(List.of(), west.members(), "it has learned that it left");

        assertNull(west.joins(north, Cause.OPERATOR_JOIN));
        assertNull(north.hears(east), "which has not heard of the join");
        assertNull(east.hears(west));
        for (Cluster cluster : List.of(east, west, north)) {
            assertEquals(List.of("east", "north", "west"), cluster.members());
        }
    }

    @Test
    void aRegionThatNeverDescribedItselfCanLeave() {
        east.directory.remove("west");
        assertEquals(RefusalCode.REGION_LEFT, east.hears(west));
        assertNull(east.joins(west, Cause.OPERATOR_JOIN));
        assertNull(east.hears(west));
        assertEquals(east.rows(), west.rows());
        assertFalse(east.row("west").hasLeft());
    }

    @Test
    void refusesASecondClusterWithAKnownNameUntilTheFirstHasLeft() {
        federate();
        east.findsOthersSilent = true;
        Cluster second = new Cluster("west", "x1");
        Cluster south = new Cluster("south", "s1");
        assertEquals(RefusalCode.REGION_NAME_TAKEN, east.hears(second));
        assertEquals(RefusalCode.REGION_NAME_TAKEN, second.joins(east, Cause.OPERATOR_JOIN));
        assertEquals(RefusalCode.REGION_NAME_TAKEN, east.joins(second, Cause.OPERATOR_JOIN));
        assertEquals(List.of("west"), second.members());
        assertNull(south.joins(second, Cause.OPERATOR_JOIN));
        assertEquals(RefusalCode.REGION_NAME_TAKEN, south.joins(east, Cause.OPERATOR_JOIN));

        east.directory.remove("west");
        assertNull(south.joins(east, Cause.CONFIGURED_JOIN));
        assertNull(north.hears(east));
        assertEquals(servers("x1"), north.row("west").servers());
        assertEquals(RefusalCode.REGION_NAME_TAKEN, north.hears(west));
    }

    @Test
    void aRestoredRegionSucceedsTheOriginalOnlyOnceThatIsSilent() {
        federate();
        Cluster restored = west.restoredAt("w1");
        assertEquals(RefusalCode.REGION_NAME_TAKEN, east.hears(restored));
        east.findsOthersSilent = true;
        assertNull(east.hears(restored));
        assertNull(restored.hears(east));
        assertNull(north.hears(east));
        assertNull(north.hears(restored));
        assertEquals(servers("w1"), north.row("west").servers());
        west.moveTo("w2", "w3");
        assertEquals(RefusalCode.REGION_NAME_TAKEN, north.hears(west));
    }

    @Test
    void aCopyElsewhereSucceedsASilentRegionOnlyByAnOperatorsJoin() {
        federate();
        Cluster copy = west.restoredAt("w1", "w2", "w3");
        copy.isAtItsAddresses = false;
        assertEquals(RefusalCode.REGION_NAME_TAKEN, copy.joins(east, Cause.OPERATOR_JOIN));
        east.findsOthersSilent = true;
        assertEquals(RefusalCode.REGION_NAME_TAKEN, east.hears(copy));
        assertEquals(RefusalCode.REGION_NAME_TAKEN, copy.joins(east, Cause.CONFIGURED_JOIN));
        assertNull(copy.joins(east, Cause.OPERATOR_JOIN));
        assertTrue(east.row("west").isSameCluster(copy.row("west")));
    }

    @Test
    void copiesThatHaveAdmittedEachOtherSucceedNoOriginal() {
        federate();
        Cluster copyOfEast = east.restoredAt("c1");
        Cluster copyOfWest = west.restoredAt("d1");
        copyOfEast.findsOthersSilent = true;
        copyOfWest.findsOthersSilent = true;
        assertNull(copyOfEast.joins(copyOfWest, Cause.OPERATOR_JOIN));
        assertEquals(RefusalCode.REGION_NAME_TAKEN, north.hears(copyOfWest));
        assertEquals(RefusalCode.REGION_NAME_TAKEN, north.hears(copyOfEast));
    }

    @Test
    void aRestoreDoesNotUndoADepartureThatIsStillOnItsWay() {
        federate();
        east.directory.remove("west");
        assertNull(north.hears(west.restoredAt("w1", "w2", "w3")));
        gossipBothWays(east, north);
        assertEquals(List.of("east", "north"), east.members());
        assertEquals(List.of("east", "north"), north.members());
    }

    @Test
    void anEmptyClusterSucceedsARegionAtMostOfItsAddresses() {
        federate();
        assertEquals(RefusalCode.REGION_NAME_TAKEN, east.hears(new Cluster("west", "w1")));
        Cluster rebuilt = new Cluster("west", "w1", "w2", "w9");
        rebuilt.configure("east");
        assertNull(rebuilt.hears(east));
        assertNull(east.hears(rebuilt));
        assertTrue(east.row("west").isSameCluster(rebuilt.row("west")));
    }

    @Test
    void messagesKeepTheirBytes() throws MalformedBytes {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        List<String> hex = new ArrayList<>();
        for (DirectoryMessage message : List.of(
                new DirectoryMessage.Hello(5),
                new DirectoryMessage.Gossip(List.of()),
                new DirectoryMessage.GossipRefused("no", List.of()),
                new DirectoryMessage.JoinRequest(true, false, List.of()),
                new DirectoryMessage.JoinResponse("", List.of()),
                new DirectoryMessage.Gossip(west.rows()))) {
            int length = DirectoryMessageCodec.encode(message, buffer);
            assertTrue(DirectoryMessageCodec.accepts(buffer, 0, length));
            assertEquals(message, DirectoryMessageCodec.decode(buffer, 0, length));
            assertThrows(MalformedBytes.class, () -> DirectoryMessageCodec.decode(buffer, 0, length - 1));
            assertTrue(assertThrows(MalformedBytes.class, () -> new RegionMessageCodec().decode(buffer, 0, length))
                    .isUnsupported());
            hex.add(HexFormat.of().formatHex(buffer.byteArray(), 0, length));
        }
        assertEquals(
                List.of("0009010500000000000000", "00090200", "000903046e6f00", "000904010000", "0009050000"),
                hex.subList(0, 5));
    }
}
