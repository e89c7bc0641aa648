package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.LeaderRequests;
import java.util.List;

/** How a server reaches the other servers of its region with requests. Called on the leader agent. */
public interface MemberLinks {
    /** No links, and a clock that stands still: before {@link LeaderAgent#connect}. */
    MemberLinks NONE = new MemberLinks() {
        @Override
        public LeaderRequests.Timeouts timeout() {
            return new LeaderRequests.Timeouts(
                    LeaderRequests.Timeouts.WITHOUT_LIMIT, LeaderRequests.Timeouts.WITHOUT_LIMIT, false);
        }

        @Override
        public long clockMs() {
            return 0;
        }
    };

    /** How long requests may take. */
    LeaderRequests.Timeouts timeout();

    /** A monotonic clock in milliseconds. */
    long clockMs();

    /** Opens a link to the member if there is none; its events arrive as {@link LeaderMessage.FromServer}. */
    default void connect(int memberId) {
        // There is no other member.
    }

    /** Where the servers of the region accept requests. */
    default List<GatewayMessage.ServerPlace> places() {
        return List.of();
    }

    /** Where a server accepts requests, also one that is configured but no member yet. */
    default GatewayMessage.ServerPlace placeOf(int memberId) {
        return new GatewayMessage.ServerPlace(memberId, List.of());
    }

    /** The response to a request for which no leader was found in time. */
    default Answer unreachable(long requestId) {
        return new GatewayMessage.Busy(requestId);
    }
}
