package dev.steppe.server;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.region.DirectoryMessage;
import dev.steppe.region.DirectoryMessage.JoinRequest;
import dev.steppe.region.DirectoryMessage.JoinResponse;
import dev.steppe.region.DirectoryMessageCodec;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The joins that this server begins, each over a link of its own. The other region checks this directory first, then
 * this region checks and stores the other's, then the other stores this one: a refusal by either changes neither
 * federation. Owned by the leader agent.
 */
final class RegionJoins {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final long TIMEOUT_MS = 15_000;
    private static final long RETRY_MIN_MS = 500;
    private static final long RETRY_MAX_MS = 15_000;
    private static final int OPEN_MAX = 64;

    private final String region;
    private final ServerConfig.Discovery settings;
    private final Transport transport;
    private final LeaderAgent leader;
    private final DirectoryStore store;
    private final RegionPeers peers;
    private final RegionDiscovery discovery;
    private final List<Join> open = new ArrayList<>();
    private final List<Retry> retries = new ArrayList<>();

    RegionJoins(
            ServerConfig config,
            Transport transport,
            LeaderAgent leader,
            DirectoryStore store,
            RegionPeers peers,
            RegionDiscovery discovery) {
        region = config.region();
        settings = config.lanes().discovery();
        this.transport = transport;
        this.leader = leader;
        this.store = store;
        this.peers = peers;
        this.discovery = discovery;
        settings.joinAddresses().forEach(address -> retries.add(new Retry(address)));
    }

    /** Called several times a second. */
    void onTime(long nowMs) {
        for (Join join : List.copyOf(open)) {
            if (nowMs >= join.deadlineMs) {
                join.fail("no response within " + TIMEOUT_MS / 1_000 + " s");
            }
        }
        if (store.hasLeader()) { // Otherwise an election here would use up the attempts.
            List.copyOf(retries).forEach(retry -> retry.onTime(nowMs));
        }
    }

    /** Joins the region whose server accepts links at {@code address}; calls {@code onResponse} once. */
    void join(String address, boolean isByOperator, Consumer<Answer> onResponse) {
        Refusal refusal = discovery.joinRefusal();
        if (refusal != null || open.size() >= OPEN_MAX) {
            onResponse.accept(refusal == null ? new GatewayMessage.Busy(0) : new GatewayMessage.Refused(0, refusal));
            return;
        }
        Join join = new Join(address, isByOperator, onResponse);
        open.add(join);
        join.dialling = transport.dialPatiently(address, PeerPolicy.regionServers(), join);
    }

    /**
     * A configured address, which is tried until its join succeeds, it turns out to be of this region, or its attempts
     * are used up. The server runs on then: a region does not end because another is away.
     */
    private final class Retry {
        private final String address;
        private long dueMs = Long.MIN_VALUE;
        private long backOffMs = RETRY_MIN_MS;
        private long failureCount;
        private String lastReason = "";

        private Retry(String address) {
            this.address = address;
        }

        private void onTime(long nowMs) {
            if (nowMs >= dueMs) {
                dueMs = Long.MAX_VALUE;
                join(address, false, this::onResponse);
            }
        }

        private void onResponse(Answer response) {
            if (response instanceof GatewayMessage.Accepted
                    || (response instanceof GatewayMessage.Refused refused
                            && refused.refusal().code() == RefusalCode.JOIN_OF_OWN_REGION)) {
                retries.remove(this);
                return;
            }
            String reason = discovery.reasonOf(response);
            if (++failureCount > settings.retryMaxCount() && settings.retryMaxCount() > 0) {
                retries.remove(this);
                LOG.log(
                        System.Logger.Level.ERROR,
                        reason + "; the join is given up after " + failureCount + " attempts: run server join");
                return;
            }
            if (!reason.equals(lastReason)) {
                LOG.log(System.Logger.Level.WARNING, reason + "; the join is tried again");
            }
            lastReason = reason;
            dueMs = discovery.nowMs() + (settings.retryIntervalMs() > 0 ? settings.retryIntervalMs() : backOffMs);
            backOffMs = Math.min(RETRY_MAX_MS, 2 * backOffMs);
        }
    }

    /** One join. The events of its link are handed to the leader agent; if one is lost, the join times out. */
    private final class Join implements LinkListener {
        private final String address;
        private final boolean isByOperator;
        private final Consumer<Answer> onResponse;
        private final long deadlineMs = discovery.nowMs() + TIMEOUT_MS;
        private Transport.@Nullable Dialling dialling;
        private boolean isTrial = true;

        private Join(String address, boolean isByOperator, Consumer<Answer> onResponse) {
            this.address = address;
            this.isByOperator = isByOperator;
            this.onResponse = onResponse;
        }

        private void begin(Link link) {
            if (link.peer().region().equals(region)) {
                end(new GatewayMessage.Refused(0, Refusal.of(RefusalCode.JOIN_OF_OWN_REGION, address, region)));
            } else if (link.peerLevel() < DirectoryMessage.LEVEL) {
                fail(Refusal.of(RefusalCode.REGION_TOO_OLD_TO_JOIN, link.peer().region())
                        .message());
            } else {
                storeAndSend(link, merge -> null);
            }
        }

        private void onJoinResponse(Link link, JoinResponse response) {
            if (!response.refusal().isEmpty()) {
                fail(response.refusal());
            } else if (isTrial) {
                isTrial = false;
                String other = link.peer().region();
                storeAndSend(link, merge -> discovery.mergeJoin(merge, other, response.rows(), isByOperator));
            } else {
                LOG.log(System.Logger.Level.INFO, "joined region " + link.peer().region() + " at " + address);
                end(new GatewayMessage.Accepted(0, 0, -1));
            }
        }

        private void storeAndSend(Link link, DirectoryStore.Change change) {
            store.updateNewest(change, response -> {
                if (response instanceof GatewayMessage.Accepted) {
                    peers.send(
                            link,
                            new JoinRequest(isByOperator, isTrial, store.known().all()));
                } else {
                    fail(discovery.reasonOf(response));
                }
            });
        }

        private void fail(String reason) {
            end(new GatewayMessage.Refused(0, Refusal.of(RefusalCode.JOIN_FAILED, address, reason)));
        }

        private void end(Answer response) {
            if (open.remove(this)) {
                if (dialling != null) {
                    dialling.close();
                }
                onResponse.accept(response);
            }
        }

        private void post(Runnable step) {
            leader.post(new LeaderMessage.DirectoryTask(() -> {
                if (open.contains(this)) {
                    step.run();
                }
            }));
        }

        @Override
        public void onUp(Link link) {
            post(() -> begin(link));
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            try {
                if (DirectoryMessageCodec.accepts(buffer, offset, length)
                        && DirectoryMessageCodec.decode(buffer, offset, length) instanceof JoinResponse response) {
                    post(() -> onJoinResponse(link, response));
                }
            } catch (MalformedBytes malformed) {
                post(() -> fail("its response cannot be read: " + malformed.getMessage()));
            }
            return true;
        }

        @Override
        public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
            post(() -> fail("its build cannot join: upgrade it"));
        }

        @Override
        public void onDown(Link link, LinkDown reason) {
            post(() -> fail("the link ended: try again"));
        }

        @Override
        public void onRefused(String remoteAddress, String message) {
            post(() -> fail(message + " (regions join at the port after that of a server's log, 4648 by default)"));
        }
    }
}
