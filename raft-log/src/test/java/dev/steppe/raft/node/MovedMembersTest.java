package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.raft.api.Member;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that return with their directories at other addresses. */
class MovedMembersTest {
    private final InvokedGroup group = new InvokedGroup(3, 417).unstarted();

    private static String hostOf(int id, Set<Integer> movedIds) {
        return (movedIds.contains(id) ? "elsewhere-" : "server-") + id;
    }

    private static List<Member> members(Set<Integer> movedIds) {
        return List.of(1, 2, 3).stream()
                .map(id -> new Member(id, hostOf(id, movedIds), 0))
                .toList();
    }

    /** From then on the log contains the membership with its addresses. */
    private static boolean isPinned(Server server) {
        return server.node.status().group().membership().servers().stream()
                .allMatch(member -> member.directoryId() != 0);
    }

    private static List<String> hosts(Server server) {
        return server.node.status().group().membership().servers().stream()
                .map(Membership.Server::host)
                .toList();
    }

    /** Each bit selects a member that moved. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void findEachOtherAtTheAddressesOfTheNewConfiguration(int movedBits) {
        group.commit(50);
        group.until(
                () -> group.servers.stream().allMatch(MovedMembersTest::isPinned), "the log does not say who is who");
        group.agree();
        Set<Integer> movedIds = Set.copyOf(List.of(1, 2, 3).stream()
                .filter(id -> (movedBits >> (id - 1) & 1) == 1)
                .toList());
        group.servers.forEach(Server::stop);
        for (Server server : group.servers) {
            server.configure(members(movedIds));
            server.start();
        }
        group.commit(50);
        group.agree();
    }

    /** Only the moving member is configured anew; the others learn the address from the log, also after a restart. */
    @Test
    void areFoundByMembersWithTheOldConfiguration() {
        group.commit(50);
        for (int id = 1; id <= 3; id++) {
            Server mover = group.server(id);
            mover.stop();
            mover.configure(members(Set.of(id)));
            mover.start();
            group.commit(50);
            group.agree();
            String host = hostOf(id, Set.of(id));
            group.until(
                    () -> group.servers.stream()
                            .allMatch(server -> hosts(server).contains(host)),
                    "the log does not say where member " + id + " is");
        }
        group.servers.forEach(Server::stop);
        group.servers.forEach(Server::start);
        group.commit(50);
        group.agree();
        assertEquals(List.of("elsewhere-1", "elsewhere-2", "elsewhere-3"), hosts(group.leader()));
    }
}
